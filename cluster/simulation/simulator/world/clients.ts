import type {
  Json,
  NodeName,
  Outcome,
  Request,
  Requester,
  Response,
  Timer,
} from "../../../interfaces/node-env.ts";
import type { BackgroundFaults } from "./background-faults.ts";
import { addCall } from "./clocks.ts";
import type { Engine } from "./engine.ts";
import type { SimEvent } from "./event-queue.ts";
import type { LateRequests } from "./late-requests.ts";
import type { PendingRequest } from "./pending-requests.ts";
import { between, isDrawn, type Source } from "./random-draws.ts";
import type { Incarnation, SimNode } from "./sim-node.ts";

/**
 * Carries the clients' requests to the simulated nodes, and their responses back. Partitions and link faults do not affect
 * clients. Only the `lose-messages` and `late-requests` faults do.
 */
export class SimClients implements Requester {
  readonly engine: Engine;
  readonly codecs: boolean;
  /** Absent for the requests of the nemesis, which are never late. */
  readonly late: LateRequests | undefined;
  readonly #nodes: ReadonlyMap<NodeName, SimNode>;
  readonly #rng: Source;
  readonly #background: BackgroundFaults["clients"];
  readonly #spare: Exchange[] = [];

  constructor(
    engine: Engine,
    nodes: ReadonlyMap<NodeName, SimNode>,
    options: {
      readonly rng: Source;
      readonly background: BackgroundFaults["clients"];
      readonly codecs: boolean;
      readonly late?: LateRequests | undefined;
    },
  ) {
    this.engine = engine;
    this.codecs = options.codecs;
    this.late = options.late;
    this.#nodes = nodes;
    this.#rng = options.rng;
    this.#background = options.background;
  }

  request(
    to: NodeName,
    request: Request,
    timeoutMs: number,
    done: (outcome: Outcome) => void,
  ): void {
    const node = this.#nodes.get(to);
    if (node === undefined) throw new RangeError(`no node ${to} among ${[...this.#nodes.keys()]}`);
    // Make both random choices for every request, so that one request's fate does not shift the next one's numbers.
    const isRequestLost = isDrawn(this.#rng, node.loss.requestsPermille);
    const isReplyLost = isDrawn(this.#rng, node.loss.repliesPermille);
    node.traffic.requests += 1;
    if (isRequestLost || isReplyLost) node.traffic.lost += 1;
    const copy = this.codecs ? passRequest(request) : request;
    const deadlineNs = this.engine.queue.nowNs + Math.ceil(timeoutMs * 1e6);
    const exchange = this.#spare.pop() ?? new Exchange(this);
    exchange.begin(node, copy, { deadlineNs, isRequestLost, isReplyLost }, done);
  }

  /** Returns an exchange to the pool once nothing refers to it. */
  recycle(exchange: Exchange): void {
    this.#spare.push(exchange);
  }

  delayNs(): number {
    const { delayMinUs, delayMaxUs } = this.#background;
    return between(this.#rng, delayMinUs * 1000, delayMaxUs * 1000);
  }
}

/** Where an exchange is, or what it waits for. */
type Phase = "to-node" | "deadline" | "to-client";

const timedOut: Outcome = { kind: "lost", error: "timeout" };

/**
 * One request, from sending until its outcome. Depending on its phase, it is also the event for its arrival at the node, its
 * timeout while no response is in flight, or its arrival at the client. Exchanges are pooled, so there are only as many as
 * there are requests in flight. This relies on a node responding at most once.
 */
class Exchange implements SimEvent, PendingRequest {
  earlier: PendingRequest | null = null;
  later: PendingRequest | null = null;
  isPending = false;
  readonly #clients: SimClients;
  readonly #respond: (response: Response) => void;
  #phase: Phase = "to-node";
  #request: Request | null = null;
  #node: SimNode | null = null;
  /** The node's process (from one start to its end) that the connection leads to, or null if none has listened yet. */
  #incarnation: Incarnation | null = null;
  #deadlineNs = 0;
  #isReplyLost = false;
  #done: ((outcome: Outcome) => void) | null = null;
  #outcome: Outcome = timedOut;
  /** Whether the node has responded. */
  #isAnswered = false;
  /** Whether the client has its outcome. */
  #isEnded = false;
  /** A separate timer for the timeout, used when the exchange itself may be due as another event first. */
  #timeout: Timer | null = null;

  constructor(clients: SimClients) {
    this.#clients = clients;
    this.#respond = (response) => this.#onResponse(response);
  }

  begin(
    node: SimNode,
    request: Request,
    fate: {
      readonly deadlineNs: number;
      readonly isRequestLost: boolean;
      readonly isReplyLost: boolean;
    },
    done: (outcome: Outcome) => void,
  ): void {
    this.#node = node;
    this.#incarnation = node.incarnation;
    this.#request = request;
    this.#deadlineNs = fate.deadlineNs;
    this.#isReplyLost = fate.isReplyLost;
    this.#done = done;
    this.#phase = "to-node";
    this.#outcome = timedOut;
    this.#isAnswered = false;
    this.#isEnded = false;
    if (fate.isRequestLost) this.#awaitDeadline();
    else if (this.#clients.late?.holds(node, this)) this.#limit();
    else this.#leave();
  }

  /** Sends a request that was held back. It connects only now, so it can reach a node that has restarted since. */
  release(): void {
    this.#incarnation = (this.#node as SimNode).incarnation;
    this.#leave();
  }

  fire(): void {
    if (this.#phase === "to-node") this.#arrive();
    else this.#finish(this.#outcome);
  }

  /** Called when the node dies before it responds. Its kernel resets the connection. */
  onDeath(): void {
    if (!this.#isEnded) this.#return({ kind: "lost", error: "ECONNRESET" });
  }

  /** Sends the request to the node. It arrives even if the client has timed out by then. */
  #leave(): void {
    const { queue } = this.#clients.engine;
    const delayNs = this.#clients.delayNs();
    if (queue.nowNs + delayNs >= this.#deadlineNs) this.#limit();
    queue.add(delayNs, this);
  }

  /** The request reaches its node. */
  #arrive(): void {
    const { incarnation } = this.#node as SimNode;
    if (this.#incarnation !== null && this.#incarnation !== incarnation) {
      this.#finish({ kind: "lost", error: "ECONNRESET" });
    } else if (incarnation === null || incarnation.onRequest === null) {
      this.#finish({ kind: "not-sent", error: "ECONNREFUSED" });
    } else {
      this.#incarnation = incarnation;
      incarnation.unanswered.add(this);
      if (incarnation.isPaused) {
        this.#limit();
        incarnation.deferred.push(this);
      } else {
        this.#serve(incarnation);
      }
    }
  }

  #serve(incarnation: Incarnation): void {
    const { engine } = this.#clients;
    engine.running = incarnation;
    incarnation.onRequest?.(this.#request as Request, this.#respond);
    engine.running = null;
    if (this.#phase === "to-node") this.#awaitDeadline();
  }

  #onResponse({ status, body }: Response): void {
    this.#isAnswered = true;
    const isAwaited = (this.#incarnation as Incarnation).unanswered.delete(this);
    if (!isAwaited || this.#isEnded || this.#isReplyLost) return;
    this.#return({
      kind: "response",
      status,
      body: this.#clients.codecs ? passJson(body) : body,
    });
  }

  /** Sends the outcome to the client, unless the deadline comes first. */
  #return(outcome: Outcome): void {
    const { queue } = this.#clients.engine;
    const delayNs = this.#clients.delayNs();
    if (this.#timeout === null && queue.nowNs + delayNs >= this.#deadlineNs) {
      if (this.#phase === "to-node") this.#awaitDeadline();
      return;
    }
    if (this.#phase === "deadline") queue.cancel(this);
    this.#phase = "to-client";
    this.#outcome = outcome;
    queue.add(delayNs, this);
  }

  /** Schedules the exchange as its own timeout, when nothing else is due for it earlier. */
  #awaitDeadline(): void {
    if (this.#timeout !== null || this.#isEnded) return;
    const { queue } = this.#clients.engine;
    this.#phase = "deadline";
    queue.add(this.#deadlineNs - queue.nowNs, this);
  }

  /** Sets a separate timer that ends the exchange at its deadline, whatever arrives later. */
  #limit(): void {
    if (this.#timeout !== null || this.#isEnded) return;
    const { engine } = this.#clients;
    const delayNs = this.#deadlineNs - engine.queue.nowNs;
    this.#timeout = addCall(engine, delayNs, () => this.#finish(timedOut));
  }

  #finish(outcome: Outcome): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    const done = this.#done as (outcome: Outcome) => void;
    if (this.#timeout !== null) this.#timeout.cancel();
    // An exchange with a separate timer is not recycled, because its arrival may still be scheduled.
    else if (this.#isAnswered) this.#clients.recycle(this);
    done(outcome);
  }
}

/** Simulates serializing a request. The method and path are already strings. */
function passRequest(request: Request): Request {
  const { method, path, body } = request;
  return body === undefined ? request : { method, path, body: passJson(body) };
}

function passJson(value: Json): Json {
  return JSON.parse(JSON.stringify(value)) as Json;
}

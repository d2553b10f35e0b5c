import type { TrafficLog } from "../../../reports/traffic/traffic-log.ts";
import type { Json, NodeEnv, NodeName } from "../../interfaces/node-env.ts";
import type { Rng } from "../../interfaces/utilities/rng.ts";
import type { HostedRequest } from "../simulator/hosted.ts";
import type { BackgroundFaults } from "../simulator/world/background-faults.ts";
import { drawDelayNs } from "../simulator/world/network.ts";
import { type Body, excerpt, formatExactly, type Message, parseMessage } from "./protocol.ts";
import { createServices, type Service } from "./services.ts";

/** A message on its way to a node. Faults and triggers look at `type`. */
type Frame = { readonly id: number; readonly type: Json | undefined; readonly line: string };

type RouterOptions = Pick<HostedRequest, "world"> & {
  readonly nodes: readonly NodeName[];
  readonly network: BackgroundFaults["network"];
  readonly rng: Rng;
  readonly log: TrafficLog | undefined;
};

/** Without any delay, two nodes could forward a request to each other for ever while time stands still. */
const forwardNs = 500_000;
/** A node may need a message from another one before it can respond to `init`. */
const holdMs = 5000;

type Inbox = { readonly env: NodeEnv; held: Frame[] | null; deliver(frame: Frame): void };

/** Carries the messages of one run. Only those between two nodes use the simulator's links, and meet their faults. */
export class Router {
  /** How many messages involved a client, and how many did not. `stale` counts the stale responses of services. */
  readonly counts = { clients: 0, servers: 0, stale: 0 };
  /** Describes the first message to a client that was not a response. It often explains a timeout. */
  stray: string | undefined;
  readonly #options: RouterOptions;
  readonly #services: ReadonlyMap<string, Service>;
  readonly #inboxes = new Map<NodeName, Inbox>();
  /** For each client: what to do with the response to each `msg_id`, which counts from 1. */
  readonly #clients = new Map<string, (((response: Body) => void) | null)[]>();

  constructor(options: RouterOptions) {
    this.#options = options;
    this.#services = createServices(options.rng);
  }

  /**
   * Call this for each incarnation of a node. Messages from other nodes wait for `release`. Otherwise a process that starts
   * slowly reads them together with `init`, and may handle them first.
   */
  connect(env: NodeEnv, input: (line: string) => void): void {
    const deliver = ({ id, line }: Frame): void => {
      this.#options.log?.received(id);
      input(line);
    };
    const inbox: Inbox = { env, held: [], deliver };
    this.#inboxes.set(env.node, inbox);
    env.network.onFrame((_from, frame) => this.#fromPeer(inbox, frame as Frame));
  }

  release(node: NodeName, afterMs = 0): void {
    const inbox = this.#inboxes.get(node);
    if (!inbox?.held) return;
    inbox.env.clock.setTimer(afterMs, () => {
      inbox.held?.forEach(inbox.deliver);
      inbox.held = null;
    });
  }

  /** Delivers a client's request at once. Any node may respond to it. */
  request(src: string, dest: NodeName, body: Body, onResponse: (response: Body) => void): void {
    const waiting = this.#clients.getOrInsert(src, []);
    const message = { src, dest, body: { ...body, msg_id: waiting.push(onResponse) } };
    this.#inboxes.get(dest)?.deliver(this.#frameOf(message));
  }

  /** Sends a line of a node's output. Returns what is wrong with it, or null. */
  send(env: NodeEnv, line: string): string | null {
    const message = parseMessage(line);
    if (typeof message === "string") return message;
    const { src, dest } = message;
    if (!this.#exists(src)) return "has an unknown `src`. Use the `node_id` of the init message";
    if (!this.#exists(dest)) return "has a `dest` that is no node, client or service";
    const frame = this.#frameOf(message, line);
    if (this.#clients.has(dest)) this.#toClient(message, frame);
    else if (this.#services.has(dest)) this.#toService(message, frame);
    // In Maelstrom, a request that is forwarded under the client's name has no latency and crosses partitions.
    else if (this.#clients.has(src)) this.#forward(dest, frame);
    else if (dest === env.node) this.#toNode(dest, frame, this.#latencyNs());
    else {
      // The sender may wait for a response.
      this.release(env.node);
      env.network.send(dest, frame);
    }
    return null;
  }

  #exists(name: string): boolean {
    return (
      this.#options.nodes.includes(name) || this.#clients.has(name) || this.#services.has(name)
    );
  }

  #latencyNs(): number {
    return drawDelayNs(this.#options.rng, this.#options.network);
  }

  /** Counts and logs a message. The receiver gets the sender's own text, with the `id` that Maelstrom adds. */
  #frameOf(message: Message, text: string = formatExactly(message), isStale = false): Frame {
    const { src, dest, body } = message;
    this.counts[this.#clients.has(src) || this.#clients.has(dest) ? "clients" : "servers"] += 1;
    const count = this.counts.clients + this.counts.servers;
    const line = "id" in message ? text : `{"id":${count},${text.trimStart().slice(1)}`;
    // A frame's size must not depend on whether the run has a log, and the log counts in the same way.
    return {
      id: this.#options.log?.sent(src, dest, body, isStale) ?? count,
      type: body["type"],
      line,
    };
  }

  #fromPeer(inbox: Inbox, frame: Frame): void {
    if (inbox.held === null) inbox.deliver(frame);
    else if (inbox.held.push(frame) === 1) this.release(inbox.env.node, holdMs);
  }

  #forward(node: NodeName, frame: Frame): void {
    const inbox = this.#inboxes.get(node);
    inbox?.env.clock.setTimer(forwardNs / 1e6, () => this.#fromPeer(inbox, frame));
  }

  /** The node's own timer waits during a pause, and never fires after a kill. */
  #toNode(node: NodeName, frame: Frame, delayNs: number): void {
    const inbox = this.#inboxes.get(node);
    inbox?.env.clock.setTimer(delayNs / 1e6, () => inbox.deliver(frame));
  }

  #toClient({ src, dest, body }: Message, { id }: Frame): void {
    this.#options.log?.received(id);
    const waiting = this.#clients.get(dest) ?? [];
    const at = typeof body["in_reply_to"] === "number" ? body["in_reply_to"] - 1 : -1;
    const onResponse = waiting[at];
    if (onResponse === undefined) {
      this.stray ??= `${src} sent ${excerpt(body)} to ${dest}, but its in_reply_to is not the msg_id of a request`;
      return;
    }
    waiting[at] = null;
    onResponse?.(body);
  }

  #toService({ src, dest, body }: Message, { id }: Frame): void {
    this.#options.world().after(this.#latencyNs(), () => {
      this.#options.log?.received(id);
      let isStale = false;
      const result = this.#services.get(dest)?.(body, src, () => {
        isStale = true;
        this.counts.stale += 1;
      });
      const response = {
        src: dest,
        dest: src,
        body: { ...result, in_reply_to: body["msg_id"] ?? null },
      };
      const frame = this.#frameOf(response, formatExactly(response), isStale);
      if (this.#clients.has(src)) this.#toClient(response, frame);
      else this.#toNode(src, frame, this.#latencyNs());
    });
  }
}

import { fieldsOf } from "../../../../reports/schema/shapes.ts";
import type { NodeName, Outcome, Request, Requester } from "../../../interfaces/node-env.ts";
import type {
  Attempt,
  Client,
  ClientContext,
  Completion,
  OpenClient,
} from "../../../interfaces/system.ts";

// Only requests through `env.requester` are observed, which is how the clients of built-in systems send them.

/** Models whose operations consist of several requests: reads of a key, and puts that depend on them. */
const locks: ReadonlySet<string> = new Set(["mutex", "fenced-lock"]);

/**
 * Wraps a client to observe its requests. If an operation sent its single request more than once, the completion lists the
 * outcome of each copy in `wire`. For a lock, `wire` lists all requests.
 *
 * This record is independent of the client, which may misreport outcomes. The `answers` checker compares the two.
 */
export function openObserved(open: OpenClient, model: string, context: ClientContext): Client {
  const wire = new Wire(context.env, locks.has(model));
  const client = open(model, { ...context, env: { ...context.env, requester: wire } });
  let done: (completion: Completion) => void = () => undefined;

  function onCompletion(completion: Completion): void {
    const copies = wire.copies();
    done(copies === null ? completion : { ...completion, wire: copies });
  }

  return {
    invoke: (operation, onDone) => {
      done = onDone;
      wire.begin();
      client.invoke(operation, onCompletion);
    },
    close: client.close,
  };
}

/** A request that got a response, was lost or was never sent. Times are nanoseconds on the client's clock. */
type Sent = {
  readonly to: NodeName;
  readonly request: Request;
  readonly outcome: Outcome;
  readonly sentNs: number;
  readonly backNs: number;
};

/**
 * Records the requests of one operation at a time. For a lock, it records all except reads that showed nothing new, because a
 * waiting client sends many. For other models, it records all except reads.
 */
class Wire implements Requester {
  readonly #env: ClientContext["env"];
  readonly #isLock: boolean;
  #begunNs = 0;
  /** The requests of the latest operation. */
  #sent: Sent[] = [];
  /** The response to a lock's last read. Null before the first read and after a put. */
  #seen: { readonly value: unknown; readonly version: unknown } | null = null;

  constructor(env: ClientContext["env"], isLock: boolean) {
    this.#env = env;
    this.#isLock = isLock;
  }

  begin(): void {
    this.#begunNs = this.#env.clock.now();
    this.#sent = [];
    this.#seen = null;
  }

  request(
    to: NodeName,
    request: Request,
    timeoutMs: number,
    done: (outcome: Outcome) => void,
  ): void {
    const { clock, requester } = this.#env;
    if (!this.#isLock && request.method === "GET") {
      requester.request(to, request, timeoutMs, done);
      return;
    }
    const sent = this.#sent;
    const sentNs = clock.now();
    requester.request(to, request, timeoutMs, (outcome) => {
      // Ignore late outcomes of an earlier operation.
      if (sent === this.#sent && this.#isNews(request, outcome)) {
        sent.push({ to, request, outcome, sentNs, backNs: clock.now() });
      }
      done(outcome);
    });
  }

  #isNews({ method }: Request, outcome: Outcome): boolean {
    if (method !== "GET") {
      this.#seen = null;
      return true;
    }
    if (outcome.kind !== "response") return outcome.kind === "lost";
    // A redirect. The request is recorded when the other node responds.
    if (outcome.status === 421) return false;
    const last = this.#seen;
    const { version, value } = fieldsOf(outcome.body);
    this.#seen = { version, value };
    return last === null || last.version !== version || last.value !== value;
  }

  /** Null if there is nothing to report: a lock operation sent no request, or another operation sent no second copy. */
  copies(): readonly Attempt[] | null {
    const sent = this.#sent;
    const [first, second] = sent;
    if (first === undefined) return null;
    if (!this.#isLock && (second === undefined || !sent.every(isCopyOf(first)))) return null;
    return sent.map(({ to, request, outcome, sentNs, backNs }) => {
      const attempt = attemptOf(to, sentNs - this.#begunNs, backNs - this.#begunNs, outcome);
      return this.#isLock ? Object.assign(attempt, { request }) : attempt;
    });
  }
}

function isCopyOf({ request: { method, path } }: Sent): (sent: Sent) => boolean {
  return ({ request }) => request.method === method && request.path === path;
}

type Answer = Pick<Attempt, "to" | "sent" | "back"> & {
  readonly status: number;
  error?: string;
  value?: string;
  version?: number;
};

function attemptOf(to: NodeName, sent: number, back: number, outcome: Outcome): Attempt {
  if (outcome.kind === "lost") return { to, sent, back, lost: outcome.error };
  if (outcome.kind === "not-sent") return { to, sent, back, notSent: outcome.error };
  const { error, value, version } = fieldsOf(outcome.body);
  const answer: Answer = { to, sent, back, status: outcome.status };
  if (typeof error === "string") answer.error = error;
  if (typeof value === "string") answer.value = value;
  if (typeof version === "number") answer.version = version;
  return answer;
}

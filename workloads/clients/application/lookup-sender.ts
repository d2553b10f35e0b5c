import type { Call, LookupResponse } from "../../../cluster/interfaces/custom-operations.ts";
import type { Client, Invocation } from "../../../cluster/interfaces/subject.ts";

/** Opens a client of the service that `node` belongs to. It must respond asynchronously. */
export type OpenClient = (thread: number, node: string | undefined) => Client;

/** A string stands for a failure. */
export type Seen = LookupResponse | string;

/** One request. `onSeen` may return a request to send next. */
export type Job = Pick<Invocation, "within"> & {
  readonly call: Call;
  readonly onSeen: (seen: Seen) => Job | undefined;
};

/** A thread gives up its part of a round after this many failures in a row, because each may take a whole timeout. */
const failuresMax = 3;
export const sessionLost = "the session was lost";
export const notSent = "the round ended before it was sent";

export class LookupSender {
  /** The first node that acknowledged each operation. Another entry service may not know its objects. */
  readonly servers: Record<string, string | undefined> = {};
  /** While set, each further job fails without a request. */
  isStopped = false;
  readonly #openClient: OpenClient;

  constructor(openClient: OpenClient) {
    this.#openClient = openClient;
  }

  /** Each queue has its own clients, and the queues run in parallel. */
  send(queues: readonly Job[][], done: () => void): void {
    let active = queues.length;
    for (const [thread, jobs] of queues.entries()) {
      const clients = new Map<string | undefined, Client>();
      const next = (at: number, failures: number): void => {
        const job = jobs[at];
        if (job === undefined || failures === failuresMax || this.isStopped) {
          for (const rest of jobs.slice(at)) rest.onSeen(notSent);
          for (const client of clients.values()) client.close();
          if (--active === 0) done();
          return;
        }
        const node = this.servers[job.call.f];
        const client = clients.get(node) ?? this.#openClient(thread, node);
        clients.set(node, client);
        const { call: lookup, within } = job;
        client.invoke({ f: lookup.f, lookup, within }, ({ type, value, error = type, session }) => {
          const failure = session === "lost" ? sessionLost : error;
          const second = job.onSeen(type === "ok" ? (value as LookupResponse) : failure);
          if (second !== undefined) jobs.splice(at + 1, 0, second);
          next(at + 1, type === "ok" || session === "lost" ? 0 : failures + 1);
        });
      };
      next(0, 0);
    }
  }
}

// Sends lookups, the requests with which `eventually` reads the object of a write. A round looks up many objects in parallel.
import type { Call, LookupResponse } from "../../../../cluster/interfaces/custom-operations.ts";
import type { Clock } from "../../../../cluster/interfaces/node-env.ts";
import type { Client, Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import {
  Interpreter,
  inParallel,
  type Routine,
  resultOf,
} from "../../../../nemesis/actor/interpreter.ts";

/** Opens a client of the service that `node` belongs to. It must respond asynchronously. */
export type OpenClient = (thread: number, node: string | undefined) => Client;

/** A string stands for a failure. */
export type Seen = LookupResponse | string;

/** Sends the lookup of a call. */
export type Ask = (
  call: Call,
  how?: Pick<Invocation, "within" | "page" | "patientMs">,
) => Routine<Seen>;

const threadCount = 8;
/** A thread gives up its part of a round after this many failures in a row, because each may take a whole timeout. */
const failuresMax = 3;
export const sessionLost = "the session was lost";
export const notSent = "the round ended before it was sent";

export class LookupSender {
  /** The first node that acknowledged each operation. Another entry service may not know its objects. */
  readonly servers: Record<string, string | undefined> = {};
  /** While set, each further lookup fails without a request. */
  isStopped = false;
  readonly #openClient: OpenClient;
  readonly #interpreter: Interpreter;

  constructor(openClient: OpenClient, clock: Clock) {
    this.#openClient = openClient;
    this.#interpreter = new Interpreter(clock);
  }

  start<Result>(routine: Routine<Result>, done: (result: Result) => void): void {
    function* report(): Routine {
      done(yield* routine);
    }
    this.#interpreter.spawn(report());
  }

  /** Runs a job for each item. Each queue has its own clients, and the queues run in parallel. */
  *each<Item, Result>(
    queues: readonly (readonly Item[])[],
    job: (item: Item, ask: Ask) => Routine<Result>,
  ): Routine<Map<Item, Result>> {
    const results = new Map<Item, Result>();
    function* work(queue: readonly Item[], ask: Ask): Routine {
      for (const item of queue) results.set(item, yield* job(item, ask));
    }
    yield* inParallel(
      queues.map((queue, thread) => this.inThread((ask) => work(queue, ask), thread)),
    );
    return results;
  }

  *inThread<Result>(job: (ask: Ask) => Routine<Result>, thread = 0): Routine<Result> {
    const clients = new Map<string | undefined, Client>();
    let failures = 0;
    const isOver = () => failures === failuresMax || this.isStopped;
    const clientOf = (f: string): Client => {
      const node = this.servers[f];
      const client = clients.get(node) ?? this.#openClient(thread, node);
      clients.set(node, client);
      return client;
    };
    const result = yield* job(function* (lookup, how) {
      if (isOver()) return notSent;
      const { f } = lookup;
      const end = yield* resultOf<Completion>((done) =>
        clientOf(f).invoke({ f, lookup, ...how }, done),
      );
      failures = end.type === "ok" || end.session === "lost" ? 0 : failures + 1;
      if (end.type === "ok") return end.value as LookupResponse;
      return end.session === "lost" ? sessionLost : (end.error ?? end.type);
    });
    for (const client of clients.values()) client.close();
    return result;
  }
}

/** Deals items to the threads. An item stays with its thread while the list only grows. */
export function dealt<Item>(items: readonly Item[], threads: number = threadCount): Item[][] {
  return Array.from({ length: threads }, (_, thread) =>
    items.filter((_, at) => at % threads === thread),
  );
}

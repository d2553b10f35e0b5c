import { checkLinearizable, type Model, models, type Op, operationsOf } from "porcupine-ts";
import type { ClientEnv, NodeName, Outcome } from "../../../../../interfaces/node-env.ts";
import type { Client, Completion, Invocation, System } from "../../../../../interfaces/system.ts";
import { Lab, type LabOptions } from "../lab.ts";

/** The lab's clerks wait forever, so these clerks wait longer than any scenario lasts. */
const timeoutMsDefault = 600_000;
/** labrpc reports a lost message to its caller promptly, so the scenarios' time limits do not allow for timeouts. */
const lossNoticedMs = 13;

export type KvLabOptions = LabOptions & { readonly system: System };

export type LabClientOptions = {
  /** The nodes that the client can reach. The default is all nodes. */
  readonly reachable?: (node: NodeName) => boolean;
  readonly model?: string;
  readonly timeoutMs?: number;
};

export type Found = { readonly value: string | null; readonly version: number };

/** A client that makes one call at a time, and records each call. */
export type LabClient = {
  readonly name: string;
  call(operation: Invocation, done: (completion: Completion) => void): void;
};

/** The tester for labs 2 and 4: clients of a key-value store, and their histories. */
export class KvLab extends Lab {
  /** Keyed by the clients' model. */
  readonly #histories = new Map<string, Op[]>();
  readonly #system: System;
  readonly #isUnreliable: boolean;
  #processes = 0;
  #clients = 0;

  constructor(options: KvLabOptions) {
    super(options);
    this.#system = options.system;
    this.#isUnreliable = options.isUnreliable === true;
  }

  openClient({
    reachable = () => true,
    model = "versioned-kv",
    timeoutMs = timeoutMsDefault,
  }: LabClientOptions = {}): LabClient {
    const history = this.#historyOf(model);
    const write = (op: Omit<Op, "index" | "time">): void => {
      history.push({ ...op, index: history.length, time: this.world.now() });
    };
    const thread = this.#clients++;
    let process = -1;
    let client: Client | null = null;
    const { clock, requester } = this.world.clientEnv;
    const lost: Outcome = { kind: "lost", error: "timeout" };
    const env: ClientEnv = {
      clock,
      requester: {
        request: (to, request, withinMs, done) => {
          const fate = this.#drawFate();
          if (!reachable(to)) clock.setTimer(withinMs, () => done(lost));
          else if (fate === "request-lost") clock.setTimer(lossNoticedMs, () => done(lost));
          else {
            requester.request(to, request, withinMs, (outcome) =>
              done(fate === "reply-lost" ? lost : outcome),
            );
          }
        },
      },
    };
    const reopen = (): Client => {
      process = this.#processes++;
      return this.#system.openClient(model, {
        env,
        nodes: this.nodes,
        process,
        thread,
        route: "random",
        seed: `${this.rng.uint32()}`,
        timeoutMs,
      });
    };
    return {
      name: `c${thread}`,
      call: (operation, done) => {
        client ??= reopen();
        const { f } = operation;
        const key = operation.key === undefined ? {} : { key: operation.key };
        const { value } = operation;
        write({ process, type: "invoke", f, ...key, ...(value !== undefined && { value }) });
        client.invoke(operation, (completion) => {
          write({ process, f, ...key, ...completion });
          if (completion.type === "info") client = null;
          done(completion);
        });
      },
    };
  }

  /** Makes a call and advances time until it completes. Fails after `withinMs`. */
  await(client: LabClient, operation: Invocation, withinMs = 30_000): Completion {
    let completion: Completion | null = null;
    client.call(operation, (result) => {
      completion = result;
    });
    if (!this.until(() => completion !== null, withinMs)) {
      this.fail(
        `${client.name} got no response to ${JSON.stringify(operation)} within ${withinMs} ms`,
      );
    }
    return completion as unknown as Completion;
  }

  get(client: LabClient, key: string): Found {
    const { type, value, error } = this.await(client, { f: "get", key });
    if (type !== "ok") this.fail(`get ${key} returned ${type} ${error}, expected ok`);
    return value as Found;
  }

  /** Returns `ok` or the error. */
  put(client: LabClient, key: string, value: string, version: number): string {
    const operation = { f: "put", key, value: { value, version } };
    const { type, error } = this.await(client, operation);
    return type === "ok" ? "ok" : String(error);
  }

  /** Puts to a key that no other client writes, so a put that may have succeeded did succeed. */
  store(client: LabClient, key: string, value: string, version: number): void {
    const result = this.put(client, key, value, version);
    if (result !== "ok" && result !== "ErrMaybe")
      this.fail(`put ${key} ${value} returned ${result}`);
  }

  /** Gets a key, and fails unless it has this value and version. */
  expect(client: LabClient, key: string, value: string, version: number): void {
    const found = this.get(client, key);
    if (found.value !== value || found.version !== version) {
      this.fail(`${key} is ${JSON.stringify(found)}, expected ${value} at version ${version}`);
    }
  }

  /** Fails unless all histories are linearizable. A check that finds no verdict in time also fails. */
  checkHistory(): void {
    const budget = { stepsMax: 1e8, configurationsMax: 1e6, shouldStop: () => false };
    for (const [model, ops] of this.#histories) {
      const result = checkLinearizable(models[model] as Model, operationsOf(ops), budget);
      if (result.verdict !== "valid") {
        this.fail(`the history is ${result.verdict}: ${result.summary}`);
      }
    }
  }

  /** Like labrpc, drops 10% of the requests, and 10% of the replies to the rest. */
  #drawFate(): "good" | "request-lost" | "reply-lost" {
    if (!this.#isUnreliable) return "good";
    if (this.rng.chance(1, 10)) return "request-lost";
    return this.rng.chance(1, 10) ? "reply-lost" : "good";
  }

  #historyOf(model: string): Op[] {
    const history = this.#histories.get(model) ?? [];
    this.#histories.set(model, history);
    return history;
  }
}

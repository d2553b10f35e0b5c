import { customModel } from "../../../workloads/src/workload-model.ts";

type Entry = {
  /** The history has the operations of this model, so that Whitewater's checkers and reports understand it. */
  readonly model: string;
  readonly weights: Readonly<Record<string, number>>;
  /** Whether every client reads at the end, after the system had time to recover. */
  readonly hasFinalReads?: true;
};

const entries = {
  echo: { model: customModel, weights: { echo: 1 } },
  "unique-ids": { model: customModel, weights: { generate: 1 } },
  broadcast: { model: "set", weights: { add: 1, read: 1 }, hasFinalReads: true },
  "g-set": { model: "set", weights: { add: 1, read: 1 }, hasFinalReads: true },
  "g-counter": { model: "counter", weights: { add: 1, read: 2 }, hasFinalReads: true },
  "pn-counter": { model: "counter", weights: { add: 1, read: 1 }, hasFinalReads: true },
  "lin-kv": { model: "cas-register", weights: { read: 3, write: 1, cas: 2 } },
  "txn-list-append": { model: "list-append", weights: { txn: 1 } },
  "txn-rw-register": { model: "rw-register", weights: { txn: 1 } },
  kafka: {
    model: "partitioned-log",
    weights: { send: 7, poll: 7, assign: 2 },
    hasFinalReads: true,
  },
} satisfies Record<string, Entry>;

export type WorkloadName = keyof typeof entries;

/** Maelstrom's workloads. */
export const workloads: Readonly<Record<WorkloadName, Entry>> = entries;

export type LoadShape = {
  readonly nodes: number;
  readonly clients: number;
  readonly latencyMs: number;
  readonly keyCount?: number | undefined;
  readonly txnLengthMax?: number;
  readonly writesPerKeyMax?: number;
};

/** The keys of a workload file that give Maelstrom's load, without its rate, duration and faults. */
export function loadOf(name: WorkloadName, shape: LoadShape): Record<string, unknown> {
  const { nodes, clients, latencyMs, keyCount, txnLengthMax = 4, writesPerKeyMax = 16 } = shape;
  const { model, weights, hasFinalReads = false } = workloads[name];
  let keys: object = { count: 1 };
  if (name === "lin-kv")
    keys = { count: keyCount ?? Math.ceil(clients / (2 * nodes)), rotateAfterOps: 100 };
  else if ("txn" in weights || name === "kafka")
    keys = {
      count: keyCount ?? 10,
      choose: "zipf",
      exponent: 1.5,
      rotateAfterOps: writesPerKeyMax,
    };
  return {
    nodes,
    clients,
    clientsMax: clients,
    timeout: name === "lin-kv" ? `${Math.max(1000, 10 * latencyMs)}ms` : "5s",
    ...(model !== customModel && { model }),
    keys,
    operations: Object.entries(weights).map(([f, weight]) => ({
      f,
      weight,
      ...(f === "txn" && { length: `1..${txnLengthMax}` }),
    })),
    after: { settle: hasFinalReads ? "10s" : "0s", readEveryKey: hasFinalReads },
    check: [{ checker: "stats", okAtLeast: 1 }],
  };
}

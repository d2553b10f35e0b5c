// A search on a built-in system chooses each seed's workload at random. This file chooses the model and the clients.
import { isReadOnly } from "porcupine-ts/internal";
import type { SearchSpace, Timing } from "../../../cluster/interfaces/search-space.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { serviceModels } from "../models/service-models.ts";
import type { OperationSpec } from "../operation-spec.ts";
import type { Mapping } from "../yaml/yaml-source.ts";
import type { Setting } from "./draw-schedule.ts";

/** What clients can do with a model, and how the result is checked. A search varies the weights and the rate. */
type Load = {
  readonly operations: readonly OperationSpec[];
  readonly check: readonly Mapping[];
  /** Most are low. A low rate leaves a bad state alone for longer, and the same faults cost less CPU time. */
  readonly rates: readonly number[];
  /** The load that fits a write and a read of one key into the rest of a lease, if the leases are that short. */
  readonly leases?: { readonly rate: number; readonly keys: number };
  readonly keys: readonly number[];
  readonly rotateAfterOps: number;
  /** The time that the checks need after the faults. */
  readonly settle?: string;
};

const weighted = (weights: Readonly<Record<string, number>>) =>
  Object.entries(weights).map(([f, weight]) => ({ f, weight }));
const linearizable = (model: string): Mapping => ({ checker: "linearizable", model });
const store = {
  rates: [15, 20, 30, 30, 30, 30, 60, 120],
  leases: { rate: 120, keys: 1 },
  keys: [1, 2, 4, 8],
  rotateAfterOps: 100,
};
const transactions: Load = {
  operations: [
    { f: "txn", weight: 4, length: "1..4" },
    { f: "txn", weight: 1, length: "2..3", shape: "read" },
    { f: "txn", weight: 1, length: 2, shape: "read-then-write" },
  ],
  check: [{ checker: "transactions" }],
  rates: [15, 30, 60],
  keys: [6, 12, 24],
  rotateAfterOps: 60,
};

const loads: Readonly<Record<string, Load>> = {
  "versioned-kv": {
    ...store,
    operations: [
      { f: "get", weight: 10 },
      { f: "put", weight: 10, version: "latest" },
      { f: "put", weight: 2, version: "last-seen" },
      { f: "put", weight: 1, version: "random" },
    ],
    check: [linearizable("versioned-kv"), { checker: "answers" }],
  },
  "append-list": {
    ...store,
    operations: weighted({ append: 3, read: 2 }),
    check: [linearizable("append-list"), { checker: "answers" }],
    rotateAfterOps: 40,
  },
  // A client that is retired after an unknown outcome keeps its lock forever, so the keys rotate quickly.
  mutex: {
    operations: weighted({ acquire: 1, release: 1 }),
    check: [linearizable("mutex")],
    rates: [20, 20, 40, 80],
    keys: [3, 8],
    rotateAfterOps: 10,
  },
  // At these rates, some leases expire between two writes of their holder.
  "fenced-lock": {
    operations: weighted({ acquire: 3, write: 1, release: 1, read: 1 }),
    check: [linearizable("fenced-lock")],
    rates: [15, 30, 30, 60],
    keys: [2, 5],
    rotateAfterOps: 60,
  },
  "list-append": transactions,
  "rw-register": transactions,
  bank: {
    ...transactions,
    operations: weighted({ transfer: 3, read: 1 }),
    check: [{ checker: "bank", total: 0 }],
    keys: [3, 4],
    rotateAfterOps: 0,
  },
  znodes: {
    operations: serviceModels.znodes.load.operations,
    check: [{ checker: "znodes", fresh: "after-sync", expiresWithin: "7s" }],
    rates: [20, 60, 120, 120],
    keys: [2, 5],
    rotateAfterOps: 600,
  },
  records: {
    operations: serviceModels.records.load.operations,
    check: [{ checker: "records" }],
    rates: [15, 30, 30, 60],
    keys: [1, 3, 5],
    rotateAfterOps: 150,
    settle: "5s",
  },
};

/** Locks are built on conditional puts, so their runs test less of a store and get fewer turns. */
const lockModels = ["mutex", "fenced-lock"];

export function drawModel(models: readonly string[], testsLeases: boolean, rng: Rng): string {
  // Unlike a conditional put, every append makes an old lease holder stale.
  if (testsLeases && models.includes("append-list")) return "append-list";
  return rng.pick(models.flatMap((one) => (lockModels.includes(one) ? [one] : [one, one, one])));
}

/** The operations of the model that change nothing. */
export function readsOf(model: string): Mapping[] {
  return (loads[model]?.operations ?? []).filter(
    ({ f, shape }) => shape === "read" || isReadOnly({ f }),
  );
}

type Limits = Pick<SearchSpace & Timing & Setting, "clientsMax" | "rateMax" | "testsLeases">;

/** Chooses the keys of a workload file that describe the clients, and the checks of the model. */
export function drawLoad(
  model: string,
  { clientsMax = 200, rateMax = Infinity, testsLeases }: Limits,
  rng: Rng,
): Mapping & Pick<Load, "check"> {
  const load = loads[model];
  if (load === undefined) throw new RangeError(`a search has no load for the model ${model}`);
  const { operations, check, rates, keys, rotateAfterOps, settle } = load;
  // A replaced lease holder is wrong only briefly, and only for clients that stay with it.
  const route = testsLeases
    ? "pinned"
    : rng.pick(["pinned", "pinned", "follow", "leader", "random"]);
  // A client remembers the old holder of a key that it rarely uses.
  const { leases = { rate: rng.pick(rates.slice(-2)), keys: 8 } } = load;
  const rate = testsLeases ? leases.rate : rng.pick(rates);
  return {
    model,
    clients: Math.min(clientsMax, testsLeases ? 20 : rng.pick([3, 5, 10, 10, 20])),
    clientsMax,
    route,
    rate: `${Math.min(rateMax, rate)}/s`,
    keys: {
      count: testsLeases ? leases.keys : rng.pick(keys),
      choose: rng.pick(["uniform", "zipf"]),
      ...(rotateAfterOps > 0 && { rotateAfterOps }),
    },
    operations: operations.map((one) => ({ ...one, weight: one.weight * rng.pick([1, 2, 2, 4]) })),
    ...(settle !== undefined && { after: { settle } }),
    check,
  };
}

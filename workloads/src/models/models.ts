import { isDeepStrictEqual } from "node:util";
import { createCasRegister } from "../clients/generators/cas-register.ts";
import { createCounter } from "../clients/generators/counter.ts";
import { createFencedLock } from "../clients/generators/fenced-lock.ts";
import { createMutex } from "../clients/generators/mutex.ts";
import { createVersionedKv } from "../clients/generators/versioned-kv.ts";
import type { CheckSpec } from "../workload.ts";
import {
  type ConsistencyLevel,
  fails,
  loadOf,
  type ModelEntry,
  ok,
  onlyLinearizable,
  returns,
} from "./model-entry.ts";
import { serviceModels } from "./service-models.ts";
import { transactionModels } from "./transaction-models.ts";

export type { ConsistencyLevel, ModelEntry, ModelOperation } from "./model-entry.ts";

/** Reads may be stale, but a conditional write must replace the version that it names. */
const conditions: CheckSpec = { checker: "conditional-writes", options: {} };
const onlyASum = "a sum does not show which clients' increments it includes";
const noReads = "this guarantee applies to reads, and a queue has none";
const onlyOneHolder = "a lock must never have two holders";

function linearizable(model: string): readonly CheckSpec[] {
  return [{ checker: "linearizable", options: { model } }];
}

function convergence(model: string): CheckSpec {
  return { checker: "convergence", options: { model } };
}

/** Each weak level includes convergence. None lets real time decide which of two writes wins. */
function everyLevel(model: string, ...others: readonly CheckSpec[]): ModelEntry["promises"] {
  const eventual = [...others, convergence(model)];
  const session = [{ checker: "session-guarantees", options: { order: "causal" } }, ...eventual];
  return {
    linearizable: linearizable(model),
    causal: [{ checker: "causal", options: {} }, ...session],
    session,
    eventual,
  };
}

function addTwice(f: string): ModelEntry["preflight"] {
  return (v) => [returns("read", []), ok(f, v(1)), ok(f, v(2)), returns("read", [v(1), v(2)])];
}

const noKey = { ErrNoKey: "the key does not exist" };

const basicModels = {
  "versioned-kv": {
    chooseWhen:
      "writes are conditional on a version, as in etcd, Consul, ZooKeeper and HTTP with ETags",
    operations: {
      get: { given: "", answers: "`{value, version}`", refusals: noKey },
      put: {
        given: "`value`, `version`: 0 creates the key",
        answers: "",
        refusals: { ErrVersion: "the key has a different version", ...noKey },
      },
    },
    overwrites: ["put"],
    read: "get",
    absent: { value: null, version: 0 },
    load: {
      keys: { count: 5, choose: "uniform", rotateAfterOps: 300 },
      operations: [
        { f: "get", weight: 5 },
        { f: "put", weight: 5, value: "unique", version: "last-seen" },
      ],
    },
    generator: createVersionedKv,
    preflight: (v) => [
      returns("get", { value: null, version: 0 }),
      ok("put", { value: v(1), version: 0 }),
      returns("get", { value: v(1), version: 1 }),
      fails("put", { value: v(2), version: 0 }),
      ok("put", { value: v(3), version: 1 }),
      fails("put", { value: v(4), version: 1 }),
      returns("get", { value: v(3), version: 2 }),
    ],
    promises: everyLevel("versioned-kv", conditions),
  },
  kv: {
    chooseWhen: "the system stores strings by key, and a missing key reads as the empty string",
    operations: {
      get: { given: "", answers: "the string", refusals: noKey },
      put: { given: "`value`", answers: "", refusals: {} },
      append: { given: "`value`, added to the end of the string", answers: "", refusals: {} },
    },
    overwrites: ["put"],
    read: "get",
    absent: "",
    load: loadOf({ get: 1, put: 1 }, { keys: 5, rotateAfterOps: 300 }),
    preflight: (v) => [
      returns("get", ""),
      ok("put", v(1)),
      returns("get", v(1)),
      ok("append", v(2)),
      ok("put", v(3)),
      returns("get", v(3)),
    ],
    promises: everyLevel("kv"),
  },
  register: {
    chooseWhen:
      "the system stores values by key and writes are unconditional, as with Redis SET or a table row",
    operations: {
      read: { given: "", answers: "the value", refusals: noKey },
      write: { given: "`value`", answers: "", refusals: {} },
    },
    overwrites: ["write"],
    read: "read",
    absent: null,
    load: loadOf({ read: 1, write: 1 }, { keys: 5, rotateAfterOps: 300 }),
    preflight: (v) => [
      returns("read", null),
      ok("write", v(1)),
      ok("write", v(2)),
      returns("read", v(2)),
    ],
    promises: everyLevel("register"),
  },
  "cas-register": {
    chooseWhen: "the system supports compare-and-set, as in UPDATE ... WHERE value = ...",
    operations: {
      read: { given: "", answers: "the value", refusals: noKey },
      write: { given: "`value`", answers: "", refusals: {} },
      cas: {
        given: "`[from, to]`",
        answers: "",
        refusals: { ErrVersion: "the value is not `from`", ...noKey },
      },
    },
    overwrites: ["write", "cas"],
    read: "read",
    absent: null,
    load: loadOf({ read: 2, write: 1, cas: 2 }, { keys: 5, rotateAfterOps: 300 }),
    generator: createCasRegister,
    preflight: (v) => [
      returns("read", null),
      { ...ok("cas", [null, v(0)]), onlyRulesOut: "ErrVersion" },
      ok("write", v(1)),
      ok("cas", [v(1), v(2)]),
      fails("cas", [v(1), v(3)]),
      returns("read", v(2)),
    ],
    promises: everyLevel("cas-register", conditions),
  },
  "append-list": {
    chooseWhen:
      "the system can append to a key, or is a log or topic that is read from the start; this model detects the most anomalies",
    operations: {
      append: { given: "`value`", answers: "", refusals: {} },
      read: { given: "", answers: "the whole list, oldest first", refusals: noKey },
    },
    read: "read",
    absent: [],
    load: loadOf({ append: 6, read: 4 }, { keys: 4, rotateAfterOps: 100 }),
    preflight: addTwice("append"),
    promises: everyLevel("append-list"),
  },
  set: {
    chooseWhen: "elements are only added and have no order, like table rows or set members",
    operations: {
      add: { given: "`value`", answers: "", refusals: {} },
      read: { given: "", answers: "all elements, in any order", refusals: noKey },
    },
    read: "read",
    absent: [],
    load: loadOf({ add: 9, read: 1 }, { keys: 4, rotateAfterOps: 200 }),
    preflight: addTwice("add"),
    matches: (got, expected) => Array.isArray(got) && isDeepStrictEqual([...got].sort(), expected),
    promises: everyLevel("set"),
  },
  counter: {
    chooseWhen: "the system increments numbers, as with INCRBY or a counter column",
    operations: {
      add: { given: "`value`, an integer", answers: "", refusals: {} },
      read: { given: "", answers: "the sum", refusals: noKey },
    },
    read: "read",
    absent: 0,
    load: loadOf({ add: 3, read: 1 }, { keys: 4, rotateAfterOps: 200 }),
    generator: createCounter,
    preflight: (_v, _key, amount) => {
      const [first, second] = [amount ?? 2, amount ?? 3];
      return [
        returns("read", 0),
        ok("add", first),
        ok("add", second),
        returns("read", first + second),
      ];
    },
    promises: {
      linearizable: linearizable("counter"),
      causal: onlyASum,
      session: onlyASum,
      eventual: [convergence("counter")],
    },
  },
  queue: {
    chooseWhen:
      "a dequeue removes the element; for a log or topic with offsets, use `partitioned-log`",
    operations: {
      enqueue: { given: "`value`", answers: "", refusals: {} },
      dequeue: { given: "", answers: "the element", refusals: { empty: "the queue is empty" } },
    },
    drain: "dequeue",
    load: loadOf({ enqueue: 1, dequeue: 1 }, { keys: 2 }),
    preflight: (v) => [
      ok("enqueue", v(1)),
      ok("enqueue", v(2)),
      returns("dequeue", v(1)),
      returns("dequeue", v(2)),
      fails("dequeue"),
    ],
    promises: {
      linearizable: [{ checker: "queue", options: {} }],
      causal: noReads,
      session: noReads,
      eventual: [{ checker: "queue", options: { delivery: "at-least-once", order: "any" } }],
    },
  },
  mutex: {
    chooseWhen: "a client holds a lock until the client releases it",
    operations: {
      acquire: { given: "", answers: "", refusals: { held: "the lock is already held" } },
      release: {
        given: "",
        answers: "",
        refusals: { "not-held": "the client does not hold the lock" },
      },
    },
    // In a closed loop, a client releases its lock at once, so that two holders would hardly ever overlap.
    load: { ...loadOf({ acquire: 1 }, { keys: 8, rotateAfterOps: 10 }), ratePerSecond: 300 },
    generator: createMutex,
    blocksKeys: true,
    hasHolders: true,
    preflight: () => [ok("acquire"), ok("release"), ok("acquire"), ok("release")],
    promises: onlyLinearizable(linearizable("mutex"), onlyOneHolder),
  },
  "fenced-lock": {
    chooseWhen: "a lock has a lease, and the protected resource rejects outdated fencing tokens",
    operations: {
      acquire: {
        given: "",
        answers: "`{token}`, an increasing number",
        refusals: { held: "the lock is already held" },
      },
      write: {
        given: "`value`, `token`",
        answers: "",
        refusals: { fenced: "a write with a newer token was accepted" },
      },
      release: { given: "`token`", answers: "", refusals: { "not-held": "the lease has expired" } },
      read: { given: "", answers: "`{value, token}` of the last write", refusals: {} },
    },
    overwrites: ["write"],
    read: "read",
    absent: { value: null, token: 0 },
    load: loadOf({ acquire: 3, read: 1 }, { keys: 5, rotateAfterOps: 60 }),
    generator: createFencedLock,
    hasHolders: true,
    preflight: () => [
      ok("acquire"),
      { ...ok("release"), valueFrom: (lock) => ({ token: Object(lock).token }) },
    ],
    promises: onlyLinearizable(linearizable("fenced-lock"), onlyOneHolder),
  },
} satisfies Record<string, ModelEntry>;

const allModels = { ...basicModels, ...transactionModels, ...serviceModels };
export type ModelName = keyof typeof allModels;
/** Every model that clients support, by name. The most widely applicable models come first. */
export const models: Readonly<Record<ModelName, ModelEntry>> = allModels;

/** The checks for a model at a consistency level, or a string that explains why there are none. */
export function checksFor(
  model: ModelName,
  consistency: ConsistencyLevel,
): readonly CheckSpec[] | string {
  return models[model].promises[consistency];
}

/** Whether a model has a dedicated checker, and no specification that `linearizable` could use. */
export function hasOwnChecker(model: string): boolean {
  return model in transactionModels || model in serviceModels;
}

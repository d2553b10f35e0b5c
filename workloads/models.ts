import type { ModelEntry, Promised } from "./model-entry.ts";
import { type ServiceModelName, serviceModels } from "./service-models.ts";
import { type TransactionModelName, transactionModels } from "./transaction-models.ts";
import type { CheckSpec, Workload } from "./workload.ts";

export type { ModelEntry, ModelOperation, Promised } from "./model-entry.ts";

export type ModelName =
  | "versioned-kv"
  | "kv"
  | "register"
  | "cas-register"
  | "append-list"
  | "set"
  | "counter"
  | "queue"
  | "mutex"
  | "fenced-lock"
  | TransactionModelName
  | ServiceModelName;

/** How long after the last write or heal a system that allows stale reads must have caught up. */
const settledMs = 1000;
const converges: CheckSpec = { checker: "staleness", options: { versionsMax: 0, settledMs } };
/** Reads may be stale, but a conditional write must replace the version that it names. */
const conditions: CheckSpec = { checker: "conditional-writes", options: {} };
const sessions: CheckSpec = { checker: "session-guarantees", options: {} };
const keptAtEnd: CheckSpec = { checker: "set", options: { settledMs } };
const onlyOneHolder = "a lock that two may hold at once is none";

function linearizable(model: ModelName): readonly CheckSpec[] {
  return [{ checker: "linearizable", options: { model } }];
}

/** Frequent rotation keeps each key's value small, and its linearization quick to find. */
function keys(count: number, rotateAfterOps: number): Workload["keys"] {
  return { count, choose: "uniform", rotateAfterOps };
}

const noKey = { ErrNoKey: "there is no such key" };

/** Every model that clients support, by name. The most widely applicable models come first. */
export const models: Readonly<Record<ModelName, ModelEntry>> = {
  "versioned-kv": {
    chooseWhen:
      "a write names the version that it replaces: etcd, Consul, ZooKeeper, HTTP with ETags",
    operations: {
      get: { given: "", answers: "`{value, version}`", refusals: noKey },
      put: {
        given: "`value`, `version`: 0 creates the key",
        answers: "",
        refusals: { ErrVersion: "the key has another version", ...noKey },
      },
    },
    read: "get",
    absent: { value: null, version: 0 },
    load: {
      keys: keys(5, 300),
      operations: [
        { f: "get", weight: 5 },
        { f: "put", weight: 5, value: "unique", version: "last-seen" },
      ],
    },
    promises: {
      linearizable: linearizable("versioned-kv"),
      session: [sessions, conditions, converges],
      eventual: [conditions, converges],
    },
  },
  kv: {
    chooseWhen: "it keeps texts under keys, and an absent key reads as the empty text",
    operations: {
      get: { given: "", answers: "the text", refusals: noKey },
      put: { given: "`value`", answers: "", refusals: {} },
      append: { given: "`value`, put at the end of the text", answers: "", refusals: {} },
    },
    read: "get",
    absent: "",
    load: {
      keys: keys(5, 300),
      operations: [
        { f: "get", weight: 1 },
        { f: "put", weight: 1 },
      ],
    },
    promises: {
      linearizable: linearizable("kv"),
      session: [sessions, converges],
      eventual: [converges],
    },
  },
  register: {
    chooseWhen: "it keeps values under keys, and writes are unconditional: Redis' SET, a row",
    operations: {
      read: { given: "", answers: "the value", refusals: noKey },
      write: { given: "`value`", answers: "", refusals: {} },
    },
    read: "read",
    absent: null,
    load: {
      keys: keys(5, 300),
      operations: [
        { f: "read", weight: 1 },
        { f: "write", weight: 1 },
      ],
    },
    promises: {
      linearizable: linearizable("register"),
      session: [sessions, converges],
      eventual: [converges],
    },
  },
  "cas-register": {
    chooseWhen: "a write may name the value that it replaces: UPDATE ... WHERE value = ...",
    operations: {
      read: { given: "", answers: "the value", refusals: noKey },
      write: { given: "`value`", answers: "", refusals: {} },
      cas: {
        given: "`[from, to]`",
        answers: "",
        refusals: { ErrVersion: "the value is not `from`", ...noKey },
      },
    },
    read: "read",
    absent: null,
    load: {
      keys: keys(5, 300),
      operations: [
        { f: "read", weight: 2 },
        { f: "write", weight: 1 },
        { f: "cas", weight: 2 },
      ],
    },
    promises: {
      linearizable: linearizable("cas-register"),
      session: [sessions, conditions, converges],
      eventual: [conditions, converges],
    },
  },
  "append-list": {
    chooseWhen:
      "it can add to the end of what a key holds, or is a log or topic read from its start: it shows " +
      "most of what goes wrong",
    operations: {
      append: { given: "`value`", answers: "", refusals: {} },
      read: { given: "", answers: "the whole list, the oldest first", refusals: noKey },
    },
    read: "read",
    absent: [],
    load: {
      keys: keys(4, 100),
      operations: [
        { f: "append", weight: 6 },
        { f: "read", weight: 4 },
      ],
    },
    promises: {
      linearizable: linearizable("append-list"),
      session: [sessions, keptAtEnd],
      eventual: [keptAtEnd],
    },
  },
  set: {
    chooseWhen: "elements are only added, in no order: rows of a table, members of a set",
    operations: {
      add: { given: "`value`", answers: "", refusals: {} },
      read: { given: "", answers: "all elements, in any order", refusals: noKey },
    },
    read: "read",
    absent: [],
    load: {
      keys: keys(4, 200),
      operations: [
        { f: "add", weight: 9 },
        { f: "read", weight: 1 },
      ],
    },
    promises: {
      linearizable: linearizable("set"),
      session: [sessions, keptAtEnd],
      eventual: [keptAtEnd],
    },
  },
  counter: {
    chooseWhen: "it counts: INCRBY, a column that is added to",
    operations: {
      add: { given: "`value`, a whole number", answers: "", refusals: {} },
      read: { given: "", answers: "the sum", refusals: noKey },
    },
    read: "read",
    absent: 0,
    load: {
      keys: keys(4, 200),
      operations: [
        { f: "add", weight: 3 },
        { f: "read", weight: 1 },
      ],
    },
    promises: {
      linearizable: linearizable("counter"),
      session: "a sum does not tell whose adds are in it",
      eventual: [{ checker: "counter", options: { settledMs } }],
    },
  },
  queue: {
    chooseWhen:
      "an element is gone once somebody took it; a log or topic that is read from its start is an " +
      "`append-list`, no queue",
    operations: {
      enqueue: { given: "`value`", answers: "", refusals: {} },
      dequeue: { given: "", answers: "the element", refusals: { empty: "nothing is in it" } },
    },
    drain: "dequeue",
    load: {
      keys: { count: 2, choose: "uniform" },
      operations: [
        { f: "enqueue", weight: 1 },
        { f: "dequeue", weight: 1 },
      ],
    },
    promises: {
      linearizable: [{ checker: "queue", options: {} }],
      session: "a queue has no reads that could be older than what a client did",
      eventual: [{ checker: "queue", options: { delivery: "at-least-once", order: "any" } }],
    },
  },
  mutex: {
    chooseWhen: "a lock stays with its holder until that releases it",
    operations: {
      acquire: { given: "", answers: "", refusals: { held: "somebody holds it" } },
      release: { given: "", answers: "", refusals: { "not-held": "the client does not hold it" } },
    },
    load: { keys: keys(8, 10), operations: [{ f: "acquire", weight: 1 }] },
    promises: {
      linearizable: linearizable("mutex"),
      session: onlyOneHolder,
      eventual: onlyOneHolder,
    },
  },
  "fenced-lock": {
    chooseWhen: "a lock is leased, and what it guards refuses tokens older than the newest it saw",
    operations: {
      acquire: {
        given: "",
        answers: "`{token}`, a number that rises",
        refusals: { held: "somebody holds it" },
      },
      write: {
        given: "`value`, `token`",
        answers: "",
        refusals: { fenced: "a newer token has written" },
      },
      release: { given: "`token`", answers: "", refusals: { "not-held": "the lease is over" } },
      read: { given: "", answers: "`{value, token}` written last", refusals: {} },
    },
    read: "read",
    absent: { value: null, token: 0 },
    load: {
      keys: keys(5, 60),
      operations: [
        { f: "acquire", weight: 3 },
        { f: "read", weight: 1 },
      ],
    },
    promises: {
      linearizable: linearizable("fenced-lock"),
      session: onlyOneHolder,
      eventual: onlyOneHolder,
    },
  },
  ...transactionModels,
  ...serviceModels,
};

/** The checks for a model at a consistency level, or a string that explains why there are none. */
export function checksFor(model: ModelName, promise: Promised): readonly CheckSpec[] | string {
  return models[model].promises[promise];
}

/** Whether a model has a dedicated checker, and no specification that `linearizable` could use. */
export function hasOwnChecker(model: string): boolean {
  return model in transactionModels || model in serviceModels;
}

import { isDeepStrictEqual } from "node:util";
import { createMonotonic } from "../clients/generators/monotonic.ts";
import { createSemaphore } from "../clients/generators/mutex.ts";
import { createRecords } from "../clients/generators/records.ts";
import { createRemovableSet } from "../clients/generators/removable-set.ts";
import { createZnodes } from "../clients/generators/znodes.ts";
import { changeFeed } from "./feed-model.ts";
import { partitionedLog } from "./log-model.ts";
import { fails, loadOf, type ModelEntry, ok, onlyLinearizable, returns } from "./model-entry.ts";

const noKey = { ErrNoKey: "the znode does not exist" };
const conditional = { ErrVersion: "the znode has a different version", ...noKey };
const read = { given: "", answers: "`{value, version, mzxid, owner}`", refusals: {} };
const create = { given: "`{value}`", answers: "", refusals: { exists: "it already exists" } };
const plain = { given: "", answers: "", refusals: {} };
const onlyFinal = "only the final state of a set with remove is checked";
const everywhere = "every replica that a read returns must have all acknowledged records";

/** Services that are not linearizable, but have precise guarantees of a different kind. */
export const serviceModels = {
  znodes: {
    summary: "sessions, watches and ephemeral nodes, with totally ordered writes",
    chooseWhen:
      "the system is a coordination service like ZooKeeper; every response also has `session` and `zxid`",
    operations: {
      get: read,
      "sync-get": read,
      watch: read,
      create,
      "create-ephemeral": create,
      "create-sequential": { given: "`{value}`", answers: "`{number}`", refusals: {} },
      set: { given: "`{value, ifVersion}`", answers: "`{version}`", refusals: conditional },
      delete: { given: "`{ifVersion}`", answers: "", refusals: conditional },
      "move-session": plain,
      "drop-session": plain,
    },
    overwrites: ["create", "create-ephemeral", "set", "delete"],
    read: "sync-get",
    absent: { value: null },
    load: loadOf(
      {
        get: 50,
        "sync-get": 20,
        watch: 30,
        create: 10,
        set: 40,
        delete: 4,
        "create-ephemeral": 15,
        "create-sequential": 6,
        "move-session": 4,
        "drop-session": 1,
      },
      { keys: 5, rotateAfterOps: 600 },
    ),
    generator: createZnodes,
    needsCreation: true,
    notReadBack: /^$|-(next|lock)$/,
    preflight: (v) => [
      returns("get", { value: null }),
      ok("create", { value: v(1) }),
      fails("create", { value: v(2) }),
      ok("set", { value: v(3), ifVersion: 0 }),
      fails("set", { value: v(4), ifVersion: 0 }),
      returns("get", { value: v(3), version: 1 }),
    ],
    // Sessions and zxids are unpredictable.
    matches: (got, expected) =>
      isDeepStrictEqual(got, { ...(got as object), ...(expected as object) }),
    promises: {
      linearizable: [{ checker: "znodes", options: { fresh: "all" } }],
      causal: "the session guarantees of this model already order all keys",
      session: [{ checker: "znodes", options: {} }],
      eventual: "session guarantees are part of this model",
    },
  },
  records: {
    summary: "files to which records are appended at least once",
    chooseWhen:
      "the system is a log or file store that returns each record's offset, and may append a record twice",
    operations: {
      append: { given: "`value`", answers: "`{offset}`", refusals: {} },
      write: { given: "`{offset, value}`", answers: "", refusals: {} },
      read: { given: "", answers: "a list of `{replica, from, to, data}`", refusals: {} },
      "read-tail": { given: "", answers: "the same as `read`, for part of the file", refusals: {} },
      create: { ...create, given: "" },
      delete: { ...plain, refusals: { ErrNoKey: "the file does not exist" } },
      stat: { ...plain, answers: "whether the file exists" },
    },
    overwrites: ["delete"],
    read: "read",
    load: loadOf(
      { append: 10, write: 4, read: 2, "read-tail": 4, create: 1, delete: 1, stat: 1 },
      { keys: 3, rotateAfterOps: 150 },
    ),
    generator: createRecords,
    needsCreation: true,
    notReadBack: /-name$/,
    preflight: (v) => [
      { ...returns("append", { offset: 0 }), value: v(1) },
      ok("append", v(2)),
      ok("read"),
    ],
    promises: onlyLinearizable([{ checker: "records", options: {} }], everywhere),
  },
  "partitioned-log": partitionedLog,
  "change-feed": changeFeed,
  "removable-set": {
    summary: "a replicated set: add or remove one element, read all elements",
    chooseWhen:
      "replicas merge concurrent adds and removes, as a CRDT does; it needs `consistency: eventual`",
    operations: {
      add: { ...plain, given: "`value`" },
      remove: { ...plain, given: "`value`" },
      read: {
        given: "",
        answers: "all elements, in any order",
        refusals: { ErrNoKey: "the key does not exist" },
      },
    },
    required: ["add", "remove", "read"],
    read: "read",
    absent: [],
    load: loadOf({ add: 4, remove: 3, read: 4 }, { keys: 3, rotateAfterOps: 200 }),
    generator: createRemovableSet,
    preflight: (v) => [
      returns("read", []),
      ok("add", v(1)),
      ok("add", v(2)),
      ok("remove", v(1)),
      returns("read", [v(2)]),
    ],
    promises: {
      linearizable: onlyFinal,
      causal: onlyFinal,
      session: onlyFinal,
      eventual: [{ checker: "convergence", options: { model: "removable-set" } }],
    },
  },
  monotonic: {
    summary: "values that only rise, and reads of several at once",
    chooseWhen:
      "the system has sequences, timestamps or revisions that must never go back; each key has the values a, b and c",
    operations: {
      increment: { given: "`value`, the name of a value", answers: "its new value", refusals: {} },
      read: {
        given: "",
        answers: "`{name: value}` for every value that exists",
        refusals: { ErrNoKey: "the key does not exist" },
      },
    },
    read: "read",
    absent: {},
    load: loadOf({ increment: 1, read: 1 }, { keys: 2, rotateAfterOps: 300 }),
    generator: createMonotonic,
    preflight: () => [
      returns("read", {}),
      ...["a", "b", "a"].map((value) => ({ ...returns("increment", 1), value })),
      returns("read", { a: 2, b: 1 }),
    ],
    // A value may rise by any amount.
    matches: (got, expected) => isDeepStrictEqual(shapeOf(got), shapeOf(expected)),
    promises: onlyLinearizable(
      [{ checker: "monotonic", options: {} }],
      "set `order: client` instead if reads may be stale",
    ),
  },
  semaphore: {
    summary: "a lock with a fixed number of permits",
    chooseWhen: "up to `permits` clients may hold a lock at once",
    operations: {
      acquire: { ...plain, given: "`value`, a name", refusals: { held: "no permit is free" } },
      release: {
        ...plain,
        given: "`value`, the same name",
        refusals: { "not-held": "the client does not hold the permit" },
      },
    },
    required: ["acquire", "release"],
    // As for a mutex, only an open loop lets clients keep their permits for a while.
    load: { ...loadOf({ acquire: 1 }, { keys: 1, rotateAfterOps: 40 }), ratePerSecond: 300 },
    generator: createSemaphore,
    blocksKeys: true,
    hasHolders: true,
    preflight: (v) => [1, 2].flatMap((n) => [ok("acquire", v(n)), ok("release", v(n))]),
    promises: onlyLinearizable(
      [{ checker: "semaphore", options: {} }],
      "a semaphore must never have more holders than permits",
    ),
  },
} satisfies Record<string, ModelEntry>;

/** A result of the model `monotonic`, with 0 for each number. Null is the same as a missing value. */
function shapeOf(result: unknown): unknown {
  if (typeof result === "number" || (typeof result === "string" && /^-?\d+$/.test(result)))
    return 0;
  if (typeof result !== "object" || Array.isArray(result)) return result;
  const named = Object.entries(result ?? {}).filter(([, value]) => value !== null);
  return Object.fromEntries(named.map(([name, value]) => [name, shapeOf(value)]));
}

import type { ModelEntry } from "./model-entry.ts";

export type ServiceModelName = "znodes" | "records";

const noKey = { ErrNoKey: "there is no such znode" };
const conditional = { ErrVersion: "it has another version", ...noKey };
const read = { given: "", answers: "`{value, version, mzxid, owner}`", refusals: {} };
const create = { given: "`{value}`", answers: "", refusals: { exists: "there is one" } };
const plain = { given: "", answers: "", refusals: {} };
const everywhere = "what is acknowledged is on every replica that a read tells of";

/** Services that are not linearizable, but have precise guarantees of a different kind. */
export const serviceModels: Readonly<Record<ServiceModelName, ModelEntry>> = {
  znodes: {
    summary: "sessions, watches and ephemerals over one order of writes",
    chooseWhen: "it coordinates as ZooKeeper does; every answer also has `session` and `zxid`",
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
    read: "sync-get",
    absent: { value: null },
    load: {
      keys: { count: 5, choose: "uniform", rotateAfterOps: 600 },
      operations: Object.entries({
        ...{ get: 50, "sync-get": 20, watch: 30, create: 10, set: 40, delete: 4 },
        ...{ "create-ephemeral": 15, "create-sequential": 6, "move-session": 4, "drop-session": 1 },
      }).map(([f, weight]) => ({ f, weight })),
    },
    promises: {
      linearizable: [{ checker: "znodes", options: { fresh: "all" } }],
      session: [{ checker: "znodes", options: {} }],
      eventual: "its sessions are what it is for",
    },
  },
  records: {
    summary: "files to which records are appended at least once",
    chooseWhen:
      "it is a log or a store of files that tells where it has put a record, and may put it twice",
    operations: {
      append: { given: "`value`", answers: "`{offset}`", refusals: {} },
      write: { given: "`{offset, value}`", answers: "", refusals: {} },
      read: { given: "", answers: "a list of `{replica, from, to, data}`", refusals: {} },
      "read-tail": { given: "", answers: "the same, of a part", refusals: {} },
      create: { ...create, given: "" },
      delete: { ...plain, refusals: { ErrNoKey: "there is none" } },
      stat: { ...plain, answers: "whether there is one" },
    },
    read: "read",
    load: {
      keys: { count: 3, choose: "uniform", rotateAfterOps: 150 },
      operations: Object.entries({
        append: 10,
        write: 4,
        read: 2,
        "read-tail": 4,
        create: 1,
        delete: 1,
        stat: 1,
      }).map(([f, weight]) => ({ f, weight })),
    },
    promises: {
      linearizable: [{ checker: "records", options: {} }],
      session: everywhere,
      eventual: everywhere,
    },
  },
};

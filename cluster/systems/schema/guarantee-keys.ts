import { isolationLevels } from "porcupine-ts/internal";
import { sizeSchema } from "../../../workloads/src/reader/operation-schema.ts";
import { boolean, integer, key, oneOf } from "../../../workloads/src/yaml/schema.ts";
import { defaultFaults, optionalFaults } from "../default-workload.ts";

/** What the system guarantees, and under which faults. */
export const guaranteeKeys = {
  consistency: key(
    oneOf(["linearizable", "session", "eventual", ...isolationLevels]),
    "The guaranteed consistency or isolation level. For a change feed, it applies only to reads and writes, because a watcher may always lag. Default: `linearizable`, or `strict-serializable` for transactions.",
  ),
  delivery: key(
    oneOf(["exactly-once", "at-least-once"]),
    "For a queue: whether a message may be delivered more than once. For a partitioned log: whether it may be stored at two offsets. For a change feed: whether a watcher may receive an event again. Default: `exactly-once`, or `at-least-once` for a queue or a log with `consistency: eventual`.",
  ),
  order: key(
    oneOf(["fifo", "any", "total", "per-key", "real-time", "client"]),
    "For a queue: whether messages are delivered in the order in which they were sent (`fifo`) or in `any` order. For a change feed: whether events are in order across all keys (`total`) or only `per-key`. For `monotonic`: whether an operation must see what any client saw before (`real-time`), or only what its own `client` saw. Default: `real-time` for `monotonic`, and `total` for a change feed. For a queue `fifo`, or `any` if it has `consistency: eventual`.",
  ),
  changes: key(
    oneOf(["all", "latest"]),
    "For a change feed: whether a watcher receives every change, or only the latest of each key. Default: `all`.",
  ),
  isolation: key(
    oneOf(["read-committed", "read-uncommitted"]),
    "For a partitioned log: whether consumers may see the messages of aborted and unfinished transactions. Default: `read-committed`.",
  ),
  groups: key(
    oneOf(["exclusive", "shared"]),
    "For a partitioned log: whether a partition belongs to one member of a consumer group at a time, or the members share its messages. Default: `exclusive`.",
  ),
  retention: key(
    boolean,
    "For a partitioned log: whether the system may delete the oldest messages of a partition during a run. Default: `false`.",
  ),
  compaction: key(
    boolean,
    "For a partitioned log: whether a message `KEY=VALUE` may be deleted once a later message of its partition has the same `KEY`. Not supported with `size`. Default: `false`.",
  ),
  processing: key(
    oneOf(["at-least-once", "exactly-once"]),
    "For a partitioned log: whether transactions commit the offsets that they polled. Default: `at-least-once`.",
  ),
  compareReplicas: key(
    boolean,
    "For a partitioned log: whether the final reads read each partition through every node. Default: `false`.",
  ),
  conflicts: key(
    oneOf(["add-wins", "remove-wins", "either"]),
    "For a `removable-set`: whether an add or a remove of one element wins if neither observed the other. Default: `either`.",
  ),
  permits: key(integer(1, 1000), "For a `semaphore`: the number of permits of each key."),
  amount: key(
    integer(1, 1_000_000),
    "For a `counter` whose `add` always adds the same number, as `INCR` does: that number. Default: clients add 1 to 5.",
  ),
  survives: key(
    {
      title: "a list of faults",
      type: "array",
      uniqueItems: true,
      items: oneOf([...defaultFaults, ...optionalFaults]),
    },
    "The faults that the system tolerates. `data-loss` promises that a minority of nodes may forget what they acknowledged, as after a wipe. `corruption` promises that a flipped bit in the files of one node loses no data. Default: all except `power-loss`, `data-loss`, `clock`, `disk-errors`, `corruption`, `dns` and `new-address`.",
  ),
  maxValueSize: key(
    sizeSchema,
    "The size of the largest value that the system accepts, which limits a workload's `size`. A search writes values of 1 kB or more only if you set this key. Default: `1MB`.",
  ),
  failover: key(
    boolean,
    "Whether another node takes over automatically when the leader fails.",
    true,
  ),
  durableTerms: key(
    boolean,
    "Whether the `term` that a node reports is an election term that it stores on disk, as in Raft. Two leaders in one term are then a finding, and so is a term that goes back.",
    false,
  ),
  restartAll: key(
    boolean,
    "Whether the default run may stop all nodes at once. Default: `true`, but `false` for an existing cluster.",
  ),
} as const;

import { createLog } from "../clients/generators/log.ts";
import { loadOf, type ModelEntry, type ModelOperation } from "./model-entry.ts";

const operation = (given: string, answers = ""): ModelOperation => ({
  given,
  answers,
  refusals: {},
});
const inOrder = "a consumer may lag, but reads each partition in order";

/** Each key is a partition, and each process is one producer and one consumer. */
export const partitionedLog: ModelEntry = {
  summary: "partitions of messages with offsets, consumer groups and transactions",
  chooseWhen: "consumers poll messages by offset, as in Kafka, NATS JetStream and Redis Streams",
  operations: {
    send: operation("`value`", "the offset"),
    poll: operation("", "`{KEY: [[offset, value], ...]}`"),
    assign: operation("`{keys, seek}`"),
    offsets: operation("", "`{first, last}`"),
    subscribe: operation("`{keys, group}`"),
    commit: operation("`{group, offsets}`"),
    committed: operation("`{group}`", "the offset"),
    txn: operation('a list of `["send", key, value]` and `["poll"]`', "the list with the results"),
    crash: operation(""),
  },
  required: ["send", "poll", "assign", "offsets"],
  read: "poll",
  hasConsumers: true,
  // Keys do not rotate, because creating a partition is slow, and a poll returns only a part of it.
  load: loadOf(
    {
      send: 40,
      poll: 30,
      txn: 10,
      commit: 10,
      committed: 3,
      assign: 2,
      subscribe: 2,
      offsets: 1,
      crash: 1,
    },
    { keys: 4 },
  ),
  generator: createLog,
  // The preflight check of a model with consumers runs a script of its own.
  preflight: () => [],
  promises: {
    linearizable: [{ checker: "partitioned-log", options: {} }],
    causal: inOrder,
    session: inOrder,
    eventual: [{ checker: "partitioned-log", options: { delivery: "at-least-once" } }],
  },
};

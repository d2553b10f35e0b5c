import type { Invocation } from "../../../../cluster/interfaces/system.ts";
import type { OperationSpec } from "../../operation-spec.ts";
import { lengthOf } from "../../transaction-length.ts";
import { LogConsumers } from "./log-consumers.ts";
import { finalLogReads } from "./log-reads.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/** With two groups, a commit that moves the wrong group makes that group miss messages. */
const groups = ["g1", "g2"];
const keysPerConsumerMax = 3;

/** With compaction, a key gets about three messages and then rests. No later message can then hide the loss of its last one. */
function createMessages({ rng, uniqueValue, guarantees }: Draws): (partition: string) => string {
  if (guarantees?.["compaction"] !== true) return uniqueValue;
  const counts = new Map<string, number>();
  return (partition) => {
    const count = counts.get(partition) ?? 0;
    counts.set(partition, count + 1);
    return `c${Math.floor(count / 3) + rng.int(0, 3)}=${uniqueValue()}`;
  };
}

/**
 * The `partitioned-log` model. An operation that cannot run yet is replaced by the one that it needs: a commit by a poll, and a
 * poll by `assign` or `subscribe`. A member that must stay polls instead of leaving.
 */
export function createLog(draws: Draws): ModelGenerator {
  const { rng, drawKey, functions, guarantees = {} } = draws;
  const message = createMessages(draws);
  const processesOnce = guarantees["processing"] === "exactly-once" && functions.includes("txn");
  const consumers = new LogConsumers();
  const openers = ["assign", "subscribe"].filter((f) => functions.includes(f));
  const canPoll = functions.includes("poll");
  /** The current process of each thread. */
  const processes = new Map<number, number>();

  function keysFrom(first: string, count: number, operation: OperationSpec): string[] {
    return [first, ...Array.from({ length: count - 1 }, () => drawKey(operation))];
  }

  function open(operation: OperationSpec, key: string): Invocation {
    const keys = [...new Set(keysFrom(key, rng.int(1, keysPerConsumerMax), operation))];
    const asked = openers.includes(operation.f) ? [operation.f] : openers;
    const f = asked.length === 0 ? "assign" : rng.pick(asked);
    // Otherwise slow joins would soon occupy every client.
    const hasRoom =
      [...processes.values()].filter((one) => consumers.mustStay(one)).length < processes.size / 2;
    if (f === "subscribe" && (hasRoom || !openers.includes("assign")))
      return { f, value: { keys, group: rng.pick(groups) } };
    // Most consumers follow the end, where a failover may take back what they have seen.
    return { f: "assign", value: { keys, seek: rng.chance(1, 4) ? "beginning" : "end" } };
  }

  function transaction(operation: OperationSpec, first: string): Invocation {
    const { shape = "mixed" } = operation;
    const keys = keysFrom(first, rng.int(...lengthOf(operation)), operation);
    const send = (key: string) => ["send", key, message(key)];
    const isSend = () => shape === "write" || (shape === "mixed" && rng.chance(2, 3));
    const steps = keys.map((key) => (isSend() ? send(key) : ["poll"]));
    return { f: "txn", value: shape === "read-then-write" ? [...steps, send(first)] : steps };
  }

  function poll(process: number, key: string): Invocation {
    if (!processesOnce || !consumers.isMember(process)) return { f: "poll" };
    return { f: "txn", value: [["poll"], ["send", key, message(key)]] };
  }

  return {
    build(operation, key, { process, thread }) {
      processes.set(thread, process);
      const { f, shape } = operation;
      if (f === "send") return { f, key, value: message(key) };
      if (f === "offsets") return { f, key };
      if (f === "committed") return { f, key, value: { group: rng.pick(groups) } };
      if ((f === "crash" || openers.includes(f)) && consumers.mustStay(process))
        return poll(process, key);
      if (f === "crash") return { f };
      const lacksConsumer = !consumers.has(process) && shape !== "write";
      if (lacksConsumer || openers.includes(f)) return open(operation, key);
      // The abort of a transaction with a poll would end the subscription.
      if (f === "txn" && shape !== "read" && consumers.isJoining(process) && canPoll)
        return transaction({ ...operation, shape: "write" }, key);
      if (f === "txn") return transaction(operation, key);
      return (
        (f === "commit" && !processesOnce && consumers.commitOf(process)) || poll(process, key)
      );
    },
    observe: ({ process }, invocation, completion) =>
      consumers.observe(process, invocation, completion),
    finalReads: () => [],
    finalScripts: (keys) => finalLogReads(keys, consumers, functions, guarantees),
  };
}

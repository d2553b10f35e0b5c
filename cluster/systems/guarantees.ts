import { isolationLevels } from "porcupine-ts";
import { boolean, type KeySchemas, key, oneOf } from "../../workloads/yaml/schema.ts";
import { defaultFaults } from "./default-workload.ts";
import { runningPlaces } from "./running-nodes.ts";
import type { System } from "./system.ts";
import type { WrittenSystem } from "./written-system.ts";

/** What the system guarantees, and under which faults. */
export const guaranteeKeys: KeySchemas = {
  consistency: key(
    oneOf(isolationLevels),
    "The isolation level of transactions. Default: strict-serializable.",
  ),
  promise: key(
    oneOf(["linearizable", "session", "eventual"]),
    "How strong the promise is.",
    "linearizable",
  ),
  delivery: key(
    oneOf(["exactly-once", "at-least-once"]),
    "For a queue: whether a message may be delivered more than once. Default: exactly-once, or at-least-once with promise: eventual.",
  ),
  order: key(
    oneOf(["fifo", "any"]),
    "For a queue: whether messages are delivered in the order in which they were sent. Default: fifo, or any with promise: eventual.",
  ),
  survives: key(
    { title: "a list of faults", type: "array", uniqueItems: true, items: oneOf(defaultFaults) },
    "The faults that the default schedule may inject. Default: all of these.",
  ),
  failover: key(
    boolean,
    "Whether another node takes over automatically when the leader is lost. With false, the default schedule does not wait for a failover.",
    true,
  ),
  restartAll: key(
    boolean,
    "Whether the default schedule kills and restarts all nodes at once. Default: true, but false for an existing cluster.",
  ),
};

export function parseGuarantees(
  written: WrittenSystem,
): Pick<System, "promise" | "checkOptions" | "survives" | "hasFailover" | "allowsRestartAll"> {
  const { consistency, delivery, order } = written;
  return {
    promise: written.promise ?? "linearizable",
    checkOptions: {
      ...(consistency && { consistency }),
      ...(delivery && { delivery }),
      ...(order && { order }),
    },
    survives: written.survives ?? null,
    hasFailover: written.failover ?? true,
    // A full stop of a cluster that other people use must be asked for.
    allowsRestartAll: written.restartAll ?? runningPlaces(written) === null,
  };
}

import { isolationLevels } from "porcupine-ts/internal";
import { type ConsistencyLevel, models } from "../../workloads/src/models/models.ts";
import { readBytes } from "../interfaces/utilities/sizes.ts";
import { variablesIn } from "./compile-template.ts";
import { builtInModels } from "./custom-operations.ts";
import { runningPlaces } from "./running-nodes.ts";
import type { SystemConfig } from "./system-config.ts";
import type { StatedGuarantees } from "./system-file.ts";

/** The keys that become options of the model's checker. */
export const optionKeys = [
  "delivery",
  "order",
  "changes",
  "isolation",
  "groups",
  "retention",
  "compaction",
  "processing",
  "compareReplicas",
  "conflicts",
  "permits",
] as const;

export function isIsolationLevel(value: unknown): boolean {
  return isolationLevels.some((level) => level === value);
}

export function parseGuarantees(written: SystemConfig): StatedGuarantees {
  const { consistency = "linearizable" } = written;
  const stated = optionKeys.filter((name) => name in written).map((name) => [name, written[name]]);
  const [model] = builtInModels(written);
  // `causal` is an isolation level only for transactions.
  const hasTransactions = model !== undefined && models[model].read === "txn";
  const isLevel = consistency === "causal" ? hasTransactions : isIsolationLevel(consistency);
  return {
    consistency: isLevel ? "linearizable" : (consistency as ConsistencyLevel),
    checkOptions: { ...(isLevel && { consistency }), ...Object.fromEntries(stated) },
    survives: written.survives ?? null,
    maintenance: written.maintenance,
    valueBytesMax: readBytes(written.maxValueSize) ?? undefined,
    amount: written.amount,
    takesMode:
      written.client !== undefined ||
      variablesIn([written.operations, written.headers]).includes("mode"),
    hasFailover: written.failover ?? true,
    hasDurableTerms: written.durableTerms === true,
    // Stopping all nodes of a cluster that other people use requires an explicit opt-in.
    allowsRestartAll: written.restartAll ?? runningPlaces(written) === null,
  };
}

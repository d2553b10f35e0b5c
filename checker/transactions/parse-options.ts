import type { CheckOptions } from "../contracts/checker.ts";
import type { KnownOrder } from "../history/operation-sink.ts";
import { type AnomalyName, excludedBy } from "./anomalies.ts";
import { has, knownOrders, type Level, levelAliases, levels, uncheckable } from "./levels.ts";
import { type AssumptionName, assumptions } from "./orders/assumptions.ts";

export type TransactionOptions = {
  /** The level that the database claims. Anything that this level allows is not an anomaly. */
  readonly consistency: Level;
  /** What may be assumed about its registers. */
  readonly assume: readonly AssumptionName[];
  /** Anomalies that do not make the history invalid. */
  readonly allow?: readonly AnomalyName[];
  /** The value with which every register starts. */
  readonly initial?: unknown;
  /** Default: `real-time`. */
  readonly knownOrder?: KnownOrder;
  /** Whether the result includes the witness order. */
  readonly witness?: boolean;
};

export const anomalyNames = Object.keys(excludedBy) as readonly AnomalyName[];

/** Parses the checker's options from a workload or the command line. Throws `RangeError` for an unknown name. */
export function parseOptions(options: CheckOptions): TransactionOptions {
  const { assume = [], allow = [], initial, witness } = options;
  const knownOrder = oneOf("knownOrder", knownOrders, options["knownOrder"] ?? "real-time");
  const strongest = levels.find((level) => !has(uncheckable(knownOrder), level));
  const given = options["consistency"] ?? strongest;
  const consistency = oneOf(
    "consistency",
    levels,
    Object.hasOwn(levelAliases, String(given)) ? levelAliases[String(given)] : given,
  );
  if (has(uncheckable(knownOrder), consistency)) {
    const missing = has(uncheckable("session"), consistency)
      ? "when transactions began and ended"
      : "which client ran each transaction";
    throw new RangeError(
      `consistency: ${consistency} cannot be checked, because the history does not record ${missing}. Choose a level such as ${strongest}`,
    );
  }
  return {
    consistency,
    assume: [assume]
      .flat()
      .map((name) => oneOf("assume", Object.keys(assumptions) as AssumptionName[], name)),
    allow: [allow].flat().map((name) => oneOf("allow", anomalyNames, name)),
    ...(initial !== undefined && { initial }),
    knownOrder,
    witness: witness === true,
  };
}

function oneOf<Name extends string>(option: string, known: readonly Name[], given: unknown): Name {
  const name = known.find((one) => one === given);
  if (name !== undefined) return name;
  throw new RangeError(`${option}: expected one of ${known.join(", ")}, got ${String(given)}`);
}

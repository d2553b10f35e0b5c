import { beginWith, checkers, type Model, models } from "porcupine-ts";
import type { OperationTable } from "../../operations/operation-table.ts";
import type { RunResult } from "../../result.ts";
import { keysOf, lookupOf, noKey } from "../anomaly-analysis.ts";
import { anomalyKeys } from "../anomaly-sentence.ts";
import { affectedKeys } from "../totals.ts";
import { findOrder, type Order } from "./find-order.ts";

/** Limits on the total operations in a page's orders: for keys with anomalies, and when other keys are included. */
export const orderedMax = { withAnomalies: 10_000, withOthers: 2_000 };
/** Searches poll for cancellation every few thousand steps. This many polls in total take a few seconds at most. */
const questionsMax = 2_000;

/** The order of a key, as embedded in a page. */
export type KeyOrder = Order & { readonly key: string };

/**
 * The orders to embed in a run's page, keys with anomalies first. Null if no check searched for an order. The limit counts
 * steps instead of time, so the same run always gives the same page. `initial` is the first value of every key (see `beginWith`).
 */
export function findOrders(
  result: RunResult,
  table: OperationTable,
  initial: unknown = null,
): readonly KeyOrder[] | null {
  const known = modelOf(result);
  if (known === null) return null;
  const model = beginWith(known, initial);
  const lookup = lookupOf(table);
  const sizes = new Map<number, number>();
  for (const code of table.key) sizes.set(code, (sizes.get(code) ?? 0) + 1);
  const withAnomalies = new Set([...anomalyKeys(result.checks), ...affectedKeys(result.checks)]);
  let questions = 0;
  const shouldStop = () => ++questions > questionsMax;
  let ordered = 0;
  return [...new Set([...withAnomalies, ...keysOf(table)])].flatMap((key) => {
    const size = key === noKey ? lookup.onKey(key).length : (sizes.get(table.codeOf(key)) ?? 0);
    const most =
      withAnomalies.has(key) || sizes.size === 1 ? orderedMax.withAnomalies : orderedMax.withOthers;
    if (size === 0 || ordered + size > most) return [];
    ordered += size;
    return { key, ...findOrder(model, lookup.onKey(key), shouldStop) };
  });
}

/** The model of the run's linearizability check, or null if there was no such check. */
function modelOf({ checks }: RunResult): Model | null {
  const name = checks.find(({ checker }) => checkers[checker]?.linearizes)?.stats?.["model"];
  const model = typeof name === "string" ? models[name] : undefined;
  return model?.partitionByKey === true ? model : null;
}

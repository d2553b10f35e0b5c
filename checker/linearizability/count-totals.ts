import type { Anomaly } from "../contracts/anomaly.ts";
import type { Budget } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import { type Totals, totalOfKeys } from "../contracts/totals.ts";
import { asOnePart, never, type Operations, splitByKey } from "../history/operations.ts";
import { countLostWrites } from "./count-lost-writes.ts";
import type { Refuted } from "./decision.ts";
import { WingGongSearch } from "./search/wing-gong-search.ts";

/** The verdict is already certain, so the effort is limited. Beyond these limits the totals are lower bounds. */
const rowsMax = 500_000;
const stepsPerKey = 300;
const stepsPerRow = 16;

/**
 * Checks the remaining keys after one was found to have no linearization, and counts the lost writes.
 * `isFinal` identifies the rows of final reads.
 *
 * If only a final read refutes the first key, any fault since the write may be the cause. `earlier` is then the key
 * that is refuted first while the load runs, which narrows the cause down. `losses` has one example for each key.
 */
export function countTotals(
  model: Model,
  operations: Operations,
  { refuted, isFinal }: { refuted: Refuted; isFinal: (row: number) => boolean },
  budget: Budget,
): { totals: Totals; earlier: Refuted | null; losses: Anomaly[] } {
  const { from, rows } = model.partitionByKey ? splitByKey(operations) : asOnePart(operations);
  const decideKey = keyDecider(model, operations, budget);
  const keyOf = (own: Int32Array) => operations.keys[operations.key[own[0] ?? 0] ?? -1];
  const affected = [model.partitionByKey ? keyOf(refuted.rows) : undefined];
  let isExact = true;
  const lostWrites = { count: 0, keys: 0, isExact: true };
  const losses: Anomaly[] = [];
  let earlier: Refuted | null = null;
  let earliest = from.length > 2 && isFinal(refutingRow(operations, refuted)) ? never : -1;
  let rowsLeft = rowsMax;
  for (let part = 0; part + 1 < from.length; part++) {
    const own = rows.subarray(from[part], from[part + 1]);
    const isRefuted = own[0] === refuted.rows[0];
    rowsLeft -= own.length;
    if (rowsLeft < 0 || budget.shouldStop()) {
      isExact = from.length === 2;
      lostWrites.isExact = false;
      break;
    }
    const verdict = isRefuted ? refuted : decideKey(own);
    if (verdict === "valid") continue;
    if (verdict !== "unknown" && earliest !== -1) {
      const row = refutingRow(operations, verdict);
      const at = operations.return[row] ?? never;
      if (at < earliest && !isFinal(row)) [earlier, earliest] = [verdict, at];
    }
    const lost = countLostWrites(model.name, operations, own, isFinal);
    lostWrites.count += lost.count;
    lostWrites.isExact &&= lost.isExact;
    if (lost.count > 0) lostWrites.keys++;
    if (lost.example !== undefined) losses.push(lost.example);
    if (verdict === "unknown" && lost.count === 0) isExact = false;
    else if (!isRefuted) affected.push(keyOf(own));
  }
  const keys = totalOfKeys(affected, isExact);
  return { totals: lostWrites.count === 0 ? { keys } : { keys, lostWrites }, earlier, losses };
}

/** The operation whose return shows that a key has no order. If the core is not minimal, it may be a later one. */
function refutingRow({ return: returned }: Operations, { rows, core, passed }: Refuted): number {
  const inOrder = (core ?? rows)
    .filter((row) => returned[row] !== never)
    .sort((a, b) => (returned[a] ?? 0) - (returned[b] ?? 0));
  return inOrder.at(core === null ? passed : -1) ?? 0;
}

function keyDecider(
  model: Model,
  operations: Operations,
  { configurationsMax, shouldStop }: Budget,
): (rows: Int32Array) => Refuted | "valid" | "unknown" {
  let decideFast: ReturnType<NonNullable<Model["fastPath"]>["prepare"]> | undefined;
  let search: WingGongSearch | undefined;
  return (rows) => {
    decideFast ??= model.fastPath?.prepare(operations);
    const decision = decideFast?.(rows) ?? null;
    if (decision?.verdict === "valid") return "valid";
    if (decision !== null) return { rows, core: decision.core(), passed: 0 };
    search ??= new WingGongSearch(model, operations);
    if (!search.load(rows, shouldStop)) return "unknown";
    const steps = stepsPerKey + stepsPerRow * rows.length;
    const result = search.advance(steps, configurationsMax, shouldStop);
    if (result === "invalid") return { rows, core: null, passed: search.ordered };
    return result === "valid" ? result : "unknown";
  };
}

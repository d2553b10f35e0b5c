import type { Budget } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import type { Totals } from "../contracts/totals.ts";
import { asOnePart, type Operations, splitByKey } from "../history/operations.ts";
import { countLostWrites } from "./count-lost-writes.ts";
import { WingGongSearch } from "./search/wing-gong-search.ts";

/** The verdict is already certain, so the effort is limited. Beyond these limits the totals are lower bounds. */
const rowsMax = 500_000;
const stepsPerKey = 300;
const stepsPerRow = 16;

/**
 * Checks the remaining keys after one was found to have no linearization, and counts the lost writes.
 * `refuted` holds the rows of that key. `isFinal` identifies the rows of final reads.
 */
export function countTotals(
  model: Model,
  operations: Operations,
  { refuted, isFinal }: { refuted: Int32Array; isFinal: (row: number) => boolean },
  budget: Budget,
): Totals {
  const { from, rows } = model.partitionByKey ? splitByKey(operations) : asOnePart(operations);
  const decideKey = keyDecider(model, operations, budget);
  const keys = { count: 1, isExact: true };
  const lostWrites = { count: 0, keys: 0, isExact: true };
  let rowsLeft = rowsMax;
  for (let part = 0; part + 1 < from.length; part++) {
    const own = rows.subarray(from[part], from[part + 1]);
    const isRefuted = own[0] === refuted[0];
    rowsLeft -= own.length;
    if (rowsLeft < 0 || budget.shouldStop()) {
      keys.isExact = from.length === 2;
      lostWrites.isExact = false;
      break;
    }
    const verdict = isRefuted ? "invalid" : decideKey(own);
    if (verdict === "valid") continue;
    const lost = countLostWrites(model.name, operations, own, isFinal);
    lostWrites.count += lost.count;
    lostWrites.isExact &&= lost.isExact;
    if (lost.count > 0) lostWrites.keys++;
    if (verdict === "unknown" && lost.count === 0) keys.isExact = false;
    else if (!isRefuted) keys.count++;
  }
  return lostWrites.count === 0 ? { keys } : { keys, lostWrites };
}

function keyDecider(
  model: Model,
  operations: Operations,
  { configurationsMax, shouldStop }: Budget,
): (rows: Int32Array) => "valid" | "invalid" | "unknown" {
  let decideFast: ReturnType<NonNullable<Model["fastPath"]>["prepare"]> | undefined;
  let search: WingGongSearch | undefined;
  return (rows) => {
    decideFast ??= model.fastPath?.prepare(operations);
    const decision = decideFast?.(rows) ?? null;
    if (decision !== null) return decision.verdict;
    search ??= new WingGongSearch(model, operations);
    if (!search.load(rows, shouldStop)) return "unknown";
    const steps = stepsPerKey + stepsPerRow * rows.length;
    const result = search.advance(steps, configurationsMax, shouldStop);
    return result === "valid" || result === "invalid" ? result : "unknown";
  };
}

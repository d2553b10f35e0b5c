import type { Totals } from "porcupine-ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import type { OperationTable } from "../../operations/operation-table.ts";
import type { CheckerResult } from "../../result.ts";
import { isRead } from "../../wording/describe.ts";
import { endOf } from "../anomaly-analysis.ts";
import { lossesOfWrites } from "./lost-at-power-loss.ts";
import { valueWritten } from "./value-written.ts";
import { isSame } from "./versions.ts";

const registers: ReadonlySet<unknown> = new Set(["register", "cas-register", "kv"]);

/**
 * Adds the writes that power losses rolled back to the totals of a register's check. The checker counts by the final reads, and
 * by then later writes have covered the loss.
 */
export function withRolledBack(
  check: CheckerResult,
  table: OperationTable,
  bands: readonly FaultBand[],
): CheckerResult {
  const losses = lossesOfWrites(bands);
  const totals = check.stats?.["totals"] as Totals | undefined;
  if (totals === undefined || losses.length === 0 || !registers.has(check.stats?.["model"])) {
    return check;
  }
  const byKey = new Map<string | null, PairedOperation[]>();
  for (let row = 0; row < table.size; row++) {
    const operation = table.at(row);
    if (operation.isCustom) continue;
    if (!byKey.has(operation.key)) byKey.set(operation.key, []);
    byKey.get(operation.key)?.push(operation);
  }
  const counts = [...byKey.values()]
    .map((onKey) => new Set(losses.flatMap((band) => rolledBack(onKey, band))).size)
    .filter((count) => count > 0);
  const count = counts.reduce((sum, one) => sum + one, 0);
  if (count <= (totals.lostWrites?.count ?? 0)) return check;
  const lostWrites = { count, keys: counts.length, isExact: false };
  return { ...check, stats: { ...check.stats, totals: { ...totals, lostWrites } } };
}

/** The writes between the value that the first read after the power loss returned and the power loss. */
function rolledBack(onKey: readonly PairedOperation[], { from, to }: FaultBand): PairedOperation[] {
  const reads = onKey.filter(
    (one) => isRead(one) && one.call > to && (one.outcome === "ok" || one.error === "ErrNoKey"),
  );
  const [first] = reads;
  if (first === undefined || onKey.some(({ f }) => f === "append")) return [];
  const value = first.outcome === "ok" && first.output !== "" ? (first.output ?? null) : null;
  const writes = onKey.filter((one) => !isRead(one) && one.outcome !== "fail");
  const sources = writes.filter((write) => isSame(valueWritten(write), value));
  // A write with an unknown outcome may have taken effect at any later time.
  if (sources.some(({ outcome }) => outcome !== "ok")) return [];
  if (sources.length === 0 && value !== null) return [];
  const writtenNs = Math.max(-1, ...sources.map(endOf));
  const newer = writes.filter(
    (write) => write.outcome === "ok" && write.call > writtenNs && write.call < from,
  );
  // If one of them is read later, the first read was only stale.
  const seen = new Set(reads.map(({ output }) => JSON.stringify(output)));
  const isSeen = (write: PairedOperation): boolean => seen.has(JSON.stringify(valueWritten(write)));
  return newer.some(isSeen) ? [] : newer.filter((write) => endOf(write) < first.call);
}

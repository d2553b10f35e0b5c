import type { Anomaly } from "porcupine-ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { asVersioned, formatValue, isRead } from "../../wording/describe.ts";
import { type AnomalyAnalysis, endOf, isBefore, noKey } from "../anomaly-analysis.ts";
import type { NearFault } from "../nodes/nearest-fault.ts";
import type { RunFacts } from "../run-facts.ts";
import { valueAfter } from "./rollback.ts";
import { isSame } from "./versions.ts";

/**
 * Finds a clock fault that gave the write whose value was read a later timestamp than a write that followed it. A
 * last-write-wins store then discards the second write. The history does not show how a store resolves conflicts, so the clause
 * states that condition.
 */
export function lostToClock(
  { class: kind, culprit: read, rival }: AnomalyAnalysis,
  { related }: Anomaly,
  facts: RunFacts,
): { readonly fault: NearFault; readonly clause: string } | null {
  if (!["lost-write", "stale-read", "non-monotonic-read"].includes(kind)) return null;
  if (read === null || !isRead(read) || asVersioned(read.output) !== null) return null;
  const onKey = facts.lookup.onKey(read.key ?? noKey);
  const writerOf = (seen: PairedOperation) =>
    onKey.findLast(
      (one) =>
        !isRead(one) &&
        one.outcome !== "fail" &&
        one.call < endOf(seen) &&
        isSame(valueAfter(one), valueAfter(seen)),
    );
  const kept = writerOf(read);
  if (kept === undefined || kept.f === "add") return null;
  for (const other of [rival, ...related.map(facts.lookup.at)]) {
    const lost = other != null && isRead(other) ? writerOf(other) : other;
    if (lost == null || lost.call <= kept.call) continue;
    // A node that has the winner never returns the loser again.
    const isReadLater = (one: PairedOperation): boolean =>
      isRead(one) &&
      one.node === read.node &&
      isBefore(read, one) &&
      isSame(valueAfter(one), valueAfter(lost));
    const [ofKept, ofLost] = [skewOf(kept, facts), skewOf(lost, facts)];
    const leadNs = ofKept.ns - ofLost.ns;
    if (leadNs <= Math.max(0, lost.call - endOf(kept)) || onKey.some(isReadLater)) continue;
    const [write, { fault }] = ofKept.ns >= -ofLost.ns ? [kept, ofKept] : [lost, ofLost];
    if (fault === undefined) continue;
    const [own, first, second] = [write, kept, lost].map((one) => formatValue(valueAfter(one)));
    const clause =
      `${write.node} ${fault.effect.clause} when it accepted ${own}, so ${first} got a later timestamp than ${second}, ` +
      "which explains the loss in a last-write-wins store";
    return { fault, clause };
  }
  return null;
}

/** How far the clock of the write's node was ahead. */
function skewOf(write: PairedOperation, { bands }: RunFacts) {
  for (const band of bands) {
    if (band.effective === false || band.from > endOf(write) || band.to < write.call) continue;
    const effect = band.touched.find(({ node, skew }) => node === write.node && skew);
    if (effect?.skew === undefined) continue;
    const driftNs = (effect.skew.rate - 1) * Math.max(0, write.call - band.from);
    return { ns: effect.skew.offsetMs * 1e6 + driftNs, fault: { band, effect } };
  }
  return { ns: 0, fault: undefined };
}

import type { FaultBand } from "../../nodes/fault-bands.ts";
import { holdsWithinNs } from "../../nodes/fault-holds.ts";
import { traitsOf } from "../../nodes/fault-traits.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { formatMoment, isRead } from "../../wording/describe.ts";
import { type AnomalyAnalysis, endOf } from "../anomaly-analysis.ts";
import type { AnomalyClass } from "../anomaly-classes.ts";
import type { NearFault } from "../nodes/nearest-fault.ts";
import type { RunFacts } from "../run-facts.ts";
import { mayLoseState } from "./lost-at-kill.ts";
import { isSame } from "./versions.ts";

// Decides whether a power loss explains an anomaly. The culprit and the rival are the two operations that contradict each other.
// A band is one fault with its time range.

/** A power loss between a response and a later one that contradicts it. */
export type PowerLossCause = NearFault & {
  /** `after the power loss of n1 at 4.0 s`. Absent if an earlier fault may have lost the data too. */
  readonly headline?: string;
  readonly clause: string;
};

/** Going back to an older state cannot produce these. */
const notRollbacks: ReadonlySet<AnomalyClass> = new Set([
  "phantom",
  "dirty-read",
  "torn-read",
  "phantom-message",
  "uncommitted-read",
  "read-cycle",
]);

/** Finds the power loss that separates the last sign of some state from the response that lacks it. */
export function lostAtPowerLoss(
  { class: kind, culprit, rival }: AnomalyAnalysis,
  { bands, lookup, nodes = [] }: RunFacts,
): PowerLossCause | null {
  if (culprit === null || rival === null || notRollbacks.has(kind)) return null;
  const losses = lossesOfWrites(bands);
  if (losses.length === 0) return null;
  const [earlier, later] = endOf(rival) <= endOf(culprit) ? [rival, culprit] : [culprit, rival];
  if (earlier.outcome !== "ok") return null;
  const seenNs = lastSeen(earlier, later, lookup.onKey(earlier.key ?? ""));
  const involved = [earlier.node, later.node];
  const band = losses.find(
    ({ from, to, targets }) =>
      // Killing several nodes takes time, and the others respond meanwhile.
      seenNs < (targets.length < nodes.length ? from + holdsWithinNs : to) &&
      from < endOf(later) &&
      targets.some((node) => node !== earlier.gateway && node !== later.gateway) &&
      involved.some((node) => node === null || targets.includes(node)),
  );
  if (band === undefined) return null;
  const who = nodesOf(band, nodes);
  const point = band.shape ? ` (${band.shape})` : "";
  const name = `the power loss of ${who} at ${formatMoment(band.from, 1)}${point}`;
  const effect = band.touched.find(({ node }) => node === later.node) ?? band.touched[0] ?? null;
  const other = bands.find(
    (one) =>
      one.id !== band.id && one.from < band.from && one.to > seenNs && mayLoseData(one, nodes),
  );
  if (other !== undefined) {
    const clause = `${other.label} at ${formatMoment(other.from, 1)} and ${name} both came in between`;
    return { band, effect, clause };
  }
  return { band, effect, headline: `after ${name}`, clause: lossClause(band, who) };
}

/** The power losses that discarded unsynced writes, each from the moment of its cut. */
export function lossesOfWrites(bands: readonly FaultBand[]): FaultBand[] {
  return bands
    .filter((band) => traitsOf(band.kind).cutsPower && band.effective && !band.keepsUnsynced)
    .map((band) => (band.stoppedAt ? { ...band, from: band.stoppedAt } : band));
}

/** When a client last saw the effect of `earlier`. An element stays in its list, so later reads show it too. */
function lastSeen(
  earlier: PairedOperation,
  later: PairedOperation,
  onKey: readonly PairedOperation[],
): number {
  if (isRead(earlier)) return endOf(earlier);
  const read = onKey.findLast(
    ({ call, output }) =>
      call < later.call &&
      Array.isArray(output) &&
      output.some((one) => isSame(one, earlier.input)),
  );
  return Math.max(endOf(earlier), read?.call ?? 0);
}

function nodesOf({ targets }: FaultBand, nodes: readonly string[]): string {
  return targets.length > 1 && targets.length === nodes.length ? "all nodes" : targets.join(", ");
}

function lossClause({ unsyncedLostMs }: FaultBand, who: string): string {
  const span =
    unsyncedLostMs === undefined ? "" : ` of the last ${formatMoment(unsyncedLostMs * 1e6, 1)}`;
  return `${who} lost any writes${span} that had not been synced to disk`;
}

function mayLoseData(band: FaultBand, nodes: readonly string[]): boolean {
  const { erasesData, breaksDisk } = traitsOf(band.kind);
  const isOnFiles = erasesData || (breaksDisk && band.shape !== "slow");
  return isOnFiles ? band.effective === true : mayLoseState(band, nodes);
}

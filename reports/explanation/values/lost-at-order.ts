import type { FaultBand } from "../../nodes/fault-bands.ts";
import { traitsOf } from "../../nodes/fault-traits.ts";
import { formatMoment } from "../../wording/describe.ts";
import { type AnomalyAnalysis, endOf } from "../anomaly-analysis.ts";
import { duringBand, type NearFault } from "../nodes/nearest-fault.ts";

// An `order` is the fault that runs one of the system's admin commands. The culprit is the read, and the rival is the lost write.

/** The last admin command, such as a promotion, between a write and the read that lacks it. */
export function lostAtOrder(
  { class: kind, culprit, rival }: AnomalyAnalysis,
  bands: readonly FaultBand[],
): NearFault | null {
  if (kind !== "lost-write" || culprit === null || rival === null) return null;
  const band = bands.findLast(
    ({ kind, effective, from }) =>
      traitsOf(kind).runsCommand &&
      effective === true &&
      from >= endOf(rival) &&
      from <= culprit.call,
  );
  return band === undefined ? null : { band, effect: null };
}

/** `partition halves was active from 9.2 s to 12.3 s`. An admin command has no duration. */
export function activeClause(band: FaultBand): string {
  if (!traitsOf(band.kind).runsCommand) return `${band.label} was active ${duringBand(band)}`;
  const nodes = band.targets.join(" and ");
  return `${nodes} had received the admin command ${band.shape} at ${formatMoment(band.from, 1)}`;
}

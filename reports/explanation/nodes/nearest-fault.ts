import type { TimeWindow } from "../../nodes/anomaly-windows.ts";
import { type FaultBand, heldDuring, type NodeEffect } from "../../nodes/fault-bands.ts";
import { traitsOf } from "../../nodes/fault-traits.ts";
import { formatMoment } from "../../wording/describe.ts";

// Picks the fault that an anomaly's explanation names. A band is one fault with its time range, and `touched` has its effect on
// each node.

/** A fault that ended up to this long ago may still explain a response, since a resumed leader serves stale state. */
const afterNs = 2e9;

/** States, with the most explanatory first. */
const ranks: readonly (readonly NodeEffect["state"][])[] = [
  ["cut", "paused", "down", "retired"],
  ["partly-cut", "away", "disk", "upgraded", "low memory", "throttled", "impaired"],
  ["late", "lossy", "reset", "slow", "skewed"],
];

export type NearFault = {
  readonly band: FaultBand;
  /** The fault's effect on the node in question, or null if it affected only other nodes. */
  readonly effect: NodeEffect | null;
};

/** A fault's effect on one node, and how long it lasted. */
export type HeldEffect = {
  readonly band: FaultBand;
  readonly effect: NodeEffect;
  readonly held: TimeWindow;
};

/** The effects of all faults except those that a probe showed to be ineffective. */
export function heldEffects(bands: readonly FaultBand[]): HeldEffect[] {
  return bands
    .filter(({ effective }) => effective !== false)
    .flatMap((band) =>
      band.touched.map((effect) => ({ band, effect, held: heldDuring(band, effect) })),
    );
}

/** The most severe fault on any of `nodes`, or failing that a fault on other nodes. */
export function faultNear(
  nodes: readonly string[],
  from: number,
  until: number,
  bands: readonly FaultBand[],
): NearFault | null {
  const isNear = (held: TimeWindow): boolean => held.from <= until && held.to >= from - afterNs;
  const found = heldEffects(bands).filter(
    ({ effect, held }) => nodes.includes(effect.node) && isNear(held),
  );
  // Among equally severe faults, prefer one that a probe confirmed, then the latest to start.
  const isUnseen = ({ band }: NearFault) => Number(band.effective !== true);
  const [best] = found.sort(
    (a, b) =>
      rankOf(a.effect) - rankOf(b.effect) || isUnseen(a) - isUnseen(b) || b.held.from - a.held.from,
  );
  if (best !== undefined) return { band: best.band, effect: best.effect };
  const other = bands.findLast((band) => band.effective !== false && isNear(band));
  return other === undefined ? null : { band: other, effect: null };
}

function rankOf({ state }: NodeEffect): number {
  const rank = ranks.findIndex((states) => states.includes(state));
  return rank < 0 ? ranks.length : rank;
}

/** If a fault took effect this much later than requested, both times are reported. */
const lateNs = 0.1e9;

/** `from 9.2 s to 12.3 s` or `from 9.2 s on`. Adds the requested time if earlier, and whether a probe saw the fault. */
export function duringBand(band: FaultBand, effect: NodeEffect | null = null): string {
  const { from, to } = effect === null ? band : heldDuring(band, effect);
  const decimals = to - from < 1e7 ? 3 : to - from < 1e9 ? 2 : 1;
  const { breaksDisk, armsAt } = traitsOf(band.kind);
  // A faulty disk has no effect until it is used.
  const isLate = !breaksDisk && from - band.from >= lateNs;
  const verb = armsAt ? "armed" : "requested";
  const late = isLate ? ` (${verb} at ${formatMoment(band.from, decimals)})` : "";
  const until = to === Number.POSITIVE_INFINITY ? " onward" : ` to ${formatMoment(to, decimals)}`;
  const proof = band.effective === null && effect?.from === undefined ? " (not verified)" : "";
  return `from ${formatMoment(from, decimals)}${late}${until}${proof}`;
}

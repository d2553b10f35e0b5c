import type { Moment } from "../../../../interfaces/trace-check.ts";
import type { Violation } from "../invariants.ts";

/** The limit across all invariants and moments. */
const violationsMax = 40;

/**
 * Selects the violations relevant to operations that got a wrong response. For each invariant, these are the responding node's
 * latest violation up to its response, and any node's latest violation during the operation. The result is in time order
 * without duplicates. If there are too many, the latest are kept.
 */
export function violationsNear(
  violations: readonly Violation[],
  moments: readonly Moment[],
): Violation[] {
  const latest = new Map<string, Violation>();
  for (const violation of violations) {
    const { invariant, timeNs, nodes } = violation;
    for (const [place, { node, from, to }] of moments.entries()) {
      if (timeNs > to) continue;
      if (nodes[0] === node) latest.set(`${invariant} ${place} own`, violation);
      if (timeNs >= from) latest.set(`${invariant} ${place} any`, violation);
    }
  }
  return [...new Set(latest.values())].sort((a, b) => a.timeNs - b.timeNs).slice(-violationsMax);
}

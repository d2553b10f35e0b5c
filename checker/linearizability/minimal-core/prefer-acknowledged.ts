import { outcomes } from "../../history/operations.ts";
import type { Probe } from "./probe.ts";
import { explain, lastReturn, returnOf, shrinkCore } from "./shrink-core.ts";

// A core is a set of operations that have no valid order even if all others are optional, and `probe.ask` tests a set for that. A
// place is an operation's position in the partition. `universe` has the places that a core may be made of.

/** The number of replacement candidates to examine, taken from those that returned last. */
const candidatesMax = 256;
/** Two probes for each halving of the candidates. */
const probesToFind = 2 * Math.log2(candidatesMax);
/** Probes per operation of a core, to shrink the core and prove it minimal. */
const probesToShow = 4;

/**
 * Returns a minimal core, no larger than `core`, in which rejected operations are replaced by acknowledged ones, and `maybe`
 * operations by either kind, wherever that still leaves no order. An acknowledged operation is more convincing, because a
 * reader must work out what a rejection implies about the state. The operation at which every order fails is kept. Returns
 * `core` itself if nothing better is found.
 *
 * Each replacement takes one bisection (see `explain`) over the candidates and a few more probes. The total cost is at most
 * `costMax` units.
 */
export function firmerCore(
  probe: Probe,
  universe: readonly number[],
  core: readonly number[],
  costMax: number,
): number[] {
  const end = lastReturn(probe, core);
  const limit = probe.cost + costMax;
  const costEach = (probesToFind + probesToShow * core.length) * probe.relaxation.rows.length;
  let firmer = [...core];
  for (const place of core) {
    const isWeak = weaknessOf(probe, place) > outcomes.ok && returnOf(probe, place) < end;
    if (!isWeak || !firmer.includes(place)) continue;
    if (probe.isSpent || probe.cost + costEach > limit) break;
    firmer = without(probe, universe, firmer, place);
  }
  return firmer;
}

/** The outcome codes ascend: acknowledged, refused, maybe. */
function weaknessOf(probe: Probe, place: number): number {
  return probe.relaxation.operations.outcome[place] ?? outcomes.open;
}

/** The core with this operation replaced by another, or unchanged if that is impossible. */
function without(
  probe: Probe,
  universe: readonly number[],
  core: readonly number[],
  place: number,
): number[] {
  const others = core.filter((other) => other !== place);
  const end = lastReturn(probe, core);
  const weakness = weaknessOf(probe, place);
  const candidates = universe
    .filter((one) => weaknessOf(probe, one) < weakness)
    .filter((one) => returnOf(probe, one) <= end && !core.includes(one))
    .sort((a, b) => returnOf(probe, b) - returnOf(probe, a))
    .slice(0, candidatesMax)
    .sort((a, b) => weaknessOf(probe, a) - weaknessOf(probe, b));
  if (!probe.ask([...others, ...candidates]).isInvalid) return [...core];
  const instead = explain(probe, others, false, candidates);
  if (instead.length > 1) return [...core];
  // The new operation may make an old one unnecessary.
  const found = shrinkCore(probe, [...others, ...instead]);
  return found.length <= core.length && isMinimalCore(probe, found) ? found : [...core];
}

export function isMinimalCore(probe: Probe, core: readonly number[]): boolean {
  const spares = (place: number): boolean =>
    probe.ask(core.filter((other) => other !== place)).order !== null;
  return probe.ask(core).isInvalid && core.every(spares);
}

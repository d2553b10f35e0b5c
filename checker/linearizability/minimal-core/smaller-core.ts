import { Timeline } from "./forced-operations.ts";
import { hittingSet } from "./hitting-set.ts";
import type { Probe } from "./probe.ts";
import { returnOf } from "./shrink-core.ts";

// A core is a set of operations that have no valid order even if all others are optional, and `probe.ask` tests a set for that. A
// place is an operation's position in the partition.

/**
 * The smallest core among the places in `universe` (sorted by return), if it is smaller than `core`. Returns null if there is
 * none, or if `isSpent` becomes true first.
 *
 * Uses hitting sets: every core must hit the complement of any set that has an order. The smallest set that hits all
 * complements so far is either a smallest core, or has an order, in which case it is grown to give another complement.
 */
export function smallerCore(
  probe: Probe,
  universe: readonly number[],
  core: readonly number[],
  isSpent: () => boolean,
): number[] | null {
  const complements: number[][] = [];
  /** By place: the number of complements that contain it. */
  const uses = new Int32Array(probe.relaxation.rows.length);
  const untested = new Set(core);
  // Most operations of a core are in every core. One probe proves that, where growing would take many.
  const indispensable = (hitting: readonly number[]): number[] | null => {
    const place = core.find((one) => untested.has(one) && !hitting.includes(one));
    if (place === undefined) return null;
    untested.delete(place);
    return probe.ask(universe.filter((other) => other !== place)).order === null ? null : [place];
  };
  for (let size = 1; size < core.length && !isSpent();) {
    const hitting = hittingSet(complements, size);
    if (hitting === "too hard") return null;
    if (hitting === null) {
      size++;
      continue;
    }
    let complement = indispensable(hitting);
    if (complement === null) {
      const { isInvalid, order } = probe.ask(hitting);
      if (isInvalid) return hitting.sort((a, b) => a - b);
      if (order === null) return null;
      // Keeping the places of earlier complements makes the new one differ from them, so that it rules out more hitting sets.
      const wanted = universe
        .filter((place) => !hitting.includes(place))
        .sort((a, b) => (uses[b] ?? 0) - (uses[a] ?? 0));
      complement = grow(probe, hitting, wanted, order(), isSpent);
    }
    for (const place of complement) uses[place] = (uses[place] ?? 0) + 1;
    // Try the places nearest to the end first. Among equally small cores, that one is the easiest to read.
    complements.push(complement.sort((a, b) => returnOf(probe, b) - returnOf(probe, a)));
    complements.sort((a, b) => a.length - b.length);
  }
  return null;
}

/** Adds each of `wanted` in turn to `seed`, which has the order `first`, if an order remains. Returns those left out. */
function grow(
  probe: Probe,
  seed: readonly number[],
  wanted: readonly number[],
  first: readonly number[],
  isSpent: () => boolean,
): number[] {
  const refused: number[] = [];
  let others = wanted;
  // Only the places that the latest order does not already fulfil need a probe.
  let left = unfulfilledBy(probe, others, first);
  let chunk = left.length >> 1;
  while (left.length > 0 && !isSpent()) {
    chunk = Math.max(1, Math.min(chunk, left.length));
    const end = chunk === left.length ? others.length : others.indexOf(left[chunk] ?? -1);
    const { order } = probe.ask(seed.concat(others.slice(0, end)));
    if (order !== null) {
      left = unfulfilledBy(probe, others.slice(end), order());
      chunk *= 2;
    } else if (chunk > 1) chunk >>= 1;
    else {
      const place = left.shift() ?? -1;
      refused.push(place);
      others = others.filter((other) => other !== place);
    }
  }
  return [...refused, ...left];
}

function unfulfilledBy(
  probe: Probe,
  places: readonly number[],
  order: readonly number[],
): number[] {
  if (places.length === 0) return [];
  const { model, relaxation } = probe;
  probe.cost += places.length;
  const timeline = new Timeline(model, relaxation, order);
  return places.filter(
    (place) => !timeline.fulfils(relaxation.at(place), place, relaxation.isObserver[place] === 1),
  );
}

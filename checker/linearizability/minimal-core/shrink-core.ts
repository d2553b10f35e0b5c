import { never } from "../../history/operations.ts";
import type { Probe } from "./probe.ts";

// A core is a set of operations that have no valid order even if all others are optional, and `probe.ask` tests a set for that. A
// place is an operation's position in the partition. A core is minimal if it needs each of its operations.

export function returnOf(probe: Probe, place: number): number {
  return probe.relaxation.operations.return[place] ?? never;
}

export function lastReturn(probe: Probe, places: readonly number[]): number {
  return places.reduce((last, place) => Math.max(last, returnOf(probe, place)), -1);
}

/** A minimal core within a prefix or a hint. The last operation to return is in it, or stays if nothing is proven. */
export function shrinkCore(probe: Probe, start: readonly number[]): number[] {
  const end = lastReturn(probe, start);
  const byDistance = [...start].sort((a, b) => returnOf(probe, b) - returnOf(probe, a));
  const found = explain(probe, [], false, byDistance).sort((a, b) => a - b);
  if (found.length > 0 && probe.ask(found).isInvalid) return found;
  // Shrinking was cut short. Use the smallest set known to have no order, up to the same return.
  const least = probe.smallest;
  const isLess = least !== null && least.length < start.length && lastReturn(probe, least) <= end;
  return isLess ? [...least].sort((a, b) => a - b) : [...start];
}

/**
 * QuickXplain: finds which of `left` are needed for a contradiction with `kept`, preferring earlier entries. Returns all of
 * them once the probe's budget is used up.
 */
export function explain(
  probe: Probe,
  kept: readonly number[],
  hasGrown: boolean,
  left: readonly number[],
): number[] {
  if (hasGrown && probe.ask(kept).isInvalid) return [];
  // Even building a probe's input takes linear time, so a large core would overrun the limit by minutes.
  if (left.length <= 1 || probe.isSpent) return [...left];
  const middle = left.length >> 1;
  const near = left.slice(0, middle);
  const far = left.slice(middle);
  const ofFar = explain(probe, [...kept, ...near], true, far);
  const ofNear = explain(probe, [...kept, ...ofFar], ofFar.length > 0, near);
  return [...ofNear, ...ofFar];
}

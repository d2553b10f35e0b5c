import { never } from "../../../history/operations.ts";
import { PositionHeap } from "../../search/position-heap.ts";

// The scheduling problem behind the fast path for counters. A job is an add, and a gap is the rise from one sum that was read to
// the next. The last gap has the adds after the highest sum, and has no limit.

/** The jobs to place: `size` units of each go into gaps `first` to `last`, or nowhere if `first > last`. */
export type Jobs = {
  readonly size: Float64Array;
  /** Counted from 1. */
  readonly first: Int32Array;
  readonly last: Int32Array;
};

export type Filling = {
  /** By job: the gap that took its last part, or 0. */
  readonly gaps: Int32Array;
  /** A job that could not be put where it must be, or -1. */
  readonly late: number;
  /** A gap that could not be filled, or 0. */
  readonly short: number;
};

/**
 * Puts jobs into gaps, earliest end first. A job may be split across gaps. If any assignment places every job completely, this
 * one does. The same holds for filling every gap but the last. Gap g holds `capacities[g]` (index 0 is unused). `ids` lists
 * the jobs in the order of `first`.
 *
 * Mode `all` stops at the first late job. Mode `gaps` skips late jobs, and stops at the first gap before the last that stays
 * underfilled.
 */
export function fill(
  want: "all" | "gaps",
  { size, first, last }: Jobs,
  ids: Int32Array,
  capacities: readonly number[],
): Filling {
  const gaps = new Int32Array(size.length);
  const left = size.slice();
  const waiting = new PositionHeap();
  let next = 0;
  for (let gap = 1; gap < capacities.length; gap++) {
    for (; next < ids.length && (first[ids[next] ?? 0] ?? 0) <= gap; next++) {
      const id = ids[next] ?? 0;
      waiting.push(id, last[id] ?? 0);
    }
    let room = capacities[gap] ?? 0;
    while (waiting.nextPosition < gap || (room > 0 && waiting.nextPosition < never)) {
      const isLate = waiting.nextPosition < gap;
      const id = waiting.pop();
      if (isLate && want === "all") return { gaps, late: id, short: 0 };
      if (isLate) continue;
      const taken = Math.min(room, left[id] ?? 0);
      room -= taken;
      left[id] = (left[id] ?? 0) - taken;
      gaps[id] = gap;
      if (left[id] !== 0) waiting.push(id, last[id] ?? 0);
    }
    const isShort = room > 0 && gap + 1 < capacities.length;
    if (isShort && want === "gaps") return { gaps, late: -1, short: gap };
  }
  return { gaps, late: -1, short: 0 };
}

/**
 * Merges two fillings for jobs of size 1, and returns each job's gap or 0. The result places every job that `all` placed, and
 * fills every gap but the last as `full` did (Mendelsohn & Dulmage 1958).
 */
export function merge(
  all: Int32Array,
  full: Int32Array,
  capacities: readonly number[],
): Int32Array<ArrayBuffer> {
  const merged = Int32Array.from(all);
  const end = capacities.length - 1;
  const room = [...capacities];
  for (const gap of all) room[gap] = (room[gap] ?? 0) - 1;
  /** By gap: the jobs that only `full` put there. */
  const others = capacities.map((): number[] => []);
  full.forEach((gap, id) => {
    if (gap !== all[id]) others[gap]?.push(id);
  });
  for (let start = 1; start < end; start++) {
    let gap = start;
    while (gap > 0 && gap < end && (room[gap] ?? 0) > 0) {
      const id = others[gap]?.pop();
      if (id === undefined) throw new Error("a full gap must have a job for each position");
      room[gap] = (room[gap] ?? 0) - 1;
      merged[id] = gap;
      // The job frees space in its old gap, unless it was unplaced or in the last gap.
      const before = all[id] ?? 0;
      if (before > 0 && before < end) room[before] = (room[before] ?? 0) + 1;
      gap = before > 0 && before < end ? before : start;
    }
  }
  return merged;
}

import type { OperationColumns } from "./operation-columns.ts";

/**
 * Gives every process a lane, such that the operations of one lane never overlap.
 *
 * A process keeps its lane until its last operation is over; the lowest free lane is taken next. A
 * thread whose process was retired after `info` thus continues on its lane under the new process.
 */
export function layLanes(
  columns: Pick<OperationColumns, "process" | "call" | "took" | "isLanePerClient">,
): {
  /** The lane of each row. */
  readonly lane: Int32Array;
  readonly laneCount: number;
} {
  const { places, from, until } = lifetimesOf(columns);
  if (columns.isLanePerClient === true) return { lane: places, laneCount: from.length };
  const byStart = from.map((_, place) => place).sort((a, b) => at(from, a) - at(from, b));
  const byEnd = until.map((_, place) => place).sort((a, b) => at(until, a) - at(until, b));
  const laneOf = new Int32Array(from.length).fill(-1);
  /** Sorted in descending order, so that `pop` returns the lowest lane. */
  const free: number[] = [];
  let ended = 0;
  let laneCount = 0;
  for (const place of byStart) {
    for (; ended < byEnd.length; ended++) {
      const over = byEnd[ended] as number;
      const lane = laneOf[over] as number;
      // A zero-length lifetime may end where this one begins without having been assigned a lane yet.
      if (at(until, over) > at(from, place) || lane === -1) break;
      free.splice(free.findLastIndex((other) => other >= lane) + 1, 0, lane);
    }
    laneOf[place] = free.pop() ?? laneCount++;
  }
  return { lane: places.map((place) => laneOf[place] as number), laneCount };
}

/** Each process's first call and last return. `places` maps each row to its process's entry. */
function lifetimesOf({ process, call, took }: Pick<OperationColumns, "process" | "call" | "took">) {
  const placeOf = new Map<number, number>();
  const places = new Int32Array(process.length);
  const from: number[] = [];
  const until: number[] = [];
  for (let row = 0; row < process.length; row++) {
    const start = call[row] as number;
    const length = took[row] as number;
    const end = length < 0 ? Infinity : start + length;
    let place = placeOf.get(process[row] as number);
    if (place === undefined) {
      place = from.push(start) - 1;
      until.push(end);
      placeOf.set(process[row] as number, place);
    } else if (end > at(until, place)) until[place] = end;
    places[row] = place;
  }
  return { places, from, until };
}

function at(list: readonly number[], place: number): number {
  return list[place] as number;
}

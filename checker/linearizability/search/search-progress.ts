import type { Progress } from "../../contracts/checker.ts";
import type { Partition } from "./partition.ts";

/** `exhausted`: out of steps. `full`: more memory is needed than allowed. `stopped`: `shouldStop` returned true. */
export type SearchResult = "valid" | "invalid" | "exhausted" | "full" | "stopped";

export type SearchProgress = Pick<Progress, "ordered" | "of" | "state"> & {
  /** The place of the unordered operation that returned first; -1 if all were ordered. */
  readonly due: number;
  /** The places of the other unordered operations in flight at its return, in call order, with those that never returned last. */
  readonly open: Int32Array;
};

/** Computes `open` from the remaining operations, for a search that is waiting at return `e`. */
export function openAt(
  { completed, from, underWay, openBefore }: Partition,
  e: number,
  isLeft: (id: number) => boolean,
  placeOf: (id: number) => number,
): Int32Array {
  const toReturn = underWay
    .subarray(from[e], from[e + 1])
    .filter(isLeft)
    .map(placeOf);
  const lost: number[] = [];
  for (let id = completed; id < completed + (openBefore[e] ?? 0); id++) {
    if (isLeft(id)) lost.push(placeOf(id));
  }
  return Int32Array.from([...toReturn.sort(), ...lost]);
}

import { countWhile } from "porcupine-ts/internal";

/** Binary search for the first index at which the monotonic predicate `isBehind` holds, or `count` if it never does. */
export function firstPlace(count: number, isBehind: (place: number) => boolean): number {
  return countWhile(count, (place) => !isBehind(place));
}

/** The limit on the places that one search tries. */
const attemptsMax = 20_000;

type Sets = readonly (readonly number[])[];

/**
 * A hitting set: at most `size` places (positions of operations) that include one from every set. Null when there is none, and
 * "too hard" after many attempts. Prefers the places that come first in a set. Fastest if the shortest sets come first.
 */
export function hittingSet(sets: Sets, size: number): number[] | null | "too hard" {
  let attempts = 0;
  // A place that failed is not tried below its later siblings, which would only find the same sets in another order.
  const failed = new Set<number>();
  const extend = (missed: Sets, left: number): number[] | null | "too hard" => {
    const [first] = missed;
    if (first === undefined) return [];
    if (left === 0) return null;
    const places = first.filter((place) => !failed.has(place));
    for (const place of places) {
      if (attempts++ > attemptsMax) return "too hard";
      if (left === 1) {
        if (missed.every((set) => set.includes(place))) return [place];
        continue;
      }
      const others = missed.filter((set) => !set.includes(place));
      const rest = extend(others, left - 1);
      if (rest !== null) return rest === "too hard" ? rest : [place, ...rest];
      failed.add(place);
    }
    for (const place of places) failed.delete(place);
    return null;
  };
  return extend(sets, size);
}

import type { Reference } from "../reference.ts";
import type { Call } from "./calls.ts";
import {
  type Add,
  collectionHistory,
  collectionsOf,
  explainsReads,
  isSettled,
} from "./collections.ts";

const sumOf = (adds: readonly Add[]): number =>
  adds.reduce((sum, { input }) => sum + Number(input), 0);

export const reference: Reference = {
  generate: (random) => {
    const amounts = random.pick([[1], [1, 2, 3], [2, 3, 10], [1, -1], [-3, -2, 0, 1, 2, 5]]);
    return {
      ops: collectionHistory(random, () => ({ f: "add", input: random.pick(amounts) }), sumOf),
      options: random.chance(0.3) ? {} : { settledMs: random.below(4) },
    };
  },
  holds: ({ ops, options: { settledMs } }) =>
    collectionsOf(ops).every((counter) => {
      if (settledMs === undefined) return hasOrder([...counter.adds, ...counter.reads], 0);
      const fresh = counter.reads.filter((read) => isSettled(ops, read, settledMs));
      return explainsReads(counter, {
        shows: (adds, result) => sumOf(adds) === (result ?? 0),
        fresh,
        settledMs,
      });
    }),
};

function hasOrder(left: readonly Call[], sum: number): boolean {
  if (left.every(({ f }) => f === "add")) return true;
  return left.some((next, i) => {
    if (left.some(({ end }) => end < next.start)) return false;
    const rest = left.toSpliced(i, 1);
    if (next.f === "read") return (next.output ?? 0) === sum && hasOrder(rest, sum);
    return (
      hasOrder(rest, sum + Number(next.input)) || (next.error === "ErrMaybe" && hasOrder(rest, sum))
    );
  });
}

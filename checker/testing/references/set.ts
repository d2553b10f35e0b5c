import type { Reference } from "../reference.ts";
import {
  collectionsOf,
  explainsReads,
  isSettled,
  setHistory,
  showsElements,
} from "./collections.ts";

export const reference: Reference = {
  generate: (random) => ({
    ops: setHistory(random),
    options: random.chance(0.5) ? {} : { settledMs: random.below(5) },
  }),
  holds: ({ ops, options: { settledMs } }) =>
    collectionsOf(ops).every((set) => {
      const late = set.reads.filter(({ start }) =>
        set.adds.every(({ end }) => end === Infinity || end < start),
      );
      const final = late.length > 0 ? late : set.reads.slice(-1);
      const fresh = final.filter((read) => isSettled(ops, read, settledMs));
      return explainsReads(set, { shows: showsElements, fresh, settledMs });
    }),
};

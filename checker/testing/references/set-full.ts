import type { Reference } from "../reference.ts";
import { collectionsOf, explainsReads, setHistory, showsElements } from "./collections.ts";

export const reference: Reference = {
  generate: (random) => ({
    ops: setHistory(random),
    options: { linearizable: random.chance(0.5) },
  }),
  holds: ({ ops, options }) =>
    collectionsOf(ops).every((set) => {
      const fresh = options["linearizable"] ? set.reads : set.reads.slice(-1);
      return explainsReads(set, { shows: showsElements, fresh });
    }),
};

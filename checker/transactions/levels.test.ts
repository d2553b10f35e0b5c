import t from "tap";
import { compareLevels } from "../testing/transactions/compare-levels.ts";
import { levels } from "./levels.ts";

// `levels.slow.test.ts` does the same with many more seeds.

const incomplete = [
  "parallel-snapshot-isolation",
  "update-atomic",
  "repeatable-read",
  "consistent-view",
  "cursor-stability",
];
const incompleteOnLists = [...incomplete, "causal", "read-atomic", "monotonic-atomic-view"];

for (const [kind, mayBeUnknown] of [
  ["rw-register", incomplete],
  ["list-append", incompleteOnLists],
] as const) {
  t.test(`${kind}: every level agrees with a search through all commit orders`, async (t) => {
    const { wrong, unknown, refuted } = compareLevels(kind, 400);
    t.same(wrong, []);
    t.same(
      Object.keys(unknown).filter((level) => !mayBeUnknown.includes(level)),
      [],
    );
    t.same(
      levels.filter((level) => !level.endsWith("uncommitted") && refuted[level] === undefined),
      [],
      "each level fails sometimes",
    );
  });
}

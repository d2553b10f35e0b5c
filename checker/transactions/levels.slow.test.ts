import t from "tap";
import { compareLevels } from "../testing/transactions/compare-levels.ts";

for (const kind of ["rw-register", "list-append"] as const) {
  t.test(`${kind}: every level agrees with a search through all commit orders`, async (t) => {
    t.same(compareLevels(kind, 30_000).wrong, []);
  });
}

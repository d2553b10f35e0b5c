import t from "tap";
import { accusedSeeds } from "../testing/transactions/accused-seeds.ts";
import { compareWithSearch } from "../testing/transactions/compare-with-search.ts";
import {
  type Isolation,
  type Weakness,
  weaknesses,
} from "../testing/transactions/simulated-database.ts";

// `npm run soak` does the same with many more seeds.

const shape = { transactions: 30, processes: 4, keys: 4, length: 4, unknown: 0.1 };

for (const kind of ["list-append", "rw-register"] as const) {
  t.test(`${kind}: the excluded levels are those that an exhaustive search refutes`, async (t) => {
    const { tooStrict, tooLenient, excluded, histories } = compareWithSearch(kind, { seeds: 1000 });
    t.same(tooStrict, []);
    t.equal(tooLenient, 0);
    t.ok(excluded > histories / 20, "enough of them are wrong");
  });

  const isolations: readonly Isolation[] = [
    "strict-serializable",
    "strong-snapshot-isolation",
    "read-committed",
  ];
  for (const isolation of isolations) {
    t.test(`${kind}: a database that provides ${isolation} passes`, async (t) => {
      t.same(accusedSeeds({ ...shape, kind, isolation }, 50), []);
    });
  }
}

/** The level that each weakness violates. Weaknesses that are not listed violate snapshot isolation. */
const promised: Partial<Record<Weakness, Isolation>> = {
  "reads-not-validated": "strict-serializable",
  "dirty-reads": "read-committed",
};

for (const weakness of weaknesses) {
  t.test(`a database with ${weakness} is detected`, async (t) => {
    const isolation = promised[weakness] ?? "strong-snapshot-isolation";
    const bad = { ...shape, kind: "list-append", isolation, weakness } as const;
    t.not(accusedSeeds(bad, 20).length, 0);
  });
}

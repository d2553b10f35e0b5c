import { accusedSeeds } from "../../checker/testing/transactions/accused-seeds.ts";
import { compareWithSearch } from "../../checker/testing/transactions/compare-with-search.ts";

const shape = { transactions: 30, processes: 4, keys: 4, length: 4, unknown: 0.1 };
const isolations = ["strict-serializable", "strong-snapshot-isolation", "read-committed"] as const;

/** Tests the transaction checker against an exhaustive search, and against simulated databases that are correct. */
export function soakTransactions(check: (line: string, isMet: boolean) => void): void {
  for (const kind of ["list-append", "rw-register"] as const) {
    const { histories, tooStrict, tooLenient } = compareWithSearch(kind, { seeds: 100_000 });
    const found = `${tooStrict.length} isolation levels wrongly ruled out in ${histories} histories`;
    check(`${kind}: ${found}, ${tooLenient} too lenient`, tooStrict.length === 0);
    for (const isolation of isolations) {
      const accused = accusedSeeds({ ...shape, kind, isolation }, 10_000).length;
      check(`${kind}: ${accused} false positives in 10,000 ${isolation} histories`, accused === 0);
    }
  }
}

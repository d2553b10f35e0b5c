import t from "tap";
import { openSuite, readTable, seedCount, suites } from "../testing/proof/proof.ts";

const table = readTable();

t.test("the table of the proof has every seed of every search and schedule", async (t) => {
  t.same(
    [...table].map(([suite, { length }]) => [suite, length]),
    suites.map((suite) => [suite, seedCount]),
  );
});

for (const suite of ["search-kvsrv", "search-raft-kv", "beyond", "durability", "simulation"]) {
  t.test(`${suite}: seed 1 has its recorded history and verdict`, async (t) => {
    const advice = "after a deliberate change, run `npm run proof -- --update`";
    t.same(openSuite(suite)(1), table.get(suite)?.[0], advice);
  });
}

import { parseArgs } from "node:util";
import {
  openSuite,
  readTable,
  seedCount,
  suites,
  writeTable,
} from "../../simulation/simulator/testing/proof/proof.ts";

// npm run proof -- [--update] [--seeds N] [NAME-OR-PART-OF-A-NAME...]
// Compares the history and the verdict of each seed with outcomes.tsv. A refactoring changes neither.

const { values, positionals } = parseArgs({
  options: { update: { type: "boolean" }, seeds: { type: "string" } },
  allowPositionals: true,
});
const length = Number(values.seeds ?? seedCount);
const chosen = suites.filter(
  (suite) =>
    positionals.length === 0 ||
    positionals.some((part) => (suites.includes(part) ? suite === part : suite.includes(part))),
);
if (chosen.length === 0 || !(length >= 1 && length <= seedCount)) {
  console.error(`Choose 1 to ${seedCount} seeds, and suites from: ${suites.join(", ")}.`);
  process.exit(64);
}

for (const suite of chosen) {
  const run = openSuite(suite);
  const outcomes = Array.from({ length }, (_, at) => run(at + 1));
  // Read the table late, because another process may be updating other suites.
  const table = readTable();
  const stored = table.get(suite) ?? [];
  const histories = outcomes.flatMap(({ hash }, at) => (hash === stored[at]?.hash ? [] : at + 1));
  const verdicts = outcomes.flatMap(({ verdict }, at) => {
    const was = stored[at]?.verdict ?? verdict;
    return was === verdict ? [] : `  seed ${at + 1} was ${was}, and is ${verdict}`;
  });
  const first = histories.length === 0 ? "" : ` (first: seed ${histories[0]})`;
  console.log(
    `${suite}: ${length} seeds, ${histories.length} changed histories${first}, ${verdicts.length} changed verdicts`,
  );
  for (const line of verdicts) console.log(line);
  if (values.update) writeTable(table.set(suite, [...outcomes, ...stored.slice(length)]));
  else if (histories.length + verdicts.length > 0) process.exitCode = 1;
}

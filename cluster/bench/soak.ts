import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accusedSeeds } from "../../checker/testing/transactions/accused-seeds.ts";
import { compareWithSearch } from "../../checker/testing/transactions/compare-with-search.ts";
import type { RunResult } from "../../reports/result.ts";
import { check, runAndPrint } from "./soak-checks.ts";
import { checkSystemTruths } from "./system-truths.ts";

// Checks that take too long for `npm test`: the transaction checker is correct, kv-contended passes on the correct subject,
// every kind of fault takes effect, the planted bugs are found, and third-party stores get their known verdicts. Exits with 1
// if any of these fails.

const shape = { transactions: 30, processes: 4, keys: 4, length: 4, unknown: 0.1 };
const isolations = ["strict-serializable", "strong-snapshot-isolation", "read-committed"] as const;
const kinds = ["clock", "kill", "partition", "pause"];
const correctRuns = 20;
const bugRuns = 5;
const folder = await mkdtemp(join(tmpdir(), "whitewater-soak-"));

soakTransactions();
console.log(`writing runs to ${folder}`);
const correct: RunResult[] = [];
for (let seed = 1; seed <= correctRuns; seed++) correct.push(await run(seed));
const found = new Map<string, number>();
for (const bug of ["M20", "M28"]) {
  for (let seed = 1; seed <= bugRuns; seed++) {
    const { verdict } = await run(seed, bug);
    found.set(bug, (found.get(bug) ?? 0) + (verdict === "invalid" ? 1 : 0));
  }
}

const count = (verdict: string): number => correct.filter((one) => one.verdict === verdict).length;
const quiet = count("invalid") === 0 && count("unknown") === 0;
check(`correct subject: ${count("valid")} of ${correctRuns} valid`, count("valid") >= 18 && quiet);
for (const kind of kinds) {
  const runs = correct.filter(({ faults }) =>
    faults.some(({ fault, effective }) => fault === kind && effective === true),
  );
  check(`${kind} took effect in ${runs.length} of ${correctRuns}`, runs.length >= 15);
}
for (const [bug, times] of found) check(`${bug} found in ${times} of ${bugRuns}`, times >= 4);
await checkSystemTruths(folder);

function run(seed: number, bug?: string): Promise<RunResult> {
  const name = `${bug ?? "correct"}-${seed}`;
  const args = ["run", "workloads/kv-contended.yaml", "--driver", "docker"];
  const flags = ["--seed", String(seed), "--out", join(folder, name)];
  return runAndPrint(name, [...args, ...flags, ...(bug === undefined ? [] : ["--bug", bug])]);
}

/** Tests the transaction checker against an exhaustive search, and against simulated databases that are correct. */
function soakTransactions(): void {
  for (const kind of ["list-append", "rw-register"] as const) {
    const { histories, tooStrict, tooLenient } = compareWithSearch(kind, { seeds: 100_000 });
    const found = `${tooStrict.length} isolation levels wrongly ruled out in ${histories} histories`;
    check(`${kind}: ${found}, ${tooLenient} too lenient`, tooStrict.length + tooLenient === 0);
    for (const isolation of isolations) {
      const accused = accusedSeeds({ ...shape, kind, isolation }, 10_000).length;
      check(`${kind}: ${accused} false positives in 10,000 ${isolation} histories`, accused === 0);
    }
  }
}

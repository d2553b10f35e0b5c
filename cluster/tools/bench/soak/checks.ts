import { readFileSync } from "node:fs";
import { join } from "node:path";
import { accusedSeeds } from "../../../../checker/testing/transactions/accused-seeds.ts";
import { compareWithSearch } from "../../../../checker/testing/transactions/compare-with-search.ts";
import type { RunResult } from "../../../../reports/result.ts";
import { applicationChecks } from "./applications.ts";
import { kubernetesChecks } from "./kubernetes.ts";
import { labChecks } from "./labs.ts";
import { logChecks } from "./logs.ts";
import { type Checks, check, runAndPrint } from "./requirements.ts";
import { systemChecks } from "./system-truths.ts";
import { topologyChecks } from "./topologies.ts";

const shape = { transactions: 30, processes: 4, keys: 4, length: 4, unknown: 0.1 };
const isolations = ["strict-serializable", "strong-snapshot-isolation", "read-committed"] as const;
const correctSeeds = Array.from({ length: 20 }, (_, at) => String(at + 1).padStart(2, "0"));
const bugRuns = 5;

export const checks: Checks = [
  ...systemChecks,
  ...topologyChecks,
  ...logChecks,
  ...applicationChecks,
  ...labChecks,
  ...kubernetesChecks,
  ["planted/M20", (folder) => checkPlantedBug(folder, "M20")],
  ["planted/M28", (folder) => checkPlantedBug(folder, "M28")],
  ...correctSeeds.map(
    (seed) => [`correct/${seed}`, (folder: string) => checkCorrect(folder, seed)] as const,
  ),
  ["correct/totals", checkTotals],
  ["transactions/list-append", () => checkTransactions("list-append")],
  ["transactions/rw-register", () => checkTransactions("rw-register")],
];

function runContended(out: string, seed: number, ...flags: string[]): Promise<RunResult> {
  const args = ["run", "workloads/kv-contended.yaml", "--driver", "docker", ...flags];
  return runAndPrint(`seed ${seed}`, [...args, "--seed", String(seed), "--out", out]);
}

async function checkPlantedBug(folder: string, bug: string): Promise<void> {
  let found = 0;
  for (let seed = 1; seed <= bugRuns; seed++) {
    const { verdict } = await runContended(join(folder, String(seed)), seed, "--bug", bug);
    if (verdict === "invalid") found += 1;
  }
  check(`${bug} found in ${found} of ${bugRuns}`, found >= 4);
}

async function checkCorrect(folder: string, seed: string): Promise<void> {
  const { verdict } = await runContended(join(folder, "run"), Number(seed));
  check("the correct Raft is valid or vacuous", verdict === "valid" || verdict === "vacuous");
}

/** Reads the runs that the parts before it have stored. */
async function checkTotals(folder: string): Promise<void> {
  const results: RunResult[] = correctSeeds.map((seed) =>
    JSON.parse(readFileSync(join(folder, "..", seed, "run/result.json"), "utf8")),
  );
  const valid = results.filter(({ verdict }) => verdict === "valid").length;
  check(`${valid} of ${results.length} runs are valid`, valid >= 18);
  for (const kind of ["clock", "kill", "partition", "pause"]) {
    const runs = results.filter(({ faults }) =>
      faults.some(({ fault, effective }) => fault === kind && effective === true),
    );
    check(`${kind} took effect in ${runs.length} of ${results.length}`, runs.length >= 15);
  }
}

/** Tests the transaction checker against an exhaustive search, and against simulated databases that are correct. */
async function checkTransactions(kind: "list-append" | "rw-register"): Promise<void> {
  const { histories, tooStrict, tooLenient } = compareWithSearch(kind, { seeds: 100_000 });
  const found = `${tooStrict.length} isolation levels wrongly ruled out in ${histories} histories`;
  check(`${found}, ${tooLenient} too lenient`, tooStrict.length + tooLenient === 0);
  for (const isolation of isolations) {
    const accused = accusedSeeds({ ...shape, kind, isolation }, 10_000).length;
    check(`${accused} false positives in 10,000 ${isolation} histories`, accused === 0);
  }
}

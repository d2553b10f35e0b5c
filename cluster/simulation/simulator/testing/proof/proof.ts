import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatOp } from "porcupine-ts/internal";
import { projectRoot } from "../../../../interfaces/utilities/project.ts";
import { simulateAndCheck } from "../../check-simulated.ts";
import { createPlans } from "../../sim-plan.ts";
import { loadBuiltIn, registries } from "../shipped-workload.ts";

export type Outcome = { readonly hash: string; readonly verdict: string };
/** For each suite, the outcomes of the seeds from 1. */
export type Table = Map<string, Outcome[]>;

export const seedCount = 200;
const seedsPerLine = 10;
const tableFile = join(projectRoot, "cluster/simulation/simulator/testing/proof/outcomes.tsv");

const searches = readdirSync(join(projectRoot, "workloads"))
  .filter((file) => /^search-.*\.yaml$/.test(file))
  .map((file) => file.replace(".yaml", ""));

/** The names of all searches and all built-in schedules. */
export const suites: readonly string[] = [
  ...searches.sort(),
  ...[...registries.schedules.keys()].sort(),
];

/** Returns a function that simulates and checks one seed of the suite. */
export function openSuite(suite: string): (seed: number) => Outcome {
  const workload = searches.includes(suite)
    ? loadBuiltIn(suite, { isSimulated: true })
    : loadBuiltIn("sim-default", { overrides: { nemesis: suite, duration: "25s" } }, (text) =>
        text.replace("rate: 50/s", "rate: 25/s"),
      );
  const planOf = createPlans({ workload, bug: null }, registries);
  return (seed) => {
    const { simulated, judged } = simulateAndCheck(planOf(seed), seed);
    const hash = createHash("sha256");
    for (const op of simulated.load.ops) hash.update(formatOp(op));
    return { hash: hash.digest("hex").slice(0, 6), verdict: judged.verdict };
  };
}

/** A line has a suite, its first seed, and the hashes. A verdict other than `valid` follows its hash. */
export function readTable(): Table {
  const table: Table = new Map();
  for (const line of readFileSync(tableFile, "utf8").split("\n").filter(Boolean)) {
    const [suite = "", , ...cells] = line.split("\t");
    const outcomes = cells.map((cell) => {
      const [hash = "", verdict = "valid"] = cell.split(":");
      return { hash, verdict };
    });
    table.set(suite, [...(table.get(suite) ?? []), ...outcomes]);
  }
  return table;
}

export function writeTable(table: Table): void {
  const lines: string[] = [];
  for (const suite of suites) {
    const cells = (table.get(suite) ?? []).map(({ hash, verdict }) =>
      verdict === "valid" ? hash : `${hash}:${verdict}`,
    );
    for (let at = 0; at < cells.length; at += seedsPerLine) {
      lines.push([suite, at + 1, ...cells.slice(at, at + seedsPerLine)].join("\t"));
    }
  }
  writeFileSync(tableFile, `${lines.join("\n")}\n`);
}

import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { plantedBugs, writeLab } from "../cli/lab/testing/write-lab.ts";
import { check, runAndPrint } from "./soak-checks.ts";

// Checks that `whitewater lab` passes the reference lab, and finds each planted bug within three runs. Exits with 1 otherwise.

const runsMax = 3;
const folder = await mkdtemp(join(tmpdir(), "whitewater-soak-labs-"));

console.log(`writing runs to ${folder}`);
for (const bug of Object.keys(plantedBugs)) {
  const verdicts = await runUntilFound(bug, bug);
  check(`${bug}: ${verdicts.join(", ")}`, verdicts.at(-1) === "invalid");
}
const verdicts = await runUntilFound("correct solution");
const isQuiet = verdicts.includes("valid") && !verdicts.includes("invalid");
check(`correct solution: ${verdicts.join(", ")}`, isQuiet);

async function runUntilFound(name: string, bug?: string): Promise<readonly string[]> {
  const own = join(folder, name.replace(/\W+/g, "-"));
  writeLab(join(own, "src"), bug);
  const verdicts: string[] = [];
  while (verdicts.length < runsMax && !verdicts.includes("invalid")) {
    const seed = String(verdicts.length + 1);
    const out = join(own, `run-${seed}`);
    const args = ["lab", join(own, "src"), "--seed", seed, "--out", out];
    verdicts.push((await runAndPrint(`${name}, seed ${seed}`, args)).verdict);
  }
  return verdicts;
}

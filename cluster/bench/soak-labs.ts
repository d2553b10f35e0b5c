import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { plantedBugs, writeLab } from "../cli/lab/testing/write-lab.ts";
import { startCli } from "../testing/cli.ts";

// Checks that `whitewater lab` passes the reference lab, and finds each planted bug within three runs. Exits with 1 otherwise.

const runsMax = 3;
const folder = await mkdtemp(join(tmpdir(), "whitewater-soak-labs-"));

console.log(`writing runs to ${folder}`);
for (const bug of Object.keys(plantedBugs)) {
  const verdicts = await playUntilFound(bug, bug);
  tell(`${bug}: ${verdicts.join(", ")}`, verdicts.at(-1) === "invalid");
}
const verdicts = await playUntilFound("correct solution");
const isQuiet = verdicts.includes("valid") && !verdicts.includes("invalid");
tell(`correct solution: ${verdicts.join(", ")}`, isQuiet);

async function playUntilFound(name: string, bug?: string): Promise<readonly string[]> {
  const own = join(folder, name.replace(/\W+/g, "-"));
  writeLab(join(own, "src"), bug);
  const verdicts: string[] = [];
  while (verdicts.length < runsMax && !verdicts.includes("invalid")) {
    const seed = String(verdicts.length + 1);
    const out = join(own, `run-${seed}`);
    const args = ["lab", join(own, "src"), "--seed", seed, "--out", out, "--json"];
    const { code, stdout, stderr } = await startCli(args).ended;
    if (stdout === "")
      throw new Error(`${name} exited with code ${code} and no result:\n${stderr}`);
    const { verdict, sentence } = JSON.parse(stdout);
    console.log(`${name}, seed ${seed}: ${verdict}: ${sentence}`);
    verdicts.push(verdict);
  }
  return verdicts;
}

function tell(line: string, isMet: boolean): void {
  console.log(`${isMet ? "met" : "NOT MET"}: ${line}`);
  if (!isMet) process.exitCode = 1;
}

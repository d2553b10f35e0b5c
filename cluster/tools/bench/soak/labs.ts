import { join } from "node:path";
import { plantedBugs, writeLab } from "../../../simulation/labs/testing/write-lab.ts";
import { type Checks, check, runAndPrint } from "./requirements.ts";

const runsMax = 3;

/** `whitewater lab` finds each planted bug within three runs, and passes the reference lab. */
export const labChecks: Checks = [...Object.keys(plantedBugs), undefined].map((bug) => [
  `lab/${bug?.replace(/\W+/g, "-") ?? "correct"}`,
  (folder) => checkLab(folder, bug),
]);

async function checkLab(folder: string, bug?: string): Promise<void> {
  writeLab(join(folder, "src"), bug);
  const verdicts: string[] = [];
  while (verdicts.length < runsMax && !verdicts.includes("invalid")) {
    const seed = String(verdicts.length + 1);
    const args = ["lab", join(folder, "src"), "--seed", seed, "--out", join(folder, seed)];
    verdicts.push((await runAndPrint(`seed ${seed}`, args)).verdict);
  }
  const isFound = verdicts.includes("invalid");
  if (bug !== undefined) check(`${bug} is found`, isFound);
  else check("the correct solution passes", verdicts.includes("valid") && !isFound);
}

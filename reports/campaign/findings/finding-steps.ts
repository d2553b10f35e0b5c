import { isOfTrials } from "../../explanation/by-checker/trial-view.ts";
import { type NextStep, type NextTarget, nextSteps } from "../../wording/next-steps.ts";
import { storedRunCommand } from "../../wording/reproduce.ts";
import type { CampaignFinding } from "./campaign-findings.ts";
import { shrunkDir } from "./shrinks.ts";

/** Where commands find a campaign. `runDir` is the campaign's folder. */
export type CampaignPlace = Pick<NextTarget, "launcher" | "runDir">;

/** The path of the finding's shrunk run, or null if it has none. */
export function shrunkPath({ shrink }: CampaignFinding, folder: string): string | null {
  return shrink === undefined ? null : pathOf(folder, shrink.base, shrunkDir(shrink));
}

/** Repeats a run from its folder, so that the command needs no file of the working directory. */
export function reproduceCommand(
  place: CampaignPlace | undefined,
  base: string | null,
  runDir: string | null,
  access: NextTarget["access"],
): string | null {
  const path = place && pathOf(place.runDir, base, runDir);
  return path ? storedRunCommand({ ...place, runDir: path, access }) : null;
}

/** The commands that diagnose a finding. They use its shrunk run if it has one, because that is the fastest to repeat. */
export function findingSteps(
  finding: CampaignFinding,
  { launcher, runDir: folder }: CampaignPlace,
): NextStep[] {
  const { base, run } = finding.last;
  const shrunk = shrunkPath(finding, folder);
  const runDir = shrunk ?? pathOf(folder, base, run.runDir);
  const isMinimal = finding.shrink?.shrunk?.isMinimal === true;
  const isTrial = run.symptoms.some(isOfTrials);
  // A further finding is one that its run found in addition to its main one. For an exploration, the commands would take the
  // first finding instead.
  const isFurther = run.symptoms[0]?.further !== undefined || finding.runs === 0;
  if (isTrial && isFurther) return [];
  // A bug report describes a run's worst finding, which is the one without a sentence of its own.
  const isWorst = !isFurther && run.symptoms.some(({ sentence }) => sentence === undefined);
  const done =
    shrunk === null ? { shrink: isTrial, bundle: !isWorst } : { repro: true, shrink: isMinimal };
  // A shrunk run knows its finding.
  const name = shrunk === null && !isTrial ? finding.name : undefined;
  const hasImage = run.hasImage === true;
  return runDir === null
    ? []
    : nextSteps({ launcher, runDir, finding: name, hasImage, done, access: run.access });
}

/** The page runs this too, so it cannot use `node:path`. */
function pathOf(folder: string, base: string | null, runDir: string | null): string | null {
  if (base === null || runDir === null) return null;
  const names: string[] = [];
  for (const name of `${folder || "."}/${decodeURIComponent(base)}${runDir}`.split("/")) {
    if (name === ".." && ![undefined, "", ".."].includes(names.at(-1))) names.pop();
    else if (name !== ".") names.push(name);
  }
  return names.join("/");
}

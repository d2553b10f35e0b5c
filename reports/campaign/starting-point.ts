import { type CampaignResult, type CellName, type Outcome, outcomeOf } from "./campaign.ts";
import { cellName, scheduleName } from "./cells.ts";
import type { NotedFinding } from "./findings/notes.ts";

/** The run to investigate first. */
export type StartingPoint = {
  /** `kv, partitions, seed 3`. */
  readonly run: string;
  readonly sentence: string;
  /** Relative to the campaign's folder, or null if the run left no folder. */
  readonly runDir: string | null;
};

/** Outcomes that prove nothing, worst first. */
const undecided: readonly Outcome[] = ["environment", "unknown", "vacuous"];

/**
 * Returns a run of the first finding without a note, or failing that a run that proved nothing. Null if nothing needs
 * attention. `findings` must list changes first.
 */
export function startingPoint(
  { runs }: Pick<CampaignResult, "runs">,
  findings: readonly NotedFinding[],
): StartingPoint | null {
  const finding = findings.find(
    ({ runsNow, note, state }) => runsNow > 0 && (note === null || state === "back"),
  );
  if (finding !== undefined) {
    const { cell, seed, sentence, runDir } = finding.last.run;
    return { run: titleOf(cell, seed), sentence, runDir };
  }
  for (const outcome of undecided) {
    const run = runs.find((one) => outcomeOf(one) === outcome);
    if (run === undefined) continue;
    const { seed, sentence, environment, runDir } = run;
    return { run: titleOf(cellName(run), seed), sentence: environment ?? sentence, runDir };
  }
  return null;
}

function titleOf({ workload, schedule }: CellName, seed: number): string {
  return `${workload}, ${scheduleName(schedule)}, seed ${seed}`;
}

import { groupBy } from "../group-by.ts";
import { formatCount, plural } from "../wording/describe.ts";
import {
  type CampaignResult,
  type CampaignRun,
  type Evidence,
  firstAttemptFolder,
  owedRuns,
  skipReasons,
  vacuousRuns,
} from "./campaign.ts";
import { cellInWords, cellName, runInWords, systemName } from "./cells.ts";
import { countRuns, ofPlayed } from "./count-runs.ts";
import type { RunDigest } from "./files/digest.ts";
import { isKnownRun } from "./findings/notes.ts";

// Sentences about the evidence that a campaign lacks, for the terminal, reports and notifications.

/** Why the campaign did not run to its end, one sentence for each reason. */
export function incompleteInWords(result: Evidence): string[] {
  const { stopped, merged } = result;
  const { count = 0, missing = [], unfinished = [] } = merged ?? {};
  const shards = (those: readonly number[]): string => those.map((k) => `${k}/${count}`).join(", ");
  return [
    ...(stopped === undefined ? owedInWords(result) : [`The campaign stopped early: ${stopped}.`]),
    ...(missing.length === 0 ? [] : [`Missing shards: ${shards(missing)}.`]),
    ...(unfinished.length === 0 ? [] : [`Unfinished shards: ${shards(unfinished)}.`]),
  ];
}

/** Whether the runs that never ran were owed because the user listed their seeds. */
export function hasListedSeeds(result: Evidence): boolean {
  return owedRuns(result).some((run) => run.hasListedSeed ?? result.hasListedSeeds);
}

/** Describes the skipped runs that a pass needs: each seed that the user listed, or otherwise one run of each cell. */
function owedInWords(result: Evidence): string[] {
  const noun = hasListedSeeds(result) ? "listed run" : "combination";
  const fewer = hasListedSeeds(result) ? "use `seeds: { count: N }`" : "list fewer combinations";
  return groupBy(owedRuns(result), ({ skipped }) => skipped).map((all) => {
    const [first] = all;
    const advice = first.skipped === skipReasons.budget ? ` Raise \`budget\`, or ${fewer}.` : "";
    return `${plural(all.length, noun)} never ran, such as ${runInWords(first)}: ${first.skipped}.${advice}`;
  });
}

/** A spent budget may cut random seeds, so a pass can rest on few of them. */
export function budgetInWords(result: Pick<CampaignResult, "runs" | "planned">): string[] {
  if (!result.runs.some(({ skipped }) => skipped === skipReasons.budget)) return [];
  const { played, planned } = countRuns(result);
  return [`The time budget ran out after ${formatCount(played)} of ${plural(planned, "run")}.`];
}

/** Names the vacuous runs, and says whether they exceed what the campaign allows. */
export function vacuousInWords(
  result: Pick<CampaignResult, "runs" | "maxVacuousPercent">,
): { readonly text: string; readonly isAlarm: boolean }[] {
  const { runs, cells, maxPercent, isOverShare } = vacuousRuns(result);
  if (runs.length === 0) return [];
  const count = `${ofPlayed(runs.length, result)} proved nothing`;
  const limit = `the limit of ${maxPercent}% (maxVacuous)`;
  const names = cells.map((run) => cellInWords(cellName(run)));
  const alarms = [
    ...(cells.length === 0 ? [] : [`Every run was vacuous in ${some(names, 3)}.`]),
    ...(isOverShare ? [`${count}, which exceeds ${limit}.`] : []),
  ];
  if (alarms.length > 0) return alarms.map((text) => ({ text, isAlarm: true }));
  return [{ text: `${count}, within ${limit}: ${some(runs.map(runInWords), 3)}.`, isAlarm: false }];
}

/** Identifies a run in JSON: `kv, partitions, raft-kv, seed 3`. People get `runInWords`. */
export function runTitle(run: CampaignRun): string {
  return `${run.workload}, ${run.schedule}, ${systemName(cellName(run))}, seed ${run.seed}`;
}

/** `a; b; and 3 more`. */
export function some(titles: readonly string[], max = 5): string {
  const more = titles.length > max ? [`and ${formatCount(titles.length - max)} more`] : [];
  return [...titles.slice(0, max), ...more].join("; ");
}

const rerunsListedMax = 3;

/** A rerun that passes does not show that the overload caused the first attempt's hang. */
export function rerunsInWords({ runs }: Pick<CampaignResult, "runs">): string[] {
  const repeated = runs.filter((run) => run.disturbedBefore !== undefined);
  if (repeated.length === 0) return [];
  const count = `The machine was overloaded, so the campaign repeated ${plural(repeated.length, "run")}.`;
  const missed = repeated.filter((run) => run.missedLimitBefore);
  if (missed.length === 0) return [count];
  const reports = missed
    .flatMap(({ runDir }) => (runDir === null ? [] : `\`${runDir}/${firstAttemptFolder}\``))
    .slice(0, rerunsListedMax);
  const where = reports.length === 0 ? "" : ` See ${reports.join(", ")}.`;
  return [
    `${count} The system missed a time limit in ${plural(missed.length, "first attempt")}, which could also be a real hang.${where}`,
  ];
}

type WithBaseline = Pick<CampaignResult, "runs" | "baseline">;

/** `invalid` outranks `unknown`, so a known finding would hide a check that reached no verdict. */
export function undecidedCheck({ digest }: CampaignRun): RunDigest["checks"][number] | undefined {
  return digest?.checks.find(({ verdict }) => verdict === "unknown");
}

export function undecidedInWords({ runs, baseline }: WithBaseline): string[] {
  const examples = runs.flatMap((run) => {
    const check = undecidedCheck(run);
    return check && isKnownRun(run, baseline)
      ? `${check.checker} in ${runInWords(run)}: ${check.summary}`
      : [];
  });
  if (examples.length === 0) return [];
  return [
    `${plural(examples.length, "run")} with a known finding also had an inconclusive check, such as ${examples[0]}.`,
  ];
}

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { messageOf } from "porcupine-ts";
import type { Notes, ShrunkTest } from "../../../reports/campaign/campaign.ts";
import { summaryOf } from "../../../reports/campaign/campaign-summary.ts";
import { campaignFindings } from "../../../reports/campaign/findings/campaign-findings.ts";
import { isKnown } from "../../../reports/campaign/findings/notes.ts";
import { attemptsOf } from "../../../reports/campaign/findings/shrinks.ts";
import { formatDuration } from "../../../reports/wording/campaign-format.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { hideSecrets } from "../../interfaces/secrets.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";
import type { CampaignRecord } from "./open-record.ts";
import type { JobRequest } from "./run-job.ts";

type Control = Pick<
  JobRequest,
  "budgetMs" | "driver" | "drainSignal" | "abortSignal" | "onProgress"
>;

/** Shrinks a stored run into its subfolder `shrunk`, on one cluster at a time. Rejects if it has no result. */
export type ShrinkRun = (
  runDir: string,
  options: Control & {
    /** The run belongs to an earlier campaign, whose folder may come from another machine. */
    readonly isEarlier: boolean;
  },
) => Promise<ShrunkTest>;

type Request = Control &
  Pick<JobRequest, "folder" | "onNote"> & {
    readonly campaign: FolderCampaign;
    readonly notes: Notes;
    readonly baseline?: Notes;
    readonly shrinkRun?: ShrinkRun;
  };

type Pending = { readonly finding: string; readonly runDir: string; readonly isEarlier: boolean };

/** Less time than this would be spent without a result. */
const usefulMs = { simulated: 2000, real: 180_000 };
/** Someone is waiting for a campaign that has no budget and is shorter than this. */
const shortCampaignMs = 120_000;

/**
 * Returns a function that checks whether the parallel jobs must pause, because shrinking needs the rest of the budget. The function
 * decides only once, since listing the findings takes longer than a simulated run.
 */
export function shrinkingDue(request: Request, record: CampaignRecord): () => boolean {
  const { budgetMs } = request;
  let isDue: boolean | undefined;
  return () => {
    const shareMs = shareLeftMs(request, record);
    if (shareMs >= leastMs(request) && record.spentMs() >= budgetMs - shareMs) {
      isDue ??= pendingFindings(request, record).length > 0;
    }
    return isDue === true;
  };
}

/**
 * Shrinks the findings that need it, one at a time, and returns how many got no time. No run may be in progress. A failure is
 * recorded and never thrown. An attempt that was interrupted without a result is not recorded, so that it is repeated.
 */
export async function shrinkFindings(request: Request, record: CampaignRecord): Promise<number> {
  const { folder, driver, shrinkRun, drainSignal, abortSignal, onNote } = request;
  const pending = pendingFindings(request, record);
  for (const [at, { finding, runDir, isEarlier }] of pending.entries()) {
    if (shrinkRun === undefined || drainSignal.aborted) return 0;
    const startMs = record.spentMs();
    const leftMs = Math.min(shareLeftMs(request, record), request.budgetMs - startMs);
    const waiting = pending.length - at;
    const turns = Math.min(waiting, Math.floor(leftMs / leastMs(request)));
    if (turns < 1) return waiting;
    const budgetMs = leftMs / turns;
    onNote(`  shrinking ${finding}, for at most ${formatDuration(budgetMs)}`);
    const onProgress = (line: string): void => request.onProgress(`shrinking: ${line}`);
    const options = { budgetMs, driver, isEarlier, drainSignal, abortSignal, onProgress };
    const outcome = await shrinkRun(join(folder, runDir), options).then(
      (shrunk) => ({ shrunk }),
      (error: unknown) => ({ error: hideSecrets(messageOf(error)) }),
    );
    if (drainSignal.aborted && "error" in outcome) return 0;
    await record.addShrink({ finding, runDir, durationMs: record.spentMs() - startMs, ...outcome });
  }
  return 0;
}

export function noTimeInWords(findings: number): string {
  return `  no time was left to shrink ${plural(findings, "finding")}; to allow more, set \`shrink\` in the campaign file, such as \`shrink: 15m\``;
}

function leastMs({ driver }: Request): number {
  return driver.isSimulated ? usefulMs.simulated : usefulMs.real;
}

/** Without a budget, a percentage refers to the time that the runs took. */
function shareLeftMs({ campaign, budgetMs }: Request, record: CampaignRecord): number {
  const { shrink = { percent: 10 } } = campaign;
  const usedMs = (record.result().shrinks ?? []).reduce((sum, one) => sum + one.durationMs, 0);
  // At least half of the budget is for runs, even if --budget shortens it.
  if ("durationMs" in shrink) return Math.min(shrink.durationMs, budgetMs / 2) - usedMs;
  const runsMs = record.spentMs() - usedMs;
  const wholeMs = Number.isFinite(budgetMs) ? budgetMs : runsMs < shortCampaignMs ? 0 : runsMs;
  return (wholeMs * shrink.percent) / 100 - usedMs;
}

/** Findings that were never attempted come first. Any other finding gets a new attempt only when it has recurred. */
function pendingFindings(request: Request, record: CampaignRecord): Pending[] {
  const { folder, campaign, shrinkRun, notes, baseline } = request;
  const isOff = Object.values(campaign.shrink ?? {}).includes(0);
  if (shrinkRun === undefined || isOff) return [];
  const result = record.result();
  const campaigns = [...record.earlierCampaigns, summaryOf(result, "")];
  const all = campaignFindings(result, record.earlierCampaigns).flatMap(
    ({ name, state, runs, last }) => {
      const attempts = attemptsOf(name, campaigns);
      const isTried = attempts.some(({ startedAt }) => startedAt >= last.startedAt);
      // A regression may have another cause.
      const isDone = state !== "back" && attempts.some(({ shrunk }) => shrunk?.isMinimal);
      const isNoted = isKnown(name, notes) || isKnown(name, baseline);
      if (runs === 0 || state === "gone" || isNoted || isTried || isDone) return [];
      const isEarlier = last.base !== "";
      // A path outside runs/ comes from a damaged file. Shards would all write into the same earlier run.
      if (last.base === null || !/^runs\/\w[\w.-]*$/.test(last.run.runDir ?? "")) return [];
      if (isEarlier && campaign.shard !== undefined) return [];
      const path = join(folder, decodeURIComponent(last.base), last.run.runDir ?? "");
      const pending = { finding: name, runDir: relative(folder, path), isEarlier };
      return existsSync(path) ? [{ ...pending, attempts: attempts.length }] : [];
    },
  );
  return all.sort((a, b) => a.attempts - b.attempts);
}

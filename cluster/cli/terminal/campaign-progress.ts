import {
  type CampaignRun,
  isCaught,
  outcomeOf,
  skipReasons,
} from "../../../reports/campaign/campaign.ts";
import { canaryInWords } from "../../../reports/campaign/canary-in-words.ts";
import { anomalyClassOf, cellName } from "../../../reports/campaign/cells.ts";
import { classNamed, headlineOf } from "../../../reports/explanation/anomaly-classes.ts";
import { marks } from "../../../reports/summary/blocks.ts";
import { formatDuration } from "../../../reports/wording/campaign-format.ts";
import { formatCount, plural } from "../../../reports/wording/describe.ts";
import { cellNameOf, runLabel } from "../../campaign/campaign-records.ts";
import type { CampaignRequest } from "../../campaign/run-campaign.ts";
import type { Output } from "./output.ts";

type Listeners = Required<Pick<CampaignRequest, "onRun" | "onCanary" | "onProgress">>;

type Environment = { readonly isTerminal?: boolean; readonly now?: () => number };

const barWidth = 20;

/** Prints one line for each finished run and canary. On a terminal, a progress bar follows the lines until `close`. */
export function campaignProgress(
  output: Pick<Output, "note" | "progress">,
  {
    campaign,
    before,
    budgetMs,
    isOpenEnded,
  }: Pick<CampaignRequest, "campaign" | "before" | "budgetMs"> & { readonly isOpenEnded?: boolean },
  { isTerminal = process.stderr.isTTY, now = (): number => performance.now() }: Environment = {},
): Listeners & { close(): void } {
  const total = campaign.runs.length;
  const seed = campaign.runs.reduce((max, run) => Math.max(max, run.seed), 0);
  const width = campaign.runs.reduce(
    (max, cell) => Math.max(max, runLabel(cellNameOf(cell), seed, cell.variant).length),
    0,
  );
  const deadlineMs = now() + budgetMs - (before?.spentMs ?? 0);
  const skipped = new Set<string>();
  let done = before?.runs.length ?? 0;
  let status = "";
  // The pace counts only the runs of this start, and neither canaries nor skipped runs.
  let pace = { fromMs: now(), toMs: 0, runs: 0 };

  function remaining(): string {
    if (pace.runs === 0) return "";
    const endMs = pace.toMs + ((pace.toMs - pace.fromMs) / pace.runs) * (total - done);
    const leftMs = Math.min(endMs, deadlineMs) - now();
    return leftMs < 1000 ? "" : `, about ${formatDuration(Math.round(leftMs / 1000) * 1000)} left`;
  }

  function draw(): void {
    if (!isTerminal) return;
    const share = isOpenEnded ? Math.min(1, 1 - (deadlineMs - now()) / budgetMs) : done / total;
    const bar = "█".repeat(Math.max(0, Math.floor(barWidth * share))).padEnd(barWidth, "░");
    const count = isOpenEnded ? plural(done, "run") : `${formatCount(done)}/${formatCount(total)}`;
    output.progress(`  ${bar} ${count}${remaining()}  ${status}`);
  }

  const timer = setInterval(draw, 1000).unref();
  return {
    onRun: (run) => {
      const reason = run.skipped;
      // One line is enough for thousands of runs that are skipped for the same reason.
      const isRepeated = reason !== undefined && skipped.has(reason);
      if (reason === undefined) pace = { ...pace, toMs: now(), runs: pace.runs + 1 };
      else skipped.add(reason);
      if (reason === skipReasons.budget || reason === skipReasons.interrupted) {
        // These runs are not progress, and runs that are still active keep their numbers.
        if (!isRepeated) output.note(`  – skipping the remaining runs: ${reason}`);
        return;
      }
      done += 1;
      const place = isOpenEnded
        ? `[${done}] `
        : `[${String(done).padStart(String(total).length)}/${total}] `;
      if (!isRepeated) output.note(runLine(run, place, width));
      status = "";
      draw();
    },
    onCanary: (canary) => {
      output.note(`  ${marks[isCaught(canary) ? "valid" : "invalid"]} ${canaryInWords(canary)}`);
      pace = { ...pace, fromMs: now() };
      status = "";
      draw();
    },
    onProgress: (line) => {
      status = line;
      draw();
    },
    close: () => clearInterval(timer),
  };
}

/** `✗ [2/12] kv  system=raft-kv  schedule=own  seed=1  bug=M28  stale read on k1`. */
export function runLine(run: CampaignRun, place = "", width = 0): string {
  const mark = { ...marks, interrupted: "!", environment: "!", skipped: "–" }[outcomeOf(run)];
  const [result] = resultOf(run).split("\n", 1);
  return `  ${mark} ${place}${runLabel(cellName(run), run.seed, run.variant).padEnd(width)}  ${result}`;
}

function resultOf(run: CampaignRun): string {
  const { operations, digest } = run;
  const found = anomalyClassOf(run);
  if (found !== null) return headlineOf(classNamed(found).title.toLowerCase(), digest?.key ?? null);
  const outcome = outcomeOf(run);
  if (outcome === "skipped") return `skipped: ${run.skipped?.replaceAll(/\n */g, " ")}`;
  if (outcome === "environment") return `environment failure: ${run.environment}`;
  if (outcome !== "valid") return run.sentence;
  return plural(operations.ok + operations.fail + operations.info, "op");
}

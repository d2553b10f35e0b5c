import t from "tap";
import { skipReasons } from "../../../reports/campaign/campaign.ts";
import { campaignMessage } from "../../../reports/exports/campaign-message.ts";
import { campaignHead } from "../../../reports/html/campaign-header.ts";
import { loadCampaign } from "../../../workloads/src/reader/load-campaign.ts";
import { failedRun, plannedCells, skippedRun } from "../../campaign/campaign-records.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { putsWorkload } from "../../tools/testing/puts-workload.ts";
import { announceCampaign } from "./announce-campaign.ts";
import { campaignProgress } from "./campaign-progress.ts";
import { createOutput } from "./output.ts";

const campaign = loadCampaign({
  file: "c.yaml",
  text: "{ name: night, workloads: [puts], seeds: 1..300 }",
  registries: await loadRegistries(),
  workloads: new Map([["puts", putsWorkload("10s")]]),
});

/** Two valid runs, after which the budget is spent. */
const runs = campaign.runs.map((cell, at) => {
  const { skipped, ...run } = skippedRun(cell, "sim", skipReasons.budget);
  const operations = { ok: 1000, fail: 4, info: 1 };
  return at < 2
    ? { ...run, verdict: "valid" as const, operations }
    : { ...run, skipped: `${skipped}` };
});

function watch(isTerminal: boolean, budgetMs = Number.POSITIVE_INFINITY) {
  const seen = { lines: [] as string[], bars: [] as string[], nowMs: 0 };
  const progress = campaignProgress(
    { note: (line) => seen.lines.push(line), progress: (line) => seen.bars.push(line) },
    { campaign, before: null, budgetMs },
    { isTerminal, now: () => seen.nowMs },
  );
  progress.close();
  return { seen, ...progress };
}

t.test("a pipe gets one line for each run, and one for all runs beyond the budget", async (t) => {
  const { seen, onRun, onProgress } = watch(false);
  onProgress("booting");
  for (const cell of campaign.runs.slice(0, 1)) {
    onRun(failedRun(cell, "sim", { error: "no disk\ndetails", durationMs: 1 }));
  }
  // A parallel run can finish after the others were skipped.
  for (const run of runs.slice(1).reverse()) onRun(run);

  t.same(seen.lines, [
    "  ! [  1/300] puts  system=raft-kv  schedule=own  seed=1    environment failure: no disk",
    "  – skipping the remaining runs: the budget was spent",
    "  ✓ [  2/300] puts  system=raft-kv  schedule=own  seed=2    1,005 ops",
  ]);
  t.same(seen.bars, []);
});

t.test("the remaining time follows the pace of the runs, within the budget", async (t) => {
  for (const [budgetMs, left] of [
    [Number.POSITIVE_INFINITY, "50 min"],
    [180_000, "60 s"],
  ] as const) {
    const { seen, onRun, onCanary } = watch(true, budgetMs);
    seen.nowMs = 100_000;
    onCanary({ name: "M20", runs: [] });
    for (const run of runs.slice(0, 2)) {
      seen.nowMs += 10_000;
      onRun(run);
    }
    t.match(seen.lines[0], "✗ canary M20 was missed");
    t.match(seen.bars.at(-1), `░ 2/300, about ${left} left`);
  }
});

t.test("a pass after 2 of 300 runs carries a warning wherever it is shown", async (t) => {
  const startedAt = "2026-11-01T01:00:00.000Z";
  const planned = plannedCells(campaign.runs);
  const result = { whitewater: 1, name: "night", startedAt, durationMs: 1, planned, runs } as const;
  const warning = "The time budget ran out after 2 of 300 runs.";
  const headline = "Worth a look: the campaign passed, but only 2 of 300 runs tested anything.";

  for (const quiet of [false, true]) {
    let text = "";
    const stdout = { write: (more: string) => (text += more) };
    const output = createOutput({ json: false, quiet, stdout, stderr: stdout });
    t.equal(announceCampaign(output, "none", { result, earlier: [], codes: [] }), 0);
    t.match(text.trim().split("\n")[0], headline);
    t.match(text, quiet ? warning : `WARNING  ${warning}`);
  }
  t.match(campaignHead(result, []).header, headline);
  t.match(campaignMessage(result, []), { verdict: /^valid$/, headline, news: [warning] });
});

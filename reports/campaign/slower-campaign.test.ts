import t from "tap";
import { campaignHead } from "../html/campaign-header.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import type { CampaignResult } from "./campaign.ts";
import { summaryOf } from "./campaign-summary.ts";
import { slowdowns } from "./slower-campaign.ts";

// A fixed sequence keeps the test deterministic.
let state = 1;
function random(): number {
  state = (state * 48_271) % 2_147_483_647;
  return state / 2_147_483_647;
}

/** A campaign whose speed varies by up to 10 % for the machine, and by up to 20 % for each run. */
function summary(day: number, times: { readonly latency?: number; readonly gone?: number } = {}) {
  const { latency = 1, gone = 1 } = times;
  const startedAt = `2026-11-${String(day).padStart(2, "0")}T01:00:00.000Z`;
  const { planned: _, ...campaign } = syntheticCampaign({ startedAt, seeds: 5 });
  const machine = 0.9 + 0.2 * random();
  const runs = campaign.runs.flatMap((run) => {
    if (run.digest === undefined || run.bug !== null) return [];
    const noise = () => machine * (0.8 + 0.4 * random());
    const latencyMs = { p50: 2 * noise(), p90: 3, p99: 10 * latency * noise(), max: 50 };
    return { ...run, digest: { ...run.digest, latencyMs, goneMs: 1500 * gone * noise() } };
  });
  return { ...campaign, runs };
}

const days = Array.from({ length: 10 }, (_, at) => at + 1);
const before = days.map((day) => summary(day));

function changes(result: CampaignResult, earlier: readonly CampaignResult[] = before): string {
  const campaigns = earlier.map((one) => summaryOf(one, "../"));
  return campaignHead(result, campaigns).header;
}

t.test("a slowdown beyond the usual variation is reported at the top of the page", async (t) => {
  t.match(
    changes(summary(11, { latency: 2 })),
    /Slower than in earlier campaigns: raft-kv, p99 latency \(median across runs [12]\.\d times as long\)\./,
  );
  t.match(changes(summary(11, { gone: 3 })), /: raft-kv, longest outage \(/);
});

t.test("the usual variation between campaigns is not reported", async (t) => {
  for (let campaigns = 0; campaigns < 50; campaigns++) t.notMatch(changes(summary(11)), "Slower");
});

t.test("nothing is reported with too few campaigns or too few runs", async (t) => {
  const slow = summary(11, { latency: 5 });
  t.notMatch(changes(slow, before.slice(0, 6)), "Slower");
  t.notMatch(changes({ ...slow, runs: slow.runs.slice(0, 8) }), "Slower", "it has just begun");
  const unmeasured = before.map((one) => {
    const { cells, ...known } = summaryOf(one, "");
    return { ...known, cells: cells.map(({ medians: _, ...cell }) => cell) };
  });
  t.same(slowdowns([...unmeasured, summaryOf(slow, "")]), [], "nights of an earlier version");
});

import t from "tap";
import type { CampaignResult } from "../campaign/campaign.ts";
import { summaryOf } from "../campaign/campaign-summary.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { campaignHeader } from "./campaign-header.ts";

/** A campaign with or without a planted bug. */
function night(day: number, planted: string | null): CampaignResult {
  const startedAt = `2026-11-0${day}T01:00:00.000Z`;
  const { runs, planned: _, ...campaign } = syntheticCampaign({ startedAt, seeds: 10 });
  return {
    ...campaign,
    runs: runs.filter(({ bug, workload }) => bug === planted && workload === "kv"),
  };
}

t.test("a page starts with the campaign's result and what is new or gone", async (t) => {
  const results = [night(1, null), night(2, "M28"), night(3, null)];
  const headers = results.map((result, place) => {
    const earlier = results.slice(0, place).map((one) => summaryOf(one, "../"));
    return campaignHeader(result, earlier);
  });

  const lines = headers.map((header) =>
    [...header.matchAll(/<(?:h1|p class="changes")>(.*?)</g)].map(([, line]) => line),
  );
  const stale = "raft-kv with M28, stale read";
  t.same(lines, [
    ["Campaign nightly: 20 of 20 runs valid.", "There is no earlier campaign to compare with."],
    ["Campaign nightly: 8 of 20 runs invalid, 12 valid.", `New: ${stale} (8 runs).`],
    ["Campaign nightly: 20 of 20 runs valid.", `Gone: ${stale}.`],
  ]);
  t.match(
    headers[1],
    'Start with <a href="./runs/kv-own-M28-1/report.html">kv, workload default, seed 1</a>',
  );
  t.notMatch(headers[2], "Start with");
});

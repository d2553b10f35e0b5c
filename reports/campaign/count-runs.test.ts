import t from "tap";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import type { CampaignRun } from "./campaign.ts";
import { countRuns, countsInWords } from "./count-runs.ts";

const [run] = syntheticCampaign({ startedAt: "2026-11-22T01:00:00.000Z", seeds: 1 }).runs as [
  CampaignRun,
];
const times = (count: number, change: Partial<CampaignRun>): CampaignRun[] =>
  Array.from({ length: count }, () => ({ ...run, ...change }));
const planned = [{ workload: "kv", schedule: "own", subject: "raft-kv", bug: null, runs: 300 }];

t.test("a campaign reports its runs by outcome, and how many did not run", async (t) => {
  const valid = times(12, { verdict: "valid" });
  const late = times(288, { verdict: "unknown", skipped: "the budget was spent" });
  const found = [...times(1, { verdict: "invalid" }), ...times(15, { verdict: "valid" })];
  const failed = times(2, { verdict: "unknown", environment: "no Docker" });

  t.equal(countsInWords({ runs: found }), "1 of 16 runs invalid, 15 valid");
  t.equal(
    countsInWords({ planned, runs: [...valid, ...late] }),
    "12 of 300 runs valid, 288 not run",
  );
  t.equal(countsInWords({ planned, runs: valid }), "12 of 300 runs valid, 288 not run", "killed");
  t.equal(
    countsInWords({ runs: [...valid, ...failed] }),
    "2 of 14 runs hit an environment failure, 12 valid",
  );
  t.same(countRuns({ planned, runs: [...valid, ...late] }), {
    planned: 300,
    played: 12,
    notRun: 288,
    valid: 12,
  });
});

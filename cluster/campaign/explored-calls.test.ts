import { join } from "node:path";
import t from "tap";
import { cleanRuns, summaryOf } from "../../reports/campaign/campaign-summary.ts";
import { digestOf } from "../../reports/campaign/files/digest.ts";
import { syntheticCampaign } from "../../reports/testing/synthetic-campaign.ts";
import { continuing, exploredAfter } from "./explored-calls.ts";

const sample = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const name = { workload: "explore", subject: "blog", schedule: "none", verdict: "valid" };
const nightOf = (run: object) => ({ ...sample, runs: [{ ...sample.runs[0], ...name, ...run }] });
const cellOf = (trials = {}) =>
  ({
    ...name,
    name: "explore",
    isExploration: true,
    workload: { subject: "blog", trials },
  }) as never;
const checksOf = (stats: object) => [{ checker: "trials", summary: "", anomalies: [], stats }];

t.test("a campaign continues after the last exploration that has a record", async (t) => {
  const statuses = { a: "held", b: "untested", c: "broken", e: "untested" };
  const faults = Object.entries(statuses).map(([name, status]) => ({ name, status }));
  const before = cellOf({ tested: [..."abcd"], known: [..."abcd"] });
  const explored = exploredAfter(before, { checks: checksOf({ faults }) as never });
  const otherPart = { schedule: "part-1-of-2", explored: { held: [], open: [] } };
  const nights = [{ explored }, { explored: "damaged" }, otherPart].map(nightOf);
  const files = nights.map((night, at) => [at, { "campaign.json": JSON.stringify(night) }]);
  const folder = join(t.testdir(Object.fromEntries(files)), "tonight");
  const earlier = nights.map((night, at) => summaryOf(night as never, `../${at}/`));
  t.same((await continuing(cellOf(), folder, earlier)).workload.trials, {
    tested: [..."bda"],
    known: [..."cebda"],
  });
});

t.test("an exploration that its budget ended is no evidence against a finding", async (t) => {
  const counts = [false, true].flatMap((isShortened) => {
    const checks = checksOf({ isShortened });
    const result = { checks, faults: [], skippedFaults: [], provenance: {} };
    const digest = digestOf({ result, figures: sample.runs[0]?.digest, turns: {} } as never);
    return summaryOf(nightOf({ digest }) as never, "").cells.map(cleanRuns);
  });
  t.same(counts, [1, 0]);
});

t.test("a new number of parts keeps the records of the same image", async (t) => {
  const runs = [{ schedule: "a" }, { schedule: "b" }, { schedule: "none", image: "other" }].flatMap(
    (run) => nightOf({ ...run, explored: { held: [run.schedule], open: [] } }).runs,
  );
  const folder = t.testdir({ "campaign.json": JSON.stringify({ ...sample, runs }) });
  const earlier = [summaryOf({ ...sample, runs } as never, "./")];
  t.same((await continuing(cellOf(), folder, earlier)).workload.trials?.tested, ["a", "b"]);
});

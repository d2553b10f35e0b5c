import { join } from "node:path";
import t from "tap";
import { vacuousRuns } from "../../reports/campaign/campaign.ts";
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
    known: [..."ebda"],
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

t.test("a shortened exploration is evidence if all that was broken has held", async (t) => {
  const cell = { ...Object(cellOf({ known: ["f@a:b:OLD"] })), brokenBefore: ["f@a:b:BAD"] };
  for (const [statuses, count] of [
    [{ "f@a:b:BAD": "held", "f@a:b:OLD": "untested" }, 1],
    [{ "f@a:b:BAD": "untested", "f@a:b:OLD": "held" }, 0],
    [{ "f@a:b:NEW": "held", "f@a:b:OLD": "untested" }, 1],
    [{ "f@a:b:NEW": "untested", "f@a:b:OLD": "held" }, 0],
    [{ "f@a:b:OLD": "untested" }, 0],
    [{ "g@a:b:NEW": "held" }, 0],
  ] as const) {
    const faults = Object.entries(statuses).map(([name, status]) => ({ name, status }));
    const explored = exploredAfter(cell, { checks: checksOf({ faults }) as never });
    const night = nightOf({ explored, digest: { ...sample.runs[0]?.digest, isShortened: true } });
    t.same(summaryOf(night as never, "").cells.map(cleanRuns), [count]);
    t.same(explored.broken, ["f@a:b:BAD"]);
  }
});

t.test("a broken scenario is retested if it holds, or no longer applies", async (t) => {
  const brokenBefore = ["first:GET /view", "shared:join/make", "twice:removed"];
  const retestedWith = (status: string) => {
    const pairs = [{ name: "shared:join/make", status }];
    const stats = { pairs, unrelated: ["first:GET /view"], operations: { join: "observed" } };
    const cell = { ...Object(cellOf()), brokenBefore };
    return exploredAfter(cell, { checks: checksOf(stats) as never }).hasRetested;
  };

  t.same(["held", "untested"].map(retestedWith), [true, undefined]);
});

t.test("the parts of an exploration are vacuous only together", async (t) => {
  const runs = ["vacuous", "valid"].flatMap(
    (verdict, at) => nightOf({ verdict, schedule: `part-${at}`, explored: {} }).runs,
  );
  t.same(vacuousRuns({ runs } as never).cells, []);
  t.equal(vacuousRuns({ runs: runs.slice(0, 1) } as never).cells.length, 1);
});

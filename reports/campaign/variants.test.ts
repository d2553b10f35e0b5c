import t from "tap";
import { formatCampaignMarkdown } from "../exports/markdown-reports.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import type { CampaignRun } from "./campaign.ts";
import { findingsIn } from "./cells.ts";
import { parseRun } from "./files/parse-run.ts";
import { untestedVariantsInWords, variantsOfFinding, variantValues } from "./variants.ts";

const campaign = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const usual = campaign.runs.find((run) => findingsIn(run).length > 0) as CampaignRun;

function run(verdict: CampaignRun["verdict"], nodes: string, reads: string): CampaignRun {
  return { ...usual, subject: "store", bug: null, verdict, variant: { nodes, reads } };
}

const runs = [
  run("invalid", "3", "local"),
  run("invalid", "5", "local"),
  run("valid", "3", "quorum"),
  run("valid", "5", "quorum"),
  run("vacuous", "1", "local"),
  { ...run("unknown", "7", "local"), skipped: "the budget was spent" },
];
const variants = { store: { nodes: ["1", "3", "5", "7"], reads: ["quorum", "local"] } };
const result = { ...campaign, runs, variants };

t.test("a finding starts with the dimension that explains it", async (t) => {
  const [finding = ""] = findingsIn(runs[0] as CampaignRun);
  t.same(variantsOfFinding(variantValues(result), finding), [
    "reads=local in 2 of 2 runs, reads=quorum in 0 of 2 runs",
    "nodes=3 in 1 of 2 runs, nodes=5 in 1 of 2 runs",
  ]);
  t.same(variantsOfFinding(variantValues(result), "other, stale read"), []);
  t.match(formatCampaignMarkdown(result), /store.*\n\n- \*\*Variants:.*local in 2 of 2 runs/);
});

t.test("a value without a conclusive run is untested", async (t) => {
  t.same(untestedVariantsInWords(result), [
    "Untested variants: store with nodes=1 had no conclusive run; store with nodes=7 never ran.",
  ]);
  t.same(untestedVariantsInWords(campaign), []);
});

t.test("a damaged variant is dropped from a stored run", async (t) => {
  t.same(parseRun(runs[0])?.variant, { nodes: "3", reads: "local" });
  t.equal(parseRun({ ...usual, variant: { nodes: [] } })?.variant, undefined);
});

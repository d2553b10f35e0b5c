import t from "tap";
import { campaignFindings } from "../campaign/findings/campaign-findings.ts";
import { findingSteps } from "../campaign/findings/finding-steps.ts";
import { readDiagnosis } from "../store/diagnosis.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import { type NextStep, nextSteps } from "./next-steps.ts";

function commandsOf(steps: readonly NextStep[]): string[] {
  return steps.flatMap(({ command }) => / (repro|shrink|bundle) /.exec(command)?.[1] ?? []);
}

const cases = [
  ["docker", ["repro", "shrink", "bundle"]],
  ["running", ["repro", "bundle"]],
] as const;

t.test("a run offers `shrink` unless it used an existing cluster", async (t) => {
  const folder = t.testdir({ "workload.yaml": "" });
  const { result } = syntheticRun({ verdict: "invalid", operations: 400 });
  for (const [driver, expected] of cases) {
    const diagnosis = await readDiagnosis(folder, { ...result, driver });
    t.same(diagnosis && commandsOf(nextSteps(diagnosis)), expected, driver);
  }
});

t.test("a campaign's finding offers `shrink` unless it is from an existing cluster", async (t) => {
  const campaign = syntheticCampaign({ startedAt: "2026-11-01T01:00:00.000Z", seeds: 1 });
  for (const [driver, expected] of cases) {
    const runs = campaign.runs.map((run) => ({ ...run, driver }));
    const [finding] = campaignFindings({ ...campaign, runs }, []);
    const steps = finding && findingSteps(finding, { launcher: ["ww"], runDir: "nightly" });
    t.same(steps && commandsOf(steps), expected, driver);
  }
});

import t from "tap";
import { loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import { processDriver } from "../drivers/process/process-driver.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { type CampaignPlan, planCampaign } from "./plan-campaign.ts";

const registries = await loadRegistries();

const workload = (fault: string): string => `
name: tiny
system: raft-kv
duration: 45s
operations: [{ f: get }]
nemesis: { faults: [{ fault: ${fault}, for: 1s }] }
after: { settle: 0s }
check: [{ checker: linearizable, model: versioned-kv }]
`;

function plan(workloads: string, means: { budgetMs?: number; jobs?: number } = {}): CampaignPlan {
  const campaign = loadCampaign({
    file: "c.yaml",
    text: `{ name: c, workloads: [${workloads}], seeds: 1..6 }`,
    workloads: new Map([
      ["pauses", workload("pause")],
      ["resets", workload("reset")],
    ]),
    registries,
  });
  const budgetMs = Number.POSITIVE_INFINITY;
  const driver = processDriver();
  return planCampaign(campaign, { budgetMs, jobs: 1, ...means, driver, registries, flags: {} });
}

t.test(
  "no run is planned to start after the budget, and parallel runs share the time",
  async (t) => {
    t.match(plan("pauses"), { planned: 6, played: 6, estimatedMs: 6 * 60_000 });
    t.match(plan("pauses", { jobs: 3 }), { played: 6, estimatedMs: 2 * 60_000 });
    t.match(plan("pauses", { budgetMs: 90_000 }), {
      planned: 6,
      played: 2,
      estimatedMs: 2 * 60_000,
    });
  },
);

t.test("the plan reports runs that the driver does not support", async (t) => {
  t.match(plan("pauses, resets"), {
    planned: 12,
    played: 6,
    estimatedMs: 6 * 60_000,
    cells: [{ workload: "pauses" }, { workload: "resets", skipped: /reset.* process/ }],
  });
});

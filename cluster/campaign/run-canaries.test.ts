import t from "tap";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import { loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { failedRun, skippedRun } from "./campaign-records.ts";
import { runCanaries } from "./run-canaries.ts";

const workload = `
name: puts
system: raft-kv
duration: 20s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
`;
const { canaries } = loadCampaign({
  file: "c.yaml",
  text: "{ name: c, workloads: [puts, more], bugs: [none, m28], seeds: [7], expect: { m28: invalid } }",
  workloads: new Map([
    ["puts", workload],
    ["more", workload],
  ]),
  registries: await loadRegistries(),
});

/** Runs the canary. `verdicts` gives the verdicts by start order; all other runs are valid. */
async function executed(verdicts: Readonly<Record<number, CampaignRun["verdict"] | "skipped">>) {
  const seen: string[] = [];
  const [result] = await runCanaries(canaries, async (cell) => {
    seen.push(`${cell.bug?.toLowerCase()} ${cell.name} ${cell.seed}`);
    const verdict = verdicts[seen.length] ?? "valid";
    if (verdict === "skipped") return skippedRun(cell, "sim", "no such bug");
    return { ...failedRun(cell, "sim", { error: "", durationMs: 1 }), verdict };
  });
  return { seen, runs: result?.runs.map(({ verdict }) => verdict) };
}

t.test("a canary runs with one seed after another until it is caught", async (t) => {
  t.same(await executed({ 3: "invalid" }), {
    seen: ["m28 puts 7", "m28 more 7", "m28 puts 8"],
    runs: ["valid", "valid", "invalid"],
  });
});

t.test("a canary is missed after five runs, not counting skipped runs", async (t) => {
  t.equal((await executed({ 6: "invalid" })).seen.length, 5);
  const { seen, runs } = await executed({ 1: "skipped", 2: "skipped" });
  t.same([seen.length, runs?.length], [7, 5]);
});

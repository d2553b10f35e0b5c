// A campaign of one small workload, and the results of runs that need no simulator.
import { loadCampaign } from "../../../workloads/src/reader/load-campaign.ts";
import type { SimSummary } from "../../run/execute/sim-summary.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";

export const registries = await loadRegistries();
export const fake = {
  name: "sim",
  isSimulated: true,
  supports: () => true,
  capabilities: new Set<never>(),
} as const;
const workload = `
name: tiny
system: raft-kv
duration: 10s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
`;
export const campaignOf = (more: string) =>
  loadCampaign({
    ...{ file: "c.yaml", text: `{ name: night, workloads: [tiny], ${more} }`, registries },
    workloads: new Map([["tiny", workload]]),
  });
const operations = { ok: 5, fail: 0, info: 0 };

/** Only the parts that a campaign reads. */
export function summaryOf(verdict: SimSummary["verdict"]): SimSummary {
  const details: SimSummary["details"] = {
    judged: {
      ...{ verdict, sentence: "All is well.", operations, droppedArrivals: 0 },
      ...{ faults: [], vacuous: [], checks: [], environment: [] },
    },
    ...{ nodes: ["n1"], durationMs: 10_000, provenance: {}, turns: {} },
    ...{ figures: { latencyMs: null, okPerSecond: null }, loadStartNs: 0, anomalyTimes: [] },
  };
  return { details } as SimSummary;
}

export const [valid, unknown, found] = [
  summaryOf("valid"),
  summaryOf("unknown"),
  summaryOf("invalid"),
];

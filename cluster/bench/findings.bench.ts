import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import { summaryOf } from "../../reports/campaign/campaign-summary.ts";
import { digestOf } from "../../reports/campaign/files/digest.ts";
import { parseRunLog } from "../../reports/campaign/files/run-log.ts";
import { findingsOver } from "../../reports/campaign/findings/findings-over.ts";
import type { RunResult } from "../../reports/result.ts";
import { chooseEntrants } from "../cli/scorecard/entrants.ts";
import { loadRegistries } from "../registry/registry.ts";
import { simulateAndCheck } from "../simulator/check-simulated.ts";
import { createPlans, type SimPlan } from "../simulator/sim-plan.ts";

// Checks that one defect gets one name. Each planted bug runs in two campaigns with different seeds, as if it were unknown.
// For each bug, prints the names of its findings, and those that the second campaign wrongly calls new or gone.

const { values } = parseArgs({
  options: {
    /** One bug from each family of the catalogue, and two client bugs. */
    bugs: { type: "string", default: "K1,S1,L1,M1,M16,M26,M28,M33,M42,M47" },
    /** Runs per bug in each campaign. */
    runs: { type: "string", default: "20" },
    /** Keeps the runs, and reuses those already stored, for trying another naming scheme. */
    keep: { type: "string" },
  },
});
const ids = values.bugs.split(",");
const runsPerCampaign = Number(values.runs);

const executed = new Map<string, CampaignRun>();
const keyOf = ({ bug, seed }: Pick<CampaignRun, "bug" | "seed">): string => `${bug} ${seed}`;
if (values.keep !== undefined && existsSync(values.keep)) {
  for (const run of parseRunLog(readFileSync(values.keep, "utf8"))) executed.set(keyOf(run), run);
}

const registries = await loadRegistries();
const { entrants } = await chooseEntrants(registries, ids, true);
const bugsOf = new Map<string, string[]>();
const sums = { caught: 0, names: 0, falselyNew: 0, falselyGone: 0 };
for (const { bugs, workloads } of entrants) {
  for (const { id } of bugs) {
    const plans = createPlans({ workloads, bug: id }, registries);
    const nights = [1, 2].map((night) => {
      const seeds = Array.from({ length: runsPerCampaign }, (_, at) => night * 100_000 + at);
      const runs = seeds.map((seed) => ({ ...runOnce(plans(seed), id, seed), bug: null }));
      const startedAt = `2026-01-0${night}T00:00:00.000Z`;
      return summaryOf({ whitewater: 1, name: id, startedAt, durationMs: 0, runs }, "");
    });
    const findings = findingsOver(nights).filter(({ runs }) => runs > 0);
    const [first, second] = nights.map(({ counts }) => counts.invalid ?? 0);
    const stateIs = (state: string) => findings.filter((one) => one.state === state).length;
    // If the first campaign missed the bug, all its findings really are new.
    const [falselyNew, falselyGone] = [first === 0 ? 0 : stateIs("new"), stateIs("gone")];
    console.log(
      `${id}: detected in ${first} and ${second} of ${runsPerCampaign} runs; ${falselyNew} wrongly reported as new, ${falselyGone} as gone`,
    );
    for (const { name, runs, state } of findings) {
      console.log(`  ${runs} runs: ${name} (${state})`);
      bugsOf.set(name, [...(bugsOf.get(name) ?? []), id]);
    }
    sums.caught += findings.length > 0 ? 1 : 0;
    sums.names += findings.length;
    sums.falselyNew += falselyNew;
    sums.falselyGone += falselyGone;
  }
}
const shared = [...bugsOf].filter(([, bugs]) => bugs.length > 2);
console.log(
  `\n${(sums.names / sums.caught).toFixed(2)} findings per detected bug (${sums.caught} bugs); ${sums.falselyNew} wrongly reported as new, ${sums.falselyGone} as gone`,
);
console.log(`findings shared by more than two bugs: ${shared.length}`);
for (const [name, bugs] of shared) console.log(`  ${name}: ${bugs.join(", ")}`);

function runOnce(plan: SimPlan, bug: string, seed: number): CampaignRun {
  const known = executed.get(keyOf({ bug, seed }));
  if (known !== undefined) return known;
  const { workload } = plan;
  const { judged } = simulateAndCheck(plan, seed);
  const result = {
    ...judged,
    run: "",
    nodes: [],
    options: {},
    provenance: {},
    repeat: "",
    skippedFaults: [],
  } satisfies Partial<RunResult>;
  const run: CampaignRun = {
    workload: workload.name,
    subject: workload.subject,
    schedule: "own",
    bug,
    seed,
    verdict: judged.verdict,
    sentence: judged.sentence,
    operations: judged.operations,
    runDir: null,
    durationMs: 0,
    digest: digestOf({
      result: result as unknown as RunResult,
      figures: { latencyMs: null, okPerSecond: null },
      turns: {},
    }),
  };
  if (values.keep !== undefined) appendFileSync(values.keep, `${JSON.stringify(run)}\n`);
  return run;
}

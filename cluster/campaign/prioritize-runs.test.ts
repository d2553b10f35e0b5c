import t from "tap";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import type { OutcomeCounts } from "../../reports/campaign/cells.ts";
import { loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { prioritizeRuns } from "./prioritize-runs.ts";

const text = `
name: one
system: raft-kv
duration: 20s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
`;
const names = ["a", "b", "c"];
const registries = await loadRegistries();
const { runs } = loadCampaign({
  file: "c.yaml",
  text: `{ name: c, workloads: [${names}], seeds: 1..3 }`,
  workloads: new Map(names.map((name) => [name, text])),
  registries,
});

const nameOf = (workload: string) => ({ workload, schedule: "own", subject: "raft-kv", bug: null });

function campaign(
  cells: Readonly<Record<string, OutcomeCounts>>,
  found: string[] = [],
): CampaignSummary {
  return {
    base: "",
    startedAt: "2026-01-01T00:00:00Z",
    durationMs: 1,
    counts: {},
    version: null,
    cells: Object.entries(cells).map(([workload, counts]) => ({ name: nameOf(workload), counts })),
    sightings: found.map((one) => {
      const [workload = "", seed] = one.split(" ");
      const run = { seed: Number(seed), runDir: null, sentence: "s" };
      return { cell: nameOf(workload), symptoms: [], count: 1, ...run };
    }),
  };
}

const order = (...earlier: CampaignSummary[]): string[] =>
  prioritizeRuns(
    runs.map((cell) => ({ cell })),
    earlier,
  ).map(({ cell }) => `${cell.name} ${cell.seed}`);

t.test("the first campaign runs in matrix order: each cell once, then the next seed", async (t) => {
  t.same(order(), ["a 1", "b 1", "c 1", "a 2", "b 2", "c 2", "a 3", "b 3", "c 3"]);
});

t.test(
  "untried cells come first, then recent findings, then the cells with the fewest runs",
  async (t) => {
    const cut = campaign({ a: { valid: 1, invalid: 1 }, b: { valid: 1 }, c: { skipped: 3 } }, [
      "a 2",
    ]);

    t.same(order(cut).slice(0, 4), ["c 1", "a 2", "b 2", "a 3"]);
  },
);

t.test("seeds that did not fit the budget run in later campaigns", async (t) => {
  const one = { a: { valid: 1 }, b: { valid: 1 }, c: { valid: 1 } };

  t.same(order(campaign(one)).slice(0, 3), ["a 2", "b 2", "c 2"]);
  t.same(order(campaign(one), campaign(one)).slice(0, 3), ["a 3", "b 3", "c 3"]);
  t.equal(new Set(order(campaign(one))).size, 9);
});

t.test("runs that are compared stay together, regardless of their priorities", async (t) => {
  const compared = loadCampaign({
    file: "c.yaml",
    text: "{ name: c, workloads: [a, b], bugs: [none, M28], seeds: 1..2 }",
    workloads: new Map(names.map((name) => [name, text])),
    registries,
  });
  const found = campaign({ a: { valid: 1 }, b: { valid: 1, invalid: 1 } }, ["b 2"]);

  const ordered = prioritizeRuns(
    compared.runs.map((cell) => ({ cell })),
    [found],
  ).map(({ cell }) => `${cell.name} ${cell.seed} ${cell.bug ?? "none"}`);

  t.same(ordered.length, 8);
  for (let at = 0; at < ordered.length; at += 2) {
    t.equal(ordered[at + 1], ordered[at]?.replace("none", "M28"));
  }
});

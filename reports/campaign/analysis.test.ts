import t from "tap";
import type { CampaignResult, CampaignRun } from "./campaign.ts";
import { cellsOverCampaigns, summaryOf } from "./campaign-summary.ts";
import { cellKey, cellName, cellsOf, gridOf } from "./cells.ts";
import { compareRuns } from "./compare-runs.ts";
import { coverageGrid } from "./coverage-grid.ts";
import type { RunDigest } from "./files/digest.ts";
import { parseRunLog } from "./files/run-log.ts";
import { flakinessOf } from "./flakiness.ts";
import { createFigureReader } from "./history-figures.ts";

const digest: RunDigest = {
  run: "r",
  nodes: ["n1"],
  symptoms: [],
  faults: { kill: { injected: 3, effective: 2, skipped: 1 } },
  coverage: [{ fault: "kill", role: "leader", phase: "steady", count: 2 }],
  checks: [],
  options: { heartbeatMs: 80 },
  provenance: { commit: "abc", node: "v20" },
  repeat: "npx whitewater run a.yaml",
  latencyMs: { p50: 2, p90: 3, p99: 4, max: 5 },
  okPerSecond: { p10: 1, p50: 2, max: 3 },
};

function run(seed: number, verdict: CampaignRun["verdict"], more: Partial<CampaignRun> = {}) {
  return {
    workload: "kv",
    schedule: "own",
    subject: "raft-kv",
    bug: null,
    driver: "sim",
    seed,
    verdict,
    sentence: "s",
    runDir: `runs/${seed}`,
    durationMs: seed * 1000,
    operations: { ok: 10, fail: 1, info: 0 },
    digest,
    ...more,
  } satisfies CampaignRun;
}

function summary(day: number, runs: readonly CampaignRun[]): CampaignResult {
  const startedAt = `2026-11-0${day}T01:00:00.000Z`;
  return { whitewater: 1, name: "nightly", startedAt, durationMs: 1, runs };
}

t.test("the grid includes pending runs and gaps in the matrix", async (t) => {
  const planned = [
    { ...cellName(run(1, "valid")), runs: 3 },
    { ...cellName(run(1, "valid", { schedule: "kills", workload: "lock" })), runs: 2 },
  ];
  const grid = gridOf(planned, [run(1, "valid"), run(2, "invalid")]);

  t.same(grid.schedules, ["own", "kills"]);
  t.match(grid.rows, [
    { workload: "kv", cells: [{ counts: { valid: 1, invalid: 1 }, pending: 1 }, null] },
    { workload: "lock", cells: [null, { counts: {}, pending: 2 }] },
  ]);
});

t.test("a run from an earlier version still gets its own cell", async (t) => {
  const { subject: _, bug: __, digest: ___, ...old } = run(1, "valid");
  const [cell] = cellsOf([old]);
  t.match(cell, { name: { subject: "–", bug: null }, medianMs: 1000 });
  t.equal(coverageGrid([old]).rows.length, 0);
});

t.test("a cell is flaky if its decided runs differ across seeds and campaigns", async (t) => {
  const nights = [
    summaryOf(summary(1, [run(1, "valid"), run(2, "valid"), run(3, "unknown")]), "../a/"),
    summaryOf(summary(2, [run(1, "invalid"), run(1, "valid", { workload: "lock" })]), ""),
  ];
  const [mixed, steady] = flakinessOf(cellsOverCampaigns(nights).values());

  t.match(mixed, { kind: "mixed", invalid: 1, decided: 3, undecided: { unknown: 1 }, nights: 2 });
  const [low = 1, high = 0] = mixed?.interval ?? [];
  t.ok(low > 0.05 && low < 1 / 3 && high > 1 / 3 && high < 0.8, `${low} to ${high}`);
  t.match(steady, { kind: "steady", name: { workload: "lock" } });
});

t.test("a cell with one verdict and some inconclusive runs is undecided, not mixed", async (t) => {
  const one = summaryOf(summary(1, [run(1, "valid"), run(2, "vacuous")]), "");
  t.match(flakinessOf(cellsOverCampaigns([one]).values()), [{ kind: "undecided", decided: 1 }]);
});

t.test("coverage counts combinations that were never hit, but not impossible ones", async (t) => {
  const grid = coverageGrid([run(1, "valid"), run(2, "valid")]);
  t.same(grid.roles, ["leader", "follower", "candidate"]);
  t.equal(grid.rows[0]?.cells[0]?.count, 4);
  t.match(grid, { reachable: 8, never: 7, rows: [{ counts: { injected: 6, effective: 4 } }] });
});

t.test("a comparison shows what differs and by how much", async (t) => {
  const other = { ...digest, options: { heartbeatMs: 80, leaseReads: true }, latencyMs: null };
  const { groups } = compareRuns(
    run(1, "valid"),
    run(1, "invalid", { digest: other, operations: { ok: 20, fail: 1, info: 0 } }),
  );
  const rows = new Map(groups.flatMap((group) => group.rows).map((row) => [row.name, row]));

  t.match(rows.get("verdict"), { left: "valid", right: "invalid", differs: true });
  t.match(rows.get("operations ok"), { differs: true, ratio: 2 });
  t.match(rows.get("latency p99, ms"), { left: "4", right: null, differs: true });
  t.match(rows.get("leaseReads"), { left: null, right: "true", differs: true });
  t.equal(rows.get("commit")?.differs, false);
});

t.test("figures use nearest-rank latency and whole seconds only", async (t) => {
  const reader = createFigureReader();
  const op = { f: "get", process: 1 } as const;
  for (let second = 0; second < 4; second++) {
    const time = second * 1e9;
    const index = second * 2;
    reader.push({ ...op, index, time, type: "invoke" });
    const took = (second + 1) * 1e6;
    reader.push({ ...op, index: index + 1, time: time + took, type: "ok", node: "n3" });
  }
  reader.push({ ...op, index: 8, time: 9e9, type: "invoke" });

  const figures = reader.figures();
  t.match(figures.latencyMs, { p50: 2, p90: 4, max: 4 });
  t.match(figures.okPerSecond, { p50: 1, max: 1 });
  t.equal(figures.goneMs, 4, "while somebody waits");
});

t.test("a torn line in progress.jsonl is skipped", async (t) => {
  const line = JSON.stringify(run(1, "valid"));
  t.equal(parseRunLog(`${line}\n{"a":1}\nnull\n${line.slice(0, 40)}`).length, 1);
  t.not(cellKey(cellName(run(1, "valid"))), cellKey(cellName(run(1, "valid", { bug: "M1" }))));
});

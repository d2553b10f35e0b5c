import t from "tap";
import type { AnomalyClass } from "../explanation/anomaly-classes.ts";
import type { ListedCampaign } from "./page-data.ts";
import { campaignsByPath, trendsOf } from "./trend.ts";

function campaign(path: string, day: number, found: readonly AnomalyClass[]): ListedCampaign {
  const cell = { workload: "kv", schedule: "own", subject: "etcd", bug: null };
  const counts = { valid: 30, invalid: found.length };
  return {
    path,
    href: `/store/${path}/index.html`,
    name: "nightly",
    durationMs: 1000 * day,
    startedAt: `2026-11-0${day}T01:00:00.000Z`,
    runs: 30 + found.length,
    counts,
    workloads: [],
    subjects: [],
    bugs: [],
    version: null,
    cells: [{ name: cell, counts }],
    sightings: found.map((name) => ({
      cell,
      count: 10,
      seed: 1,
      runDir: null,
      sentence: "",
      symptoms: [{ checker: "linearizable", class: name, rule: null }],
    })),
  };
}

t.test("each campaign reports its new, recurring and gone findings", async (t) => {
  const [trend] = trendsOf([
    campaign("c", 4, ["duplicate", "stale-read"]),
    campaign("a", 1, ["stale-read"]),
    campaign("b", 2, ["duplicate"]),
  ]);
  const told = trend?.nights.map(({ campaign: { path }, findings, gone }) => [
    path,
    findings.map(({ name, state }) => `${name.split(", ").at(-1)}: ${state}`).sort(),
    gone.map(({ name }) => name.split(", ").at(-1)),
  ]);

  t.same(told, [
    ["a", ["stale read: known"], []],
    ["b", ["duplicate write: new"], ["stale read"]],
    ["c", ["duplicate write: known", "stale read: back"], []],
  ]);
  t.same(
    trend?.nights.map(({ durationRatio }) => durationRatio),
    [null, 2, 2],
  );
});

t.test("sibling campaigns of one name form a trend, and the latest trend is first", async (t) => {
  const other = { ...campaign("x", 3, []), name: "smoke" };
  const all = [campaign("old/a", 1, []), campaign("a", 2, []), campaign("old/b", 4, []), other];
  const trends = trendsOf(all);

  t.same(
    trends.map(({ name, folder, nights }) => [name, folder, nights.length]),
    [
      ["nightly", "old", 2],
      ["smoke", "", 1],
      ["nightly", "", 1],
    ],
  );
  t.equal(campaignsByPath(trends).get("old/b")?.campaign, all[2]);
});

import t from "tap";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";
import type { CampaignRun } from "../campaign.ts";
import type { RunDigest } from "../files/digest.ts";
import { compareBuilds } from "./compare-builds.ts";
import { comparisonInWords } from "./comparison-in-words.ts";

const digest: RunDigest = {
  run: "r",
  nodes: ["n1"],
  symptoms: [],
  faults: {},
  coverage: [],
  checks: [],
  options: {},
  provenance: {},
  repeat: "",
  okPerSecond: { p10: 90, p50: 100, max: 110 },
  latencyMs: { p50: 2, p90: 3, p99: 4, max: 5 },
  goneMs: 1000,
};

const stale = { checker: "linearizable", class: "stale-read", rule: null } as const;

function run(image: string, seed: number, more: Partial<RunDigest> = {}): CampaignRun {
  const isFound = more.symptoms !== undefined;
  return {
    workload: "kv",
    schedule: "own",
    subject: "store",
    bug: null,
    image,
    driver: "docker",
    seed,
    verdict: isFound ? "invalid" : "valid",
    sentence: "s",
    runDir: null,
    durationMs: 1,
    operations: { ok: 1, fail: 0, info: 0 },
    digest: { ...digest, ...more },
  };
}

const seeds = Array.from({ length: 12 }, (_, at) => at + 1);

t.test("a difference in every pair is significant, but a mixed one is not", async (t) => {
  const runs = seeds.flatMap((seed) => {
    const noise = seed % 2 === 0 ? 2.2 : 1.8;
    // The order in which the runs finish when two run in parallel.
    return [
      run("2.4", seed, {
        goneMs: 4000 + seed,
        latencyMs: { p50: noise, p90: 3, p99: 4, max: 5 },
      }),
      run("2.3", seed, { goneMs: 900 + seed * 50 }),
    ];
  });
  const cell = { workload: "kv", schedule: "own", subject: "store", bug: null, runs: 12 };
  const planned = ["2.3", "2.4"].map((image) => ({ ...cell, image }));

  const [comparison, ...others] = compareBuilds({ planned, runs });

  t.same(others, []);
  t.match(comparison, {
    old: "2.3",
    next: "2.4",
    pairs: 12,
    findings: [],
    figures: [
      { name: "latency, median", higher: 6, lower: 6, worth: "chance" },
      { name: "latency, 99 %", higher: 0, lower: 0, worth: "chance" },
      {
        name: "longest time without service",
        old: 1200,
        next: 4006,
        worst: { old: 1500, next: 4012 },
        pairs: 12,
        worth: "worse",
      },
      { name: "operations served", worth: "chance" },
    ],
  });
  t.equal(
    comparison && comparisonInWords(comparison),
    "2.4 compared with 2.3: 12 pairs of runs in 1 combination. Worse: longest outage 4,010 ms instead of 1,200 ms (median across runs). No other difference in performance is statistically significant.",
  );
});

t.test("a negligible difference is neither better nor worse", async (t) => {
  const runs = seeds.flatMap((seed) => [
    run("2.3", seed),
    run("2.4", seed, { latencyMs: { p50: 2.01, p90: 3, p99: 4.2, max: 5 } }),
  ]);

  const [comparison] = compareBuilds({ runs });

  t.match(comparison?.figures, [{ worth: "slight" }, { worth: "worse" }]);
  t.match(comparison && comparisonInWords(comparison), /No other difference of 1% or more/);
});

t.test("three runs never show that a build is better or worse", async (t) => {
  const runs = [1, 2, 3].flatMap((seed) => [
    run("2.3", seed, { symptoms: [stale], goneMs: 9000 }),
    run("2.4", seed, { goneMs: 10 }),
  ]);

  const [comparison] = compareBuilds({ runs });

  t.match(comparison?.findings, [{ worth: "chance", old: { seen: 3 }, next: { seen: 0 } }]);
  t.ok(comparison?.figures.every(({ worth }) => worth === "few"));
  t.equal(
    comparison && comparisonInWords(comparison),
    "2.4 compared with 2.3: 3 pairs of runs in 1 combination. Violations: store, stale read in 0 of 3 runs of 2.4 and 3 of 3 runs of 2.3 (the difference in rate is not statistically significant). A performance comparison needs at least 9 pairs.",
    "a violation is named although its rate proves nothing",
  );
});

t.test(
  "a finding has the same name in all builds, and is reported if only one build has it",
  async (t) => {
    const [symptoms, lost] = [[stale], [{ ...stale, class: "lost-write" as const }]];
    const runs = seeds.flatMap((seed) => [
      run("2.3", seed, seed === 3 ? { symptoms } : {}),
      run("2.4", seed, seed === 3 ? { symptoms } : seed > 4 ? { symptoms: lost } : {}),
    ]);

    const [comparison] = compareBuilds({ runs });

    t.match(comparison?.findings, [
      { name: /^store, .*lost/, old: { seen: 0, runs: 12 }, next: { seen: 8 }, worth: "worse" },
      { name: "store, stale read", worth: "chance" },
    ]);
  },
);

t.test("environment failures are excluded, and a single build is not compared", async (t) => {
  const failed = {
    ...run("2.4", 1),
    environment: "no room is left",
    verdict: "unknown" as const,
  };
  t.same(compareBuilds({ runs: [run("2.3", 1), failed] }), []);
  t.same(compareBuilds({ runs: seeds.map((seed) => run("2.3", seed)) }), []);
});

t.test("findings are not compared with a build that has no conclusive run", async (t) => {
  const sample = syntheticCampaign({ startedAt: "2026-11-22T01:00:00.000Z", seeds: 1 });
  const runs = sample.runs.map((one) => (one.bug ? one : { ...one, verdict: "vacuous" as const }));

  t.equal(compareBuilds({ runs: sample.runs })[0]?.findings.length, 1);
  t.same(compareBuilds({ runs })[0]?.findings, []);
});

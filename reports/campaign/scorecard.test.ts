import * as fc from "fast-check";
import t from "tap";
import { formatScorecardMarkdown } from "../exports/markdown-reports.ts";
import { renderScorecardPage } from "../html/scorecard-page.ts";
import {
  compareAblated,
  type Scorecard,
  type ScoredRun,
  scoreBug,
  scoreCorrect,
  wilsonInterval,
} from "./scorecard.ts";

const bug = { id: "M1", subject: "raft-kv", family: "elections", breaks: "x", witness: null };

function trial(
  verdict: ScoredRun["verdict"],
  seconds: number,
  more: Partial<ScoredRun> = {},
): ScoredRun {
  return { seed: 1, workload: "w", verdict, seconds, caughtBy: [], faults: {}, ...more };
}

t.test("the interval agrees with published values, and holds at both ends", async (t) => {
  // Newcombe (1998), table I, method 3.
  const published: [number, number, number, number][] = [
    [81, 263, 0.2553, 0.3662],
    [15, 148, 0.0624, 0.1605],
    [0, 20, 0, 0.1611],
    [1, 29, 0.0061, 0.1718],
  ];
  for (const [hits, runs, low, high] of published) {
    const [from, to] = wilsonInterval(hits, runs);
    t.ok(Math.abs(from - low) < 1e-4 && Math.abs(to - high) < 1e-4, `${hits} of ${runs}`);
  }
  t.same(wilsonInterval(0, 0), [0, 1], "nothing is known of no runs");
  await fc.assert(
    fc.property(fc.nat(500), fc.nat(500), (hits, misses) => {
      const [from, to] = wilsonInterval(hits, hits + misses);
      const share = hits + misses === 0 ? 0.5 : hits / (hits + misses);
      return from >= 0 && to <= 1 && from <= share + 1e-12 && share <= to + 1e-12;
    }),
    { seed: 1 },
  );
});

t.test("catches are counted, timed from the previous catch, and grouped by checker", async (t) => {
  const score = scoreBug(bug, [
    trial("valid", 2),
    trial("invalid", 1, { seed: 2, caughtBy: ["linearizable"], faults: { kill: 3 } }),
    trial("vacuous", 4),
    trial("unknown", 4),
    trial("invalid", 1, { seed: 5, caughtBy: ["linearizable", "liveness"], faults: { kill: 1 } }),
    trial("valid", 9),
  ]);

  t.match(score, { id: "M1", caught: 2, runs: 6, caughtBy: { linearizable: 2, liveness: 1 } });
  t.equal(score.medianSecondsToCatch, 6, "3 s and 9 s");
  t.same(score.cheapest, { seed: 5, workload: "w", faults: { kill: 1 } });
});

t.test("a bug that was never caught has no time to detect", async (t) => {
  const score = scoreBug(bug, [trial("valid", 2)]);
  t.match(score, { caught: 0, rate: 0, medianSecondsToCatch: null, cheapest: null });
});

t.test("an invalid run of the correct build is listed as a false positive", async (t) => {
  const trials = [trial("valid", 1), trial("invalid", 1, { seed: 77 }), trial("unknown", 1)];
  t.same(scoreCorrect([...trials, trial("vacuous", 1)]), {
    runs: 4,
    falseAlarms: 1,
    vacuous: 1,
    unknown: 1,
    alarms: [{ seed: 77, workload: "w" }],
  });
});

t.test("the page and the table show all results and escape markup", async (t) => {
  const card: Scorecard = {
    driver: "sim",
    correct: scoreCorrect([trial("valid", 1)]),
    bugs: [
      scoreBug({ ...bug, breaks: "<script>alert(1)</script>" }, [
        trial("invalid", 2, { seed: 7, caughtBy: ["liveness"], faults: { kill: 2 } }),
        trial("valid", 2),
      ]),
      scoreBug({ ...bug, id: "M2", guided: "needs a chain of leaders" }, [trial("valid", 1)]),
    ],
    caughtBugs: 1,
    totalBugs: 2,
    ablation: [{ without: "kill", lost: ["M1"], undecided: ["M14"] }],
    budgetSeconds: 60,
    measuredAt: "2026-01-02T03:04:05.678Z",
    commit: "abc",
  };
  const page = renderScorecardPage(card);

  t.match(page, "1 of 2 planted bugs detected; no false positives in 1 run of the correct build.");
  t.match(page, "50.0%, between 9.5% and 90.5%");
  t.match(page, "cheapest: w, seed 7, 2 kill");
  t.match(page, "needs a chain of leaders");
  t.match(page, "No longer detected");
  t.match(page, "M14");
  t.notMatch(page, "<script");
  t.match(formatScorecardMarkdown(card), "| M2 (guided) | elections | x | 0 of 1 | – | |");
});

t.test("vacuous runs of the correct build do not rule out false positives", async (t) => {
  const card: Scorecard = {
    driver: "docker",
    correct: scoreCorrect([trial("vacuous", 1)]),
    bugs: [scoreBug(bug, [trial("invalid", 2)])],
    caughtBugs: 1,
    totalBugs: 1,
    budgetSeconds: 60,
    measuredAt: "2026-01-02T03:04:05.678Z",
    commit: "abc",
  };
  t.match(renderScorecardPage(card), /false positives were not tested/);
  t.notMatch(formatScorecardMarkdown(card), "no false positive");
});

t.test("a bug counts as lost without a fault only if the misses are significant", async (t) => {
  const executed = (id: string, caught: number, runs: number) =>
    scoreBug(
      { ...bug, id },
      Array.from({ length: runs }, (_, at) => trial(at < caught ? "invalid" : "valid", 1)),
    );
  const before = [executed("M6", 90, 100), executed("M14", 2, 200), executed("M20", 100, 100)];
  const without = [executed("M6", 0, 10), executed("M14", 0, 200), executed("M20", 1, 1)];

  t.same(compareAblated(before, without), { lost: ["M6"], undecided: ["M14"] });
  t.same(compareAblated(before, [executed("M6", 0, 1)]), { lost: [], undecided: ["M6"] });
});

t.test("an interrupted scorecard is marked as partial", async (t) => {
  const card: Scorecard = {
    driver: "sim",
    correct: scoreCorrect([]),
    bugs: [scoreBug(bug, [trial("invalid", 2)])],
    caughtBugs: 1,
    totalBugs: 52,
    budgetSeconds: 60,
    measuredAt: "2026-01-02T03:04:05.678Z",
    commit: "abc",
  };
  const says = /It covers 1 of 52 bugs/;
  t.match(renderScorecardPage({ ...card, interrupted: true }), says);
  t.match(formatScorecardMarkdown({ ...card, interrupted: true }), says);
  t.notMatch(renderScorecardPage(card), /Interrupted/);
});

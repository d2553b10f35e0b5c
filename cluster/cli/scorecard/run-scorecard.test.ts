import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import type { ScoredRun } from "../../../reports/campaign/scorecard.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { createOutput } from "../terminal/output.ts";
import { chooseEntrants } from "./entrants.ts";
import { runScorecard } from "./run-scorecard.ts";
import { measureAblation, measureBugs, type RunTrials } from "./trials.ts";

// The trials are faked, but the handling of their results and errors is real.

const { entrants, totalBugs } = await chooseEntrants(
  await loadRegistries(),
  ["M6", "M20", "M28"],
  true,
);

function trial(seed: number, verdict: ScoredRun["verdict"]): ScoredRun {
  return { seed, workload: "w", verdict, caughtBy: [], seconds: 1, faults: {} };
}

async function score(
  t: Test,
  runTrials: RunTrials,
  interrupt = new AbortController(),
  hasAblation = false,
) {
  const said: string[] = [];
  const stream = { write: (text: string) => said.push(text) };
  const folder = t.testdir({});
  const code = await runScorecard(
    {
      entrants,
      runTrials,
      budgetSeconds: 1,
      jobs: 1,
      witness: () => null,
      drainSignal: interrupt.signal,
      abortSignal: new AbortController().signal,
    },
    {
      driver: "sim",
      totalBugs,
      hasAblation,
      folder,
      output: createOutput({ json: false, stdout: stream, stderr: stream }),
    },
  );
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const card = JSON.parse(read("scorecard.json"));
  return { code, said: said.join(""), card, page: read("scorecard.html") };
}

/** Fake trials that catch each bug and not the correct build. Optionally, one run ends with an internal error. */
function playing(correct: ScoredRun["verdict"], errorOf: string | null): RunTrials {
  return async ({ bug }, { first }, { onError }) => {
    if (bug === errorOf) onError(first, "DivergenceError: two runs of seed 1 diverge");
    return [trial(first, bug === null ? correct : "invalid")];
  };
}

t.test("a scorecard without false positives or errors exits with 0", async (t) => {
  const { code, card } = await score(t, playing("valid", ""));
  t.equal(code, 0);
  t.match(card, { caughtBugs: 3, totalBugs: 3, correct: { runs: 1, falseAlarms: 0 } });
  t.notHas(card, { interrupted: true });
});

t.test(
  "an internal error exits with 70, is reported with its seed, and hides nothing",
  async (t) => {
    for (const where of ["M6", null]) {
      const { code, said, card } = await score(t, playing("valid", where));
      t.equal(code, 70);
      t.match(said, "seed 1: DivergenceError: two runs of seed 1 diverge");
      t.match(card, { caughtBugs: 3 });
    }
  },
);

t.test("a false positive exits with 1, whatever else went wrong", async (t) => {
  const { code, said } = await score(t, playing("invalid", "M6"));
  t.equal(code, 1);
  t.match(said, "False positive  npx whitewater run w --driver sim --seed 1");
});

t.test("an interrupted scorecard exits with 130, and says that it is partial", async (t) => {
  const interrupt = new AbortController();
  const runTrials: RunTrials = async ({ bug }, seeds, limits) => {
    const trials = await playing("valid", "M28")({ workloads: [], bug }, seeds, limits);
    if (bug === "M28") interrupt.abort();
    return trials;
  };
  const { code, said, card, page } = await score(t, runTrials, interrupt);

  t.equal(code, 130, "before the error of ours");
  const says = /It covers \d of 3 bugs/;
  t.match(said, says);
  t.match(page, says);
  t.match(card, { interrupted: true, correct: { runs: 0 } });
  const executed = card.bugs.map(({ id }: { id: string }) => id);
  t.same(executed, ["M20", "M28"], "nothing was begun after it");
});

t.test("an ablation names the bugs that are not detected without a family of faults", async (t) => {
  const stops = new Set<boolean | undefined>();
  const runTrials: RunTrials = async ({ workloads, bug }, { first }, { stopsWhenCaught }) => {
    if (bug !== null) stops.add(stopsWhenCaught);
    const isKilled = workloads.some(({ search }) => search?.without?.includes("kill") !== true);
    const isCaught = bug !== null && (bug !== "M20" || isKilled);
    const verdict = isCaught ? "invalid" : "valid";
    return Array.from({ length: 20 }, (_, at) => trial(first + at, verdict));
  };
  const { card, said } = await score(t, runTrials, new AbortController(), true);
  const lost = card.ablation.filter((one: { lost: string[] }) => one.lost.length > 0);
  t.same(lost, [{ without: "kill", lost: ["M20"], undecided: [] }]);
  t.match(said, "without kill: no longer detected: M20");
  t.ok(card.ablation.length > 10, "every family of the schedules is left out once");
  t.same([...stops], [undefined, true], "whoever is caught without it needs no more runs");
});

t.test("an ablation runs nothing for a fault family that a system's schedules lack", async (t) => {
  const { entrants } = await chooseEntrants(await loadRegistries(), ["M20", "K1"], true);
  const without = (name: string): boolean =>
    entrants.some(({ faults }) => faults?.includes(name) === false);
  t.ok(without("membership"), "the single server has no members to change");
  const executed: (string | null)[] = [];
  const options = {
    entrants,
    jobs: 1,
    budgetSeconds: 1,
    witness: () => null,
    onBug: () => undefined,
    drainSignal: new AbortController().signal,
    abortSignal: new AbortController().signal,
    onError: () => undefined,
    runTrials: (async ({ bug }) => {
      executed.push(bug);
      return [trial(1, "invalid")];
    }) satisfies RunTrials,
  };
  const scores = await measureBugs(options);
  const before = executed.length;
  const ablations = await measureAblation(options, scores, () => undefined);
  const families = ablations.length;
  t.equal(executed.slice(before).filter((bug) => bug === "M20").length, families);
  t.ok(executed.slice(before).filter((bug) => bug === "K1").length < families);
});

import type { Verdict } from "porcupine-ts";
import { range, runMany } from "../../../run/execute/run-many.ts";
import { type Judgement, judgeTest } from "./judge-test.ts";
import type { TestRun } from "./run-test.ts";

/** The totals of one test over all its seeds. */
export type TestTotals = {
  readonly test: string;
  readonly verdicts: Record<Verdict, number>;
  virtualSeconds: number;
  realSeconds: number;
};

export type TestResult = Judgement & { readonly test: string; readonly seed: number };

type Sweep = {
  readonly tests: readonly string[];
  readonly seeds: { readonly from: number; readonly to: number };
  readonly jobs: number;
  readonly signal: AbortSignal;
  execute(test: string, seed: number): Promise<TestRun>;
  onResult(result: TestResult, run: TestRun): Promise<void>;
};

/** Runs each test with each seed in a new process, so that a failure repeats without the tests before it. */
export async function sweepTests(sweep: Sweep): Promise<TestTotals[]> {
  const { seeds, signal, execute } = sweep;
  const all = sweep.tests.map((test): TestTotals => {
    const verdicts = { valid: 0, invalid: 0, unknown: 0, vacuous: 0 };
    return { test, verdicts, virtualSeconds: 0, realSeconds: 0 };
  });
  function* pairs(): Generator<[TestTotals, number]> {
    for (const seed of range(seeds.from, seeds.to)) {
      for (const totals of all) {
        // A test that cannot run here would use up its time limit with every seed.
        const { valid, invalid, unknown, vacuous } = totals.verdicts;
        if (unknown + vacuous <= valid + invalid) yield [totals, seed];
      }
    }
  }
  await runMany(pairs(), sweep, async ([totals, seed]) => {
    const { test } = totals;
    const startMs = performance.now();
    const run = await execute(test, seed);
    totals.realSeconds += (performance.now() - startMs) / 1000;
    totals.virtualSeconds += run.virtualSeconds;
    let judgement = judgeTest(test, run);
    if (judgement.verdict === "invalid") {
      judgement = verified(judgement, run, await execute(test, seed));
    }
    totals.verdicts[judgement.verdict]++;
    await sweep.onResult({ test, seed, ...judgement }, run);
  }).catch((error) => {
    if (!signal.aborted) throw error;
  });
  return all;
}

function verified({ verdict, sentence }: Judgement, first: TestRun, second: TestRun): Judgement {
  if (first.hash === second.hash) return { verdict, sentence: `${sentence}, and repeats exactly` };
  if (second.ending.kind === "watchdog") {
    return { verdict, sentence: `${sentence}. A second run reached --test-timeout` };
  }
  return {
    verdict: "unknown",
    sentence: `${sentence}, but a second run differed. That is a bug in Whitewater`,
  };
}

// What the `test` command and the library's `runTests` share.
import { join } from "node:path";
import { mergeVerdicts } from "porcupine-ts/internal";
import type { RunResult } from "../../reports/result.ts";
import { durationIn } from "../../workloads/src/yaml/units.ts";
import { pairNameOf } from "../applications/explore/plan/pairs.ts";
import {
  bootsOf,
  readTests,
  type SavedTest,
  testsFolder,
} from "../applications/explore/saved/test-files.ts";
import { type TestVerdict, verdictOf } from "../applications/explore/saved/test-verdicts.ts";
import { InputError, UnknownTrialError } from "../interfaces/errors.ts";
import type { RunOutcome, TestOutcome, TestsOutcome } from "../interfaces/run-outcome.ts";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import { readExploreFlags } from "./read-notes.ts";
import type { RunFlags } from "./single-run.ts";

export type TestFlags = Omit<RunFlags, "duration" | "trials" | "baselineFile"> & {
  readonly budget?: string | undefined;
  readonly baseline?: string | undefined;
  readonly signal?: AbortSignal | undefined;
};

type Explore = (
  system: string,
  flags: RunFlags,
) => Promise<{ readonly result: RunResult; readonly outcome: RunOutcome }>;

/** Runs the tests in as few explorations as possible. After an interruption, it returns the results so far, if there are any. */
export async function runSavedTests(
  paths: readonly string[],
  { budget, baseline, out, signal, ...flags }: TestFlags,
  explore: Explore,
): Promise<TestsOutcome> {
  const boots = bootsOf(readTests(paths.length > 0 ? paths : [testsFolder]));
  const [tests, runs] = [[] as TestOutcome[], [] as RunOutcome[]];
  const leftMs = new Map<string, number>();
  for (const [at, own] of boots.entries()) {
    const [{ system, variant, seed }] = own;
    const only = [...new Set(own.map((test) => test.only))];
    const trials = {
      ...(await readExploreFlags({ only, baseline })).trials,
      saved: Object.fromEntries(own.map((test) => [pairNameOf(test.only), test.seed])),
      fields: fieldsOf(own),
    };
    const folder = out !== undefined && { out: boots[1] ? join(out, String(at + 1)) : out };
    const [left, startMs] = [leftMs.get(system), performance.now()];
    const duration = left === undefined ? budget : `${Math.ceil(left)}ms`;
    const settings = { ...flags, ...folder, ...(variant && { variant }), seed, duration, trials };
    const isOver = (signal?.aborted && at > 0) || (left !== undefined && left <= 0);
    const run = isOver
      ? undefined
      : await explore(system, { ...settings, baselineFile: baseline }).catch((error) =>
          signal?.aborted && at > 0 ? undefined : Promise.reject(withTestFile(error, own)),
        );
    const hadMs = left ?? durationIn(budget);
    // The boots count too, because hundreds of tests may each need one.
    if (typeof hadMs === "number") leftMs.set(system, hadMs - (performance.now() - startMs));
    if (run) runs.push(run.outcome);
    const report = run?.outcome.report ?? null;
    for (const { name, file, only } of own) {
      const { verdict, summary } = run ? verdictOf(only, run.result) : unstarted(signal);
      tests.push({ name, file, verdict, summary: hideSecrets(summary), report });
    }
  }
  return { verdict: mergeVerdicts([...tests, ...runs].map(({ verdict }) => verdict)), tests, runs };
}

function unstarted(signal: AbortSignal | undefined): TestVerdict {
  return signal?.aborted
    ? { verdict: "unknown", summary: "not tested, because the run was interrupted" }
    : { verdict: "vacuous", summary: "not tested, because the budget ended first" };
}

function fieldsOf(tests: readonly SavedTest[]): Record<string, string[]> {
  const fields: Record<string, string[]> = {};
  for (const { only, field = [] } of tests)
    fields[pairNameOf(only)] = (fields[pairNameOf(only)] ?? []).concat(field);
  return fields;
}

/** Planning knows the entry of `only`, but not its file. */
function withTestFile(error: unknown, tests: readonly SavedTest[]): unknown {
  if (!(error instanceof UnknownTrialError)) return error;
  const test = tests.find(({ only }) => only === error.entry);
  return test ? new InputError(`${test.file}: ${error.message}`) : error;
}

// What the `test` command and the library's `runTests` share.
import { join } from "node:path";
import { mergeVerdicts } from "porcupine-ts";
import type { RunResult } from "../../reports/result.ts";
import { pairNameOf } from "../explore/plan/pairs.ts";
import { bootsOf, readTests, type SavedTest, testsFolder } from "../explore/saved/test-files.ts";
import { verdictOf } from "../explore/saved/test-verdicts.ts";
import { ClusterError, InputError } from "../interfaces/errors.ts";
import type { RunOutcome, TestOutcome, TestsOutcome } from "../interfaces/run-outcome.ts";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import { readTrials } from "./read-notes.ts";
import type { RunFlags } from "./single-run.ts";

export type TestFlags = Omit<RunFlags, "duration" | "trials" | "baselineFile"> & {
  readonly budget?: string | undefined;
  readonly baseline?: string | undefined;
};

type Explore = (
  system: string,
  flags: RunFlags,
) => Promise<{ readonly result: RunResult; readonly outcome: RunOutcome }>;

/** Runs the tests of each system file in one exploration. */
export async function runSavedTests(
  paths: readonly string[],
  { budget: duration, baseline, out, ...flags }: TestFlags,
  explore: Explore,
): Promise<TestsOutcome> {
  const boots = bootsOf(readTests(paths.length > 0 ? paths : [testsFolder]));
  const [tests, runs] = [[] as TestOutcome[], [] as RunOutcome[]];
  for (const [at, own] of boots.entries()) {
    const [{ system, variant, seed }] = own;
    const trials = {
      ...(await readTrials({ only: [...new Set(own.map(({ only }) => only))], baseline })),
      saved: Object.fromEntries(own.map((test) => [pairNameOf(test.only), test.seed])),
      fields: fieldsOf(own),
    };
    const folder = out !== undefined && { out: boots[1] ? join(out, String(at + 1)) : out };
    const settings = { ...flags, ...folder, ...(variant && { variant }), seed, duration, trials };
    const { result, outcome } = await explore(system, {
      ...settings,
      baselineFile: baseline,
    }).catch((error) => Promise.reject(withTestFile(error, own)));
    runs.push(outcome);
    for (const { name, file, only } of own) {
      const { verdict, summary } = verdictOf(only, result);
      tests.push({ name, file, verdict, summary: hideSecrets(summary), report: outcome.report });
    }
    if (result.interrupted && boots[at + 1])
      throw new ClusterError("E_INTERRUPTED", "interrupted before the last test");
  }
  return { verdict: mergeVerdicts([...tests, ...runs].map(({ verdict }) => verdict)), tests, runs };
}

function fieldsOf(tests: readonly SavedTest[]): Record<string, string[]> {
  const fields: Record<string, string[]> = {};
  for (const { only, field = [] } of tests)
    fields[pairNameOf(only)] = (fields[pairNameOf(only)] ?? []).concat(field);
  return fields;
}

/** Planning knows the entry of `only`, but not its file. */
function withTestFile(error: unknown, tests: readonly SavedTest[]): unknown {
  if (!(error instanceof InputError)) return error;
  const test = tests.find(({ only }) => error.message.includes(`got ${only}`));
  return test ? new InputError(`${test.file}: ${error.message}`) : error;
}

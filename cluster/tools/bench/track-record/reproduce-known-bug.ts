import { wilsonInterval } from "../../../../reports/campaign/scorecard.ts";
import { exitCodes, worstExitCode } from "../../../cli/terminal/exit-code.ts";
import { range, runMany } from "../../../run/execute/run-many.ts";
import type { KnownBug } from "./known-bugs.ts";

/** How one run ended: its exit code, and the line that gives the reason. */
export type RunEnd = { readonly code: number; readonly line: string };

type RunCounts = {
  readonly valid: number;
  readonly invalid: number;
  /** Runs that were `unknown` or `vacuous`, or had an environment failure. They are no evidence either way. */
  readonly undecided: number;
  /** Why the bug cannot run here, such as a store that does not boot; null if it can. */
  readonly problem: string | null;
};

export type KnownBugScore = {
  readonly name: string;
  readonly bug: RunCounts;
  /** Null if the bug's runs include their controls. */
  readonly control: RunCounts | null;
};

/** Without a fixed number of runs, a workload has this many attempts to show its expected result. */
const triesMax = 5;

/**
 * Runs a known bug and its control `runs` times each, with seeds from 1. If `runs` is null, runs until the bug is found and
 * the control is `valid`. Skips the control if the store cannot run.
 */
export async function reproduceKnownBug(
  { name, control }: KnownBug,
  runs: number | null,
  execute: (workload: string, seed: number) => Promise<RunEnd>,
): Promise<KnownBugScore> {
  const bug = await executeRuns("invalid", (seed) => execute(name, seed), runs);
  if (control === null) return { name, bug, control };
  if (bug.problem !== null) return { name, bug, control: bug };
  return { name, bug, control: await executeRuns("valid", (seed) => execute(control, seed), runs) };
}

async function executeRuns(
  expected: "valid" | "invalid",
  execute: (seed: number) => Promise<RunEnd>,
  runs: number | null,
): Promise<RunCounts> {
  const counts = { valid: 0, invalid: 0, undecided: 0, problem: null as string | null };
  const until = () => counts.problem !== null || (runs === null && counts[expected] > 0);
  await runMany(range(1, runs ?? triesMax), { until }, async (seed) => {
    const { code, line } = await execute(seed);
    // After the first seed the store is known to run, so a failure is transient.
    if (code > exitCodes.vacuous && seed === 1) counts.problem = line;
    else if (code === exitCodes.valid) counts.valid += 1;
    else if (code === exitCodes.invalid) counts.invalid += 1;
    else counts.undecided += 1;
  });
  return counts;
}

/** One line for each bug, in columns. */
export function formatScores(scores: readonly KnownBugScore[]): string {
  const rows = scores.map(({ name, bug, control }) =>
    bug.problem === null
      ? [name, foundInWords(bug), `control: ${control ? quietInWords(control) : "built in"}`]
      : [name, "not run", bug.problem],
  );
  const widthOf = (column: number): number =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows
    .map(([name = "", found = "", rest]) =>
      [name.padEnd(widthOf(0)), found.padEnd(widthOf(1)), rest].join("   "),
    )
    .join("\n");
}

function foundInWords({ valid, invalid, undecided }: RunCounts): string {
  const decided = valid + invalid;
  const [low, high] = wilsonInterval(invalid, decided).map((share) => Math.round(share * 100));
  const rate = `${invalid} of ${decided} runs (95% CI: ${low} to ${high}%)`;
  return `${invalid > 0 ? "found" : "not found"} in ${rate}${apart(undecided)}`;
}

function quietInWords({ valid, invalid, undecided, problem }: RunCounts): string {
  return problem ?? `${valid} of ${valid + invalid} valid${apart(undecided)}`;
}

function apart(undecided: number): string {
  return undecided === 0 ? "" : `, ${undecided} undecided`;
}

/**
 * 0: every bug was found, and every control passed. 1: a bug was not found, or a control was `invalid`. 69: a store cannot run
 * here. 3: no run of some bug or control was conclusive.
 */
export function exitCodeOf(scores: readonly KnownBugScore[]): number {
  const codes = scores.flatMap(({ bug, control }) => {
    if (bug.problem !== null || (control && control.problem !== null))
      return [exitCodes.environment];
    const isFalseAlarm = control !== null && control.invalid > 0;
    if (isFalseAlarm || (bug.invalid === 0 && bug.valid > 0)) return [exitCodes.invalid];
    const isControlled = control === null || control.valid > 0;
    return [bug.invalid > 0 && isControlled ? exitCodes.valid : exitCodes.vacuous];
  });
  return worstExitCode(codes);
}

import type { Verdict } from "porcupine-ts";
import { verdictsWorstFirst } from "porcupine-ts/internal";
import { firstFew } from "../../../../reports/campaign/unreached-events.ts";
import { runOutcome } from "../../../../reports/outcome.ts";
import { type Row, verbatimRow } from "../../../../reports/summary/blocks.ts";
import { formatCount, plural } from "../../../../reports/wording/describe.ts";
import { excerptOf } from "../../../simulation/labs/seeds/judge-test.ts";
import type { TestResult, TestTotals } from "../../../simulation/labs/seeds/sweep-tests.ts";
import { exitCodes } from "../../terminal/exit-code.ts";
import { verdictRow } from "../../terminal/layout.ts";
import { type Output, visible, visiblePath } from "../../terminal/output.ts";

/** A run that did not pass, with the path of its output and the command that repeats it. */
export type Failure = TestResult & { readonly output: string; readonly repeat: string };

type Summary = {
  readonly lab: string;
  readonly seeds: number;
  readonly tests: readonly TestTotals[];
  readonly failures: readonly Failure[];
  readonly interrupted: boolean;
};

const words = { invalid: "failed", unknown: "undecided", vacuous: "skipped", valid: "passed" };
const seedsShownMax = 10;

export function printFailure(output: Output, failure: Failure, text: string): void {
  const { verdict, seed, test, sentence } = failure;
  output.rows([
    { mark: verdict, label: `seed ${seed}`, text: `${test} ${sentence}.` },
    ...excerptOf(text).map((line) => verbatimRow("", `| ${visible(line)}`)),
    verbatimRow("Output", visiblePath(failure.output)),
    verbatimRow("Reproduce", failure.repeat),
  ]);
  output.say("");
}

/** Returns the exit code. */
export function printSummary(output: Output, summary: Summary): number {
  const { tests, interrupted } = summary;
  const verdict = verdictOf(tests);
  const code = exitCodes[runOutcome({ verdict, interrupted, environment: [] })];
  const total = `${plural(tests.length, "test")} with ${plural(summary.seeds, "seed")}: ${countsOf(tests, summary.seeds)}`;
  if (output.isTerse) output.verdict(verdict, total);
  output.rows(tests.map((totals) => rowOf(totals, summary)));
  output.say("");
  output.rows([
    verdictRow(verdict, code),
    { label: "Runs", text: total },
    { label: "Not checked", text: "data races; use go test -race" },
  ]);
  output.json({ verdict, ...summary });
  return code;
}

function rowOf(totals: TestTotals, { failures, seeds }: Summary): Row {
  const { test, virtualSeconds, realSeconds } = totals;
  const failed = failures.filter((one) => one.test === test).map(({ seed }) => seed);
  const time = `${virtualSeconds.toFixed(1)} s simulated in ${realSeconds.toFixed(1)} s`;
  const parts = [countsOf([totals], seeds), time];
  if (failed.length > 0) {
    parts.push(`see seed${failed.length > 1 ? "s" : ""} ${firstFew(failed, seedsShownMax)}`);
  }
  return { mark: verdictOf([totals]), label: test, text: parts.join(" · ") };
}

/** A test that never ran is `unknown`. */
function verdictOf(tests: readonly TestTotals[]): Verdict {
  const each = tests.map(
    ({ verdicts }) => verdictsWorstFirst.find((one) => verdicts[one]) ?? "unknown",
  );
  return verdictsWorstFirst.find((one) => each.includes(one)) ?? "unknown";
}

function countsOf(tests: readonly TestTotals[], seeds: number): string {
  const parts: string[] = [];
  let left = tests.length * seeds;
  for (const verdict of verdictsWorstFirst) {
    const count = tests.reduce((sum, { verdicts }) => sum + verdicts[verdict], 0);
    if (count > 0) parts.push(`${formatCount(count)} ${words[verdict]}`);
    left -= count;
  }
  if (left > 0) parts.push(`${formatCount(left)} not run`);
  return parts.join(", ");
}

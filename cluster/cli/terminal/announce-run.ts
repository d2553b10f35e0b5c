import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { lastWords } from "../../../reports/explanation/nodes/last-words.ts";
import { suiteOfRun } from "../../../reports/exports/suite.ts";
import type { RunResult } from "../../../reports/result.ts";
import { exercisedLines } from "../../../reports/wording/exercised.ts";
import type { RunRequest } from "../../run/run-request.ts";
import type { RunOutcome } from "../run-outcome.ts";
import { tellGitHub } from "./github.ts";
import { type Output, visible, visiblePath } from "./output.ts";

/** Prints the summary of a finished run. */
export function announceRun(
  output: Output,
  request: RunRequest,
  result: RunResult,
  outcome: RunOutcome,
): void {
  for (const problem of result.environment) output.warn(`environment: ${problem}`);
  output.verdict(result.verdict, result.sentence);
  for (const line of lastWords(result.checks)[0]?.lines ?? []) output.say(`  ${visible(line)}`);
  // A run with a finding needs no advice on how to find more.
  if (result.vacuous.length > 0 && result.verdict !== "invalid") {
    for (const reason of result.vacuous) output.say(`  vacuous: ${reason}`);
    const file = visiblePath(join(request.runDir, "workload.yaml"));
    output.say(`  to change a key of the workload, edit ${file} and run that file`);
  }
  for (const { checker, verdict, summary } of result.checks) {
    output.say(`  ${checker}: ${verdict}, ${visible(summary)}`);
  }
  for (const [label, text] of exercisedLines(result)) {
    output.say(`  ${label.toLowerCase()}: ${visible(text)}`);
  }
  // If there is no report, `environment` gives the reason.
  if (outcome.report !== null) output.say(`report  ${visiblePath(outcome.report)}`);
  output.say(`repeat  ${result.repeat}`);
  output.json(outcome);
  const summary = join(request.runDir, "report.md");
  tellGitHub(suiteOfRun(result), existsSync(summary) ? readFileSync(summary, "utf8") : "", output);
}

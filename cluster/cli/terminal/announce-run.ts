import { join } from "node:path";
import { symptomsOf } from "../../../reports/campaign/files/digest.ts";
import { claimsOf } from "../../../reports/claims/claims-of.ts";
import { type ClaimLine, wordClaims } from "../../../reports/claims/word-claims.ts";
import { endOf, fromNode } from "../../../reports/explanation/anomaly-analysis.ts";
import { headlineOf } from "../../../reports/explanation/anomaly-classes.ts";
import type { Focus } from "../../../reports/explanation/anomaly-view.ts";
import { callLines, type TrialDiff } from "../../../reports/explanation/by-checker/trial-diff.ts";
import {
  isOfTrials,
  testedShare,
  trialFindings,
  undecidedFile,
  undecidedLines,
  untestedTrials,
} from "../../../reports/explanation/by-checker/trial-view.ts";
import { describeCounts } from "../../../reports/explanation/class-counts.ts";
import type { Side } from "../../../reports/explanation/core/comparison.ts";
import { lastWords } from "../../../reports/explanation/nodes/last-output.ts";
import {
  aboutLoggedError,
  type LoggedError,
} from "../../../reports/explanation/nodes/logged-error.ts";
import { isOfExits } from "../../../reports/explanation/nodes/node-checks.ts";
import { worstCheck } from "../../../reports/explanation/ranking.ts";
import { describeEmptied } from "../../../reports/explanation/run-sentence.ts";
import { keysClause, totalsAside } from "../../../reports/explanation/totals.ts";
import { projectRoot } from "../../../reports/html/project-root.ts";
import type { CheckerResult, RunResult } from "../../../reports/result.ts";
import { readDiagnosis } from "../../../reports/store/diagnosis.ts";
import { readFocuses, writtenPage } from "../../../reports/store/run-folder.ts";
import {
  asSentence,
  formatMoment,
  plural,
  printable,
  truncated,
} from "../../../reports/wording/describe.ts";
import { describeBottleneck, describeOverload } from "../../../reports/wording/exercised.ts";
import { nextSteps } from "../../../reports/wording/next-steps.ts";
import { overloadFirst } from "../../../reports/wording/overload.ts";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import type { SuspectView } from "../../../reports/wording/suspect.ts";
import { uncheckedAside, uncheckedReason } from "../../../reports/wording/unchecked.ts";
import { withVariantName } from "../../../reports/wording/variant.ts";
import { findSavedLogs } from "../../run/lifecycle/saved/saved-logs.ts";
import { notesFile } from "../read-notes.ts";
import { type Row, verbatimRow } from "./layout.ts";
import { printNextSteps } from "./next-steps.ts";
import { type Output, visiblePath } from "./output.ts";
import { printTrialResults } from "./trial-results.ts";

/** The report shows the rest of a larger anomaly. */
export const operationsShownMax = 3;

/** Prints a finished run: its claims, its first anomaly, the totals, which start with the `verdict` row, and the next steps. */
export async function announceRun(
  output: Output,
  runDir: string,
  result: RunResult,
  verdict: Row,
): Promise<void> {
  if (output.isTerse)
    return output.verdict(result.verdict, result.sentence + uncheckedAside(result));
  const { workload, subject, bug, nodes, driver, seed, checks } = result;
  const system =
    bug === null ? withVariantName(subject, result.variant) : `${subject} with planted bug ${bug}`;
  const services = result.exercised?.application?.services;
  const size = services ? plural(services.length, "service") : plural(nodes.length, "node");
  output.paragraph(`${workload} · ${system} · ${size} · ${driver} driver · seed ${seed}`);
  for (const text of overloadFirst(result)) output.paragraph(`\n${text}`, "  ");
  // After a disk error the files may be incomplete, and that must not hide the verdict.
  const focus = await firstAnomaly(runDir, result).catch(() => undefined);
  const { lines, tally, excluded } = wordClaims(claimsOf(result));
  output.say("");
  const claimRows = lines.map((line) => claimRow(line, checks, focus));
  output.rows(claimRows);
  if (focus !== undefined) printAnomaly(output, focus, checks);
  else if (result.verdict === "invalid") output.paragraph(`\n${result.sentence}`, "  ");
  for (const text of focus ? describeEmptied(result) : []) output.paragraph(`\n${text}`, "  ");
  const diagnosis = await readDiagnosis(runDir, result);
  printTrialResults(output, result, diagnosis);
  printTrials(output, runDir, result);
  for (const { node, lines } of lastWords(checks).slice(0, 1)) {
    output.say([`\n  Last log lines of ${node}`, ...lines].join("\n    "));
  }
  const crashes = symptomsOf(result).flatMap((one) => (isOfExits(one) && one.rule) || []);
  if (crashes.length > 1)
    output.say(["\n  Distinct crashes", ...crashes.map(printable)].join("\n    "));
  const settings = visiblePath(join(runDir, "workload.yaml"));
  const held = result.verdict === "invalid" ? "" : `: ${tally}`;
  const share = testedShare(checks);
  const unchecked = uncheckedReason(result, claimRows);
  const [page, logs] = [writtenPage(runDir), findSavedLogs(runDir)];
  output.say("");
  output.rows([
    {
      ...verdict,
      text: verdict.text + held + (share ? `; ${share}` : "") + uncheckedAside(result),
    },
    ...(unchecked === "" ? [] : [{ label: "Unchecked", text: unchecked }]),
    ...(excluded === null ? [] : [{ label: "Excluded", text: excluded }]),
    ...[...describeBottleneck(result), ...describeOverload(result)].map(([label, text]) => ({
      label,
      text,
    })),
    ...(result.verdict === "vacuous" && !checks.some(isOfTrials)
      ? [{ label: "Settings", text: `edit \`${settings}\` and run that file` }]
      : []),
    ...(logs === null ? [] : [verbatimRow("Logs", visiblePath(logs))]),
    // If there is no report, `environment` gives the reason.
    ...(page === null ? [] : [verbatimRow("Report", visiblePath(page))]),
    verbatimRow("Reproduce", printable(result.repeat)),
  ]);
  if (diagnosis === null) return;
  const found = [diagnosis.rate, diagnosis.shrunk].filter((sentence) => sentence !== null);
  if (found.length > 0) output.paragraph(`\n${found.join("\n")}`, "  ");
  printNextSteps(output, nextSteps(diagnosis));
}

async function firstAnomaly(runDir: string, result: RunResult): Promise<Focus | undefined> {
  if (result.verdict !== "invalid") return undefined;
  return (await readFocuses(runDir, result))[0];
}

/** The summary of a transaction check stays, because it lists the isolation levels that still hold. */
function claimRow(
  { status, label, text }: ClaimLine,
  checks: readonly CheckerResult[],
  focus?: Focus,
): Row {
  const isExplained =
    status === "violated" &&
    focus?.checker === label &&
    worstCheck(checks)?.anomalies[0]?.isolation === undefined;
  const shown = isExplained ? headlineOf(focus.title, focus.key, undefined, focus.shards) : text;
  return { mark: status === "optional" ? status : verdictsByStatus[status], label, text: shown };
}

const verdictsByStatus = {
  held: "valid",
  violated: "invalid",
  undecided: "unknown",
  untested: "vacuous",
} as const;

/** `Stale read on k2 (12 cases; anomalies were found on 5 keys)`. `check` is the one of `checks` that found the anomaly. */
export function anomalyHeading(
  headline: string,
  [check, checks]: Parameters<typeof describeCounts>,
  shards?: readonly string[],
): string {
  const { extent, others } = describeCounts(check, checks);
  const totals = [extent, others, keysClause(checks)].filter((total) => total !== "");
  return headline + totalsAside(totals.join("; "), shards);
}

function printAnomaly(output: Output, focus: Focus, checks: readonly CheckerResult[]): void {
  const { title, key, shards, comparison, rule } = focus;
  const named = focus.operations.filter(({ part }) => part !== "context");
  const pair = named.filter(({ index }) => index === focus.operation || index === focus.rival);
  const shown = named.length <= operationsShownMax ? named : pair;
  output.say("");
  output.paragraph(
    anomalyHeading(
      headlineOf(title, key, focus.after, shards),
      [worstCheck(checks), checks],
      shards,
    ),
    "  ",
  );
  output.rows(
    shown.map((one) => {
      const name = one.f === "txn" ? `  T${one.index}` : "";
      const label = `  ${formatMoment(endOf(one), 3)}  client ${one.process}${name}`;
      return { label, text: `${one.asked} → ${one.answered}${fromNode(one)}` };
    }),
  );
  const lines = explanationOf(focus);
  const certainty = rule?.certainty === "proven" ? "Violated" : "Likely violated";
  if (comparison !== null && rule !== null) lines.push(`${certainty} rule: ${rule.text}.`);
  if (focus.caveat) lines.push(focus.caveat);
  for (const line of lines.filter(Boolean)) output.paragraph(line, "    ");
  if (focus.diff) printCalls(output, focus.diff);
  if (focus.details !== null) output.say(`    Details: ${truncated(focus.details, 500)}`);
  if (focus.logged !== null) output.say(["", ...logExcerpt(focus.logged)].join("\n    "));
  if (focus.suspect !== undefined) printSuspect(output, focus.suspect);
}

function printCalls(output: Output, { calls, pattern, schedule, fix }: TrialDiff): void {
  if (calls[0]) output.say(["", ...callLines(calls)].join("\n    "));
  if (fix[0]) output.say("");
  for (const { label, text } of fix) output.paragraph(`${label}: ${text}`, "    ");
  if (pattern) output.say(`    Remedies: ${join(projectRoot(), pattern.page)}`);
  if (schedule) output.say(`\n    In a schedule: ${schedule}`);
}

/** What follows the results of an exploration. */
function printTrials(output: Output, runDir: string, result: RunResult): void {
  const { length } = undecidedLines(result);
  const file = shellWord(visiblePath(join(runDir, undecidedFile)));
  if (length > 1)
    output.say(`  To accept all ${length} undecided results: cat ${file} >> ${notesFile}`);
  const [worst] = trialFindings(result.checks);
  // Without a finding, the claims say what was not tested.
  const untested = worst ? untestedTrials(result.checks) : [];
  if (untested.length > 0) output.say("\n  Not tested");
  for (const line of untested) output.paragraph(printable(line), "    ");
}

/** The sentence repeats the operations, so it is only for anomalies that a comparison cannot show. */
function explanationOf({ comparison, sentence, cause = "", notes, diff }: Focus): string[] {
  if (diff) return [sentence, diff.caption];
  if (comparison === null) return [sentence];
  const worded = ({ title, pieces, by }: Side): string =>
    `${title}${notes ? ":" : ""} ${pieces.map(({ text }) => text).join(" ")} (${by}).`;
  const { expected, observed } = comparison;
  // The operations show the observed value, unless it comes from a lookup.
  if (notes === undefined) return [worded(expected), asSentence(cause)];
  return [worded(observed), worded(expected), ...notes];
}

/** The report shows more calls and errors. */
function printSuspect(output: Output, { title, reason, calls, errors, next }: SuspectView): void {
  output.say(`\n  ${title}`);
  output.paragraph(reason, "    ");
  for (const { text, fault, logs } of calls.slice(0, 1))
    output.say([`    For example, at ${text}`, fault, ...logs].join("\n      "));
  if (errors.lines.length > 0)
    output.say([`    ${errors.title}`, ...errors.lines.slice(0, 3)].join("\n      "));
  if (next) output.say(`    ${next.title}:\n      ${next.command}`);
}

/** The report shows more lines. */
export function logExcerpt(logged: LoggedError): string[] {
  const lines = logged.lines.slice(0, 8).map((line) => line.replaceAll("\t", "  "));
  return [aboutLoggedError(logged), ...lines.map((line) => `  ${printable(line)}`)];
}

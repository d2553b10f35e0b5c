import type { Anomaly, Op } from "porcupine-ts";
import { groupBy } from "../../../../reports/group-by.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { firstFew, plural, printable, truncated } from "../../../../reports/wording/describe.ts";
import {
  type CommandRecord,
  type DrainLine,
  runLines,
} from "../../../../workloads/src/clients/run-lines.ts";
import { durationText } from "../../../interfaces/timeouts.ts";

// Checks an application's `drained` commands and invariants, each of which must print an expected output. They run in a drain:
// the wait for background work after the warm-up and after the last fault. The history line `drain` has their output.

const shownCharsMax = 240;

export function holds({ output, expect }: CommandRecord): boolean {
  return output === expect;
}

export function describeCommand({
  node,
  place,
  expect,
  output = "",
  error,
}: CommandRecord): string {
  if (error !== undefined)
    return printable(`${place}: the command in ${node} ${truncated(error, 2 * shownCharsMax)}`);
  const rowsOf = (text: string) => truncated(text, shownCharsMax).split(/\r?\n/);
  const quoted = (text: string): string =>
    text === "" ? "nothing" : firstFew(rowsOf(text).map((row) => `"${printable(row)}"`));
  // The history keeps only the start of a long output, and marks the cut.
  const count = `${output.endsWith("…") ? "at least " : ""}${plural(output.split("\n").length, "line")}`;
  const size = quoted(output).includes("…") && output.includes("\n") ? `${count}: ` : "";
  return `${node} printed ${size}${quoted(output)}${output === expect ? "" : ` (expected ${quoted(expect)})`}`;
}

/** One result for `drained`, and one for each invariant. `stage` is the drain that decides. */
export function checkCommands(ops: readonly Op[], stage: DrainLine["stage"]): CheckerResult[] {
  const op = runLines.named(ops, "drain").at(-1);
  if (op === undefined) return [];
  const { drained = [], invariants = [] } = op.value;
  const line = { ...op.value, drained, invariants };
  return groupBy([...line.drained, ...line.invariants], ({ name }) => name).map((records) => ({
    checker: records[0].name,
    anomalies: [],
    tookMs: 0,
    stats: { stage },
    ...(line.stage === stage
      ? judge(records, line, op.time)
      : { verdict: "unknown", summary: "the run ended before this check" }),
  }));
}

type Judgment = Pick<CheckerResult, "verdict" | "summary"> & Partial<CheckerResult>;

function judge(records: readonly CommandRecord[], line: DrainLine, time: number): Judgment {
  const { stage, outcome, excuse = "it was still making progress. Raise the limit" } = line;
  const wrong = records.find((one) => one.error === undefined && !holds(one));
  const broken = records.find((one) => one.error !== undefined);
  if (broken?.error !== undefined && (wrong === undefined || outcome === "progressing")) {
    const error = stage === "warm-up" && broken.hasExited ? "input" : "environment";
    return { verdict: "unknown", summary: describeCommand(broken), stats: { stage, error } };
  }
  if (wrong === undefined)
    return { verdict: "valid", summary: records.map(describeCommand).join(", ") };
  const seen = describeCommand(wrong);
  const late = `did not drain within \`timeouts.drain\` (${durationText(line.limitMs)})`;
  if (outcome === "progressing")
    return { verdict: "unknown", summary: `${seen}. The system ${late}, but ${excuse}` };
  const isDrained = line.drained.includes(wrong);
  const hasWaited = line.drained.length > 0 || stage === "end";
  const advice = hasWaited ? "" : ". If background work may still be running, add `drained`";
  const reason = isDrained
    ? `the system ${late}, and showed no more progress: ${seen}. If your queue's redelivery timeout is longer than that limit, raise the limit`
    : `"${printable(wrong.name)}" does not hold: ${seen}${advice}`;
  const anomaly: Anomaly = {
    kind: "custom",
    class: isDrained ? "not-drained" : "failed-invariant",
    time,
    nodes: [wrong.node],
    related: [],
    expected: wrong.expect || "no output",
    observed: wrong.output || "no output",
    reason,
  };
  return { verdict: "invalid", summary: reason, anomalies: [anomaly] };
}

/** The messages of the commands that failed. One that already exits with an error in the warm-up is bad `input`. */
export function commandErrors(
  checks: readonly CheckerResult[],
  kind: "input" | "environment",
): string[] {
  return checks.filter(({ stats }) => stats?.["error"] === kind).map(({ summary }) => summary);
}

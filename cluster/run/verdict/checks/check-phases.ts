import type { Anomaly, Op } from "porcupine-ts";
import { isServed } from "porcupine-ts/internal";
import type { CheckerResult } from "../../../../reports/result.ts";
import { firstFew, formatMoment, printable } from "../../../../reports/wording/describe.ts";
import {
  type RunValues,
  runLines,
  type ServedLine,
} from "../../../../workloads/src/clients/run-lines.ts";
import { durationText } from "../../../interfaces/timeouts.ts";
import type { RunEvidence } from "../run-evidence.ts";
import { checkCommands } from "./check-commands.ts";
import { checkEffects } from "./check-effects.ts";
import { checkSuite } from "./check-suite.ts";
import { lockoutIn } from "./lockouts.ts";

// Checks what a run recorded before its first fault and after its last heal. It has nothing to do with a workload's `phases`.

export function warmUpIn(
  ops: readonly Op[],
): (RunValues["warm-up"] & { time: number }) | undefined {
  const [line] = runLines.named(ops, "warm-up");
  return line && { ...line.value, time: line.time };
}

export function endedInWarmUp({ load }: RunEvidence): boolean {
  return warmUpIn(load.ops)?.hasPassed === false;
}

/** Whether a result counts although only the warm-up has run. The other checks still lack their evidence. */
export function isOfWarmUp({ verdict, stats }: CheckerResult): boolean {
  return verdict === "invalid" || stats?.["stage"] === "warm-up";
}

/** The results of the recovery of each entry node, and of an application's warm-up and commands. They need only the history. */
export function checkPhases(ops: readonly Op[]): CheckerResult[] {
  const warmUp = warmUpIn(ops);
  if (warmUp === undefined) return checkRecovered(ops);
  if (warmUp.hasPassed)
    return [
      ...checkRecovered(ops),
      ...checkSuite(ops, "end"),
      ...checkCommands(ops, "end"),
      ...checkEffects(ops, "end"),
    ];
  const summary =
    warmUp.unserved.length === 0
      ? "the run ended before the first fault. If a check failed, either it is wrong or the bug needs no fault"
      : `even without faults, ${describeUnserved(warmUp)}. Check the requests with \`whitewater try\``;
  const stats = { stage: "warm-up" };
  return [
    ...checkSuite(ops, "warm-up"),
    ...checkCommands(ops, "warm-up"),
    ...checkEffects(ops, "warm-up"),
    { checker: "warm-up", verdict: "vacuous", summary, anomalies: [], stats, tookMs: 0 },
  ];
}

function checkRecovered(ops: readonly Op[]): CheckerResult[] {
  const [line] = runLines.named(ops, "recovered");
  if (line === undefined) return [];
  const { unserved, withinMs } = line.value;
  const { time } = line;
  const result = { checker: "operations", anomalies: [], stats: { withinMs, unserved }, tookMs: 0 };
  const expected = line.value.isOfReads
    ? "each member responded to reads as before, after the last fault"
    : "each entry node served its operations again after the last fault";
  if (unserved[0] === undefined) return [{ ...result, verdict: "valid", summary: expected }];
  const { f, node } = unserved[0];
  const ends = ops.filter(
    (op) => op.f === f && op.type !== "invoke" && (op.node ?? node) === node && op.time <= time,
  );
  const since = ends[ends.findLastIndex(isServed) + 1]?.time ?? time - withinMs * 1e6;
  const excuse = line.value.excuse ?? lockoutIn(ops.slice(0, line.index), line.value);
  const summary = `${f} has failed since ${formatMoment(since)}: after the last fault, ${describeUnserved({ ...line.value, excuse })}`;
  if (excuse !== undefined) return [{ ...result, verdict: "unknown", summary }];
  const nodes = [...new Set(unserved.map((one) => one.node))];
  const anomaly: Anomaly = {
    kind: "stuck",
    class: "no-recovery",
    since,
    time,
    nodes,
    related: [],
    reason: summary,
    detail: { kind: "late" },
  };
  return [{ ...result, verdict: "invalid", summary, anomalies: [anomaly] }];
}

function describeUnserved({ unserved, withinMs, excuse }: ServedLine): string {
  const names = firstFew(unserved.map(({ f, node }) => `${f} at ${node}`));
  const error = unserved.find((one) => one.error)?.error;
  const why = error
    ? `The last error was "${printable(error)}"`
    : "No operation provided the values in `from`";
  return `the system did not serve ${names} within \`timeouts.recovery\` (${durationText(withinMs)})${excuse ? `, but ${excuse}` : ""}. ${why}`;
}

import type { Anomaly } from "porcupine-ts";
import { withParts } from "porcupine-ts/internal";
import type { CheckedResult } from "porcupine-ts/node";
import { type Moment, traceChecker } from "../../../../interfaces/trace-check.ts";
import { formatCount } from "../../../../interfaces/utilities/format-count.ts";
import { type Invariants, invariants as invariantTexts, type Violation } from "../invariants.ts";
import { violationsNear } from "./violations-near.ts";

const anomaliesMax = 10;

/** Converts the observations into a check result of the run. */
export function invariantsResult(
  invariants: Invariants,
  {
    problem,
    notes,
    tookMs,
    moments = [],
    untilNs = null,
  }: {
    /** Why the traces are incomplete, or null. */
    readonly problem: string | null;
    readonly notes: readonly string[];
    readonly tookMs: number;
    /** The times of the operations that other checks reported. */
    readonly moments?: readonly Moment[];
    /** The time after which Raft's guarantees no longer apply, and nothing was checked. */
    readonly untilNs?: number | null;
  },
): CheckedResult {
  const violations = invariants.violations();
  const [first] = violations;
  const near = violationsNear(invariants.sample(), moments).map(nearOf);
  const stats = {
    records: invariants.observedCount(),
    violations: invariants.violationCount(),
    ...(notes.length === 0 ? {} : { notes }),
    ...(first === undefined ? {} : { context: first.context.slice(-contextMax) }),
    ...(near.length === 0 ? {} : { near }),
  };
  const common = { checker: traceChecker, stats, tookMs };
  if (first !== undefined) {
    const anomalies = violations.slice(0, anomaliesMax).map(anomalyOf);
    return { ...common, verdict: "invalid", summary: summaryOf(invariants, first), anomalies };
  }
  if (problem !== null || invariants.observedCount() === 0) {
    const summary = `the traces are incomplete (${problem ?? "they are empty"})`;
    return { ...common, verdict: "unknown", summary, anomalies: [] };
  }
  const count = invariants.observedCount();
  const where =
    untilNs === null
      ? `in ${formatCount(count)} trace records`
      : `before ${(untilNs / 1e9).toFixed(3)} s`;
  const summary = `no violations ${where}`;
  const lacking = "the trace records after the loss of data were not checked";
  const shown = { "whole-trace": untilNs === null ? count : 0 };
  const parts = [{ name: "whole-trace", text: "Raft's invariants until the end", lacking }];
  return { ...common, ...withParts({ verdict: "valid", summary, anomalies: [], shown }, parts) };
}

const contextMax = 20;

function summaryOf(invariants: Invariants, { invariant, sentence, timeNs }: Violation): string {
  const count = invariants.violationCount();
  const more = count === 1 ? "" : ` (the first of ${formatCount(count)} violations)`;
  const at = (timeNs / 1e9).toFixed(3);
  return `${invariant}: ${sentence.replace(/\.$/, "")}, at ${at} s${more}`;
}

/** Converts a violation to an anomaly, with the record that shows it. */
function nearOf(violation: Violation): Readonly<Record<string, unknown>> {
  const { invariant, term, index, context } = violation;
  const { time, nodes, expected, observed, detail } = anomalyOf(violation);
  const place = {
    ...(term === undefined ? {} : { term }),
    ...(index === undefined ? {} : { index }),
  };
  return { invariant, time, nodes, ...place, expected, observed, detail, record: context.at(-1) };
}

function anomalyOf({ invariant, sentence, timeNs, nodes }: Violation): Anomaly {
  return {
    kind: "broken-invariant",
    related: [],
    time: timeNs,
    nodes,
    expected: `${invariant}: ${invariantTexts[invariant]}`,
    observed: sentence,
    detail: { kind: "promise", name: invariant, promise: invariantTexts[invariant] },
  };
}

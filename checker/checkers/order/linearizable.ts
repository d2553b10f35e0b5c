import { plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import type { Model } from "../../contracts/model.ts";
import { nothingToCheck } from "../../contracts/nothing-to-check.ts";
import { refuseForeignRows } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes } from "../../history/operations.ts";
import { operationsOf } from "../../history/operations-of.ts";
import { countTotals } from "../../linearizability/count-totals.ts";
import { decide } from "../../linearizability/decide.ts";
import { explainInvalid } from "../../linearizability/explain-invalid.ts";
import {
  linearizableSummary,
  unexplained,
} from "../../linearizability/minimal-core/unexplained.ts";
import { describeProgress, progressOf } from "../../linearizability/progress.ts";
import { vacuousIfWeak, weakEvidenceOf } from "../../linearizability/weak-evidence.ts";
import { models } from "../../models.ts";
import { settledReads } from "../evidence/settled-reads.ts";

/**
 * Checks whether the operations can be put in an order that respects real time and that a sequential model allows (Herlihy &
 * Wing 1990). Works key by key if the model's keys are independent.
 *
 * Returns `unknown` if the budget runs out first. The anomaly names the operation whose return leaves no valid order.
 */
export const checker: Checker = {
  name: "linearizable",
  summary: "some order of the operations respects real time and explains every result",
  options: {
    model: {
      enum: Object.keys(models),
      description: "The model that the history is checked against.",
    },
  },
  required: ["model"],
  separatesReads: true,
  soundOnPrefix: true,
  linearizes: true,
  advice: "Add a read to `operations`, or set `after: { readEveryKey: true }`",
  check: (ops, options, budget) => checkOperations(operationsOf(ops), options, budget),
  checkOperations,
};

/** Throws `HistoryError` for operations that the model does not know or cannot read. */
function checkOperations(
  operations: Operations,
  options: CheckOptions,
  budget: Budget,
): CheckResult {
  const model = models[String(options["model"])];
  if (model === undefined) {
    const known = Object.keys(models).join(", ");
    throw new RangeError(`unknown model "${options["model"]}", expected one of: ${known}`);
  }
  const result = checkLinearizable(model, operations, budget);
  return vacuousIfWeak(result, weakEvidenceOf(operations, model));
}

export type LinearizableOptions = {
  /**
   * Set to false if you need only the verdict, which usually takes a small part of the time. The anomaly of an invalid history
   * then names only the key, and `stats` has no `totals`. Default: true.
   */
  readonly explain?: boolean;
};

/** Checks linearizability against any model, built-in or custom. */
export function checkLinearizable(
  model: Model,
  operations: Operations,
  budget: Budget,
  { explain = true }: LinearizableOptions = {},
): CheckResult {
  const { count, outcome, f } = operations;
  refuseForeignRows(model, operations);
  const isRead = operations.functions.map((name) => model.reads?.includes(name));
  const accounting = accountFor(operations, (row) =>
    outcome[row] === outcomes.open && isRead[f[row] ?? 0] ? "without-a-response" : null,
  );
  if (count === 0) return { ...nothingToCheck, accounting };
  const decision = decide(model, operations, budget);
  const { partitions, engine, steps } = decision;
  const stats = { model: model.name, operations: count, partitions, engine, steps };
  if (decision.verdict === "invalid") {
    const bare = unexplained(operations, decision.rows);
    const certain = invalid(bare, { accounting, stats });
    budget.onInvalid?.(certain);
    if (!explain) return certain;
    const first = explainInvalid(model, operations, decision, budget);
    const evidence = { refuted: decision, isFinal: settledReads(operations, 0) };
    const { totals, earlier, losses } = countTotals(model, operations, evidence, budget);
    const better = earlier && explainInvalid(model, operations, earlier, budget);
    // An explanation that was cut short is worse than a late one.
    const anomaly = better === null || budget.shouldStop() ? first : better;
    const result = invalid(anomaly, { accounting, stats: { ...stats, totals } });
    // Without its own example, a loss would hide behind a lesser anomaly, which a baseline may accept.
    // On its own key, an explained anomaly is the start of that loss.
    const loss = losses.find(({ key }) => key !== anomaly.key || anomaly.kind === "unordered");
    if (loss === undefined || anomaly.kind === "lost-write") return result;
    return { ...result, anomalies: [anomaly, loss] };
  }
  if (decision.verdict === "unknown") {
    const progress = progressOf(model, operations, decision);
    const ended = `${reasons[decision.reason]} ran out after ${plural(steps, "step")}`;
    const summary = `${ended}: ${describeProgress(progress)}`;
    const limited = { ...stats, limit: decision.reason };
    return { verdict: "unknown", summary, anomalies: [], accounting, progress, stats: limited };
  }
  const summary = linearizableSummary(accounting.examined, partitions);
  return { verdict: "valid", summary, anomalies: [], accounting, stats };
}

function invalid(anomaly: Anomaly, counts: Pick<CheckResult, "accounting" | "stats">): CheckResult {
  return { verdict: "invalid", anomalies: [anomaly], ...counts, summary: summaryOf(anomaly) };
}

function summaryOf({ key, operation, observed, reason = "" }: Anomaly): string {
  if (operation === undefined) return reason;
  return `no order explains op ${operation}${key === undefined ? "" : ` on key ${key}`}: ${observed}`;
}

const reasons = { time: "time", steps: "the step budget", memory: "the memory budget" };

import { HistoryError } from "./base/errors.ts";
import { isObject } from "./base/json.ts";
import { checkLinearizable } from "./checkers/order/linearizable.ts";
import type { Budget, CheckResult } from "./contracts/checker.ts";
import type { Model } from "./contracts/model.ts";
import type { History, Op } from "./history/history.ts";
import type { Operations } from "./history/operations.ts";
import { operationsOf } from "./history/operations-of.ts";
import { models } from "./models.ts";

// Assertions for test runners. The package relies only on the runners' interfaces and depends on none of them.

/** A history as it was recorded, read or built. */
export type Checkable = History | readonly Op[] | Operations;

/** The matcher result that `expect.extend` expects in vitest and jest. */
export type Matched = { readonly pass: boolean; readonly message: () => string };

/** Merge this into the runner's `Matchers` interface to get types. */
export type LinearizableMatchers<Result = void> = {
  /** `model` is the name of one of `models`, or a custom model. */
  toBeLinearizable(model: string | Model, budget?: Partial<Budget>): Result;
};

/** A test object from tap, tape or any other runner whose `ok` method records an assertion. */
export type Asserter = { ok(value: unknown, message: string, extra: object): unknown };

/** Enough for most tests, and limits the others to seconds and a few hundred megabytes. */
const budgetDefault: Budget = {
  stepsMax: 100_000_000,
  configurationsMax: 4_000_000,
  shouldStop: () => false,
};

/**
 * The matcher. Passes only for `valid`. If the budget runs out or there is nothing to check, it fails both with and without
 * `.not`. Throws `HistoryError` for an invalid history, and `RangeError` for an invalid model.
 */
export function toBeLinearizable(
  this: { readonly isNot?: boolean } | undefined,
  history: Checkable,
  model: string | Model,
  budget: Partial<Budget> = {},
): Matched {
  const result = evaluate(history, model, budget);
  const isDecided = result.verdict === "valid" || result.verdict === "invalid";
  const isNot = this?.isNot === true;
  const pass = isDecided ? result.verdict === "valid" : isNot;
  return { pass, message: () => describe(result) };
}

/** For `expect.extend(matchers)`. */
export const matchers: { readonly toBeLinearizable: typeof toBeLinearizable } = {
  toBeLinearizable,
};

/** For tap and similar runners: `assertLinearizable(t, history, "register")`. Returns true if linearizable. */
export function assertLinearizable(
  t: Asserter,
  history: Checkable,
  model: string | Model,
  budget: Partial<Budget> = {},
): boolean {
  const result = evaluate(history, model, budget);
  const isValid = result.verdict === "valid";
  if (isValid) t.ok(true, `linearizable: ${result.summary}`, {});
  else {
    const why = result.anomalies[0]?.reason ?? result.summary;
    t.ok(false, `${result.verdict}: ${why}`, { anomalies: result.anomalies });
  }
  return isValid;
}

function evaluate(history: Checkable, model: string | Model, budget: Partial<Budget>): CheckResult {
  const operations = toOperations(history);
  return checkLinearizable(toModel(model), operations, { ...budgetDefault, ...budget });
}

function toModel(model: unknown): Model {
  if (typeof model === "string" && Object.hasOwn(models, model)) return models[model] as Model;
  if (isObject(model) && typeof model["step"] === "function") return model as Model;
  const known = Object.keys(models).join(", ");
  throw new RangeError(`unknown model ${show(model)}, expected a model or one of: ${known}`);
}

function toOperations(history: unknown): Operations {
  if (isObject(history) && "callTime" in history) return history as Operations;
  const ops = isObject(history) && "ops" in history ? history["ops"] : history;
  if (!Array.isArray(ops)) {
    throw new HistoryError(`expected a list of ops, a History or Operations, got ${show(history)}`);
  }
  const wrong = ops.findIndex((op) => !isObject(op) || typeof op["type"] !== "string");
  if (wrong !== -1) {
    const expected = 'expected {"index","time","process","type","f",...}';
    throw new HistoryError(`element ${wrong} is not an op: ${expected}, got ${show(ops[wrong])}`);
  }
  return operationsOf(ops as readonly Op[]);
}

const shownMax = 60;

/** A shortened description of any value, even a circular one. */
function show(value: unknown): string {
  let text: string;
  try {
    text = JSON.stringify(value) ?? String(value);
  } catch {
    // The value is circular or contains a bigint.
    text = Object.prototype.toString.call(value);
  }
  return text.length > shownMax ? `${text.slice(0, shownMax)}...` : text;
}

/** Describes the verdict, its reason, and each core operation with its expected result. */
function describe({ verdict, summary, anomalies }: CheckResult): string {
  const lines = [`${verdict}: ${summary}`];
  for (const { reason, core = [] } of anomalies) {
    if (reason !== undefined) lines.push(reason);
    for (const { index, observed, expected } of core) {
      lines.push(`  op ${index}: ${observed}; expected ${expected}`);
    }
  }
  return lines.join("\n");
}

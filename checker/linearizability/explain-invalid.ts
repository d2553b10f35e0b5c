import { numberOrNull } from "../base/numbers.ts";
import type { Anomaly, CoreOperation } from "../contracts/anomaly.ts";
import type { Budget } from "../contracts/checker.ts";
import type { Explanation, Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { type Operations, operationAt } from "../history/operations.ts";
import { nameFailedSetter } from "../reasons/recorded-as-failed.ts";
import { toList } from "./decide.ts";
import type { Refuted } from "./decision.ts";
import { ordersOf } from "./minimal-core/core-orders.ts";
import { reasonByOrders } from "./minimal-core/core-reason.ts";
import { type Core, minimalCore } from "./minimal-core/minimal-core.ts";
import { cutShortText, unexplained } from "./minimal-core/unexplained.ts";

// Explains a violation of linearizability. The core is a small set of operations that have no valid order even if all others are
// relaxed, which makes them optional. The culprit is the operation of the core that returns last.

/** A larger core explains nothing, so only its last operation is named. */
const shownMax = 32;
const statesShownMax = 3;

const anyAllowed = "an outcome that some order of the surrounding operations allows";
const stopped = "the check reached a limit";
const notSmaller =
  "the check reached a limit before it could prove that the set of operations is minimal";

/**
 * Builds the anomaly for a partition that has no order: its core, and the model's explanation of why the core has none. If
 * stopped, returns what was found so far and notes that in the reason.
 */
export function explainInvalid(
  model: Model,
  operations: Operations,
  { rows, core: hint, passed }: Refuted,
  budget: Budget,
): Anomaly {
  if (budget.shouldStop()) return cutOff(model, operations, rows, null);
  const core = minimalCore(model, operations, rows, hint, passed, budget);
  // The model's explanation cannot be interrupted, so check first.
  if (core === null || budget.shouldStop()) return cutOff(model, operations, rows, core);
  const relaxed = core.relaxed();
  const all: Operation[] = [];
  for (let row = 0; row < relaxed.count; row++) all.push(operationAt(relaxed, row));
  // Use the same objects, because models compare operations with the culprit by identity.
  const indexes = new Set(Array.from(core.rows, (row) => operations.index[row]));
  const kept = all.filter(({ index }) => indexes.has(index)).sort((a, b) => a.return - b.return);
  const culprit = kept.at(-1);
  if (culprit === undefined) throw new Error("an invalid partition must have a completed op");
  const explanation: Explanation = model.explain?.(all, culprit) ?? {
    kind: "unordered",
    related: [],
    expected: anyAllowed,
    observed: model.describeOperation(culprit),
  };
  const { kind, observed, diagnosis } = explanation;
  const [last = -1] = core.rows.filter((row) => operations.index[row] === culprit.index);
  const states = kind === "unordered" ? statesAt(model, core, last) : null;
  const expected = states ?? explanation.expected;
  const orders = ordersOf(model, kept, all, budget.shouldStop);
  const isStopped = budget.shouldStop();
  const isShown = kept.length <= shownMax;
  const isAsked = !isStopped && (isShown || core.isMinimal);
  const words = explanation.reason ?? (isAsked ? model.reason?.(kept, all) : undefined);
  const reason = words ?? reasonByOrders(model, kept, orders, core);
  const limit = isStopped ? stopped : core.isMinimal ? null : notSmaller;
  const named = [...explanation.related, ...(isShown ? kept : [])];
  const related = new Set(named.map(({ index }) => index).filter((one) => one !== culprit.index));
  const anomaly: Anomaly = {
    kind,
    ...(culprit.key === undefined ? {} : { key: culprit.key }),
    operation: culprit.index,
    related: [...related].sort((a, b) => a - b),
    expected,
    observed,
    reason: limit === null ? reason : cutShortText(reason, limit),
    ...(diagnosis && { diagnosis }),
    ...(isShown ? describeCore(model, operations, core, culprit, expected) : {}),
    ...(orders === null ? {} : { orders }),
  };
  return isStopped ? anomaly : nameFailedSetter(anomaly, operations, culprit, all);
}

/** The anomaly after a stop: the operations found so far, if they can be shown. */
function cutOff(
  model: Model,
  operations: Operations,
  rows: Int32Array,
  core: Core | null,
): Anomaly {
  const bare = unexplained(operations, rows);
  if (core === null || core.rows.length > shownMax) {
    return { ...bare, reason: cutShortText(bare.reason ?? "", stopped) };
  }
  const list = toList(operations, core.rows).toSorted((a, b) => a.return - b.return);
  const culprit = list.at(-1);
  if (culprit === undefined) throw new Error("an invalid partition must have a completed op");
  const related = list.slice(0, -1).map(({ index }) => index);
  return {
    ...bare,
    operation: culprit.index,
    related: related.sort((a, b) => a - b),
    expected: anyAllowed,
    observed: model.describeOperation(culprit),
    reason: cutShortText(reasonByOrders(model, list, null, core), stopped),
    ...describeCore(model, operations, core, culprit, anyAllowed),
  };
}

function describeCore(
  model: Model,
  operations: Operations,
  core: Core,
  culprit: Operation,
  expected: string,
): Pick<Anomaly, "core" | "isMinimal" | "areOthersTimely"> {
  const described = Array.from(core.rows, (row): CoreOperation => {
    const operation = operationAt(operations, row);
    const { return: end, ...rest } = operation;
    const isCulprit = operation.index === culprit.index;
    // A spread followed by more fields is several times slower.
    return Object.assign(rest, {
      return: Number.isFinite(end) ? end : null,
      callTime: numberOrNull(operations.callTime[row]),
      returnTime: numberOrNull(operations.returnTime[row]),
      expected: isCulprit ? expected : (statesAt(model, core, row) ?? expected),
      observed: model.describeOperation(operation),
    });
  });
  const { isMinimal, areOthersTimely } = core;
  return { core: described, isMinimal, ...(areOthersTimely ? { areOthersTimely } : {}) };
}

/** Describes the states that one order of the other operations has during this row. */
function statesAt(model: Model, core: Core, row: number): string | null {
  const states = core.statesAt(row).map((state) => model.describeState(state));
  const passed = [...new Set(states)].slice(0, statesShownMax).join(", then ");
  return passed === "" ? null : `${passed}, in one order of the other operations`;
}

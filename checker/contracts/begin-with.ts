import { HistoryError } from "../base/errors.ts";
import type { Operation } from "../history/operation.ts";
import type { Model } from "./model.ts";

/**
 * Returns the model of an object that does not start empty. Each key has `value` before the first operation, as if a client
 * had written it (see `Model.callsTo`). A null `value` returns the model unchanged.
 *
 * The result is always checked by the search, because the faster methods assume that the object starts empty. Throws
 * `HistoryError` if the model has a fixed initial state or cannot hold the value.
 */
export function beginWith(model: Model, value: unknown): Model {
  if (value === null) return model;
  const calls = model.callsTo?.(value);
  if (calls === undefined) {
    throw new HistoryError(`model ${model.name} does not accept an initial value`);
  }
  const begun = calls.map((call, place): Operation => {
    const at = 2 * (place - calls.length);
    return { ...call, index: -1, process: -1, outcome: "ok", call: at, return: at + 1 };
  });
  for (const operation of begun) {
    const problem = model.malformed?.(operation);
    if (problem !== undefined) throw new HistoryError(`initial value of ${model.name}: ${problem}`);
  }
  const { fastPath, rules, texts, sums, explain, reason, lookAhead, ...rest } = model;
  return {
    ...rest,
    init: () => begun.reduce((state, operation) => model.step(state, operation), model.init()),
    ...(lookAhead === undefined
      ? {}
      : { lookAhead: (operations) => lookAhead([...begun, ...operations]) }),
  };
}

/** The elements of a collection's initial value. Throws `HistoryError` if the value is not a list. */
export function initialElements(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw new HistoryError(`expected a list as the initial value, got ${JSON.stringify(value)}`);
}

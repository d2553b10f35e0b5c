// Parses the arguments and results of a log's operations. Each function throws `HistoryError` with the expected shape.

import { HistoryError } from "../base/errors.ts";
import { fieldsOf, isObject } from "../base/json.ts";
import { nameOf, shown } from "../formats/op-fields.ts";
import type { Call } from "./calls.ts";
import type { Bounds } from "./log.ts";
import type { Value } from "./messages.ts";
import { beginning, type Offset, parseOffset } from "./offsets.ts";

type SendStep = { readonly key: string; readonly value: Value; readonly offset: unknown };
export type Step = SendStep | { readonly polled: unknown };

export function refuseShape({ index, f }: Call, expected: string, got: unknown): never {
  throw new HistoryError(`op ${index} (${f}): expected ${expected}, got ${shown(got)}`, { index });
}

function isValue(value: unknown): value is Value {
  return typeof value === "string" || typeof value === "number";
}

/** An EDN keyword keeps its colon as a value, but not as the key of a map. */
export function keyOf(call: Call, key: unknown): string {
  if (!isValue(key)) refuseShape(call, 'a partition as the key, such as "k1"', key);
  const name = String(key);
  return name[0] === ":" ? name.slice(1) : name;
}

export function messageOf(call: Call, value: unknown): Value {
  return isValue(value) ? value : refuseShape(call, "a string or a number as the message", value);
}

export function offsetOf(call: Call, value: unknown): Offset {
  return (
    parseOffset(value) ?? refuseShape(call, 'an offset, such as 7 or "1700000000000-0"', value)
  );
}

/** The offset of a message, which cannot be the position before all messages. */
export function placeOf(call: Call, value: unknown): Offset {
  return value === beginning ? refuseShape(call, "an offset from 0", value) : offsetOf(call, value);
}

export function stepsOf(call: Call, steps: unknown): Step[] {
  const expected = 'a list of ["send", key, value] and ["poll"]';
  if (!Array.isArray(steps)) refuseShape(call, expected, steps);
  return steps.map((step) => {
    const [f, first, second] = Array.isArray(step) ? step : [];
    if (nameOf(f) === "poll") return { polled: first === null ? {} : first };
    if (nameOf(f) !== "send") refuseShape(call, expected, steps);
    const [offset, value] = Array.isArray(second) && second.length === 2 ? second : [null, second];
    return { key: keyOf(call, first), value: messageOf(call, value), offset };
  });
}

/** The steps with their results. An operation that did not succeed may report some or none of them. */
export function completedSteps(call: Call, input: unknown, output: unknown): Step[] {
  const asked = stepsOf(call, input);
  const done = Array.isArray(output) ? stepsOf(call, output) : [];
  const isSame = (a: Step, b: Step | undefined): boolean =>
    b !== undefined &&
    ("key" in a ? "key" in b && a.key === b.key && a.value === b.value : "polled" in b);
  const isShort = call.type === "ok" && done.length < asked.length;
  if (isShort || !done.every((step, i) => isSame(step, asked[i]))) {
    const shapes = '["send", key, [offset, value]] and ["poll", {key: [[offset, value], ...]}]';
    refuseShape(call, `the steps of the operation as the result, in the forms ${shapes}`, output);
  }
  return [...done, ...asked.slice(done.length)];
}

/** The partitions of `assign` or `subscribe`. Jepsen writes only the list. */
export function keysOf(call: Call, input: unknown): string[] {
  const keys = isObject(input) ? input["keys"] : input;
  if (!Array.isArray(keys)) refuseShape(call, '{"keys": [key, ...]}', input);
  return keys.map((key) => keyOf(call, key));
}

export function groupOf(call: Call, input: unknown): string {
  const { group } = fieldsOf(input);
  return isValue(group) ? String(group) : refuseShape(call, 'a value with "group": name', input);
}

export function commitsOf(call: Call, input: unknown): [string, Offset][] {
  const { offsets } = fieldsOf(input);
  if (!isObject(offsets)) refuseShape(call, '{"group": name, "offsets": {key: offset}}', input);
  return Object.entries(offsets).map(([key, one]) => [keyOf(call, key), offsetOf(call, one)]);
}

export function boundsOf(call: Call, output: unknown): Bounds {
  const { first = null, last } = fieldsOf(output);
  if (last === undefined) {
    refuseShape(call, '{"first": offset or null, "last": offset or null} as the result', output);
  }
  const start = first === null ? null : offsetOf(call, first);
  const end = offsetOf(call, last ?? beginning);
  // A partition that was emptied starts after its end.
  return { first: start, last: start !== null && start > end ? beginning : end, by: call };
}

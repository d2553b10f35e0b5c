import type { Anomaly } from "../../contracts/anomaly.ts";
import { storyOf } from "../../contracts/story.ts";
import {
  canBeLast,
  isAcknowledged,
  type Lookup,
  type LookupsLine,
  type RecordedCall,
} from "./lookups.ts";

/** A lookup with the operations that it names. */
export type LookedUp = {
  readonly lookup: Lookup;
  readonly calls: readonly RecordedCall[];
  readonly others: readonly RecordedCall[];
};

const storyCallsMax = 8;

/** Why an unsettled object may not be the system's fault, or null. `working` are the operations whose `expect` was ever true. */
export function findDoubt(
  { lookup, calls, others }: LookedUp,
  working: ReadonlySet<string>,
): string | null {
  const { request, response, error, problems = {}, isAbsent } = lookup;
  if (error !== undefined) return `the lookup ${request} failed: ${error}`;
  const other = canBeLast(calls, others)[0]?.invocation.f;
  if (other !== undefined) {
    return `${request} returned ${response}, but ${other} may have changed that object. Add \`eventually\` to ${other}, or \`eventually: false\` if no lookup sees its effect`;
  }
  // A correct expression may throw on the response for a missing object.
  if (isAbsent && calls.length === 1) return null;
  const broken = canBeLast(calls)
    .map(({ invocation }) => invocation.f)
    .find((f) => Object.hasOwn(problems, f) && !working.has(f));
  if (broken === undefined) return null;
  return `\`eventually.expect\` of ${broken} was never true, and ${problems[broken]} when ${request} returned ${response}. It must return true or false`;
}

/** The call that an unsettled object should show: the latest acknowledged one, if there is any. */
export function failedCall({ calls }: LookedUp): RecordedCall {
  return (calls.findLast(isAcknowledged) ?? calls.at(-1)) as RecordedCall;
}

export function anomalyOf(
  object: LookedUp,
  rules: LookupsLine["rules"],
  time: number,
  advice: string,
): Anomaly {
  const { lookup, calls } = object;
  const call = failedCall(object);
  const { f, key, index } = call.invocation;
  const stale = calls.findLast(({ invocation }) => lookup.holds.includes(invocation.index));
  const isLost = lookup.isAbsent === true;
  const observed = `${lookup.request} returned ${lookup.response}`;
  const expected = `${rules[f]?.expect}${isAcknowledged(call) ? "" : ", or an absent object"}`;
  const problem = lookup.problems?.[f];
  const reason = [
    `${describe(call)} ${outcomeOf(call)}, but ${observed}`,
    ...(stale === undefined ? [] : [`That fits the earlier call ${describe(stale)}`]),
    `Expected ${expected}`,
    ...(problem === undefined ? [] : [`The expression ${problem}`]),
    advice,
  ].join(". ");
  const events = [...new Set([stale ?? call, call, ...calls.slice(-storyCallsMax)])].map((one) => ({
    time: one.invocation.time,
    who: "clients",
    text: `${describe(one)} ${outcomeOf(one)}`,
  }));
  const whenPresent = isAcknowledged(call) ? "wrong-final-state" : "half-done-call";
  return {
    kind: isLost ? "lost-write" : "custom",
    class: isLost ? "lost-call" : whenPresent,
    ...(key !== undefined && lookup.request.includes(key) && { key }),
    time,
    operation: index,
    related: canBeLast(calls).flatMap((one) => (one === call ? [] : one.invocation.index)),
    expected,
    observed,
    reason,
    story: storyOf("The last calls of the object", [
      ...events,
      { time, who: "lookup", text: observed, mark: "wrong" },
    ]),
  };
}

function describe({ invocation: { f, key, value } }: RecordedCall): string {
  return [f, key, JSON.stringify(value)].filter((part) => part !== undefined).join(" ");
}

function outcomeOf(call: RecordedCall): string {
  return isAcknowledged(call) ? "was acknowledged" : "had an unknown outcome";
}

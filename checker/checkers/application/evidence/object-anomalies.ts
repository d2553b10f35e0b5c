import type { Anomaly, Mismatch } from "../../../contracts/anomaly.ts";
import { storyOf } from "../../../contracts/story.ts";
import { cut, describe, describeStep, outcomeOf, quote } from "./call-text.ts";
import { canBeLast, failedCalls } from "./decide.ts";
import {
  indexOf,
  isAcknowledged,
  isIn,
  type LookedUp,
  partOf,
  type RecordedCall,
} from "./lookups.ts";
import { adviceIfIgnored, staleCall } from "./superseded-calls.ts";

// Describes an object that failed the `eventually` check, as anomalies for the report. A lookup is the request that read it.

/** `advice` is about the wait for the system. `journeys` has the calls of each run through a journey, by its id. */
type Context = {
  readonly time: number;
  readonly advice: string;
  readonly journeys: ReadonlyMap<number | undefined, readonly RecordedCall[]>;
};

/** What is wrong with one call. `fact` is a clause. */
type Damage = {
  readonly name: string;
  readonly fact: string;
  readonly expected: string;
  readonly mismatch?: Mismatch | undefined;
  readonly notes: readonly (string | false | undefined)[];
};

const storyCallsMax = 8;
const [factCharsMax, callCharsMax] = [90, 50];

/** The anomalies of a wrong object, each with all calls that it stands for. A duplicate can also be incomplete. */
export function anomaliesOf(
  object: LookedUp,
  context: Context,
): { anomaly: Anomaly; calls: RecordedCall[] }[] {
  const { lookup } = object;
  const duplicated = object.calls.filter((call) => lookup.duplicateOf && isIn(lookup.found, call));
  return [duplicated, failedCalls(object)].flatMap((calls) => {
    const [call] = calls;
    if (call === undefined) return [];
    const damage = calls === duplicated ? duplicateIn(object) : damageTo(call, object, context);
    return { anomaly: anomalyOf(damage, call, object, context), calls };
  });
}

function duplicateIn({ lookup: { duplicateOf, request } }: LookedUp): Damage {
  return {
    name: "duplicate-call",
    fact: `a second object had its value, at ${request}`,
    expected: "one object, because the request was sent once",
    notes: [
      `The other object is at ${duplicateOf}`,
      "If other objects rightly have this value, exclude them with `find.where`",
    ],
  };
}

function damageTo(call: RecordedCall, object: LookedUp, { advice }: Context): Damage {
  const { lookup, calls, rejected, rules } = object;
  const { f, index, callId } = call.invocation;
  if (rejected.includes(call)) {
    const notes = [
      "If the system keeps a record of rejected requests, make `absent` true for it",
      advice,
    ];
    return {
      name: "rejected-call-applied",
      fact: `${lookup.request} showed its effect`,
      expected: "no effect",
      notes,
    };
  }
  if (lookup.lacks !== undefined) {
    const notes = [
      isIn(lookup.traces, call)
        ? "`find` listed its object"
        : "Its object may exist, but the client cannot name it",
      `If such a response is no acknowledgement, exclude it in the \`ok\` of ${f}`,
    ];
    return {
      name: "missing-result",
      fact: `the response gave no \`${lookup.lacks}\``,
      expected: "a result that names the object",
      notes,
    };
  }
  const isAbsent =
    lookup.isAbsent && !(lookup.lacksOnlyItems && partOf(call, object) === undefined);
  const isLost = isAbsent && isAcknowledged(call) && !isIn(lookup.partial, call);
  const mismatch = lookup.mismatches?.[index];
  const [wrong] = mismatch?.values ?? [];
  const stale = staleCall(object, call);
  const condition =
    mismatch?.condition ?? rules[f]?.expect.replace(/^\$\{(.*)\}\s*$/s, "$1").trim();
  const copies = calls.filter(({ invocation }) => callId && invocation.callId === callId).length;
  return {
    name: isLost ? "lost-call" : isAcknowledged(call) ? "wrong-final-state" : "half-done-call",
    fact: wrong ? `${wrong.source} was ${wrong.value}` : quote(lookup),
    expected: `\`${condition}\` to be true${isAcknowledged(call) ? "" : ", or an absent object"}`,
    mismatch,
    notes: [
      lookup.duplicateOf && `This object is a duplicate of the one at ${lookup.duplicateOf}`,
      stale && `The response fits the earlier operation ${describe(stale)}`,
      !isLost && lookup.problems?.[f] && `The expression ${lookup.problems[f]}`,
      copies > 1 &&
        `The clients sent this request ${copies} times, because ${f} has \`idempotent: true\``,
      stale && adviceIfIgnored(object, call),
      advice,
    ],
  };
}

function anomalyOf(
  damage: Damage,
  call: RecordedCall,
  object: LookedUp,
  { time, journeys }: Context,
): Anomaly {
  const { name, fact, expected, mismatch } = damage;
  const { request, response } = object.lookup;
  const { key, index, journey } = call.invocation;
  const steps = (journey && journeys.get(journey.id)) ?? [];
  const notes = damage.notes.flatMap((note) => note || []);
  const seen = mismatch?.values[0] ? `${fact} in ${request}` : fact;
  const told = new Set([
    ...steps,
    staleCall(object, call) ?? call,
    call,
    ...object.calls.slice(-storyCallsMax),
  ]);
  const events = [...told].map((one) => ({
    time: one.invocation.time,
    who: one.invocation.user === undefined ? "clients" : `user ${one.invocation.user}`,
    text: steps.includes(one) ? describeStep(one) : `${describe(one)} ${outcomeOf(one)}`,
  }));
  // Without the wrong value, as in an older history, the response alone does not say what is wrong.
  const hint =
    name === "wrong-final-state" || name === "half-done-call"
      ? `. Expected ${cut(expected, callCharsMax)}`
      : "";
  const outcome = `${cut(describe(call), callCharsMax)} ${outcomeOf(call)}`;
  return {
    kind: name === "lost-call" ? "lost-write" : "custom",
    class: name,
    ...(key !== undefined && request.includes(key) && { key }),
    time,
    operation: index,
    related: canBeLast(object.calls)
      .map(indexOf)
      .filter((other) => other !== index),
    expected,
    observed: response === undefined ? fact : `${request} returned ${response}`,
    reason: [
      `${describe(call)} ${outcomeOf(call)}, but ${seen}`,
      `Expected ${expected}`,
      ...(journey
        ? [`The journey ${journey.name} was: ${steps.map(describeStep).join(", ")}`]
        : []),
      ...notes,
    ].join(". "),
    detail: {
      kind: "lookup",
      headline: mismatch
        ? `${cut(fact, factCharsMax)} after ${outcome}`
        : `${outcome}, but ${cut(fact, factCharsMax)}${hint}`,
      call: describe(call),
      request,
      ...(mismatch && { mismatch }),
      ...(response !== undefined && { response }),
      notes,
    },
    story: storyOf(
      journey
        ? `The journey ${journey.name}, and the last operations on the object`
        : "The last operations on the object",
      [...events, { time, who: "final read", text: seen, mark: "wrong" }],
    ),
  };
}

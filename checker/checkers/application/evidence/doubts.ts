// The doubts of the `eventually` checker: assumptions under which its decision about an object would be wrong. A lookup is the
// request that read the object, and a call holds if its `expect` is true for the response. While an object is unexplained,
// `weigh.ts` adds the assumptions of the rows in their order. The row that explains it skips its calls or gives `unknown`.
import { describe, describeAmbiguity, outcomeOf, quote } from "./call-text.ts";
import { canBeLast, failedCalls, isExplained } from "./decide.ts";
import { isSharedList, lastActionOf } from "./expired-objects.ts";
import {
  exists,
  indexOf,
  isAcknowledged,
  isIn,
  type LookedUp,
  type RecordedCall,
  ruleOf,
} from "./lookups.ts";
import { adviceIfIgnored, begunCalls, hiddenByParts, removalByResult } from "./superseded-calls.ts";

type Calls = readonly RecordedCall[];

/** What only the whole history shows. */
export type RunFacts = {
  /** The operations whose `expect` was true at least once. */
  readonly working: ReadonlySet<string>;
  /** The operations without `part` whose calls add up. */
  readonly cumulative: ReadonlySet<string>;
  /** The operations whose oldest objects the system may remove on purpose. */
  readonly expiring: ReadonlySet<string>;
  /** The calls that some lookup has shown. */
  readonly shown: ReadonlySet<number>;
  /** By call: why its object may have replaced another one. */
  readonly reused: ReadonlyMap<number, string>;
};

export type Doubt = {
  /** The reason under which the check counts the calls as skipped. */
  readonly code: string;
  /** The calls that it applies to. */
  concerns(object: LookedUp, run: RunFacts): Calls | false | undefined;
  isRefuted?(call: RecordedCall, object: LookedUp, run: RunFacts): boolean | undefined;
  /** The object under this assumption. A row without it questions a pass. */
  assume?(object: LookedUp, calls: Calls): LookedUp;
  /** A `skip` counts the calls as unchecked, which `whyVacuous` in `eventually.ts` may turn into `vacuous`. */
  readonly consequence: "skip" | "unknown";
  /** Gets the first call that it applies to, and that call's operation. */
  advice?(about: LookedUp & RunFacts & { readonly call: RecordedCall; readonly f: string }): string;
};

/** The response says nothing about the calls. */
function unrelated({ lookup: { request }, rules }: LookedUp): LookedUp {
  return { lookup: { request, calls: [], holds: [] }, calls: [], others: [], rejected: [], rules };
}

/** The response is what these calls leave behind. */
function holding(object: LookedUp, calls: Calls): LookedUp {
  const holds = [...object.lookup.holds, ...calls.map(indexOf)];
  return { ...object, lookup: { ...object.lookup, holds } };
}

/** These calls may have failed. */
function unacknowledged(object: LookedUp, doubted: Calls): LookedUp {
  if (object.lookup.lacks !== undefined) return unrelated(object);
  const calls = object.calls.map((one) =>
    doubted.includes(one) ? { ...one, completion: null } : one,
  );
  // Nothing then says what the object was before.
  if (!calls.some(isAcknowledged)) return unrelated(object);
  const assumed = { ...object, calls };
  return isExplained(assumed) ? assumed : object;
}

function notDuplicated(object: LookedUp): LookedUp {
  const { duplicateOf: _, ...lookup } = object.lookup;
  return { ...object, lookup };
}

function tookEffect(call: RecordedCall, { lookup }: LookedUp): boolean {
  return isIn(lookup.traces, call) || isIn(lookup.found, call);
}

function lacksResult(call: RecordedCall, object: LookedUp): boolean {
  return (
    !isAcknowledged(call) &&
    ruleOf(call, object)?.needsResult !== undefined &&
    !isIn(object.lookup.found, call)
  );
}

/** The calls that are missing from the response. A rejected call that shows needs another explanation. */
function missingCalls(object: LookedUp): Calls {
  return object.lookup.rejected ? [] : failedCalls(object);
}

const unproven = {
  code: "inferred-and-unproven",
  consequence: "skip",
  advice: ({ f }: { readonly f: string }) =>
    `the inferred \`eventually\` of ${f} never held without faults, and was dropped`,
} as const;

const withoutResult = {
  code: "without-a-result",
  consequence: "skip",
  advice: ({ f }: { readonly f: string }) =>
    `\`eventually\` uses \`result\`, and an outcome is unknown, so the run cannot tell what to expect. Use a \`unique\` argument in the \`expect\` of ${f} instead`,
} as const;

/** The rows that skip come first, so that an object is `unknown` only if it needs such a row. */
export const doubts: readonly Doubt[] = [
  {
    code: "in-a-lost-session",
    concerns: ({ lookup, calls }) => lookup.isSessionLost && calls,
    assume: unrelated,
    consequence: "skip",
    advice: () => "their state lived only in a session that was lost",
  },
  {
    ...withoutResult,
    concerns: ({ lookup, calls }) => lookup.recreated === "shown" && !lookup.rejected && calls,
    assume: unrelated,
    advice: ({ f }) =>
      `a ${f} without a \`result\` reused their id. Add \`find\` to its \`eventually\``,
  },
  {
    ...withoutResult,
    concerns: (object) => object.calls.filter((call) => lacksResult(call, object)),
    isRefuted: (call, { lookup }) => isIn(lookup.ruledOut, call),
    assume: holding,
  },
  {
    ...withoutResult,
    concerns: ({ lookup, calls }) => lookup.lacks !== undefined && lookup.wasRepeated && calls,
    assume: unrelated,
    advice: ({ f }) => `the system acknowledged a repeated ${f} without a \`result\``,
  },
  {
    code: "unknown-and-never-absent",
    concerns: ({ calls }) => !calls.some(isAcknowledged) && calls,
    isRefuted: (_, object) =>
      object.lookup.found !== undefined ||
      object.calls.some((call) => ruleOf(call, object)?.control?.isAbsent),
    assume: (object) => ({ ...object, lookup: { ...object.lookup, isAbsent: true } }),
    consequence: "skip",
    advice: () => "`eventually.absent` was never true for an operation that never ran",
  },
  {
    ...unproven,
    concerns: (object) => object.calls.filter((call) => ruleOf(call, object)?.unproven),
    isRefuted: (call, object) =>
      ruleOf(call, object)?.unproven === "content" && !exists(object.lookup),
    assume: (object, calls) =>
      calls.length === object.calls.length ? unrelated(object) : holding(object, calls),
  },
  {
    code: "under-another-id",
    concerns: ({ lookup, calls }) =>
      lookup.mayHaveMoved && calls.filter((call) => isIn(lookup.found, call)),
    assume: (object, calls) => holding(notDuplicated(object), calls),
    consequence: "skip",
    advice: ({ f }) =>
      `\`find\` listed the value of a ${f} only under another id, so the run cannot tell a duplicate from a move`,
  },
  {
    code: "not-looked-up",
    concerns: ({ lookup, calls }) => lookup.error !== undefined && calls,
    assume: unrelated,
    consequence: "unknown",
    advice: ({ lookup }) => `the \`eventually\` request ${lookup.request} failed: ${lookup.error}`,
  },
  {
    code: "looked-up-without-a-session",
    concerns: ({ rules, calls, rejected }) =>
      Object.values(rules).some((rule) => rule.hidesLostSession) && [...calls, ...rejected],
    assume: unrelated,
    consequence: "unknown",
    advice: ({ lookup }) =>
      `${quote(lookup)}, but the system seems to respond to a lost session as if the request had succeeded. Describe that response in \`users.loggedOut\``,
  },
  {
    code: "rejected-as-already-done",
    concerns: ({ lookup, rejected }) => lookup.mayBeChance && rejected,
    assume: unrelated,
    consequence: "unknown",
    advice: ({ lookup, call }) =>
      `${describe(call)} ${outcomeOf(call)}, but ${quote(lookup)}, as if it had taken effect. Either that is a bug, or the response means that it was already done, and belongs in \`ok\``,
  },
  {
    code: "sent-again",
    concerns: ({ lookup, calls }) =>
      lookup.duplicateOf !== undefined && calls.filter((call) => isIn(lookup.found, call)),
    isRefuted: (call, object) => !object.lookup.wasRepeated && !ruleOf(call, object)?.mayBeResent,
    assume: notDuplicated,
    consequence: "unknown",
    advice: ({ lookup, call, f }) =>
      `${describe(call)} created both ${lookup.duplicateOf} and ${lookup.request}, but ${lookup.wasRepeated ? `the clients repeated it. If ${f} must be idempotent, that is a bug. Otherwise remove \`idempotent\`` : "a client may have sent it to two nodes. Remove `tryNextNode` to rule that out"}`,
  },
  {
    code: "id-taken-by-an-unknown-call",
    concerns: (object) => object.lookup.recreated && missingCalls(object),
    assume: unrelated,
    consequence: "unknown",
    advice: ({ lookup }) =>
      `${quote(lookup)}, but a creation with an unknown outcome may have reused this id. Use a \`unique\` argument in the creation's \`expect\``,
  },
  {
    code: "sent-without-a-session",
    concerns: (object) =>
      missingCalls(object).filter(
        (call) => isAcknowledged(call) && ruleOf(call, object)?.acceptsLostSession,
      ),
    isRefuted: (call, object) =>
      tookEffect(call, object) || isIn(ruleOf(call, object)?.sessionRuledOut, call),
    // The calls before them may have been ignored too.
    assume: holding,
    consequence: "unknown",
    advice: ({ lookup, f }) =>
      `${quote(lookup)}, but the run cannot tell whether the system acknowledged ${f} without a session, and ignored it. Describe the response to a lost session in \`users.loggedOut\``,
  },
  {
    code: "in-another-scope",
    concerns: (object) => object.lookup.fitsScope && missingCalls(object),
    isRefuted: (call, object) => ruleOf(call, object)?.isScopeConfirmed,
    assume: holding,
    consequence: "unknown",
    advice: ({ lookup, f }) => {
      const [fact, other] =
        lookup.fitsScope === "user"
          ? ["each account has its own", "shared"]
          : ["several users rightly wrote to that one", "user"];
      return `${quote(lookup)}, which is correct if ${fact} object. If so, add \`scope: ${lookup.fitsScope}\` to the \`eventually\` of ${f}. Otherwise add \`scope: ${other}\``;
    },
  },
  {
    code: "in-another-session",
    concerns: (object) => object.lookup.isOtherSession && missingCalls(object),
    isRefuted: (call, object) => tookEffect(call, object) || ruleOf(call, object)?.outlivesSession,
    assume: holding,
    consequence: "unknown",
    advice: ({ lookup, f }) =>
      `${quote(lookup)}, but that state may have lived only in a session that was lost. If so, add \`scope: session\` to the \`eventually\` of ${f}, and without a login also \`users.loggedOut\`. Otherwise add \`scope: user\` or \`scope: shared\``,
  },
  {
    code: "removed-as-another-part",
    concerns: (object) => removalByResult(object) !== undefined && missingCalls(object),
    assume: holding,
    consequence: "unknown",
    advice: ({ f, ...object }) =>
      `${quote(object.lookup)}, but ${removalByResult(object)} used the result of the missing ${f}, and may have removed its item. Give both the same \`part\`: an argument of ${f} that the removal takes with \`from\``,
  },
  {
    code: "ignored-after-a-deletion",
    concerns: (object) =>
      object.lookup.isAbsent &&
      missingCalls(object).filter((call) => adviceIfIgnored(object, call)),
    assume: holding,
    consequence: "unknown",
    advice: ({ call, ...object }) =>
      `${quote(object.lookup)}. ${adviceIfIgnored(object, call)}. Otherwise add \`ignoredAfter: []\``,
  },
  {
    code: "changed-by-an-unchecked-write",
    concerns: ({ calls, others }) => canBeLast(calls, others),
    assume: (object, writes) => holding({ ...object, calls: [...object.calls, ...writes] }, writes),
    consequence: "unknown",
    advice: ({ lookup, f }) =>
      `${quote(lookup)}, but ${f} may have changed that object. Add \`eventually\` to ${f}, or \`eventually: false\` if no request can show its effect`,
  },
  {
    code: "with-a-broken-result",
    concerns: ({ lookup, calls }) => lookup.lacks !== undefined && calls,
    isRefuted: ({ invocation }, _, { working }) => working.has(invocation.f),
    assume: holding,
    consequence: "unknown",
    advice: ({ lookup, f }) =>
      `the \`eventually\` request of ${f} was not sent, because \`${lookup.lacks}\` has no value. Check the \`value\` expression that gives it`,
  },
  {
    code: "with-a-broken-expectation",
    concerns: ({ lookup, calls }) =>
      canBeLast(calls).filter(({ invocation }) =>
        Object.hasOwn(lookup.problems ?? {}, invocation.f),
      ),
    // A correct expression may throw on the response for a missing object.
    isRefuted: ({ invocation }, { lookup, calls }, { working }) =>
      working.has(invocation.f) || (lookup.isAbsent && calls.length === 1),
    assume: (object, calls) =>
      holding(
        object,
        object.calls.filter((one) => calls.some((call) => call.invocation.f === one.invocation.f)),
      ),
    consequence: "unknown",
    advice: ({ lookup, f }) =>
      `\`eventually.expect\` of ${f} was never true, and ${lookup.problems?.[f]} when ${quote(lookup)}. It must return true or false`,
  },
  {
    code: "possibly-expired",
    concerns(object, { expiring }) {
      const call = object.lookup.isAbsent ? object.calls[0] : lastActionOf(object);
      return call && expiring.has(call.invocation.f) && [call];
    },
    assume: unrelated,
    consequence: "unknown",
    advice: ({ lookup, f }) =>
      `${quote(lookup)}, but the system seems to drop old objects or states without a fault. If it expires, caps or advances those of ${f}, remove that operation. Otherwise remove \`inferred\``,
  },
  {
    code: "possibly-on-another-page",
    concerns: (object) =>
      isSharedList(object) &&
      missingCalls(object).filter((call) => ruleOf(call, object)?.isInferred),
    assume: unrelated,
    consequence: "unknown",
    advice: ({ lookup, f }) =>
      `${quote(lookup)}, but many clients write there, so that may be one page of a list. If it must show each ${f}, remove \`inferred\``,
  },
  {
    code: "ambiguously-acknowledged",
    concerns: (object) =>
      object.calls.filter((call) => isAcknowledged(call) && ruleOf(call, object)?.isOkAmbiguous),
    isRefuted: (call, object, { shown }) => shown.has(indexOf(call)) || tookEffect(call, object),
    assume: unacknowledged,
    consequence: "unknown",
    advice: ({ call, f }) => `${describe(call)} is missing, but ${describeAmbiguity(f)}`,
  },
  {
    code: "with-a-reused-id",
    concerns: ({ calls }, { reused }) => calls.filter((call) => reused.has(indexOf(call))),
    consequence: "unknown",
    advice: ({ call, reused }) =>
      `${reused.get(indexOf(call))}. If each operation must create a new object, the system reused an id and lost the earlier object. Otherwise, identify the object by its arguments instead of \`result\``,
  },
  {
    code: "without-a-part",
    concerns: ({ calls }, { cumulative }) =>
      calls.filter((call) => isAcknowledged(call) && cumulative.has(call.invocation.f)),
    isRefuted: (call, { lookup }) => isIn(lookup.holds, call) || lookup.isSessionLost,
    consequence: "unknown",
    advice: ({ f }) =>
      `the objects keep some earlier ${f} operations, but not all. Add \`part\` to its \`eventually\`: the item that an operation adds, such as "\${value.item}", or a fixed name if only the last operation must remain`,
  },
  {
    ...unproven,
    // If the lookup never showed a creation, it may confirm any deletion.
    concerns: (object) =>
      object.calls[0] && ruleOf(object.calls[0], object)?.unproven && object.calls,
    isRefuted: (call, object) => object.lookup.showsValue && !ruleOf(call, object)?.unproven,
  },
  {
    code: "listed-but-absent",
    concerns: ({ lookup, calls }) => lookup.found && lookup.isAbsent && calls.length === 1 && calls,
    consequence: "skip",
    advice: ({ f }) =>
      `\`find\` lists the object of a ${f}, but its \`eventually\` request finds none, so it may be half done. If such items are normal, exclude them with \`find.where\``,
  },
  {
    code: "assumed-to-be-shared",
    concerns: ({ lookup, calls }) => lookup.isAssumedShared && calls,
    isRefuted: (_, object) => object.calls.some((call) => ruleOf(call, object)?.isScopeConfirmed),
    consequence: "skip",
    advice: ({ f }) =>
      `nothing showed that all accounts share the objects of ${f}. Add \`scope\` to its \`eventually\``,
  },
  {
    code: "hidden-by-later-parts",
    concerns: hiddenByParts,
    consequence: "skip",
    advice: ({ f }) =>
      `the run cannot tell whether ${f} had its whole effect: other operations changed parts of its object, and the response does not show their order. Give it a \`part\`, or test its fields in their \`expect\``,
  },
  {
    ...withoutResult,
    concerns: (object) => begunCalls(object).filter((call) => lacksResult(call, object)),
  },
  {
    code: "possibly-half-done",
    concerns: begunCalls,
    consequence: "skip",
    advice: ({ f }) =>
      `a ${f} left its unique value although its \`expect\` is false, so it may be half done. It needs a \`part\`, and an \`absent\` that looks for that value`,
  },
  {
    // A deletion rightly expects an absent object, but that proves something only if another call created the object.
    code: "true-without-the-call",
    concerns: (object) =>
      object.calls.every((call) => ruleOf(call, object)?.control?.holds) && object.calls,
    consequence: "skip",
  },
];

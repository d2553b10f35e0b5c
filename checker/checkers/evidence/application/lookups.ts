import type { Op } from "../../../history/history.ts";

export type RecordedCall = { readonly invocation: Op; readonly completion: Op | null };

/** What a run knows about the `eventually` of one operation. */
export type LookupRule = {
  /** The source of the expression. */
  readonly expect: string;
  /** The part that uses the call's result, which a call with an unknown outcome does not have. */
  readonly needsResult?: "request" | "expect";
  /** The operations after which the system may acknowledge this one and ignore it. */
  readonly ignoredAfter?: readonly string[];
  /** Its `part` is a field of the object, and not an item that depends on the call. */
  readonly changesField?: true;
  /** For the last checked step of a journey: the earlier write whose result names the object. */
  readonly createdBy?: string;
  /** Some object settled that would not have settled in the other scope. */
  readonly isScopeConfirmed?: true;
  /** A new session of the same account saw the effects of its calls. */
  readonly outlivesSession?: true;
  /** An old session kept getting a successful response without the object, and a new session got another. */
  readonly hidesLostSession?: true;
  /** The system may have acknowledged and ignored its missing calls, because it had lost their sessions. */
  readonly acceptsLostSession?: true;
  /** The exceptions: missing calls that no lost session explains. */
  readonly sessionRuledOut?: readonly number[];
  /** It was inferred, and has not held without faults. With `content`, the lookups did find the objects of its calls. */
  readonly unproven?: "content" | "existence" | undefined;
  /** The lookup for a call that was never made. Absent if there is no such call, or if its lookup failed. */
  readonly control?: { readonly isAbsent: boolean; readonly holds: boolean };
};

/** The lookup of one object. Calls are named by the index of their invocation. */
export type Lookup = {
  /** Identifies the object. */
  readonly request: string;
  /** The calls with this request, except those that failed. */
  readonly calls: readonly number[];
  /** The calls whose `expect` is true for the response. */
  readonly holds: readonly number[];
  /** By call: the part of the object that it changes. The other calls change the whole object. */
  readonly parts?: Readonly<Record<number, string>>;
  /** The operations without a part of which the response shows several calls, so that they do not replace each other. */
  readonly cumulative?: readonly string[];
  /** The calls whose own item is neither complete nor absent. */
  readonly partial?: readonly number[];
  /** Calls without a result that cannot have been the last, whatever their result. */
  readonly ruledOut?: readonly number[];
  /** After a deletion, a creation with an unknown outcome got the object's id. Only its unique value shows that. */
  readonly recreated?: "shown" | "possible";
  /** The rejected calls that the response shows. */
  readonly rejected?: readonly number[];
  /** They have no unique value in the response, so something else may have caused that state. */
  readonly mayBeChance?: true;
  /** The rejected calls that left no trace. A rejected call that is in neither list may have taken effect. */
  readonly unapplied?: readonly number[];
  /** Present if other users have the same request, and their objects are only assumed to be separate: that request. */
  readonly sharedRequest?: string;
  readonly isAbsent?: true;
  /** The first call is unproven, but the response has the unique value of some call. */
  readonly showsValue?: true;
  /** Writes without `eventually` that name the object. */
  readonly others?: readonly number[];
  /** By operation: what its `expect` threw, or returned instead of a boolean. */
  readonly problems?: Readonly<Record<string, string>>;
  /** The object would be settled if it had this scope, instead of the guessed one. */
  readonly fitsScope?: "shared" | "user";
  /** The object may live in a session, and some call may have had another session than the lookup. */
  readonly isOtherSession?: true;
  /** The object lived in a session that has ended. */
  readonly isSessionLost?: true;
  /** Recorded only for an unsettled object. */
  readonly response?: string;
  /** Why there is no usable response. */
  readonly error?: string;
};

/** The value of a `lookups` line. Each lookup replaces the previous one with the same request. */
export type LookupsLine = {
  readonly rules: Readonly<Record<string, LookupRule>>;
  readonly lookups: readonly Lookup[];
};

/** `no-control` and `no-result`: a call with an unknown outcome may explain the response, but that cannot be verified. */
export type Standing =
  | "holds"
  | "unsettled"
  | "no-control"
  | "no-result"
  | "no-session"
  | "no-proof";

export function isAcknowledged({ completion }: RecordedCall): boolean {
  return completion?.type === "ok";
}

/**
 * The writes that can have taken effect after all of an object's `calls`. An unknown outcome stays open for ever. The system may
 * ignore a repeated call, so a copy supersedes only what ended before the first copy started.
 */
export function canBeLast(
  calls: readonly RecordedCall[],
  writes: readonly RecordedCall[] = calls,
): RecordedCall[] {
  const starts = new Map<number, number>();
  let latest = -1;
  for (const call of calls) {
    const { index, callId } = call.invocation;
    const start = callId === undefined ? index : (starts.get(callId) ?? index);
    if (callId !== undefined) starts.set(callId, start);
    if (isAcknowledged(call)) latest = Math.max(latest, start);
  }
  return writes.filter(({ completion }) => completion?.type !== "ok" || completion.index > latest);
}

/** The calls that can be the last to have an effect. */
function canPrevail(calls: readonly RecordedCall[], rules: LookupsLine["rules"]): RecordedCall[] {
  return [...new Set(calls.map(({ invocation }) => invocation.f))].flatMap((f) =>
    canBeLast(
      calls.filter(({ invocation }) => !rules[invocation.f]?.ignoredAfter?.includes(f)),
      calls.filter(({ invocation }) => invocation.f === f),
    ),
  );
}

export function precedes(one: RecordedCall, other: RecordedCall): boolean {
  return one.completion?.type === "ok" && one.completion.index < other.invocation.index;
}

/** Leaves out each change of a part that does not show, if the part may have been closed at that time. */
function withoutIgnored(
  { parts = {}, holds, partial = [] }: Lookup,
  calls: readonly RecordedCall[],
  rules: LookupsLine["rules"],
): RecordedCall[] {
  const partOf = ({ invocation }: RecordedCall) => parts[invocation.index];
  const shows = ({ invocation: { index } }: RecordedCall) =>
    holds.includes(index) || partial.includes(index);
  const isClosedBy = (call: RecordedCall, { invocation: { f } }: RecordedCall) =>
    rules[call.invocation.f]?.ignoredAfter?.includes(f);
  const excuses = (closing: RecordedCall, call: RecordedCall): boolean => {
    if (!isClosedBy(call, closing) || precedes(call, closing)) return false;
    if (!isAcknowledged(closing) && !shows(closing)) return false;
    const part = rules[closing.invocation.f]?.changesField ? partOf(closing) : partOf(call);
    const covers = (one: RecordedCall) => (partOf(one) ?? part) === part;
    const reopens = (one: RecordedCall) =>
      precedes(closing, one) && precedes(one, call) && covers(one) && !isClosedBy(one, closing);
    return covers(closing) && !calls.some(reopens);
  };
  return calls.filter(
    (call) => partOf(call) === undefined || shows(call) || !calls.some((one) => excuses(one, call)),
  );
}

/** Whether the call may explain the response, although its `expect` cannot be evaluated. */
function lacksResult(
  call: RecordedCall,
  { ruledOut }: Lookup,
  rules: LookupsLine["rules"],
): boolean {
  const { f, index } = call.invocation;
  return !isAcknowledged(call) && rules[f]?.needsResult !== undefined && !ruledOut?.includes(index);
}

/** The last call to the whole object, if neither its own `expect` nor the earlier parts show that it took effect. */
export function hiddenByParts(
  { parts = {}, holds }: Lookup,
  calls: readonly RecordedCall[],
): RecordedCall | undefined {
  const isWhole = ({ invocation }: RecordedCall) => parts[invocation.index] === undefined;
  const shows = ({ invocation }: RecordedCall) => holds.includes(invocation.index);
  const last = calls.findLast((call) => isWhole(call) && isAcknowledged(call));
  if (last === undefined || shows(last)) return undefined;
  return calls.some((call) => !isWhole(call) && shows(call) && precedes(call, last))
    ? last
    : undefined;
}

/** For each part that fits none of its calls: the last call that is known to have happened. */
export function unsettledParts(
  lookup: Lookup,
  all: readonly RecordedCall[],
  rules: LookupsLine["rules"],
): RecordedCall[] {
  const { parts = {}, holds, partial = [] } = lookup;
  const calls = withoutIgnored(lookup, all, rules);
  // What a call to the whole object expects may no longer hold, because other parts have changed since.
  const explains = (call: RecordedCall): boolean =>
    parts[call.invocation.index] === undefined ||
    holds.includes(call.invocation.index) ||
    lacksResult(call, lookup, rules);
  const doubted = calls.filter((call) => !explains(call));
  return [...new Set(doubted.map(({ invocation }) => parts[invocation.index]))].flatMap((part) => {
    const begun = doubted.find(
      ({ invocation: { index } }) => parts[index] === part && partial.includes(index),
    );
    const own = calls
      .filter(({ invocation }) => (parts[invocation.index] ?? part) === part)
      .filter((call) => begun === undefined || !precedes(call, begun));
    if (canPrevail(own, rules).some(explains)) return [];
    return own.findLast(isAcknowledged) ?? begun ?? [];
  });
}

/** Decides one object for the checker, and for the run that polls it. `calls` are those of the lookup, in call order. */
export function standingOf(
  lookup: Lookup,
  calls: readonly RecordedCall[],
  rules: LookupsLine["rules"],
): Standing {
  const standing = standingAsSeen(lookup, calls, rules);
  if (standing !== "unsettled") return standing;
  const excused = unprovenCalls(lookup, calls, rules).map(({ invocation }) => invocation.index);
  if (excused.length === 0) return standing;
  if (excused.length === calls.length) return "no-proof";
  const assumed = { ...lookup, holds: [...lookup.holds, ...excused] };
  return standingAsSeen(assumed, calls, rules) === "unsettled" ? standing : "no-proof";
}

/** The calls whose inferred expectation may be wrong about this response. */
function unprovenCalls(
  { isAbsent, error }: Lookup,
  calls: readonly RecordedCall[],
  rules: LookupsLine["rules"],
): RecordedCall[] {
  return calls.filter(({ invocation }) => {
    const { unproven } = rules[invocation.f] ?? {};
    return unproven === "existence" || (unproven === "content" && !isAbsent && error === undefined);
  });
}

function standingAsSeen(
  lookup: Lookup,
  calls: readonly RecordedCall[],
  rules: LookupsLine["rules"],
): Standing {
  if (lookup.isSessionLost) return "no-session";
  if (lookup.error !== undefined || lookup.rejected !== undefined) return "unsettled";
  if (calls.length === 0) return "holds";
  if (lookup.recreated === "shown") return "no-result";
  if (unsettledParts(lookup, calls, rules).length > 0) return "unsettled";
  const holds = new Set(lookup.holds);
  const last = canPrevail(withoutIgnored(lookup, calls, rules), rules);
  if (last.some(({ invocation }) => holds.has(invocation.index))) return "holds";
  const open = calls
    .filter((call) => !isAcknowledged(call))
    .map((call) => rules[call.invocation.f]);
  if (open.length === calls.length) {
    if (lookup.isAbsent) return "holds";
    if (!open.some((rule) => rule?.control?.isAbsent)) return "no-control";
  }
  return calls.some((call) => lacksResult(call, lookup, rules)) ? "no-result" : "unsettled";
}

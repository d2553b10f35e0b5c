// The evidence of the `eventually` checker. A lookup is the request that reads the object of some calls, and a call holds if its
// `expect` is true for the response. `decide.ts` and `doubts.ts` draw the conclusions.
import type { Mismatch } from "../../../contracts/anomaly.ts";
import type { Op } from "../../../history/history.ts";

export type RecordedCall = { readonly invocation: Op; readonly completion: Op | null };

/** What a run knows about the `eventually` of one operation. */
export type LookupRule = {
  /** The source of the expression. */
  readonly expect: string;
  /** The fields that it reads, such as `["body", "title"]`. Older histories lack them. */
  readonly reads?: readonly (readonly string[])[];
  /** What `find` showed about the calls that it gave no object. */
  readonly search?: {
    /** A complete list has no object for them. */
    readonly absent: readonly number[];
    /** Why the list proves no absence. */
    readonly problem?: string | undefined;
  };
  /** `tryNextNode` may have sent one call to several nodes. */
  readonly mayBeResent?: true;
  /** The part that uses the call's result, which a call with an unknown outcome does not have. */
  readonly needsResult?: "request" | "expect";
  /** The operations after which the system may acknowledge this one and ignore it. */
  readonly ignoredAfter?: readonly string[];
  /** It is no deletion: it creates the object, changes a part, or expects its own values there. */
  readonly keepsObject?: true;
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
  /** A failed call may count as acknowledged. */
  readonly isOkAmbiguous?: true;
  readonly isInferred?: true;
  /** The run may pass although it cannot check the calls with an unknown outcome. */
  readonly mayBeUnchecked?: true;
  /** Its `expect` is true without the object, and also with it, whatever the call has written there. */
  readonly isAlwaysTrue?: true;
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
  /** The calls that do not hold, but left their unique value. */
  readonly traces?: readonly number[];
  /** Calls to the whole object whose `expect` is false for a field that no part reads, or that may have removed a part but kept an older one. */
  readonly unconfirmed?: readonly number[];
  /** The calls that did not return this object. `find` listed it with their unique value. */
  readonly found?: readonly number[];
  /** The request of another object of the found call. */
  readonly duplicateOf?: string;
  /** The found call returned another object, which is no longer there. */
  readonly mayHaveMoved?: true;
  /** The call was acknowledged without this value, such as `result.id`, so no request was sent. */
  readonly lacks?: string;
  /** With `found` or `lacks`: the clients sent that call more than once. */
  readonly wasRepeated?: true;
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
  /** Only the `absent` of an item is true, and not that of the whole object. */
  readonly lacksOnlyItems?: true;
  /** The first call is unproven, but the response has the unique value of some call. */
  readonly showsValue?: true;
  /** Writes without `eventually` that name the object. */
  readonly others?: readonly number[];
  /** By operation: what its `expect` threw, or returned instead of a boolean. */
  readonly problems?: Readonly<Record<string, string>>;
  /** The object would be settled if it had this scope, instead of the guessed one. */
  readonly fitsScope?: "shared" | "user";
  /** Several accounts wrote to it, and it is only assumed to be the same object for them. */
  readonly isAssumedShared?: true;
  /** The object may live in a session, and some call may have had another session than the lookup. */
  readonly isOtherSession?: true;
  /** The object lived in a session that has ended. */
  readonly isSessionLost?: true;
  /** Recorded only for an unsettled object. */
  readonly response?: string;
  /** Likewise, by call: why its `expect` is false. */
  readonly mismatches?: Readonly<Record<number, Mismatch>>;
  /** Why there is no usable response. */
  readonly error?: string;
};

/** The value of a `lookups` line. Each lookup replaces the previous one with the same request. */
export type LookupsLine = {
  readonly rules: Readonly<Record<string, LookupRule>>;
  readonly lookups: readonly Lookup[];
};

/** A lookup with the calls that it names, each list in call order. */
export type LookedUp = {
  readonly lookup: Lookup;
  readonly calls: readonly RecordedCall[];
  readonly others: readonly RecordedCall[];
  readonly rejected: readonly RecordedCall[];
  readonly rules: LookupsLine["rules"];
};

export function isAcknowledged({ completion }: RecordedCall): boolean {
  return completion?.type === "ok";
}

export function precedes(one: RecordedCall, other: RecordedCall): boolean {
  return one.completion?.type === "ok" && one.completion.index < other.invocation.index;
}

export function indexOf({ invocation }: RecordedCall): number {
  return invocation.index;
}

export function ruleOf({ invocation }: RecordedCall, { rules }: LookedUp): LookupRule | undefined {
  return rules[invocation.f];
}

/** Undefined for a call to the whole object. */
export function partOf(call: RecordedCall, { lookup }: LookedUp): string | undefined {
  return lookup.parts?.[indexOf(call)];
}

export function isIn(indexes: readonly number[] | undefined, call: RecordedCall): boolean {
  return indexes?.includes(indexOf(call)) === true;
}

export function exists({
  isAbsent,
  lacksOnlyItems,
  error,
  lacks,
  isSessionLost,
}: Partial<Lookup>): boolean {
  return (!isAbsent || lacksOnlyItems === true) && (error ?? lacks ?? isSessionLost) === undefined;
}

/** A deletion makes its object absent. A call is none if it creates or keeps the object, or if a control shows that its `expect` needs one. */
export function mayDelete(
  rule: Pick<LookupRule, "keepsObject" | "needsResult" | "control"> = {},
): boolean {
  return !rule.keepsObject && rule.needsResult !== "request" && rule.control?.holds !== false;
}

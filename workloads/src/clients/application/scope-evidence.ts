// A lookup's scope says who sees the same object: everyone (`shared`), one account (`user`) or one login (`session`). A call
// "holds" if its `expect` is true, and an object is `unsettled` while it does not show what `eventually` demands. `within`
// selects the session of a lookup. `expired` sends forged tokens, which shows what a lost session gets.
import {
  type Lookup,
  type LookupRule,
  type LookupsLine,
  lookupStatusOf,
} from "porcupine-ts/internal";
import type { LookupResponse } from "../../../../cluster/interfaces/custom-operations.ts";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import {
  type CalledObject,
  type CalledObjects,
  type MadeCall,
  requestOf,
} from "./called-objects.ts";
import { examine, holdsIn, showsOwnValue, statusOf } from "./examine-object.ts";
import { type Ask, type Seen, sessionLost } from "./lookup-sender.ts";
import { findRecreation } from "./missing-results.ts";

type Rules = LookupsLine["rules"];
type Facts = Pick<
  LookupRule,
  | "isScopeConfirmed"
  | "outlivesSession"
  | "hidesLostSession"
  | "acceptsLostSession"
  | "sessionRuledOut"
>;

/** The operation of an object, and the two sessions that did not see it. */
type Miss = { readonly f: string; readonly old: unknown; readonly fresh: number };

/** One call may hold in a new session by chance. */
const witnessCount = 3;

/**
 * Finds out whether a guessed scope is right. Nothing in `GET /notes/k1` says whether each account has its own notes, or whether
 * they last only as long as a session. A wrong guess must not become a finding, and a right one must not hide any.
 */
export class ScopeEvidence {
  readonly #objects: CalledObjects;
  /** By operation. */
  readonly facts: Map<string, Facts> = new Map();
  /** Whether an old session has missed an object that a new one saw. */
  needsNewLogins = false;
  /** In this round: the acknowledged calls that hold, and the operations that may have been lost with a session. */
  #witnesses: MadeCall[] = [];
  readonly #doubted = new Set<string>();
  /** In this round, by session and operation: where a lookup saw a write, and where a new login saw something else. */
  readonly #seeing = new Set<string>();
  readonly #disputed = new Map<string, string>();
  /** The objects that a new login missed as a forged one would, while neither it nor the old session is known to work. */
  readonly unvouched: Map<CalledObject, Miss> = new Map();

  constructor(objects: CalledObjects) {
    this.#objects = objects;
  }

  /** Learns from a lookup, and returns what else could explain it if it is unsettled. */
  weigh(
    object: CalledObject,
    lookup: Lookup,
    seen: LookupResponse,
    rules: Rules,
  ): Pick<Lookup, "fitsScope" | "isOtherSession" | "sharedRequest" | "isAssumedShared"> {
    const { calls } = object;
    const { scope, isScopeGuessed } = calls[0]?.eventually ?? {};
    if (showsContent(object, lookup)) this.#noteSeeing(seen.session, calls[0]?.f);
    // Without a login, nothing shows that the system has replaced a session.
    if (!isScopeGuessed)
      return scope === "session" && seen.session === undefined ? { isOtherSession: true } : {};
    const status = lookupStatusOf(lookup, calls, rules);
    const isConfirmed = calls.every(({ f }) => this.facts.get(f)?.isScopeConfirmed);
    const otherwise = isConfirmed ? null : this.#standingInOtherScope(object, seen, rules);
    const isVisible = (call: MadeCall) =>
      ownerOf(call) !== ownerOf(calls[0] as MadeCall) && holdsWithValues(call, lookup);
    const isShared =
      scope === "shared" &&
      !isConfirmed &&
      new Set([...calls, ...object.rejected].map(ownerOf)).size > 1;
    const isProven = isShared
      ? calls.some(
          (call) => isVisible(call) && (otherwise === "unsettled" || showsOwnValue(call, seen)),
        )
      : otherwise === "unsettled";
    if (status === "holds" && isProven)
      for (const { f } of calls) this.learn(f, { isScopeConfirmed: true });
    const held = calls.filter(
      ({ invocation, completion }) =>
        completion?.type === "ok" && lookup.holds.includes(invocation.index),
    );
    this.#witnesses.push(...held);
    if (status !== "unsettled")
      return isShared ? { isAssumedShared: true } : this.#sharedRequest(calls[0] as MadeCall);
    const isOtherSession = calls.some(
      (call) =>
        call.session !== seen.session && !call.eventually.isSeenByOther && !held.includes(call),
    );
    if (isOtherSession) for (const { f } of calls) this.#doubted.add(f);
    // In the other scope, a write without `eventually` may have been the last.
    const mayFit = otherwise !== "unsettled" || this.#objects.othersOf(object).length > 0;
    return {
      ...(otherwise !== null && mayFit && { fitsScope: scope === "user" ? "shared" : "user" }),
      ...(isOtherSession && { isOtherSession }),
    };
  }

  /**
   * Some applications respond to a lost session as if the user's objects did not exist, or with an ordinary page. This compares a
   * suspicious response with those for a new and a forged session, and returns the one that counts.
   */
  *secondLook(object: CalledObject, first: Seen, ask: Ask, rules: Rules): Routine<Seen> {
    const [call] = [...object.calls, ...object.rejected];
    this.unvouched.delete(object);
    if (!call?.eventually.scope || typeof first === "string") return first;
    const read = (seen: Seen) => examine(object, seen, rules);
    const old = read(first);
    const seesWrite = showsContent(object, old);
    const mayBeAnonymous = first.mayBeAnonymous && !seesWrite;
    const isUnsettled = lookupStatusOf(old, object.calls, rules) === "unsettled";
    // A declared `absent` may be false for the 404 that strangers get.
    const isMissing = isUnsettled && (old.isAbsent === true || statusOf(first) === 404);
    // A lost session would also confirm every deletion.
    const seemsDeleted = first.session !== undefined && old.isAbsent && old.holds.length > 0;
    // A page for strangers would confirm an `expect` that tests only the status.
    const seemsPresent = mayBeAnonymous && old.holds.length > 0;
    if (!(isUnsettled ? isMissing || mayBeAnonymous : seemsDeleted || seemsPresent)) return first;
    const isSame = ({ holds, isAbsent, rejected }: Lookup) =>
      isAbsent === old.isAbsent && `${holds} ${rejected}` === `${old.holds} ${old.rejected}`;
    const looksAlike = (forged: LookupResponse) =>
      statusOf(forged) === statusOf(first) && isSame(read(forged));
    if (call.eventually.scope === "session") {
      // No other login sees this object, so only a forged one can show what a lost session gets.
      const showsNothing = isUnsettled && !seesWrite && !old.traces && first.session !== undefined;
      const forged = showsNothing && (yield* ask(call, { within: "expired" }));
      if (typeof forged === "object" && looksAlike(forged))
        this.#disputed.set(`${first.session} ${call.f}`, call.f);
      return first;
    }

    const second = yield* ask(call, { within: isMissing ? "newest" : "new" });
    const fresh = read(second);
    const hasAppeared = isMissing && fresh.holds.length > 0;
    this.needsNewLogins ||= hasAppeared;
    if (
      isMissing &&
      typeof second === "object" &&
      second.session !== undefined &&
      looksAlike(second) &&
      !this.#seeing.has(`${second.session} ${call.f}`)
    ) {
      const forged = yield* ask(call, { within: "expired" });
      if (typeof forged === "object" && looksAlike(forged))
        this.unvouched.set(object, { f: call.f, old: first.session, fresh: second.session });
    }
    const counted = (!isUnsettled && seemsDeleted) || hasAppeared ? second : first;
    if (!(mayBeAnonymous || hasAppeared) || fresh.error || isSame(fresh)) return counted;

    // The object may just have changed between the two lookups.
    const third = yield* ask(call);
    if (typeof third === "string") return hasAppeared ? third : counted;
    if (!isSame(read(third))) return counted;

    const lost = yield* ask(call, { within: "expired" });
    const looksLost = typeof lost === "string" ? lost !== sessionLost : looksAlike(lost);
    if (looksLost && mayBeAnonymous) this.learn(call.f, { hidesLostSession: true });
    // If a lost session gets another response, the old session has a stale cache, provided that it still sees other writes.
    else if (mayBeAnonymous && (isUnsettled || seemsDeleted))
      this.#disputed.set(`${first.session} ${call.f}`, call.f);
    if (looksLost && !isUnsettled) return second;
    return hasAppeared && (!looksLost || typeof lost === "string")
      ? `only a new login sees the object. The user's session may have a stale cache: ${first.summary}`
      : counted;
  }

  /** Ends a round. If calls of an operation in doubt also hold in a new session, its effects outlive sessions. */
  *endRound(ask: Ask | false): Routine {
    const open = [...this.#doubted].filter((f) => !this.facts.get(f)?.outlivesSession);
    for (const f of open) {
      const calls = this.#witnesses.filter((call) => call.f === f).slice(-witnessCount);
      let hold = calls.length > 0;
      for (const call of calls) hold &&= ask && holdsIn(yield* ask(call, { within: "new" }), call);
      if (hold) this.learn(f, { outlivesSession: true });
    }
    this.#witnesses = [];
    for (const [place, f] of this.#disputed)
      if (!this.#seeing.has(place)) this.learn(f, { hidesLostSession: true });
    for (const ofRound of [this.#doubted, this.#seeing, this.#disputed]) ofRound.clear();
  }

  /** A session that sees a write now also worked for its earlier lookups. */
  #noteSeeing(session: unknown, f: string | undefined): void {
    this.#seeing.add(`${session} ${f}`);
    for (const [object, miss] of this.unvouched)
      if (miss.f === f && (miss.old === session || miss.fresh === session))
        this.unvouched.delete(object);
  }

  learn(f: string, fact: Facts): void {
    this.facts.set(f, { ...this.facts.get(f), ...fact });
  }

  #sharedRequest(call: MadeCall): Pick<Lookup, "sharedRequest"> {
    if (this.#objects.alike(call.eventually, call).size < 2) return {};
    return { sharedRequest: requestOf(call.eventually, call, "shared") ?? "" };
  }

  /** Null if both scopes give the object the same calls. */
  #standingInOtherScope(object: CalledObject, seen: LookupResponse, rules: Rules) {
    const [viewer] = object.calls as [MadeCall];
    const calls =
      viewer.eventually.scope === "shared"
        ? object.calls.filter((call) => ownerOf(call) === ownerOf(viewer))
        : [...this.#objects.alike(viewer.eventually, viewer)].flatMap((one) => one.calls);
    if (calls.length === object.calls.length) return null;
    calls.sort((a, b) => a.invocation.index - b.invocation.index);
    const other = { ...object, calls };
    const lookup = examine(other, seen, rules);
    const status = lookupStatusOf(lookup, calls, rules);
    if (status !== "unsettled") return status;
    // After a deletion, the system may have ignored later calls, or reused the id.
    const isDeleted = lookup.isAbsent && !lookup.lacksOnlyItems && lookup.holds.length > 0;
    return isDeleted || findRecreation(other, this.#objects, seen, rules).recreated
      ? "no-result"
      : status;
  }
}

function ownerOf(call: MadeCall): string | null {
  return requestOf(call.eventually, call, "user");
}

/** Any other `expect`, such as `status === 200`, may hold by chance. */
function holdsWithValues({ invocation, eventually }: MadeCall, { holds }: Lookup): boolean {
  const isOwn = ([name]: readonly string[]) => name === "value" || name === "result";
  return holds.includes(invocation.index) && eventually.reads?.some(isOwn) === true;
}

/** Whether the response has content that a call expects, so that it is no page for strangers. */
function showsContent({ calls }: CalledObject, { holds, isAbsent }: Lookup): boolean {
  const readsBody = ({ eventually }: MadeCall) =>
    eventually.reads?.some(([name]) => name === "body");
  return (
    !isAbsent && calls.some((call) => holds.includes(call.invocation.index) && readsBody(call))
  );
}

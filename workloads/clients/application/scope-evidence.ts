import { type Lookup, type LookupRule, type LookupsLine, standingOf } from "porcupine-ts";
import type { LookupResponse } from "../../../cluster/interfaces/custom-operations.ts";
import {
  type CalledObject,
  type CalledObjects,
  type MadeCall,
  requestOf,
} from "./called-objects.ts";
import { examine } from "./examine-object.ts";

type Rules = LookupsLine["rules"];
type Facts = Pick<
  LookupRule,
  | "isScopeConfirmed"
  | "outlivesSession"
  | "hidesLostSession"
  | "acceptsLostSession"
  | "sessionRuledOut"
>;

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
  /** In this round: the acknowledged calls that hold, and the operations that may have been lost with a session. */
  #witnesses: MadeCall[] = [];
  readonly #doubted = new Set<string>();
  /** In this round, by session and operation: where a lookup saw a write, and where a new login saw something else. */
  readonly #seeing = new Set<string>();
  readonly #disputed = new Map<string, string>();

  constructor(objects: CalledObjects) {
    this.#objects = objects;
  }

  /** Learns from a lookup, and returns what else could explain it if it is unsettled. */
  weigh(
    object: CalledObject,
    lookup: Lookup,
    seen: LookupResponse,
    rules: Rules,
  ): Pick<Lookup, "fitsScope" | "isOtherSession" | "sharedRequest"> {
    const { calls } = object;
    const { scope, isScopeGuessed } = calls[0]?.eventually ?? {};
    if (lookup.holds.length > 0 && !lookup.isAbsent)
      this.#seeing.add(`${seen.session} ${calls[0]?.f}`);
    // Without a login, nothing shows that the system has replaced a session.
    if (!isScopeGuessed)
      return scope === "session" && seen.session === undefined ? { isOtherSession: true } : {};
    const standing = standingOf(lookup, calls, rules);
    const isConfirmed = calls.every(({ f }) => this.facts.get(f)?.isScopeConfirmed);
    const otherwise = isConfirmed ? null : this.#standingInOtherScope(object, seen, rules);
    if (standing === "holds" && otherwise === "unsettled")
      for (const { f } of calls) this.learn(f, { isScopeConfirmed: true });
    const held = calls.filter(
      ({ invocation, completion }) =>
        completion?.type === "ok" && lookup.holds.includes(invocation.index),
    );
    this.#witnesses.push(...held);
    if (standing !== "unsettled") return this.#sharedRequest(calls[0] as MadeCall);
    const isOtherSession = calls.some(
      (call) => call.session !== seen.session && !held.includes(call),
    );
    if (isOtherSession) for (const { f } of calls) this.#doubted.add(f);
    return {
      ...(otherwise !== null &&
        otherwise !== "unsettled" && { fitsScope: scope === "user" ? "shared" : "user" }),
      ...(isOtherSession && { isOtherSession }),
    };
  }

  /** A new login contradicted this response. That is a stale cache only if the old session still sees other writes. */
  dispute(f: string, { session }: LookupResponse): void {
    this.#disputed.set(`${session} ${f}`, f);
  }

  /** Ends a round. For each operation in doubt, returns calls that hold now. If they also hold in a new session, its effects outlive sessions. */
  takeWitnesses(): MadeCall[][] {
    const open = [...this.#doubted].filter((f) => !this.facts.get(f)?.outlivesSession);
    const all = open.map((f) =>
      this.#witnesses.filter((call) => call.f === f).slice(-witnessCount),
    );
    this.#witnesses = [];
    for (const [place, f] of this.#disputed)
      if (!this.#seeing.has(place)) this.learn(f, { hidesLostSession: true });
    for (const ofRound of [this.#doubted, this.#seeing, this.#disputed]) ofRound.clear();
    return all;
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
    const ownerOf = (call: MadeCall) => requestOf(call.eventually, call, "user");
    const calls =
      viewer.eventually.scope === "shared"
        ? object.calls.filter((call) => ownerOf(call) === ownerOf(viewer))
        : [...this.#objects.alike(viewer.eventually, viewer)].flatMap((one) => one.calls);
    if (calls.length === object.calls.length) return null;
    calls.sort((a, b) => a.invocation.index - b.invocation.index);
    return standingOf(examine({ ...object, calls }, seen, rules), calls, rules);
  }
}

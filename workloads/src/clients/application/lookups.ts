// A lookup is the request that reads the object of a write, as its `eventually` declares. All calls with the same lookup share
// one object. This module only observes: it records whose `expect` the response meets, and the checker `eventually` decides.
//
// For example, calls 4 and 9 both rename show k1, and `GET /shows/k1` returns the title of call 4. The history gets
// `{ request: "GET /shows/k1", calls: [4, 9], holds: [4] }`. That is wrong if call 9 was acknowledged, and began after call 4 ended.

import type { Op } from "porcupine-ts";
import { failedCalls, type Lookup, type LookupRule, lookupStatusOf } from "porcupine-ts/internal";
import type { RunCheck } from "../../../../cluster/interfaces/command-checks.ts";
import type {
  CustomOperations,
  LookupResponse,
} from "../../../../cluster/interfaces/custom-operations.ts";
import type { Clock } from "../../../../cluster/interfaces/node-env.ts";
import { mapValues } from "../../../../cluster/interfaces/utilities/callbacks.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { type JournalLine, nemesisLine } from "../recorder.ts";
import {
  areCopies,
  type CalledObject,
  CalledObjects,
  hasResult,
  type MadeCall,
  nameOf,
} from "./called-objects.ts";
import { Controls } from "./controls.ts";
import {
  appliedCalls,
  examine,
  holdsIn,
  ignoresObject,
  indexOf,
  isAbsent,
  isPresent,
} from "./examine-object.ts";
import { Inferences } from "./inferences.ts";
import { ruleOf } from "./lookup-rule.ts";
import {
  type Ask,
  dealt,
  LookupSender,
  notSent,
  type OpenClient,
  sessionLost,
} from "./lookup-sender.ts";
import type { WriteEvidence } from "./lost-sessions.ts";
import { findRecreation, ruleOutCalls } from "./missing-results.ts";
import { mayBeMidway, ObjectProgress } from "./object-progress.ts";
import { readList } from "./read-list.ts";
import { ScopeEvidence } from "./scope-evidence.ts";
import { findDuplicate, Search } from "./search.ts";
import { watchNewCalls } from "./watch-new-calls.ts";

type LookupsOptions = {
  readonly operations: CustomOperations;
  readonly rng: Rng;
  readonly clock: Clock;
  readonly openClient: OpenClient;
  readonly runCheck?: RunCheck | undefined;
  readonly record: (line: JournalLine) => void;
};

type Selection = { readonly all: boolean; readonly including?: string };

/** Counts of all objects. `unsettled` includes those whose lookup `failed`, and the `final` ones, which no wait can change. `ObjectProgress` has the other two. */
export type Round = Readonly<
  Record<"unsettled" | "final" | "failed" | "advances" | "hints", number>
>;

const lookupsPerLine = 200;
/** A finding quotes one call of its object, but a doubt may excuse the first ones. */
const mismatchesMax = 5;
/** Lists are expensive, and many at once could time out. */
const listThreads = 4;

/** Sends the `eventually` requests of a run's calls. Rounds repeat, so the history gets only the results that changed. */
export class Lookups {
  readonly #options: LookupsOptions;
  readonly #objects: CalledObjects;
  readonly #scopes: ScopeEvidence;
  readonly #pending = new Map<Op["process"], Op>();
  readonly #rules: Record<string, LookupRule> = {};
  readonly #recorded = new Map<CalledObject, Lookup>();
  readonly #applied = new Map<CalledObject, number[]>();
  readonly #controls: Controls;
  readonly #searches = new Map<string, Search>();
  /** How many creations the last search covered. */
  #searchedCount = 0;
  readonly #progress = new ObjectProgress();
  readonly #sender: LookupSender;
  readonly #inferences: Inferences;

  constructor(options: LookupsOptions) {
    const { operations, rng, openClient, clock } = options;
    this.#options = options;
    this.#sender = new LookupSender(openClient, clock);
    this.#objects = new CalledObjects(operations);
    this.#inferences = new Inferences(this.#rules);
    this.#scopes = new ScopeEvidence(this.#objects);
    this.#controls = new Controls(operations, this.#objects, rng);
    for (const [f, { eventually, isOkAmbiguous }] of operations) {
      if (!eventually) continue;
      this.#rules[f] = { ...ruleOf(eventually), ...(isOkAmbiguous && { isOkAmbiguous }) };
      if (eventually.find) this.#searches.set(f, new Search(eventually.find, this.#objects));
    }
  }

  /** Takes each line of the history. */
  push(op: Op): void {
    this.#inferences.push(op);
    const invocation = this.#pending.get(op.process);
    if (op.type === "invoke") this.#pending.set(op.process, op);
    else if (invocation !== undefined) {
      this.#pending.delete(op.process);
      if (op.type === "ok") this.#sender.servers[op.f] ??= op.node;
      this.#objects.add(invocation, op);
      this.#controls.observe(invocation, { ...op, type: op.type });
    }
  }

  /** Looks up all objects, or those that may be unsettled or have new calls, and those of the operation `including`. No call may be in flight. */
  poll(which: Selection, done: (round: Round) => void): void {
    this.#sender.isStopped = false;
    this.#sender.start(this.#round(which), done);
  }

  *#round({ all, including }: Selection): Routine<Round> {
    const queues = Object.keys(this.#rules).map((f) => [f]);
    for (const [f, control] of yield* this.#sender.each(queues, (f, ask) =>
      this.#controls.lookUp(f, ask),
    ))
      if (control) this.#learn(f, { control });
    const isWanted = (object: CalledObject) =>
      all || this.#mayChange(object) || object.calls.some(({ f }) => f === including);
    const changes = yield* this.#lookUp(isWanted, all);
    // A search in the last round alone would look like progress.
    const hasNews = this.#objects.creations
      .slice(this.#searchedCount)
      .some((call) => !hasResult(call));
    if (this.#searches.size > 0 && (all || hasNews)) {
      const before = [...this.#objects.found.values()];
      yield* this.#search();
      const touched = new Set([...before, ...this.#objects.found.values()].flat());
      changes.push(
        ...(yield* this.#lookUp(
          ({ request, lacks }) => touched.has(request) || lacks !== undefined,
          all,
        )),
      );
    }
    yield* this.#sender.inThread((ask) => this.#scopes.endRound(all && ask));
    if (all || changes.length > 0) this.#record(changes);
    const failed = [...this.#recorded.values()].filter(({ error }) => error !== undefined).length;
    const due = [...this.#objects.byRequest.values()].filter((one) => this.#isDue(one));
    const { advances, hints } = this.#progress;
    return {
      unsettled: due.length,
      final: due.filter(({ lacks }) => lacks).length,
      failed,
      advances,
      hints,
    };
  }

  #learn(f: string, facts: Partial<LookupRule>): void {
    this.#rules[f] = { ...(this.#rules[f] as LookupRule), ...facts };
  }

  /** Returns the lookups that the history needs. */
  *#lookUp(isWanted: (object: CalledObject) => boolean, isExact: boolean): Routine<Lookup[]> {
    // An object stays with one thread, and so with one replica. Otherwise a second try could hide a stale cache.
    const queues = dealt([...this.#objects.byRequest.values()]).map((own) =>
      own.filter(isWanted).sort((a, b) => Number(this.#hasFailed(a)) - Number(this.#hasFailed(b))),
    );
    const latest = yield* this.#sender.each(queues, (object, ask) =>
      this.#observe(object, ask, isExact),
    );
    const lookupAt = (request: string) => {
      const object = this.#objects.byRequest.get(request) as CalledObject;
      return latest.get(object) ?? this.#recorded.get(object);
    };
    // A response may contain the time, so its text counts only in a round of all objects.
    const textOf = (one?: Lookup) =>
      JSON.stringify(isExact ? one : { ...one, response: null, mismatches: null });
    return [...latest].flatMap(([object, observed]) => {
      const lookup: Lookup = {
        ...observed,
        ...findDuplicate(object, lookupAt),
        ...(this.#objects.wasRepeated(object) && { wasRepeated: true }),
      };
      if (textOf(lookup) === textOf(this.#recorded.get(object))) return [];
      this.#progress.noteCalls(lookup, !this.#isDue(object));
      this.#recorded.set(object, lookup);
      return lookup;
    });
  }

  *#search(): Routine {
    const { creations, byRequest } = this.#objects;
    this.#searchedCount = creations.length;
    const sessionFor = ({ eventually }: MadeCall) =>
      this.#scopes.needsNewLogins && eventually.scope !== "session" ? "newest" : undefined;
    const read = (calls: MadeCall[]) =>
      this.#sender.each(dealt(calls, listThreads), (call, ask) =>
        readList(
          call,
          (one, how) => ask(one, { ...how, within: sessionFor(call) }),
          this.#options.runCheck,
        ),
      );
    const lookupOf = (call: MadeCall) =>
      this.#recorded.get(byRequest.get(nameOf(call)) as CalledObject);
    for (const [f, search] of this.#searches) {
      const calls = creations.filter((call) => call.f === f);
      if (calls.length > 0) this.#learn(f, { search: yield* search.run(calls, read, lookupOf) });
    }
  }

  #record(changes: Lookup[]): void {
    const rules = mapValues(this.#rules, (rule, f) => ({ ...rule, ...this.#scopes.facts.get(f) }));
    do {
      const lookups = changes.splice(0, lookupsPerLine);
      this.#options.record(nemesisLine("lookups", { rules, lookups }));
    } while (changes.length > 0);
  }

  /** As of the last round. */
  evidence(): WriteEvidence {
    const calls = [...this.#recorded.keys()].flatMap((object) =>
      object.lacks ? [] : object.calls,
    );
    const look = (index: number, sentIn: string, test: typeof isPresent) =>
      this.#sender.inThread(function* (ask) {
        const call = calls.find((one) => indexOf(one) === index);
        if (call === undefined) return null;
        const within = call.eventually.scope === "session" && sentIn !== "new" ? "own" : "new";
        const seen = yield* ask(call, { within });
        return typeof seen === "string" ? null : test(call, seen);
      });
    return {
      missing: this.#missingCalls().map(indexOf),
      applied: [...this.#applied.values()].flat(),
      shows: (index, sentIn) => look(index, sentIn, (call, seen) => holdsIn(seen, call)),
      // Only a success counts, because a declared `absent` may be false for status 404.
      findsObject: (index) =>
        look(index, "new", (call, seen) => seen.mayBeAnonymous === true && isPresent(call, seen)),
    };
  }

  /** Records the calls that a lost session may explain. */
  recordUndecided(calls: ReadonlySet<number>): void {
    const missing = this.#missingCalls();
    for (const f of new Set(missing.flatMap((one) => (calls.has(indexOf(one)) ? one.f : [])))) {
      const lost = missing.filter((one) => one.f === f && !calls.has(indexOf(one)));
      this.#scopes.learn(f, { acceptsLostSession: true, sessionRuledOut: lost.map(indexOf) });
      this.#record([]);
    }
  }

  /** Withdraws the lookups that missed their object in a login which does not work. */
  *withdrawBlind(works: (session: number, write: number) => Routine<boolean>): Routine {
    const error =
      "it found nothing, but the system may not know the user's new login: it accepted no write in it either";
    for (const [session, misses] of Map.groupBy(
      [...this.#scopes.unvouched],
      ([, { fresh }]) => fresh,
    )) {
      const objects = misses.map(([object]) => object).filter((one) => this.#isDue(one));
      const write = objects
        .flatMap(({ calls }) => calls)
        .find(({ completion }) => completion?.type === "ok");
      if (write && !(yield* works(session, indexOf(write))))
        this.#record(objects.map((object) => examine(object, error, this.#rules)));
    }
  }

  /** The calls that are owed, and of which nothing shows. */
  #missingCalls(): MadeCall[] {
    return [...this.#recorded]
      .filter(([object, { error }]) => error === undefined && this.#isDue(object))
      .flatMap(([{ calls }, lookup]) => {
        const failed = failedCalls({ lookup, calls, others: [], rejected: [], rules: this.#rules });
        return calls.filter(
          (call) =>
            ![lookup.holds, lookup.traces].some((shown) => shown?.includes(indexOf(call))) &&
            failed.some((one) => areCopies(one, call)),
        );
      });
  }

  /** Returns a check whether an object that is first called from now on reaches its final state. It records nothing. */
  watchNewCalls(): (done: (isReached: boolean) => void) => void {
    const check = watchNewCalls(this.#objects, this.#options.operations, (f) => this.isUnproven(f));
    return (done) => this.#sender.start(this.#sender.inThread(check), done);
  }

  /** Ends the current round when the requests in flight have ended. The remaining lookups count as failed. */
  stop(): void {
    this.#sender.isStopped = true;
  }

  /** Whether the inferred `eventually` of this operation has not held so far. */
  isUnproven(f: string): boolean {
    return this.#rules[f]?.unproven !== undefined;
  }

  /** Whether the last round missed a call that only an inferred `eventually` demands. */
  missesInferred(): boolean {
    return this.#missingCalls().some(({ eventually }) => eventually.isInferred);
  }

  #mayChange(object: CalledObject): boolean {
    return this.#isDue(object) || mayBeMidway(object, this.#recorded.get(object) as Lookup);
  }

  #isDue(object: CalledObject): boolean {
    const lookup = this.#recorded.get(object);
    if (lookup?.calls.length !== object.calls.length) return true;
    return lookupStatusOf(lookup, object.calls, this.#rules) === "unsettled";
  }

  #hasFailed(object: CalledObject): boolean {
    return (this.#recorded.get(object)?.error ?? notSent) !== notSent;
  }

  *#observe(object: CalledObject, ask: Ask, looksTwice: boolean): Routine<Lookup> {
    const { request, calls, rejected, lacks } = object;
    const rules = this.#rules;
    const blank = { request, calls: calls.map(indexOf), holds: [] };
    const call = calls[0] ?? rejected[0];
    // `find` no longer lists it.
    if (call === undefined) return blank;
    if (lacks !== undefined)
      return {
        ...blank,
        lacks,
        ...(this.#objects.found.get(call.invocation)?.[0] && { traces: blank.calls }),
      };
    const first = yield* ask(call);
    const seen = looksTwice ? yield* this.#scopes.secondLook(object, first, ask, rules) : first;
    const examined = examine(object, seen, rules);
    this.#inferences.note(object, examined);
    this.#applied.set(
      object,
      typeof seen === "string" ? [] : appliedCalls(object, examined, seen, rules),
    );
    if (typeof seen === "string")
      return seen === sessionLost ? { ...blank, isSessionLost: true } : examined;
    for (const one of calls)
      if (ignoresObject(one, seen)) this.#learn(one.f, { isAlwaysTrue: true });
    const lookup = this.#withEvidence(object, examined, seen);
    const mayBeDuplicate = calls.some(({ found }) => found?.after[0]);
    if (lookupStatusOf(lookup, calls, rules) === "holds" && !mayBeDuplicate) return lookup;
    if (this.#isDue(object)) this.#progress.noteAmounts(object, seen);
    const failed = failedCalls({ lookup, calls, rules, others: [], rejected: [] }) as MadeCall[];
    const { status, body } = Object(seen.values);
    // The fields of an absent object would only distract from its absence.
    const mismatches = failed
      .slice(0, mismatchesMax)
      .filter((one) => !(isAbsent(one, seen) && (status >= 400 || body === null)))
      .map((one) => [indexOf(one), one.eventually.falseParts(one, seen)[0]?.describe()]);
    return {
      ...lookup,
      others: this.#objects.othersOf(object),
      response: seen.summary,
      mismatches: Object.fromEntries(mismatches),
    };
  }

  /** Adds what the response shows about calls without a result, and about whose object it is. */
  #withEvidence(object: CalledObject, examined: Lookup, seen: LookupResponse): Lookup {
    let lookup = { ...examined, ...ruleOutCalls(object, examined, seen) };
    if (lookupStatusOf(lookup, object.calls, this.#rules) === "unsettled")
      lookup = { ...lookup, ...findRecreation(object, this.#objects, seen, this.#rules) };
    return { ...lookup, ...this.#scopes.weigh(object, lookup, seen, this.#rules) };
  }
}

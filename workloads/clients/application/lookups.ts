import { failedCalls, type Lookup, type LookupRule, type Op, standingOf } from "porcupine-ts";
import { mapValues } from "../../../cluster/interfaces/callbacks.ts";
import type {
  Call,
  CustomOperations,
  Eventually,
  LookupResponse,
} from "../../../cluster/interfaces/custom-operations.ts";
import type { Rng } from "../../../cluster/interfaces/rng.ts";
import { resultOf } from "../../../nemesis/actor/interpreter.ts";
import { type CustomGenerator, withCustomOperations } from "../generators/custom.ts";
import { isLaterStep } from "../generators/journeys.ts";
import { type JournalLine, nemesisLine } from "../recorder.ts";
import {
  areCopies,
  type CalledObject,
  CalledObjects,
  type MadeCall,
  requestOf,
} from "./called-objects.ts";
import { appliedCalls, evaluate, examine, holdsIn, indexOf, isPresent } from "./examine-object.ts";
import { Inferences } from "./inferences.ts";
import {
  type Job,
  LookupSender,
  notSent,
  type OpenClient,
  type Seen,
  sessionLost,
} from "./lookup-sender.ts";
import type { WriteEvidence } from "./lost-sessions.ts";
import { findRecreation, ruleOutCalls } from "./missing-results.ts";
import { mayBeMidway, ObjectProgress } from "./object-progress.ts";
import { ScopeEvidence } from "./scope-evidence.ts";

type LookupsOptions = {
  readonly operations: CustomOperations;
  readonly rng: Rng;
  readonly openClient: OpenClient;
  readonly record: (line: JournalLine) => void;
};

/** Counts of all objects. `unsettled` includes those whose lookup `failed`. `ObjectProgress` has the other two. */
export type Round = Readonly<Record<"unsettled" | "failed" | "advances" | "hints", number>>;

const threadCount = 8;
const idleChecksMax = 5;
const lookupsPerLine = 200;
/** How many calls are generated to find one whose object is unused. */
const draftCount = 30;
const caller = { process: 0, thread: 0 };
/** A user who makes no calls. No run has this many clients. */
const stranger = 100_000;

/** Sends the `eventually` requests of a run's calls. Rounds repeat, so the history gets only the results that changed. */
export class Lookups {
  readonly #options: LookupsOptions;
  readonly #objects: CalledObjects;
  readonly #scopes: ScopeEvidence;
  readonly #pending = new Map<Op["process"], Op>();
  readonly #rules: Record<string, LookupRule> = {};
  readonly #recorded = new Map<CalledObject, Lookup>();
  readonly #applied = new Map<CalledObject, number[]>();
  /** Generates calls that are never made. Their values have the usual form, but no run counts that far. */
  readonly #drafts: CustomGenerator;
  readonly #progress = new ObjectProgress();
  #unused = 900_000_000;
  readonly #sender: LookupSender;
  readonly #inferences: Inferences;

  constructor(options: LookupsOptions) {
    const { operations, rng } = options;
    this.#options = options;
    this.#sender = new LookupSender(options.openClient);
    this.#objects = new CalledObjects(operations);
    this.#inferences = new Inferences(this.#rules);
    this.#scopes = new ScopeEvidence(this.#objects);
    const draws = { rng, uniqueValue: () => `v${this.#unused++}` };
    this.#drafts = withCustomOperations({ build: ({ f }) => ({ f }) }, operations, draws);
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
      this.#drafts.observe?.(caller, invocation, { ...op, type: op.type });
    }
  }

  /** Looks up all objects, or those that may be unsettled or have new calls, and those of the operation `including`. No call may be in flight. */
  poll(
    { all, including }: { readonly all: boolean; readonly including?: string },
    done: (round: Round) => void,
  ): void {
    this.#sender.isStopped = false;
    const objects = [...this.#objects.byRequest.values()];
    const controls = [...this.#options.operations].flatMap(([f, { eventually }]) =>
      eventually ? [this.#control(f, eventually)] : [],
    );
    const changes: Lookup[] = [];
    const jobOf = (object: CalledObject): Job => {
      const call = (object.calls[0] ?? object.rejected[0]) as MadeCall;
      const update: Job["onSeen"] = (seen) => void changes.push(...this.#update(object, seen, all));
      return {
        call,
        onSeen: (seen) => (all && this.#secondLook(object, seen, update)) || update(seen),
      };
    };
    // An object stays with one thread, and so with one replica. Otherwise a second try could hide a stale cache.
    const queues = Array.from({ length: threadCount }, (_, thread) =>
      objects
        .filter(
          (object, at) =>
            at % threadCount === thread &&
            (all || this.#mayChange(object) || object.calls.some(({ f }) => f === including)),
        )
        .sort((a, b) => Number(this.#hasFailed(a)) - Number(this.#hasFailed(b)))
        .map(jobOf),
    );
    const finish = (): void => {
      if (all || changes.length > 0) this.#record(changes);
      const failed = [...this.#recorded.values()].filter(({ error }) => error !== undefined).length;
      const unsettled = objects.filter((one) => this.#isDue(one)).length;
      const { advances, hints } = this.#progress;
      done({ unsettled, failed, advances, hints });
    };
    const probeSessions = (): void => {
      const witnesses = this.#scopes.takeWitnesses();
      this.#sender.send(
        [all ? witnesses.flatMap((calls) => this.#inNewSessions(calls)) : []],
        finish,
      );
    };
    this.#sender.send(controls, () => this.#sender.send(queues, probeSessions));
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
    const calls = [...this.#recorded.keys()].flatMap((object) => object.calls);
    const look = (index: number, sentIn: Job["within"], test: typeof isPresent) =>
      resultOf<boolean | null>((done) => {
        const call = calls.find((one) => indexOf(one) === index);
        if (call === undefined) return done(null);
        const within = call.eventually.scope === "session" && sentIn !== "new" ? "own" : "new";
        const onSeen = (seen: Seen) =>
          void done(typeof seen === "string" ? null : test(call, seen));
        this.#sender.send([[{ call, within, onSeen }]], () => undefined);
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

  #missingCalls(): MadeCall[] {
    return [...this.#recorded]
      .filter(([object, { error }]) => error === undefined && this.#isDue(object))
      .flatMap(([{ calls }, lookup]) => {
        const failed = failedCalls({ lookup, calls, others: [], rejected: [], rules: this.#rules });
        return calls.filter(
          (call) =>
            !lookup.holds.includes(indexOf(call)) && failed.some((one) => areCopies(one, call)),
        );
      });
  }

  /** Returns a check whether an object that is first called from now on reaches its final state. It records nothing. */
  watchNewCalls(): (done: (isReached: boolean) => void) => void {
    const knownCount = this.#objects.byRequest.size;
    let idleCount = 0;
    return (done) => {
      const fresh = [...this.#objects.byRequest.values()].slice(knownCount);
      const all = fresh
        .map((object) => this.#latestCalls(object))
        .filter(({ length }) => length > 0);
      // An early step of a journey may hold without any background work.
      const final = all
        .filter(([call]) => this.#isLastChecked(call?.f ?? ""))
        .slice(0, threadCount);
      if (final.length === 0 && ++idleCount < idleChecksMax) return done(false);
      // If no journey gets that far, each earlier step must hold. A load that only revisits older objects cannot show progress.
      const steps = [...new Set(all.map(([call]) => call?.f))];
      const open = new Set(
        final.length > 0 ? [final] : steps.map((f) => all.filter(([call]) => call?.f === f)),
      );
      const jobs = [...open].flatMap((objects) =>
        objects.slice(0, threadCount).map(
          (calls): Job => ({
            call: calls[0] as MadeCall,
            onSeen: (seen) => {
              if (calls.some((call) => holdsIn(seen, call))) open.delete(objects);
            },
          }),
        ),
      );
      this.#sender.send([jobs], () => done(open.size === 0));
    };
  }

  /** The acknowledged calls of an object's latest operation. Empty if nothing says what that operation leaves behind. */
  #latestCalls({ calls }: CalledObject): MadeCall[] {
    const acknowledged = calls.filter(({ completion }) => completion?.type === "ok");
    return acknowledged.filter(({ f }) => f === acknowledged.at(-1)?.f && !this.isUnproven(f));
  }

  #isLastChecked(f: string): boolean {
    const { operations } = this.#options;
    const steps = operations.get(f)?.journey?.steps ?? [f];
    return f === steps.findLast((one) => operations.get(one)?.eventually && !this.isUnproven(one));
  }

  /** Ends the current round when the requests in flight have ended. The remaining lookups count as failed. */
  stop(): void {
    this.#sender.isStopped = true;
  }

  /** Whether the inferred `eventually` of this operation has not held so far. */
  isUnproven(f: string): boolean {
    return this.#rules[f]?.unproven !== undefined;
  }

  #mayChange(object: CalledObject): boolean {
    return this.#isDue(object) || mayBeMidway(object, this.#recorded.get(object) as Lookup);
  }

  #isDue(object: CalledObject): boolean {
    const lookup = this.#recorded.get(object);
    if (lookup?.calls.length !== object.calls.length) return true;
    return standingOf(lookup, object.calls, this.#rules) === "unsettled";
  }

  /** Some applications respond to a lost session as if the user's objects did not exist, or with an ordinary page. */
  #secondLook(object: CalledObject, first: Seen, update: Job["onSeen"]): Job | undefined {
    const [call] = object.calls;
    if (!call?.eventually.scope || call.eventually.scope === "session" || typeof first === "string")
      return undefined;
    const read = (seen: Seen) => examine(object, seen, this.#rules);
    const old = read(first);
    const mayBeAnonymous = first.mayBeAnonymous && (old.isAbsent || old.holds.length === 0);
    const isUnsettled = standingOf(old, object.calls, this.#rules) === "unsettled";
    // A lost session would also confirm every deletion.
    const seemsDeleted = first.session !== undefined && old.isAbsent && old.holds.length > 0;
    if (!(isUnsettled ? old.isAbsent || mayBeAnonymous : seemsDeleted)) return undefined;
    const isSame = ({ holds, isAbsent }: Lookup) =>
      isAbsent === old.isAbsent && String(holds) === String(old.holds);
    let hasAppeared = false;
    // If a lost session gets another response, the old session may have a stale cache instead.
    const compare: Job["onSeen"] = (lost) => {
      const looksLost = typeof lost === "string" ? lost !== sessionLost : isSame(read(lost));
      if (looksLost && mayBeAnonymous) this.#scopes.learn(call.f, { hidesLostSession: true });
      else if (mayBeAnonymous) this.#scopes.dispute(call.f, first);
      if (hasAppeared && (!looksLost || typeof lost === "string"))
        update(
          `only a new login sees the object. The user's session may have a stale cache: ${first.summary}`,
        );
    };
    // The object may just have changed between the two lookups.
    const confirm: Job["onSeen"] = (third) => {
      if (typeof third === "string") return hasAppeared ? update(third) : undefined;
      return isSame(read(third)) ? { call, within: "expired", onSeen: compare } : undefined;
    };
    const onSeen: Job["onSeen"] = (second) => {
      const fresh = read(second);
      hasAppeared = isUnsettled && old.isAbsent === true && fresh.holds.length > 0;
      update(!isUnsettled || hasAppeared ? second : first);
      return (mayBeAnonymous || hasAppeared) && !fresh.error && !isSame(fresh)
        ? { call, onSeen: confirm }
        : undefined;
    };
    return { call, within: "new", onSeen };
  }

  #hasFailed(object: CalledObject): boolean {
    return (this.#recorded.get(object)?.error ?? notSent) !== notSent;
  }

  /** Returns the lookup if the history needs it. A response may contain the time, so its text counts only if `isExact`. */
  #update(object: CalledObject, seen: Seen, isExact: boolean): Lookup[] {
    let lookup = examine(object, seen, this.#rules);
    this.#inferences.note(object, lookup);
    const applied = typeof seen === "string" ? [] : appliedCalls(object, lookup, seen, this.#rules);
    this.#applied.set(object, applied);
    if (seen === sessionLost)
      lookup = { request: lookup.request, calls: lookup.calls, holds: [], isSessionLost: true };
    else if (typeof seen !== "string") lookup = this.#withEvidence(object, lookup, seen);
    if (typeof seen !== "string" && standingOf(lookup, object.calls, this.#rules) !== "holds") {
      lookup = { ...lookup, others: this.#objects.othersOf(object), response: seen.summary };
      if (this.#isDue(object)) this.#progress.noteAmounts(object, seen);
    }
    const textOf = (one?: Lookup) => JSON.stringify({ ...one, response: isExact && one?.response });
    if (textOf(lookup) === textOf(this.#recorded.get(object))) return [];
    this.#progress.noteCalls(lookup, !this.#isDue(object));
    this.#recorded.set(object, lookup);
    return [lookup];
  }

  /** Adds what the response shows about calls without a result, and about whose object it is. */
  #withEvidence(object: CalledObject, examined: Lookup, seen: LookupResponse): Lookup {
    let lookup = { ...examined, ...ruleOutCalls(object, examined, seen) };
    const hasUnplaced = this.#objects.unplaced.length > 0;
    if (hasUnplaced && standingOf(lookup, object.calls, this.#rules) === "unsettled")
      lookup = { ...lookup, ...findRecreation(object, this.#objects, seen, this.#rules) };
    return { ...lookup, ...this.#scopes.weigh(object, lookup, seen, this.#rules) };
  }

  #inNewSessions(calls: readonly MadeCall[]): Job[] {
    let heldCount = 0;
    return calls.map((call) => ({
      call,
      within: "new",
      onSeen: (seen) => {
        if (holdsIn(seen, call) && ++heldCount === calls.length)
          this.#scopes.learn(call.f, { outlivesSession: true });
      },
    }));
  }

  /** The lookup for a call that was never made. Its `from` values are real, because an earlier call may create the object. */
  #control(f: string, eventually: Eventually): Job[] {
    const { expect, needsResult, ignoredAfter, changesField, createdBy, holds, isAbsent } =
      eventually;
    const rule = {
      expect,
      ...(needsResult && { needsResult }),
      ...(ignoredAfter && { ignoredAfter }),
      ...(changesField && { changesField }),
      ...(createdBy && { createdBy }),
      ...(eventually.isInferred && { unproven: "existence" as const }),
    };
    this.#rules[f] ??= rule;
    if (needsResult) return [];
    const drafts = Array.from(
      { length: draftCount },
      () => this.#drafts.draft(f, `k0-${this.#unused++}`) ?? [],
    ).flat();
    const isUnused = (one: Call) => !this.#objects.byRequest.has(requestOf(eventually, one) ?? "");
    // Behind a request such as `GET /cart`, only another user has an unused object.
    const call =
      eventually.isFixed && !isLaterStep(f, this.#options.operations)
        ? drafts.map((one) => ({ ...one, user: stranger })).find(isUnused)
        : drafts.find((one) => isUnused(one) && this.#objects.alike(eventually, one).size === 0);
    if (call === undefined) return [];
    const onSeen: Job["onSeen"] = (seen) => {
      if (typeof seen === "string") return;
      const control = {
        isAbsent: evaluate(() => isAbsent(call, seen)) === true,
        // The arguments of a single call may equal the initial state by chance.
        holds: drafts.every((draft) => evaluate(() => holds(draft, seen)) === true),
      };
      this.#rules[f] = { ...rule, ...this.#rules[f], control };
    };
    return [{ call, onSeen }];
  }
}

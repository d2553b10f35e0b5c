import type { Op } from "../history/history.ts";
import { checkedLines } from "../history/nemesis-lines.ts";
import type { IsIgnored } from "./compare/compare-states.ts";
import { type LearnedControls, learn, type ObservedTrial, type Order } from "./compare/controls.ts";
import { type Difference, differences } from "./compare/differences.ts";
import { type SortedControls, sortControls } from "./compare/undone-controls.ts";
import { isVariation, shape } from "./compare/variation.ts";
import { type Comparison, compareTrials } from "./decide/compare-trials.ts";
import { pairContextOf } from "./decide/rule-context.ts";
import {
  type CallId,
  type CallSiteLine,
  type ExplorationLine,
  familyOf,
  hasFailed,
  type Observation,
  type PlannedFault,
  type PlannedPair,
  resultRead,
  roleOf,
  type SnapshotLine,
  type SweepLine,
  type Trial,
  type TrialLine,
} from "./lines.ts";
import { changeOf, fieldOf, type Place, type State } from "./normalize/places.ts";
import { stateOf } from "./normalize/states.ts";
import { typed } from "./normalize/values.ts";
import { Outages } from "./outages.ts";
import { upgradeTrial } from "./stored-lines.ts";

// A pair is two actors that race, or one operation with faults (a sweep). Its controls are trials that run the actors one after
// the other without a fault, in an order such as `01`. A snapshot has the responses to the reads that follow a trial. It is
// settled once the background work has ended. An outage ends a boot of the application.

export type PairComparison = Comparison & Pick<SortedControls, "needed" | "unresolved">;

/** A value that varies among the controls of this many pairs is ignored in all. Two controls can agree by chance. */
const witnessPairs = 2;

/** Follows the lines of an exploration. The run uses it to choose its next trials, and the checker for the verdict. */
export class Exploration {
  plan: ExplorationLine = { pairs: [], ignore: [] };
  readonly trials: Map<number, Trial> = new Map();
  /** By pair. */
  readonly sweeps: Map<string, SweepLine> = new Map();
  readonly outages: Outages = new Outages(this.trials, (trial) => this.familyOf(trial));
  readonly #needsSettled: boolean;
  readonly #sites: CallSiteLine[] = [];
  /** By pair. The states themselves are large, so they are built again for each comparison. */
  readonly #varying = new Map<string, LearnedControls["varying"]>();
  /** The trials that have a snapshot from the current boot. */
  readonly #provisional = new Set<number>();
  /** By kind of id. */
  readonly #highest = new Map<string, number>();
  /** The fields that all controls of some order have. */
  readonly #fields = new Set<string>();
  /** The counts of the effects that ids already assign to their trials. */
  readonly #needless = new Set<string>();
  /** By pair: the reads that some snapshot of a control had. */
  readonly #worked = new Map<string, Set<string>>();
  /** The time of the latest snapshot. A trial is recorded late, but always before the next snapshot. */
  #observedAtMs = 0;
  /** The latest trial that has killed a service. */
  #lastKill = -1;

  constructor(snapshots: "settled" | "all") {
    this.#needsSettled = snapshots === "settled";
  }

  push(op: Pick<Op, "process" | "f" | "value" | "time">): void {
    const [line, nowMs] = [checkedLines.read(op), (op.time ?? 0) / 1e6];
    switch (line?.f) {
      case "exploration":
        [this.plan, this.#observedAtMs] = [line.value, nowMs];
        break;
      case "sweep":
        this.sweeps.set(line.value.pair, line.value);
        break;
      case "call-site":
        this.#sites.push(line.value);
        break;
      case "service-restart":
        this.outages.restarts.push(line.value);
        break;
      case "outage":
        this.outages.add(line.value);
        this.#provisional.clear();
        this.#varying.clear();
        break;
      case "trial":
        this.trials.set(line.value.id, {
          ...upgradeTrial(line.value),
          ...{ reads: {}, isSettled: false, sentAtMs: this.#observedAtMs, seenAtMs: {} },
        });
        if (line.value.trace && this.faultOf(line.value)?.how === "kill-after")
          this.#lastKill = line.value.id;
        for (const [name, id] of Object.entries(line.value.ids))
          this.#highest.set(
            kindOf(name),
            Math.max(Number(id), this.#highest.get(kindOf(name)) ?? 0),
          );
        break;
      case "snapshot":
        this.#addSnapshot(line.value, nowMs);
    }
  }

  #addSnapshot({ trial: id, reads, ...rest }: SnapshotLine, nowMs: number): void {
    this.#observedAtMs = nowMs;
    const trial = this.trials.get(id);
    if (trial === undefined) return;
    const usable = trial.isControl ? this.#withoutErrors(trial.pair, reads) : reads;
    const seenAtMs = { ...trial.seenAtMs };
    for (const read of Object.keys(reads)) seenAtMs[read] = nowMs;
    const seen = { ...rest, seenAtMs, ...(this.#lastKill > id && { laterKill: this.#lastKill }) };
    this.trials.set(id, { ...trial, ...seen, reads: { ...trial.reads, ...usable } });
    this.#provisional.add(id);
    this.outages.noteWorking(id);
    this.#varying.delete(trial.pair);
  }

  faultOf({ pair, fault }: TrialLine): PlannedFault | undefined {
    return this.sweeps.get(pair)?.faults.find(({ name }) => name === fault);
  }

  /** Undefined unless an extra trial has failed this call of the actor `f`. */
  siteOf(f: string, id: CallId): CallSiteLine | undefined {
    const keys = ["caller", "callee", "call", "occurrence"] as const;
    return this.#sites.find((one) => one.f === f && keys.every((key) => one[key] === id[key]));
  }

  /** A race is similar only to those of its own pair. */
  familyOf(trial: Trial): string {
    const fault = this.faultOf(trial);
    return fault ? familyOf(fault) : trial.pair;
  }

  /** A server error in a control is no legal state, because a race may have broken a list that all trials share. */
  #withoutErrors(pair: string, reads: Trial["reads"]): Trial["reads"] {
    const worked = this.#worked.get(pair) ?? new Set();
    this.#worked.set(pair, worked);
    const usable = { ...reads };
    for (const [read, seen] of Object.entries(reads)) {
      if (hasFailed(seen)) usable[read] = { problem: seen.problem ?? `status ${seen.status}` };
      // A route that the file asks nothing of may have a `value` that has never fit its requests.
      const isOptional = seen.isCounted && !seen.promisedBy?.[0];
      if (!isDown(seen) && !isOptional) worked.add(read);
    }
    return usable;
  }

  /** Describes a read that has worked for the controls of a pair, and now fails for all of them. */
  lostRead({ name }: PlannedPair): string | undefined {
    const controls = [...this.trials.values()].filter((one) => one.pair === name && one.isControl);
    for (const read of this.#worked.get(name) ?? []) {
      const seen = controls.flatMap(({ reads }) => reads[read] ?? []);
      if (seen.every(isDown))
        return `${read} worked at first, but no longer does: ${seen[0]?.problem ?? "`errorIf` matches it"}`;
    }
    return undefined;
  }

  compare(pair: PlannedPair): PairComparison {
    const races = this.#observed(pair, false);
    const { undone, needed, unresolved, ...learned } = this.#learn(pair, races);
    const pairContext = pairContextOf({
      pair,
      plan: this.plan,
      learned,
      isIgnored: this.ignoredIn(pair),
    });
    const tests = [...undone, ...races].sort((a, b) => a.id - b.id);
    return { ...compareTrials(tests, pairContext), needed, unresolved };
  }

  /** Whether a place, or one around it, varies without any race. */
  ignoredIn(pair: PlannedPair): IsIgnored {
    const varyingIn = (one: PlannedPair) => this.#varying.get(one.name) ?? this.#learn(one).varying;
    // In other pairs the workers run freely, so the very race that this pair looks for makes their controls vary.
    const witnesses = pair.roles?.includes("work") ? [] : this.plan.pairs;
    const [own, all] = [varyingIn(pair), witnesses.map(varyingIn)];
    return (difference) => {
      const { read, path } = difference;
      if (this.#needless.has(read)) return true;
      const field = fieldOf(difference);
      // A list of other objects can have one of the trial's ids by chance.
      if (path.at(-1)?.startsWith("[id ") && !this.#fields.has(field)) return true;
      const outer = path.map((_, end) => fieldOf({ read, path: path.slice(0, end) }));
      const varies = (aspect: string) =>
        own.get(field)?.has(aspect) ||
        (aspect !== shape &&
          all.filter((one) => one.get(field)?.has(aspect)).length >= witnessPairs);
      return outer.some((one) => own.get(one)?.has(shape)) || isVariation(difference, varies);
    };
  }

  /** What the last call of each order changes, with its operation, as far as the pair has the controls for that. */
  *effectsIn(comparison: Comparison): Generator<[f: string, effect: Difference[]]> {
    const { pair, learned } = comparison;
    for (const order of learned.orders.keys()) {
      const slot = order.endsWith("0") ? 0 : 1;
      const effect = roleOf(pair, slot) === "write" && this.#effectOf(comparison, order);
      if (effect) yield [pair.operations[slot], effect];
    }
  }

  /** False if a control has shown that the worker of this pair changes no read. A read that fails leaves that open. */
  showsWork(pair: PlannedPair): boolean {
    const trial = [...this.trials.values()].findLast((one) => one.pair === pair.name && one.work);
    if (!trial?.work || Object.values(trial.work[0]).some(hasFailed)) return true;
    const [before, after] = trial.work;
    const changes = differences(this.#stateOf(before, trial), this.#stateOf(after, trial));
    return !changes.every(this.ignoredIn(pair));
  }

  #effectOf({ pair, learned: { orders } }: Comparison, order: Order): Difference[] | undefined {
    const [before, after] = [orders.get(order.slice(0, -1))?.[0], orders.get(order)?.[0]];
    if (before === undefined || after?.calls.at(-1)?.outcome !== "ok") return undefined;
    // The lookup of a new object needs its id, so there is nothing to compare it with.
    const absent: Place = { values: [typed("number", "404")], parts: new Map() };
    const created = [...after.state].filter(
      ([read, { parts }]) => read !== resultRead && !before.reads[read] && parts.size > 0,
    );
    const state = new Map([...before.state, ...created.map(([read]) => [read, absent] as const)]);
    const isIgnored = this.ignoredIn(pair);
    return differences(state, after.state).filter((one) => !isIgnored(one));
  }

  #learn(
    pair: PlannedPair,
    races: readonly ObservedTrial[] = this.#observed(pair, false),
  ): LearnedControls & Omit<SortedControls, "legal"> {
    const { legal, ...others } = sortControls(this.#observed(pair, true), races, pair, this.plan);
    const learned = learn(legal);
    this.#varying.set(pair.name, learned.varying);
    for (const [field, { read, path }] of learned.fields) {
      if (learned.varying.get(field)?.has(shape)) continue;
      this.#fields.add(field);
      const isEffect = learned.controls.some(({ reads }) => reads[read]?.promisedBy);
      if (isEffect && path.at(-1)?.startsWith("[id ")) this.#needless.add(changeOf(read));
    }
    return { ...learned, ...others };
  }

  #observed({ name }: PlannedPair, isControl: boolean): ObservedTrial[] {
    return [...this.trials.values()]
      .filter((one) => one.pair === name && one.isControl === isControl)
      .filter((one) => one.isSettled || (!this.#needsSettled && this.#provisional.has(one.id)))
      .map((trial) => ({
        ...trial,
        state: this.#stateOf(trial.reads, trial),
        retried: this.#stateOf({ ...trial.followUp?.reads, ...trial.followUp?.effects }, trial),
        ...(trial.readsAtOnce && { atOnce: this.#stateOf(trial.readsAtOnce, trial) }),
        ...(trial.readsLater && {
          later: trial.readsLater.map((one) => this.#stateOf(one, trial)),
        }),
        mayBeImpossible: this.faultOf(trial)?.mayBeImpossible === true,
      }));
  }

  #stateOf(reads: Trial["reads"], { ids }: Trial): State {
    return stateOf({ reads, ids }, this.plan, (id) => this.#highest.get(kindOf(id)) ?? Infinity);
  }
}

/** For an object of the trial, an error may only mean that it was deleted. */
function isDown(seen: Observation): boolean {
  return hasFailed(seen) || (seen.isError === true && !seen.isOwn);
}

/** `comment#2` is the same kind of id as `comment`. */
function kindOf(name: string): string {
  return name.replace(/#\d+/, "");
}

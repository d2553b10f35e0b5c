import { canonicalJson } from "../../../base/json.ts";
import type { LookAhead, Model } from "../../../contracts/model.ts";
import type { Operation } from "../../../history/operation.ts";
import { type Operations, operationAt } from "../../../history/operations.ts";
import type { Partition } from "../partition.ts";
import { atLeast } from "../tuple-set.ts";
import { enablesAny, listChoices } from "./list-choices.ts";
import {
  type ChoiceList,
  type Configuration,
  impossible,
  Machine,
  noStop,
  stopSignal,
  stride,
} from "./machine.ts";
import { rulesOf } from "./rule-machine.ts";
import { TransitionMemo, unknownTransition } from "./transition-memo.ts";

/** Calls of `step` between two polls of `shouldStop`. They may be slow. */
const callsUnasked = 4;

/**
 * A machine for a model written as TypeScript functions. States are interned by the model's `key`, and `step` is called once
 * per state and operation.
 *
 * If the model does not declare its observers, the machine detects them. Completed operations with the same `f` and outcome
 * are presumed to be observers until one changes a state; the search then restarts without that assumption. No verdict depends
 * on a wrong assumption. Suppose that an order has such an operation o where it changes the state s. The search, which may
 * have ordered o earlier, reaches s by the same other steps, all called before o returned, and in every configuration it tries
 * every operation that could go there.
 */
export class StateMachine extends Machine {
  /** `f` and outcome of operations that were seen to change a state. */
  readonly #mutations = new Set<string>();
  /** Whether `step` has read an operation's caller or times. If so, no two operations are interchangeable. */
  #seesCaller = false;
  readonly #memo = new TransitionMemo();
  #partition: Partition | null = null;
  #list: Operation[] = [];
  #twin = new Int32Array(64);
  /** The latest call of a required non-observer that returned before return e; -1 for none. */
  #latestCall = new Int32Array(64);
  #calls = 0;
  #lookAhead: LookAhead<unknown> | undefined;
  #ids = new Map<string | number, number>();
  #states: unknown[] = [];
  #neededUntil: number[] = [];
  #wanted: boolean[] = [];

  constructor(model: Model, operations: Operations) {
    super(model, operations);
    this.findsObservers = model.findsObservers === true;
  }

  turnTo(operations: Operations): boolean {
    if (rulesOf(this.model, operations) !== null) return false;
    this.operations = operations;
    return true;
  }

  /** The size of a model's states is unknown, so this assumes 64 bytes each. */
  get bytes(): number {
    return this.#memo.bytes + 64 * this.#states.length + 128 * this.#list.length;
  }

  load(partition: Partition, rows: Int32Array, shouldStop: () => boolean): boolean {
    this.#partition = partition;
    this.#list.length = 0;
    for (let id = 0; id < partition.count; id++) {
      const row = rows[partition.places[id] ?? 0] ?? 0;
      const operation = this.#watch(operationAt(this.operations, row));
      this.#list.push(operation);
      this.classify(partition, id, row, this.#isObserver(operation));
      if (id % stride === stride - 1 && shouldStop()) return false;
    }
    this.#findTwins(partition);
    if (this.findsObservers) this.#findLatestCalls(partition);
    this.#lookAhead = this.model.lookAhead?.(this.#list);
    this.hasLimits = this.#lookAhead !== undefined;
    this.hasBlind = this.#lookAhead !== undefined;
    this.#forget();
    return !shouldStop();
  }

  next(state: number, id: number): number {
    let next = this.#memo.get(state, id);
    if (next === unknownTransition) {
      next = this.#step(state, id);
      this.#memo.set(state, id, next);
    }
    return next;
  }

  override isAdmitted(state: number): boolean {
    return this.#lookAhead === undefined || this.#lookAhead.admits(this.#states[state]);
  }

  progress(state: number): number {
    return this.#lookAhead === undefined ? 0 : this.#lookAhead.progress(this.#states[state]);
  }

  limit(id: number): number {
    const operation = this.#list[id];
    if (this.#lookAhead === undefined || operation === undefined) return Infinity;
    return this.#partition?.isOptional[id] === 1 ? Infinity : this.#lookAhead.limit(operation);
  }

  neededUntil(state: number): number {
    if (this.#lookAhead === undefined) return -Infinity;
    let until = this.#neededUntil[state];
    if (until === undefined) {
      until = this.#lookAhead.neededUntil(this.#states[state]);
      this.#neededUntil[state] = until;
    }
    return until;
  }

  isUnique(state: number): boolean {
    return this.#lookAhead?.isUnique(this.#states[state]) === true;
  }

  override isBlind(id: number): boolean {
    const operation = this.#list[id];
    if (this.#lookAhead === undefined || operation === undefined) return false;
    return this.#partition?.isOptional[id] === 0 && this.#lookAhead.isBlind(operation);
  }

  choices(configuration: Configuration, out: ChoiceList): number {
    return listChoices(this, this.#partition as Partition, configuration, out);
  }

  override checkObservers(configuration: Configuration): void {
    this.#checkObserversIn(configuration.state, configuration);
  }

  #checkObserversIn(state: number, configuration: Configuration): void {
    const { e } = configuration;
    const {
      from,
      underWay,
      isObserver,
      isOptional,
      call,
      return: ends,
    } = this.#partition as Partition;
    const end = from[e + 1] ?? 0;
    let latestCall = this.#latestCall[e] ?? 0;
    for (let i = from[e] ?? 0; i < end; i++) {
      const id = underWay[i] ?? 0;
      if (isObserver[id] === 1) this.next(state, id);
      else if (isOptional[id] === 0 && configuration.isSettled(id)) {
        latestCall = Math.max(latestCall, call[id] ?? 0);
      }
    }
    for (let id = e - 1; id >= 0 && (ends[id] ?? 0) > latestCall; id--) {
      if (isObserver[id] === 1) this.next(state, id);
    }
  }

  describe(order: Int32Array): string {
    this.shouldStop = noStop;
    let state = this.first;
    for (const id of order) state = this.next(state, id);
    return this.model.describeState(this.#states[state]);
  }

  isUseful(configuration: Configuration, id: number, next: number): boolean {
    const { state } = configuration;
    if (next === state || !this.isAdmitted(next) || !this.#isWanted(next)) return false;
    for (let other = this.#twin[id] ?? -1; other !== -1; other = this.#twin[other] ?? -1) {
      if (!configuration.isSettled(other) && this.next(state, other) === next) return false;
    }
    // Include ordered observers, because one that turns out to be a mutation may need this operation.
    if (this.findsObservers) this.#checkObserversIn(next, configuration);
    return enablesAny(this, this.#partition as Partition, configuration, { id, next });
  }

  #isWanted(state: number): boolean {
    let isWanted = this.#wanted[state];
    if (isWanted === undefined) {
      isWanted = this.#lookAhead?.isWanted?.(this.#states[state]) ?? true;
      this.#wanted[state] = isWanted;
    }
    return isWanted;
  }

  #isObserver(operation: Operation): boolean {
    if (!this.findsObservers) return this.model.isObserver(operation);
    return operation.outcome !== "open" && !this.#mutations.has(kindOf(operation));
  }

  #step(state: number, id: number): number {
    const operation = this.#list[id];
    if (operation === undefined) return impossible;
    if (this.#calls++ % callsUnasked === 0 && this.shouldStop()) throw stopSignal;
    const result = this.model.step(this.#states[state], operation);
    const next = result === undefined ? impossible : this.#intern(result);
    if (this.findsObservers && next !== impossible && next !== state)
      this.#checkObserver(id, operation);
    return next;
  }

  /** Detects a model that reads fields in which equivalent operations differ, so that they are no longer merged. */
  #watch(operation: Operation): Operation {
    if (!this.findsObservers || this.#seesCaller || operation.outcome !== "open") return operation;
    return watched(operation, () => {
      this.#seesCaller = true;
      this.isMistaken = true;
    });
  }

  #checkObserver(id: number, operation: Operation): void {
    if (this.#partition?.isObserver[id] !== 1) return;
    this.#mutations.add(kindOf(operation));
    this.isMistaken = true;
  }

  #intern(state: unknown): number {
    const key = this.model.key(state);
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    const id = this.#states.length;
    this.#ids.set(key, id);
    this.#states.push(state);
    return id;
  }

  #forget(): void {
    this.isMistaken = false;
    this.#memo.clear();
    this.#ids.clear();
    this.#states.length = 0;
    this.#neededUntil.length = 0;
    this.#wanted.length = 0;
    this.#intern(this.model.init());
  }

  #findLatestCalls({ completed, call, isObserver, isOptional }: Partition): void {
    this.#latestCall = atLeast(this.#latestCall, completed + 1);
    let latest = -1;
    for (let e = 0; e <= completed; e++) {
      this.#latestCall[e] = latest;
      const isMutation = isObserver[e] === 0 && isOptional[e] === 0;
      if (isMutation) latest = Math.max(latest, call[e] ?? 0);
    }
  }

  /** Links each open operation to the previous equivalent one. A relaxed operation also has a result to compare. */
  #findTwins({ completed, count }: Partition): void {
    this.#twin = atLeast(this.#twin, count);
    this.#twin.fill(-1, 0, count);
    if (this.#seesCaller) return;
    const last = new Map<string, number>();
    for (let id = completed; id < count; id++) {
      const { f, key, input, output } = this.#list[id] as Operation;
      const name = canonicalJson([f, key, input, ...(output === undefined ? [] : [output])]);
      this.#twin[id] = last.get(name) ?? -1;
      last.set(name, id);
    }
  }
}

function kindOf({ f, outcome, error }: Operation): string {
  return `${outcome} ${error ?? ""} ${f}`;
}

/** A copy of the operation that calls `onRead` when its caller or times are read. */
function watched(operation: Operation, onRead: () => void): Operation {
  const { index, process, call, return: end, ...rest } = operation;
  return {
    ...rest,
    get index(): number {
      onRead();
      return index;
    },
    get process(): number {
      onRead();
      return process;
    },
    get call(): number {
      onRead();
      return call;
    },
    get return(): number {
      onRead();
      return end;
    },
  };
}

import { grown } from "../../../base/grown.ts";
import type { Model } from "../../../contracts/model.ts";
import { type Operations, outcomes } from "../../../history/operations.ts";
import type { Partition } from "../partition.ts";

// The interface between the linearizability search and a model. The due operation is the first to return among those that are not
// ordered yet. An optional operation need not have happened, an observer changes no state, and a slot is an operation's bit in
// the search's record of what is ordered.

/** Result of `Machine.next`: the operation cannot have had its outcome in this state. */
export const impossible = -1;

/** Thrown when a search is stopped in the middle of a step. The search cannot resume afterwards. */
export const stopSignal: unique symbol = Symbol("stopped");

/** The choice that the due operation, which is optional, never happened. */
export const neverHappened = -1;
/** Operations loaded between two polls of `shouldStop`. */
export const stride = 4096;
export const noStop = (): boolean => false;

/** The configuration whose choices are being listed. */
export type Configuration = {
  /** The first return that is not settled. */
  readonly e: number;
  readonly state: number;
  /** Whether an operation was ordered already, or settled as one that never happened. */
  isSettled(id: number): boolean;
};

/**
 * An integer form of a model over one partition. Operations are the partition's ids, and states are numbered in order of
 * appearance. A machine serves one partition at a time. The defaults prune nothing.
 */
export abstract class Machine {
  /** State before the first operation. */
  first: number = 0;
  /** True when `progress` and `limit` mean anything. */
  hasLimits: boolean = false;
  /** True when `isBlind` is ever true. */
  hasBlind: boolean = false;
  /** Polled between calls of the model's functions, which may be slow. True makes the machine throw `stopSignal`. */
  shouldStop: () => boolean = noStop;
  /** True if observers are only presumed, so that their steps must be verified in every configuration. */
  findsObservers: boolean = false;
  /** True if a presumed observer changed a state, so that the search must restart. */
  isMistaken: boolean = false;
  protected readonly model: Model;
  protected operations: Operations;

  constructor(model: Model, operations: Operations) {
    this.model = model;
    this.operations = operations;
  }

  /** Bytes held. */
  abstract get bytes(): number;
  /** Switches to another history of the model. Returns false if that needs another kind of machine. */
  abstract turnTo(operations: Operations): boolean;
  /** Loads a partition's operations and sets its flags. Returns false if stopped. */
  abstract load(partition: Partition, rows: Int32Array, shouldStop: () => boolean): boolean;
  /** The state after the operation, or `impossible`. */
  abstract next(state: number, id: number): number;
  /** How far the state has advanced. No step lowers this number. */
  abstract progress(state: number): number;
  /** The highest progress at which a required operation is still possible. */
  abstract limit(id: number): number;
  /** The latest call of an operation that is possible in this state only; -Infinity for none. */
  abstract neededUntil(state: number): number;
  /** True if the state cannot recur once it has been left. */
  abstract isUnique(state: number): boolean;
  /** Lists the operations that may go next, except the due one, most promising first. Returns how many it examined. */
  abstract choices(configuration: Configuration, out: ChoiceList): number;
  /** A human-readable description of the state after a valid order of operations. */
  abstract describe(order: Int32Array): string;

  /** False when no order of all operations passes through the state. */
  isAdmitted(_state: number): boolean {
    return true;
  }

  /** True when the operation is possible in every state, with the same result, see `LookAhead`. */
  isBlind(_id: number): boolean {
    return false;
  }

  /** If `findsObservers`, checks whether an already ordered observer would change the state if it ran now. */
  checkObservers(_configuration: Configuration): void {}

  /** Sets the partition's flags for the operation `id`, which is at `row` in the history. */
  protected classify(partition: Partition, id: number, row: number, isObserver: boolean): void {
    const outcome = this.operations.outcome[row];
    const isOpen = outcome === outcomes.open;
    const isLax = outcome === outcomes.maybe && this.model.maybeIsEvaluated !== true;
    partition.isOptional[id] = isOpen || isLax ? 1 : 0;
    partition.isObserver[id] = isObserver ? 1 : 0;
    if (isOpen && isObserver) partition.isSlotless[id] = 1;
  }
}

/** Ids, or `neverHappened`, on a stack that grows. */
export class ChoiceList {
  ids: Int32Array = new Int32Array(256);
  length: number = 0;

  push(id: number): void {
    if (this.length === this.ids.length) this.ids = grown(this.ids, this.length + 1);
    this.ids[this.length++] = id;
  }
}

import { grown } from "../../../base/grown.ts";
import type { Partition } from "../partition.ts";

/** Result of `Machine.next`: the operation cannot have had its outcome in this state. */
export const impossible = -1;

/** Thrown when a search is stopped in the middle of a step. The search cannot resume afterwards. */
export const stopSignal: unique symbol = Symbol("stopped");

/** The choice that the due operation, which is optional, never happened. */
export const neverHappened = -1;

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
 * appearance. A machine serves one partition at a time.
 */
export type Machine = {
  /** State before the first operation. */
  readonly first: number;
  /** True when `progress` and `limit` mean anything. */
  readonly hasLimits: boolean;
  /** True when `isBlind` is ever true. */
  readonly hasBlind: boolean;
  /** Polled between calls of the model's functions, which may be slow. True makes the machine throw `stopSignal`. */
  shouldStop: () => boolean;
  /** True if observers are only presumed, so that their steps must be verified in every configuration. */
  readonly findsObservers: boolean;
  /** True if a presumed observer changed a state, so that the search must restart. */
  readonly isMistaken: boolean;
  /** Bytes held. */
  readonly bytes: number;

  /** Loads a partition's operations and sets its flags. Returns false if stopped. */
  load(partition: Partition, rows: Int32Array, shouldStop: () => boolean): boolean;
  /** The state after the operation, or `impossible`. */
  next(state: number, id: number): number;
  /** False when no order of all operations passes through the state. */
  isAdmitted(state: number): boolean;
  /** How far the state has advanced. No step lowers this number. */
  progress(state: number): number;
  /** The highest progress at which a required operation is still possible. */
  limit(id: number): number;
  /** The latest call of an operation that is possible in this state only; -Infinity for none. */
  neededUntil(state: number): number;
  /** True if the state cannot recur once it has been left. */
  isUnique(state: number): boolean;
  /** True when the operation is possible in every state, with the same result, see `LookAhead`. */
  isBlind(id: number): boolean;
  /** Lists the operations that may go next, except the due one, most promising first. Returns how many it examined. */
  choices(configuration: Configuration, out: ChoiceList): number;
  /** If `findsObservers`, checks whether an already ordered observer would change the state if it ran now. */
  checkObservers(configuration: Configuration): void;
  /** A human-readable description of the state after a valid order of operations. */
  describe(order: Int32Array): string;
};

/** Ids, or `neverHappened`, on a stack that grows. */
export class ChoiceList {
  ids: Int32Array = new Int32Array(256);
  length: number = 0;

  push(id: number): void {
    if (this.length === this.ids.length) this.ids = grown(this.ids, this.length + 1);
    this.ids[this.length++] = id;
  }
}

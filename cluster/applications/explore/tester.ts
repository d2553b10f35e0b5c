import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import type { Group } from "./trials/trial-runner.ts";

/** Chooses the trials of one pair. */
export type Tester = {
  readonly group: Group;
  /** The lowest goes next. Infinity if nothing is left. */
  rank(): number;
  /** Whether it still owes trials without which only a sample can pass. */
  lacksFirstTier(): boolean;
  trialsLeft(): number;
  /** Uses what any batch has learned about the calls of its operations. */
  plan(): void;
  /** Runs the next batch. */
  step(): Routine;
  /** Adds batches while a difference lacks its controls or its recurrence. */
  pursue(): Routine;
  /** Runs a batch that only repeats this trial. */
  repeat(trial: number): Routine;
  /** After an outage: plans the trials again that got no settled snapshot. */
  replan(): void;
};

/** How many batches try to repeat a difference or an outage. */
export const repeatsMax = 4;

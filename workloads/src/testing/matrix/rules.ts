import type { Completion } from "../../../../cluster/interfaces/system.ts";

/** A response, and the change that the operation adds to the log of its key. */
export type Step = Completion & { readonly change?: unknown };

export type Context = {
  readonly key: string;
  readonly switches: { readonly [name: string]: unknown };
  readonly defect: string | undefined;
  /** What the process keeps between its operations. */
  readonly client: { consumer?: unknown; group?: string | undefined };
  readonly process: number;
  /** How many changes to all keys the replica has applied. */
  readonly position: number;
  /** Whether the store rejects an operation, given whether it should. */
  readonly rejects: (should: boolean) => boolean;
  /** What the store returns in place of a stored value. */
  readonly show: <T>(value: T) => T;
};

/** Runs an operation on the changes of its key that a replica has, oldest first. */
export type Rule<Change> = (log: readonly Change[], value: never, context: Context) => Step;
export type Rules<Change> = Readonly<Record<string, Rule<Change>>>;

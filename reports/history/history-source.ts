import type { Notation } from "../wording/notation.ts";

/** What the page of a plain history shows in place of a run's nodes, faults and environment. */
export type HistorySource = Notation & {
  /** How the file was read, as labelled values. */
  readonly facts: readonly (readonly [label: string, value: string])[];
  /** Sentences about what was ignored or assumed. */
  readonly notes: readonly string[];
  /** Why the page has no operations, if the history has some. */
  readonly undrawn: string | null;
};

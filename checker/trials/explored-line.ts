/** Why an exploration as a whole cannot pass. The first three are in the line `explored`, and the check finds the others. */
export type DoubtCode =
  | "cut-short"
  | "unexplained-check"
  | "missed-effects"
  | "unprovoked-outage"
  | "undecided-result"
  | "unsettled-difference";

/** `text` is a clause. */
export type RunDoubt = { readonly code: DoubtCode; readonly text: string };

/** Why something was not tested, as a clause. Its `cause` lacks the values of one trial, so that reports can group by it. */
export type Obstacle = { readonly reason: string; readonly cause: string };

export function obstacle(cause: string, response?: string): Obstacle {
  return { reason: response === undefined ? cause : `${cause}: ${response}`, cause };
}

/** The line `explored`, which ends the history of `explore`. A pair is two actors that race, or one operation with faults. */
export type ExploredLine = {
  /** By pair: why it could not be tried. */
  readonly skipped: Readonly<Record<string, string>>;
  /** By pair: the `cause` of that reason. Absent in the histories of earlier releases. */
  readonly skippedCauses?: Readonly<Record<string, string>>;
  /** The planned pairs whose scenario does not apply, or whose actors turned out to share no object, table or key. */
  readonly unrelated?: readonly string[];
  /** The operations that write after their response, where no forced order reaches. */
  readonly lateWriters?: readonly string[];
  /** By operation: one name of a write that has another name in each trial, so that no order can hold it. */
  readonly renamedWrites?: Readonly<Record<string, string>>;
  /** The pairs that still had trials planned. */
  readonly unfinished?: readonly string[];
  /** Signs of damage that no trial accounts for, each as a clause. */
  readonly doubts: readonly string[];
  /** The code of each doubt. Absent in the histories of earlier releases. */
  readonly doubtCodes?: readonly DoubtCode[];
  /** Whether the first doubt ended the exploration. */
  readonly isCutShort?: boolean;
  /** The edges that got no faults, each as a clause. */
  readonly leftOut?: readonly string[];
  /** Whether the user has asked for only what fits the budget. */
  readonly isSample?: boolean;
  /** The pairs whose first tier (the trials that a pass requires) is incomplete. Earlier releases did not require it. */
  readonly lacking?: readonly string[];
  /** The stores that the file names, if none of them got a call. */
  readonly unusedStores?: readonly string[];
};

// What an exploration records in its history. The other files of this folder draw the conclusions.

/** The line `exploration`, which comes first. */
export type ExplorationLine = {
  readonly pairs: readonly PlannedPair[];
  /** The fields that the system file excludes, each as a name or as the end of a dotted path. */
  readonly ignore: readonly string[];
};

/** Two calls on one object. In a `retry`, the second is a copy of the first. */
export type PlannedPair = {
  /** Such as `edit+rename` or `retry:pay`. */
  readonly name: string;
  readonly kind: "race" | "retry";
  readonly operations: readonly [string, string];
};

/** After an `error`, the call may have happened or not. */
export type TrialCall = {
  /** Which of the pair's calls it is. */
  readonly slot: number;
  /** The index of its invocation. */
  readonly index: number;
  readonly outcome: "ok" | "rejected" | "error";
  /** The client waited for its whole timeout. */
  readonly isUnanswered?: true;
  readonly request?: string | undefined;
  readonly status?: number | undefined;
};

/** The line `trial`, which follows the trial's last call. */
export type TrialLine = {
  readonly id: number;
  readonly pair: string;
  /** A control sends some of the calls, one after the other. */
  readonly isControl: boolean;
  /** The calls that prepared its objects. */
  readonly setup: readonly TrialCall[];
  /** In the order of their starts. */
  readonly calls: readonly TrialCall[];
  /** The results of its calls, by names such as `newIssue.number`. */
  readonly ids: Readonly<Record<string, string>>;
};

/** The response to one read. It has a placeholder such as `‹edit.title›` for each value of the trial, and no items of other trials. */
export type Observation = {
  readonly status?: number | undefined;
  readonly body?: unknown;
  /** By call: whether its `expect` is true. */
  readonly checks?: Readonly<Record<string, boolean>>;
  /** The `absent` of a rejected call is true. */
  readonly isAbsent?: true;
  /** It is an invariant or the effects at a stand-in, so no `absent` applies to it. */
  readonly isStrict?: true;
  /** Why there is no usable response. */
  readonly problem?: string;
};

/** The line `snapshot`. It has only the reads that differ from the trial's previous snapshot. */
export type SnapshotLine = {
  readonly trial: number;
  /** Whether `drained` held after the trial, or `timeouts.drain` has passed. */
  readonly isSettled: boolean;
  readonly reads: Readonly<Record<string, Observation>>;
};

/** The line `explored`, which comes last. */
export type ExploredLine = {
  /** By pair: why it could not be tried. */
  readonly skipped: Readonly<Record<string, string>>;
  /** Signs of damage that no trial accounts for, each as a clause. */
  readonly doubts: readonly string[];
};

/** A trial with its latest snapshot. */
export type Trial = TrialLine & Omit<SnapshotLine, "trial">;

export function placeholder(name: string): string {
  return `‹${name}›`;
}

export function placeholdersIn(text: string): string[] {
  return text.match(/‹[^‹›]+›/g) ?? [];
}

export function hasFailed({ problem, status = 200 }: Observation): boolean {
  return problem !== undefined || status >= 500;
}

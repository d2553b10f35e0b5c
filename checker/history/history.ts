/** The type of a history line, in Jepsen's terms. Whitewater never guesses: an uncertain outcome is `info`. */
export type OpType = "invoke" | "ok" | "fail" | "info";

/**
 * One line of a history: the invocation or the completion of an operation.
 *
 * `ok` = it took effect; `fail` = it certainly did not; `info` = the outcome is unknown, and it may still take effect later.
 * After `info` the process never acts again. Nemesis lines have process `"nemesis"` and type `info`. Fields not named here
 * survive formatting and parsing.
 */
export type Op = {
  /** Position in the journal, dense from 0. */
  readonly index: number;
  /** Nanoseconds since the run's load began, on the host's monotonic clock. */
  readonly time: number;
  /** Logical single-threaded client, from 0. */
  readonly process: number | "nemesis";
  readonly type: OpType;
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
  /** Why it is `fail` or `info`: `ErrVersion`, `ErrNoKey`, `ErrMaybe`, `not-leader`, `timeout`, ... */
  readonly error?: string;
  /** The node that responded, or the last node that was tried. */
  readonly node?: string;
  /** For a completion: the shard that the operation was sent to, if the client knows it. */
  readonly shard?: string;
  /** For an invocation at a fixed rate: its scheduled start, on the same clock as `time`. */
  readonly intended?: number;
  /** For an invocation whose client waits beyond the usual timeout: that timeout, in nanoseconds. */
  readonly lateAfter?: number;
  /** For a completion: the notifications that its client received since the previous completion, in order. */
  readonly events?: readonly unknown[];
  /** For an operation that no built-in model has: whether it only reads the system's data, or may change it. */
  readonly custom?: "read" | "write";
  /** For a `fail` of such an operation: the system rejected it because of its current state, so the request was served. */
  readonly rejected?: true;
  /** For a completion: it was a command in a container, so it does not show whether the system serves requests. */
  readonly command?: true;
  /** For a completion: the system's protocol does not allow the response, so the outcome is unknown. */
  readonly malformed?: true;
  /** For a completion: the system reported success, but the client could not read the result. */
  readonly unparsed?: true;
  /** For an invocation of an idempotent operation: a number that all copies of the call share. */
  readonly callId?: number;
  /**
   * For an invocation: the client whose account and cookies it uses. Unlike a process, a user outlasts an `info`. A step with `as`
   * uses those of that client's named user.
   */
  readonly user?: number | undefined;
  /**
   * For a completion: the number of the login that it used, or why it had none. For an invocation: the login that it must use,
   * because its journey began there.
   */
  readonly session?: number | "lost" | "refused" | undefined;
  /**
   * For a completion in a system with users: how the system may have kept the user out.
   *
   * - `login-rejected`: it said no to the login, with a status below 500.
   * - `login-failed`: the login met a server error, a timeout or a missing route.
   * - `logged-out`: it did not know the session.
   * - `client-error`: the operation got another 4xx status, apart from 408.
   */
  readonly accessError?:
    | "login-rejected"
    | "login-failed"
    | "logged-out"
    | "client-error"
    | undefined;
  /** For the invocation of a step. */
  readonly journey?: Journey | undefined;
};

/** One pass of one client through the steps of a journey. */
type Journey = {
  readonly name: string;
  /** All steps of the pass share this number. A later pass has a higher one. */
  readonly id: number;
  readonly client: number;
  /** The key of all steps that have one. */
  readonly key: string;
  /** In a journey of a workload, where an operation may recur: the position of this step, from 0. */
  readonly step?: number;
  /** The results of the earlier steps, by name. Empty in a journey of a workload. */
  readonly results: Readonly<Record<string, unknown>>;
};

/** First line of a history file. */
export type HistoryHeader = {
  readonly whitewater: 1;
  readonly run: string;
  readonly seed: number;
  readonly subject: string;
  readonly model: string;
  /** The names of the system's custom operations, if it has any. */
  readonly customOperations?: readonly string[];
};

export type History = {
  readonly header: HistoryHeader;
  readonly ops: readonly Op[];
  /** The line in the middle of which the file was cut off because the orchestrator was killed. */
  readonly truncatedAtLine?: number;
};

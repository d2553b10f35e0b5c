// Checks that run a command in an application's containers. `drained` shows that its background work has finished.

/** A command that must print `expect` in each of its nodes. */
export type CommandCheck = {
  readonly name: string;
  /** Its file, line and column. */
  readonly place: string;
  readonly nodes: readonly string[];
  /** A script for `sh`, or a program with its arguments. */
  readonly run: string | readonly string[];
  readonly expect: string;
};

/** The `drained` commands of a system file, and its `check` entries with `run`. */
export type CommandChecks = Readonly<Record<"drained" | "invariants", readonly CommandCheck[]>>;

/** The trimmed standard output, which may have secrets, or why the command failed. `hasExited` is false if it hung or never started. */
export type CommandOutcome =
  | { readonly output: string; readonly error?: undefined }
  | { readonly output?: undefined; readonly error: string; readonly hasExited: boolean };

export type RunCheck = (
  node: string,
  run: CommandCheck["run"],
  done: (outcome: CommandOutcome) => void,
) => void;

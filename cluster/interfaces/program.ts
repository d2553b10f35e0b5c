import type { NodeEnv, NodeName } from "./node-env.ts";

/** A program's options, by name. */
export type NodeOptions = { readonly [name: string]: number | boolean };

/** The configuration that a node receives at startup, in addition to its environment. */
export type NodeConfig = {
  /** The program options from the workload. The system has validated them and filled in defaults. */
  readonly options: NodeOptions;
  /** All members, this node included, in the order of the cluster. */
  readonly nodes: readonly NodeName[];
};

/**
 * The program that runs on a node. It is the same in containers, processes and simulation.
 *
 * `Rules` is the program's table of named decision functions. A planted bug replaces one of them.
 */
export type NodeProgram<Rules> = {
  readonly rules: Rules;
  start(env: NodeEnv, config: NodeConfig, rules: Rules): void;
};

/** The part of the program that contains a bug. */
export type BugFamily =
  | "elections"
  | "replication"
  | "persistence"
  | "reads"
  | "snapshots"
  | "membership"
  | "clients"
  | "locks"
  | "leases"
  | "outcomes"
  | "sessions"
  | "server";

/** The description of a bug. */
type BugText = {
  /** One line each, for `whitewater list bugs` and the report. */
  readonly breaks: string;
  readonly clientMaySee: string;
  readonly shownBy: string;
  /** Why generic schedules are not expected to find the bug. Absent if they are expected to find it. */
  readonly guided?: string;
  /** Why no schedule can expose the bug in this implementation. Absent if its repro exposes it. */
  readonly equivalent?: string;
};

/** A bug that can be planted in the program. The file of its family exports it under its id, e.g. `M20`. */
export type Bug<Rules> = BugText & {
  /** Returns the rules with one entry replaced. A bug has `plant`, `wrap` or both. */
  plant?(rules: Rules): Rules;
  /** Returns the environment with one port replaced, for bugs in how a node does I/O. */
  wrap?(env: NodeEnv): NodeEnv;
};

/** The location of a bug: the absolute path of a module that exports it under its id. */
export type BugModule = { readonly file: string; readonly id: string };

/** A bug that can be planted in a system's client. The nodes run the correct program. */
export type ClientBug<ClientRules> = BugText & {
  /** Returns the client's rules with one entry replaced. */
  plantClient(rules: ClientRules): ClientRules;
};

/** Returns a program that gives each incarnation the environment that `wrap` returns. */
export function wrapEnv<Rules>(
  program: NodeProgram<Rules>,
  wrap: (env: NodeEnv) => NodeEnv,
): NodeProgram<Rules> {
  return { ...program, start: (env, config, rules) => program.start(wrap(env), config, rules) };
}

export function plantBug<Rules>(
  program: NodeProgram<Rules>,
  bug: Pick<Bug<Rules>, "plant" | "wrap">,
): NodeProgram<Rules> {
  return {
    rules: bug.plant?.(program.rules) ?? program.rules,
    start: (env, config, rules) => program.start(bug.wrap?.(env) ?? env, config, rules),
  };
}

import type { CommandCheck } from "./command-checks.ts";

/** A request that belongs to the snapshots of `explore`. */
export type SnapshotRead = {
  /** The request as the system file has it. */
  readonly source: string;
  /** The operation that it is, or whose lookup it is. Empty for an entry of `explore.reads`. */
  readonly f: string;
  /** A number is the position in `explore.reads`. Only a client program gets a plain `call`. */
  readonly request: "lookup" | "operation" | "call" | number;
  /** The operations whose results it uses, and `key`. */
  readonly needs: readonly string[];
  readonly isPaged?: boolean;
};

/** What `explore` needs to know about a system file. */
export type Explorable = {
  /** By custom operation: the operations whose values its request uses, and `key`. */
  readonly needs: ReadonlyMap<string, readonly string[]>;
  /** The operations that return a result. The others pass on their arguments. */
  readonly withResult: ReadonlySet<string>;
  readonly reads: readonly SnapshotRead[];
  readonly commands: readonly Pick<CommandCheck, "name" | "nodes" | "run">[];
  readonly ignore: readonly string[];
  /** Whether each trial can have an account of its own. */
  readonly hasFreshUsers: boolean;
};

/** The key `trials` of a workload. */
export type ExploreSpec = {
  /** Names of pairs or operations. Default: all pairs. */
  readonly only?: readonly string[] | undefined;
  /** Sends the calls of each race one after the other, so that any finding is a false alarm. */
  readonly serial?: boolean | undefined;
  /** False: no proxy reads the calls between services, so no trial has a fault. */
  readonly calls?: boolean | undefined;
};

/** The capabilities that trials use if the driver has them. */
export function trialNeeds(trials: ExploreSpec | null | undefined): ("named-calls" | "kill")[] {
  return !trials || trials.serial || trials.calls === false ? [] : ["named-calls", "kill"];
}

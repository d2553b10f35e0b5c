// `whitewater explore` tests races and failed calls in small experiments, called trials. A pair is two requests that it runs at
// the same time, and a forced order is a race in which it pauses one call. A snapshot is the responses to all reads after a
// trial. Trials are sorted into tiers, and the first tier has the most promising ones.
import type { CommandCheck } from "./command-checks.ts";
import type { EffectRoute } from "./stand-ins.ts";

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
  /** The name of the user who sends it, if that is not the trial's own. */
  readonly as?: string;
  readonly isPaged?: boolean;
  /** The key `required`: whether an entry that is missing from this list after a fault is a finding. */
  readonly isRequired?: boolean | undefined;
};

/** What `explore` needs to know about a system file. */
export type Explorable = {
  /** By custom operation: the operations whose values its request uses, and `key`. */
  readonly needs: ReadonlyMap<string, readonly string[]>;
  /** The operations that return a result. The others pass on their arguments. */
  readonly withResult: ReadonlySet<string>;
  /** For each operation that only repeats a step of another journey, that step. */
  readonly repeats: ReadonlyMap<string, string>;
  readonly reads: readonly SnapshotRead[];
  readonly commands: readonly (Pick<CommandCheck, "name" | "nodes" | "run"> & {
    readonly isRequired: boolean | undefined;
  })[];
  /** Every route of a stand-in that has effects, including those that a run does not check. */
  readonly effectRoutes: readonly EffectRoute[];
  /** The services and jobs whose first start is interrupted. */
  readonly starts?: readonly string[] | undefined;
  readonly ignore: readonly string[];
  readonly accept: readonly string[];
  /** Whether Whitewater itself logs the users in. */
  readonly hasSessions: boolean;
  /** Whether each trial can have an account of its own. */
  readonly hasFreshUsers: boolean;
  /** The number of fixed accounts. */
  readonly accountCount: number;
  /** Whether a request creates each user. */
  readonly hasSignUp: boolean;
  /** The names that steps and reads have in `as`. */
  readonly namedUsers: readonly string[];
};

/** The key `trials` of a workload. */
export type ExploreSpec = {
  /** Names of pairs, operations, forced orders or faults. Default: all. */
  readonly only?: readonly string[] | undefined;
  /** `CALLER:CALLEE`. Only its calls get faults, and no races are sent. */
  readonly edge?: string | undefined;
  /** Tries only the races, with the proxy. */
  readonly races?: boolean | undefined;
  /** The run may pass although its budget ends before each pair has had its first tier. */
  readonly sample?: boolean | undefined;
  /** The faults and forced orders that held in earlier runs, the oldest first. They go last. */
  readonly tested?: readonly string[] | undefined;
  /** The faults that earlier runs planned. Any others go first. */
  readonly known?: readonly string[] | undefined;
  /** The names of the results that the user accepts, as a baseline has them. */
  readonly baseline?: readonly string[] | undefined;
  /** Present if the entries of `only` are saved tests. By pair: the seed of its arguments. */
  readonly saved?: Readonly<Record<string, number>> | undefined;
  /** By pair: the fields that showed the damage of its saved tests. */
  readonly fields?: Readonly<Record<string, readonly string[]>> | undefined;
  /** This run's part of the pairs and operations. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
  /** Sends the calls of each race one after the other, so that any finding is a false alarm. */
  readonly serial?: boolean | undefined;
  /** False: no proxy reads the calls between services, so no trial has a fault. */
  readonly calls?: boolean | undefined;
};

/** The capabilities that trials use if the driver has them. */
export function trialNeeds(trials: ExploreSpec | null | undefined): ("named-calls" | "kill")[] {
  return !trials || trials.serial || trials.calls === false ? [] : ["named-calls", "kill"];
}

/** Whether extra trials look for the code behind each finding. A saved test must be quick, and its finding is known. */
export function locatesCalls(trials: ExploreSpec | null | undefined): boolean {
  return trialNeeds(trials).length > 0 && !trials?.saved;
}

/** Only `explore` refuses such a name, because other runs work with it. */
export function whyNotReplayable(f: string): string | undefined {
  if (!/[,@]/.test(f)) return undefined;
  return `\`explore --only\` and saved tests separate names with "," and "@", so rename ${f}`;
}

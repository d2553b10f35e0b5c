import type { Capability, Control, Done, Link } from "../cluster/interfaces/control.ts";
import type { Clock, Json, NodeName } from "../cluster/interfaces/node-env.ts";
import type { Rng } from "../cluster/interfaces/rng.ts";
import type { Membership, Order, StatusProbe } from "../cluster/interfaces/subject.ts";
import type { Effect } from "./effect.ts";

/** What the nemesis knows of the cluster when it chooses targets. */
export type ClusterView = {
  readonly nodes: readonly NodeName[];
  /** The leader of the highest term among the nodes that answer, or null. */
  readonly leader: NodeName | null;
  /** Who votes, by that leader's word; null when it does not say. */
  readonly voters: readonly NodeName[] | null;
  /** Who votes when all is well: of these are `minority` and `majority`. All nodes when absent. */
  readonly electorate?: readonly NodeName[];
  readonly down: ReadonlySet<NodeName>;
  readonly paused: ReadonlySet<NodeName>;
  readonly cut: readonly Link[];
  readonly skewed: ReadonlySet<NodeName>;
  readonly slow: readonly Link[];
  readonly lossy: readonly Link[];
  readonly reset: readonly Link[];
  /** Nodes whose disk does something wrong. */
  readonly disks: ReadonlySet<NodeName>;
  readonly retired: ReadonlySet<NodeName>;
  readonly away: ReadonlySet<NodeName>;
  readonly atlas: AtlasMode;
};

/**
 * `within`: faults stay within what Raft must survive. `beyond`: they do not, and only what is still
 * defined is expected of the cluster (`atlas.ts`).
 */
export type AtlasMode = "within" | "beyond";

/** One resolved instance of a fault: everything drawn, nothing left to chance. Plain JSON. */
export type Instance = {
  readonly targets: readonly NodeName[];
  /** What the fault needs for inject, heal and probe; shown in report and `schedule.yaml`. */
  readonly detail: { readonly [name: string]: Json };
  readonly effect: Effect;
};

/** Who leads, and what the members are by its word: null where it does not say. */
export type Lead = {
  readonly leader: NodeName;
  readonly term: number;
  readonly members: Membership | null;
};

/** What became of an order, the last time it was given. */
export type Answered = { readonly by: NodeName; readonly term: number; readonly answer: string };

/** The administrator of the cluster, on behalf of one instance of a fault. */
export type Admin = {
  /** Asks all nodes. Who leads an earlier term than a leader that was given an order is not believed. */
  look(done: (lead: Lead | null) => void): void;
  order(lead: Lead, order: Order, done: (isDone: boolean) => void): void;
  /** By the order's words: `remove n3`. */
  orders(): Readonly<Record<string, Answered>>;
  /** Runs an order of the system file in a node; an error when it did not end with 0. */
  run(node: NodeName, order: string, done: Done): void;
  /** The nodes in which `run` has ended with 0. */
  carriedOut(): readonly NodeName[];
};

export type FaultContext = {
  readonly control: Control;
  readonly clock: Clock;
  /** Asks a node for its status; at most 500 ms. */
  readonly status: (node: NodeName, done: (probe: StatusProbe) => void) => void;
  /** Orders of this instance. */
  readonly admin: Admin;
};

/** One look at the targets, plain JSON; what it holds is the fault's own affair. */
export type Observation = { readonly [name: string]: Json };

/** The last look of each kind; empty where none saw anything. */
export type Looks = {
  readonly before: Observation;
  readonly during: Observation;
  readonly after: Observation;
};

/** What the three looks of one instance amount to. */
export type Judgement = {
  /**
   * The effect was seen while the fault was active, and not before. Null when there was nothing for
   * it to act on (a crash point that was never reached, a shape that no frame met).
   */
  readonly effective: boolean | null;
  /** Present if the fault met none of the system's traffic: what was missing, in a few words. */
  readonly missed?: string;
  /** Nothing of it was left after heal. */
  readonly healed: boolean;
  /** One sentence for the report: what was seen before, during and after. Asked for at the end only. */
  readonly evidence: () => string;
};

export type Fault = {
  /** Kebab-case; equals the file's name. */
  readonly name: string;
  /** A few words for `whitewater list faults`. */
  readonly summary: string;
  /** Entries of a schedule's `faults` list in YAML, for `whitewater list faults NAME` and the manual. */
  readonly examples?: readonly string[];
  /** What the driver must be able to do; `orders`: what the subject must take; `written-orders`: what its system file must have. */
  readonly needs: Capability | "orders" | "written-orders";
  /** Over as soon as it is done: there is nothing that heal takes away. */
  readonly isMomentary?: true;
  /** JSON Schema of its own parameters by name, beside `fault every for` which all have. */
  readonly parameters: Readonly<Record<string, object>>;
  /** Names of parameters that must be given. */
  readonly required: readonly string[];
  /**
   * JSON Schema of each part that the `detail` of an instance may have, by name, in a cluster of these
   * nodes: what a script is held to. Absent: a script may say anything.
   */
  detail?(nodes: readonly NodeName[]): Readonly<Record<string, object>>;
  /**
   * What an instance of a script does to the cluster, as far as its targets and its detail tell: there a
   * script need not say it, and cannot say it wrong. Or in a few words why it does nothing. Absent: the
   * effect is what the script says. Pure.
   */
  effectOf?(instance: Instance, view: Pick<ClusterView, "nodes" | "atlas">): Effect | string;
  /**
   * Draws one instance. All randomness comes from `rng`. Returns the reason, in a few words, when
   * there is nothing to do it to (`no leader known`, `already down`).
   */
  resolve(view: ClusterView, parameters: Observation, rng: Rng): Instance | string;
  /** The instance without what this driver cannot do, or why nothing of it is left. Absent: as it is. Pure. */
  fit?(instance: Instance, capabilities: ReadonlySet<Capability>): Instance | string;
  inject(context: FaultContext, instance: Instance, done: Done): void;
  /** Undoes `inject`, a failed one included. Idempotent. Names only its own targets. */
  heal(context: FaultContext, instance: Instance, done: Done): void;
  /** One look by another way than the injection's. Called before, during and after. */
  probe(
    context: FaultContext,
    instance: Instance,
    done: (error: Error | null, observation: Observation) => void,
  ): void;
  /**
   * Whether a look before shows nothing of the effect; pure. Where absent, `judge` says it: what is
   * healed is clean. For faults whose heal does not bring back what was.
   */
  isClean?(look: Observation): boolean;
  /** Pure. */
  judge(instance: Instance, looks: Looks): Judgement;
};

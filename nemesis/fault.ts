import type { Electorate } from "porcupine-ts/internal";
import type { ObservedEdge } from "../cluster/interfaces/calls.ts";
import type { Capability, Control, Done } from "../cluster/interfaces/control.ts";
import type { Clock, Json, NodeName } from "../cluster/interfaces/node-env.ts";
import type { AdminCommand, Membership, StatusProbe } from "../cluster/interfaces/system.ts";
import type { Topology } from "../cluster/interfaces/topology.ts";
import type { Rng } from "../cluster/interfaces/utilities/rng.ts";
import type { Effect } from "./effect.ts";

/** The current members and leader of an electorate: a set of nodes that elect one leader, such as a shard or a role. */
export type ElectorateView = Electorate & {
  /** Tells undeclared shards apart. */
  readonly name?: string;
  readonly nodes: readonly NodeName[];
  readonly leader: NodeName | null;
  /** False if it is known to have served no write. */
  readonly isServing?: boolean;
};

/** The nemesis's view of the cluster when it chooses targets. */
export type ClusterView = {
  readonly nodes: readonly NodeName[];
  /** Spares and removed members. They are not among `nodes`. */
  readonly outside?: readonly NodeName[];
  /** The leader with the highest term among the nodes that respond, or null. */
  readonly leader: NodeName | null;
  /** The voters according to that leader, or null if it does not report them. */
  readonly voters: readonly NodeName[] | null;
  readonly topology: Topology;
  /** Empty unless the cluster has shards or several leaders. `leader` is then one of their leaders. */
  readonly electorates: readonly ElectorateView[];
  /** The latest targets of `first-surplus`. */
  readonly firstSurplus?: readonly NodeName[];
  /** The call graph of an application. */
  readonly edges?: readonly ObservedEdge[];
  /** The nodes that a fault has stopped, or that are down for any other reason. */
  readonly down: ReadonlySet<NodeName>;
  /** The effects of the other instances. Query them with `marked`. */
  readonly effects: readonly Effect[];
  readonly faultLimits: FaultLimits;
  /** Whether the nodes store their data on real file systems that the driver can break. */
  readonly hasRealDisks?: boolean;
};

/**
 * `within`: faults stay within what Raft must survive. `beyond`: faults may exceed those limits, and the cluster is checked
 * only for the guarantees that still apply (`verdict/survivable.ts`).
 */
export type FaultLimits = "within" | "beyond";

/** One injection of a fault, with all random choices already made. Plain JSON. */
export type Instance = {
  readonly targets: readonly NodeName[];
  /** The data that `inject`, `heal` and `probe` need. It appears in the report and in `schedule.yaml`. */
  readonly detail: { readonly [name: string]: Json };
  readonly effect: Effect;
};

/** The leader, its term and the membership that it reports (null if it reports none). */
export type Lead = {
  readonly leader: NodeName;
  readonly term: number;
  readonly members: Membership | null;
};

/** The latest response to an admin command. */
export type Answered = { readonly by: NodeName; readonly term: number; readonly answer: string };

/** Sends admin commands to the cluster on behalf of one fault instance. */
export type Admin = {
  /** Finds the leader by asking all nodes. Ignores a leader whose term is lower than that of an earlier command. */
  look(done: (lead: Lead | null) => void): void;
  order(lead: Lead, order: AdminCommand, done: (isDone: boolean) => void): void;
  /** The responses so far, keyed by the command's text, such as `remove n3`. */
  orders(): Readonly<Record<string, Answered>>;
  /** Runs an admin command from the system file on a node. Fails if its exit code is not 0. */
  run(node: NodeName, order: string, done: Done): void;
  /** The nodes on which `run` succeeded. */
  carriedOut(): readonly NodeName[];
};

export type FaultContext = {
  readonly control: Control;
  readonly clock: Clock;
  /** Requests a node's status. Takes at most 500 ms, or `limitMs` if that is longer. */
  readonly status: (node: NodeName, done: (probe: StatusProbe) => void, limitMs?: number) => void;
  /** Sends and records the admin commands of this instance. */
  readonly admin: Admin;
  /** If the load is a suite: how long it may take until a request comes again. */
  readonly roundMs?: number | undefined;
  /** The `timeouts.restart` of a system file. */
  readonly restartMs?: number | undefined;
};

/** The result of one probe of the targets, as plain JSON. Each fault defines its own contents. */
export type Observation = { readonly [name: string]: Json };

/** The latest observation (`look`) before, during and after the fault. Empty if no probe of that phase succeeded. */
export type Observations = {
  readonly before: Observation;
  readonly during: Observation;
  readonly after: Observation;
};

/** The conclusion from the three observations of one instance. */
export type Judgement = {
  /**
   * Whether the effect was observed while the fault was active, and not before. Null if the fault had nothing to act on, such
   * as a crash point that was never reached or a shaped link that carried no frame.
   */
  readonly effective: boolean | null;
  /** Set if the fault saw none of the system's traffic. Briefly describes what was missing. */
  readonly missed?: string;
  /** Why the cluster does not allow this fault, if it therefore changed nothing. */
  readonly excluded?: string;
  /** Set if the effect leaves a trace, so that the proof holds even if the heal came before the probe. */
  readonly leavesTrace?: true;
  /** Whether the effect was gone after the heal. */
  readonly healed: boolean;
  /** One sentence for the report on what the probes saw before, during and after. Called only at the end. */
  readonly evidence: () => string;
};

/** A parameter, such as `kind`, whose values need different capabilities. It has the same name in an instance's detail. */
type Variants = {
  readonly parameter: string;
  readonly values: readonly string[];
  /** The values to choose from if a schedule entry omits the parameter. */
  defaults(hasRealDisks: boolean): readonly string[];
  /** The value of a scripted instance whose detail omits it. */
  readonly scriptDefault: string;
  /** What `value` needs in addition to `Fault.needs`. `because` names another parameter in `given` that causes the need. */
  needs(
    value: string,
    given: Observation,
    hasRealDisks: boolean,
  ): { readonly capability: Capability; readonly because?: string };
};

/** The words for one instance in reports. */
export type FaultDisplay = {
  /** The current name of a fault that is stored under a former one. */
  readonly name?: string;
  /** Follows the fault's name in a label. Default: the `shape`, `point`, `kind` or `order` of the detail. */
  readonly shape?: string;
  /** What happened to a node under `impaired`, `degraded`, `disks`, `throttled` or `upgraded`: `was upgraded to next`. */
  readonly clause?: string;
  /** What follows `was` in `clause`. Reports also put it after `were` and `had been`. */
  readonly participle?: string;
  /** How a target that is down was stopped: `crashed before fsync log`. */
  readonly stop?: string;
};

/** `target`: every instance is aimed at the leader. `lookup`: choosing the targets may need to know the leader. */
export type LeaderUse = "target" | "lookup" | null;

/** An entry of a schedule, as written in YAML. */
type Entry = Readonly<Record<string, unknown>>;

/** An injection in a stored run. */
type Injected = {
  readonly targets: readonly string[];
  readonly detail: Entry;
  readonly leader?: string | undefined;
  readonly leads?: readonly unknown[] | undefined;
  /** The entry that caused it. */
  readonly source: Entry;
};

/** What other code needs to know about a fault, so that it compares no names. All methods must be pure. */
export type FaultTraits = {
  /** Its color in reports. Related faults share one. Default: `olive`. */
  readonly color?: "violet" | "gray" | "teal" | "amber" | "blue" | "brown" | "magenta" | "cyan";
  /** The entry of `survives` that covers it, if it has none of its own. */
  readonly promisedWith?: string;
  /** What the heal does to a node, for progress lines. Default: `heal NAME`. */
  readonly healVerb?: string;
  /** Set if the parameter `to` is a value, and not a node. */
  readonly hasOwnTo?: true;
  /** Set if its probes cannot distinguish two instances that overlap. */
  readonly isExclusive?: boolean;
  /** Set if it takes a `caller` and a `callee` instead of nodes. */
  readonly onEdge?: "traps" | "kills-caller";
  /** Set if it takes `call` and `how`. Each such entry must take effect. */
  readonly onNamedCall?: true;
  /** Makes `for` optional in its entries. */
  readonly defaultFor?: string;
  /** Set if its callee must be a stand-in. */
  readonly onStandIn?: true;
  /** Set if it only affects client requests that pass through Whitewater's proxy. */
  readonly onClientTraffic?: true;
  /** Set if it shows whether a caller times out. */
  readonly testsTimeouts?: true;
  /** Set if it ends its targets' processes with a signal, and starts them again with the same files. */
  readonly killsProcess?: true;
  /** Set if it does nothing else. It may then last no time, and with SIGTERM it is a graceful restart. */
  readonly onlyRestarts?: true;
  /** Set if it freezes its targets' processes. */
  readonly freezes?: true;
  /** Set if its targets crash later, when they reach a step of their protocol or a call to a port. */
  readonly armsAt?: "step" | "point";
  /** Set if it gives each target a faulty disk, which has no effect until it is used. */
  readonly breaksDisk?: true;
  /** Set if it runs one of the system's admin commands, which may do anything. */
  readonly runsCommand?: true;
  /** Set if it hands the leadership to the node in `to`. */
  readonly movesLeader?: true;
  /** Set if it restarts its targets with the version in `to`. */
  readonly switchesVersion?: true;
  /** Set if nodes must look up names again afterwards, which their caches may delay. */
  readonly outdatesNames?: true;
  /** Set if it never restarts the nodes that it lists under `impaired`. */
  readonly keepsRunning?: true;
  /** Set if it takes effect without any requests. */
  readonly needsNoLoad?: true;
  /** What shows its effect in the simulator's state, so that it can follow a trigger without probes. */
  readonly stateProof?: "links" | "down" | "paused" | "leader";
  /** Set if its targets lose all their data. */
  readonly erasesData?: true;
  /** Set if it stops its targets gracefully, and they return in new pods. They keep only their persistent volumes. */
  readonly replacesPods?: true;
  /** Set if it cuts the power. Its targets must recover from the files that are left. */
  readonly cutsPower?: true;
  /** Set if its injection waits for the moment at which it stops its targets. */
  readonly stopsLater?: true;
  /** Set if its targets cannot resolve names, and so may lack any dependency. */
  readonly failsLookups?: true;
  /** Set if a failed injection is a mistake in the setup, which a longer run would not fix. */
  readonly failsBySetup?: true;
  /** Set if it may change the system for good, so that a schedule with it must not run twice. */
  readonly isUnrepeatable?: true;
  /** Set if the `join` and `leave` commands of a system file can stand in for `orders`. */
  readonly usesMemberCommands?: true;
  /** Set if the probe may mistake the effect of any other fault for its own. */
  readonly hasOpaqueProbe?: true;
  /** How an entry depends on the leader, apart from its selectors. */
  leaderUse?(parameters: Observation): LeaderUse;
  /** Whether an instance discards writes that no fsync has confirmed. */
  losesUnsynced?(detail: Observation): boolean;
  /** Whether an instance fails its targets' I/O or changes their files, so that they may refuse to start. */
  damagesFiles?(detail: Observation): boolean;
  /** The targets that the heal had to start again, if the effect does not say. */
  restarted?(targets: readonly string[], looks: Partial<Observations>): string[];
  /** Why an injected instance had no effect and what to change. Null if more attempts may help. */
  adviceIfIneffective?(
    record: Instance & {
      readonly effective: boolean | null;
      readonly evidence: string;
      readonly looks?: Partial<Observations>;
    },
  ): string | null;
  display?(detail: Observation): FaultDisplay;
  /** The first mistake in an entry that its schema cannot express. The entry is not validated. */
  checkEntry?(entry: Entry): { path: string[]; message: string; at?: "key" } | null;
  /** Points an entry at the targets of an injection, which now have this `role`. Default: sets `nodes`. */
  aimEntry?(entry: Entry, role: unknown, injection: Injected): Entry;
  /** How a person repeats an instance, if that is simpler than its summary. Follows "At 3.2 s,". */
  byHand?(words: Record<"targets" | "effects" | "healedAt", string>, detail: Entry): string;
};

export function isCapability(need: Fault["needs"] | undefined): need is Capability {
  return need !== undefined && need !== "orders" && need !== "written-orders";
}

export type Fault = FaultTraits & {
  /** In kebab case, and the same as the file's name. */
  readonly name: string;
  /** A short description for `whitewater list faults`. */
  readonly summary: string;
  /** Entries of a schedule's `faults` list in YAML, for `whitewater list faults NAME` and the manual. */
  readonly examples?: readonly string[];
  /** A driver capability, `orders` (the system accepts admin commands) or `written-orders` (its system file defines them). */
  readonly needs: Capability | "orders" | "written-orders";
  readonly variants?: Variants;
  /** Set if the fault is over once it is injected, so that `heal` has nothing to undo. */
  readonly isMomentary?: true;
  /** The JSON Schema of each parameter, in addition to `fault`, `every` and `for`, which all faults have. */
  readonly parameters: Readonly<Record<string, object>>;
  /** The names of the required parameters. */
  readonly required: readonly string[];
  /**
   * The JSON Schema of each allowed field of an instance's `detail`, for a cluster of these nodes. Scripts are validated
   * against it. If the method is absent, any `detail` is accepted.
   */
  detail?(nodes: readonly NodeName[]): Readonly<Record<string, object>>;
  /**
   * Derives the effect of a scripted instance from its targets and detail, so a script need not state the effect and cannot
   * misstate it. Returns a short reason if the instance would do nothing. If the method is absent, the effect in the script is
   * used. Must be pure.
   */
  effectOf?(
    instance: Instance,
    view: Pick<ClusterView, "nodes" | "faultLimits" | "hasRealDisks"> & {
      readonly topology?: Pick<Topology, "roles"> | undefined;
    },
  ): Effect | string;
  /**
   * Creates one instance, taking all randomness from `rng`. Returns a short reason if there is no target, such as `no leader
   * known` or `already down`.
   */
  resolve(view: ClusterView, parameters: Observation, rng: Rng): Instance | string;
  /** Optionally removes what the driver does not support. Returns a reason if nothing is left. Must be pure. */
  fit?(instance: Instance, capabilities: ReadonlySet<Capability>): Instance | string;
  inject(context: FaultContext, instance: Instance, done: Done): void;
  /** Undoes `inject`, even a failed one. Must be idempotent and touch only its own targets. */
  heal(context: FaultContext, instance: Instance, done: Done): void;
  /** Repeated after the heal until the effect is gone. Default: `heal`. Needed if `heal` stops a node that is starting. */
  healAgain?(context: FaultContext, instance: Instance, done: Done): void;
  /** Observes the targets by a route independent of the injection. Called before, during and after the fault. */
  probe(
    context: FaultContext,
    instance: Instance,
    done: (error: Error | null, observation: Observation) => void,
  ): void;
  /**
   * Whether the baseline observation is free of the effect. Defaults to the `healed` result of `judge`, so only a fault whose
   * heal does not restore the original state needs it. Must be pure.
   */
  isClean?(look: Observation): boolean;
  /** Decides whether the fault took effect and was healed. Must be pure. */
  judge(instance: Instance, looks: Observations): Judgement;
};

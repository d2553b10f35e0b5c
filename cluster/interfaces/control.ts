import type { ContainerPlan } from "./container.ts";
import type { ProcessExit } from "./exits.ts";
import type { Address, ClientLauncher, NodeName, Requester } from "./node-env.ts";
import type { BugModule, NodeOptions } from "./program.ts";
import type { Readiness, ReadyProbe } from "./ready.ts";
import type { RunningCluster } from "./running.ts";
import type { Timeouts } from "./timeouts.ts";

/** What drivers can do to a cluster, each some of it; the simulator all. */
export const allCapabilities = [
  "kill",
  "pause",
  "cut",
  "clock",
  "lose-messages",
  "shape-links",
  "double-frames",
  "reset-links",
  "disk",
  "power-loss",
  "crash-point",
  "crash-step",
  "wipe",
] as const;

/** A schedule that needs more than its driver can do is refused before anything boots. */
export type Capability = (typeof allCapabilities)[number];

/** `foreign-clock`: to set the clocks of programs wrong that are not ours. */
export type MachineNeed = Capability | "foreign-clock";

export function isCapability(need: string | undefined): need is Capability {
  return allCapabilities.some((capability) => capability === need);
}

/** Called exactly once. */
export type Done = (error: Error | null) => void;

/** Frames that `from` sends to `to`: one direction. */
export type Link = { readonly from: NodeName; readonly to: NodeName };

/** Identity of a link, for sets and maps. */
export function linkKey({ from, to }: Link): string {
  return `${from}>${to}`;
}

/** Whether a probe frame arrived; `unknown` when the far end could not have answered anyway. */
export type LinkState = "open" | "cut" | "unknown";

/** How a node's wall clock lies: `true + offsetMs`, then running at `rate` (1 = true) from now on. */
export type ClockSetting = { readonly offsetMs: number; readonly rate: number };

/** Chances, in thousandths, that a client's request or the reply to it is lost (0..1000). */
export type MessageLoss = { readonly requestsPermille: number; readonly repliesPermille: number };

/** Requests that reached the proxy in front of a node since the boot, and how many of them lost a message. */
export type ClientTraffic = { readonly requests: number; readonly lost: number };

/** What a link does to frames. Chances in thousandths; delays are added to the usual one. */
export type LinkShape = {
  readonly lossPermille: number;
  readonly duplicatePermille: number;
  /** Drawn for each frame from this range, bounds included: a wide one reorders, unless they stay in order. */
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
  /** A delayed frame never arrives before one that was sent earlier. */
  readonly isOrdered: boolean;
  /** Frames wait until the shape is taken away, and arrive then: ... */
  readonly isClogged: boolean;
  /** ... all at once, or within this time, in order and as far apart as they were, in proportion. */
  readonly drainMs: number;
};

/** A link that does nothing to frames. */
export const plainLink: LinkShape = {
  lossPermille: 0,
  duplicatePermille: 0,
  delayMinMs: 0,
  delayMaxMs: 0,
  isOrdered: false,
  isClogged: false,
  drainMs: 0,
};

/** What a disk does wrong. Chances in thousandths, for each operation. */
export type DiskShape = {
  /** Added to every fsync. */
  readonly slowMs: number;
  readonly isFull: boolean;
  readonly readErrorPermille: number;
  readonly writeErrorPermille: number;
  /** Told to be durable, and never written. */
  readonly lostWritePermille: number;
  /** Told to be durable, and written over another record. */
  readonly misdirectedWritePermille: number;
  /** Chance that a record that is read has changed since it was written; then it stays changed. */
  readonly rotPermille: number;
};

/** A disk that does nothing wrong. */
export const plainDisk: DiskShape = {
  slowMs: 0,
  isFull: false,
  readErrorPermille: 0,
  writeErrorPermille: 0,
  lostWritePermille: 0,
  misdirectedWritePermille: 0,
  rotPermille: 0,
};

/** What a power loss leaves of writes that no fsync has confirmed, oldest first. */
export type Unsynced = "all" | "none" | "prefix" | "torn";

/**
 * A moment in a node's life: before one call of a port, or after it. What was appended or replaced
 * is durable then, and the node has not been told: between a snapshot and the cut of its log, say.
 */
export type CrashPoint =
  | "before-append"
  | "after-append"
  | "before-send"
  | "after-send"
  | "before-replace"
  | "after-replace";

/** The counters of a node that no fault has touched. */
export const noCounters = {
  /** Frames this node sent over a link whose shape may lose or double them, and what it did. */
  framesRisked: 0,
  framesLost: 0,
  framesDuplicated: 0,
  framesDelayed: 0,
  framesClogged: 0,
  /** Connections from this node that were broken, and frames that were lost with them. */
  linksReset: 0,
  framesReset: 0,
  /** Operations while its disk had a shape: records read, appends and replacements asked for. */
  recordsReadShaped: 0,
  writesShaped: 0,
  writesSlowed: 0,
  writesRefusedFull: 0,
  readErrors: 0,
  writeErrors: 0,
  writesLost: 0,
  writesMisdirected: 0,
  recordsRotten: 0,
  powerLosses: 0,
  /** Writes that a power loss forgot or tore. */
  writesUnsynced: 0,
  /** Kills by `crashAt`. */
  crashes: 0,
  wipes: 0,
};

/**
 * What the faults of a driver did to one node since it booted. Counts faults only, not what the
 * network and the disk do wrong by themselves; a pair `met` and `hit` tells "nothing came by" from
 * "nothing happened". Each only grows.
 */
export type Counters = Readonly<Record<Counter, number>>;

export type Counter = keyof typeof noCounters;

/**
 * The port of a driver: what the nemesis can do to a booted cluster.
 *
 * Every call is idempotent: killing a dead node, joining a link that is not cut or resuming a node
 * that is not paused succeeds without effect. The caller composes overlapping faults
 * (`nemesis/actor/shared-control.ts`); a driver only does what it is told, and keeps what it was told over kill
 * and start (a cut node that restarts is still cut).
 */
export type Control = {
  readonly nodes: readonly NodeName[];
  readonly capabilities: ReadonlySet<Capability>;
  /** SIGKILL. Done once the process is gone. */
  kill(node: NodeName, done: Done): void;
  /** SIGTERM, as an upgrade does, and SIGKILL for a node that is still there after 10 s. Done once it is gone. */
  terminate(node: NodeName, done: Done): void;
  /** Starts a node that is down, on the disk it left. Done once the process exists, not when it is healthy. */
  start(node: NodeName, done: Done): void;
  /**
   * Runs the `ready` probe of the system file once, within the probe's time limit. False on any error. Absent: the
   * file has no probe.
   */
  readonly isReady?: (node: NodeName, done: (isReady: boolean) => void) => void;
  /** Freezes the process; its sockets stay open. */
  pause(node: NodeName, done: Done): void;
  resume(node: NodeName, done: Done): void;
  /** Drops everything on these links from now on, silently. */
  cut(links: readonly Link[], done: Done): void;
  join(links: readonly Link[], done: Done): void;
  /** `{ offsetMs: 0, rate: 1 }` is the true clock. */
  setClock(node: NodeName, setting: ClockSetting, done: Done): void;
  /** The wall clock as the node's programs read it, milliseconds; null when none runs. Absent: nodes tell it themselves. */
  readonly readClock?: (
    node: NodeName,
    done: (error: Error | null, wallMs: number | null) => void,
  ) => void;
  /** Loses messages between clients and this node, as labrpc does. Zeros heal. */
  loseMessages(node: NodeName, loss: MessageLoss, done: Done): void;
  /** Present for a system file, whose clients may reach the nodes without passing the proxy. */
  readonly clientTraffic?: (
    node: NodeName,
    done: (error: Error | null, traffic?: ClientTraffic) => void,
  ) => void;
  /** Null heals. Sets the whole shape of these links: the caller composes. */
  shapeLinks(links: readonly Link[], shape: LinkShape | null, done: Done): void;
  /** Breaks the connections of these links once: frames on their way are lost. */
  resetLinks(links: readonly Link[], done: Done): void;
  /**
   * Null heals: nothing more goes wrong. What was lost, overwritten or rotten stays so. A node that
   * ends itself while its disk has a shape, or starts on a rotten one, is no unexpected exit.
   */
  setDisk(node: NodeName, shape: DiskShape | null, done: Done): void;
  /** Kills the node as `kill` does, and forgets what its disk was not asked to keep. */
  losePower(node: NodeName, survives: Unsynced, done: Done): void;
  /**
   * Kills the node when it next comes to this `CrashPoint`, or step of its protocol, once; `null` disarms. Real nodes
   * know steps only, and forget them when they end.
   */
  crashAt(node: NodeName, point: string | null, done: Done): void;
  /** Empties the disk of a node that is down. */
  wipe(node: NodeName, done: Done): void;
  /** The very object, while the driver goes on counting in it, or a copy: read it at once. */
  counters(node: NodeName, done: (error: Error | null, counters: Counters) => void): void;
  /**
   * Sends a probe over each link by another way than the cut is made; at most 2 s. A clogged link
   * is `cut`; a slow or lossy one is `open`.
   */
  probeLinks(
    links: readonly Link[],
    done: (error: Error | null, states: readonly LinkState[]) => void,
  ): void;
};

/** The faults that only a simulation can do, for the drivers that cannot. */
export const simulationOnly: Pick<
  Control,
  "shapeLinks" | "resetLinks" | "setDisk" | "losePower" | "crashAt" | "wipe" | "counters"
> = {
  shapeLinks: (_links, _shape, done) => done(unsupported("shape links")),
  resetLinks: (_links, done) => done(unsupported("reset links")),
  setDisk: (_node, _shape, done) => done(unsupported("break a disk")),
  losePower: (_node, _survives, done) => done(unsupported("lose power")),
  crashAt: (_node, _point, done) => done(unsupported("crash at a point")),
  wipe: (_node, done) => done(unsupported("wipe a disk")),
  counters: (_node, done) => done(unsupported("count"), noCounters),
};

function unsupported(what: string): Error {
  return new Error(`this driver cannot ${what}`);
}

/** How a person reaches one node of a cluster that was left running. */
export type KeptNode = {
  readonly node: NodeName;
  /** `HOST:PORT`, where it answers clients; null when the node has ended. */
  readonly address: string | null;
  /** A command for a look into the node, e.g. `docker exec -it NAME sh`. */
  readonly look: string;
};

/** Runs an order of the system file in a node; an error when it did not end with 0, or not in time. */
export type RunOrder = (node: NodeName, order: string, done: Done) => void;

/** A booted cluster as a driver hands it over. */
export type Cluster = {
  readonly control: Control;
  /** Absent: no system file describes the nodes. */
  readonly runOrder?: RunOrder;
  /** Like `Control.isReady`, with the reason. Never rejects. */
  readonly checkReady?: (node: NodeName) => Promise<Readiness>;
  /** How clients reach the nodes: programs of ours through the requester, */
  readonly requester: Requester;
  /** and all others at these addresses. */
  readonly addresses: Readonly<Record<NodeName, Address>>;
  /** Absent: client programs run on this machine. */
  readonly clientLauncher?: ClientLauncher;
  /** Facts for `result.json`: image digest, base, how clients reach nodes, ... */
  readonly provenance: Readonly<Record<string, string>>;
  /** Exits nobody asked for, those since the last call. */
  unexpectedExits(): readonly ProcessExit[];
  /** What runs beside the nodes and is failing, a sentence each: the store may not be the one that was meant. Never throws. */
  failingBeside?(): Promise<readonly string[]>;
  /** The processes of nodes that are up, as this machine numbers them; empty where it does not see them. */
  pids(): ReadonlyMap<NodeName, number>;
  /** How far the times in what was collected may be off from ours, nanoseconds: nodes may have another clock. */
  clockErrorNs(): number;
  /** Writes `logs/NODE.log` and `trace/NODE.jsonl` under `folder`, each capped. Never throws. */
  collect(folder: string): Promise<void>;
  /**
   * Leaves the nodes running when this process ends, and lets go of them: nothing else may be asked of
   * the cluster afterwards but `down`. Only `whitewater clean RUN` removes it then.
   */
  keep(): Promise<readonly KeptNode[]>;
  /** Removes everything that was created; idempotent; gathers errors in an `AggregateError`. */
  down(): Promise<void>;
};

/** What a driver is asked to boot. */
export type BootOptions = BootFacts & Software;

export type Software = ProgramBoot | ForeignSoftware;

/** Nodes that know nothing of us: booted from images, or there before. */
export type ForeignSoftware =
  | { readonly containers: ContainerPlan }
  | { readonly running: RunningCluster };

/** Nodes that run a program of ours. */
export type ProgramBoot = {
  /** Absolute path of the module that exports the subject's `program`. */
  readonly programFile: string;
  /** The bug that is planted in the program, if any. */
  readonly bug?: BugModule;
  /** What the program is told at start (`NodeConfig`). */
  readonly options: NodeOptions;
};

type BootFacts = {
  readonly run: string;
  readonly subject: string;
  readonly nodes: readonly NodeName[];
  /** What the schedule is going to use: costly preparation (clock preload, proxies) is made only then. */
  readonly needs: ReadonlySet<Capability>;
  /** The run's origin, nanoseconds of the host's monotonic clock (`process.hrtime`): time 0 of trace lines. */
  readonly originNs: number;
  /** Seeds what the driver itself draws (lost messages). */
  readonly seed: number;
  /** Progress, one short line each. */
  readonly onProgress: (line: string) => void;
  /** Receives the nodes' output, setup attempts and readiness results, line by line. Absent without `--verbose`. */
  readonly onDetail?: (line: string) => void;
  /** Where a failed boot saves the nodes' logs, as `Cluster.collect` does. Absent: they are not saved. */
  readonly runDir?: string;
  /** The limits of the system file; absent: the defaults. */
  readonly timeouts?: Timeouts;
  readonly ready?: ReadyProbe;
  /** Aborted on Ctrl-C: boot stops and cleans up. */
  readonly signal: AbortSignal;
};

/** `running`: of a cluster that a system file names; chosen by that, never by name. */
export type DriverName = "docker" | "process" | "sim" | "running";

export type Driver = {
  readonly name: DriverName;
  readonly capabilities: ReadonlySet<Capability>;
  /** Why what it can do elsewhere does not work on this machine, and what helps, by capability. */
  readonly missing?: ReadonlyMap<string, string>;
  /** This driver without those of `needs` that do not work on this machine. Absent: all of its capabilities do. */
  onThisMachine?(
    needs: ReadonlySet<MachineNeed>,
    progress: Pick<BootOptions, "signal" | "onProgress">,
  ): Promise<Driver>;
  /** Null when it can work here, else the reason in a few words. */
  unavailable(): Promise<string | null>;
  /** Pulls or builds what these containers run, so that booting finds it. Throws E_IMAGE_MISSING. */
  getImages?(
    containers: ContainerPlan,
    progress: Pick<BootOptions, "signal" | "onProgress">,
  ): Promise<void>;
  /**
   * Boots all nodes and returns when their processes exist (health is the caller's question). On
   * failure everything is removed again. Throws `ClusterError`.
   */
  boot(options: BootOptions): Promise<Cluster>;
};

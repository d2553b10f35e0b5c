import type { Failure, Trap, TrapState } from "./calls.ts";
import type { RunCheck } from "./command-checks.ts";
import type { ContainerPlan } from "./container.ts";
import type { Counters } from "./counters.ts";
import type { Deployment, RealDeployment } from "./deployment.ts";
import type { DiskShape, DiskState, FileDamage, Unsynced } from "./disks.ts";
import type { ProcessExit } from "./exits.ts";
import type { IoControl } from "./file-operations.ts";
import type { KubernetesAccess } from "./kubernetes.ts";
import type { LinkShape } from "./link-shape.ts";
import type { MemberControl } from "./members.ts";
import type { CallProxy, TlsChoice } from "./named-calls.ts";
import type { AddressControl } from "./names.ts";
import type { Address, ClientLauncher, NodeName, ProbeProcess, Requester } from "./node-env.ts";
import type { NodeSettings, SettingName } from "./node-settings.ts";
import type { NodeStart } from "./node-start.ts";
import type { PodControl } from "./pods.ts";
import type { BugModule, NodeOptions } from "./program.ts";
import type { Readiness, ReadyProbes } from "./ready.ts";
import type { NodeListener } from "./run-events.ts";
import type { Ledger } from "./stand-ins.ts";
import type { Timeouts } from "./timeouts.ts";
import type { Topology } from "./topology.ts";
import type { VersionControl } from "./versions.ts";

/** The actions that the simulator can perform on a cluster. Other drivers support a subset. */
export const simulatedCapabilities = [
  "kill",
  "pause",
  "cut",
  "clock",
  "lose-messages",
  "shape-links",
  "double-frames",
  "reset-links",
  "repeat-frames",
  "delay-requests",
  // A full disk and bit rot.
  "disk",
  // Slow disks and I/O errors.
  "disk-io",
  // Lost and misdirected writes.
  "silent-writes",
  "power-loss",
  // A power loss that keeps a part of the unsynced writes.
  "torn-writes",
  "crash-point",
  "crash-step",
  "wipe",
] as const;

/** The actions that need real nodes. */
type RealCapability =
  // A stall, and damage to files.
  | "file-system"
  // Flush errors, and an error at the n-th operation.
  | "block-device"
  | "upgrade"
  | "exec"
  // Observing file operations, and crashing a node at one.
  | "trace-io"
  // Observing the calls between services, and faults on them.
  | "calls"
  // Reading those calls in a proxy, and failing one of them.
  | "named-calls"
  // Deleting or evicting a pod.
  | "replace-pod"
  // Cutting a pod off from the Kubernetes API server.
  | "cut-api"
  | "new-address";

/** A schedule that needs a capability that its driver lacks is rejected before anything boots. */
export type Capability = (typeof simulatedCapabilities)[number] | RealCapability | SettingName;

/** `foreign-clock` is the ability to skew the clocks of third-party programs. */
export type MachineNeed = Capability | "foreign-clock";

/** `retest` is tested even if an earlier success is recorded. */
export type MachineCheck = Pick<BootOptions, "signal" | "onProgress"> & {
  readonly retest?: MachineNeed;
};

/** Called exactly once. */
export type Done = (error: Error | null) => void;

/** The frames (messages between nodes) that `from` sends to `to`: one direction. */
export type Link = { readonly from: NodeName; readonly to: NodeName };

/** Identity of a link, for sets and maps. */
export function linkKey({ from, to }: Link): string {
  return `${from}>${to}`;
}

/** Whether a probe frame arrived. The state is `unknown` if the receiver could not have responded anyway. */
export type LinkState = "open" | "cut" | "unknown";

/** A node's clock skew: its wall clock jumps to the true time plus `offsetMs`, then runs at `rate` (1 is normal). */
export type ClockSetting = { readonly offsetMs: number; readonly rate: number };

/** Probabilities, in thousandths (0..1000), that a client's request or its reply is lost. */
export type MessageLoss = { readonly requestsPermille: number; readonly repliesPermille: number };

/** The probability, in thousandths, that a client's request is late, and the limit of its random delay. */
export type RequestDelay = { readonly chancePermille: number; readonly delayMaxMs: number };

/** The number of requests that reached a node's proxy since boot, and how many of them lost a message. */
export type ClientTraffic = { readonly requests: number; readonly lost: number };

/**
 * Crash points just before or after a call to a port. After an append or replace, the data is durable but the node has not
 * been notified. An example is the moment between writing a snapshot and truncating the log.
 */
export const crashPoints = [
  "before-append",
  "after-append",
  "before-send",
  "after-send",
  "before-replace",
  "after-replace",
] as const;
export type CrashPoint = (typeof crashPoints)[number];

/** Links lead from the caller's node to the callee's. */
export type CallControl = {
  /** The requests and responses since the boot, by `linkKey`. */
  count(done: (error: Error | null, counts: Readonly<Record<string, number>>) => void): void;
  setTrap(links: readonly Link[], trap: Trap | Failure, isSet: boolean, done: Done): void;
  probeTrap(
    links: readonly Link[],
    trap: Trap | Failure,
    done: (error: Error | null, state: TrapState) => void,
  ): void;
  /** Present if the boot has the proxy. */
  readonly proxy?: CallProxy | undefined;
  readonly readLedger?: (
    standIn: NodeName,
    done: (error: Error | null, ledger: Ledger) => void,
  ) => void;
};

/** Runs a program in a node until it exits or `signal` is aborted. Resolves with its output, or rejects if it fails. */
export type Exec = (
  node: NodeName,
  argv: readonly string[],
  signal: AbortSignal,
) => Promise<string>;

/**
 * The driver interface through which the nemesis acts on a booted cluster.
 *
 * Every call is idempotent: killing a dead node, joining a link that is not cut or resuming a node that is not paused succeeds
 * without effect. The caller composes overlapping faults (`nemesis/actor/shared-control.ts`). A driver only applies each call,
 * and its settings persist across kill and start (a cut node that restarts is still cut).
 */
export type Control = {
  /** Without the spares, which are the nodes that start outside the cluster. The methods accept those too. */
  readonly nodes: readonly NodeName[];
  readonly capabilities: ReadonlySet<Capability>;
  /** Sends SIGKILL. Completes when the process has exited. */
  kill(node: NodeName, done: Done): void;
  /** Sends SIGTERM, as an upgrade would, then SIGKILL after 10 s. Completes when the process has exited. */
  terminate(node: NodeName, done: Done): void;
  /** Starts a stopped node with its existing disk. Completes when the process exists, not when it is healthy. */
  start(node: NodeName, done: Done): void;
  /**
   * Runs the `ready` probe of the system file once, within the probe's time limit. False on any error. Absent: the
   * file has no probe.
   */
  readonly isReady?: (node: NodeName, done: (isReady: boolean) => void) => void;
  /** Sets the one listener for the nodes' starts and output from now on. */
  readonly listen?: (listener: NodeListener) => void;
  /** Freezes the process; its sockets stay open. */
  pause(node: NodeName, done: Done): void;
  resume(node: NodeName, done: Done): void;
  /** Silently drops all traffic on these links from now on. */
  cut(links: readonly Link[], done: Done): void;
  join(links: readonly Link[], done: Done): void;
  /** `{ offsetMs: 0, rate: 1 }` is the true clock. */
  setClock(node: NodeName, setting: ClockSetting, done: Done): void;
  /** Reads the node's wall clock in milliseconds, or null if no program is running. Absent if nodes report it. */
  readonly readClock?: (
    node: NodeName,
    done: (error: Error | null, wallMs: number | null) => void,
  ) => void;
  /** Drops messages between clients and this node, as labrpc does. Zero probabilities heal the fault. */
  loseMessages(node: NodeName, loss: MessageLoss, done: Done): void;
  /** Present for a system file, whose clients may reach the nodes without passing the proxy. */
  readonly clientTraffic?: (
    node: NodeName,
    done: (error: Error | null, traffic?: ClientTraffic) => void,
  ) => void;
  /** Present with `delay-requests`. Null heals the fault and releases the delayed requests. */
  readonly delayRequests?: (node: NodeName, delay: RequestDelay | null, done: Done) => void;
  /** Present with `repeat-frames`. Keeps old frames from now on, instead of from the first shape that repeats them. */
  readonly keepFrames?: () => void;
  /** A shape is all the faults of a link, such as loss. This replaces it, so the caller must compose faults. Null heals. */
  shapeLinks(links: readonly Link[], shape: LinkShape | null, done: Done): void;
  /** Resets the connections of these links once. Frames in flight are lost. */
  resetLinks(links: readonly Link[], done: Done): void;
  /**
   * Null heals the disk, but data that was lost, overwritten or corrupted stays that way. An exit does not count as unexpected
   * if the node's disk has a shape, or if the node started on a corrupted disk.
   */
  setDisk(node: NodeName, shape: DiskShape | null, done: Done): void;
  /** Kills the node as `kill` does, and discards unsynced writes according to `survives`. */
  losePower(node: NodeName, survives: Unsynced, done: Done): void;
  /**
   * Kills the node once, when it next reaches this `CrashPoint` or protocol step. `null` disarms the crash. Real nodes support
   * only steps, and are disarmed when they exit.
   */
  crashAt(node: NodeName, point: string | null, done: Done): void;
  /** Erases the disk of a stopped node. */
  wipe(node: NodeName, done: Done): void;
  /** Changes the files of a stopped node, which may then exit at any start. Present with `file-system`. */
  readonly damageFiles?: (node: NodeName, damage: FileDamage, done: Done) => void;
  /** Observes a real disk, after it has been mounted again if it lost power. Present with `file-system`. */
  readonly probeDisk?: (
    node: NodeName,
    done: (error: Error | null, state?: DiskState) => void,
  ) => void;
  /** Each is present with the capability of its name. */
  readonly settings?: Partial<NodeSettings>;
  /** Present with `upgrade`. */
  readonly versions?: VersionControl;
  /** Present if the system file has `join` and `leave`. */
  readonly members?: MemberControl;
  /** Present with `trace-io`. */
  readonly io?: IoControl;
  /** Present with `calls`. */
  readonly calls?: CallControl;
  /** Present with `replace-pod`. */
  readonly pods?: PodControl;
  /** Present with `new-address`. */
  readonly addresses?: AddressControl;
  /** Present with `exec`. */
  readonly exec?: Exec;
  /** Returns either a copy or the live object that the driver keeps updating, so read it immediately. */
  counters(node: NodeName, done: (error: Error | null, counters: Counters) => void): void;
  /**
   * Probes each link by a mechanism independent of the one that cuts it, in at most 2 s. A clogged link is `cut`. A slow or
   * lossy link is `open`.
   */
  probeLinks(
    links: readonly Link[],
    done: (error: Error | null, states: readonly LinkState[]) => void,
  ): void;
};

/** How a user reaches a node of a cluster that was left running. */
export type KeptNode = {
  readonly node: NodeName;
  /** The `HOST:PORT` at which the node serves clients, or null if the node has exited. */
  readonly address: string | null;
  /** A command for inspecting the node, e.g. `docker exec -it NAME sh`. */
  readonly look: string;
};

/** Runs an admin command from the system file on a node. A non-zero exit code or a timeout is an error. */
export type RunScript = (node: NodeName, order: string, done: Done) => void;

/** A booted cluster, as returned by a driver. */
export type Cluster = {
  readonly control: Control;
  /** Absent if no system file describes the nodes. */
  readonly runOrder?: RunScript;
  /** Absent without containers. Ctrl-C stops the command. */
  readonly runCheck?: RunCheck | undefined;
  /** Like `Control.isReady`, with the reason. Rejects only if a log pattern takes too long. */
  readonly checkReady?: (node: NodeName) => Promise<Readiness>;
  /** How clients reach nodes that run a built-in program. */
  readonly requester: Requester;
  /** The addresses at which clients reach all other nodes that have a port. */
  readonly addresses: Readonly<Record<NodeName, Address>>;
  readonly probeProcess?: ProbeProcess;
  /** See `ClientEnv.hasLeaderLabels`. */
  readonly hasLeaderLabels?: ((node: NodeName) => boolean) | undefined;
  /** Absent: client programs run on this machine. */
  readonly clientLauncher?: ClientLauncher;
  /** See `ClientEnv.programEnv`. */
  readonly programEnv?: (() => Readonly<Record<string, string>>) | undefined;
  /** Facts for `result.json`: image digest, base, how clients reach nodes, ... */
  readonly provenance: Readonly<Record<string, string>>;
  readonly starts?: readonly NodeStart[];
  /** Makes all data so far durable, so that the first power loss does not undo the setup. Absent without disk faults. */
  readonly syncDisks?: () => Promise<void>;
  /** Returns the unexpected exits since the last call. */
  unexpectedExits(): readonly ProcessExit[];
  /** Describes each failing side container in a sentence, since the system may not be set up as intended. Never throws. */
  failingSidecars?(): Promise<readonly string[]>;
  /** Adds advice to the message of an error that the isolation of the system may have caused. Never throws. */
  explainFailure?(error: unknown): Promise<void>;
  /** The host PIDs of the running nodes. Empty if the host cannot see those processes. */
  pids(): ReadonlyMap<NodeName, number>;
  /** For nodes without such a PID: the milliseconds that each has waited for a core since the last call. The empty name stands for the clients. */
  readonly askCpuWaits?: (() => ReadonlyMap<NodeName, Promise<number>>) | undefined;
  /** The maximum offset between collected timestamps and our clock, in nanoseconds. Nodes may use another clock. */
  clockErrorNs(): number;
  /** Writes `logs/NODE.log` and `trace/NODE.jsonl` under `folder`, each capped. Never throws. */
  collect(folder: string): Promise<void>;
  /**
   * Detaches from the nodes so that they keep running after this process exits. Only `down` may be called afterwards.
   * Otherwise, only `whitewater clean RUN` removes the cluster.
   */
  keep(): Promise<readonly KeptNode[]>;
  /** Removes everything that was created. Idempotent. Collects errors in an `AggregateError`. */
  down(): Promise<void>;
};

/** Acts on an application while it boots. `kill` and `start` also accept the name of a job. */
export type EarlyControl = Pick<Control, "kill" | "start"> & { readonly proxy: CallProxy };

export type BootOptions = {
  readonly deployment: RealDeployment;
  /** The bug that is planted in a program. */
  readonly bug?: BugModule;
  /** The options that a program receives at startup (`NodeConfig`). */
  readonly options?: NodeOptions;
  readonly run: string;
  readonly systemName: string;
  readonly nodes: readonly NodeName[];
  /** The capabilities that the schedule uses. Costly setup (clock preload, proxies) happens only if needed. */
  readonly needs: ReadonlySet<Capability>;
  readonly tls?: TlsChoice;
  /** A latency needs containers, and `shape-links` in `needs`. */
  readonly zoning?: Pick<Topology, "zones" | "zoneLatencyMs">;
  /** Time 0 of the run's trace lines, in nanoseconds of the host's monotonic clock (`process.hrtime`). */
  readonly originNs: number;
  /** Seeds the driver's own random choices (message loss). */
  readonly seed: number;
  /** Receives short progress lines. */
  readonly onProgress: (line: string) => void;
  /** Receives the nodes' output, setup attempts and readiness results, line by line. Absent without `--verbose`. */
  readonly onDetail?: (line: string) => void;
  /** On Kubernetes, receives a line for each container that exits and restarts, also during the boot. */
  readonly onRestart?: (line: string) => void;
  /** Whether `Control.listen` reports the nodes' output, which costs a stream for each node. */
  readonly followsLogs?: boolean;
  /** Where a failed boot saves the nodes' logs, as `Cluster.collect` does. Absent: they are not saved. */
  readonly runDir?: string;
  /** The limits of the system file; absent: the defaults. */
  readonly timeouts?: Timeouts | undefined;
  readonly ready?: ReadyProbes | undefined;
  /** Docker awaits this before any program starts, and then reads the calls of jobs too. It needs `named-calls`. */
  readonly beforeStart?: ((early: EarlyControl) => Promise<void>) | undefined;
  /** Docker offers each exit to this first, also during the boot. It does not report an exit for which this returns true. */
  readonly claimsExit?: (exit: ProcessExit) => boolean;
  /** Aborted on Ctrl-C: boot stops and cleans up. */
  readonly signal: AbortSignal;
};

/** `running` is for an existing cluster. `reports/drivers.ts` has the traits of each, so that no code compares names. */
export type DriverName = "docker" | "process" | "sim" | "running" | "kubernetes";

export type Driver = {
  readonly name: DriverName;
  /** What the user granted, which a command that repeats a run must grant again. */
  readonly access?: KubernetesAccess | undefined;
  readonly supports: (deployment: Deployment) => boolean;
  /** Whether time and disks are virtual, so that a seed determines the whole run. */
  readonly isSimulated?: boolean;
  /** Whether each node runs in a container, which gives it an image and its own clock and file system. */
  readonly hasContainers?: boolean;
  readonly capabilities: ReadonlySet<Capability>;
  /** For each capability that is unavailable on this machine, the reason and the remedy. */
  readonly missing?: ReadonlyMap<string, string>;
  /** Returns this driver without the `needs` that do not work on this machine. If absent, all capabilities work. */
  onThisMachine?(needs: ReadonlySet<MachineNeed>, progress: MachineCheck): Promise<Driver>;
  /** Returns a short reason why the driver cannot run on this machine, or null if it can. */
  unavailable(): Promise<string | null>;
  /** Pulls or builds the images of these containers before booting. Throws E_IMAGE_MISSING. */
  getImages?(
    containers: ContainerPlan,
    progress: Pick<BootOptions, "signal" | "onProgress">,
  ): Promise<void>;
  /**
   * Boots all nodes and resolves when their processes exist. The caller checks their health. On failure, it removes everything
   * and throws `ClusterError`.
   */
  boot(options: BootOptions): Promise<Cluster>;
};

import type { ImageBuild } from "./image-build.ts";
import type { NodeName } from "./node-env.ts";

/** Where an image comes from. `platform`: `linux/amd64` or the like; absent: that of the engine. */
export type ImageSource =
  | { readonly name: string; readonly platform?: string }
  | ImageBuild
  /** Debian's, installed on a minimal system. */
  | { readonly packages: readonly string[] };

/** What a node runs that is not ours. */
export type NodeContainer = {
  /**
   * As in Compose: words for the image's entrypoint. A script is for `sh`, in place of the entrypoint. Null: what the
   * image does by itself.
   */
  readonly command: readonly string[] | { readonly script: string } | null;
  /** Null: the image's own. */
  readonly user: string | null;
  readonly env: Readonly<Record<string, string>>;
  /** By absolute path in the container. */
  readonly files: Readonly<Record<string, Uint8Array>>;
} & ContainerSettings;

/** What few stores need beyond that; absent: what the image says, or the engine's default. */
export type ContainerSettings = {
  readonly entrypoint?: readonly string[];
  readonly workingFolder?: string;
  /** Folders on disks of their own, which go with the run, by absolute path in the container. */
  readonly disks?: Readonly<Record<string, Disk>>;
  readonly copies?: readonly FileCopy[];
  /** Mode and owner of `files`, by path. Default: 0644, owned by root. */
  readonly fileAccess?: Readonly<Record<string, FileAccess>>;
  readonly ulimits?: readonly Ulimit[];
  /** Folders in memory, as for `docker run --tmpfs`: `/path` or `/path:size=1m,exec`. */
  readonly inMemory?: readonly string[];
  /** Beyond the engine's own, such as `IPC_LOCK`. */
  readonly capabilities?: readonly string[];
  readonly memoryBytes?: number;
  readonly sharedMemoryBytes?: number;
  readonly cpus?: number;
  readonly health?: HealthCheck;
  /** Whether a small process is the first one, which passes signals on and buries what others leave. */
  readonly hasInit?: boolean;
};

export type FileAccess = { readonly mode: number; readonly uid: number; readonly gid: number };

/** A resource limit such as `nofile`. -1 means unlimited. */
export type Ulimit = {
  readonly name: string;
  readonly soft: number;
  readonly hard: number;
  /** Where it is written: `compose.yaml:12:7`. */
  readonly place: string;
};

/** Those of one name are one disk, which containers share. */
export type Disk = {
  readonly name: string;
  /** At first; else it has what the image has there. */
  readonly isEmpty: boolean;
  readonly isReadOnly?: boolean;
};

/** A file or folder of this machine that a container gets a copy of, with owners and modes. Both paths are absolute. */
export type FileCopy = {
  readonly from: string;
  readonly to: string;
  /** Of a folder only these, by their paths in it; null: all. */
  readonly files: readonly string[] | null;
};

/** A command that exits with code 0 in a healthy container. Absent fields keep the image's values. */
export type HealthCheck = {
  /** Null turns off the image's check. */
  readonly command?: readonly string[] | { readonly script: string } | null;
  readonly everyMs?: number;
  readonly withinMs?: number;
  readonly retries?: number;
  /** Failures in this time after the start do not count. */
  readonly startPeriodMs?: number;
  /** Replaces `everyMs` during the start period. */
  readonly startEveryMs?: number;
};

/** How a container is found in the network of the run, beside its own name. */
export type NetworkPlace = {
  readonly hostname: string;
  readonly aliases: readonly string[];
  /** Where it looks for short names. */
  readonly searchDomains: readonly string[];
  /** Null: one that the engine picks. */
  readonly ip: string | null;
};

/** What has to be true of a container before another one starts for the first time. */
export type StartsAfter = {
  readonly name: string;
  readonly until: "started" | "healthy" | "ended";
  /** The waiting container also starts if this one never gets there. */
  readonly isOptional?: boolean;
};

/** A container beside the nodes that no fault touches: what they need, or a step that founds the cluster. */
export type SideContainer = {
  readonly name: string;
  readonly images: readonly ImageSource[];
  readonly container: NodeContainer;
  /** Started again when it ends by itself with another status than 0, or always. */
  readonly restarts: "on-failure" | "always";
};

/** Where containers do not just find each other by their names, and start together. */
export type Surroundings = {
  /** Null: one that the engine picks. */
  readonly subnet: string | null;
  /** The part of `subnet` from which the engine assigns addresses. */
  readonly ipRange?: string;
  readonly gateway?: string;
  readonly beside: readonly SideContainer[];
  /** By the name of a node or of a container beside them. */
  readonly places: Readonly<Record<string, NetworkPlace>>;
  /** Without circles. */
  readonly startsAfter: Readonly<Record<string, readonly StartsAfter[]>>;
};

/** Where a node finds itself and the others, when its container is created. */
export type NodePlace = {
  readonly node: NodeName;
  /** All, in order; each is found by its name. */
  readonly nodes: readonly NodeName[];
  /** The node's address in the network of the run. */
  readonly ip: string;
};

/** A command that is repeated in the first node until it ends with 0. */
export type SetupStep = {
  readonly place: string;
  readonly script: string;
  readonly withinMs: number;
};

/** A script of a system file, and where it stands there: `system.yaml:12:3`. */
export type WrittenCommand<Target> = {
  readonly place: string;
  readonly script: (target: Target) => string;
};

/** Where a node that is a process of this machine finds itself and the others. */
export type LocalPlace = Omit<NodePlace, "ip"> & {
  /** Where it has to listen, on 127.0.0.1. */
  readonly port: number;
  /** `HOST:PORT` by which it reaches each node, in the order of `nodes`. */
  readonly addresses: readonly string[];
  /** For its data: empty at first, and kept when it is killed. */
  readonly folder: string;
};

/** One process of this machine. */
export type LocalProgram = {
  /** The program and its arguments; no shell reads them. */
  readonly words: readonly string[];
  /** All of its environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly workingFolder: string;
};

/** A cluster of containers that know nothing of us. */
export type ContainerPlan = {
  /** The first that can be had is taken. */
  readonly images: readonly ImageSource[];
  /** Nodes that run another one. */
  readonly ownImages?: Readonly<Record<NodeName, readonly ImageSource[]>>;
  /** Where nodes answer clients. */
  readonly port: number;
  readonly containerOf: (place: NodePlace) => NodeContainer;
  readonly setup: (place: NodePlace) => readonly SetupStep[];
  /** Commands that a schedule may run in a node, by name; absent: none. */
  readonly orders?: Readonly<Record<string, WrittenCommand<NodePlace>>>;
  /** Paths or patterns in the container, collected beside what it prints. */
  readonly logs: readonly string[];
  /** A script whose output goes into the report; null: only the image's digest does. */
  readonly version: string | null;
  /** Where client programs run that need more than this machine has; null: on this machine. */
  readonly client: { readonly images: readonly ImageSource[]; readonly folder: string } | null;
  /** Started again when it ends by itself. */
  readonly isRestarted: boolean;
  readonly surroundings?: Surroundings;
  /** What takes the place of a container where there is no engine; absent: nothing can. */
  readonly localOf?: (place: LocalPlace) => LocalProgram;
};

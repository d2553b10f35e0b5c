// What a driver needs in order to run the nodes of a system file. `ContainerPlan` is the whole description.
import type { ImageBuild } from "./image-build.ts";
import type { NodeName } from "./node-env.ts";

/** The source of an image. `platform`, such as `linux/amd64`, defaults to the Docker engine's platform. */
export type ImageSource =
  | { readonly name: string; readonly platform?: string }
  | ImageBuild
  | { readonly conda: readonly string[] }
  /** Debian packages, installed on a minimal system of the release `suite`. */
  | { readonly packages: readonly string[]; readonly suite?: string };

/** The container of a node that runs third-party software. */
export type NodeContainer = {
  /**
   * An array holds arguments for the image's entrypoint, as in Compose. A script runs in `sh` and replaces the entrypoint.
   * Null uses the image's default command.
   */
  readonly command: readonly string[] | { readonly script: string } | null;
  /** Null uses the image's user. */
  readonly user: string | null;
  readonly env: Readonly<Record<string, string>>;
  /** File contents, by absolute path in the container. */
  readonly files: Readonly<Record<string, Uint8Array>>;
} & ContainerSettings;

/** Settings that few systems need. An absent field uses the image's value or Docker's default. */
export type ContainerSettings = {
  /** A module of Whitewater, relative to `cluster/` and without its extension, that the driver bundles into the file `to`. */
  readonly bundled?: { readonly module: string; readonly to: string };
  readonly entrypoint?: readonly string[];
  readonly workingFolder?: string;
  /** Volumes, by absolute path in the container. They are removed with the run. */
  readonly disks?: Readonly<Record<string, Disk>>;
  /** The directory that disk faults affect and that an upgrade keeps. Default: see `chooseDataPath`. */
  readonly dataPath?: string;
  /** The paths of the `disks` that may hold data: they are writable, and are not a folder of configuration files. */
  readonly dataDisks?: readonly string[];
  /** The other Compose services that mount each of the `disks`, by path. */
  readonly sharedDisks?: Readonly<Record<string, readonly string[]>>;
  readonly copies?: readonly FileCopy[];
  /** Mode and owner of `files`, by path. Default: 0644, owned by root. */
  readonly fileAccess?: Readonly<Record<string, FileAccess>>;
  readonly ulimits?: readonly Ulimit[];
  /** In-memory folders, as for `docker run --tmpfs`: `/path` or `/path:size=1m,exec`. */
  readonly inMemory?: readonly string[];
  /** Linux capabilities in addition to Docker's defaults, such as `IPC_LOCK`. */
  readonly capabilities?: readonly string[];
  readonly memoryBytes?: number;
  readonly sharedMemoryBytes?: number;
  readonly cpus?: number;
  readonly health?: HealthCheck;
  /** Whether PID 1 is a small init process that forwards signals and reaps zombies. */
  readonly hasInit?: boolean;
  /** Asks for such a process, unless the image has an entrypoint of its own, which may have to be PID 1. */
  readonly prefersInit?: true;
};

/** How a node of an application is stopped and restarted. Null stands for the image's value or Docker's default. */
export type ServiceSettings = {
  readonly name: string;
  readonly restarts: "never" | "on-failure" | "always";
  readonly restartsMax: number | null;
  readonly stopSignal: string | null;
  readonly stopWithinMs: number | null;
  readonly isKnownStore: boolean;
  /** Whether another service mounts one of its named volumes. */
  readonly sharesVolume: boolean;
};

export type FileAccess = { readonly mode: number; readonly uid: number; readonly gid: number };

/** A resource limit such as `nofile`. -1 means unlimited. */
export type Ulimit = {
  readonly name: string;
  readonly soft: number;
  readonly hard: number;
  /** The source location, such as `compose.yaml:12:7`. */
  readonly place: string;
};

/** A volume. Containers that use the same name share it. */
export type Disk = {
  readonly name: string;
  /** Whether the volume starts empty. Otherwise it starts with the image's content at that path. */
  readonly isEmpty: boolean;
  readonly isReadOnly?: boolean;
};

/** A host file or folder that is copied into a container with its owners and modes. Both paths are absolute. */
export type FileCopy = {
  readonly from: string;
  readonly to: string;
  /** For a folder, the relative paths of the files to copy. Null copies all files. */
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

/** A container's names and address in the run's network, in addition to its container name. */
type NetworkPlace = {
  readonly hostname: string;
  readonly aliases: readonly string[];
  /** DNS search domains for short names. */
  readonly searchDomains: readonly string[];
  /** Null lets Docker choose the address. */
  readonly ip: string | null;
  /** Whether the container stays isolated even in a plan with `hasOpenNetwork`. */
  readonly isInternal: boolean;
};

/** A state that a container must reach before another container starts for the first time. */
export type StartsAfter = {
  readonly name: string;
  readonly until: "started" | "healthy" | "ended";
  /** The waiting container starts even if this container never reaches the state. */
  readonly isOptional?: boolean;
};

/** A side container, which no fault targets: a dependency of the nodes, or a step that bootstraps the cluster. */
export type SidecarContainer = {
  readonly name: string;
  readonly images: readonly ImageSource[];
  readonly container: NodeContainer;
  /** Whether the container restarts only after a non-zero exit code, or after every exit. */
  readonly restarts: "on-failure" | "always";
};

/** Network and startup settings for containers that need more than name lookup and a simultaneous start. */
export type ComposeTopology = {
  /** Null lets Docker choose the subnet. */
  readonly subnet: string | null;
  /** The part of `subnet` from which Docker assigns addresses. */
  readonly ipRange?: string;
  readonly gateway?: string;
  readonly sidecars: readonly SidecarContainer[];
  /** Present for an application. */
  readonly services?: Readonly<Record<NodeName, ServiceSettings>>;
  /** Keyed by the name of a node or side container. */
  readonly places: Readonly<Record<string, NetworkPlace>>;
  /** The dependencies have no cycles. */
  readonly startsAfter: Readonly<Record<string, readonly StartsAfter[]>>;
};

/** A node's identity and peers at the time its container is created. */
export type NodePlace = {
  readonly node: NodeName;
  /** All nodes, in order. Each name resolves as a hostname. */
  readonly nodes: readonly NodeName[];
  /** The node's address in the run's network. */
  readonly ip: string;
  /** The nodes that are outside the cluster. Default: the spares. */
  readonly outside?: readonly NodeName[];
};

/** A command that is retried on the first node until it succeeds. */
export type SetupStep = {
  readonly place: string;
  readonly script: string;
  readonly withinMs: number;
};

/** A script from a system file, with its source location, such as `system.yaml:12:3`. */
export type CommandConfig<Target> = {
  readonly place: string;
  readonly script: (target: Target) => string;
};

/** The identity and peers of a node that runs as a local process. */
export type LocalPlace = Omit<NodePlace, "ip"> & {
  /** The port on 127.0.0.1 on which the node must listen. */
  readonly port: number;
  /** The `HOST:PORT` at which this node reaches each node, in the order of `nodes`. */
  readonly addresses: readonly string[];
  /** The node's data folder. It starts empty and survives kills. */
  readonly folder: string;
};

/** A local process. */
export type LocalProgram = {
  /** The program and its arguments. No shell interprets them. */
  readonly words: readonly string[];
  /** The complete environment of the process. */
  readonly env: Readonly<Record<string, string>>;
  readonly workingFolder: string;
  /** Whether a kill also ends all that it has started, as the server of `npm start` needs. */
  readonly isGroup?: boolean;
};

/** Another image or configuration that a node can be restarted with. */
export type Version = {
  /** Null: each node keeps its initial image. */
  readonly images: readonly ImageSource[] | null;
  readonly containerOf: (place: NodePlace) => NodeContainer;
};

/** How a node of a system file joins and leaves its cluster. */
export type MemberPlan = {
  readonly join: CommandConfig<NodePlace>;
  readonly leave: CommandConfig<NodePlace>;
  /** Prints the members. Without it, no change can be verified. */
  readonly members?: CommandConfig<NodePlace>;
  /** With it, a node outside the cluster is stopped, and joins without its data. Otherwise the node keeps running. */
  readonly joinCommand?: (place: NodePlace) => NodeContainer["command"];
};

/** A cluster of containers that run unmodified third-party software. */
export type ContainerPlan = {
  readonly kind: "containers";
  /** The first available image is used. */
  readonly images: readonly ImageSource[];
  /** Images for nodes that do not use `images`. */
  readonly ownImages?: Readonly<Record<NodeName, readonly ImageSource[]>>;
  /** The port on which nodes serve clients. 0 for a role without a port. */
  readonly port: number;
  /** With roles, each node's own port and disk size, and the steps that run in it before `setup`. */
  readonly ofRole?: Readonly<
    Record<NodeName, Pick<ContainerPlan, "port" | "dataBytes" | "setup" | "membership">>
  >;
  readonly membership?: MemberPlan | undefined;
  /** See `Topology.spares`. */
  readonly spares?: readonly NodeName[] | undefined;
  readonly containerOf: (place: NodePlace) => NodeContainer;
  /** The versions that the `upgrade` fault can switch to, by name. */
  readonly versions?: Readonly<Record<string, Version>>;
  readonly setup: (place: NodePlace) => readonly SetupStep[];
  /** Admin commands that a schedule may run on a node, by name. */
  readonly orders?: Readonly<Record<string, CommandConfig<NodePlace>>>;
  /** Paths or glob patterns in the container. These files are collected in addition to its output. */
  readonly logs: readonly string[];
  /** A script whose output goes into the report. If null, the report shows only the image digest. */
  readonly version: string | null;
  /** The container for client programs that need software that the host lacks. Null runs them on the host. */
  readonly client: {
    readonly images: readonly ImageSource[];
    readonly folder: string;
    /** The program's files outside `folder`, as paths relative to it. */
    readonly outside?: readonly string[];
  } | null;
  /** Whether a node is restarted after it exits unexpectedly. */
  readonly isRestarted: boolean;
  /** The size of each node's file system in a run with disk faults. Default: 1 GiB. */
  readonly dataBytes?: number;
  /** Whether the run collects the assertions of the Antithesis SDKs. Default: false. */
  readonly hasAssertions?: boolean;
  /** Whether the containers may reach servers outside the test. Default: false. */
  readonly hasOpenNetwork?: boolean;
  readonly topology?: ComposeTopology;
  /** The local process that replaces a container when Docker is unavailable. If absent, Docker is required. */
  readonly localOf?: (place: LocalPlace) => LocalProgram;
};

export function planOf(
  plan: ContainerPlan,
  node: NodeName,
): Pick<ContainerPlan, "port" | "dataBytes" | "membership"> {
  return plan.ofRole?.[node] ?? plan;
}

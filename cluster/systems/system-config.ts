import type { WrittenCheck } from "../../workloads/src/reader/check-entries.ts";
import type { ImageConfig } from "../../workloads/src/reader/image.ts";
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import type { Scope } from "../interfaces/custom-operations.ts";
import type { Maintenance } from "../interfaces/shape.ts";
import type { StandIns } from "../interfaces/stand-ins.ts";
import type { State } from "../interfaces/states.ts";
import type { Topology } from "../interfaces/topology.ts";
import type { DataConfig } from "./data-directory.ts";
import type { ProtocolName, StatementSource } from "./statements/protocol.ts";
import type { TimeoutsConfig } from "./timeouts.ts";

export type CommandCheckConfig = {
  readonly name?: string;
  readonly in: string;
  readonly run: string | readonly string[];
  readonly expect: string | number;
};

export type TemplatesConfig = Readonly<Record<string, string | number | boolean>>;
export type RequestConfig = {
  /** Exactly one of these four is set. */
  readonly http?: string;
  readonly tcp?: string;
  readonly sql?: string;
  readonly redis?: StatementSource;
  readonly headers?: TemplatesConfig;
  readonly body?: unknown;
  readonly form?: unknown;
};
/** A request, and how to read its response. Only one in a list has `name` and `if`. */
export type PartConfig = RequestConfig &
  Readonly<
    Partial<Record<"rejected" | "impossible" | "shard" | "ok" | "value" | "name" | "if", string>>
  > & { readonly readOnly?: boolean };
export type OperationConfig = PartConfig & {
  readonly requests?: readonly PartConfig[];
  /** Not a key: the operation was written as the list of its `requests`. */
  readonly isList?: true;
  readonly steps?: Readonly<Record<string, PartConfig | readonly PartConfig[]>>;
  readonly transaction?: boolean | string;
  /** Only a step has these four. */
  readonly as?: string;
  readonly in?: string;
  readonly run?: CommandCheckConfig["run"];
  readonly env?: TemplatesConfig;
  readonly args?: Readonly<Record<string, unknown>>;
  readonly final?: boolean;
  readonly key?: boolean;
  readonly weight?: number;
  readonly effects?: TemplatesConfig;
  readonly ambiguousOk?: boolean;
  readonly idempotent?: boolean;
  readonly eventually?: EventuallyConfig | false;
};
export type EventuallyConfig = RequestConfig & {
  readonly as?: string;
  readonly expect: string;
  readonly absent?: string;
  readonly part?: string;
  readonly inferred?: boolean;
  readonly mayBeUnchecked?: boolean;
  readonly ignoredAfter?: readonly string[];
  readonly scope?: Scope;
  readonly find?: FindConfig;
};

export type ReadConfig = Omit<RequestConfig, "tcp"> &
  Partial<Pick<CommandCheckConfig, "in" | "run">> & {
    readonly required?: boolean;
    readonly as?: string;
  };
export type FindConfig = Omit<ReadConfig, "as"> &
  Readonly<Partial<Record<"items" | "where" | "result" | "next", string>>>;

export type LoginConfig = Omit<RequestConfig, "tcp"> &
  Pick<OperationConfig, "ok" | "value"> & {
    readonly name?: string;
    readonly values?: TemplatesConfig;
  };
type UsersConfig = {
  readonly accounts?: readonly TemplatesConfig[];
  readonly signUp?: LoginConfig | readonly LoginConfig[];
  readonly login?: LoginConfig | readonly LoginConfig[];
  readonly loginPage?: string;
  readonly loggedOut?: string;
};

export type ProgramConfig = {
  readonly command: string;
  readonly image?: ImageConfig | readonly ImageConfig[];
  readonly shared?: boolean;
  readonly outstanding?: number;
  readonly sendTimeout?: boolean;
  readonly sendPause?: boolean;
};

/** Has exactly one of `command`, `http`, `sql`, `redis` and `log`. */
type ReadyConfig = Omit<RequestConfig, "tcp"> & {
  readonly command?: string;
  readonly log?: string;
  readonly port?: number;
  readonly ok?: string;
  readonly timeout?: string;
};

/** What a version changes. */
export type VersionConfig = Partial<
  Pick<SystemConfig, "image" | "command" | "user" | "env" | "files">
>;

export type KubernetesConfig = {
  readonly manifests?: string | readonly string[];
  readonly helm?: {
    readonly chart: string;
    readonly values?: string | readonly string[];
    readonly set?: Readonly<Record<string, unknown>>;
    readonly release?: string;
  };
};

/** A Kubernetes Service in `entry`, with the roles that may be behind it. */
export type EntryService = {
  readonly service: string;
  readonly port: number | null;
  readonly roles: readonly string[];
  readonly path: Path;
};

export type NeedsConfig = "majority" | "all" | "any" | number;

export type RoleConfig = VersionConfig &
  Pick<SystemConfig, "local" | "ready" | "setup" | "needs"> &
  MembershipConfig & {
    readonly nodes: number | readonly string[];
    readonly pods?: TemplatesConfig;
    readonly container?: string;
    readonly port?: number | false;
    readonly data?: DataConfig | false;
    readonly leader?: SystemConfig["leader"] | false;
  };

type ServiceConfig = Pick<SystemConfig, "survives"> & {
  readonly faults?: boolean;
  readonly job?: boolean;
};

type MembershipConfig = { readonly spares?: number } & {
  readonly [key in "join" | "leave" | "members" | "joinCommand"]?: string;
};

/** A system file that fits its schema, with the current name of each key. */
export type SystemConfig = MembershipConfig & {
  readonly system: string;
  readonly summary?: string;
  readonly image: ImageConfig | readonly ImageConfig[];
  readonly compose?: string | readonly string[];
  readonly kubernetes?: KubernetesConfig;
  readonly ignore?: readonly string[];
  readonly command?: string;
  readonly local?: string;
  readonly user?: string;
  readonly env?: TemplatesConfig;
  readonly files?: Readonly<
    Record<string, string | { readonly from: string; readonly template?: boolean }>
  >;
  readonly data?: DataConfig;
  readonly versions?: Readonly<Record<string, VersionConfig>>;
  /** Only the chosen values, which are already merged into the other keys. */
  readonly variants?: Readonly<Record<string, unknown>>;
  readonly nodes?: number | readonly string[];
  readonly roles?: Readonly<Record<string, RoleConfig>>;
  readonly entry?: string | readonly string[];
  /** Not a key: `readKubernetes` moves them here from `entry`. */
  readonly entryServices?: readonly EntryService[];
  readonly services?: Readonly<Record<string, ServiceConfig>>;
  /** Not a key: `withServiceRoles` adds it. The roles then list the names of their nodes. */
  readonly application?: Topology["application"];
  readonly needs?: NeedsConfig;
  readonly zones?: string[] | Readonly<Record<string, readonly string[]>>;
  readonly zoneLatency?: string;
  readonly shards?:
    | false
    | {
        readonly needs?: NeedsConfig;
        readonly leaders?: NeedsConfig;
        readonly failovers?: number;
      };
  readonly port: number;
  readonly commands?: Readonly<Record<string, string>>;
  readonly admin?: Readonly<Record<string, string>>;
  readonly setup?: string | readonly string[];
  readonly ready?: ReadyConfig | false;
  readonly restart?: "always";
  readonly leader?: RequestConfig & {
    readonly label?: TemplatesConfig;
    readonly isLeader?: string;
    readonly shards?: string;
    readonly term?: string;
  };
  readonly model?: string | readonly string[];
  readonly load?: { readonly run: string };
  readonly explore?: {
    readonly reads?: readonly (string | ReadConfig)[];
    readonly starts?: readonly string[];
    readonly ignore?: readonly string[];
    readonly accept?: readonly string[];
  };
  readonly learn?: Readonly<Record<string, unknown>>;
  readonly standIns?: StandIns;
  readonly drained?: CommandCheckConfig | readonly CommandCheckConfig[];
  readonly check?: readonly WrittenCheck[];
  /** A consistency model, or an isolation level. */
  readonly consistency?: string;
  readonly delivery?: "exactly-once" | "at-least-once";
  readonly order?: "fifo" | "any" | "total" | "per-key" | "real-time" | "client";
  readonly changes?: "all" | "latest";
  readonly isolation?: "read-committed" | "read-uncommitted";
  readonly groups?: "exclusive" | "shared";
  readonly retention?: boolean;
  readonly compaction?: boolean;
  readonly processing?: "at-least-once" | "exactly-once";
  readonly compareReplicas?: boolean;
  readonly conflicts?: "add-wins" | "remove-wins" | "either";
  readonly permits?: number;
  readonly amount?: number;
  readonly survives?: readonly string[];
  readonly maxValueSize?: number | string;
  readonly failover?: boolean;
  readonly maintenance?: Maintenance;
  readonly durableTerms?: boolean;
  readonly restartAll?: boolean;
  readonly rate?: string;
  readonly timeouts?: TimeoutsConfig;
  readonly headers?: TemplatesConfig;
  readonly auth?: Omit<RequestConfig, "tcp"> & { readonly token: string };
  readonly users?: UsersConfig;
  /** `withSteps` also adds each step to `operations`. */
  readonly journeys?: Readonly<
    Record<string, readonly (OperationConfig & { readonly name: string })[]>
  >;
  readonly tls?: boolean | Readonly<Partial<Record<"ca" | "cert" | "key" | "name", string>>>;
  readonly connection?: Readonly<Partial<Record<"user" | "password" | "database", string>>> & {
    readonly protocol?: ProtocolName;
    readonly init?: readonly string[];
    readonly setup?: readonly string[];
  };
  readonly operations:
    | Readonly<Record<string, OperationConfig | PartConfig[] | null>>
    | readonly string[];
  readonly client?: string | ProgramConfig;
  readonly fail?: readonly string[];
  readonly errorIf?: string;
  readonly tryNextNode?: readonly string[];
  readonly logs?: readonly string[];
  readonly network?: "isolated" | "open";
  readonly assertions?: boolean;
  readonly states?: Readonly<Record<string, State | false>>;
  readonly version?: string;
};

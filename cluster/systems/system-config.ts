// The types of a system file as it is written. They come from its schema, plus the fields that the readers add.
import type { WrittenCheck } from "../../workloads/src/reader/check-entries.ts";
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import type { ValueOf, ValuesOf } from "../../workloads/src/yaml/schema-value.ts";
import type { Topology } from "../interfaces/topology.ts";
import type { commandKeys } from "./schema/command-schemas.ts";
import type * as requests from "./schema/request-schemas.ts";
import type { SystemKeys } from "./schema/system-schema.ts";

type Written = ValuesOf<SystemKeys, "system" | "image" | "port">;

/** A system file that fits its schema. */
export type SystemConfig = Omit<Written, "roles" | "entry" | "local" | "check" | "operations"> & {
  readonly roles?: Readonly<Record<string, RoleConfig>>;
  /** `readKubernetes` moves the mappings to `entryServices`. */
  readonly entry?: string | readonly string[];
  readonly entryServices?: readonly EntryService[];
  /** `readLocal` takes the mapping of a local application. */
  readonly local?: string;
  /** `withServiceRoles` adds it. The roles then list the names of their nodes. */
  readonly application?: Topology["application"];
  readonly check?: readonly WrittenCheck[];
  /** `withSteps` adds the steps of the journeys. */
  readonly operations:
    | Readonly<Record<string, OperationConfig | PartConfig[] | null>>
    | readonly string[];
};

/** A Kubernetes Service in `entry`, with the roles that may be behind it. */
export type EntryService = {
  readonly service: string;
  readonly port: number | null;
  readonly roles: readonly string[];
  readonly path: Path;
};

export type RoleConfig = NonNullable<Written["roles"]>[string] & {
  readonly nodes: number | readonly string[];
};
export type VersionConfig = NonNullable<Written["versions"]>[string];
export type FileConfig = NonNullable<Written["files"]>[string];
export type KubernetesConfig = NonNullable<Written["kubernetes"]>;
export type NeedsConfig = NonNullable<Written["needs"]>;
export type ProgramConfig = Exclude<NonNullable<Written["client"]>, string>;
export type CommandCheckConfig = Required<ValuesOf<typeof commandKeys>> & {
  readonly name?: string;
};

export type TemplatesConfig = ValueOf<typeof requests.texts>;
export type PartConfig = ValueOf<typeof requests.part>;
export type RequestConfig = Pick<
  PartConfig,
  "http" | "tcp" | "sql" | "redis" | "headers" | "body" | "form"
>;
export type EventuallyConfig = ValueOf<typeof requests.eventually>;
export type FindConfig = ValueOf<typeof requests.find>;
export type ReadConfig = ValueOf<typeof requests.read>;
export type LoginConfig = ValueOf<typeof requests.loginRequest>;
export type ArgumentConfig = NonNullable<OperationConfig["args"]>[string];
/** An operation, or a step of a journey. */
export type OperationConfig = PartConfig &
  Partial<ValueOf<typeof requests.step>> & {
    /** Not a key: the operation was written as the list of its `requests`. */
    readonly isList?: true;
  };

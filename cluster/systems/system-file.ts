import type { ConsistencyLevel } from "../../workloads/src/models/models.ts";
import type { CheckSpec } from "../../workloads/src/workload.ts";
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import type { ContainerPlan } from "../interfaces/container.ts";
import type { KubernetesPlan } from "../interfaces/kubernetes.ts";
import type { LocalApplication } from "../interfaces/local-application.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import type { ReadyProbes } from "../interfaces/ready.ts";
import type { RunningCluster } from "../interfaces/running.ts";
import type { Maintenance } from "../interfaces/shape.ts";
import { suiteOperation } from "../interfaces/suite.ts";
import type { System, UsedEnvironment } from "../interfaces/system.ts";
import type { Timeouts } from "../interfaces/timeouts.ts";
import type { NamedNodes, Topology } from "../interfaces/topology.ts";
import type { Dimensions, Variant } from "../interfaces/variants.ts";
import type { Tls } from "./clients/tls.ts";
import type { Template } from "./compile-template.ts";
import type { ConnectionSettings, StatementText } from "./statements/protocol.ts";

/** An HTTP request, a TCP line or a statement, as templates that are filled in for each operation. */
export type RequestText = (
  | HttpRequestText
  | { readonly line: Template }
  | { readonly statement: StatementText }
) & {
  /** The named user who sends it. */
  readonly as?: string | undefined;
  /** The variables of its templates. The named users among them must exist before it is sent. */
  readonly uses?: readonly string[];
};

type HttpRequestText = {
  readonly method: string;
  readonly path: Template;
  /** A header whose template returns null is omitted. */
  readonly headers: Readonly<Record<string, Template>>;
  /** Returns a string, which is sent as is, or another value, which is sent as JSON. Null: no body. */
  readonly body: Template | null;
  /** Returns the fields of a form, which replace the body. */
  readonly form?: Template;
};

/**
 * A request, and how to interpret its response. The rules apply in this order: `refused` (the key `rejected`), the system's `fail` and `tryNextNode`,
 * `ok`, `value`. If none matches or an expression throws, the outcome is `info` (unknown).
 */
export type RequestOperation = RequestText & {
  /** Returns a rejection code such as `ErrVersion`, or null if the response is not a rejection. */
  readonly refused: Template | null;
  /** The expressions that use `error`, and so also apply to the errors of SQL and Redis. */
  readonly seeErrors?: readonly ("rejected" | "impossible")[];
  /** Whether no correct system can give the response. */
  readonly impossible?: Template | null;
  /** The location, such as `system.yaml:16:3`. */
  readonly place?: string;
  /** Replaces the request. */
  readonly several?: Several;
  /** Whether the response confirms success. Null: any status from 200 to 299 does. Never null for a line. */
  readonly ok: Template | null;
  /** Extracts the value that was read. Null: the operation returns its own argument. */
  readonly value: Template | null;
  readonly shard: Template | null;
  /** The request of `eventually`. */
  readonly lookup?: RequestText;
  /** The request of `eventually.find`. */
  readonly list?: RequestText;
  /** Replaces the request. */
  readonly command?: CommandStep;
};

/** The requests of an operation that has several, or that is a transaction. */
export type Several = {
  /** With `hasSteps`, by the kind of step. Otherwise the only list has the name "". */
  readonly parts: ReadonlyMap<string, readonly Part[]>;
  readonly hasSteps: boolean;
  /** In Redis, the reads after WATCH come before MULTI, so that the writes can use them. */
  readonly startsWithWatch: boolean;
  /** `level` is in SQL. Null: the server's default. */
  readonly transaction: { readonly level: string | null } | null;
};

export type Part = RequestOperation & {
  /** The variable that holds its value, or else its body. */
  readonly name: string | undefined;
  readonly condition: Template | null;
  readonly isRead: boolean;
  readonly givesResult: boolean;
};

export type CommandStep = {
  readonly node: NodeName;
  readonly run: string | readonly string[];
  readonly env: Readonly<Record<string, Template>>;
  /** Whether its templates use a variable of the user's session. */
  readonly needsSession: boolean;
};

/** How operations reach the store: through a table of requests, or through the user's program. */
export type SystemClient =
  | {
      readonly kind: "http";
      readonly operations: Readonly<Record<string, RequestOperation>>;
      /** The entries of `explore.reads`. */
      readonly reads?: readonly RequestText[];
      /** Sent with each request over HTTP. */
      readonly headers: Readonly<Record<string, Template>>;
    }
  | {
      readonly kind: "program";
      /** Runs with `sh` in `folder`, which is the folder of the system file that names it. */
      readonly command: string;
      readonly folder: string;
      readonly operations: readonly string[];
      /** One process serves all clients. */
      readonly isShared: boolean;
      /** If not shared: how many clients use one process, each with up to one request in flight. Default: 1. */
      readonly outstanding?: number;
      /** Whether operations have the field `timeoutMs`. A program that does not expect the field may crash on it. */
      readonly getsTimeout?: boolean | undefined;
      /** The same for `pauseMs` in the default workload. */
      readonly getsPause?: boolean | undefined;
    };

/** The request that shows whether a node is the leader. */
export type LeaderRequest = RequestText & {
  /** The location, such as `system.yaml:16:1`. */
  readonly place: string;
  /** The name of the role, if the request is that role's own. */
  readonly group?: string;
  readonly isLeader: Template | null;
  /** Replaces `isLeader` and `term`. */
  readonly shards: Template | null;
  readonly term: Template | null;
};

/** The labels of a node's pod show whether it is the leader. */
type LeaderLabel = Pick<LeaderRequest, "group"> & {
  readonly isLabel: true;
  readonly shards?: never;
};

/** One request of a sign-up or a login. */
export type LoginRequest = RequestText & {
  /** The location, such as `system.yaml:16:1`. */
  readonly place: string;
  /** The top-level headers whose variables are known by then. */
  readonly always: Readonly<Record<string, Template>>;
  readonly ok: Template | null;
  /** The variable that the response provides. */
  readonly gives: Readonly<Record<string, Template>>;
};

/** How clients get their sessions. */
export type Login = {
  /** True for `users`, whose clients send cookies and follow redirects. With `auth`, all clients share one token. */
  readonly hasUsers: boolean;
  /** For `auth`: whether status 401 may be the state of an object, such as a revoked key. */
  readonly expects401?: boolean;
  /** Each returns the fields of an account. Empty: the accounts are generated. */
  readonly accounts: readonly Template[];
  /** The names that `as` gives to users. */
  readonly names?: readonly string[];
  readonly signUp: readonly LoginRequest[];
  readonly login: readonly LoginRequest[];
  /** The variables in the paths of the operations. They are ids, and not tokens. */
  readonly ids?: readonly string[];
  readonly loginPage: string | null;
  readonly loggedOut: Template | null;
};

/** A file or folder that a system needs. Each run stores a copy. */
export type SystemPart = {
  /** Absolute. */
  readonly path: string;
  /** The file's format, which determines where passwords are. Absent: any content. */
  readonly holds?: "yaml" | "variables" | "secret" | "kubernetes";
  /** For a folder, the relative paths of the files to include. Default: all. */
  readonly files?: readonly string[];
  /** Whether a Compose service mounts it. */
  readonly isMounted?: true;
};

/** Where a system file comes from, and what it needs on this machine. */
export type SystemInputs = {
  /** The file merged with the files that it extends, as YAML. */
  readonly text: string;
  /** Whether it names other files: a program, a Dockerfile, a configuration. */
  readonly needsFiles: boolean;
  /** Absolute paths of all its inputs: the file itself, the files that it extends, and files and folders that it names. */
  readonly sources: readonly string[];
  /** The inputs other than images and local programs. */
  readonly parts: readonly SystemPart[];
  /** Commands that run in a folder on this machine. */
  readonly programs: readonly { readonly command: string; readonly folder: string }[];
  /** The variables that its Compose file took from the environment and from `.env`. */
  readonly variables: ReadonlyMap<string, string>;
  /** For a run's copy: what that run took from the shell. A repeat needs none of it, but the user's own files still do. */
  readonly storedEnvironment?: UsedEnvironment;
  /** The location of a value, such as `system.yaml:16:3`. */
  readonly placeOf: (path: Path) => string;
  /** Absent if the file has no `variants`. */
  readonly variants?: { readonly dimensions: Dimensions; readonly chosen: Variant };
};

/** What a system file says that its store guarantees and supports. */
export type StatedGuarantees = Pick<System, "valueBytesMax" | "amount" | "takesMode"> & {
  /** Checker options that the file states, such as `consistency` for transactions and `delivery` for a queue. */
  readonly checkOptions: Readonly<Record<string, string | number | boolean>>;
  /** `linearizable` if the file states an isolation level, which is among `checkOptions`. */
  readonly consistency: ConsistencyLevel;
  /** What the store promises to survive. Null: the default faults, which do not include `power-loss` and `data-loss`. */
  readonly survives: readonly string[] | null;
  /** Whether another node takes over automatically when the leader is lost. */
  readonly hasFailover: boolean;
  readonly hasDurableTerms?: boolean;
  /** Whether the default schedule may kill all nodes at once. */
  readonly allowsRestartAll: boolean;
  readonly maintenance?: Maintenance | undefined;
};

/** The fields that `systemFromFile` passes on unchanged. */
type SharedFields = NamedNodes &
  Pick<System, "name" | "summary" | "nodesDefault" | "nodeCounts" | "states"> &
  Pick<System, "customOperations" | "commandChecks" | "explorable" | "effectRoutes">;

/** A parsed system file: how to run an unmodified store and send it requests. */
export type SystemFile = SharedFields & SystemInputs & StatedGuarantees & SystemSettings;

type SystemSettings = {
  /** Absolute path of the file. */
  readonly file: string;
  readonly topology: (nodes: readonly NodeName[]) => Topology;
  readonly deployment: ContainerPlan | RunningCluster | KubernetesPlan | LocalApplication;
  /** The default model, used if the workload names none. It is `custom` if the system has no built-in model. */
  readonly model: string;
  /** All models that its clients implement, starting with the default. */
  readonly models: readonly string[];
  /** The checks that the file adds to its default run. */
  readonly checks: readonly CheckSpec[];
  /** The rate of the default run, such as `10/s`. */
  readonly rate?: string | undefined;
  readonly timeouts: Timeouts;
  /** Null: a node is ready as soon as it responds. */
  readonly ready: ReadyProbes | null;
  readonly client: SystemClient;
  /** The command of `load`, which replaces the clients. */
  readonly suite?: {
    readonly command: string;
    readonly folder: string;
    /** For a run's copy, which does not store the suite: the folder that has it. */
    readonly original?: string;
    /** The entry services, in the order of the file. */
    readonly services: readonly string[];
  };
  /** Null: requests are not encrypted. */
  readonly tls: Tls | null;
  /** Present if some request is in SQL or Redis's protocol. */
  readonly connection?: ConnectionSettings | undefined;
  /** Patterns on `STATUS BODY` that mean that the operation had no effect and never will. */
  readonly fail: readonly RegExp[];
  /** Like `fail`, but another node may accept the operation, so the client tries that node next. */
  readonly tryNextNode: readonly RegExp[];
  /** Whether a response reports an error despite its status. */
  readonly errorIf: Template | null;
  /** Null: the nodes do not report the leader. */
  readonly leader: LeaderRequest | null;
  /** With roles, what replaces `leader` for each node. False: the node never leads. */
  readonly leaders?: Readonly<Record<NodeName, LeaderRequest | LeaderLabel | null | false>>;
  /** Null: requests need no session. */
  readonly logIn: Login | null;
};

/** The names of the operations that a system's clients support. */
export function operationsOf({
  client,
  suite,
}: Pick<SystemFile, "client" | "suite">): readonly string[] {
  if (suite !== undefined) return [suiteOperation];
  return client.kind === "http" ? Object.keys(client.operations) : client.operations;
}

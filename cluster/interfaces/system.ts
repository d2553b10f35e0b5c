import type { Op } from "porcupine-ts";
import type { CommandChecks } from "./command-checks.ts";
import type { Call, CustomFields, CustomOperations, Page } from "./custom-operations.ts";
import type { Deployment, Program } from "./deployment.ts";
import type { Explorable, SnapshotRead } from "./exploration.ts";
import type { ClientEnv, NodeName, Request } from "./node-env.ts";
import type { Bug, BugFamily, NodeOptions } from "./program.ts";
import type { Protocol } from "./protocol.ts";
import type { ReadyProbes } from "./ready.ts";
import type { SearchSpace } from "./search-space.ts";
import type { Shape } from "./shape.ts";
import type { EffectRoute } from "./stand-ins.ts";
import type { States } from "./states.ts";
import type { OpenSuite } from "./suite.ts";
import type { Timeouts } from "./timeouts.ts";
import type { NamedNodes, Topology } from "./topology.ts";
import type { CheckTraces } from "./trace-check.ts";

/** An operation that the interpreter invokes. */
export type Invocation = Omit<CustomFields, "rejected"> & {
  /** Replaces the client's timeout. Built-in clients ignore it. */
  readonly patientMs?: number;
  /** Asks a client program to wait this long after each step of a transaction. */
  readonly pauseMs?: number;
  /** For a step with `node: other`: the node that served the previous step, or null if its response named none. Clients ignore it. */
  readonly awayFrom?: NodeName | null;
  /** The `mode` of the client's group, with which a request can choose its consistency. */
  readonly mode?: string | undefined;
  /** Keeps an HTTP client from trying the next node. */
  readonly isDirect?: boolean;
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
  /** Sends the lookup of this call instead: the read in `eventually` that checks its effect. The result is a `LookupResponse`. */
  readonly lookup?: Call;
  /** For a lookup: requests this page of `eventually.find` instead. */
  readonly page?: Page;
  /** For a lookup: uses a second login of its user, one that cannot have timed out, a session with forged tokens, or the session of its call, even if that has ended. */
  readonly within?: "new" | "newest" | "expired" | "own" | undefined;
  /** Repeats the call in `lookup`, to learn whether a lost session gets another response. The result is a `ProbeResponse`. */
  readonly isProbe?: boolean | undefined;
  /** For a lookup: sends this read of a snapshot instead. A server error is then a response too. */
  readonly observes?: Exclude<SnapshotRead["request"], "call">;
  /** Makes an HTTP client only open the session of `user`, and return the name of that user. */
  readonly onlyLogsIn?: boolean;
  /** Makes an HTTP client only send the `signUp` requests of `user`, even if that user exists. The first that fails ends the call. */
  readonly onlySignsUp?: boolean;
  /** The numbers of the users that steps name with `as`. Default: each `user` has its own. */
  readonly namedUsers?: Call["namedUsers"];
  /** Asks an HTTP client for `Completion.exchange`. */
  readonly isQuoted?: boolean;
};

/** How a response compares with those that acknowledged its operation. `needless`: nothing was sent, because lost sessions show. */
export type ProbeResponse = "acknowledged" | "different" | "logged-out" | "needless";

/** The result of an operation. `checker/history/history.ts` defines what each type guarantees. */
export type Completion = CustomFields & {
  readonly type: "ok" | "fail" | "info";
  readonly value?: unknown;
  readonly error?: string;
  readonly accessError?: Op["accessError"];
  readonly malformed?: true;
  readonly unparsed?: true;
  readonly command?: true;
  /** The client's own read decided this rejection, so it does not show that the system serves writes. */
  readonly isUnsent?: true;
  /** For `onlyLogsIn`: those named values of the login that are ids. */
  readonly ids?: Readonly<Record<string, string>> | undefined;
  /** For `onlyLogsIn`: the login or its sign-up got status 429. */
  readonly isLimited?: true;
  /** The node that responded, or the last node that was tried. */
  readonly node?: NodeName;
  readonly shard?: string;
  /** Present if the client program exited during the operation. */
  readonly exitCode?: number;
  /** The request on one line, without headers and secrets, and the status of its response. */
  readonly exchange?: { readonly request: string; readonly status: number | undefined };
  /** Each attempt of a request that was sent more than once. For a lock, every request that revealed something. */
  readonly wire?: readonly Attempt[];
  /** The events pushed to the client since its previous completion, in order. */
  readonly events?: readonly unknown[];
};

/** One attempt of a request, which got a response, was lost or was never sent. */
export type Attempt = {
  readonly to: NodeName;
  /** When the attempt was sent and when its outcome was known, in nanoseconds after the invocation. */
  readonly sent: number;
  readonly back: number;
  /** The request that was sent, if an operation consists of several requests, as lock operations do. */
  readonly request?: Request;
} & (
  | {
      readonly status: number;
      readonly error?: string;
      /** For a read, the value that it returned. */
      readonly value?: string;
      readonly version?: number;
    }
  | { readonly lost: string }
  | { readonly notSent: string }
);

/**
 * Where a client sends its operations. Every route follows redirects, and nodes never forward. `follow` starts at the client's
 * own node and stays with the target of a redirect until an attempt gets no response.
 */
export type Route = "pinned" | "follow" | "leader" | "random";

export type ClientContext = {
  readonly env: ClientEnv;
  readonly nodes: readonly NodeName[];
  /** The logical client, unique within the run. A new process starts after every `info`. */
  readonly process: number;
  /** The worker that runs the client. It pins the client to `nodes[thread % nodes.length]`. */
  readonly thread: number;
  /** The node that the client is pinned to instead. */
  readonly home?: NodeName | undefined;
  /** The nodes that serve clients instead of `nodes`, during a membership change. */
  readonly serving?: readonly NodeName[] | undefined;
  readonly route: Route;
  /** Seeds the client's random choices (random route, backoff, lock ids). */
  readonly seed: string;
  /** The timeout of a whole operation, including retries. */
  readonly timeoutMs: number;
};

/** One logical client. `invoke` runs one operation at a time and calls `done` exactly once for each. */
export type Client = {
  invoke(operation: Invocation, done: (completion: Completion) => void): void;
  /** Abandons any operation in flight. No `done` fires afterwards. */
  close(): void;
};

/** The status that a node reports. Fields that it does not report are absent. */
export type NodeStatus = {
  readonly role?: "leader" | "follower" | "candidate" | "single";
  readonly term?: number;
  /** Set if `role` and `term` come from the `leader` request of one role of the topology: that role's name. */
  readonly group?: string;
  /** The shards that the node belongs to, by name. */
  readonly shards?: Readonly<Record<string, { readonly leader: boolean; readonly term?: number }>>;
  readonly leader?: NodeName | null;
  readonly commitIndex?: number;
  readonly lastApplied?: number;
  /** The wall clock as the node reads it. */
  readonly wallMs?: number;
  /** Present if the system supports membership changes. */
  readonly members?: Membership;
};

/** The members of a cluster as one node knows them. */
export type Membership = {
  readonly voters: readonly NodeName[];
  readonly learners: readonly NodeName[];
  /** The node is the leader, this membership is committed, and no entry of an earlier term can replace it. */
  readonly isSettled: boolean;
};

/** An admin command for the leader: transfer leadership to a node, or change the membership by one node. */
export type AdminCommand = {
  readonly order: "transfer" | "add" | "promote" | "remove";
  readonly node: NodeName;
};

/** The outcome of an admin command. `unknown` means that no response settled it, and it may still be executed. */
export type OrderAnswer =
  | { readonly kind: "done" }
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "unknown"; readonly reason: string };

/** The result of a status request. `error` gives the cause of a failure if it adds information. */
export type StatusProbe =
  | { readonly kind: "answers"; readonly status: NodeStatus }
  /** Nothing is listening at the address. */
  | {
      readonly kind: "refused";
      readonly error?: string;
      /** Waiting longer will not help. */
      readonly isFinal?: boolean;
      /** The location of the related setting in the system file. */
      readonly place?: string;
    }
  /** Connected or connecting, but no response arrived in time, or the response (`unread`) could not be parsed. */
  | {
      readonly kind: "silent";
      readonly error?: string;
      readonly unread?: string;
      readonly place?: string;
    };

/** A planted bug: its description from `Bug`, and its location. */
export type BugInfo = {
  readonly id: string;
  readonly family: BugFamily;
  readonly breaks: string;
  readonly clientMaySee: string;
  readonly shownBy: string;
  /** Why generic schedules are not expected to find the bug, or null. */
  readonly guided: string | null;
  /** Why no schedule can expose the bug, or null. Equivalent bugs are not counted. */
  readonly equivalent: string | null;
  /** Absolute path of the module that exports it under its id. */
  readonly file: string;
  /** The bug in the nodes' program, or null if the bug is in the client. */
  readonly bug: Bug<unknown> | null;
  /** The system's client with the bug in it; null when the bug is in the nodes' program. */
  readonly openClient: OpenClient | null;
};

/** The JSON Schema of one option. `default` applies if the workload omits the option. */
export type OptionSchema = {
  readonly type: "integer" | "boolean";
  readonly default: number | boolean;
  readonly description: string;
  readonly minimum?: number;
  readonly maximum?: number;
};

export type OptionProblem = { readonly option: string; readonly expected: string };

/** Opens a client for operations of `model`. */
export type OpenClient = (model: string, context: ClientContext) => Client;

/** The faults under which a system claims to keep its consistency model. */
type Guarantees = {
  /** Faults that the system does not claim to survive. They are skipped unless a workload requests them. */
  readonly unpromisedFaults: readonly string[];
  /** Whether a minority of nodes may forget what they acknowledged. */
  readonly survivesDataLoss: boolean;
  readonly survivesPowerLoss?: boolean;
  /** Whether a flipped bit in the files of one node loses no data. */
  readonly survivesCorruption?: boolean;
  /** Whether the default schedule may kill all nodes at once. */
  readonly allowsRestartAll: boolean;
  /** Whether another node takes over when the leader fails. Default: true. */
  readonly hasFailover?: boolean;
  /** Whether the reported terms are election terms that survive a restart. Default: false. */
  readonly hasDurableTerms?: boolean;
};

/** The system file that describes a system. Each run saves a copy. */
type Source = {
  /** The text of the file, including the files that it extends. */
  readonly text: string;
  /** The path that a workload uses: the copy in the run's folder, or the original if it needs other files. */
  readonly path: string;
  /** The file that was read, which may be the copy of an earlier run. */
  readonly file: string;
  /** The variables of its Compose file, including secrets. */
  readonly variables: ReadonlyMap<string, string>;
  readonly environment: UsedEnvironment;
  /** The image from `--image`, which overrides the file's image. */
  readonly otherImage?: string;
  /** The chosen value of each dimension in the file's `variants`. */
  readonly variant?: Readonly<Record<string, string>>;
  /** Copies any other files that the system needs into a run's folder. Rejects if a write fails. */
  readonly keepFiles: (runDir: string, otherImage: string | undefined) => Promise<void>;
};

/** The environment variables that a system's files used. A secret's value is null, and the secret parts of another value are `***`. */
export type UsedEnvironment = Readonly<Record<string, string | null>>;

/** A system under test: what runs on its nodes, what it guarantees, and how a client talks to it. */
export type System = NamedNodes & {
  /** In kebab-case. */
  readonly name: string;
  readonly summary: string;
  readonly deployment: Deployment;
  readonly guarantees: Guarantees;
  /** Divides the nodes of a run into groups. */
  readonly topology: (nodes: readonly NodeName[], options: NodeOptions) => Topology;
  /** Null if code defines the system. */
  readonly source: Source | null;
  /** The limits that the system states. */
  readonly timeouts?: Timeouts;
  readonly ready?: ReadyProbes;
  /** How a run learns who leads: from the nodes' traces, only by polling `status`, or not at all. */
  readonly leaderFrom: "traces" | "status" | null;
  readonly customOperations: CustomOperations;
  /** Only a system file has it. */
  readonly explorable?: Explorable | undefined;
  /** Whether users log in to accounts that the run did not create. */
  readonly hasFixedAccounts?: true | undefined;
  /** Only an application has them. */
  readonly commandChecks?: CommandChecks | undefined;
  readonly effectRoutes?: readonly EffectRoute[] | undefined;
  /** The names of the admin commands that a schedule can run on a node. */
  readonly adminCommands?: readonly string[] | undefined;
  /** Additional schedules for the matching workload in a campaign that does not list schedules. */
  readonly schedules: readonly string[];
  /** The supported cluster sizes. */
  readonly nodeCounts: readonly number[];
  readonly nodesDefault: number;
  /** Absent if a workload cannot set `search` for this system. */
  readonly search?: SearchSpace;
  /** For a system file: its default workload, and what decides its faults. A search starts from them. */
  readonly defaults?: () => {
    readonly workload: Readonly<Record<string, unknown>>;
    readonly shape: Shape;
  };
  /** Replaces `search`: completes the keys of a workload file for one seed. */
  readonly drawWorkload?: (given: Readonly<Record<string, unknown>>, seed: number) => object;
  /** The operations that the client supports, by model: `{ "versioned-kv": ["get", "put"] }`. */
  readonly models: Readonly<Record<string, readonly string[]>>;
  /** Whether any decision of the program depends on the wall clock, or null if unknown. Shown in the report. */
  readonly readsWallClock: boolean | null;
  /** Checks the nodes' traces against the Raft invariants. Null if there is nothing to check. */
  readonly checkTraces: CheckTraces | null;
  readonly protocol?: Protocol;
  /** The kinds of protocol event that a trigger can wait for in the simulator, as `ProtocolEvents` names them. */
  readonly events?: readonly string[];
  /** The maximum number of keys in a transaction. Absent if the system states no limit. */
  readonly transactionKeysMax?: number;
  readonly states?: States | undefined;
  /** The size of the largest value that the system accepts. Absent if it accepts every `size`. */
  readonly valueBytesMax?: number | undefined;
  /** Set if a counter's `add` can add only this number. */
  readonly amount?: number | undefined;
  /** Whether its clients use `Invocation.mode`. */
  readonly takesMode?: boolean | undefined;
  readonly bugs: readonly BugInfo[];
  /** The options that a workload's `options` may set, by name. */
  readonly options: Readonly<Record<string, OptionSchema>>;
  /** Finds conflicts between options, which the schemas cannot express. */
  findOptionProblem(options: NodeOptions): OptionProblem | null;
  readonly openClient: OpenClient;
  /** Present if a suite sends the requests instead of the clients. */
  readonly openSuite?: OpenSuite | undefined;
  /**
   * Prepares `count` clients before the load, since client programs can start slowly. Resolves when they are ready. `homes`
   * has the `ClientContext.home` of each thread.
   */
  readonly startClients?: (
    env: ClientEnv,
    nodes: readonly NodeName[],
    count: number,
    homes?: readonly (NodeName | undefined)[],
  ) => Promise<void>;
  /** Releases the resources that clients and `status` keep between operations, once the run no longer needs them. */
  readonly endClients?: (env: ClientEnv) => void;
  /** Requests one node's status. Calls `done` exactly once, within `timeoutMs`. */
  status(
    env: ClientEnv,
    node: NodeName,
    timeoutMs: number,
    done: (probe: StatusProbe) => void,
  ): void;
  /**
   * Checks before the load that each operation behaves as the model specifies. A rejection points to a mistake in the
   * system's description. Absent if the system has no such description.
   */
  readonly runPreflight?: (
    env: ClientEnv,
    nodes: readonly NodeName[],
    signal: AbortSignal,
    /** With this, the check also sends the custom writes, as `try` does. */
    afterCall?: (invocation: Invocation, completion: Completion) => Promise<void>,
    /** The modes of the workload's groups. */
    modes?: readonly string[],
  ) => Promise<void>;
  /** Sends an admin command to a node, or is null if the system has none. Calls `done` as `status` does. */
  readonly order: GiveOrder | null;
};

/** A system that the simulator can run. */
export type ProgramSystem = System & { readonly deployment: Program };

export type GiveOrder = (
  env: ClientEnv,
  to: NodeName,
  order: AdminCommand,
  timeoutMs: number,
  done: (answer: OrderAnswer) => void,
) => void;

import type { ForeignSoftware } from "./control.ts";
import type { ClientEnv, NodeName, Request } from "./node-env.ts";
import type { Bug, BugFamily, NodeOptions, NodeProgram } from "./program.ts";
import type { Protocol } from "./protocol.ts";
import type { ReadyProbe } from "./ready.ts";
import type { Timeouts } from "./timeouts.ts";
import type { CheckTraces } from "./trace-check.ts";

/** An operation as the interpreter asks for it. */
export type Invocation = {
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
};

/** How it ended (`checker/history/history.ts` says what the types promise). */
export type Completion = {
  readonly type: "ok" | "fail" | "info";
  readonly value?: unknown;
  readonly error?: string;
  /** The node that answered, or was asked last. */
  readonly node?: NodeName;
  /** Each copy of a request that was sent more than once; of a lock, every request that told something. */
  readonly wire?: readonly WireCopy[];
  /** What the client has heard unasked since the completion before, in order. */
  readonly events?: readonly unknown[];
};

/** One copy of a request as the wire saw it: answered, lost or never sent. */
export type WireCopy = {
  readonly to: NodeName;
  /** Nanoseconds after the operation was invoked: when it was sent, and when its outcome was there. */
  readonly sent: number;
  readonly back: number;
  /** What was sent, where an operation is several requests: those of locks are. */
  readonly request?: Request;
} & (
  | {
      readonly status: number;
      readonly error?: string;
      /** Of a look: what it saw. */
      readonly value?: string;
      readonly version?: number;
    }
  | { readonly lost: string }
  | { readonly notSent: string }
);

/**
 * Where a client sends its operations; all follow redirects, nodes never forward. `follow` begins at
 * the client's own node and goes on where a redirect led, until a copy stays without an answer.
 */
export type Route = "pinned" | "follow" | "leader" | "random";

export type ClientContext = {
  readonly env: ClientEnv;
  readonly nodes: readonly NodeName[];
  /** The logical client; a new one after every `info`. Unique within the run. */
  readonly process: number;
  /** The worker it runs on: pins it to `nodes[thread % nodes.length]`. */
  readonly thread: number;
  readonly route: Route;
  /** Seeds what the client draws (random route, back-off, lock ids). */
  readonly seed: string;
  /** Bound of a whole operation, resends included. */
  readonly timeoutMs: number;
};

/** One logical client. `invoke` is called for one operation at a time; `done` exactly once each. */
export type Client = {
  invoke(operation: Invocation, done: (completion: Completion) => void): void;
  /** Drops what is in flight; no `done` fires afterwards. */
  close(): void;
};

/** What a node says of itself; what it does not tell is absent. */
export type NodeStatus = {
  readonly role?: "leader" | "follower" | "candidate" | "single";
  readonly term?: number;
  readonly leader?: NodeName | null;
  readonly commitIndex?: number;
  readonly lastApplied?: number;
  /** The wall clock as the node reads it. */
  readonly wallMs?: number;
  /** Of a subject whose members change. */
  readonly members?: Membership;
};

/** The members of a cluster as one node knows them. */
export type Membership = {
  readonly voters: readonly NodeName[];
  readonly learners: readonly NodeName[];
  /** It leads, these are committed, and nothing of an earlier term can replace them any more. */
  readonly isSettled: boolean;
};

/** What an administrator may ask of the leader: to hand over to a node, or to change the members by one. */
export type Order = {
  readonly order: "transfer" | "add" | "promote" | "remove";
  readonly node: NodeName;
};

/** What became of an order. `unknown`: no answer decides it, and it may still be carried out. */
export type OrderAnswer =
  | { readonly kind: "done" }
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "unknown"; readonly reason: string };

/** How a node answered a status request. `error`: what stood in the way, where that says more. */
export type StatusProbe =
  | { readonly kind: "answers"; readonly status: NodeStatus }
  /** Nobody listens there. */
  | {
      readonly kind: "refused";
      readonly error?: string;
      /** It will be so however long one waits. */
      readonly isFinal?: boolean;
      /** What of a system file has to do with it. */
      readonly place?: string;
    }
  /** Connected or on the way, but no answer in time; or one, `unread`, of which nothing can be made. */
  | {
      readonly kind: "silent";
      readonly error?: string;
      readonly unread?: string;
      readonly place?: string;
    };

/** A planted bug: what `Bug` says of it, and where it is. */
export type BugInfo = {
  readonly id: string;
  readonly family: BugFamily;
  readonly breaks: string;
  readonly clientMaySee: string;
  readonly shownBy: string;
  /** Why blind schedules are not expected to find it, or null. */
  readonly guided: string | null;
  /** Why no schedule can show it, or null: an equivalent counts for nothing. */
  readonly equivalent: string | null;
  /** Absolute path of the module that exports it under its id. */
  readonly file: string;
  /** What is wrong in the nodes' program; null when the bug is in the client. */
  readonly bug: Bug<unknown> | null;
  /** The subject's client with the bug in it; null when the bug is in the nodes' program. */
  readonly openClient: OpenClient | null;
};

/** JSON Schema of one option; `default` holds where a workload says nothing. */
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

/** Runs on nodes: a program of ours, which the simulator can play too, or containers that know nothing of us. */
export type OwnProgram = {
  readonly program: NodeProgram<unknown>;
  /** Absolute path of the module that exports it as `program`: what is packed for a node. */
  readonly programFile: string;
};

/** A system under test: what runs on a node, and how a client talks to it. */
export type Subject = OwnSubject | (SubjectFacts & Shipped);

/** A store as its makers ship it. */
export type Shipped = ForeignSoftware & {
  /** Names of the orders that the system file writes down, for the fault `order`. */
  readonly writtenOrders: readonly string[];
  /** Faults that it does not promise to survive: they are left out, unless a workload asks for them. */
  readonly unpromisedFaults: readonly string[];
  /** A campaign plays the workload that suits it under these, too, unless it names schedules. */
  readonly schedules: readonly string[];
  readonly timeouts: Timeouts;
  /** Whether the default schedule may kill all nodes at once. */
  readonly allowsRestartAll: boolean;
  readonly ready?: ReadyProbe;
  /** The system file, with what it extends: kept with each run. */
  readonly systemText: string;
  /** Where a workload finds it: the copy beside a run's files, or, where it needs other files, the original. */
  readonly systemPath: string;
  /** What `--image` has put in the place of the file's. */
  readonly otherImage?: string;
  /** Where it needs other files, writes them into the folder of a run. Rejects with what writing throws. */
  readonly keepFiles: (runDir: string, otherImage: string | undefined) => Promise<void>;
};

/** Whether it is a store that a system file describes. */
export function isShipped(subject: Subject): subject is SubjectFacts & Shipped {
  return "systemText" in subject;
}

/** A subject that comes with Whitewater, or was written for it. */
export type OwnSubject = SubjectFacts & OwnProgram;

/** What is the same for every subject, whatever its nodes run. */
export type SubjectFacts = {
  /** Kebab-case; equals the folder's name. */
  readonly name: string;
  readonly summary: string;
  /** How many nodes it may have. */
  readonly nodeCounts: readonly number[];
  readonly nodesDefault: number;
  /** Operations its client knows, by model: `{ "versioned-kv": ["get", "put"] }`. */
  readonly models: Readonly<Record<string, readonly string[]>>;
  /** Whether the program reads the wall clock for anything it decides: said in the report; null: not known. */
  readonly readsWallClock: boolean | null;
  /** Holds the traces that its nodes write to Raft; null where there is nothing to judge. */
  readonly checkTraces: CheckTraces | null;
  readonly protocol?: Protocol;
  /** Keys of one transaction at most; absent: it states no limit. */
  readonly transactionKeysMax?: number;
  readonly bugs: readonly BugInfo[];
  /** What a workload's `options` may hold, by name. */
  readonly options: Readonly<Record<string, OptionSchema>>;
  /** What the schemas cannot say: options that do not fit each other. */
  findOptionProblem(options: NodeOptions): OptionProblem | null;
  readonly openClient: OpenClient;
  /** Starts what so many clients need, before the load: a program may take its time. Resolves when they can be asked. */
  readonly startClients?: (
    env: ClientEnv,
    nodes: readonly NodeName[],
    count: number,
  ) => Promise<void>;
  /** Ends what clients and `status` keep between operations, once a run needs neither any more. */
  readonly endClients?: (env: ClientEnv) => void;
  /** Asks one node; `done` exactly once, within `timeoutMs`. */
  status(
    env: ClientEnv,
    node: NodeName,
    timeoutMs: number,
    done: (probe: StatusProbe) => void,
  ): void;
  /**
   * Done before the load: whether each operation means what the model says. Rejects when it does not, which tells of
   * the subject's description. Absent: there is no description that could be wrong.
   */
  readonly checkFirst?: (
    env: ClientEnv,
    nodes: readonly NodeName[],
    signal: AbortSignal,
  ) => Promise<void>;
  /** Gives one node an order; null where nobody takes any. `done` as of `status`. */
  readonly order: GiveOrder | null;
};

export type GiveOrder = (
  env: ClientEnv,
  to: NodeName,
  order: Order,
  timeoutMs: number,
  done: (answer: OrderAnswer) => void,
) => void;

import type { Promised } from "../../workloads/models.ts";
import type { Path } from "../../workloads/yaml/finding.ts";
import type { ForeignSoftware } from "../interfaces/control.ts";
import type { ReadyProbe } from "../interfaces/ready.ts";
import type { Timeouts } from "../interfaces/timeouts.ts";
import type { Tls } from "./clients/tls.ts";
import type { Text } from "./compile-text.ts";

/** What a node is asked, its texts filled in for each operation: a request over HTTP, or a line over TCP. */
export type RequestText = HttpRequestText | { readonly line: Text };

export type HttpRequestText = {
  readonly method: string;
  readonly path: Text;
  /** A header whose text gives null is left out. */
  readonly headers: Readonly<Record<string, Text>>;
  /** Gives a string, which is sent as it is, or a value, sent as JSON; null: no body. */
  readonly body: Text | null;
};

/**
 * What an answer says. Asked in this order: `refused`, the system's `fail` and `elsewhere`, `ok`, `value`. What none
 * of them takes, and an expression that throws, is `info`: nobody knows.
 */
export type RequestOperation = RequestText & {
  /** A word of refusal (`ErrVersion`), or null when it was none. */
  readonly refused: Text | null;
  /** Whether the answer says that it happened; null: any status from 200 to 299. Never null for a line. */
  readonly ok: Text | null;
  /** What was read; null: the operation gives back what it was given. */
  readonly value: Text | null;
};

/** How operations reach the store: a table of requests, or a program of the user's. */
export type SystemClient =
  | {
      readonly kind: "http";
      readonly operations: Readonly<Record<string, RequestOperation>>;
      /** Sent with each request over HTTP. */
      readonly headers: Readonly<Record<string, Text>>;
    }
  | {
      readonly kind: "program";
      /** For `sh`, in `folder`: that of the system file which names it. */
      readonly command: string;
      readonly folder: string;
      readonly operations: readonly string[];
      /** One process serves all clients. */
      readonly isShared: boolean;
      /** Else so many clients have one process, and each may have a request under way; absent: one. */
      readonly outstanding?: number;
    };

/** How a node says that it leads. */
export type LeaderQuestion = RequestText & {
  readonly leads: Text;
  readonly term: Text | null;
};

/** What a store is asked for a token, and where its answer has it. */
export type LogInQuestion = RequestText & { readonly token: Text };

/** A file or folder that a system needs, and a run keeps a copy of. */
export type SystemPart = {
  /** Absolute. */
  readonly path: string;
  /** Tells where passwords stand in it; absent: anything. */
  readonly holds?: "yaml" | "variables" | "secret";
  /** Of a folder only these, by their paths in it; absent: all. */
  readonly files?: readonly string[];
};

/** A system file, read: a store as its makers ship it, and how to ask it. */
export type System = {
  readonly name: string;
  readonly summary: string;
  /** Absolute path of the file. */
  readonly file: string;
  /** The file with all that it extends, as YAML. */
  readonly text: string;
  /** Whether it names other files: a program, a Dockerfile, a configuration. */
  readonly needsFiles: boolean;
  /** Absolute paths of all that it is made of: itself, what it extends, files and folders that it names. */
  readonly sources: readonly string[];
  /** Of these, what is no image, and no program that runs beside the file. */
  readonly parts: readonly SystemPart[];
  /** Command lines that run in a folder of this machine. */
  readonly programs: readonly { readonly command: string; readonly folder: string }[];
  /** What its Compose file took from the environment and from `.env`. */
  readonly variables: ReadonlyMap<string, string>;
  /** Where a part of it was written: `system.yaml:16:3`. */
  readonly placeOf: (path: Path) => string;
  readonly nodesDefault: number;
  /** With how many it can run. */
  readonly nodeCounts: readonly number[];
  readonly software: ForeignSoftware;
  /** What it is taken for where no workload says it; */
  readonly model: string;
  /** and all that its clients speak, that one first. */
  readonly models: readonly string[];
  /** Checker options that the file states: `consistency` for transactions, `delivery` and `order` for a queue. */
  readonly checkOptions: Readonly<Record<string, string>>;
  readonly promise: Promised;
  /** The default faults that the store promises to survive; null: all of them. */
  readonly survives: readonly string[] | null;
  /** Whether another node takes over automatically when the leader is lost. */
  readonly hasFailover: boolean;
  /** Whether the default schedule may kill all nodes at once. */
  readonly allowsRestartAll: boolean;
  readonly timeouts: Timeouts;
  /** Null: a node is ready as soon as it responds. */
  readonly ready: ReadyProbe | null;
  readonly client: SystemClient;
  /** Null: requests go in the clear. */
  readonly tls: Tls | null;
  /** Patterns of `STATUS BODY`: it did nothing, and never will. */
  readonly fail: readonly RegExp[];
  /** The same, and another node may do it: that one is asked next. */
  readonly elsewhere: readonly RegExp[];
  /** Null: nobody says who leads. */
  readonly leader: LeaderQuestion | null;
  /** Null: requests need no token. */
  readonly logIn: LogInQuestion | null;
};

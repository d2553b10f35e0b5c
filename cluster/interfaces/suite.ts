import type { ClientEnv, NodeName } from "./node-env.ts";

/** The name that stands for the suite among the operations of a workload. */
export const suiteOperation = "suite";

/** In the history, each request is an operation with the name of its method. Any other method also counts as a write. */
export const suiteMethods: Readonly<Record<string, "read" | "write">> = {
  GET: "read",
  HEAD: "read",
  OPTIONS: "read",
  POST: "write",
  PUT: "write",
  PATCH: "write",
  DELETE: "write",
};

/** An HTTP request of the suite. Its path is masked. */
export type SuiteRequest = {
  readonly method: string;
  readonly path: string;
  readonly node: NodeName;
};

/** The status, or why there is none. `isCancelled`: the suite stopped waiting, as a browser does when it leaves a page. */
export type SuiteResponse =
  { readonly status: number } | { readonly error: string; readonly isCancelled?: true };

/** One execution of the suite's command. */
export type SuiteRound = {
  /** From 1. */
  readonly number: number;
  /** Before, during or after the faults. */
  readonly stage: "warm-up" | "load" | "end";
  /** Selects the replica of each entry service that gets all requests of this round. */
  readonly turn: number;
  /** How long a request may wait for its status. */
  readonly timeoutMs: number;
  /** The returned function is called once, before the round ends. */
  onRequest(request: SuiteRequest): (response: SuiteResponse) => void;
  /** Called once. `failure` completes a sentence whose subject is the command. Null: it exited with code 0. */
  onEnd(failure: string | null): void;
};

/** A command, such as a test suite, whose HTTP requests are the load of an application. */
export type Suite = {
  /** The most replicas that an entry service has. */
  readonly turns: number;
  /** Starts a round. The returned function kills it, and takes the failure. */
  start(round: SuiteRound): (failure: string) => void;
  close(): void;
};

export type OpenSuite = (env: ClientEnv) => Suite;

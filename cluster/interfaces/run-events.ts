import type { NodeName } from "./node-env.ts";
import type { Rng } from "./utilities/rng.ts";

/** An event that a fault, a script step or a phase waits for. */
export type Trigger =
  | { readonly kind: "new leader" }
  /** A node's process has started again. */
  | { readonly kind: "restart" }
  /** A restarted node responds again. */
  | { readonly kind: "ready" }
  /** The system has acknowledged this many more writes. */
  | { readonly kind: "writes"; readonly count: number }
  /** The same for operations of any kind. */
  | { readonly kind: "operations"; readonly count: number }
  /** A node logged a line that matches this regular expression. */
  | { readonly kind: "log"; readonly pattern: string }
  | ProtocolTrigger;

/** In the simulator, a node wrote a trace record or sent a message. */
export type ProtocolTrigger = {
  readonly kind: "event";
  /** The kinds of event, or null for any. */
  readonly events: readonly string[] | null;
  /** Each kind fires about once in this time. */
  readonly oncePerMs?: number;
};

export type RunEvent = {
  /** Where the event happened. For writes, the node that acknowledged the last one, or null if the response names none. */
  readonly node: NodeName | null;
  /** When the event happened, in nanoseconds of the run's clock. */
  readonly atNs: number;
  /** The matching log line. */
  readonly line?: string;
  /** The kind of a protocol event. */
  readonly kind?: string;
};

/** The events of a run, on any driver. */
export type RunEvents = {
  /**
   * Calls `onEvent` for each occurrence from now on, until the returned function is called. Never calls it synchronously, or
   * in the middle of a simulated node's step. `rng` chooses among protocol events.
   */
  watch(trigger: Trigger, onEvent: (event: RunEvent) => void, rng?: Rng): () => void;
};

/** What a driver reports about its nodes. Either method may be called in the middle of a simulated node's step. */
export type NodeListener = {
  /** A new process of the node has started, whoever started it. */
  onStart(node: NodeName): void;
  /** A line of the node's output, without terminal escape codes and secrets. Real nodes need `BootOptions.followsLogs`. */
  onLog(node: NodeName, line: string): void;
  /** The pattern of the `ready` probe took too long, so no node can become ready. */
  onFailure?(error: Error): void;
  /** Only the simulator reports protocol events, and only if this method exists. */
  onEvent?(node: NodeName, kind: string): void;
};

import type { ClockSetting } from "./control.ts";
import type { Address, NodeName } from "./node-env.ts";
import type { NodeOptions } from "./program.ts";

/** The startup configuration that a driver passes to a node's process, as JSON in `WHITEWATER_NODE`. */
export type NodeLaunch = {
  readonly node: NodeName;
  /** All members, this node included, in the order of the cluster. */
  readonly nodes: readonly NodeName[];
  readonly options: NodeOptions;
  /** The address on which the node listens for clients. */
  readonly client: Address;
  /** The address on which the node listens for frames from its peers. */
  readonly peer: Address;
  /** The address at which the node reaches each other member. */
  readonly peers: Readonly<Record<NodeName, Address>>;
  /** Holds the files of `nodeFiles` and outlives the process. Its data folder must already exist. */
  readonly folder: string;
  /** The start of the run, in nanoseconds of the host's monotonic clock. */
  readonly originNs: number;
  /** The node exits when its standard input closes. This is for nodes that have no container to clean them up. */
  readonly exitWithStdin?: boolean;
};

/** The files that a node writes in addition to its data. */
export type NodeFile = "log" | "trace" | "messages" | "olderMessages";

/** The paths of a node's files, which all its incarnations share. */
export function nodeFiles(folder: string): Readonly<Record<NodeFile | "data", string>> {
  return {
    data: `${folder}/data`,
    log: `${folder}/log`,
    trace: `${folder}/trace.jsonl`,
    // The latest messages to and from peers. When this file is full, it replaces `olderMessages`.
    messages: `${folder}/messages.jsonl`,
    olderMessages: `${folder}/messages.older.jsonl`,
  };
}

/** A command on the node's standard input, one JSON value per line. */
export type NodeCommand =
  /** Sets the skew of the runtime's wall clock. */
  | { readonly clock: ClockSetting }
  /** The node now exits when the listener on this socket goes away, instead of when its standard input closes. */
  | { readonly stayWith: string };

/** The log message of a node that can no longer write its trace. */
export const traceEnds = "the trace ends here";

/** POST to this path on a node's client port to arm a crash. The body is the protocol step, or null. */
export const crashPath = "/whitewater/crash-at";
/** The start of a node's last log line after such a crash. */
export const crashLine = "crash fault injected at";

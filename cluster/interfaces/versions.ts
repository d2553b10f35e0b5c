import type { NodeName } from "./node-env.ts";

/** The name of the version that the nodes boot with. */
export const initialVersion = "initial";

/** The version that an upgrade switches to if the schedule names none. */
export const defaultVersion = "next";

/** What a node's container runs, according to the engine. */
export type VersionState = {
  readonly version: string;
  readonly isRunning: boolean;
  /** The process exited unexpectedly, and nothing will restart it. */
  readonly hasCrashed: boolean;
  /** The short id of the image. */
  readonly image: string;
  /** A short hash of the command, the environment, the user and the files. */
  readonly configuration: string;
  /** The first line that the system file's `version` command printed. */
  readonly output?: string;
};

/** Moves nodes between the versions of a system file. */
export type VersionControl = {
  /** How long a node may take to be ready after its start. */
  readonly restartMs: number;
  /** Selects the version for the node's next start. The node keeps its data, address, firewall rules and limits. */
  readonly select: (node: NodeName, version: string, done: (error: Error | null) => void) => void;
  readonly probe: (
    node: NodeName,
    done: (error: Error | null, state?: VersionState) => void,
  ) => void;
};

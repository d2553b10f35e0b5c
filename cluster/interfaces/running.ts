import type { CommandConfig } from "./container.ts";
import type { Address, NodeName } from "./node-env.ts";

/** The lifecycle commands for a node of an existing cluster. */
const nodeCommands = ["kill", "start", "pause", "resume"] as const;
export type NodeCommand = (typeof nodeCommands)[number];

/** Returns the names of the admin commands, which are all commands other than the lifecycle commands. */
export function adminCommandsAmong(commands: Readonly<Record<string, unknown>>): readonly string[] {
  return Object.keys(commands).filter((name) => !nodeCommands.some((known) => known === name));
}

/** An existing cluster, which runs before and after the run. */
export type RunningCluster = {
  readonly kind: "external";
  readonly addresses: Readonly<Record<NodeName, Address>>;
  /** `sh` scripts that run on the host. A lifecycle command without a script is never used. Other names are admin commands. */
  readonly commands: Readonly<Record<string, CommandConfig<NodeName>>>;
};

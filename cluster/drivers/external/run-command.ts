import type { CommandConfig } from "../../interfaces/container.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { raiseTimeout } from "../../interfaces/timeouts.ts";
import { commandError, commandWithinMs } from "../command-end.ts";
import { runOnMachine } from "../machine-shell.ts";

/** Runs a command of a system file on this machine. Rejects on a nonzero exit code or a timeout. */
export async function runCommand(
  node: NodeName,
  name: string,
  { place, script }: CommandConfig<NodeName>,
  withinMs: number = commandWithinMs,
): Promise<void> {
  const end = await runOnMachine(script(node), { withinMs });
  const error = commandError({ place, name, node, withinMs }, end);
  if (error === null) return;
  if (end.isStopped && name === "start") error.message += `; ${raiseTimeout("restart", withinMs)}`;
  throw error;
}

import type { NodeName } from "../interfaces/node-env.ts";
import { outputSummary } from "../interfaces/utilities/output-summary.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";

/** How long a command of a system file may take before it is stopped. */
export const commandWithinMs: number = scaled(30_000);

/** How a command of a system file ended. `code` is null if it did not exit on its own. */
export type CommandEnd = {
  readonly code: number | null;
  readonly isStopped: boolean;
  readonly said: string;
};

type CommandRun = Readonly<{ place: string; name: string; node: NodeName; withinMs?: number }>;

/** An error with the command's location in the file, the failure and its last output. Null if it exited with code 0. */
export function commandError(
  { place, name, node, withinMs = commandWithinMs }: CommandRun,
  end: CommandEnd,
): Error | null {
  if (end.code === 0) return null;
  const stopped = `did not finish within ${withinMs / 1000} s and was stopped`;
  return new Error(`${place}: ${name} on ${node} ${describeFailure(end, stopped)}`);
}

/** How a command failed, and its last output. `stopped` is the wording for a timeout. */
export function describeFailure({ code, isStopped, said }: CommandEnd, stopped: string): string {
  const how = isStopped ? stopped : code === null ? "could not be run" : `exited with code ${code}`;
  const output = outputSummary(said);
  return output === "" ? how : `${how}: ${output}`;
}

import type { NodeName } from "../interfaces/node-env.ts";
import { plainText } from "../interfaces/plain-text.ts";

/** How long a command of a system file may take before it is stopped. */
export const commandWithinMs = 30_000;

const linesToldMax = 5;

/** How a command of a system file ended. `code` is null if it did not exit on its own. */
export type CommandEnd = {
  readonly code: number | null;
  readonly isStopped: boolean;
  readonly said: string;
};

/** An error with the command's location in the file, the failure and its last output. Null if it exited with code 0. */
export function commandError(
  {
    place,
    name,
    node,
    withinMs = commandWithinMs,
  }: {
    readonly place: string;
    readonly name: string;
    readonly node: NodeName;
    readonly withinMs?: number;
  },
  { code, isStopped, said }: CommandEnd,
): Error | null {
  if (code === 0) return null;
  const stopped = `did not finish within ${withinMs / 1000} s and was stopped`;
  const end = isStopped ? stopped : code === null ? "could not be run" : `exited with code ${code}`;
  const told = lastLinesOf(said);
  return new Error(`${place}: ${name} on ${node} ${end}${told === "" ? "" : `: ${told}`}`);
}

/** The end of a command's output, on one line. */
export function lastLinesOf(output: string): string {
  const lines = plainText(output)
    .trim()
    .split(/\s*\n\s*/);
  return lines.slice(-linesToldMax).join(" | ");
}

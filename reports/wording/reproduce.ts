import { accessWords } from "./access.ts";
import type { NextTarget } from "./next-steps.ts";
import { shellCommand } from "./pasteable.ts";

type Place = Pick<NextTarget, "launcher" | "runDir" | "access">;

/** The command that repeats a run from its folder alone. */
export function storedRunCommand({ launcher, runDir, access }: Place): string {
  // A bare name could be that of a built-in workload.
  const folder = /^[^-].*[\\/]|^\//.test(runDir) ? runDir : `./${runDir}`;
  return shellCommand([...launcher, "run", folder, ...accessWords(access)]);
}

/**
 * The commands of a report's Reproduce section. `repeat` may name files that whoever downloads the run does not have, so a failure
 * also gets the command of its folder. `place` is where the report was written, and `movedTo` is where the folder is now.
 */
export function reproduceCommands(
  repeat: string,
  place: Place | undefined,
  movedTo?: string | null,
): { readonly hint: string | null; readonly command: string }[] {
  if (place === undefined) return [{ hint: null, command: repeat }];
  const advice = movedTo ? "" : " (if you moved or downloaded the folder, use its new path)";
  const stored = {
    hint: `With the files that are stored in the run's folder${advice}:`,
    command: storedRunCommand({ ...place, runDir: movedTo ?? place.runDir }),
  };
  if (repeat.endsWith(storedRunCommand(place)))
    return [movedTo ? stored : { ...stored, command: repeat }];
  return [{ hint: "From the folder in which the run was started:", command: repeat }, stored];
}

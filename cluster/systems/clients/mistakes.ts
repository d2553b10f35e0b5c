import { InputError } from "../../interfaces/errors.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";

/** How long a failure must last before it counts as a mistake in the system file. A proxy returns 404 until it has its routes. */
export const graceMs: number = scaled(5_000);

type Failure = { readonly isMisrouted?: boolean };

/** The result takes the failures of each attempt at startup. It throws once the logins have found no route for a while. */
export function watchMistakes(): (failures: readonly Failure[], message: string) => void {
  let sinceMs = Infinity;
  return (failures, message) => {
    const isMistake = failures.length > 0 && failures.every(({ isMisrouted }) => isMisrouted);
    sinceMs = isMistake ? Math.min(sinceMs, performance.now()) : Infinity;
    if (performance.now() - sinceMs < graceMs) return;
    throw new InputError(
      `${message}\n  Check the request. If the system responds like this while it starts, add a \`ready\` probe or a health check.`,
    );
  };
}

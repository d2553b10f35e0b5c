import { InputError } from "../../interfaces/errors.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import type { System } from "../system.ts";

/** A proxy responds with status 404 until it has learned its routes. */
const graceMs = scaled(5_000);
const clientError = /^(?:(?:login|sign-up) failed: )?(4(?!08|25|29)\d\d\b.*)/;

/** The result takes the errors of each attempt at startup. It throws once the system has blamed only the requests for a while. */
export function watchMistakes({
  tryNextNode,
}: System): (errors: readonly string[], message: string) => void {
  let sinceMs = Infinity;
  const isMistake = (error: string): boolean => {
    const response = clientError.exec(error)?.[1];
    return response !== undefined && !tryNextNode.some((pattern) => pattern.test(response));
  };
  return (errors, message) => {
    sinceMs =
      errors.length > 0 && errors.every(isMistake)
        ? Math.min(sinceMs, performance.now())
        : Infinity;
    if (performance.now() - sinceMs < graceMs) return;
    throw new InputError(
      `${message}\n  Check the request. If the system responds like this while it starts, add a \`ready\` probe or a health check.`,
    );
  };
}

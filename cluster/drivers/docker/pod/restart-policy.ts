import type { ServiceSettings } from "../../../interfaces/container.ts";

const firstPauseMs = 100;
/** Docker goes up to a minute. Faults come so often in a run that such a pause would look like a failure to recover. */
const pauseMaxMs = 2_000;
/** As in Docker, a process that ran this long resets the pause. */
const stableMs = 10_000;

/** The automatic restarts since a node was last started on purpose, and the pause before the latest. */
export type Restarts = { readonly count: number; readonly pauseMs: number };

export const noRestarts: Restarts = { count: 0, pauseMs: 0 };

/** Applies a service's restart policy to an exit. Returns a sentence if the policy does not cover it. */
export function nextRestart(
  { name, restarts, restartsMax }: Pick<ServiceSettings, "name" | "restarts" | "restartsMax">,
  { count, pauseMs }: Restarts,
  { status, ranMs }: { readonly status: number; readonly ranMs: number },
): Restarts | string {
  if (status === 0 && restarts !== "always")
    return `No \`restart\` policy of the service ${name} covers this exit. If it is a one-shot job, set services.${name}.job to true`;
  if (restarts === "never") return `The service ${name} has no \`restart\` policy`;
  if (count === restartsMax)
    return `The service ${name} has reached the limit of its \`restart\` policy, which is ${count}`;
  const doubledMs = ranMs < stableMs ? Math.min(2 * pauseMs, pauseMaxMs) : 0;
  return { count: count + 1, pauseMs: doubledMs || firstPauseMs };
}

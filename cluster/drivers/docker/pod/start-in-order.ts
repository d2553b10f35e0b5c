import { setTimeout as sleep } from "node:timers/promises";
import type { ComposeTopology, StartsAfter } from "../../../interfaces/container.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import { durationText, raiseTimeout } from "../../../interfaces/timeouts.ts";
import type { RealNode } from "../../real-node.ts";
import { summarizeLog } from "../engine/container-log.ts";
import type { Container } from "./pod-software.ts";

/** A container that has not started yet, with access to its state. */
export type Startable = {
  readonly container: Container;
  readonly start: () => Promise<unknown>;
  /** Whether it has exited and is not restarted. */
  readonly hasCrashed?: () => boolean;
  /** Replaces the engine's health status. */
  readonly whyUnhealthy?: RealNode["whyUnhealthy"];
};

/** `startMs` is `timeouts.start`, the limit of each wait. */
export type StartLimits = {
  readonly startMs: number;
  readonly signal: AbortSignal;
  /** Reports an optional dependency that failed. */
  readonly onLeftOut?: (message: string) => void;
  /** After a kill by Whitewater, a container that fails may start again, so only the time limit ends a wait. */
  readonly isInterrupted?: () => boolean;
};

const pauseMs = 250;

/** Starts each container as soon as its dependencies are met. Throws E_NODE_UNHEALTHY if a dependency is never met. */
export async function startInOrder(
  containers: ReadonlyMap<string, Startable>,
  startsAfter: ComposeTopology["startsAfter"],
  limits: StartLimits,
): Promise<void> {
  const starts = new Map<string, Promise<unknown>>();
  const startOnce = (name: string): Promise<unknown> => {
    const start = starts.get(name) ?? startOne(name);
    starts.set(name, start);
    return start;
  };
  const startOne = async (name: string): Promise<void> => {
    const waits = startsAfter[name] ?? [];
    await Promise.all(
      waits.map(async (wait) => {
        await startOnce(wait.name);
        const other = containers.get(wait.name);
        if (other !== undefined) await untilReached(other, { ...wait, ...limits, waiting: name });
      }),
    );
    await containers.get(name)?.start();
  };
  await Promise.allSettled([...containers.keys()].map(startOnce));
  await Promise.all(starts.values());
}

export async function untilReached(
  { container, hasCrashed, whyUnhealthy }: Startable,
  {
    name,
    until,
    waiting,
    signal,
    startMs,
    isOptional = false,
    onLeftOut,
    isInterrupted = () => false,
  }: StartsAfter & StartLimits & { readonly waiting: string },
): Promise<void> {
  if (until === "started") return;
  const endMs = performance.now() + startMs;
  for (;;) {
    signal.throwIfAborted();
    const { State: state } = await container.inspect();
    // Without a check nobody can say more than that it runs.
    const isHealthy = whyUnhealthy
      ? (await whyUnhealthy().catch(String)) === null
      : (state.Health?.Status ?? "healthy") === "healthy";
    const isReached =
      until === "ended"
        ? state.Status === "exited" && state.ExitCode === 0
        : state.Running && isHealthy;
    if (isReached) return;
    const hasEnded = state.Status === "exited" && hasCrashed?.() === true && !isInterrupted();
    const isLate = performance.now() > endMs;
    const hasFailed = state.ExitCode !== 0 || state.Health?.Status === "unhealthy";
    const failure = until === "ended" ? "did not exit with code 0" : "did not become healthy";
    if (isInterrupted() && state.OOMKilled)
      throw new ClusterError("E_DOCKER", `${name} ran out of memory`);
    if (isOptional && (hasEnded || isLate || (hasFailed && !isInterrupted()))) {
      onLeftOut?.(`${waiting} starts without its optional dependency ${name}, which ${failure}`);
      return;
    }
    if (hasEnded || isLate) {
      const log = await summarizeLog(container);
      const how = hasEnded
        ? `exited with code ${state.ExitCode}`
        : `${failure} within ${durationText(startMs)}`;
      const advice = hasEnded ? "" : `\n  If it needs longer, ${raiseTimeout("start", startMs)}.`;
      const message = `${name} ${how}, and ${waiting} depends on it. Its log ends with: ${log}${advice}`;
      throw new ClusterError("E_NODE_UNHEALTHY", message, { node: name });
    }
    await sleep(pauseMs);
  }
}

import { setTimeout as sleep } from "node:timers/promises";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Readiness } from "../../../interfaces/ready.ts";
import { durationText, raiseTimeout } from "../../../interfaces/timeouts.ts";

/** The pause grows, because a local process may be ready at once. */
const pause = { firstMs: 50, lastMs: 500, factor: 1.5 };
const watchEveryMs = 100;

export type ReadyOptions = {
  readonly nodes: readonly NodeName[];
  readonly check: (node: NodeName) => Promise<Readiness>;
  /** Where the probe is written. */
  readonly place: string;
  /** `timeouts.start`. */
  readonly withinMs: number;
  /** Returns an error if the wait should stop. Also called while a check is in flight. */
  readonly giveUp: () => ClusterError | null;
};

/** Repeats the `ready` probe on each node until it passes. Returns the error that ended the wait, or null. */
export async function awaitReady(options: ReadyOptions): Promise<ClusterError | null> {
  const { nodes, check, place, withinMs, giveUp } = options;
  const untilMs = performance.now() + withinMs;
  let isOver = false;
  const reasons = Promise.all(
    nodes.map(async (node) => {
      for (
        let pauseMs = pause.firstMs;
        ;
        pauseMs = Math.min(pause.lastMs, pause.factor * pauseMs)
      ) {
        const readiness = await check(node);
        if (readiness.isReady || isOver) return [];
        if (performance.now() >= untilMs) return [`${node}: ${readiness.reason}`];
        await sleep(pauseMs);
        if (isOver) return [];
      }
    }),
  );
  let unready: readonly string[] | undefined;
  while (unready === undefined) {
    unready = (await Promise.race([reasons, sleep(watchEveryMs, undefined)]))?.flat();
    const error = giveUp();
    isOver = error !== null;
    if (error !== null) return error;
  }
  if (unready.length === 0) return null;
  const lines = [
    `${place}: ready: the probe did not pass within ${durationText(withinMs)}`,
    ...unready,
    `If the system needs longer to start, ${raiseTimeout("start", withinMs)}.`,
  ];
  return new ClusterError("E_NODE_UNHEALTHY", lines.join("\n  "), { waitedMs: withinMs });
}

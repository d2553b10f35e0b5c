import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { Capability, Cluster, Done } from "../../interfaces/control.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";

// Helpers with which `doctor` sees whether a fault took effect. Its nodes run `clock-program.ts`, so a GET returns their wall
// clock.

/** Injects and heals a fault on one running node. Throws if its effect does not appear, or does not disappear. */
export type NodeTrial = readonly [Capability, (cluster: Cluster, node: NodeName) => Promise<void>];

/** How long an effect may take to appear, and a node to respond again. */
export const showsWithinMs: number = scaled(20_000);
const silentForMs = 300;

export function call(work: (done: Done) => void): Promise<void> {
  return query(work);
}

export function query<T>(
  work: (done: (error: Error | null, value?: T) => void) => void,
): Promise<T> {
  return promisify(work)() as Promise<T>;
}

/** The clock of a node, or null if it does not respond. */
function wallOf({ requester }: Cluster, node: NodeName, timeoutMs: number): Promise<number | null> {
  return new Promise((resolve) => {
    requester.request(node, { method: "GET", path: "/" }, timeoutMs, (outcome) =>
      resolve(outcome.kind === "response" ? Number(outcome.body) : null),
    );
  });
}

export async function expectSilence(
  cluster: Cluster,
  node: NodeName,
  otherwise: string,
): Promise<void> {
  if ((await wallOf(cluster, node, silentForMs)) !== null) throw new Error(otherwise);
}

export async function untilWall(
  cluster: Cluster,
  node: NodeName,
  isExpected: (wallMs: number) => boolean,
): Promise<void> {
  const untilMs = performance.now() + showsWithinMs;
  for (;;) {
    const wallMs = await wallOf(cluster, node, scaled(1_000));
    if (wallMs !== null && isExpected(wallMs)) return;
    if (performance.now() > untilMs) {
      throw new Error(
        wallMs === null
          ? `${node} did not respond within ${showsWithinMs / 1000} s`
          : `the clock of ${node} did not change to the requested time`,
      );
    }
    await sleep(20);
  }
}

/** Starts a node if it is down, and waits until it responds. */
export async function restart(cluster: Cluster, node: NodeName): Promise<void> {
  await call((done) => cluster.control.start(node, done));
  await untilWall(cluster, node, () => true);
}

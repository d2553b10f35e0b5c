import type { NodeName } from "../../../interfaces/node-env.ts";
import type { LoadOptions } from "../../run-request.ts";
import { type ClassifiedExit, classifyExit } from "../../verdict/exits/classify-exit.ts";
import type { RunSoFar } from "../../verdict/exits/lacked-dependency.ts";

const repeatsShown = 3;
/** A node is in a crash loop after this many crashes within this time. */
const loop = { crashes: 3, withinNs: 20e9 };

/** The nodes that crash again whenever they start. */
export function crashLoops(exits: readonly ClassifiedExit[]): NodeName[] {
  const crashes = exits.filter(({ blame }) => blame === "system");
  const isLoop = ({ node, atNs }: ClassifiedExit): boolean =>
    crashes.filter(
      (one) => one.node === node && one.atNs <= atNs && atNs - one.atNs < loop.withinNs,
    ).length >= loop.crashes;
  return [...new Set(crashes.filter(isLoop).map(({ node }) => node))];
}

/** The exits since the last call, classified. Drivers count from the boot, so this moves each exit to the clock of the history. */
export function takeExits(
  { request, cluster, loadNs }: LoadOptions,
  faults: Pick<RunSoFar, "starts"> & {
    records(): RunSoFar["records"];
    readonly calls?: Pick<RunSoFar, "edges"> | undefined;
  },
): ClassifiedExit[] {
  const { starts = [], calls } = faults;
  const run = { ...request.terms, records: faults.records(), starts, edges: calls?.edges };
  return cluster
    .unexpectedExits()
    .map((exit) => classifyExit({ ...exit, atNs: exit.atNs - loadNs }, run));
}

/** The progress line for an exit, or null if it says nothing new. A crash loop has two exits per second. */
export function exitLine(
  { node, reason, cause, restartBecause }: ClassifiedExit,
  earlier: readonly ClassifiedExit[],
): string | null {
  // If one node is unreachable, all are.
  if (cause === "lost-runtime")
    return earlier.some((one) => one.cause === cause) ? null : `${node}: ${reason}`;
  const count = earlier.filter((one) => one.node === node && one.reason === reason).length + 1;
  if (count > repeatsShown) return null;
  const restart = restartBecause ? `. Whitewater starts it again, because ${restartBecause}` : "";
  return `${node} exited: ${reason}${restart}${count === repeatsShown ? " (further repeats are not shown)" : ""}`;
}

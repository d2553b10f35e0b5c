import type { LoadOptions } from "../../run-request.ts";
import { type ClassifiedExit, classifyExit } from "../../verdict/exits/classify-exit.ts";
import type { RunSoFar } from "../../verdict/exits/lacked-dependency.ts";

const repeatsShown = 3;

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

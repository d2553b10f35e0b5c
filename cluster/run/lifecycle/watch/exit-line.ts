import type { ProcessExit } from "../../../interfaces/exits.ts";

const repeatsShown = 3;

/** The progress line for an exit, or null if it says nothing new. A crash loop has two exits per second. */
export function exitLine(
  { node, reason, isOutOfReach }: ProcessExit,
  earlier: readonly ProcessExit[],
): string | null {
  // If one node is unreachable, all are.
  if (isOutOfReach) return earlier.some((one) => one.isOutOfReach) ? null : `${node}: ${reason}`;
  const count = earlier.filter((one) => one.node === node && one.reason === reason).length + 1;
  if (count > repeatsShown) return null;
  return `${node} exited: ${reason}${count === repeatsShown ? " (further repeats are not shown)" : ""}`;
}

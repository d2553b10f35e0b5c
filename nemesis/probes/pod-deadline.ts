import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { FaultContext } from "../fault.ts";

/** Returns a function to poll, which says whether the limit has passed. Time in which Kubernetes delays one of its nodes does not count. */
export function podDeadline(
  { control: { pods }, clock }: Pick<FaultContext, "control" | "clock">,
  limitMs: number,
): (nodes: readonly NodeName[]) => boolean {
  let polledNs = clock.now();
  let deadlineNs = polledNs + limitMs * 1e6;
  // Otherwise a node that exits at every start would never reach its limit.
  const latestNs = deadlineNs + (pods?.delayMaxMs ?? 0) * 1e6;
  return (nodes) => {
    if (nodes.some((node) => pods?.describe(node)?.isDelayed)) deadlineNs += clock.now() - polledNs;
    polledNs = clock.now();
    return polledNs >= Math.min(deadlineNs, latestNs);
  };
}

import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { hasCrashLoop, isExcused } from "../../cluster/interfaces/pods.ts";
import { Deadline } from "../../cluster/interfaces/utilities/deadline.ts";
import type { FaultContext } from "../fault.ts";

/** Returns a function to poll, which says whether the limit has passed. Time in which Kubernetes delays one of its nodes does not count. */
export function podDeadline(
  { control: { pods }, clock }: Pick<FaultContext, "control" | "clock">,
  limitMs: number,
): (nodes: readonly NodeName[]) => boolean {
  const startNs = clock.now();
  let [polledNs, fromNs] = [startNs, startNs];
  // Otherwise a node that exits at every start would never reach its limit.
  const latestNs = fromNs + (pods?.delayMaxMs ?? 0) * 1e6;
  return (nodes) => {
    if (nodes.some((node) => isExcused(pods?.describe(node)))) fromNs += clock.now() - polledNs;
    polledNs = clock.now();
    if (hasCrashLoop(pods, nodes)) fromNs = startNs;
    return new Deadline(clock, limitMs, Math.min(fromNs, latestNs)).isDue();
  };
}

import type { Clock } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Workload } from "../workload.ts";
import { permilleOf } from "./key-chooser.ts";
import type { Workers } from "./workers.ts";

const periodMs = 2000;
const totalMsMax = 200;

/**
 * Lets half of the transactions pause after each step, so that faults meet open transactions. They do so only in a part of each
 * period, because the locks of a slow transaction soon stop all other clients.
 */
export function withPauses(
  perform: Workers["perform"],
  {
    workload,
    clock,
    rng,
  }: { workload: Pick<Workload, "pauses" | "timeoutMs">; clock: Clock; rng: Rng },
  isWarmingUp: () => boolean,
): Workers["perform"] {
  if (workload.pauses === undefined) return perform;
  const [slowMs, own] = [(periodMs * permilleOf(workload.pauses)) / 1000, rng.fork("pauses")];
  const limitMs = Math.ceil(Math.min(totalMsMax, workload.timeoutMs / 5));
  return (worker, call, ...rest) => {
    const steps = call.f === "txn" && Array.isArray(call.value) ? call.value.length : 0;
    const isSlow = steps > 1 && (clock.now() / 1e6) % periodMs < slowMs && !isWarmingUp();
    const pauseMs = isSlow && own.chance(1, 2) && Math.ceil(own.int(1, limitMs) / steps);
    perform(worker, pauseMs ? { ...call, pauseMs } : call, ...rest);
  };
}

import { join } from "node:path";
import type { Cluster } from "../../interfaces/control.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";

/** How clients reach a booted cluster. Their clock counts from `originNs`, and their logs go to `runDir`. */
export function clientEnvOf(cluster: Cluster, originNs: number, runDir: string): ClientEnv {
  return {
    clock: createHostClock(originNs),
    requester: cluster.requester,
    addresses: cluster.addresses,
    clientLauncher: cluster.clientLauncher,
    programEnv: cluster.programEnv,
    probeProcess: cluster.probeProcess,
    hasLeaderLabels: cluster.hasLeaderLabels,
    runCheck: cluster.runCheck,
    logFolder: join(runDir, "logs"),
  };
}

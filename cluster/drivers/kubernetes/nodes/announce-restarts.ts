import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { describeExit, isLeaving, restartingExits } from "../api/pod-status.ts";
import type { Run } from "../run.ts";
import { watchProbeKills } from "./probe-kills.ts";

/** Reports each restart of a container, including sidecars, init containers and the pods that are no nodes. */
export function announceRestarts(run: Run, say: (line: string) => void): void {
  const probeKills = watchProbeKills(run);
  const announced = new Set<string | undefined>();
  run.view.on("pods", (pod) => {
    for (const { name, exit } of isLeaving(pod) ? [] : restartingExits(pod)) {
      if (announced.has(exit.containerID)) continue;
      announced.add(exit.containerID);
      const cause = probeKills.has(exit.containerID) ? " after a failed probe" : "";
      say(
        hideSecrets(`the pod ${pod.metadata.name} restarts${cause}: ${describeExit(name, exit)}`),
      );
    }
  });
}

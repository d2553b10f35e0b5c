import type { EarlyControl } from "../../../interfaces/control.ts";
import type { CallProxy } from "../../../interfaces/named-calls.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { finish } from "../../real-control.ts";
import type { Agents } from "../agents/agents.ts";
import { kubernetesError } from "../api/kubectl.ts";
import { withoutGate } from "../links/proxy-gate.ts";
import type { Run } from "../run.ts";
import type { Restarts } from "./restarts.ts";

// Lets a test interrupt the start of an application. A killed container is held: the kubelet sees its exit only at `start`.

/** A container can make its first call before the kubelet has reported its start. */
const reportWithinMs = scaled(20_000);

/** Kills whichever container of a starting pod has its turn: an init container, or that of the role. */
export function createEarlyControl(
  { pods, view }: Run,
  agents: Agents,
  restarts: Restarts,
  proxy: CallProxy,
): EarlyControl {
  function runningInit(node: NodeName): string | undefined {
    const { spec, status } = pods.podOf(node) ?? {};
    const isSidecar = (name: string) =>
      spec?.initContainers?.some((one) => one.name === name && "restartPolicy" in one);
    return withoutGate(status?.initContainerStatuses)
      .find(({ name, state }) => state?.running && !isSidecar(name))
      ?.containerID?.replace(/^.*:\/\//, "");
  }

  async function kill(node: NodeName): Promise<void> {
    let ended: string | undefined;
    const current = () => pods.of(node)?.containerId ?? runningInit(node) ?? ended;
    while (await view.until(() => current() !== ended, reportWithinMs)) {
      ended = current() as string;
      if (ended === runningInit(node)) {
        if (await agents.killInit(node, ended)) return;
      } else if ((await agents.state(node)) === "running")
        return restarts.stop(node, { isGraceful: false });
    }
    throw kubernetesError(`Kubernetes reported no running container of ${node}`);
  }

  return {
    proxy,
    kill: (node, done) => finish(kill(node), done),
    // The kubelet restarts every container that Whitewater does not hold.
    start: (node, done) =>
      restarts.isHeld(node) ? finish(restarts.start(node), done) : done(null),
  };
}

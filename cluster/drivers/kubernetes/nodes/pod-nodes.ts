import { endingOf, processExit } from "../../../interfaces/exits.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { probeOf } from "../../../interfaces/ready.ts";
import type { Creation } from "../../real-cluster.ts";
import type { RealNode } from "../../real-node.ts";
import type { Agents } from "../agents/agents.ts";
import { whyNotReady } from "../api/pod-status.ts";
import type { Run } from "../run.ts";
import type { PodLogs } from "./pod-logs.ts";
import type { Restarts } from "./restarts.ts";

type Means = {
  /** Null: the driver lacks the capabilities that need them, so only heals reach a node. */
  readonly agents: Agents | null;
  readonly restarts: Restarts;
  /** Makes the clients' ports agree with the pods. */
  readonly checkPorts: () => Promise<unknown>;
};

/** A crash prints its cause before the stack traces of all threads. */
const linesRead = 2000;

export function createPodNode(run: Run, node: NodeName, means: Means): RealNode {
  const { agents, restarts, checkPorts } = means;
  const { pods, boot } = run;
  const stop = async (isGraceful: boolean): Promise<void> => {
    await restarts.stop(node, { isGraceful });
    await checkPorts();
  };
  const isRunning = (): boolean => Boolean(pods.of(node)?.containerId) && !restarts.isHeld(node);
  return {
    kill: () => stop(false),
    terminate: () => stop(true),
    start: () => restarts.start(node),
    pause: async () => agents?.setFrozen(node, true),
    resume: async () => agents?.setFrozen(node, false),
    setClock: async (setting) => agents?.setClock(node, setting),
    ...(agents && { readClock: () => agents.readClock(node) }),
    state: async () => agents?.state(node) ?? (isRunning() ? "running" : "gone"),
    async whyUnhealthy() {
      const pod = pods.podOf(node);
      if (pod === null) return "it has no pod";
      if (!isRunning()) return whyNotReady(pod) ?? "its container is not running";
      // Some standbys never pass the pod's readiness probe, so a probe in the system file replaces it.
      return probeOf(boot.ready, node) === null ? whyNotReady(pod) : null;
    },
    pid: () => null,
    read: async () => Buffer.alloc(0),
  };
}

/** Reports the containers that start or exit from now on. */
export function reportLives(
  run: Run,
  { restarts, logs }: { readonly restarts: Restarts; readonly logs: PodLogs },
  { onStart, onExit }: Pick<Creation, "onStart" | "onExit">,
): void {
  const { pods, view, now } = run;
  const exitOf = (node: NodeName) => {
    const { state, lastState } = pods.statusOf(node) ?? {};
    return state?.terminated ?? lastState?.terminated;
  };
  const started = new Set(pods.nodes.map((node) => pods.statusOf(node)?.containerID));
  const exited = new Set(pods.nodes.map((node) => exitOf(node)?.containerID));
  view.on("pods", (pod) => {
    const node = pods.nodes.find((one) => pods.podOf(one) === pod);
    if (node === undefined) return;
    const [id, exit] = [pods.statusOf(node)?.containerID, exitOf(node)];
    if (exit && !exited.has(exit.containerID) && !restarts.wasStopped(pod, exit.containerID)) {
      exited.add(exit.containerID);
      const [ending, isOutOfMemory] = [endingOf(exit.exitCode), exit.reason === "OOMKilled"];
      const log = logs.lastLines(node, linesRead);
      const seen = processExit({ node, atNs: now(), ending, isOutOfMemory, log });
      const hasFailedProbe = restarts.probeKills.has(exit.containerID);
      if (!run.boot.claimsExit?.(seen))
        onExit({
          ...seen,
          reason: hasFailedProbe ? `it failed a probe: ${seen.reason}` : seen.reason,
          isRestarted: run.plan.isRestarted,
          pod: { hasFailedProbe, hasLostApi: restarts.hasLostApi(node) },
        });
    }
    if (id === undefined || started.has(id) || restarts.wasStopped(pod, id)) return;
    started.add(id);
    onStart(node);
  });
}

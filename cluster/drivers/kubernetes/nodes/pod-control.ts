import { type Control, type Done, linkKey } from "../../../interfaces/control.ts";
import type { PodControl } from "../../../interfaces/pods.ts";
import { deliver, finish } from "../../real-control.ts";
import { containerOf, isLeaving, isReady, ownerOf } from "../api/pod-status.ts";
import { withoutGate } from "../links/proxy-gate.ts";
import type { Run } from "../run.ts";
import type { Restarts } from "./restarts.ts";
import { volatileData } from "./volatile-data.ts";

/** The actions on pods. Each heal also waits for the containers that the kubelet holds back. */
export function podControl(
  control: Control,
  run: Run,
  restarts: Restarts,
  api: PodControl["api"],
): Partial<Control> {
  const { pods } = run;
  const { probeKills } = restarts;
  const afterBackOffs =
    (done: Done): Done =>
    (error) =>
      error === null ? finish(restarts.outwaitBackOffs(), done) : done(error);
  const noting = (fault: string, targets: readonly string[], isActive: boolean, done: Done) => {
    for (const target of targets) restarts.noteFault(`${fault} ${target}`, isActive);
    return isActive ? done : afterBackOffs(done);
  };
  const { calls } = control;
  return {
    start: (node, done) => control.start(node, afterBackOffs(done)),
    pause: (node, done) => control.pause(node, noting("pause", [node], true, done)),
    resume: (node, done) => control.resume(node, noting("pause", [node], false, done)),
    cut: (links, done) => control.cut(links, noting("cut", links.map(linkKey), true, done)),
    join: (links, done) => control.join(links, noting("cut", links.map(linkKey), false, done)),
    shapeLinks: (links, shape, done) =>
      control.shapeLinks(links, shape, noting("shape", links.map(linkKey), Boolean(shape), done)),
    setClock(node, setting, done) {
      const isSkewed = setting.offsetMs !== 0 || setting.rate !== 1;
      control.setClock(node, setting, noting("clock", [node], isSkewed, done));
    },
    ...(calls && {
      calls: {
        ...calls,
        setTrap: (links, trap, isSet, done) =>
          calls.setTrap(links, trap, isSet, noting(trap.side, links.map(linkKey), isSet, done)),
      },
    }),
    pods: {
      describe(node) {
        const pod = pods.podOf(node);
        if (pod === null) return null;
        const { state, containerID } = pods.statusOf(node) ?? {};
        // An init container that runs is waiting for the system, and not for Kubernetes.
        const isInInit =
          pod.status.phase === "Pending" &&
          withoutGate(pod.status.initContainerStatuses).some((one) => one.state?.running);
        return {
          name: pod.metadata.name,
          uid: pod.metadata.uid,
          isReady: isReady(pod),
          volatileData: volatileData(pod, pods.roleOf(node)),
          isDelayed: isLeaving(pod) || probeKills.has(containerID) || !(state?.running || isInInit),
          isCrashLooping: restarts.isCrashLooping(node),
          isManaged: ownerOf(pod) !== undefined,
        };
      },
      remove: (node, how, done) => deliver(restarts.remove(node, how), null, done),
      delayMaxMs: restarts.delayMaxMs,
      unseenStalls: restarts.hasAgents ? undefined : whyMayStarve(run),
      emptied: restarts.emptied,
      ...(api && {
        api: {
          ...api,
          setCut(node, isCut, done) {
            restarts.noteApiCut(node, isCut);
            api.setCut(node, isCut, noting("api", [node], isCut, done));
          },
        },
      }),
    },
  };
}

/** Even a busy Kubernetes node gives a pod the CPU that it requests, so a request that is too low is the system's own. */
function whyMayStarve({ pods }: Run): string | undefined {
  const exposed = pods.nodes.filter((node) => {
    const pod = pods.podOf(node);
    const owners = pod && [pod.spec, containerOf(pod, pods.roleOf(node).container)];
    return owners?.every((one) => (one?.resources?.requests?.cpu ?? "0") === "0");
  });
  if (exposed.length === 0) return undefined;
  return `a busy Kubernetes node may have starved ${exposed.join(", ")} of CPU. Set \`resources.requests.cpu\` to rule that out`;
}

import type { Control, Done } from "../../../interfaces/control.ts";
import type { PodControl } from "../../../interfaces/pods.ts";
import { deliver, finish } from "../../real-control.ts";
import { isLeaving, isReady, ownerOf } from "../api/pod-status.ts";
import { withoutGate } from "../links/proxy-gate.ts";
import type { Run } from "../run.ts";
import type { Restarts } from "./restarts.ts";
import { volatileData } from "./volatile-data.ts";

/** Adds the actions on pods. Each heal also waits for the containers that the kubelet holds back. */
export function withPodControl(
  control: Control,
  run: Run,
  restarts: Restarts,
  api: PodControl["api"],
): Control {
  const { pods } = run;
  const { probeKills } = restarts;
  const afterBackOffs =
    (done: Done, isHeal = true): Done =>
    (error) =>
      error === null && isHeal ? finish(restarts.outwaitBackOffs(), done) : done(error);
  const { calls } = control;
  return {
    ...control,
    start: (node, done) => control.start(node, afterBackOffs(done)),
    resume: (node, done) => control.resume(node, afterBackOffs(done)),
    join: (links, done) => control.join(links, afterBackOffs(done)),
    shapeLinks: (links, shape, done) =>
      control.shapeLinks(links, shape, afterBackOffs(done, !shape)),
    setClock: (node, setting, done) =>
      control.setClock(
        node,
        setting,
        afterBackOffs(done, setting.offsetMs === 0 && setting.rate === 1),
      ),
    ...(calls && {
      calls: {
        ...calls,
        setTrap: (links, trap, isSet, done) =>
          calls.setTrap(links, trap, isSet, afterBackOffs(done, !isSet)),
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
          isManaged: ownerOf(pod) !== undefined,
        };
      },
      remove: (node, how, done) => deliver(restarts.remove(node, how), null, done),
      delayMaxMs: restarts.delayMaxMs,
      ...(api && {
        api: {
          ...api,
          setCut(node, isCut, done) {
            restarts.noteApiCut(node, isCut);
            api.setCut(node, isCut, afterBackOffs(done, !isCut));
          },
        },
      }),
    },
  };
}

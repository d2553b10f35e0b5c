import { type Container, type ContainerStatus, type Exit, holds, type Pod } from "./objects.ts";

/** Waiting does not help with these. */
const finalReasons = ["ErrImageNeverPull", "InvalidImageName"];
/** The registry has refused the image. The kubelet's retries may cure any other failed pull. */
const refusedPull =
  /pull.*(not found|manifest unknown|no match for platform|denied|unauthorized|forbidden)/is;
/** A program may exit a few times while it waits for its peers. The kubelet's delays before this many restarts add up to 150 s. */
const restartsMax = 5;

export function statusesOf({ status }: Pod): ContainerStatus[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}

/** Null names the default container, as for kubectl. */
export function containerOf({ metadata, spec }: Pod, name: string | null): Container | undefined {
  const wanted = name ?? metadata.annotations?.["kubectl.kubernetes.io/default-container"];
  return spec.containers.find((one) => one.name === (wanted ?? one.name));
}

export function ownerOf({ metadata }: Pod): { kind: string; name: string } | undefined {
  // The namespace owns all that Whitewater creates, but replaces nothing.
  const owners = metadata.ownerReferences?.filter(({ kind }) => kind !== "Namespace") ?? [];
  return owners.find(({ controller }) => controller) ?? owners[0];
}

/** Whether the pod is being deleted, or will never run again. */
export function isLeaving({ metadata, status }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined || /Succeeded|Failed/.test(status.phase ?? "");
}

export function isReady(pod: Pod): boolean {
  return !isLeaving(pod) && holds(pod.status.conditions, "Ready");
}

export function isHopeless(pod: Pod): boolean {
  return statusesOf(pod).some(
    ({ state, restartCount }) =>
      finalReasons.includes(state?.waiting?.reason ?? "") ||
      refusedPull.test(state?.waiting?.message ?? "") ||
      (restartCount >= restartsMax && state?.running === undefined),
  );
}

/** The cluster's reason why the pod is not ready, as a clause, or null. */
export function whyNotReady(pod: Pod): string | null {
  return isReady(pod) ? null : `the pod ${pod.metadata.name} ${describeProblem(pod)}`;
}

function describeProblem(pod: Pod): string {
  const { conditions, message, phase } = pod.status;
  if (pod.metadata.deletionTimestamp !== undefined) return "is being deleted";
  if (pod.spec.nodeName === undefined) {
    const scheduling = conditions?.find(({ type }) => type === "PodScheduled");
    return `is pending: ${scheduling?.message ?? "it has not been scheduled"}`;
  }
  if (isLeaving(pod)) return `has ended (${message ?? phase})`;
  for (const { name, state = {}, lastState, restartCount } of statusesOf(pod)) {
    const { reason = "", message = reason } = state.waiting ?? {};
    if (/Image/.test(reason)) return `cannot pull its image (${reason}): ${message}`;
    const exit = state.running ? undefined : (state.terminated ?? lastState?.terminated);
    if (exit && (exit.exitCode !== 0 || state.waiting))
      return `${restartCount > 1 ? "keeps crashing" : "has crashed"}: ${describeExit(name, exit)}`;
    if (state.waiting) return `has not started its container ${name}: ${message}`;
  }
  return phase === "Running" ? "has not passed its readiness probe" : "is starting";
}

export function describeExit(container: string, { exitCode, reason, message }: Exit): string {
  const why = [reason, message].filter(Boolean).join(": ");
  return `its container ${container} exited with code ${exitCode} (${why})`;
}

/** The latest exits of the pod's containers, except those of containers that may have finished their work. */
export function restartingExits(pod: Pod): { name: string; exit: Exit }[] {
  return statusesOf(pod).flatMap(({ name, state, lastState }) => {
    const failure = state?.terminated?.exitCode ? state.terminated : undefined;
    return [lastState?.terminated, failure].flatMap((exit) => (exit ? { name, exit } : []));
  });
}

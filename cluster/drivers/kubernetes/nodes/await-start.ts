import { ClusterError, InputError } from "../../../interfaces/errors.ts";
import { probeOf } from "../../../interfaces/ready.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { defaultStartMs, durationText, raiseTimeout } from "../../../interfaces/timeouts.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { kubernetesError } from "../api/kubectl.ts";
import { holds, type Pod } from "../api/objects.ts";
import {
  containerOf,
  isHopeless,
  isLeaving,
  isReady,
  ownerOf,
  statusesOf,
  whyNotReady,
} from "../api/pod-status.ts";
import type { Run } from "../run.ts";
import { sharesHost } from "./node-pods.ts";
import type { PodLogs } from "./pod-logs.ts";

const progressEveryMs = 10_000;
const linesQuoted = 5;

export function startLimitMs({ boot }: Run): number {
  return boot.timeouts?.startMs ?? scaled(defaultStartMs.compose);
}

/**
 * Waits until every node is `running`, or until the whole namespace is `ready` and its jobs have finished. Rejects with the
 * cluster's reasons.
 */
export async function awaitStart(
  run: Run,
  logs: PodLogs,
  goal: "running" | "ready",
): Promise<void> {
  const { view, boot } = run;
  const withinMs = startLimitMs(run);
  const endMs = performance.now() + withinMs;
  const problems = (): string[] => [
    ...missingPods(run),
    ...latePods(run, goal).map(describeLate),
    ...(goal === "ready" ? openJobs(view) : []).map((name) => `the Job ${name} has not finished`),
  ];
  const hasNoHope = (): boolean =>
    latePods(run, "ready").some(isHopeless) ||
    run.pods.nodes.flatMap((node) => run.pods.podOf(node) ?? []).some(isHopeless);
  const isOver = (): boolean => {
    requireFit(run);
    return problems().length === 0 || hasNoHope();
  };
  const nextMs = (): number => Math.min(progressEveryMs, endMs - performance.now());
  while (!(await view.until(isOver, nextMs(), boot.signal)) && nextMs() > 0)
    boot.onProgress(hideSecrets(`waiting for Kubernetes: ${problems()[0]}`));
  if (problems().length === 0) return;
  const late = latePods(run, "ready");
  const lines = [
    `the pods did not start${hasNoHope() ? "" : ` within ${durationText(withinMs)}`}`,
    ...new Set([...problems(), ...late.map(describeLate)]),
    ...warningsOf(run),
    ...late
      .map((pod) => quoteLog(pod, logs))
      .filter(Boolean)
      .slice(0, 1),
    ...(hasNoHope()
      ? []
      : [`If the system needs longer to start, ${raiseTimeout("start", withinMs)}.`]),
  ];
  const message = hideSecrets(lines.join("\n  "));
  // An interrupted start would take an unhealthy node for a finding.
  if (boot.beforeStart && late.some(isHeldBack)) throw kubernetesError(message);
  throw new ClusterError("E_NODE_UNHEALTHY", message);
}

/** Whether the pod lacks a machine, its image or memory. */
function isHeldBack(pod: Pod): boolean {
  const reasons = statusesOf(pod).map(({ state, lastState }) => [
    state?.waiting?.reason,
    (state?.terminated ?? lastState?.terminated)?.reason,
  ]);
  return !pod.spec.nodeName || /Image|OOMKilled/.test(reasons.join());
}

/** Only the cluster knows the pods that an operator or a webhook produces. */
function requireFit({ pods }: Run): void {
  for (const node of pods.nodes) {
    const [pod, { place, container }] = [pods.podOf(node), pods.roleOf(node)];
    if (pod === null) continue;
    const thePod = `${place}: the pod ${pod.metadata.name}`;
    if (sharesHost(pod))
      throw new InputError(
        `${thePod} has hostNetwork or hostPID, so its faults would hit its Kubernetes node`,
      );
    const names = pod.spec.containers.map(({ name }) => name).join(", ");
    if (containerOf(pod, container) === undefined)
      throw new InputError(`${thePod} has no container ${container}. It has ${names}`);
  }
}

/** With too many pods, a fault would miss some of them, and the quorums would be wrong. */
function missingPods({ plan, pods }: Run): string[] {
  return plan.roles.flatMap((role) => {
    const surplus = pods.surplus().filter((one) => one.role === role);
    const count = role.nodes.filter((node) => pods.podOf(node)).length + surplus.length;
    if (count === role.nodes.length) return [];
    const labels = Object.entries(role.pods).map((label) => label.join("="));
    return [
      `${role.place}: expected ${role.nodes.length} pods with the labels ${labels}, got ${count}`,
    ];
  });
}

function latePods({ view, pods, boot }: Run, goal: "running" | "ready"): Pod[] {
  return view.all("pods").filter((pod) => {
    const node = pods.nodes.find((one) => pods.podOf(one) === pod);
    if (node !== undefined) {
      const { containerId, ip } = pods.of(node) ?? {};
      return (
        !containerId || !ip || (goal === "ready" && !probeOf(boot.ready, node) && !isReady(pod))
      );
    }
    if (goal === "running") return false;
    const { kind, name = "" } = ownerOf(pod) ?? {};
    return kind === "Job" ? openJobs(view).includes(name) : !isReady(pod) && !isLeaving(pod);
  });
}

/** A suspended Job never runs, and that of a CronJob is no part of the start. */
function openJobs(view: Run["view"]): string[] {
  return view.all("jobs").flatMap(({ metadata: { name, ownerReferences }, status }) => {
    const isSettled = holds(status.conditions, "Complete") || holds(status.conditions, "Suspended");
    return isSettled || ownerReferences?.some(({ kind }) => kind === "CronJob") ? [] : [name];
  });
}

function describeLate(pod: Pod): string {
  return whyNotReady(pod) ?? `the pod ${pod.metadata.name} has not finished`;
}

/** The latest warning of each kind. They explain what no status does, such as a pod that a policy rejected. */
function warningsOf({ view }: Run): string[] {
  const warnings = view.all("events").filter(({ type }) => type === "Warning");
  return [...new Map(warnings.map((event) => [event.reason, event])).values()].map(
    ({ involvedObject: { kind, name }, reason, message }) =>
      `Kubernetes reported ${reason} for ${kind} ${name}: ${message?.trim()}`,
  );
}

function quoteLog(pod: Pod, logs: PodLogs): string {
  const crashed = statusesOf(pod).find(
    ({ restartCount, state }) => restartCount > 0 || state?.terminated?.exitCode,
  );
  const text = crashed && logs.lastLines(logs.nameOf(pod, crashed.name), linesQuoted);
  return text ? `The log of ${pod.metadata.name} ends with:\n${text.replace(/^/gm, "    ")}` : "";
}

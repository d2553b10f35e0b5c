import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { addressesBehind, type Pod, serviceOf } from "./api/objects.ts";
import { isLeaving, isReady } from "./api/pod-status.ts";
import { relayName } from "./relay/relay-objects.ts";
import type { Run } from "./run.ts";

/** A probe that fails for hours must not fill the memory. */
const eventsMax = 20_000;

/**
 * Records what Kubernetes does, at the time at which the watch reports it. Returns a function that writes `kubernetes.jsonl`
 * into a run's folder.
 */
export function recordTimeline({ view, pods, now }: Run): (folder: string) => Promise<void> {
  const records: object[] = [];
  const latest = new Map<string, string>();
  const recordChange = (target: string, record: object): void => {
    if (latest.get(target) !== JSON.stringify(record)) records.push({ time: now(), ...record });
    latest.set(target, JSON.stringify(record));
  };
  view.on("pods", (pod, isDeleted) => {
    const { name, uid } = pod.metadata;
    const [node, machine] = [pods.nodeOf(uid), pod.spec.nodeName];
    const state = isDeleted ? "deleted" : stateOf(pod);
    if (node !== undefined)
      recordChange(uid, { kind: "pod", node, pod: name, uid, machine, state });
  });
  view.on("endpointslices", (changed) => {
    const service = serviceOf(changed);
    if (service === undefined || service === relayName) return;
    const addresses = addressesBehind(service, view.all("endpointslices"));
    const nameOf = (address: string): string => {
      const { metadata } =
        view.all("pods").findLast(({ status }) => status.podIP === address) ?? {};
      return pods.nodeOf(metadata?.uid ?? "") ?? metadata?.name ?? address;
    };
    recordChange(service, {
      kind: "service",
      service,
      nodes: [...new Set(addresses.map(nameOf))].sort(),
    });
  });
  let events = 0;
  view.on(
    "events",
    ({ involvedObject: { kind, name, uid = "" }, type, reason, message }, isDeleted) => {
      if (isDeleted || name === relayName || ++events > eventsMax) return;
      const [node, object] = [pods.nodeOf(uid), `${kind}/${name}`];
      records.push({ time: now(), kind: "event", node, object, type, reason, message });
    },
  );
  return (folder) => {
    const hide = (key: string, value: unknown) =>
      key === "message" && typeof value === "string" ? hideSecrets(value) : value;
    const lines = records.map((record) => `${JSON.stringify(record, hide)}\n`);
    // A full disk must not hide the run's findings.
    return writeFile(join(folder, "kubernetes.jsonl"), lines.join("")).catch(() => {});
  };
}

function stateOf(pod: Pod): string {
  if (isLeaving(pod)) return "terminating";
  if (isReady(pod)) return "ready";
  return pod.status.phase === "Pending" ? "pending" : "unready";
}

import type { Run } from "../run.ts";

/** The ids of the containers that the kubelet stops from now on, because a liveness or startup probe failed. */
export function watchProbeKills({ pods, view }: Run): ReadonlySet<string | undefined> {
  const ids = new Set<string>();
  view.on("events", (event, isDeleted) => {
    const node = pods.nodes.find(
      (one) => pods.podOf(one)?.metadata.uid === event.involvedObject.uid,
    );
    if (isDeleted || event.reason !== "Killing" || node === undefined) return;
    const { name, containerID, state } = pods.statusOf(node) ?? {};
    const failed = /^Container (\S+) failed (?:liveness|startup) probe/.exec(event.message ?? "");
    // An event may arrive after the next container has started. Both times come from the kubelet.
    const isStale =
      Date.parse(event.lastTimestamp ?? "") <= Date.parse(state?.running?.startedAt ?? "");
    if (containerID && failed?.[1] === name && !isStale) ids.add(containerID);
  });
  return ids;
}

import { isDeepStrictEqual } from "node:util";
import { hasLabels, type PodRole, roleWith } from "../../../interfaces/kubernetes.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { memberOf } from "../../real-control.ts";
import type { ContainerStatus, Pod } from "../api/objects.ts";
import { containerOf, isLeaving, ownerOf } from "../api/pod-status.ts";
import type { NamespaceView } from "../namespace-view.ts";
import type { Placement, Placements } from "../placements.ts";

type Slot = {
  readonly node: NodeName;
  readonly role: PodRole;
  pod: Pod | null;
  /** The name of its latest pod. */
  name: string | null;
  placement: Placement | null;
};

/** Decides which pod is which node. A replacement takes over a node as soon as the node's pod is being deleted. */
export class NodePods implements Placements {
  readonly nodes: readonly NodeName[];
  readonly #slots: ReadonlyMap<NodeName, Slot>;
  readonly #view: Pick<NamespaceView, "all" | "on">;
  readonly #nodeByUid = new Map<string, NodeName>();
  /** The UIDs of the pods that have the labels of a leader, in the order in which they received them. */
  readonly #labelled = new Set<string>();
  readonly #listeners: ((node: NodeName) => void)[] = [];

  constructor(roles: readonly PodRole[], view: Pick<NamespaceView, "all" | "on">) {
    const empty = { pod: null, name: null, placement: null };
    this.#slots = new Map(
      roles.flatMap((role) => role.nodes.map((node) => [node, { node, role, ...empty }] as const)),
    );
    this.nodes = [...this.#slots.keys()];
    this.#view = view;
    view.on("pods", () => this.#update());
  }

  of(node: NodeName): Placement | null {
    return memberOf(this.#slots, node).placement;
  }

  onChange(listener: (node: NodeName) => void): void {
    this.#listeners.push(listener);
  }

  podOf(node: NodeName): Pod | null {
    return memberOf(this.#slots, node).pod;
  }

  roleOf(node: NodeName): PodRole {
    return memberOf(this.#slots, node).role;
  }

  /** The status of the role's container. */
  statusOf(node: NodeName): ContainerStatus | undefined {
    const { pod, role } = memberOf(this.#slots, node);
    const name = pod && containerOf(pod, role.container)?.name;
    return pod?.status.containerStatuses?.find((status) => status.name === name);
  }

  /** Also for a pod that has been replaced. */
  nodeOf(uid: string): NodeName | undefined {
    return this.#nodeByUid.get(uid);
  }

  /** A leader that is cut off cannot remove its labels, so only the newest count. */
  hasLeaderLabels(node: NodeName): boolean {
    const { nodes } = this.roleOf(node);
    const leaders = [...this.#labelled].map((uid) => this.nodeOf(uid) ?? "");
    return leaders.findLast((leader) => nodes.includes(leader)) === node;
  }

  /** The pods that have the labels of a role, but are no node. */
  surplus(): { readonly pod: Pod; readonly role: PodRole }[] {
    const roles = this.nodes.map((node) => this.roleOf(node));
    return this.#view.all("pods").flatMap((pod) => {
      // A chart gives its jobs the labels of its servers.
      if (this.#nodeByUid.has(pod.metadata.uid) || isLeaving(pod) || ownerOf(pod)?.kind === "Job")
        return [];
      const role = roleWith(pod.metadata.labels, roles);
      return role === undefined ? [] : [{ pod, role }];
    });
  }

  #update(): void {
    const byUid = new Map(this.#view.all("pods").map((pod) => [pod.metadata.uid, pod]));
    const slots = [...this.#slots.values()];
    for (const slot of slots) slot.pod = byUid.get(slot.pod?.metadata.uid ?? "") ?? null;
    for (const { pod, role } of this.surplus()) {
      const slot = slotFor(
        pod,
        slots.filter((one) => one.role === role),
      );
      if (slot === undefined) continue;
      [slot.pod, slot.name] = [pod, pod.metadata.name];
      this.#nodeByUid.set(pod.metadata.uid, slot.node);
    }
    const labelled = slots.flatMap(({ pod, role: { leaderLabels } }) =>
      pod && leaderLabels && hasLabels(pod.metadata.labels, leaderLabels) ? [pod.metadata.uid] : [],
    );
    for (const uid of this.#labelled) if (!labelled.includes(uid)) this.#labelled.delete(uid);
    for (const uid of labelled) this.#labelled.add(uid);
    for (const slot of slots) {
      const placement = placementOf(slot.pod, this.statusOf(slot.node));
      if (isDeepStrictEqual(placement, slot.placement)) continue;
      slot.placement = placement;
      for (const listener of this.#listeners) listener(slot.node);
    }
  }
}

/** The pods of a StatefulSet keep their names, and become nodes in the order of their ordinals. */
function slotFor({ metadata: { name } }: Pod, slots: readonly Slot[]): Slot | undefined {
  const free = slots.filter(({ pod }) => pod === null || isLeaving(pod));
  const byOrdinal = slots[Number(/-(\d{1,2})$/.exec(name)?.[1])];
  return (
    free.find((slot) => slot.name === name) ??
    (byOrdinal?.name === null ? byOrdinal : free.find((slot) => slot.name === null)) ??
    free[0]
  );
}

/** A fault on such a pod would hit its Kubernetes node. */
export function sharesHost({ spec }: Pod): boolean {
  return spec.hostNetwork === true || spec.hostPID === true;
}

function placementOf(pod: Pod | null, status: ContainerStatus | undefined): Placement | null {
  if (pod?.spec.nodeName === undefined || sharesHost(pod)) return null;
  return {
    pod: pod.metadata.name,
    uid: pod.metadata.uid,
    machine: pod.spec.nodeName,
    // The status of a stopped pod keeps an address that may already belong to another pod.
    ip: isLeaving(pod) && !status?.state?.running ? null : (pod.status.podIP ?? null),
    containerId: (status?.state?.running && status.containerID?.replace(/^.*:\/\//, "")) || null,
  };
}

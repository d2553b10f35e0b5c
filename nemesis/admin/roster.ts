import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { quorumSize, type Topology } from "../../cluster/interfaces/topology.ts";
import { linksIn } from "../effect.ts";
import type { ElectorateView, FaultContext, Instance } from "../fault.ts";

/** Tracks which nodes are in a cluster whose members change through `join` and `leave` commands. */
export class Roster {
  /** Including the spares. */
  readonly nodes: readonly NodeName[];
  /** A node is outside from just before its `leave` until it has joined and is ready. */
  readonly outside: Set<NodeName>;
  /** Whether a node is joining or leaving. */
  isMoving = false;
  /** Whether the outcome of a removal is unknown. Its node stays inside meanwhile. */
  isInDoubt = false;
  readonly #declared: Topology;
  readonly #listeners: (() => void)[] = [];

  constructor(members: readonly NodeName[], declared: Topology) {
    this.outside = new Set(declared.spares);
    this.nodes = [...new Set([...members, ...this.outside])];
    this.#declared = declared;
  }

  /** Whether the members, and so the quorum, are unknown. */
  get isChanging(): boolean {
    return this.isMoving || this.isInDoubt;
  }

  /** How many members this node's role must keep. */
  leastLike(node: NodeName): number {
    const peers = this.peersOf(node);
    const group = this.#declared.groups.find(({ nodes }) =>
      nodes.some((one) => peers.includes(one)),
    );
    // Even with `needs: 0`, one member must remain to run the commands.
    return group ? Math.max(1, quorumSize(group)) : peers.length;
  }

  /** The nodes of this node's role, including the spares. */
  peersOf(node: NodeName): readonly NodeName[] {
    const roles = Object.values(this.#declared.roles ?? {});
    return roles.find((nodes) => nodes.includes(node)) ?? this.nodes;
  }

  /** The current members of the roles of these nodes. */
  membersLike(nodes: readonly NodeName[]): NodeName[] {
    const peers = new Set(nodes.flatMap((node) => this.peersOf(node)));
    return [...peers].filter((node) => !this.outside.has(node));
  }

  /** The declared topology with the current members in its groups. */
  topology(): Topology {
    const { groups } = this.#declared;
    const current = groups.map((group) => ({ ...group, nodes: this.membersLike(group.nodes) }));
    return { ...this.#declared, groups: current };
  }

  /** A silent node stays in its shard, but one that has left must not count as a replica or be selected. */
  electorates(reported: readonly ElectorateView[]): ElectorateView[] {
    const isInside = (node: NodeName): boolean => !this.outside.has(node);
    return reported.map((one) => ({ ...one, nodes: one.nodes.filter(isInside) }));
  }

  /** The targets that another fault can no longer act on. The links of a node outside the cluster still exist. */
  outsideOf({ targets, effect }: Instance): NodeName[] {
    if (effect.joined !== undefined || linksIn(effect) !== null) return [];
    return targets.filter((node) => this.outside.has(node));
  }

  /** A script chooses its targets in advance. Stopping a node that has left since then does no harm, if other targets remain. */
  whyOutside(instance: Instance): string | undefined {
    const outside = this.outsideOf(instance);
    const isSkipped = outside.length >= (instance.effect.down?.length || 1);
    return isSkipped ? `${outside.join(", ")} not in the cluster` : undefined;
  }

  /** The nodes that serve clients instead of `entry`. Undefined if there is no difference, or no node would be left. */
  serving(entry: readonly NodeName[]): NodeName[] | undefined {
    const nodes = this.membersLike(entry);
    return nodes.length === 0 || String(nodes) === String(entry) ? undefined : nodes;
  }

  /** A node outside the cluster may call itself a leader, so it counts as stopped. */
  ofMembers(status: FaultContext["status"]): FaultContext["status"] {
    return (node, done, limitMs) =>
      this.outside.has(node) ? done({ kind: "refused" }) : status(node, done, limitMs);
  }

  set(node: NodeName, state: "inside" | "outside" | "changing"): void {
    this.outside[state === "inside" ? "delete" : "add"](node);
    this.isMoving = state === "changing";
    for (const listener of this.#listeners) listener();
  }

  doubt(isInDoubt: boolean): void {
    this.isInDoubt = isInDoubt;
    for (const listener of this.#listeners) listener();
  }

  onServingChange(entry: readonly NodeName[], listener: () => void): void {
    let last = this.serving(entry);
    this.onChange(() => {
      if (String(this.serving(entry)) !== String(last)) listener();
      last = this.serving(entry);
    });
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }
}

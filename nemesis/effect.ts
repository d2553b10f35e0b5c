import { mapValues } from "../cluster/interfaces/callbacks.ts";
import type { ClockSetting, Link } from "../cluster/interfaces/control.ts";
import type { NodeName } from "../cluster/interfaces/node-env.ts";

/**
 * The effect of one fault instance on the cluster. Each key is a mark that lists the affected nodes or links. Quorums, the
 * limits of what Raft survives and the choice of later targets are computed from effects. Histories and `schedule.yaml` store
 * effects in this form.
 */
export type Effect = {
  /** Nodes that are stopped, or may stop at any moment. */
  readonly down?: readonly NodeName[];
  readonly paused?: readonly NodeName[];
  /** Links that deliver nothing: messages are dropped, or held until the heal. */
  readonly cut?: readonly Link[];
  readonly skewed?: readonly { readonly node: NodeName; readonly setting: ClockSetting }[];
  /** Links that delay and reorder messages. */
  readonly slow?: readonly Link[];
  /** Links that lose and duplicate messages. */
  readonly lossy?: readonly Link[];
  /** Links whose connections are reset repeatedly. */
  readonly reset?: readonly Link[];
  /** Links that deliver old messages again. */
  readonly late?: readonly Link[];
  /** Nodes that receive some client requests late. */
  readonly lateRequests?: readonly NodeName[];
  /** Nodes with a disk fault. */
  readonly disks?: readonly NodeName[];
  /** Nodes whose disk blocks all writes. They cannot be stopped or paused until the heal. */
  readonly stalled?: readonly NodeName[];
  /** Nodes that get only a share of a CPU core. */
  readonly throttled?: readonly NodeName[];
  /** Nodes under a memory limit. They are also `down`, because they may exit. */
  readonly memoryLimited?: readonly NodeName[];
  /** Nodes that are restarted into another version, one at a time. */
  readonly upgraded?: readonly NodeName[];
  /** Nodes that are not voters until the heal. Their data and votes do not count. */
  readonly away?: readonly NodeName[];
  /** The node that is to become the leader. No node stops. */
  readonly leads?: readonly NodeName[];
  /** Nodes that run an admin command from the system file. No node stops. */
  readonly ordered?: readonly NodeName[];
  /** Nodes that lost durable data and therefore never restart in this run. */
  readonly retired?: readonly NodeName[];
  /** Nodes that lost durable data but restart anyway. */
  readonly forgets?: readonly NodeName[];
  /** Nodes whose files on a real disk were damaged. They are started again, but may stay down for the rest of the run. */
  readonly damaged?: readonly NodeName[];
};

export type Mark = keyof Effect;

/** An entry under a mark: a node, a link, or a node with its clock skew. */
type Bearer<M extends Mark> = NonNullable<Effect[M]>[number];

/** The entries under `mark` in all of the effects, in order and including duplicates. */
export function marked<M extends Mark>(effects: readonly Effect[], mark: M): Bearer<M>[] {
  const bearers: Bearer<M>[] = [];
  for (const effect of effects) {
    const some = effect[mark] as readonly Bearer<M>[] | undefined;
    if (some !== undefined) bearers.push(...some);
  }
  return bearers;
}

/** The effect without these nodes and their links. Every mark is kept, even if its list becomes empty. */
export function withoutNodes(effect: Effect, nodes: ReadonlySet<NodeName>): Effect {
  const isLeft = (bearer: Bearer<Mark>): boolean => {
    if (typeof bearer === "string") return !nodes.has(bearer);
    if ("node" in bearer) return !nodes.has(bearer.node);
    return !nodes.has(bearer.from) && !nodes.has(bearer.to);
  };
  return mapValues<readonly Bearer<Mark>[], unknown>(effect, (bearers) => bearers.filter(isLeft));
}

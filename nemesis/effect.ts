import type { ClockSetting, Link } from "../cluster/interfaces/control.ts";
import type { NodeName } from "../cluster/interfaces/node-env.ts";
import { mapValues } from "../cluster/interfaces/utilities/callbacks.ts";

/**
 * The effect of one fault instance on the cluster. Each key is a mark that lists the affected nodes or links. Quorums, the
 * limits of what Raft survives and the choice of later targets are computed from effects. Histories and `schedule.yaml` store
 * effects in this form.
 */
export type Effect = { readonly [M in Mark]?: readonly Bearer<M>[] };

/** What each mark lists. A new fault uses `impaired` or `degraded`, unless other code must treat its effect specially. */
export const marks = {
  /** Nodes that may be too disturbed to work. The cluster owes no service until the heal. */
  impaired: "nodes",
  /** The same for links. */
  degraded: "links",
  /** The targets of a fault with `outage: allowed`. The cluster owes no service until the heal. */
  excused: "nodes",
  /** Nodes that are stopped, or may stop at any moment. */
  down: "nodes",
  paused: "nodes",
  /** Links that deliver nothing: messages are dropped, or held until the heal. */
  cut: "links",
  skewed: "clocks",
  /** Links that delay and reorder messages. */
  slow: "links",
  /** Links that lose and duplicate messages. */
  lossy: "links",
  /** Links whose connections are reset repeatedly. */
  reset: "links",
  /** Links that deliver old messages again. */
  late: "links",
  /** Nodes that receive some client requests late. */
  lateRequests: "nodes",
  /** Nodes with a disk fault. */
  disks: "nodes",
  /** Nodes whose disk blocks all writes. They cannot be stopped or paused until the heal. */
  stalled: "nodes",
  /** Nodes that get only a share of a CPU core. */
  throttled: "nodes",
  /** Nodes under a memory limit. They are also `down`, because they may exit. */
  memoryLimited: "nodes",
  /** Nodes that are restarted into another version, one at a time. */
  upgraded: "nodes",
  /** Nodes that are not voters until the heal. Their data and votes do not count. */
  away: "nodes",
  /** Spares that are members until the heal. Every change by `join` and `leave` commands has this mark, even if it is empty. */
  joined: "nodes",
  /** The node that is to become the leader. No node stops. */
  leads: "nodes",
  /** Nodes that run an admin command from the system file. No node stops. */
  ordered: "nodes",
  /** Nodes that lost durable data and therefore never restart in this run. */
  retired: "nodes",
  /** Nodes that lost durable data but restart anyway. */
  forgets: "nodes",
  /** Nodes whose files on a real disk were damaged. They are started again, but may stay down for the rest of the run. */
  damaged: "nodes",
} as const;

export type Mark = keyof typeof marks;
export type LinkMark = { [M in Mark]: Bearer<M> extends Link ? M : never }[Mark];

/** An entry under a mark: a node, a link, or a node with its clock skew. */
type Bearer<M extends Mark> = {
  nodes: NodeName;
  links: Link;
  clocks: { readonly node: NodeName; readonly setting: ClockSetting };
}[(typeof marks)[M]];

/** The entries under `mark` in all of the effects, in order and including duplicates. */
export function marked<M extends Mark>(effects: readonly Effect[], mark: M): Bearer<M>[] {
  const bearers: Bearer<M>[] = [];
  for (const effect of effects) {
    const some = effect[mark] as readonly Bearer<M>[] | undefined;
    if (some !== undefined) bearers.push(...some);
  }
  return bearers;
}

/** A leader that still sends its heartbeats is not replaced, so one such node or link can stop the whole cluster. */
export function suspendsService({ impaired, degraded, throttled, excused }: Effect): boolean {
  return (impaired ?? degraded ?? throttled ?? excused) !== undefined;
}

/** Whether the fault changes no node and no link, so that only client traffic shows it. */
export function hitsOnlyClients(effect: Effect): boolean {
  return Object.keys(effect).every((mark) => mark === "excused");
}

/** The links under any mark. Null if the effect has no mark for links. */
export function linksIn(effect: Effect): Link[] | null {
  const used = Object.keys(effect).filter((mark) => marks[mark as Mark] === "links");
  return used.length === 0 ? null : used.flatMap((mark) => effect[mark as LinkMark] ?? []);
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

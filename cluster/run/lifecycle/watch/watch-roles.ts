import { electorateName, type RoleReport } from "porcupine-ts/internal";
import type { Clock, NodeName, Timer } from "../../../interfaces/node-env.ts";
import type { NodeStatus, StatusProbe } from "../../../interfaces/system.ts";

// Here, a node's role is `leader` or `follower`, and not a role of a system file. It has one in each of its electorates, which
// are the sets of nodes with one leader: a shard, a group with its own `leader` request, or the rest of the cluster.

/** One lost status request does not mean that a node is gone. */
const missesMax = 2;
/** A system that reports no role in this many responses has no way to do so. */
const rolelessMax = 20;

/** The node's role in each of its electorates. Null if the status says nothing about them. */
export function rolesIn(
  node: NodeName,
  { role, term, group, shards }: NodeStatus,
): RoleReport[] | null {
  if (shards !== undefined) {
    return Object.entries(shards).map(([shard, { leader, ...rest }]) => ({
      node,
      role: leader ? "leader" : "follower",
      ...rest,
      shard,
    }));
  }
  if (role === undefined) return null;
  const known = { ...(term !== undefined && { term }), ...(group !== undefined && { group }) };
  return [{ node, role: role === "leader" || role === "single" ? "leader" : "follower", ...known }];
}

/** Asks each node for its role at intervals, and reports every change. */
export function watchRoles(options: {
  readonly nodes: readonly NodeName[];
  readonly clock: Clock;
  /** Default: twice a second. */
  readonly everyMs?: number;
  readonly status: (node: NodeName, done: (probe: StatusProbe) => void) => void;
  /** While this is true, no request is sent. */
  readonly isPaused: () => boolean;
  readonly onChange: (report: RoleReport) => void;
  /** Gets the outcome of every request, and the time at which it was sent. A node has one request in flight at a time. */
  readonly onProbe?: (node: NodeName, roles: readonly RoleReport[], sentNs: number) => void;
}): { stop(): void } {
  const { nodes, clock, status, onChange, everyMs = 500 } = options;
  const reported = new Map<NodeName, Map<string, RoleReport>>();
  const timers = new Map<NodeName, Timer>();
  let roleless = 0;
  let isStopped = false;

  /** `missing` is the node's role in those of its electorates that `roles` omits. */
  function report(node: NodeName, roles: readonly RoleReport[], missing: "none" | "unknown"): void {
    const before = reported.get(node);
    const now = new Map<string, RoleReport>();
    for (const [name, { term: _, ...last }] of before ?? [])
      if (last.role !== "none") now.set(name, { ...last, role: missing });
    for (const next of roles) now.set(electorateName(next), next);
    if (now.size > 0) reported.set(node, now);
    for (const [name, next] of now) {
      const last = before?.get(name);
      if (next.role !== last?.role || next.term !== last.term) onChange(next);
    }
  }

  function poll(node: NodeName, misses: number): void {
    const again = (next: number): void => {
      const timer = clock.setTimer(everyMs, () => poll(node, next));
      timers.set(node, timer);
    };
    if (options.isPaused()) {
      again(misses);
      return;
    }
    const sentNs = clock.now();
    status(node, (probe) => {
      if (isStopped) return;
      const roles = probe.kind === "answers" ? rolesIn(node, probe.status) : null;
      if (roles !== null) report(node, roles, "none");
      else if (probe.kind === "refused" || misses + 1 >= missesMax) report(node, [], "unknown");
      options.onProbe?.(node, roles ?? [], sentNs);
      if (probe.kind === "answers" && roles === null) roleless += 1;
      if (reported.size === 0 && roleless >= rolelessMax * nodes.length) return;
      again(roles === null ? misses + 1 : 0);
    });
  }

  for (const node of nodes) poll(node, 0);
  return {
    stop() {
      isStopped = true;
      for (const timer of timers.values()) timer.cancel();
    },
  };
}

import type { RoleReport } from "../../../nemesis/verdict/leadership.ts";
import type { Clock, NodeName, Timer } from "../../interfaces/node-env.ts";
import type { StatusProbe } from "../../interfaces/subject.ts";

/** One lost status request does not mean that a node is gone. */
const missesMax = 2;
/** A system that reports no role in this many responses has no way to do so. */
const rolelessMax = 20;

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
}): { stop(): void } {
  const { nodes, clock, status, onChange, everyMs = 500 } = options;
  const reported = new Map<NodeName, RoleReport>();
  const timers = new Map<NodeName, Timer>();
  let roleless = 0;
  let isStopped = false;

  function report(next: RoleReport): void {
    const last = reported.get(next.node);
    if (next.role === (last?.role ?? "unknown") && next.term === last?.term) return;
    reported.set(next.node, next);
    onChange(next);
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
    status(node, (probe) => {
      if (isStopped) return;
      const { role, term } = probe.kind === "answers" ? probe.status : {};
      if (role !== undefined) {
        const leads = role === "leader" || role === "single";
        report({ node, role: leads ? "leader" : "follower", ...(term !== undefined && { term }) });
      } else if (probe.kind === "refused" || misses + 1 >= missesMax)
        report({ node, role: "unknown" });
      if (probe.kind === "answers" && role === undefined) roleless += 1;
      if (reported.size === 0 && roleless >= rolelessMax * nodes.length) return;
      again(role === undefined ? misses + 1 : 0);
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

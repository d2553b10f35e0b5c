import { fieldsOf, isRecord } from "../schema/shapes.ts";

/** A role that a node reported through the status request of a system file. It holds until the node's next report. */
export type ReportedRole = {
  /** Nanoseconds since the run began. Roles are sampled, so the change itself happened somewhat earlier. */
  readonly at: number;
  /** `leader`, `follower`, or `unknown` if the node stopped responding. */
  readonly role: string;
  readonly term: number | null;
};

/** By node, in time order. Several nodes may claim to be the leader at the same time. */
export type ReportedRoles = ReadonlyMap<string, readonly ReportedRole[]>;

/** Collects the `role` lines of a history. Other lines and malformed ones are ignored. */
export function reportedRoles(lines: Iterable<unknown>): ReportedRoles {
  const byNode = new Map<string, ReportedRole[]>();
  for (const line of lines) {
    if (!isRecord(line) || line["process"] !== "nemesis" || line["f"] !== "role") continue;
    const { time, value } = line;
    const { node, role, term } = fieldsOf(value);
    if (typeof time !== "number" || typeof node !== "string" || typeof role !== "string") continue;
    const roles = byNode.get(node) ?? [];
    roles.push({ at: Math.max(0, time), role, term: typeof term === "number" ? term : null });
    byNode.set(node, roles);
  }
  return byNode;
}

/** `n1 and n3 both claimed to be the leader`, or what `node` had last reported by `at`; empty if that is unknown. */
export function reportedRoleClause(
  roles: ReportedRoles | undefined,
  node: string | null,
  at: number,
): string {
  if (roles === undefined || node === null) return "";
  const latest = (name: string) => roles.get(name)?.findLast((one) => one.at <= at);
  const own = latest(node);
  if (own === undefined || own.role === "unknown") return "";
  const rival = [...roles.keys()].find((name) => name !== node && latest(name)?.role === "leader");
  if (own.role === "leader" && rival !== undefined)
    return `${node} and ${rival} both claimed to be the leader`;
  return `${node} had last reported the role ${own.role}${own.term === null ? "" : ` (term ${own.term})`}`;
}

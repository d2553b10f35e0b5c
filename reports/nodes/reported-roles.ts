import { electorateName } from "porcupine-ts/internal";
import type { PairedOperation } from "../operations/operation.ts";
import type { NodeReport } from "../result.ts";
import { fieldsOf, isRecord } from "../schema/shapes.ts";
import { compareNodes } from "./node-order.ts";

/** A role that a node reported through the status request of a system file. It holds until the node's next report for that electorate. */
export type ReportedRole = {
  /** Nanoseconds since the run began. Roles are sampled, so the change itself happened somewhat earlier. */
  readonly at: number;
  /** `leader`, `follower`, `unknown` if the node stopped responding, or `none` if it left the shard. */
  readonly role: string;
  readonly term: number | null;
  /** The group of nodes with its own leader that the report is about, such as `shard a`. Absent for the cluster as a whole. */
  readonly electorate?: string;
  readonly shard?: string;
};

/** By node, in time order. Several nodes may claim to be the leader at the same time. */
export type ReportedRoles = ReadonlyMap<string, readonly ReportedRole[]>;

/** Collects the `role` lines of a history. Other lines and malformed ones are ignored. */
export function reportedRoles(lines: Iterable<unknown>): ReportedRoles {
  const byNode = new Map<string, ReportedRole[]>();
  for (const line of lines) {
    if (!isRecord(line) || line["process"] !== "nemesis" || line["f"] !== "role") continue;
    const { time, value } = line;
    const { node, role, term, shard, group } = fieldsOf(value);
    if (typeof time !== "number" || typeof node !== "string" || typeof role !== "string") continue;
    const roles = byNode.get(node) ?? [];
    const inShard = typeof shard === "string" && { shard };
    const electorate = electorateName({ ...inShard, ...(typeof group === "string" && { group }) });
    roles.push({
      at: Math.max(0, time),
      role,
      term: typeof term === "number" ? term : null,
      ...(electorate !== "" && { electorate, ...inShard }),
    });
    byNode.set(node, roles);
  }
  return byNode;
}

/** Whether shards or roles have their own leaders. */
export function hasElectorates(roles: ReportedRoles = new Map()): boolean {
  return [...roles.values()].some((own) => own.some(({ electorate }) => electorate !== undefined));
}

/** What a node had last reported about an electorate by `at`. */
export function reportAt(
  roles: ReportedRoles,
  { node, electorate }: { readonly node: string; readonly electorate: string | undefined },
  at: number,
): ReportedRole | undefined {
  return roles.get(node)?.findLast((one) => one.at <= at && one.electorate === electorate);
}

/** What each node had last reported by `at`, about this shard or else about the cluster. */
export function reportsAt(roles: ReportedRoles, at: number, shard?: string): NodeReport[] {
  return [...roles.keys()].sort(compareNodes).flatMap((node) => {
    const last = roles.get(node)?.findLast((one) => one.at <= at && one.shard === shard);
    return last === undefined || last.role === "none"
      ? []
      : { node, role: last.role, term: last.term };
  });
}

/** `n1 and n3 both claimed to be the leader` of the operation's electorate, or what its node had last reported; empty if that is unknown. */
export function reportedRoleClause(
  roles: ReportedRoles | undefined,
  { node, shard, call }: PairedOperation,
): string {
  if (roles === undefined || node === null) return "";
  const electorate = roles.get(node)?.find((one) => one.shard === shard)?.electorate;
  const latest = (name: string) => reportAt(roles, { node: name, electorate }, call);
  const own = latest(node);
  if (own === undefined || own.role === "unknown" || own.role === "none") return "";
  const rival = [...roles.keys()].find((name) => name !== node && latest(name)?.role === "leader");
  if (own.role === "leader" && rival !== undefined)
    return `${node} and ${rival} both claimed to be the leader`;
  return `${node} had last reported the role ${own.role}${own.term === null ? "" : ` (term ${own.term})`}`;
}

import { groupBy } from "../group-by.ts";
import type { LongestOutage, NodeReport } from "../result.ts";
import { firstFew, formatMoment } from "./describe.ts";

// Words the periods in which a system served no writes or no reads. Service is "owed" while the system is required to serve
// requests, by default while a majority of its nodes is up and connected.

export function describeOutage(outage: LongestOutage): string {
  const { of, shard, fromNs, toNs, askedNs = toNs - fromNs, fault, unended } = outage;
  const what = shard === undefined ? of : `${of} in shard ${shard}`;
  const length = `${unended ? "at least " : ""}${formatMoment(askedNs, 1)}`;
  const cause = fault === "liveness" ? "while the liveness check kept some nodes out" : fault;
  return `no ${what} for ${length} (from ${formatMoment(fromNs, 1)}, ${cause ?? "while no fault was active"})`;
}

/** `n1, n2 reported follower in term 4, and n3 did not respond`. Empty without reports. */
export function describeReports(reports: readonly NodeReport[]): string {
  const saidBy = ({ role, term }: NodeReport): string =>
    role === "unknown"
      ? "did not respond"
      : `reported ${role}${term === null ? "" : ` in term ${term}`}`;
  return groupBy(reports, saidBy)
    .map((same) => `${firstFew(same.map(({ node }) => node))} ${saidBy(same[0])}`)
    .join(", and ");
}

/** An outage that is over the limit, with what to change. */
export function describeLateOutage(late: LongestOutage): string {
  const { owedMs = 0, limitMs = 0 } = late.overLimit ?? {};
  const owed = `it had to be available for ${formatMoment(owedMs * 1e6, 1)} of that time`;
  const needs = late.fault === undefined ? "" : "If the system needs more nodes, set `needs`. ";
  const said = late.roles?.length ? `Meanwhile, ${describeReports(late.roles)}. ` : "";
  const limit = `The limit is ${formatMoment(limitMs * 1e6, 1)}: \`timeouts.recovery\`, or \`within\` of the \`recovery\` check`;
  return `the system served ${describeOutage(late)}, although ${owed}. ${said}${needs}${limit}. If that limit is right, the outage is a defect of the system`;
}

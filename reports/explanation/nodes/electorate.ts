import { electorateName } from "porcupine-ts/internal";
import { type FaultBand, nodesHit } from "../../nodes/fault-bands.ts";
import { traitsOf } from "../../nodes/fault-traits.ts";
import { hasElectorates, reportAt } from "../../nodes/reported-roles.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { formatKey, formatMoment } from "../../wording/describe.ts";
import { type AnomalyAnalysis, endOf } from "../anomaly-analysis.ts";
import type { RunFacts } from "../run-facts.ts";
import { faultNear, type NearFault } from "./nearest-fault.ts";

// With several leaders, only the faults and failovers of an anomaly's own shard can explain it. An electorate is a group of nodes
// with its own leader, such as a shard. `claimants` are nodes that all claimed to lead and named no shard.

/** The operation that cannot be ordered (the culprit) and the one that contradicts it (the rival), by their end times. */
function pairOf({ class: kind, culprit, rival }: AnomalyAnalysis): PairedOperation[] {
  // The operations around a stall are arbitrary.
  const pair = kind === "stuck" ? [] : [rival, culprit].filter((one) => one !== null);
  return pair.sort((a, b) => endOf(a) - endOf(b));
}

/** The shards of the contradicting operations, in time order. There are two if the key moved. */
export function shardsOf(finding: AnomalyAnalysis): string[] {
  return [...new Set(pairOf(finding).flatMap(({ shard }) => shard ?? []))];
}

function hasSeveralLeaders({ reportedRoles, exercised }: RunFacts): boolean {
  return exercised?.claimants !== undefined || hasElectorates(reportedRoles);
}

/** Leaves out the faults that hit only nodes of other shards. Nodes without a shard may serve all shards. */
export function bandsFor(finding: AnomalyAnalysis, facts: RunFacts): readonly FaultBand[] {
  const { reportedRoles: reports, bands } = facts;
  if (reports === undefined || !hasSeveralLeaders(facts)) return bands;
  const names = shardsOf(finding).map((shard) => electorateName({ shard }));
  const isMember = (node: string, at: number): boolean =>
    names.some(
      (electorate) => (reportAt(reports, { node, electorate }, at)?.role ?? "none") !== "none",
    );
  // The leader of a fault may be that of any electorate.
  return bands.flatMap(({ leader: _, ...band }) => {
    const members = [...reports.keys()].filter(
      (node) => isMember(node, band.from) || isMember(node, band.to),
    );
    const matters = (node: string): boolean =>
      members.includes(node) || !reports.get(node)?.some(({ shard }) => shard !== undefined);
    // Any node may have received the command that moved the key.
    const mayMoveKey = names.length > 1 && traitsOf(band.kind).runsCommand;
    const isCut = band.touched.some(({ node, state }) => state === "cut" && members.includes(node));
    return members.length === 0 || mayMoveKey || isCut || nodesHit(band).some(matters) ? band : [];
  });
}

/** The first failover that can separate the two operations, and the fault on its old leader. */
export function failoverOf(
  finding: AnomalyAnalysis,
  facts: RunFacts,
): { readonly clause: string; readonly fault: NearFault | null } | null {
  const [earlier, later] = pairOf(finding);
  if (earlier === undefined || later === undefined) return null;
  if (!hasSeveralLeaders(facts) && earlier.gateway === undefined) return null;
  const { failovers = [], claimants } = facts.exercised ?? {};
  for (const failover of failovers) {
    const { from, to, at, shard } = failover;
    const isOwn =
      shard === undefined
        ? [earlier.node, later.node].includes(from) || (earlier.node === null && !claimants)
        : shardsOf(finding).includes(shard);
    if (!isOwn) continue;
    const near = faultNear([from], at, at, facts.bands);
    const fault = near?.effect == null ? null : near;
    // An isolated leader may acknowledge writes until the heal, and its successor may serve reads before its first write.
    const span = fault?.band ?? { from: at, to: at };
    if (Math.max(at, span.to) < earlier.call || span.from > endOf(later)) continue;
    const name = electorateName(failover);
    const where = name === "" ? "" : ` in ${formatKey(name)}`;
    return { clause: `${to} took over from ${from}${where} by ${formatMoment(at, 1)}`, fault };
  }
  return null;
}

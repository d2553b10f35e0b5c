import { groupBy } from "../group-by.ts";
import { type FaultBand, faultBands, nodesHit } from "../nodes/fault-bands.ts";
import type { ReportedRoles } from "../nodes/reported-roles.ts";
import type { FaultResult } from "../result.ts";

/**
 * Fault coverage: fault kind x role of the targets x phase of the run.
 *
 * An injection is counted at its start, and only if its probe saw an effect. It counts once for each role among the affected
 * nodes and once for each phase that it was in.
 */
export type CoverageCount = {
  readonly fault: string;
  readonly role: CoverageRole;
  readonly phase: Phase;
  readonly count: number;
};

/** `no-role`: the node has neither a trace nor a response to the `leader` request. */
export type CoverageRole = "leader" | "follower" | "candidate" | "no-role";

/**
 * `election`: the highest term that any node has entered has no leader. `overlap`: another fault is active. These two can hold
 * together. `steady`: neither holds.
 */
export type Phase = "steady" | "election" | "overlap";

export const coverageRoles: readonly CoverageRole[] = [
  "leader",
  "follower",
  "candidate",
  "no-role",
];
export const phases: readonly Phase[] = ["steady", "election", "overlap"];

/** A node's change to a role in a term. */
export type RoleTurn = { readonly at: number; readonly role: string; readonly term: number };

/** Each node's role changes, in time order. */
export type RoleTurns = Readonly<Record<string, readonly RoleTurn[]>>;

/** The turns of each shard or role that has had a leader, according to the nodes' responses. */
export function reportedTurns(roles: ReportedRoles): RoleTurns[] {
  const all = [...roles].flatMap(([node, own]) =>
    own.map((one) => ({ ...one, node, term: one.term ?? 0 })),
  );
  return groupBy(all, ({ electorate = "" }) => electorate)
    .filter((own) => own.some(({ role }) => role === "leader"))
    .map((own) => groupBy(own, ({ node }) => node).map((turns) => [turns[0].node, turns]))
    .map(Object.fromEntries);
}

/**
 * The coverage of one run, in a fixed order and without zero counts. `electorates` has the role changes of each group of nodes
 * with its own leader, such as a shard. A node that leads any of them counts as a leader.
 */
export function coverageOf(
  faults: readonly FaultResult[],
  ...electorates: readonly RoleTurns[]
): CoverageCount[] {
  const bands = faultBands(faults, Number.POSITIVE_INFINITY);
  const counts: CoverageCount[] = [];
  for (const band of bands) {
    if (band.effective !== true) continue;
    const roles = new Set(nodesHit(band).map((node) => roleAt(electorates, node, band.from)));
    for (const role of roles) {
      for (const phase of phasesAt(band, bands, electorates)) {
        counts.push({ fault: band.kind, role, phase, count: 1 });
      }
    }
  }
  return sumCoverage(counts);
}

export function sumCoverage(counts: readonly CoverageCount[]): CoverageCount[] {
  const sums = new Map<string, CoverageCount>();
  for (const one of counts) {
    const name = `${one.fault} ${one.role} ${one.phase}`;
    const count = (sums.get(name)?.count ?? 0) + one.count;
    sums.set(name, { fault: one.fault, role: one.role, phase: one.phase, count });
  }
  return [...sums.values()].sort(
    (a, b) =>
      (a.fault < b.fault ? -1 : a.fault > b.fault ? 1 : 0) ||
      coverageRoles.indexOf(a.role) - coverageRoles.indexOf(b.role) ||
      phases.indexOf(a.phase) - phases.indexOf(b.phase),
  );
}

function roleAt(electorates: readonly RoleTurns[], node: string, at: number): CoverageRole {
  const roles = electorates
    .flatMap((turns) => turns[node]?.findLast((turn) => turn.at <= at)?.role ?? [])
    .filter((role) => role !== "unknown" && role !== "none");
  const active = (["leader", "candidate"] as const).find((role) => roles.includes(role));
  return active ?? (roles.length > 0 ? "follower" : "no-role");
}

function phasesAt(
  band: FaultBand,
  bands: readonly FaultBand[],
  electorates: readonly RoleTurns[],
): Phase[] {
  const others = bands.filter(
    (other) => other !== band && other.from <= band.from && other.to > band.from,
  );
  const isElection = electorates.some((turns) => isElecting(turns, silentNodes(others), band.from));
  const isOverlap = others.length > 0;
  if (!isElection && !isOverlap) return ["steady"];
  return [...(isElection ? ["election" as const] : []), ...(isOverlap ? ["overlap" as const] : [])];
}

/** A killed or paused leader has not traced a new role, but it no longer leads. */
function silentNodes(bands: readonly FaultBand[]): Set<string> {
  const silent = bands.flatMap(({ touched }) =>
    touched.filter(({ state }) => state === "down" || state === "paused"),
  );
  return new Set(silent.map(({ node }) => node));
}

function isElecting(turns: RoleTurns, silent: ReadonlySet<string>, at: number): boolean {
  let term = -1;
  let isLed = false;
  for (const [node, ofNode] of Object.entries(turns)) {
    const turn = ofNode.findLast((one) => one.at <= at);
    if (turn === undefined || turn.term < term) continue;
    if (turn.term > term) isLed = false;
    term = turn.term;
    isLed ||= turn.role === "leader" && !silent.has(node);
  }
  return term >= 0 && !isLed;
}

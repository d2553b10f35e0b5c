import type { CampaignRun } from "./campaign.ts";
import { type CoverageRole, coverageRoles, type Phase, phases, sumCoverage } from "./coverage.ts";
import { type FaultCount, sumFaults } from "./fault-counts.ts";

/** Rows are fault kinds, and columns are roles and phases. */
export type CoverageGrid = {
  readonly roles: readonly CoverageRole[];
  readonly rows: readonly {
    readonly fault: string;
    readonly counts: FaultCount;
    readonly cells: readonly CoverageCell[];
  }[];
  /** The number of reachable cells, and how many of them were never reached. */
  readonly reachable: number;
  readonly never: number;
};

export type CoverageCell = {
  readonly role: CoverageRole;
  readonly phase: Phase;
  readonly count: number;
  /** False for a candidate in a steady phase, because a candidate implies an election. */
  readonly isReachable: boolean;
};

/** The combined coverage of the runs, for every fault kind that any of them requested. */
export function coverageGrid(runs: readonly CampaignRun[]): CoverageGrid {
  const digests = runs.flatMap(({ digest }) => digest ?? []);
  const counts = sumCoverage(digests.flatMap(({ coverage }) => coverage));
  const faults = sumFaults(digests.map((digest) => digest.faults));
  // Systems without roles get their own column. It is omitted if all systems have roles.
  const hasRoles = counts.some(({ role }) => role !== "no-role");
  const hasNone = counts.some(({ role }) => role === "no-role");
  const hasCandidates = digests.some(
    (one) => !one.hasReportedRoles && one.coverage.some(({ role }) => role !== "no-role"),
  );
  const isShown = {
    leader: hasRoles,
    follower: hasRoles,
    candidate: hasCandidates,
    "no-role": hasNone,
  };
  const roles = coverageRoles.filter((role) => isShown[role]);
  const rows = Object.entries(faults)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([fault, ofFault]) => ({
      fault,
      counts: ofFault,
      cells: roles.flatMap((role) =>
        phases.map((phase) => {
          const found = counts.find(
            (one) => one.fault === fault && one.role === role && one.phase === phase,
          );
          const isReachable = role !== "candidate" || phase !== "steady";
          return { role, phase, count: found?.count ?? 0, isReachable };
        }),
      ),
    }));
  const reachable = rows.flatMap(({ cells }) => cells.filter(isExpected));
  return {
    roles,
    rows,
    reachable: reachable.length,
    never: reachable.filter(({ count }) => count === 0).length,
  };
}

/** Cells without a role do not have to be covered. */
function isExpected({ isReachable, role }: CoverageCell): boolean {
  return isReachable && role !== "no-role";
}

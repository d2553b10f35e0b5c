import type { NemesisSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import { subsetsIn } from "../../../nemesis/targets/roles.ts";
import { isCovered, tooLate } from "../../../nemesis/verdict/fault-records.ts";
import type { Exercised, FaultResult, RunResult } from "../../../reports/result.ts";
import type { RunEvidence } from "./run-evidence.ts";
import type { VacuousReason } from "./vacuous-reasons.ts";

/** Names the roles that no fault hit, and the zones whose turn in the schedule never came. */
export function uncovered(
  roles: NonNullable<RunResult["roles"]>,
  nemesis: Pick<NemesisSpec, "faults">,
  faults: readonly FaultResult[],
): Exercised["skipped"] {
  // A fault without marks only affects client traffic, which most roles never see.
  const hits = faults.filter(
    ({ effective, effect = {} }) => effective && Object.keys(effect).length > 0,
  );
  const isHit = (node: string) => hits.some(({ targets }) => targets.includes(node));
  const spared = Object.keys(roles).filter((role) => !roles[role]?.some(isHit));
  // A sequential schedule records a skip for each of its remaining entries.
  const lateCount = faults.filter(({ skipped }) => skipped === tooLate).length;
  const late =
    lateCount === 0 ? [] : nemesis.faults.slice(-lateCount).filter(({ unless }) => unless);
  return [
    ...spared.map((role) => ({ fault: `role ${role}`, reason: "not hit by any fault" })),
    ...late
      .flatMap(subsetsIn)
      .flatMap(({ zone }) => (zone ? { fault: `loss of zone ${zone}`, reason: tooLate } : [])),
  ];
}

/** An entry with `unless: covered` promises its fault to a role, from that entry or from an earlier one. */
export function rolesNeverHit({ workload, topology, load }: RunEvidence): VacuousReason[] {
  const missed = workload.nemesis.faults
    .filter(({ unless }) => unless === "covered")
    .flatMap((entry) =>
      subsetsIn(entry).flatMap(({ role }) => (role ? { fault: entry.fault, role } : [])),
    )
    .filter(({ fault, role }) => !isCovered(load.records, fault, topology.roles?.[role] ?? []));
  const advice = workload.endsWithSchedule ? "" : ". Set a longer `duration`";
  return missed.map(({ fault, role }) => ({
    code: `role-not-hit:${fault}`,
    text: `no ${fault} fault targeted the role ${role}${advice}`,
  }));
}

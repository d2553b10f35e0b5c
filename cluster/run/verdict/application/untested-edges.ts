import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { tooLate } from "../../../../nemesis/verdict/fault-records.ts";
import { type Edge, edgeName } from "../../../interfaces/calls.ts";
import { observedEdges } from "../explain/coverage.ts";
import type { RunEvidence } from "../run-evidence.ts";
import type { VacuousReason } from "../vacuous-reasons.ts";

/** Why the faults of an application proved too little. A fault on one edge does not stand in for the same fault on another. */
export function untestedEdges({ workload, topology, load }: RunEvidence): VacuousReason[] {
  if (topology.application === undefined) return [];
  const { records } = load;
  const silent = observedEdges(load).find((edge) => edge.silentAfter);
  if (silent !== undefined) {
    const text =
      `the calls ${edgeName(silent)} did not resume after ${silent.silentAfter}, and no check noticed. ` +
      `Check that ${silent.caller} reconnects, and raise \`timeouts.recovery\` if it needs longer`;
    return [{ code: "cut-short", text }];
  }
  const { faults, sequential } = workload.nemesis;
  const lateCount = records.filter(({ skipped }) => skipped === tooLate).length;
  if (sequential && lateCount > 0) {
    const advice = workload.endsWithSchedule
      ? "Writes or calls between services did not succeed within `timeouts.recovery`"
      : "Set a longer `duration`, or none";
    const text = `the load ended before ${lateCount} of the faults began. ${advice}`;
    return [{ code: "cut-short", text }];
  }
  return faults.flatMap(({ fault, parameters: { caller, callee } }) => {
    if (!traitsOf(fault).onEdge || workload.nemesis.swarm) return [];
    const isHit = records.some(
      ({ fault: kind, effective, detail }) =>
        kind === fault &&
        effective &&
        detail["caller"] === (caller ?? detail["caller"]) &&
        detail["callee"] === (callee ?? detail["callee"]),
    );
    const name = edgeName({
      caller: caller ?? "any service",
      callee: callee ?? "any service",
    } as Edge);
    const text = `no ${fault} fault affected a call ${name}. Add an operation that causes such calls, or set a longer \`for\``;
    return isHit ? [] : { code: `no-effect:${fault}`, text };
  });
}

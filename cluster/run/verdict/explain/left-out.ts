// These fields of result.json are for programs that were written before claims. No output reads them.

import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { faultKinds } from "../../../../nemesis/plan/fault-kinds.ts";
import { toStoredName } from "../../../../nemesis/stored-names.ts";
import { subsetsIn } from "../../../../nemesis/targets/roles.ts";
import { tooLate } from "../../../../nemesis/verdict/fault-records.ts";
import type { Exercised, RunResult } from "../../../../reports/result.ts";
import { uncheckedResults } from "../claims/unchecked.ts";
import type { Evaluation } from "../evaluate-run.ts";
import { testsDurability } from "../evidence/power-losses.ts";

/** What the run exercised, and what it did not test. */
export function leftOut(
  evaluation: Evaluation,
): Pick<RunResult, "exercised" | "unpromisedFaults" | "notJudged"> {
  const { run, claims, verdict } = evaluation;
  const { records, stoppedEarly } = run.load;
  const scheduled = faultKinds(run.workload.nemesis);
  const unpromisedFaults = (run.unpromisedFaults ?? []).filter((kind) => !scheduled.includes(kind));
  const remaining = stoppedEarly ? records.filter(({ skipCode }) => skipCode === "too-late") : [];
  const notTested = remaining.map(({ fault }) => fault);
  const skipped = [
    ...unpromisedFaults.map((fault) => ({ fault, reason: "not in `survives` of the system file" })),
    ...records
      .filter((record) => !remaining.includes(record))
      .flatMap(({ fault, skipped, missed: reason = skipped }) =>
        reason === null ? [] : { fault: toStoredName(fault), reason },
      ),
    ...(run.topology.application ? [] : spared(evaluation)),
  ];
  const whyNoPowerLoss = run.topology.application ? undefined : run.whyNoPowerLoss;
  const missesPowerLoss = remaining.some(({ fault }) => traitsOf(fault).cutsPower);
  const why = missesPowerLoss ? "the run stopped early" : whyNoPowerLoss;
  const ofProgram = run.hasOwnChecks && verdict === "valid" ? claims : [];
  const notJudged = [
    uncheckedResults(run) ?? [],
    ofProgram.flatMap((one) =>
      one.status === "untested" && one.id.startsWith("fault/") ? one.reason : [],
    ),
  ].flat();
  return {
    ...(unpromisedFaults.length > 0 && { unpromisedFaults }),
    ...(notJudged.length > 0 && { notJudged: [...new Set(notJudged)] }),
    exercised: {
      ...run.exercised,
      skipped,
      outages: run.outages,
      ...(why !== undefined && !records.some(testsDurability) && { durabilityNotTested: why }),
      ...(stoppedEarly && { stoppedEarly: { atNs: stoppedEarly.atNs, notTested } }),
    },
  };
}

/** The restart of all nodes, the roles that no fault hit, and the zones whose turn in the schedule never came. */
function spared({ run, claims }: Evaluation): Exercised["skipped"] {
  const untested = new Set(claims.flatMap(({ id, status }) => (status === "untested" ? id : [])));
  const roles = Object.keys(run.topology.roles ?? {}).filter((role) =>
    untested.has(`fault/role:${role}`),
  );
  // A sequential schedule records a skip for each of its remaining entries.
  const lateCount = run.load.records.filter(({ skipCode }) => skipCode === "too-late").length;
  const late =
    lateCount === 0
      ? []
      : run.workload.nemesis.faults
          .filter(({ optional, until }) => !optional && until !== "end")
          .slice(-lateCount);
  const zones = late
    .filter(({ unless }) => unless)
    .flatMap(subsetsIn)
    .flatMap(({ zone }) => zone ?? []);
  const isOptedOut = untested.has("fault/all-nodes/restart");
  return [
    ...(isOptedOut
      ? [{ fault: "kill of all nodes", reason: "`restartAll` is false for this system" }]
      : []),
    ...roles.map((role) => ({ fault: `role ${role}`, reason: "not hit by any fault" })),
    ...zones.map((zone) => ({ fault: `loss of zone ${zone}`, reason: tooLate })),
  ];
}

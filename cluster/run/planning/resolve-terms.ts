import { traitsOf } from "../../../nemesis/known-faults.ts";
import { faultKinds, schedulesOf } from "../../../nemesis/plan/fault-kinds.ts";
import { checkOption } from "../../../workloads/src/check-option.ts";
import { whyNoDamage } from "../../../workloads/src/search/episodes/damage.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { hostedOf } from "../../interfaces/deployment.ts";
import { whyNoDiskFaults } from "../../interfaces/pods.ts";
import { membersOf } from "../../interfaces/topology.ts";
import type { RunRequest } from "../run-request.ts";
import type { PlanTerms } from "../verdict/run-terms.ts";
import { topologyOf } from "./node-names.ts";
import { whyNot } from "./supported-faults.ts";

type Plan = Pick<RunRequest, "subject" | "driver" | "workload">;

/** The terms that hold on every driver. Only planning calls this: everything else reads the plan's `terms`. */
export function subjectTermsOf(plan: Omit<Plan, "driver">): PlanTerms {
  const { subject, workload } = plan;
  const { commandChecks, effectRoutes = [] } = subject;
  const topology = topologyOf(plan);
  const hasOwnChecks = hostedOf(subject) !== undefined;
  const isBeyond = schedulesOf(workload.nemesis).some(({ atlas }) => atlas === "beyond");
  return {
    ...subject.guarantees,
    topology,
    customOperations: subject.customOperations,
    hasOwnChecks,
    ...(subject.deployment.kind === "kubernetes" && { hasPods: true }),
    hasInvariants: (commandChecks?.invariants.length ?? 0) + effectRoutes.length > 0,
    hasSuite: subject.openSuite !== undefined,
    failoverMs: subject.timeouts?.failoverMs,
    // The host of a user's program has its own rule for availability.
    owesServiceAtEnd: !hasOwnChecks && !isBeyond,
    recoveryMs: checkOption(workload, "recovery", "withinMs", subject.timeouts?.recoveryMs),
    writesMin: checkOption(workload, "stats", "okAtLeast"),
    hasWarmUp: topology.application !== undefined,
  };
}

export function termsOf(plan: Plan): PlanTerms {
  if (plan.driver.isSimulated) return subjectTermsOf(plan);
  return {
    ...subjectTermsOf(plan),
    isRealCluster: true,
    // An exploration has no load.
    ...(!plan.workload.trials && { states: plan.subject.states }),
    fitsRate: plan.workload.fitRate === true,
    whyNoPowerLoss: whyNoPowerLoss(plan),
    ...(plan.subject.guarantees.survivesCorruption && { whyNoDamage: whyNoDamageIn(plan) }),
  };
}

function whyNoDamageIn(plan: Plan): string | undefined {
  const shape = plan.subject.defaults?.().shape;
  const topology = topologyOf(plan);
  // The workload may have other nodes than the system file.
  const why = shape && whyNoDamage({ ...shape, ...topology, nodes: membersOf(topology) });
  return why ?? whyNot({ needs: "file-system" }, plan) ?? undefined;
}

function whyNoPowerLoss(plan: Plan): string {
  const { subject, driver, workload } = plan;
  if (subject.deployment.kind === "kubernetes") return whyNoDiskFaults;
  const schedule = "`--nemesis durability`";
  if (!driver.hasContainers) {
    return `power loss needs nodes that Whitewater starts in Docker. Run there with ${schedule}`;
  }
  const unsupported = whyNot({ needs: "power-loss" }, plan);
  if (unsupported !== null) return `power loss is ${unsupported}. See \`npx whitewater doctor\``;
  if (faultKinds(workload.nemesis).some((fault) => traitsOf(fault).cutsPower)) {
    return `no power loss discarded unsynced writes. Run longer, or with ${schedule}`;
  }
  const inDefaultRun =
    subject.source && !subject.guarantees.survivesPowerLoss
      ? ", or list `power-loss` under `survives`. Both need `data` or a volume"
      : "";
  return `the schedule has no power loss. Run with ${schedule}${inDefaultRun}`;
}

/** Whether the workload's `liveness` check reconnects only a majority when the load ends. */
export function healsMajority({ check }: Pick<Workload, "check">): boolean {
  return check.some((one) => one.checker === "liveness" && one.options["heal"] === "majority");
}

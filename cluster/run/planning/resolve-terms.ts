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

// A run's terms are what the system promises and what the run requires, such as the time to recover. They are not election terms.

type Plan = Pick<RunRequest, "system" | "driver" | "workload">;

/** The terms that hold on every driver. Only planning calls this: everything else reads the plan's `terms`. */
export function systemTermsOf(plan: Omit<Plan, "driver">): PlanTerms {
  const { system, workload } = plan;
  const { commandChecks, effectRoutes = [] } = system;
  const topology = topologyOf(plan);
  // A hosted system is a user's program, such as a Maelstrom node. `atlas` is `faultLimits` in a workload.
  const hasOwnChecks = hostedOf(system) !== undefined;
  const isBeyond = schedulesOf(workload.nemesis).some(({ atlas }) => atlas === "beyond");
  return {
    ...system.guarantees,
    topology,
    customOperations: system.customOperations,
    hasOwnChecks,
    ...(system.deployment.kind === "kubernetes" && { hasPods: true }),
    hasInvariants: (commandChecks?.invariants.length ?? 0) + effectRoutes.length > 0,
    hasSuite: system.openSuite !== undefined,
    failoverMs: system.timeouts?.failoverMs,
    // The host of a user's program has its own rule for availability.
    owesServiceAtEnd: !hasOwnChecks && !isBeyond,
    recoveryMs: checkOption(workload, "recovery", "withinMs", system.timeouts?.recoveryMs),
    writesMin: checkOption(workload, "stats", "okAtLeast"),
    hasWarmUp: topology.application !== undefined,
  };
}

export function termsOf(plan: Plan): PlanTerms {
  if (plan.driver.isSimulated) return systemTermsOf(plan);
  return {
    ...systemTermsOf(plan),
    isRealCluster: true,
    // An exploration has no load.
    ...(!plan.workload.trials && { states: plan.system.states }),
    fitsRate: plan.workload.fitRate === true,
    whyNoPowerLoss: whyNoPowerLoss(plan),
    ...(plan.system.guarantees.survivesCorruption && { whyNoDamage: whyNoDamageIn(plan) }),
  };
}

function whyNoDamageIn(plan: Plan): string | undefined {
  const shape = plan.system.defaults?.().shape;
  const topology = topologyOf(plan);
  // The workload may have other nodes than the system file.
  const why = shape && whyNoDamage({ ...shape, ...topology, nodes: membersOf(topology) });
  return why ?? whyNot({ needs: "file-system" }, plan) ?? undefined;
}

function whyNoPowerLoss(plan: Plan): string {
  const { system, driver, workload } = plan;
  if (system.deployment.kind === "kubernetes") return whyNoDiskFaults;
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
    system.source && !system.guarantees.survivesPowerLoss
      ? ", or list `power-loss` under `survives`. Both need `data` or a volume"
      : "";
  return `the schedule has no power loss. Run with ${schedule}${inDefaultRun}`;
}

/** Whether the workload's `liveness` check reconnects only a majority when the load ends. */
export function healsMajority({ check }: Pick<Workload, "check">): boolean {
  return check.some((one) => one.checker === "liveness" && one.options["heal"] === "majority");
}

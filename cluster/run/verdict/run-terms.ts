import { faultKinds } from "../../../nemesis/plan/fault-kinds.ts";
import { hostedOf } from "../../interfaces/deployment.ts";
import type { Topology } from "../../interfaces/topology.ts";
import { topologyOf } from "../planning/node-names.ts";
import { whyNot } from "../planning/supported-faults.ts";
import type { RunRequest } from "../run-request.ts";

/** What a verdict depends on besides the workload and the history. */
export type RunTerms = {
  readonly topology: Topology;
  /** Faults that the subject does not promise to survive. Default: none. */
  readonly unpromisedFaults?: readonly string[];
  /** Whether the subject promises that a minority of nodes may forget what they acknowledged. Default: false. */
  readonly survivesDataLoss?: boolean;
  /** The `timeouts.failover` of a system file. */
  readonly failoverMs?: number | undefined;
  /** Whether the default schedule may kill all nodes at once. Default: true. */
  readonly allowsRestartAll?: boolean;
  /** Whether another node takes over from a leader. Default: true. */
  readonly hasFailover?: boolean;
  /** Whether commands of the system file check the final state. */
  readonly hasInvariants?: boolean;
  /** Whether the checks alone decide the verdict, as for a user's program. Reasons for `vacuous` are then only notes. */
  readonly hasOwnChecks?: boolean;
  /** False or absent in the simulator. */
  readonly isRealCluster?: boolean;
  /** Why durability was not tested and how to test it, in case no power loss takes effect. Absent in the simulator. */
  readonly whyNoPowerLoss?: string;
};

type Plan = Pick<RunRequest, "subject" | "driver" | "workload">;

/** The terms that hold on every driver. */
export function subjectTermsOf(plan: Omit<Plan, "driver">): RunTerms {
  const own = hostedOf(plan.subject) && { hasOwnChecks: true };
  const { guarantees, timeouts } = plan.subject;
  return { ...guarantees, ...own, failoverMs: timeouts?.failoverMs, topology: topologyOf(plan) };
}

export function termsOf(plan: Plan): RunTerms {
  if (plan.driver.isSimulated) return subjectTermsOf(plan);
  const hasInvariants = (plan.subject.commandChecks?.invariants.length ?? 0) > 0;
  return {
    ...subjectTermsOf(plan),
    hasInvariants,
    isRealCluster: true,
    whyNoPowerLoss: whyNoPowerLoss(plan),
  };
}

function whyNoPowerLoss(plan: Plan): string {
  const { subject, driver, workload } = plan;
  const schedule = "`--nemesis durability`";
  if (!driver.hasContainers) {
    return `power loss needs nodes that Whitewater starts in Docker. Run there with ${schedule}`;
  }
  const unsupported = whyNot({ needs: "power-loss" }, plan);
  if (unsupported !== null) return `power loss is ${unsupported}. See \`npx whitewater doctor\``;
  if (faultKinds(workload.nemesis).includes("power-loss")) {
    return `no power loss discarded unsynced writes. Run longer, or with ${schedule}`;
  }
  const inDefaultRun = subject.source
    ? ", or list `power-loss` under `survives` for the default run"
    : "";
  return `the schedule has no power loss. Run with ${schedule}${inDefaultRun}`;
}

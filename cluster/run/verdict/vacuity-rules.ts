import { checkers } from "porcupine-ts";
import { kindsRequested } from "../../../nemesis/plan/fault-kinds.ts";
import { hasSequence } from "../../../nemesis/plan/sequence.ts";
import { staysImpaired } from "../../../nemesis/verdict/survivable.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { checkName } from "../../../reports/wording/check-name.ts";
import { checkOption } from "../../../workloads/check-option.ts";
import { onlyRejected } from "./application/only-rejected.ts";
import { untestedEdges } from "./application/untested-edges.ts";
import { endedInWarmUp } from "./checks/check-phases.ts";
import { unreadAfterPowerLoss } from "./durability.ts";
import { incompleteLoad } from "./incomplete-load.ts";
import type { CheckedRange, RunEvidence } from "./run-evidence.ts";
import { unlessMadeUp } from "./stalled-faults.ts";
import { customReasons } from "./unchecked.ts";
import { rolesNeverHit } from "./uncovered.ts";
import { neverHappened, triggeredInVain } from "./unmet-schedule.ts";
import {
  failedWithoutFaults,
  neverBegun,
  neverEffective,
  noneAfterOutage,
  noOperations,
  notSeen,
  type Run,
  timelineOf,
  tooFewOk,
  tooFewUnderKind,
  type VacuousOptions,
  type VacuousReason,
} from "./vacuous-reasons.ts";

/** `ops` and `records` hold only the checked range. */
type Input = RunEvidence & VacuousOptions & Pick<CheckedRange, "isWhole">;
type Facts = Input & Run & { readonly promisesEachFault: boolean };
type Rule = Pick<VacuousReason, "speed"> & {
  readonly needs?: "isWhole" | "isRealCluster" | "promisesEachFault";
  readonly find: (run: Facts, earlier: readonly VacuousReason[]) => readonly VacuousReason[];
};

/** Every reason for `vacuous`. The first reason is printed with the verdict, so causes go before their consequences. */
const rules: readonly Rule[] = [
  { speed: "missed", find: notHealed },
  {
    needs: "isWhole",
    speed: "missed",
    find: ({ workload, load }) => incompleteLoad(workload, load),
  },
  { speed: "too-little", find: (run) => (failedWithoutFaults(run) ? tooFewOk(run) : []) },
  {
    speed: "missed",
    find: ({ noFailover = [] }) => noFailover.map((text) => ({ code: "no-failover", text })),
  },
  {
    speed: "missed",
    find: ({ records, promisesEachFault }) =>
      neverHappened(records.filter(({ unmet }) => promisesEachFault || unmet !== "trigger")),
  },
  { needs: "isWhole", find: onlyRejected },
  { needs: "isWhole", speed: "missed", find: untestedEdges },
  { needs: "promisesEachFault", speed: "too-little", find: neverBegun },
  { needs: "promisesEachFault", speed: "too-little", find: neverEffective },
  { needs: "isWhole", speed: "too-little", find: rolesNeverHit },
  { speed: "missed", find: (run) => unlessMadeUp(notSeen, run, run.load) },
  {
    needs: "promisesEachFault",
    speed: "too-little",
    find: ({ records }) => triggeredInVain(records),
  },
  { speed: "missed", find: (run) => unlessMadeUp(noOperations, run, run.load) },
  { speed: "too-little", find: tooFewUnderKind },
  { speed: "missed", find: noneAfterOutage },
  { speed: "too-little", find: tooFewOk },
  { needs: "isWhole", find: (run) => unreadAfterPowerLoss(run.workload, run.ops, run.records) },
  // A simulated run is one of many, and its summary says where its claim ends.
  { needs: "isRealCluster", find: nothingChecked },
  { find: ({ workload, load, hasInvariants }) => customReasons(workload, load.ops, hasInvariants) },
  // Any other reason also explains why a check had nothing to examine.
  {
    speed: "too-little",
    find: ({ checks = [] }, earlier) => (earlier.length > 0 ? [] : checks.flatMap(provedNothing)),
  },
];

/** Why the run is vacuous. Empty if it is not vacuous. */
export function vacuousReasons(input: Input): VacuousReason[] {
  // If the cluster never came up, that is the only finding.
  if (input.bootFailure !== undefined) return [];
  if ((input.hasOwnChecks || endedInWarmUp(input)) && !input.isInterrupted)
    return (input.checks ?? []).flatMap(provedNothing);
  // A swarm promises no particular fault, and one that follows events cannot plan for each entry to find a target.
  const isMixed =
    input.isSwarm === true &&
    input.records.some(({ trigger, effective }) => trigger?.kind !== undefined && effective);
  const run = { ...input, ...timelineOf(input), promisesEachFault: !isMixed };
  const reasons: VacuousReason[] = [];
  for (const { needs, speed, find } of rules) {
    if (needs !== undefined && !run[needs]) continue;
    reasons.push(...find(run, reasons).map((reason) => ({ speed, ...reason })));
  }
  if (input.isInterrupted && reasons.length > 0) {
    return [{ code: "interrupted", text: "the run was interrupted before it had tested enough" }];
  }
  return [...new Map(reasons.map((one) => [one.text, one])).values()];
}

/** Adds what the workload asks for. */
export function vacuityInput(run: RunEvidence & CheckedRange): Input {
  const { workload, records, isWhole } = run;
  const { nemesis } = workload;
  const begun = new Set(records.map(({ fault }) => fault));
  return {
    ...run,
    isSequential: hasSequence(nemesis),
    isSwarm: nemesis.swarm === true && nemesis.phases === undefined,
    kinds: isWhole ? kindsRequested(nemesis, records) : [...begun],
    okAtLeast: checkOption(workload, "stats", "okAtLeast", 100),
    withinMs: checkOption(workload, "recovery", "withinMs", 10_000),
  };
}

/** For a run with its own checks: the requested faults that tested nothing. */
export function untestedFaults(input: Input): string[] {
  const run = { ...input, ...timelineOf(input) };
  return [...neverBegun(run, []), ...neverEffective(run)].map(({ text }) => text);
}

function notHealed({ records }: Facts): VacuousReason[] {
  return records.filter(staysImpaired).map(({ id, fault, evidence }) => ({
    code: `not-healed:${fault}`,
    text: `${id} could not be healed, so only safety was checked: ${evidence}`,
  }));
}

function nothingChecked({ isWhole, records }: Facts): VacuousReason[] {
  if (isWhole || records.some(({ effective }) => effective === true)) return [];
  const text =
    "the first fault made a node forget what it had acknowledged, and nothing after that is checked. " +
    "If the system tolerates this on some nodes, add `data-loss` to `survives` in its system file";
  return [{ code: "beyond-limits", text }];
}

function provedNothing(check: CheckerResult): VacuousReason[] {
  const { checker, verdict, summary, assertions } = check;
  if (verdict !== "vacuous") return [];
  const advice = checkers[checker]?.advice ?? "Set a longer `duration`, or add `clients`";
  // The summaries of the assertions and the warm-up already say what to change.
  const text =
    assertions === undefined && checker !== "warm-up" ? `${summary}. ${advice}` : summary;
  return [{ code: `check:${checker}`, text: `${checkName(check)}: ${text}` }];
}

import { toStoredName } from "../../../../nemesis/stored-names.ts";
import { leftOutClaim } from "../../../../reports/claims/claim.ts";
import {
  explorationIn,
  repeatedBy,
  trialFindings,
} from "../../../../reports/explanation/by-checker/trial-view.ts";
import { validSentence } from "../../../../reports/explanation/run-sentence.ts";
import type { RunResult } from "../../../../reports/result.ts";
import { maskResult } from "../../../interfaces/secrets/mask-data.ts";
import { effectiveVariant } from "../../../interfaces/variants.ts";
import { labelsOf } from "../../planning/node-names.ts";
import { type RunPlan, whyNot } from "../../planning/plan-run.ts";
import type { Judged } from "../../verdict/explain/judged.ts";
import { hostProvenance } from "../watch/watch-host.ts";

/** Builds `result.json`: what ran, in which environment, and with which verdict. Every run ends here, so this masks the secrets. */
export async function resultOf(
  plan: RunPlan,
  of: Pick<RunResult, "nodes" | "durationMs" | "loadMs" | "interrupted" | "provenance"> & {
    readonly judged: Judged;
    readonly startedAt: Date;
    /** The maximum offset between the nodes' timestamps and the history's, in nanoseconds. */
    readonly clockErrorNs: number;
  },
): Promise<RunResult> {
  const { workload, system } = plan;
  const { clockErrorNs: errorNs } = of;
  const { roles, zones } = labelsOf(plan.terms.topology);
  const variant = system.source?.variant;
  const { vacuousCodes: _, ...judged } = maskResult(of.judged);
  const findings = trialFindings(judged.checks);
  const broken = [...new Set(findings.flatMap(({ pairs }) => pairs))];
  const { pairs = [], faults = [] } = explorationIn(judged.checks) ?? {};
  const undecided = [...pairs, ...faults].flatMap(({ name, status }) =>
    status === "undecided" ? name : [],
  );
  // The reproduce command of an exploration names pairs of requests. For a campaign, it names all broken pairs, or else the first
  // undecided one: without the campaign's part and order, it might never reach that trial.
  const ofCampaign = broken[0] ? broken : undecided.slice(0, 1);
  const repeated = plan.repeatsAllFindings ? ofCampaign : findings.slice(0, 1).map(repeatedBy);
  return {
    whitewater: 1,
    run: plan.run,
    ...withPlannedSkips(
      {
        ...judged,
        checks: judged.checks.map((check) => withExploreCommand(check, judged, plan)),
        durationMs: of.durationMs,
        ...(of.loadMs !== undefined && { loadMs: of.loadMs }),
      },
      plan,
    ),
    workload: workload.name,
    subject: system.name,
    ...(variant && { variant: effectiveVariant(variant, workload.nodes) }),
    driver: plan.driver.name,
    ...(plan.driver.access && { access: plan.driver.access }),
    nodes: of.nodes,
    ...(roles && { roles }),
    ...(zones && { zones }),
    options: workload.options,
    seed: plan.seed,
    bug: plan.bug?.id ?? null,
    startedAt: of.startedAt.toISOString(),
    repeat: (repeated[0] && plan.repeatPairs?.(repeated)) ?? plan.repeat,
    skippedFaults: plan.skippedFaults.map(toStoredName),
    interrupted: of.interrupted,
    ...(errorNs > 0 && { clockErrorNs: errorNs }),
    provenance: {
      ...(await hostProvenance()),
      ...of.provenance,
      ...(errorNs > 0 && {
        "clock of the nodes": `differs from the history's clock; node times are accurate to ${(errorNs / 1e6).toFixed(1)} ms`,
      }),
      "reads the wall clock": wallClockWords(system.readsWallClock),
    },
  };
}

function withExploreCommand(check: RunResult["checks"][number], { faults }: Judged, plan: RunPlan) {
  const { attribution } = check;
  const explore = attribution && plan.exploreCommand?.(attribution, faults);
  return explore ? { ...check, attribution: { ...attribution, explore } } : check;
}

/** Adds what was left out before the boot. Those claims are excluded, so the verdict stays. */
function withPlannedSkips<Run extends Judged & Pick<RunResult, "durationMs">>(
  run: Run,
  plan: RunPlan,
): Run {
  const { faults, skippedFaults, notJudged = [] } = plan;
  if (skippedFaults.length + notJudged.length === 0 || run.exercised === undefined) return run;
  const skipped = skippedFaults.map((fault) => ({
    fault: toStoredName(fault),
    reason: plan.skipReasons?.[fault] ?? whyNot(faults.get(fault), plan) ?? "",
  }));
  const { claims: own = [] } = run;
  // Another entry of the same kind may have run.
  const idOf = (fault: string) =>
    own.some(({ id }) => id === `fault/${fault}`) ? `fault/${fault}/skipped` : `fault/${fault}`;
  const claims = [
    ...own,
    ...skipped.map(({ fault, reason }) =>
      leftOutClaim(idOf(fault), `${fault} faults`, reason, "excluded"),
    ),
    ...notJudged.map((text, at) =>
      leftOutClaim(`complete/scope/${at + 1}`, "other code", text, "excluded"),
    ),
  ];
  const whole = {
    ...run,
    claims,
    ...(notJudged.length > 0 && { notJudged: [...notJudged, ...(run.notJudged ?? [])] }),
    exercised: { ...run.exercised, skipped: [...skipped, ...run.exercised.skipped] },
  };
  return run.verdict === "valid" ? { ...whole, sentence: validSentence(whole) } : whole;
}

function wallClockWords(readsWallClock: boolean | null): string {
  if (readsWallClock === null) return "unknown";
  return readsWallClock ? "yes" : "no";
}

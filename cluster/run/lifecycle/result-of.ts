import type { Exercised, RunResult } from "../../../reports/result.ts";
import { maskResult } from "../../interfaces/mask-data.ts";
import { effectiveVariant } from "../../interfaces/variants.ts";
import { labelsOf, topologyOf } from "../planning/node-names.ts";
import { whyNot } from "../planning/plan-run.ts";
import type { RunRequest } from "../run-request.ts";
import type { Judged } from "../verdict/explain/judged.ts";
import { uncovered } from "../verdict/uncovered.ts";
import { hostProvenance } from "./watch-host.ts";

type Plan = Pick<
  RunRequest,
  | "run"
  | "workload"
  | "subject"
  | "driver"
  | "seed"
  | "bug"
  | "repeat"
  | "faults"
  | "skippedFaults"
  | "skipReasons"
>;

/** Builds `result.json`: what ran, in which environment, and with which verdict. Every run ends here, so this masks the secrets. */
export async function resultOf(
  plan: Plan,
  of: Pick<RunResult, "nodes" | "durationMs" | "loadMs" | "interrupted" | "provenance"> & {
    readonly judged: Judged;
    readonly startedAt: Date;
    /** The maximum offset between the nodes' timestamps and the history's, in nanoseconds. */
    readonly clockErrorNs: number;
  },
): Promise<RunResult> {
  const { workload, subject } = plan;
  const { clockErrorNs: errorNs } = of;
  const { roles, zones } = labelsOf(topologyOf(plan));
  const variant = subject.source?.variant;
  const { vacuousCodes: _, ...judged } = maskResult(of.judged);
  return {
    whitewater: 1,
    run: plan.run,
    ...judged,
    ...(judged.exercised && {
      exercised: withPlannedSkips(
        judged.exercised,
        plan,
        uncovered(roles ?? {}, workload.nemesis, judged.faults),
      ),
    }),
    workload: workload.name,
    subject: subject.name,
    ...(variant && { variant: effectiveVariant(variant, workload.nodes) }),
    driver: plan.driver.name,
    nodes: of.nodes,
    ...(roles && { roles }),
    ...(zones && { zones }),
    options: workload.options,
    seed: plan.seed,
    bug: plan.bug?.id ?? null,
    startedAt: of.startedAt.toISOString(),
    durationMs: of.durationMs,
    ...(of.loadMs !== undefined && { loadMs: of.loadMs }),
    repeat: plan.repeat,
    skippedFaults: plan.skippedFaults,
    interrupted: of.interrupted,
    ...(errorNs > 0 && { clockErrorNs: errorNs }),
    provenance: {
      ...(await hostProvenance()),
      ...of.provenance,
      ...(errorNs > 0 && {
        "clock of the nodes": `differs from the history's clock; node times are accurate to ${(errorNs / 1e6).toFixed(1)} ms`,
      }),
      "reads the wall clock": wallClockWords(subject.readsWallClock),
    },
  };
}

/** Adds the faults that were left out before the boot. */
function withPlannedSkips(
  exercised: Exercised,
  plan: Plan,
  others: Exercised["skipped"],
): Exercised {
  const { subject, workload, faults, skippedFaults } = plan;
  const skipped = skippedFaults.map((fault) => ({
    fault,
    reason: plan.skipReasons?.[fault] ?? whyNot(faults.get(fault), plan) ?? "",
  }));
  // An application lists its untested services itself, and is never stopped as a whole.
  if (exercised.application) return { ...exercised, skipped: [...skipped, ...exercised.skipped] };
  const isOptedOut = !subject.guarantees.allowsRestartAll && workload.nodes > 1;
  if (isOptedOut && workload.nemesis.sequential === true && exercised.fullRestarts === 0) {
    skipped.push({ fault: "kill of all nodes", reason: "`restartAll` is false for this system" });
  }
  return { ...exercised, skipped: [...skipped, ...exercised.skipped, ...others] };
}

function wallClockWords(readsWallClock: boolean | null): string {
  if (readsWallClock === null) return "unknown";
  return readsWallClock ? "yes" : "no";
}

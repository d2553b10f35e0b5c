import { join } from "node:path";
import { messageOf } from "porcupine-ts";
import type { RoleTurns } from "../../../reports/campaign/coverage.ts";
import { loadWorkload } from "../../../workloads/reader/load-workload.ts";
import type { FullRegistries } from "../../registry/registry.ts";
import { type Failure, namingAnomaly } from "../../run/diagnose/failure.ts";
import { entriesIn } from "../../run/diagnose/shrink/failing-run.ts";
import { classifyTrial, type Trial } from "../../run/diagnose/trial.ts";
import { resultOf } from "../../run/lifecycle/result-of.ts";
import { planRun } from "../../run/planning/plan-run.ts";
import type { SimulatorThread } from "../../run/run-request.ts";
import { simDriver } from "./driver.ts";

/**
 * Runs candidates on a warm thread, once each and without files. Its results name the leader at each fault, and count time from
 * the start of the load.
 */
export function memoryTrial(
  failure: Pick<Failure, "runDir" | "bug" | "kind">,
  registries: FullRegistries,
  thread: SimulatorThread,
  drainSignal: AbortSignal,
): Trial {
  const file = join(failure.runDir, "workload.yaml");
  const fixed = { source: file, flags: { bug: failure.bug ?? undefined }, driver: simDriver() };
  /** The schema takes longer than a short run, so it sees each cluster size and each kind of entry only once. */
  const validParts = new Set<string>();
  return async ({ workload: written, seed }) => {
    try {
      const text = JSON.stringify(written);
      const parts = [written["nodes"], ...entriesIn(written)].map((part) =>
        JSON.stringify(part).replaceAll(/"[0-9.]+m?s"/g, ""),
      );
      const matchesSchema = parts.every((part) => validParts.has(part));
      const onWarning = () => undefined;
      const workload = loadWorkload({ file, text, registries, matchesSchema, onWarning });
      for (const part of parts) validParts.add(part);
      const plan = planRun({ ...fixed, workload, registries, seed });
      const run = await thread.execute({ ...plan, drainSignal });
      const facts = { startedAt: new Date(), interrupted: false, clockErrorNs: 0 };
      const result = await resultOf(plan, { ...run, ...facts });
      const inLoad = (ns: number | null) => ns && Math.max(0, ns - (run.loadStartNs ?? 0));
      const faults = result.faults.map((one) => ({
        ...one,
        ...leaderAt(run.turns, one.injectedAt),
        injectedAt: inLoad(one.injectedAt),
        healedAt: inLoad(one.healedAt),
      }));
      const anomaly = namingAnomaly(result);
      const check = result.checks.findIndex(({ anomalies }) => anomalies[0] === anomaly);
      const anomalyNs = inLoad(run.anomalyTimes?.[check] ?? null);
      return { ...classifyTrial(failure, { ...result, faults }), anomalyNs };
    } catch (error) {
      return { outcome: "undecided", reason: messageOf(error), error };
    }
  };
}

function leaderAt(turns: RoleTurns, ns: number | null): { readonly leader?: string } {
  const [first] = Object.entries(turns)
    .map(([node, ofNode]) => ({ node, turn: ofNode.findLast(({ at }) => at <= Number(ns)) }))
    .filter(({ turn }) => turn?.role === "leader")
    .sort((one, other) => Number(other.turn?.term) - Number(one.turn?.term));
  return first === undefined ? {} : { leader: first.node };
}

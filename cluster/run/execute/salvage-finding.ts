import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { readHistory, runChecks } from "porcupine-ts/node";
import type { RunResult } from "../../../reports/result.ts";
import { removeCampaignReports } from "../../../reports/store/campaign-folder.ts";
import { writeResult } from "../../../reports/store/run-folder.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { resultOf } from "../lifecycle/saved/result-of.ts";
import { checkLimits } from "../lifecycle/saved/saved-evidence.ts";
import type { RunPlan } from "../planning/plan-run.ts";
import { loadOf } from "../run-request.ts";
import { evaluateRun } from "../verdict/evaluate-run.ts";
import { explainRun } from "../verdict/explain/explain-run.ts";

// A run on a real cluster does not repeat, so what it found must survive a full disk.

/** Checks the part of the history that was written before the disk filled up. Null unless it shows a violation. */
export async function findingInPrefix(
  plan: RunPlan,
  runDir: string,
  { startedAt, reason }: { readonly startedAt: Date; readonly reason: string },
): Promise<RunResult | null> {
  const { workload } = plan;
  const history = await readHistory(join(runDir, "history.jsonl")).catch(() => null);
  if (history === null) return null;
  const nodes = nodeNames(workload.nodes, plan.system);
  const evaluation = await evaluateRun({
    workload,
    load: loadOf(history.ops, nodes),
    ...plan.terms,
    isPrefix: true,
    checkHistory: (checks, ops) => runChecks({ ops, checks, ...checkLimits }),
  });
  if (evaluation.verdict !== "invalid") return null;
  const durationMs = Date.now() - startedAt.getTime();
  const judged = explainRun(evaluation, { durationMs });
  return resultOf(plan, {
    judged: { ...judged, environment: [reason] },
    nodes,
    startedAt,
    durationMs,
    interrupted: false,
    clockErrorNs: 0,
    provenance: {},
  });
}

/**
 * Writes a missing `result.json`, from which `--resume` rebuilds the run's report. To make space, it deletes the reports of the
 * campaign in `folder`, which can be rebuilt too, and then the messages between the nodes.
 */
export async function keepResult(folder: string, runDir: string, result: RunResult): Promise<void> {
  if (existsSync(join(runDir, "result.json"))) return;
  await removeCampaignReports(folder);
  await writeResult(runDir, result).catch(async () => {
    await rm(join(runDir, "messages"), { recursive: true, force: true });
    await writeResult(runDir, result);
  });
}

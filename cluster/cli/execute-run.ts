import { relative } from "node:path";
import { openStatusFile } from "../../reports/campaign/files/status-file.ts";
import type { RunResult } from "../../reports/result.ts";
import { writtenPage } from "../../reports/store/run-folder.ts";
import type { KeptNode } from "../interfaces/control.ts";
import { runWatched } from "../run/lifecycle/run-watched.ts";
import { shellWord } from "../run/planning/shell-word.ts";
import type { RunRequest } from "../run/run-request.ts";
import type { RunFlags } from "./prepare-run.ts";
import type { RunOutcome } from "./run-outcome.ts";

/** Executes a prepared run, and publishes its progress in its folder. */
export async function executeRun(
  request: RunRequest,
  { nemesis = "own" }: RunFlags,
  onKept: (nodes: readonly KeptNode[]) => void = () => undefined,
): Promise<{ readonly result: RunResult; readonly outcome: RunOutcome }> {
  const { run, runDir, workload, bug } = request;
  const kept: KeptNode[] = [];
  const watched: RunRequest = {
    ...request,
    onKept: (nodes) => {
      kept.push(...nodes);
      onKept(nodes);
    },
  };
  const cell = { workload: workload.name, schedule: nemesis, subject: workload.subject };
  const now = openStatusFile(runDir, { kind: "run", name: run, total: 1 });
  const result = await runWatched(watched, {
    now,
    name: { ...cell, bug: bug?.id ?? null },
    // The result lists the error under `environment`.
    onSalvaged: () => undefined,
  }).finally(now.close);
  return { result, outcome: outcomeOf(request, result, kept) };
}

/** The command that removes a cluster that was left running. */
export function removalOf(run: string): string {
  return `npx whitewater clean ${shellWord(run)}`;
}

function outcomeOf(
  { run, runDir }: RunRequest,
  result: RunResult,
  kept: readonly KeptNode[],
): RunOutcome {
  const page = writtenPage(runDir);
  return {
    verdict: result.verdict,
    sentence: result.sentence,
    report: page === null ? null : relative(".", page),
    runDir: relative(".", runDir),
    seed: result.seed,
    repeat: result.repeat,
    operations: result.operations,
    ...(result.arrivals === undefined ? {} : { arrivals: result.arrivals }),
    droppedArrivals: result.droppedArrivals,
    faults: result.faults,
    ...(result.exercised === undefined ? {} : { exercised: result.exercised }),
    ...(kept.length === 0 ? {} : { kept: { nodes: kept, remove: removalOf(run) } }),
  };
}

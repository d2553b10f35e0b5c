import { relative } from "node:path";
import { openStatusFile } from "../../reports/campaign/files/status-file.ts";
import type { RunResult } from "../../reports/result.ts";
import { readResult, writtenPage } from "../../reports/store/run-folder.ts";
import type { KeptNode } from "../interfaces/control.ts";
import { hostedOf } from "../interfaces/deployment.ts";
import type { RunOutcome } from "../interfaces/run-outcome.ts";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import { seedMax } from "../interfaces/utilities/rng.ts";
import { executeRun, withFolder } from "../run/execute/executor.ts";
import { folderCommand, type PlanFlags, typedCommand } from "../run/planning/repeat-command.ts";
import { prepareRun, type RunSettings, type RunWatcher } from "../run/prepare/prepare-run.ts";
import { isStoredRun } from "../run/prepare/read-stored-run.ts";
import type { RunRequest } from "../run/run-request.ts";
import { openTestbed } from "./choose-driver.ts";
import { type AccessFlags, checkAccessOfRepeat } from "./kubernetes-access.ts";
import { parseInteger } from "./terminal/inputs.ts";

// What the `run` command and the library's `run` share.

/** The numbers are not validated yet. */
export type RunFlags = Omit<PlanFlags, "nodes"> &
  AccessFlags & {
    readonly driver: string;
    readonly nodes?: string | number;
    readonly seed?: string | number;
    readonly out?: string;
    readonly crashPoints?: boolean;
    readonly inline?: RunSettings["inline"];
  };

/** Plans a run and creates its folder. Throws an `InputError` or a `ClusterError`. */
export async function prepareSingleRun(
  name: string,
  { nodes, seed, out, ...flags }: RunFlags,
  watcher: RunWatcher,
): Promise<RunRequest> {
  const settings = {
    ...flags,
    ...(nodes !== undefined && { nodes: parseInteger("--nodes", `${nodes}`, 1, 99) }),
    ...(seed !== undefined && { seed: parseInteger("--seed", `${seed}`, 0, seedMax) }),
  };
  const hasSameFaults = flags.nemesis === undefined && flags.skipUnsupported !== true;
  if (flags.context !== undefined && hasSameFaults && isStoredRun(name))
    checkAccessOfRepeat(await readResult(name), flags);
  const plan = await prepareRun(name, settings, await openTestbed(watcher, flags));
  const live = !plan.driver.isSimulated && { onViolation: warnOnce(plan, watcher) };
  const request = await withFolder(plan, { ...watcher, ...live }, out);
  if (flags.inline === undefined) return request;
  // Only the run's folder has this workload as a file.
  return { ...request, repeat: folderCommand(request.runDir, plan.driver.access) };
}

/** The summary explains the anomaly. Until then, the user only needs to know that waiting is optional. */
function warnOnce(
  { shouldStop }: Pick<RunRequest, "shouldStop">,
  { onNote }: RunWatcher,
): RunRequest["onViolation"] {
  const next = shouldStop ? "stopping after the final reads" : "the run continues";
  let isWarned = false;
  return () => {
    if (!isWarned) onNote(`the live check found an anomaly; ${next}`);
    isWarned = true;
  };
}

/** Executes a prepared run, and publishes its progress in its folder. */
export async function executeSingleRun(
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
  const file = openStatusFile(runDir, { kind: "run", name: run, total: 1 });
  const status = { file, name: { ...cell, bug: bug?.id ?? null } };
  const result = await executeRun(watched, { status }).finally(file.close);
  return { result, outcome: outcomeOf(request, result, kept) };
}

/** The command that removes a cluster that was left running. */
export function removalOf({ run, driver: { access } }: RunRequest): string {
  return typedCommand("clean", run, ...(access ? ["--context", access.context] : []));
}

function outcomeOf(request: RunRequest, result: RunResult, kept: readonly KeptNode[]): RunOutcome {
  const { runDir, system } = request;
  const page = writtenPage(runDir);
  return {
    verdict: result.verdict,
    sentence: hideSecrets(result.sentence),
    report: page === null ? null : relative(".", page),
    runDir: relative(".", runDir),
    seed: result.seed,
    repeat: result.repeat,
    operations: result.operations,
    ...(result.arrivals === undefined ? {} : { arrivals: result.arrivals }),
    droppedArrivals: result.droppedArrivals,
    claims: result.claims ?? [],
    checks: result.checks.map((check) => ({
      checker: check.checker,
      verdict: check.verdict,
      summary: hideSecrets(check.summary),
      ...(check.class === undefined ? {} : { class: check.class }),
      ...((hostedOf(system) ?? request.workload.trials) && check.stats && { stats: check.stats }),
    })),
    faults: result.faults,
    ...(result.exercised === undefined ? {} : { exercised: result.exercised }),
    ...(kept.length === 0 ? {} : { kept: { nodes: kept, remove: removalOf(request) } }),
  };
}

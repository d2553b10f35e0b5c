import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { parseDocument } from "yaml";
import type { RunResult } from "../../../../reports/result.ts";
import { writeReport, writeResult } from "../../../../reports/store/run-folder.ts";
import { awaitsMasking, unmaskedAdvice } from "../../../../reports/store/shown-history.ts";
import { poissonRateMin } from "../../../../workloads/src/groups-and-phases.ts";
import { formatWorkload } from "../../../../workloads/src/reader/convert-workload.ts";
import { keepChecks, keepFaults, trustChecks } from "../../custom-code/keep-checks.ts";
import type { RunRequest } from "../../run-request.ts";
import type { ClaimRun } from "../../verdict/claims/family.ts";
import { type Copies, withCopies } from "../stages/custom-faults.ts";
import { countFromLoad } from "./count-from-load.ts";
import { finishMasking } from "./masked-history.ts";
import { saveEpisodes } from "./saved-episodes.ts";

/** Saves the run's inputs, so that it can be inspected and repeated after the original files change. */
export async function writeInputs({
  runDir,
  workload,
  system,
  faults,
}: RunRequest): Promise<Copies> {
  const copies = await keepFaults(workload, runDir);
  // A repeat does not measure again. `recordRate` adds the result.
  const { fitRate: _, ...kept } = withCopies(await keepChecks(workload, runDir), copies);
  const { source } = system;
  const text = formatWorkload(kept, { faults }, source?.path);
  if (source !== null) {
    await writeFile(join(runDir, "system.yaml"), source.text);
    await source.keepFiles(runDir, source.otherImage);
  }
  await writeFile(join(runDir, "workload.yaml"), text);
  await trustChecks(workload, runDir);
  return copies;
}

/** Messages between nodes help to explain an anomaly. Without one, they only waste disk space. */
export async function keepMessages(
  runDir: string,
  { verdict }: RunResult,
  loadNs = 0,
): Promise<void> {
  if (verdict === "invalid" || verdict === "unknown") {
    if (loadNs !== 0) await countFromLoad(runDir, loadNs, "messages");
    return;
  }
  await rm(join(runDir, "messages"), { recursive: true, force: true }).catch(() => undefined);
}

/** Writes the files that the report reads, and returns the write errors. */
export function saveResult(
  runDir: string,
  schedule: string,
  result: RunResult,
  run: ClaimRun,
): Promise<string[]> {
  return writeErrors(runDir, async () => {
    await writeFile(join(runDir, "schedule.yaml"), schedule);
    await recordRate(join(runDir, "workload.yaml"), result.fittedRate?.perSecond);
    await writeResult(runDir, result);
    await saveEpisodes(runDir, run);
    await finishMasking(runDir);
  });
}

/** Writes the page and the exports, and returns the write errors. */
export function saveReport(runDir: string, result: RunResult): Promise<string[]> {
  return writeErrors(runDir, () => writeReport(runDir, result));
}

/** Returns write errors instead of throwing them, so that they cannot hide a verdict. */
async function writeErrors(runDir: string, write: () => Promise<unknown>): Promise<string[]> {
  try {
    await write();
    return [];
  } catch (error) {
    const advice = awaitsMasking(runDir) ? unmaskedAdvice(runDir) : "The history was saved.";
    return [`cannot write the report to ${runDir} (${messageOf(error)}). ${advice}`];
  }
}

async function recordRate(file: string, perSecond: number | undefined): Promise<void> {
  if (perSecond === undefined) return;
  const workload = parseDocument(await readFile(file, "utf8"));
  workload.set("rate", `${perSecond}/s`);
  if (perSecond < poissonRateMin) workload.delete("arrivals");
  await writeFile(file, String(workload));
}

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import type { RunResult } from "../result.ts";
import { plural } from "../wording/describe.ts";
import type { Diagnosis } from "../wording/next-steps.ts";
import { decidedRuns, describeRate, type StoredRate } from "../wording/rate.ts";
import { launcher } from "./runs-folder.ts";

// Reads what `repro` and `shrink` store next to a run.

export const rateFile = "repro.json";

/** Null unless the run is invalid and can be run again. */
export async function readDiagnosis(runDir: string, result: RunResult): Promise<Diagnosis | null> {
  if (result.verdict !== "invalid" || !existsSync(join(runDir, "workload.yaml"))) return null;
  const rate = await readRate(runDir);
  return {
    launcher: launcher(),
    runDir: relative(".", runDir),
    hasImage: "image of the nodes" in result.provenance,
    rate: rate && rateSentence(rate, result),
    shrunk: await shrunkSentence(runDir),
  };
}

/** Null if the run was never repeated, or if the file is damaged. */
export async function readRate(runDir: string): Promise<StoredRate | null> {
  const { same, other, clean, undecided, exact } = await readFields(join(runDir, rateFile));
  const tally = { same, other, clean, undecided };
  if (!Object.values(tally).every(isCount)) return null;
  return { ...tally, ...(typeof exact === "boolean" && { exact }) };
}

function rateSentence(rate: StoredRate, { driver }: RunResult): string {
  const isAlways = driver === "sim" && rate.same > 0 && rate.same === decidedRuns(rate);
  if (rate.exact ?? isAlways) return "The simulator repeats this failure exactly.";
  return `The same failure recurred in ${describeRate(rate)}.`;
}

async function shrunkSentence(runDir: string): Promise<string | null> {
  const { before, after, verified, stopped } = await readFields(join(runDir, "shrink.json"));
  const isStored = verified === true && existsSync(join(runDir, "shrunk", "result.json"));
  if (!isStored || ![before?.faults, after?.faults, after?.clients].every(isCount)) return null;
  const size = `${plural(after.nodes, "node")}, ${plural(after.clients, "client")}`;
  const fewer = after.faults < before.faults ? ` (down from ${before.faults})` : "";
  const early = stopped === "done" ? "" : " Shrinking stopped early, so it may not be minimal.";
  return `The test still fails with ${size} and ${plural(after.faults, "fault")}${fewer}.${early}`;
}

/** A file that is missing or damaged has no fields. */
async function readFields(file: string) {
  const value = await readFile(file, "utf8")
    .then(JSON.parse)
    .catch(() => null);
  return value ?? {};
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

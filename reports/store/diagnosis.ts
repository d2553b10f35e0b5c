import { existsSync, readdirSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { basename, join, relative, resolve } from "node:path";
import { driverTraits } from "../drivers.ts";
import { isOfTrials, trialFindings } from "../explanation/by-checker/trial-view.ts";
import type { RunResult } from "../result.ts";
import { plural } from "../wording/describe.ts";
import type { Diagnosis } from "../wording/next-steps.ts";
import { decidedRuns, describeRate, type Tally } from "../wording/rate.ts";
import { launcher } from "./runs-folder.ts";

// Reads what `repro` and `shrink` store in a run's folder: how often the failure recurred, and the smaller test in `shrunk/`.

export const rateFile = "repro.json";
export const shrinkFile = "shrink.json";
/** Has a folder with these files for each further finding of a run. */
export const findingsFolder = "findings";

/** The size of a test, before or after shrinking. */
export type Size = {
  /** The number of injections. An entry that repeats counts each time. */
  readonly faults: number;
  readonly durationMs: number;
  readonly nodes: number;
  readonly clients: number;
  /** With a rate, clients are added up to this number whenever all are busy. Absent in older files. */
  readonly clientsMax?: number;
  readonly keys: number;
  /** Whether `swarm` adds the simulator's background faults. */
  readonly background: boolean;
};

export type ShrinkSummary = {
  readonly before: Size;
  readonly after: Size;
  readonly stopped: "done" | "budget" | "interrupted";
};

/** Null unless the run is invalid and can be run again. */
export async function readDiagnosis(runDir: string, result: RunResult): Promise<Diagnosis | null> {
  if (result.verdict !== "invalid" || !existsSync(join(runDir, "workload.yaml"))) return null;
  const rate = await readRate(runDir);
  const shrunk = await readShrunk(runDir);
  const isShrunk = originalOf(runDir) !== resolve(runDir);
  const search = isShrunk ? await readShrunk(join(runDir, "..")) : shrunk;
  return {
    launcher: launcher(),
    runDir: relative(".", runDir),
    hasImage:
      (driverTraits(result.driver).hasImages && "image of the nodes" in result.provenance) ||
      driverTraits(result.driver).needsContext,
    canSave: trialFindings(result.checks.filter(({ checker }) => checker === "trials")).length > 0,
    ...(result.access && { access: result.access }),
    rate: rate && rateSentence(rate, result),
    shrunk: shrunk && shrunkSentence(shrunk),
    done: {
      repro: search !== null || Boolean(rate?.same),
      shrink: search?.stopped === "done" || result.checks.some(isOfTrials),
    },
  };
}

/** The folder of the run that this one was shrunk from, or otherwise its own. */
export function originalOf(runDir: string): string {
  const folder = resolve(runDir);
  const isShrunk = basename(folder) === "shrunk" && existsSync(join(folder, "..", shrinkFile));
  if (!isShrunk) return folder;
  const isFurther =
    basename(resolve(folder, "../..")) === findingsFolder &&
    !existsSync(join(folder, "../result.json"));
  return resolve(folder, isFurther ? "../../.." : "..");
}

/** Whether any finding of this run has a shrunk run. */
export function hasShrunkRun(runDir: string): boolean {
  const further = join(runDir, findingsFolder);
  const names = existsSync(further) ? readdirSync(further) : [];
  return [runDir, ...names.map((name) => join(further, name))].some((one) =>
    existsSync(join(one, "shrunk")),
  );
}

/** The name of the finding that this run was shrunk for. Undefined unless it is a shrunk run. */
export async function readShrunkKind(runDir: string): Promise<string | undefined> {
  return originalOf(runDir) === resolve(runDir) ? undefined : readKind(join(runDir, ".."));
}

/** The name of the finding whose shrunk test is in this folder, if it has one. */
export async function readKind(folder: string): Promise<string | undefined> {
  const { kind } = await readFields(join(folder, shrinkFile));
  return typeof kind === "string" ? kind : undefined;
}

/** Null unless `shrunk/` has a run that confirmed the result of shrinking. */
export async function readShrunk(runDir: string): Promise<ShrinkSummary | null> {
  const { before, after, verified, stopped } = await readFields(join(runDir, shrinkFile));
  const isStored = verified === true && existsSync(join(runDir, "shrunk", "result.json"));
  const isWhole = [before?.faults, after?.faults, after?.clients].every(isCount);
  return isStored && isWhole ? { before, after, stopped } : null;
}

export function describeClients({ clients, clientsMax = clients }: Size): string {
  return `${clientsMax > clients ? `${clients} to ` : ""}${plural(clientsMax, "client")}`;
}

/** Null if the run was never repeated, or if the file is damaged. */
export async function readRate(runDir: string): Promise<Tally | null> {
  const { same, other, clean, undecided } = await readFields(join(runDir, rateFile));
  const tally = { same, other, clean, undecided };
  return Object.values(tally).every(isCount) ? tally : null;
}

function rateSentence(rate: Tally, { driver }: RunResult): string {
  const isAlways =
    driverTraits(driver).isDeterministic && rate.same > 0 && rate.same === decidedRuns(rate);
  if (isAlways) return "The simulator repeats this failure exactly.";
  return `The same failure recurred in ${describeRate(rate)}.`;
}

export function shrunkSentence({ before, after, stopped }: ShrinkSummary): string {
  const isSame = JSON.stringify(before) === JSON.stringify(after);
  const lead = isSame ? "No smaller test failed. The test has" : "The test still fails with";
  const size = `${plural(after.nodes, "node")}, ${describeClients(after)} and ${plural(after.faults, "fault")}`;
  const fewer = after.faults < before.faults ? ` (down from ${before.faults})` : "";
  const more = after.background ? ", plus the simulator's background faults" : "";
  const early = stopped === "done" ? "" : " Shrinking stopped early, so it may not be minimal.";
  return `${lead} ${size}${fewer}${more}.${early}`;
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

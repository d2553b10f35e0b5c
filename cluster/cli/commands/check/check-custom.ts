import { resolve } from "node:path";
import type { Op } from "porcupine-ts";
import { pairOperations } from "porcupine-ts/internal";
import { readHistory } from "porcupine-ts/node";
import {
  type CustomCheck,
  customCheckOf,
  mapPath,
} from "../../../../workloads/src/custom-check.ts";
import type { CheckSpec } from "../../../../workloads/src/workload.ts";
import { durationIn } from "../../../../workloads/src/yaml/units.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { maskResult } from "../../../interfaces/secrets/mask-data.ts";
import { runCustomCheck } from "../../../run/custom-code/run-custom-checks.ts";
import {
  checksFolder,
  describeCode,
  executesCode,
  storedChecks,
} from "../../../systems/archive/stored-checks.ts";
import { requireFiles } from "../../../systems/archive/stored-files.ts";
import { isTrustedRun } from "../../../systems/archive/trusted-runs.ts";
import type { Output } from "../../terminal/output.ts";
import type { CheckRequest, NamedCheck } from "./check-request.ts";
import { printNotes } from "./describe-reading.ts";
import { maskedReader } from "./masked-reader.ts";

// Lets `check` run a user's model, checker or program: one that a flag names, or the copies in a run's folder.

/**
 * The custom check that the flags name, or otherwise those of the run in `folder`. `hasBuiltIn` says whether `check` should
 * run as well. Throws an `InputError` if the run's code is not trusted.
 */
export async function customChecksFor(
  check: CheckSpec,
  folder: string | undefined,
  { chosen, isTrusted, initial, timeoutMs, optionsFor }: CheckRequest,
  output: Output,
): Promise<{ readonly custom: CustomCheck[]; readonly hasBuiltIn: boolean }> {
  const named = customCheckOf({ ...check, options: { ...check.options, initial, timeoutMs } });
  if (named !== null) {
    const options = await optionsFor(named.kind === "checker" ? named.file : "linearizable");
    return {
      custom: [named.kind === "checker" ? { ...named, options } : named],
      hasBuiltIn: false,
    };
  }
  const stored = folder === undefined ? [] : storedChecks(folder);
  const isMeant = ({ checker }: Record<string, unknown>): boolean =>
    chosen === null || (checker === check.checker && !("model" in chosen.options));
  const entries = stored.filter(executesCode).filter(isMeant);
  if (folder === undefined || entries.length === 0) return { custom: [], hasBuiltIn: true };
  if (!isTrusted && !(await isTrustedRun(folder))) {
    const lines = [
      `${folder} was not written on this machine, or was moved or changed since. Checking it executes these custom checks with your permissions:`,
      ...entries.map((entry) => `  ${describeCode(entry)}`),
      "Pass --trust to execute them, or choose a built-in check with --model or --checker.",
    ];
    throw new InputError(lines.join("\n"));
  }
  requireFiles(folder, checksFolder);
  const custom = entries.flatMap((entry) => {
    const limitMs = Math.max(timeoutMs, durationIn(entry["timeout"]) ?? 0);
    const options = { ...entry, initial, timeoutMs: limitMs };
    const spec = { checker: String(entry["checker"]), options };
    return customCheckOf(mapPath(spec, (path) => resolve(folder, path))) ?? [];
  });
  output.note(
    "using the run's own copies of its custom checks. To use an edited file, pass --model, --checker or --program",
  );
  const hasBuiltIn = stored.some((one) => one["checker"] === check.checker && !executesCode(one));
  return { custom, hasBuiltIn };
}

/** Reads a history of any format once, and runs each check on it. */
export async function checkCustom(
  checks: readonly CustomCheck[],
  file: string,
  request: CheckRequest,
  output: Output,
): Promise<NamedCheck[]> {
  if (checks.length === 0) return [];
  const { ops, ...reading } = await readWhole(file, request, output);
  const all: NamedCheck[] = [];
  for (const check of checks) {
    const { checker, tookMs, ...result } = await runCustomCheck(check, ops);
    const printed = maskResult(result.stats?.["output"]);
    if (printed !== undefined) output.note(`output of ${checker}:\n${String(printed).trimEnd()}`);
    const core = result.anomalies[0]?.core ?? [];
    all.push({ ...reading, checker, result, core, checkMs: tookMs });
  }
  return all;
}

/** For checks that run in this thread. */
export async function readWhole(
  file: string,
  request: CheckRequest,
  output: Output,
): Promise<Pick<NamedCheck, "facts" | "peakRssBytes" | "read"> & { readonly ops: readonly Op[] }> {
  const startMs = performance.now();
  const { header, ops, source, truncatedAtLine = null } = await readHistory(file, request);
  // A malformed history is bad input, and not a failure of the check.
  pairOperations(ops);
  const facts = {
    format: "jsonl",
    lines: ops.length + (truncatedAtLine === null ? 1 : 2),
    // The lines that `--ignore` hides still belong to operations.
    skipped: ops.filter(({ process, f }) => process === "nemesis" && f !== "ignored").length,
    truncatedAtLine,
    ...source,
    model: null,
    operationCount: ops.filter(({ type }) => type === "invoke").length,
    parseMs: performance.now() - startMs,
  };
  printNotes(output, facts);
  // The report must get the lines that the check got, or it would highlight other operations.
  return { ops, facts, peakRssBytes: 0, read: maskedReader({ header, ops }) };
}

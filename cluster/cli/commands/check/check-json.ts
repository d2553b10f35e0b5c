import type { CheckResult } from "porcupine-ts";
import { withClientNames } from "porcupine-ts/internal";
import type { FileFacts } from "porcupine-ts/node";
import { notesOnReading } from "./describe-reading.ts";

/** The result of a check in any mode. A field is null if that mode does not provide it. */
export type Checked = {
  readonly file: string;
  readonly checker: string;
  readonly result: CheckResult;
  readonly facts: (Omit<FileFacts, "parseMs"> & { readonly parseMs: number | null }) | null;
  readonly core: readonly object[];
  /** Null with `--follow`, which mostly waits. */
  readonly checkMs: number | null;
  readonly peakRssBytes: number;
};

/** What `check --json` prints, with and without `--follow`. Times in milliseconds, memory in megabytes of 2^20 bytes. */
export function checkJson(checked: Checked): object {
  const { file, checker, result, facts, core, checkMs, peakRssBytes } = checked;
  const { verdict, summary, anomalies, progress, stats = {} } = result;
  return {
    verdict,
    operationCount: facts?.operationCount ?? null,
    partitions: stats["partitions"] ?? null,
    parseMs: rounded(facts?.parseMs ?? null),
    checkMs: rounded(checkMs),
    peakRssMb: rounded(peakRssBytes / 2 ** 20),
    engine: stats["engine"] ?? null,
    core,
    reason: withClientNames(anomalies[0]?.reason ?? summary, facts?.clientNames),
    history: file,
    format: facts?.format ?? null,
    checker,
    model: facts?.model ?? null,
    lines: facts?.lines ?? null,
    skippedLines: facts?.skipped ?? null,
    nilReads: facts?.nilReads ?? 0,
    clientNames: facts?.clientNames ?? {},
    truncatedAtLine: facts?.truncatedAtLine ?? null,
    notes: facts === null ? [] : notesOnReading(facts),
    accounting: result.accounting ?? null,
    progress: progress ?? null,
    // For transactions: the weakest isolation levels that are violated, and the strongest that still hold.
    ...("excluded" in stats && { excluded: stats["excluded"], strongest: stats["strongest"] }),
    anomalies,
    stats,
  };
}

function rounded(value: number | null): number | null {
  return value === null ? null : Math.round(value * 1000) / 1000;
}

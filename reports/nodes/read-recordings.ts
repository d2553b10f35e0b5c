import { readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { Op } from "porcupine-ts";
import { hasCode } from "../errors.ts";
import { LoadScan, type LoadStructure } from "../operations/load-structure.ts";
import type { KeyShards } from "../operations/locate.ts";
import type { OperationTable } from "../operations/operation-table.ts";
import type { RunResult } from "../result.ts";
import type { RunFiles, TraceExcerpts } from "../run-files.ts";
import { isRecord } from "../schema/shapes.ts";
import { anomalyWindows } from "./anomaly-windows.ts";
import { type LineScan, parseJsonLine } from "./byte-lines.ts";
import { eachLine } from "./file-lines.ts";
import { LogScan } from "./log-lines.ts";
import { joinMessages, MessageScan, noMessages } from "./messages.ts";
import { compareNodes } from "./node-order.ts";
import { type ReportedRoles, reportedRoles } from "./reported-roles.ts";
import { TraceScan } from "./trace-scan.ts";

/** Reads `trace/`, `messages/` and `logs/` of a run's folder; all of them are optional. */
export async function readInside(
  folder: string,
  result: RunResult,
  table: OperationTable,
): Promise<Pick<RunFiles, "trace" | "around">> {
  const windows = anomalyWindows(result, table);
  const endNs = result.durationMs * 1e6;
  const traces = await readEach(join(folder, "trace"), ".jsonl", (file) =>
    scanned(file, new TraceScan(windows, endNs)),
  );
  const trace = linesOf(traces);
  if (windows.length === 0) {
    return { trace, around: { traces, windows, messages: noMessages, logs: {} } };
  }
  const startedMs = Date.parse(result.startedAt);
  const logs = await readEach(join(folder, "logs"), ".log", async (file) => {
    const wall = traces[basename(file, ".log")]?.wall ?? { at: [], value: [] };
    const log = await scanned(file, new LogScan(windows, { wall, startedMs }));
    const lines = log.lines.map(({ at, text }) => ({ at, text: stripVTControlCharacters(text) }));
    return { ...log, lines };
  });
  const messages = await readEach(join(folder, "messages"), ".jsonl", (file) =>
    scanned(file, new MessageScan(windows)),
  );
  return { trace, around: { traces, windows, messages: joinMessages(messages, windows), logs } };
}

/** Reads the run-wide parts of each node's trace. Empty if the nodes left no traces. */
export async function readTraces(folder: string): Promise<TraceExcerpts["traces"]> {
  // No chart is drawn from these. With an infinite end, the scan parses no lines just to sample them.
  const read = (file: string) => scanned(file, new TraceScan([], Infinity));
  return readEach(join(folder, "trace"), ".jsonl", read);
}

const nemesisMark = Buffer.from('"nemesis"');
const shardMark = Buffer.from('"shard":');

/** The roles, phases and groups in a history file. Operations are parsed only in phases, and to fill `shards` once a line has named one. */
export async function readNemesisLines(
  history: string,
  shards?: KeyShards,
): Promise<{ readonly roles: ReportedRoles; readonly load: LoadStructure }> {
  const lines: unknown[] = [];
  const scan = new LoadScan();
  let hasShards = false;
  await eachLine(history, (bytes, from, end) => {
    const text = bytes.subarray(from, end);
    hasShards ||= shards !== undefined && text.includes(shardMark);
    if (!scan.needsOperations && !hasShards && !text.includes(nemesisMark)) return;
    const line = parseJsonLine(bytes.toString("utf8", from, end));
    // A recorder that was killed leaves an incomplete last line.
    if (!isRecord(line)) return;
    if (line["process"] === "nemesis") lines.push(line);
    scan.push(line as unknown as Op);
    shards?.push(line as unknown as Op);
  });
  return { roles: reportedRoles(lines), load: scan.result() };
}

/** Reads line by line, because the file of a long run may exceed the maximum string length. */
async function scanned<T>(file: string, scan: LineScan<T>): Promise<T> {
  await eachLine(file, scan.take);
  return scan.result();
}

/** The lines of each trace that the report uses. */
export function linesOf(traces: TraceExcerpts["traces"]): RunFiles["trace"] {
  return Object.fromEntries(Object.entries(traces).map(([node, { lines }]) => [node, lines]));
}

/** Applies `read` to each file with this suffix, keyed by its name without the suffix. Empty for a missing folder. */
export async function readEach<T>(
  folder: string,
  extension: string,
  read: (file: string) => Promise<T>,
): Promise<Record<string, T>> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((error: unknown) => {
    if (hasCode(error, "ENOENT") || hasCode(error, "ENOTDIR")) return [];
    throw error;
  });
  const found: [string, T][] = [];
  const files = entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name);
  for (const file of files.filter((name) => name.endsWith(extension)).sort(compareNodes)) {
    found.push([basename(file, extension), await read(join(folder, file))]);
  }
  return Object.fromEntries(found);
}

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { NodeName, TraceLine } from "../node-env.ts";
import { traceEnds } from "../node-launch.ts";
import type { TracesToCheck } from "../trace-check.ts";
import { mergeTraceFiles, openTraceFile, type TraceFile } from "./trace-lines.ts";

/**
 * Streams a run's trace lines in time order. Calls `onMissing` where a node's lines are missing before its next line.
 * `problem` says why the traces are incomplete, or is null. Never throws.
 */
export async function readTraces(
  traces: TracesToCheck,
  onLine: (line: TraceLine) => void,
  onMissing: (node: NodeName) => void,
): Promise<{ readonly problem: string | null; readonly notes: readonly string[] }> {
  /** The first reason why each node's trace is incomplete. */
  const gaps = new Map<NodeName, string>();
  const onGap = (node: NodeName, reason: string): void => {
    onMissing(node);
    if (!gaps.has(node)) gaps.set(node, reason);
  };
  const opened = await openAll(traces, onGap);
  const previous = new Map<NodeName, TraceLine>();
  let problem: string | null = null;
  try {
    await mergeTraceFiles([...opened.values()], (line) => {
      const { node, mono } = line;
      if (mono > traces.untilNs) return;
      if (!follows(previous.get(node), line)) {
        onGap(node, `lines before ${(mono / 1e9).toFixed(1)} s are missing`);
      }
      previous.set(node, line);
      onLine(line);
    });
  } catch (error) {
    problem = `the traces could not be read: ${String(error)}`;
  }
  const notes: string[] = [];
  for (const [node, file] of opened) {
    const bad = file.badLines();
    const lines = bad === 1 ? "1 line" : `${bad} lines`;
    if (bad > 0) notes.push(`the trace of ${node} has ${lines} with truncated or corrupt data`);
    await file.close().catch(() => undefined);
  }
  if (gaps.size > 0) problem ??= [...gaps].map(([node, why]) => `${node}: ${why}`).join("; ");
  return { problem, notes };
}

async function openAll(
  { runDir, nodes }: TracesToCheck,
  onGap: (node: NodeName, reason: string) => void,
): Promise<Map<NodeName, TraceFile>> {
  const opened = new Map<NodeName, TraceFile>();
  for (const node of nodes) {
    try {
      opened.set(node, await openTraceFile(join(runDir, "trace", `${node}.jsonl`)));
    } catch {
      onGap(node, "its trace is missing");
    }
    const log = await readFile(join(runDir, "logs", `${node}.log`), "utf8").catch(() => "");
    if (log.includes(traceEnds)) onGap(node, "its trace ended early");
  }
  return opened;
}

/** Whether the sequence numbers show no gap. An incarnation that was killed before it wrote a line had no visible effect. */
function follows(previous: TraceLine | undefined, { inc, seq }: TraceLine): boolean {
  if (previous === undefined) return inc === 1 && seq === 0;
  return seq === (previous.inc === inc ? previous.seq + 1 : 0);
}

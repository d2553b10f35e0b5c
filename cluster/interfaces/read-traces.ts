import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { NodeName, TraceLine } from "./node-env.ts";
import { traceEnds } from "./node-launch.ts";
import type { TracesToCheck } from "./trace-check.ts";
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
  const gaps = new Gaps(onMissing);
  const opened = await openAll(traces, gaps);
  let problem: string | null = null;
  try {
    await mergeTraceFiles([...opened.values()], (line) => {
      if (line.mono > traces.untilNs) return;
      gaps.look(line);
      onLine(line);
    });
  } catch (error) {
    problem = `the traces could not be read: ${String(error)}`;
  }
  for (const [node, file] of opened) {
    const bad = file.badLines();
    const lines = bad === 1 ? "1 line" : `${bad} lines`;
    if (bad > 0)
      gaps.notes.push(`the trace of ${node} has ${lines} with truncated or corrupt data`);
    await file.close().catch(() => undefined);
  }
  return { problem: problem ?? gaps.problem(), notes: gaps.notes };
}

async function openAll(
  { runDir, nodes }: TracesToCheck,
  gaps: Gaps,
): Promise<Map<NodeName, TraceFile>> {
  const opened = new Map<NodeName, TraceFile>();
  for (const node of nodes) {
    try {
      opened.set(node, await openTraceFile(join(runDir, "trace", `${node}.jsonl`)));
    } catch {
      gaps.lost(node, "its trace is missing");
    }
    const log = await readFile(join(runDir, "logs", `${node}.log`), "utf8").catch(() => "");
    if (log.includes(traceEnds)) gaps.lost(node, "its trace ended early");
  }
  return opened;
}

/** Detects missing lines from gaps in their sequence numbers. */
class Gaps {
  readonly notes: string[] = [];
  readonly #onMissing: (node: NodeName) => void;
  readonly #last = new Map<NodeName, { readonly inc: number; readonly seq: number }>();
  readonly #lost = new Map<NodeName, string>();

  constructor(onMissing: (node: NodeName) => void) {
    this.#onMissing = onMissing;
  }

  /** An incarnation that was killed before it wrote a line had no visible effect. */
  look({ node, inc, seq, mono }: TraceLine): void {
    const last = this.#last.get(node);
    const isNext = last?.inc === inc ? seq === last.seq + 1 : seq === 0;
    const isFirst = last !== undefined || inc === 1;
    if (!isNext || !isFirst)
      this.lost(node, `lines before ${(mono / 1e9).toFixed(1)} s are missing`);
    this.#last.set(node, { inc, seq });
  }

  lost(node: NodeName, what: string): void {
    this.#onMissing(node);
    if (!this.#lost.has(node)) this.#lost.set(node, what);
  }

  problem(): string | null {
    const lost = [...this.#lost].map(([node, what]) => `${node}: ${what}`);
    return lost.length === 0 ? null : lost.join("; ");
  }
}

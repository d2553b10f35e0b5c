import { refuse } from "../base/errors.ts";
import { int32Max } from "../base/numbers.ts";
import { plural } from "../base/plural.ts";
import { transactionFunction } from "../contracts/refuse-foreign.ts";
import type { HistoryReader, OperationSink, ReadSummary } from "../history/operation-sink.ts";
import { halfWritten, TextLines } from "./lines.ts";
import { shown } from "./op-fields.ts";
import { OpLines } from "./op-lines.ts";

const pattern = /^([rw])\s*\(\s*([^\s,()]+)\s*,\s*([^\s,()]+)\s*,\s*(-?\d+)\s*,\s*(-?\d+)\s*\)$/;
/** The transaction number of a write that was rolled back. */
const aborted = "-1";

type Step = [f: string, key: unknown, value: unknown];
type Transaction = {
  readonly line: number;
  readonly session: string;
  readonly type: "ok" | "fail";
  readonly value: Step[];
};

export function isPlumeLine(text: string): boolean {
  return pattern.test(text.trim());
}

/**
 * Reads the text format of PolySI, Plume and AWDIT: `r(key,value,session,txn)` or `w(...)` on each line. It records the order
 * within each session, but no real time. Every key starts as 0.
 */
export class PlumeReader implements HistoryReader {
  readonly model: string | null = null;
  readonly #operations: OpLines;
  readonly #lines = new TextLines((text, line, isEnded) => this.#take(text.trim(), line, isEnded));
  /** In the order of their first lines. The lines of different transactions may interleave. */
  readonly #transactions = new Map<string, Transaction>();
  readonly #keysWrittenZero = new Set<unknown>();
  /** Whether some session number does not fit a process number. All sessions are then names. */
  #hasWideSession = false;
  line = 0;

  constructor(sink: OperationSink) {
    this.#operations = new OpLines(sink, { keyPlace: "nowhere" });
  }

  push(chunk: Uint8Array): void {
    this.#lines.push(chunk);
    this.line = this.#lines.line;
  }

  end(): ReadSummary {
    this.#lines.end();
    const sourceLines: number[] = [];
    let initialReads = 0;
    this.#dropExplainedAborts();
    for (const { line, session, ...fields } of this.#transactions.values()) {
      for (const step of fields.value) {
        if (step[2] !== 0 || this.#keysWrittenZero.has(step[1])) continue;
        step[2] = null;
        initialReads++;
      }
      this.line = line;
      sourceLines.push(line, line);
      const process = this.#hasWideSession ? session : Number(session);
      this.#operations.add({ ...fields, process, f: transactionFunction }, line);
    }
    const initial = `every key starts as 0, so ${plural(initialReads, "read")} of 0 saw the initial state, shown as null`;
    return {
      ...this.#operations.summary,
      lines: this.#lines.line,
      sourceLines,
      notes: initialReads > 0 ? [initial] : [],
      truncatedAtLine: null,
      integersMax: null,
    };
  }

  /** A retry writes the same value again. If it commits, a read of that value is no aborted read. */
  #dropExplainedAborts(): void {
    for (const { type, value } of this.#transactions.values()) {
      if (type === "ok")
        for (const step of value) if (step[0] === "w") this.#transactions.delete(step.join());
    }
  }

  #take(text: string, line: number, isEnded: boolean): void {
    if (isBlankOrComment(text)) return;
    const [, f, key = "", value = "", session = "", number] = pattern.exec(text) ?? [];
    if (f === undefined) {
      if (!isEnded && !text.endsWith(")")) refuse(line, halfWritten);
      refuse(line, `expected r(key,value,session,txn) or w(...), got ${shown(text)}`);
    }
    const step: Step = [f, scalarOf(key), scalarOf(value)];
    const type = number === aborted ? "fail" : "ok";
    // Aborted writes are a set, and the initial state explains every read of 0.
    const id = type === "fail" ? step.join() : `${session} ${number}`;
    if (type === "fail" && (this.#transactions.has(id) || step[2] === 0)) return;
    const known = this.#transactions.get(id) ?? { line, session, type, value: [] };
    this.#transactions.set(id, known);
    this.#hasWideSession ||= Number(session) < 0 || Number(session) > int32Max;
    known.value.push(step);
    if (f === "w" && step[2] === 0) this.#keysWrittenZero.add(step[1]);
  }
}

export function isBlankOrComment(text: string): boolean {
  return /^\s*(?:$|#|\/\/)/.test(text);
}

/** A 64-bit integer stays a string, because a number would round it. */
function scalarOf(text: string): unknown {
  return /^-?\d{1,15}$/.test(text) ? Number(text) : text;
}

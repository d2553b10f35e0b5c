import { refuse } from "../base/errors.ts";
import { transactionFunction } from "../contracts/refuse-foreign.ts";
import type { KnownOrder } from "../history/operation-sink.ts";
import { nameOf, type OpFields } from "./op-fields.ts";

const steps: ReadonlySet<string> = new Set(["r", "w", "append"]);

/** Whether a value is a list of micro-operations, such as `[[:r :x] [:w :y 1]]`. */
export function isTransaction(value: unknown): value is readonly (readonly unknown[])[] {
  return (
    Array.isArray(value) && value.every((step) => Array.isArray(step) && steps.has(nameOf(step[0])))
  );
}

/**
 * Fills in what histories for Elle often leave out: `f`, `process`, the invocations, and the result in `[:r :x]`. The first
 * transaction decides whether the file has processes and invocations. A later line that differs is an error, because the file
 * has then lost lines.
 */
export class LooseTransactions {
  knownOrder: KnownOrder = "real-time";
  readonly notes: Set<string> = new Set();
  #first: { readonly hasProcess: boolean; readonly hasInvocations: boolean } | null = null;
  #processes = 0;
  /** Without processes: the numbers given to the open invocations of each shape. */
  readonly #open = new Map<string, number[]>();

  /** Returns the complete lines that this line stands for, or null if it is no transaction. */
  complete(written: OpFields, type: string, line: number): readonly OpFields[] | null {
    const fields = withGroupAsKey(written);
    const { f = null, process = null, key = null, value } = fields;
    const isImplied = f === null && (isTransaction(value) || this.#first !== null);
    if (!(isImplied || nameOf(f) === transactionFunction) || nameOf(process) === "nemesis") {
      return null;
    }
    this.#first ??= { hasProcess: process !== null, hasInvocations: type === "invoke" };
    const { hasProcess, hasInvocations } = this.#first;
    if (!hasProcess && process !== null) {
      refuse(line, "this transaction has a :process, but the first has none. Give one to all.");
    }
    const whole = { ...fields, f: transactionFunction, value: this.#padded(value, type) };
    if (!hasProcess) this.notes.add("no transaction has a process, so each is its own client");
    if (hasInvocations) {
      return [hasProcess ? whole : { ...whole, process: this.#pair(key, whole.value, type, line) }];
    }
    if (type === "invoke") {
      const problem = "this is an invocation, but the first transaction completes without one";
      refuse(line, `${problem}. Restore the start of the file, or remove all invocations.`);
    }
    this.knownOrder = hasProcess ? "session" : "none";
    const completion = { ...whole, time: null, process: process ?? this.#processes++ };
    return [{ ...completion, type: "invoke", error: null }, completion];
  }

  #padded(value: unknown, type: string): unknown {
    if (!Array.isArray(value) || !value.some(isShortRead)) return value;
    if (type === "ok") this.notes.add("a completed read without a result counts as a read of nil");
    return value.map((step) => (isShortRead(step) ? [...step, null] : step));
  }

  /** Written values are unique, so a completion's keys and writes identify its invocation unless it only reads. */
  #pair(group: unknown, value: unknown, type: string, line: number): number {
    const parts = isTransaction(value) ? value : [];
    const known = parts.map((step) => (nameOf(step[0]) === "r" ? step[1] : step));
    const shape = JSON.stringify([group, known]);
    const open = this.#open.get(shape) ?? [];
    if (type === "invoke") {
      this.#open.set(shape, [...open, this.#processes]);
      return this.#processes++;
    }
    // Either invocation could be this one's, so its start is unknown.
    if (open.length > 1) this.knownOrder = "none";
    const process = open.shift();
    if (open.length === 0) this.#open.delete(shape);
    return process ?? refuse(line, "no open invocation has these keys and writes. Add :process.");
  }
}

/** `jepsen.independent` writes the transaction of a group as `[group steps]`. */
function withGroupAsKey(fields: OpFields): OpFields {
  const { key = null, value } = fields;
  if (key !== null || !Array.isArray(value) || value.length !== 2) return fields;
  return isTransaction(value[1]) ? { ...fields, key: value[0], value: value[1] } : fields;
}

function isShortRead(step: unknown): step is readonly unknown[] {
  return Array.isArray(step) && step.length === 2 && nameOf(step[0]) === "r";
}

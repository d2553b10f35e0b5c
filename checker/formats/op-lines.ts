import { HistoryError, refuse } from "../base/errors.ts";
import { canonicalJson } from "../base/json.ts";
import { int32Max, isCount } from "../base/numbers.ts";
import type { OperationSink, ReadSummary } from "../history/operation-sink.ts";
import { takeApart } from "../history/value-form.ts";
import { Journal, lineTypes } from "./journal.ts";
import { LooseTransactions } from "./loose-transactions.ts";
import { nameOf, type OpFields, refuseMisplacedResult, shown, valueOfLine } from "./op-fields.ts";
import { type KeyPlace, OpKeys } from "./op-keys.ts";
import { Processes, refuseSkippedOperation, withClientNames } from "./processes.ts";

/**
 * The meaning of an `ok` read of nil: no information, as in Jepsen's models (`unknown`), or that the key was absent
 * (`absent`), as in Whitewater's histories. By default it is `unknown`, except on a key that has had an `add`, an `append` or a
 * `transfer`: only Jepsen's registers give nil that meaning, and skipping the read would hide the loss of the whole object.
 */
export type NilReading = "unknown" | "absent";

/** The error of a read that returned nil, in a history where nil carries no information. */
export const ignoredNil = "nil, ignored by the check";

export type OpLinesOptions = {
  /** Set if the format defines it. Otherwise the first operation decides. */
  readonly keyPlace?: KeyPlace;
  readonly nil?: NilReading | undefined;
  /** Arrays that were marked as `[key value]`. */
  readonly tuples?: WeakSet<object>;
};

/** The part of a summary that does not depend on the file's syntax. */
export type LinesSummary = Omit<ReadSummary, "lines" | "truncatedAtLine" | "integersMax">;

const reads: ReadonlySet<string | null> = new Set(["read", "get"]);
const accumulations: ReadonlySet<string | null> = new Set(["add", "append", "transfer"]);

const repeatedIndex =
  "some indexes repeat or decrease, so the order of the lines counts, and those transactions have the next free number";

/**
 * Adds lines to a journal for every format that has Jepsen's fields, so that a history means the same in each format. The
 * fields are `type`, `process`, `f` and, if known, `value error time index key node`.
 *
 * Nemesis lines are events without an operation (see `Processes`). The order of lines takes precedence over their times,
 * because older histories use the wall clock.
 */
export class OpLines {
  nil: NilReading | undefined;
  #nilReads = 0;
  /** The ids of the keys that hold a set, a list, a counter or a bank. */
  readonly #accumulating = new Set<number>();
  readonly #processes = new Processes();
  readonly #sink: OperationSink;
  readonly #journal: Journal;
  readonly #keys: OpKeys;
  readonly #transactions = new LooseTransactions();
  #lastIndex = -1;
  #lastCallIndex = -1;
  #lastTime = -Infinity;
  #untimedLine: number | undefined;

  constructor(sink: OperationSink, { keyPlace, nil, tuples }: OpLinesOptions = {}) {
    this.#sink = sink;
    this.#journal = new Journal(sink);
    this.#keys = new OpKeys(keyPlace ?? null, tuples ?? new WeakSet());
    this.nil = nil;
  }

  /** What was left out or renamed so far. */
  get summary(): LinesSummary {
    const { knownOrder, notes } = this.#transactions;
    return {
      skipped: this.#journal.skipped,
      nilReads: this.#nilReads,
      clientNames: this.#processes.names,
      ...(this.#lastTime > -Infinity && this.#untimedLine && { untimedLine: this.#untimedLine }),
      ...(knownOrder !== "real-time" && { knownOrder }),
      ...(notes.size > 0 && { notes: [...notes] }),
    };
  }

  isClient(process: unknown, type: string, line: number): boolean {
    return this.#processes.numberOf(process, type, line) !== null;
  }

  add(fields: OpFields, line: number): void {
    const lines = this.#transactions.complete(fields, nameOf(fields["type"]), line);
    if (lines === null) this.#add(fields, line, false);
    else for (const whole of lines) this.#add(whole, line, true);
  }

  #add(fields: OpFields, line: number, isTransaction: boolean): void {
    const type = nameOf(fields["type"]);
    if (!isLineType(type)) {
      const other = Object.keys(fields).find((name) => !type && isLineType(nameOf(fields[name])));
      const got = shown(fields["type"]) + (other ? `. Rename "${other}" to "type".` : "");
      refuse(line, `expected :invoke, :ok, :fail or :info as :type, got ${got}`);
    }
    const { event } = this.#journal;
    event.time = this.#timeOf(fields["time"], line);
    const process = this.#processes.numberOf(fields["process"], type, line);
    const f = nameOf(fields["f"]);
    const known = this.#sink.knownAs === undefined ? f : this.#sink.knownAs(f);
    if (process === null) {
      refuseSkippedOperation(fields["process"], known, line);
      this.#journal.skip(line);
      return;
    }
    if (!isKnown(fields["time"])) this.#untimedLine ??= line;
    if (f === "") refuse(line, `expected a keyword as :f, got ${shown(fields["f"])}`);
    event.index = isTransaction
      ? this.#transactionIndexOf(fields["index"], type === "invoke", line)
      : this.#indexOf(fields["index"], this.#lastIndex, line);
    event.process = process;
    event.f = this.#sink.functions.intern(f);
    const { key, value } = this.#keys.split(known, fields, type === "invoke", line);
    event.key = key === null ? -1 : this.#sink.keys.intern(key);
    const node = nameOf(fields["node"]);
    event.node = node === "" ? -1 : this.#sink.nodes.intern(node);
    takeApart(valueOfLine(known, type, value), this.#sink.values, event);
    if (accumulations.has(known)) this.#accumulating.add(event.key);
    const isNil = type === "ok" && !isKnown(value) && reads.has(known);
    if (isNil) refuseMisplacedResult(fields, line);
    const isUnknown = isNil && this.#nilOf(known, process, value) === "unknown";
    if (isUnknown) this.#nilReads++;
    const error = isUnknown ? ignoredNil : errorOfLine(known, fields, value);
    event.error = error === "" ? 0 : this.#journal.errorOf(error);
    try {
      // A failed read saw nothing and did nothing.
      this.#journal.add(lineTypes[isUnknown ? "fail" : type], line);
    } catch (error) {
      if (error instanceof HistoryError) {
        error.message = withClientNames(error.message, this.#processes.names);
      }
      throw error;
    }
  }

  /** Only an explicit nil can mean an empty object. A line without a result says nothing. */
  #nilOf(f: string | null, process: number, value: unknown): NilReading {
    const isEmpty =
      value === null && f === "read" && this.#accumulating.has(this.#journal.keyOf(process));
    return this.nil ?? (isEmpty ? "absent" : "unknown");
  }

  /** Unknown (NaN) where the clock stepped back. */
  #timeOf(time: unknown, line: number): number {
    if (time === undefined || time === null) return NaN;
    if (typeof time !== "number") refuse(line, `expected a number as :time, got ${shown(time)}`);
    if (time < this.#lastTime) return NaN;
    this.#lastTime = time;
    return time;
  }

  /** Results name a transaction by the index of its invocation, so only those indexes must differ. */
  #transactionIndexOf(field: unknown, isInvoke: boolean, line: number): number {
    const index = this.#indexOf(field, -1, line);
    if (!isInvoke) return index;
    if (index > this.#lastCallIndex) this.#lastCallIndex = index;
    else {
      this.#lastCallIndex++;
      this.#transactions.notes.add(repeatedIndex);
    }
    return this.#lastCallIndex;
  }

  #indexOf(field: unknown, last: number, line: number): number {
    const index = field ?? this.#journal.count;
    if (!isCount(index))
      refuse(line, `expected a non-negative integer as :index, got ${shown(index)}`);
    if (index <= last || index > int32Max) {
      refuse(line, `expected an index from ${last + 1} to ${int32Max}, got ${index}`);
    }
    this.#lastIndex = index;
    return index;
  }
}

function isKnown(value: unknown): boolean {
  return value !== null && value !== undefined;
}

function isLineType(name: string): name is keyof typeof lineTypes {
  return Object.hasOwn(lineTypes, name);
}

/** Jepsen's queue clients report an empty queue as `:exhausted` or `:empty`, in the error or in the value. */
export function errorOfLine(f: string | null, fields: OpFields, value: unknown): string {
  const error = errorOf(fields["error"]);
  if (f !== "dequeue" || nameOf(fields["type"]) !== "fail") return error;
  return ["exhausted", "empty"].includes(error || errorOf(value)) ? "empty" : error;
}

/** An error as text, "" for none. */
export function errorOf(error: unknown): string {
  if (error === undefined || error === null) return "";
  return typeof error === "string" ? error.replace(/^:/, "") : canonicalJson(error);
}

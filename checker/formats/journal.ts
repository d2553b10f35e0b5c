import { refuse } from "../base/errors.ts";
import { grown } from "../base/grown.ts";
import { errorsMax, internError } from "../history/names.ts";
import type { OperationSink, SinkEvent } from "../history/operation-sink.ts";
import { emptyEvent } from "../history/operation-sink.ts";
import { never, outcomes } from "../history/operations.ts";
import { leftOut } from "../history/operations-builder.ts";
import { refusals } from "../history/pairing.ts";

/** Codes of the kinds of lines. */
export const lineTypes = { invoke: 0, ok: 1, fail: 2, info: 3 } as const;

/** A process's state is the number of its open operation, or one of these codes. A process is retired after an `info`. */
const idle = -1;
const retired = -2;

/** Processes with lower numbers are stored directly in arrays. */
const denseMax = 2 ** 22;

/**
 * Pairs the lines of a history that has separate call and return lines, and passes them to a sink. Throws `HistoryError` if
 * time goes backwards or, like `pairOperations`, if single-threaded clients could not have recorded the history. Memory grows
 * only with the number of processes.
 */
export class Journal {
  /** The fields of the line that is to be added; `outcome` and `position` are written by `add`. */
  readonly event: SinkEvent = emptyEvent();
  readonly #sink: OperationSink;
  /** The number of non-client lines. */
  skipped: number = 0;
  #count = 0;
  #time = -Infinity;
  #open: Int32Array = new Int32Array(64).fill(idle);
  /** `f`, `key` and position of the open operation of each process. */
  #f: Int32Array = new Int32Array(64);
  #key: Int32Array = new Int32Array(64);
  #call: Int32Array = new Int32Array(64);
  /** The array index of each process with a high number. */
  readonly #sparse = new Map<number, number>();
  readonly #endings = new Map<number, number>();

  constructor(sink: OperationSink) {
    this.#sink = sink;
  }

  /** Events so far: the position of the next one. */
  get count(): number {
    return this.#count;
  }

  /** Counts a non-client (nemesis) event. */
  skip(line: number): void {
    this.#checkTime(line);
    this.#advance(line);
    this.skipped++;
  }

  /** Adds `event` as a line of this kind. A completion may leave `key` -1. */
  add(type: number, line: number): void {
    const { event } = this;
    this.#checkTime(line);
    event.position = this.#advance(line);
    const place = this.#placeOf(event.process);
    const state = this.#open[place] as number;
    if (type === lineTypes.invoke) {
      if (state !== idle) this.#refuse(place, state, line);
      this.#open[place] = this.#sink.onCall(event);
      this.#f[place] = event.f;
      this.#key[place] = event.key;
      this.#call[place] = event.position;
      return;
    }
    if (state < 0) this.#refuse(place, state, line);
    this.#checkSame(place, line);
    event.key = this.#key[place] as number;
    event.outcome = this.#outcomeOf(type, event.error);
    if (event.outcome === outcomes.open) event.position = never;
    this.#open[place] = type === lineTypes.info ? retired : idle;
    this.#sink.onReturn(state, event);
  }

  /** The key of the process's latest invocation, which its completion may leave out. */
  keyOf(process: number): number {
    const place = this.#placeOf(process);
    return this.#key[place] as number;
  }

  /** The id of an error. */
  errorOf(text: string): number {
    return internError(this.#sink.errors, text);
  }

  /** Like `errorOf`, for plain ASCII bytes. */
  errorOfBytes(bytes: Uint8Array, from: number, to: number): number {
    const { errors } = this.#sink;
    if (errors.list.length < errorsMax) return errors.internBytes(bytes, from, to);
    return this.errorOf(String.fromCharCode(...bytes.subarray(from, to)));
  }

  #outcomeOf(type: number, error: number): number {
    if (type === lineTypes.ok) return outcomes.ok;
    const kind = type * 256 + error;
    let outcome = this.#endings.get(kind);
    if (outcome === undefined) {
      const text = this.#sink.errors.list[error] ?? "";
      if (type === lineTypes.fail) outcome = refusals.has(text) ? outcomes.refused : leftOut;
      else outcome = text === "ErrMaybe" ? outcomes.maybe : outcomes.open;
      this.#endings.set(kind, outcome);
    }
    return outcome;
  }

  #advance(line: number): number {
    const position = this.#count;
    if (position >= never) refuse(line, `expected at most ${never} events, got one more`);
    this.#count = position + 1;
    return position;
  }

  #checkTime(line: number): void {
    const { time } = this.event;
    if (time < this.#time) {
      refuse(line, `time goes backwards: expected ${this.#time} or later, got ${time}`);
    }
    // NaN compares as false and is never stored, so a line without a time has no effect.
    if (time > this.#time) this.#time = time;
  }

  #placeOf(process: number): number {
    let place = process;
    if (process >= denseMax) {
      place = this.#sparse.get(process) ?? denseMax + this.#sparse.size;
      this.#sparse.set(process, place);
    }
    if (place >= this.#open.length) this.#grow(place);
    return place;
  }

  #grow(place: number): void {
    this.#open = grown(this.#open, place + 1, idle);
    this.#f = grown(this.#f, place + 1);
    this.#key = grown(this.#key, place + 1);
    this.#call = grown(this.#call, place + 1);
  }

  #checkSame(place: number, line: number): void {
    const { f, key, process } = this.event;
    const open = this.#call[place] ?? 0;
    const { functions, keys } = this.#sink;
    if (f !== this.#f[place]) {
      const own = functions.list[this.#f[place] ?? 0];
      const got = functions.list[f];
      refuse(
        line,
        `expected process ${process} to complete "${own}" (event ${open}), got "${got}"`,
      );
    }
    if (key !== -1 && key !== this.#key[place]) {
      const own = keys.list[this.#key[place] ?? -1] ?? "none";
      const got = keys.list[key];
      refuse(
        line,
        `expected process ${process} to complete key ${own} (event ${open}), got ${got}`,
      );
    }
  }

  #refuse(place: number, state: number, line: number): never {
    const who = `process ${this.event.process}`;
    if (state === retired) refuse(line, `${who} is used again after an info completion`);
    if (state === idle) refuse(line, `${who} completes an operation that it never invoked`);
    refuse(line, `${who} invokes while its operation from event ${this.#call[place]} is pending`);
  }
}

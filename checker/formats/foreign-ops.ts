import type { Op } from "../history/history.ts";
import type { FunctionMap } from "../history/mapped-sink.ts";
import { toOp } from "../history/op-codec.ts";
import { nameOf, type OpFields, refuseMisplacedResult, valueOfLine } from "./op-fields.ts";
import { OpKeys } from "./op-keys.ts";
import { errorOfLine } from "./op-lines.ts";
import { Processes, refuseSkippedOperation } from "./processes.ts";

/** Whether the first line is an op instead of our header, which means that another tool recorded the file. */
export function isForeign(fields: OpFields): boolean {
  return fields["whitewater"] === undefined && "type" in fields && "f" in fields;
}

/**
 * Converts third-party lines to ops, for callers that need the lines themselves. Fields mean the same as in `OpLines`. Lines
 * are renumbered, and a line whose time is missing or goes backwards gets the previous line's time.
 */
export class ForeignOps {
  readonly processes: Processes = new Processes();
  readonly #keys = new OpKeys(null, new WeakSet());
  #index = 0;
  #time = 0;
  #untimedLine: number | undefined;
  readonly #functions: FunctionMap;

  /** The lines keep their names, but `functions` decides how their keys are read. */
  constructor(functions: FunctionMap = new Map()) {
    this.#functions = functions;
  }

  /** See `ReadSummary`. */
  get untimedLine(): number | undefined {
    return this.#time > 0 ? this.#untimedLine : undefined;
  }

  /** Throws `HistoryError` with the line. */
  take(fields: OpFields, line: number): Op {
    const { key: _, error: _error, node: place, ...more } = fields;
    const [type, f] = [nameOf(fields["type"]), nameOf(fields["f"])];
    const time = fields["time"] ?? this.#time;
    const common = { ...more, index: this.#index++, time, type, f };
    const process = this.processes.numberOf(fields["process"], type, line) ?? "nemesis";
    if (process === "nemesis") refuseSkippedOperation(fields["process"], f, line);
    else if (type === "ok" && f === "read") refuseMisplacedResult(fields, line);
    if (process !== "nemesis" && (fields["time"] ?? null) === null) this.#untimedLine ??= line;
    const own = process === "nemesis" ? {} : this.#keyed(f, fields, type, line);
    const [error, node] = [errorOfLine(f, fields, own["value"]), nameOf(place)];
    const ending = { ...(error !== "" && { error }), ...(node !== "" && { node }) };
    const op = toOp({ ...common, ...ending, ...own, process }, line);
    this.#time = Math.max(this.#time, op.time);
    return { ...op, time: this.#time };
  }

  #keyed(f: string, fields: OpFields, type: string, line: number): OpFields {
    const known = this.#functions.has(f) ? (this.#functions.get(f) ?? null) : f;
    const { key, value } = this.#keys.split(known, fields, type === "invoke", line);
    return { value: valueOfLine(f, type, value), ...(key !== null && { key }) };
  }
}

import { refuse } from "../base/errors.ts";
import { isObject } from "../base/json.ts";
import type { OperationSink } from "../history/operation-sink.ts";
import { quoteLongIntegers, refuseDeep, refuseInexact } from "./json-values.ts";
import type { OpFields } from "./op-fields.ts";
import { type LinesSummary, OpLines } from "./op-lines.ts";
import { hasCallTime, namesOf } from "./records/columns.ts";
import { type ObjectOptions, Records } from "./records/records.ts";

/**
 * Takes the objects of a third-party JSON file. The first decides whether each is an event with Jepsen's fields (`OpLines`)
 * or a whole operation with its call and return times (`Records`).
 */
export class ObjectLines {
  readonly #sink: OperationSink;
  readonly #options: ObjectOptions;
  #target: OpLines | Records | null = null;
  #line = 0;

  constructor(sink: OperationSink, options: ObjectOptions) {
    this.#sink = sink;
    this.#options = options;
  }

  /** The line of the current event; 0 before the first object. */
  get line(): number {
    return this.#target instanceof Records ? this.#target.line : this.#line;
  }

  get hasRecords(): boolean {
    return this.#target instanceof Records;
  }

  /** `text` is the JSON of `fields`. */
  add(fields: OpFields, line: number, text: string): void {
    this.#line = line;
    refuseDeep(fields, text, line);
    this.#target ??= this.#open(fields, line);
    if (this.#target instanceof Records) {
      this.#target.add(quoteLongIntegers(text), namesOf(fields), line);
      return;
    }
    refuseInexact(fields["value"], line);
    this.#target.add(fields, line);
  }

  end(): LinesSummary {
    if (this.#target instanceof Records) return this.#target.end();
    return this.#target?.summary ?? { skipped: 0 };
  }

  #open(first: OpFields, line: number): OpLines | Records {
    const { nil, columns = {} } = this.#options;
    const type = String(first["type"]);
    const resemblesEvent =
      /^:?(?:ok|fail|info)$/.test(type) ||
      ["type", "f", "process"].every((name) => name in first) ||
      Object.values(first).includes("invoke");
    // A record's type may be its outcome, but never `invoke`.
    const isEvent =
      /^:?invoke$/.test(type) || (resemblesEvent && !hasCallTime(namesOf(first), columns));
    const list = Object.entries(first).find(([, part]) => Array.isArray(part) && isObject(part[0]));
    if (!isEvent && list !== undefined && !hasCallTime(namesOf(first), columns)) {
      const advice = `Extract it, for example with jq .${list[0]}`;
      refuse(line, `expected an operation, got an object with the list "${list[0]}". ${advice}`);
    }
    return isEvent
      ? new OpLines(this.#sink, { nil })
      : new Records(this.#sink, this.#options, { parse: JSON.parse });
  }
}

import { refuse } from "../base/errors.ts";
import { canonicalJson } from "../base/json.ts";

/** One line of a history, by Jepsen's field names. Keywords may have their colon or not. */
export type OpFields = Readonly<Record<string, unknown>>;

/** The name of a keyword, or a string as it is; "" for anything else. */
export function nameOf(value: unknown): string {
  if (typeof value !== "string") return "";
  return value.startsWith(":") ? value.slice(1) : value;
}

/** Formats a field for a message. */
export function shown(value: unknown): string {
  return value === undefined ? "nothing" : canonicalJson(value).slice(0, 80);
}

/** The value of a line, or undefined for none. Jepsen writes nil for a missing argument, but a register can also store nil. */
export function valueOfLine(f: string | null, type: string, value: unknown): unknown {
  return value === null && type === "invoke" && f !== "write" && f !== "put" ? undefined : value;
}

const resultNames = /^(?:result|res|output|out|response|ret|returned|return_?value|val|value)$/i;

/** Throws `HistoryError` if a successful read has its result in another field than `value`, where it would go unchecked. */
export function refuseMisplacedResult(fields: OpFields, line: number): void {
  const { value } = fields;
  if (value !== undefined && value !== null) return;
  for (const [name, other] of Object.entries(fields)) {
    // Next to an explicit nil, such a field may hold a status or the raw response.
    const isResult = value === null ? typeof other === "number" : (other ?? null) !== null;
    if (!isResult || !resultNames.test(name)) continue;
    const got = `got ${shown(other)} in "${name}"`;
    refuse(line, `expected the result of a read in "value", ${got}. Rename that field to "value".`);
  }
}

import { canonicalJson } from "../base/json.ts";

/** One line of a history, by Jepsen's field names. Keywords may have their colon or not. */
export type OpFields = Readonly<Record<string, unknown>>;

/** The name of a keyword, or a string as it is; "" for anything else. */
export function nameOf(value: unknown): string {
  return typeof value === "string" ? value.replace(/^:/, "") : "";
}

/** Formats a field for a message. */
export function shown(value: unknown): string {
  return value === undefined ? "nothing" : canonicalJson(value).slice(0, 80);
}

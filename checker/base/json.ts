import { textOfUtf8 } from "./utf8.ts";

/**
 * Returns a string that is equal for two JSON values iff the values are equal. The order of an object's fields does not
 * matter, and an absent value (`undefined`) is `null`.
 */
export function canonicalJson(value: unknown): string {
  if (Number.isFinite(value)) return String(value);
  if (value === null || typeof value !== "object") return JSON.stringify(value ?? null);
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(",")}]`;
  let fields = "";
  for (const name of Object.keys(value).sort()) {
    const field = (value as Record<string, unknown>)[name];
    if (field !== undefined) fields += `,${JSON.stringify(name)}:${canonicalJson(field)}`;
  }
  return `{${fields.slice(1)}}`;
}

/** Whether two JSON values are equal; an absent one equals `null`. */
export function isSameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  const isPlain = typeof a !== "object" && typeof b !== "object";
  return !isPlain && canonicalJson(a) === canonicalJson(b);
}

/** The fields of an object, or none when `value` is something else. */
export function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return isObject(value) ? value : {};
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

const levelsMax = 1000;

/**
 * Describes the first part of a value that JSON would drop or confuse with another value (a Date is `{}`, NaN is `null`).
 * Returns null if there is none. Objects are compared by their fields, so objects from another realm are fine.
 */
export function foreignPart(value: unknown, levels: number = levelsMax): string | null {
  if (value === null || value === undefined) return null;
  if (typeof value === "string" || typeof value === "boolean") return null;
  if (typeof value === "number") return Number.isFinite(value) ? null : `the number ${value}`;
  if (typeof value !== "object") return `a ${typeof value}`;
  if (levels === 0) return `more than ${levelsMax} levels of nesting, or a circular reference`;
  const kind = Object.prototype.toString.call(value);
  if (kind !== "[object Object]" && kind !== "[object Array]") return `a ${kind.slice(8, -1)}`;
  for (const part of Object.values(value)) {
    const foreign = foreignPart(part, levels - 1);
    if (foreign !== null) return foreign;
  }
  return null;
}

/** The value of a text that may be JSON, and otherwise `fallback`. */
export function parseJsonOr(text: string, fallback: unknown): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return fallback;
  }
}

/** Whether a last line was written completely, even if it has other problems. */
export function isWholeJson(bytes: Uint8Array): boolean {
  try {
    JSON.parse(textOfUtf8(bytes));
    return true;
  } catch {
    return false;
  }
}

import { refuse } from "../base/errors.ts";

/** As in EDN: no client value is nested deeper, and deeper nesting would overflow the stack. */
const depthMax = 200;

/** Throws `HistoryError` for a value that is nested too deeply, or has a number that may have been rounded to equal another. */
export function refuseInexact(value: unknown, line: number, levels: number = depthMax): void {
  if (typeof value === "object" && value !== null) {
    if (levels === 0) {
      refuse(line, `expected at most ${depthMax} levels of nesting in "value", got more`);
    }
    for (const part of Object.values(value)) refuseInexact(part, line, levels - 1);
  } else if (typeof value === "number" && !isExact(value)) {
    refuse(line, `a number in "value" would lose precision: write it as a string`);
  }
}

/** Throws `HistoryError` if any field of a line is nested too deeply. `text` is the line. */
export function refuseDeep(fields: object, text: string, line: number): void {
  if (text.length < 2 * depthMax) return;
  const name = Object.entries(fields).find(([, value]) => isDeeper(value, depthMax))?.[0];
  if (name) refuse(line, `expected at most ${depthMax} levels of nesting in "${name}", got more`);
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((part) => isDeeper(part, levels - 1));
}

function isExact(value: number): boolean {
  return Number.isFinite(value) && (Number.isSafeInteger(value) || !Number.isInteger(value));
}

/** Turns the integers that `JSON.parse` would round into strings. Nanoseconds since 1970 are such integers. */
export function quoteLongIntegers(json: string): string {
  if (!/\d{16}/.test(json)) return json;
  let isInString = false;
  return json.replace(/\\.|"|-?\d[\d.eE+-]*/g, (token) => {
    if (token === '"') isInString = !isInString;
    return !isInString && /^-?\d+$/.test(token) && !isExact(Number(token)) ? `"${token}"` : token;
  });
}

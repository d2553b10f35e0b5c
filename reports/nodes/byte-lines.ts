import { parseJsonOr } from "porcupine-ts/internal";

// Lines are handled as bytes, because most are skipped and need no decoding. The page imports this too.

/** Receives one line, from `from` up to but excluding `end`, without its line break. Valid only during the call. */
export type TakeLine = (bytes: Buffer, from: number, end: number, isUnterminated?: boolean) => void;

const newline = 0x0a;

export type LineScan<T> = { readonly take: TakeLine; readonly result: () => T };

/** Scans each line of a string, including a last line without LF. */
export function scanText<T>(text: string, scan: LineScan<T>): T {
  const bytes = Buffer.from(text);
  for (let from = 0; from < bytes.length;) {
    const next = bytes.indexOf(newline, from);
    const end = next < 0 ? bytes.length : next;
    scan.take(bytes, from, end);
    from = end + 1;
  }
  return scan.result();
}

/** Parses a line of JSON. Returns null for an invalid line, such as the torn last line of a killed process. */
export function parseJsonLine<T>(line: string): T | null {
  return parseJsonOr(line, null) as T | null;
}

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** The position after `text` if it occurs at `from`, or -1. */
export function behind(bytes: Uint8Array, from: number, text: Uint8Array): number {
  for (let place = 0; place < text.length; place++) {
    if (bytes[from + place] !== text[place]) return -1;
  }
  return from + text.length;
}

const comma = 0x2c;
const zero = 0x30;
/** More digits would not give an exact integer. */
const digitsMax = 15;

/** Parses the number from `from` up to a comma before `end`. Returns NaN if there is none, or if `from` is -1. */
export function numberAt(bytes: Buffer, from: number, end: number): number {
  if (from < 0) return Number.NaN;
  let value = 0;
  let at = from;
  for (; at < end; at++) {
    const digit = (bytes[at] as number) - zero;
    if (!(digit >= 0 && digit <= 9)) break;
    value = value * 10 + digit;
  }
  if (at > from && at - from <= digitsMax && at < end && bytes[at] === comma) return value;
  const next = bytes.indexOf(comma, at);
  return next < 0 || next >= end ? Number.NaN : Number(bytes.toString("latin1", from, next) || "x");
}

import { truncated } from "../../reports/wording/describe.ts";
import { isMapping } from "../../workloads/yaml/yaml-source.ts";
import type { Json } from "../interfaces/node-env.ts";

export type Body = { readonly [field: string]: Json | undefined };
export type Message = { readonly src: string; readonly dest: string; readonly body: Body };

/** These errors promise that the request had no effect. Any other code leaves its outcome unknown. */
export const definiteErrors: Readonly<Record<number, string>> = {
  1: "node-not-found",
  10: "not-supported",
  11: "temporarily-unavailable",
  12: "malformed-request",
  14: "abort",
  20: "key-does-not-exist",
  21: "key-already-exists",
  22: "precondition-failed",
  30: "txn-conflict",
};
export const errorNames: typeof definiteErrors = { ...definiteErrors, 0: "timeout", 13: "crash" };

/** Returns the message, or what is wrong with the line. */
export function parseMessage(line: string): Message | string {
  let value: unknown;
  try {
    value = parseExactly(line);
  } catch {
    return "is not JSON. Write only messages to standard output, and logs to standard error";
  }
  const { src, dest, body } = isMapping(value) ? value : ({} as Body);
  if (typeof src === "string" && typeof dest === "string" && isMapping(body))
    return value as Message;
  return "is not a message. It needs the strings `src` and `dest`, and the object `body`";
}

/** An integer beyond 2^53 becomes `{ $int: DIGITS }`. Rounded, two different 64-bit ids could look like duplicates. */
function parseExactly(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[-+.\deE]+/g, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `{"$int":"${token}"}` : token,
  );
  return JSON.parse(marked);
}

/** Formats JSON, with large integers as the program wrote them. */
export function formatExactly(value: unknown): string {
  return JSON.stringify(value ?? null).replace(/\{"\$int":"(-?\d+)"\}/g, "$1");
}

export function excerpt(value: unknown): string {
  return truncated(formatExactly(value), 200);
}

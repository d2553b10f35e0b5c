// The messages of Maelstrom's protocol, one JSON object on each line, and its error codes.
import { truncated } from "../../../reports/wording/describe.ts";
import { isMapping } from "../../../workloads/src/yaml/yaml-source.ts";
import type { Json } from "../../interfaces/node-env.ts";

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

const envelope = ["src", "dest", "body", "id"];

/** Returns the message, or what is wrong with the line. */
export function parseMessage(line: string): Message | string {
  let value: unknown;
  try {
    value = parseExactly(line);
  } catch {
    return "is not JSON. Write only messages to standard output, and logs to standard error";
  }
  const fields = isMapping(value) ? value : ({} as Body);
  const { src, dest, body, id } = fields;
  if (typeof src !== "string" || typeof dest !== "string" || !isMapping(body))
    return "is not a message. It needs the strings `src` and `dest`, and the object `body`";
  const other = Object.keys(fields).find((name) => !envelope.includes(name));
  if (other !== undefined)
    return `has the field ${excerpt(other)} outside its \`body\`. The protocol allows only ${envelope.join(", ")}`;
  return isOptionalId(id) ? (value as Message) : "has an `id` that is not an integer";
}

/** An id is absent or an integer of any size. It cannot be null. */
export function isOptionalId(id: unknown): boolean {
  return id === undefined || Number.isInteger(id) || (isMapping(id) && "$int" in id);
}

/**
 * An integer beyond 2^53 becomes `{ $int: DIGITS }`. Rounded, two different 64-bit ids could look like duplicates.
 * A number such as 1.0 becomes `{ $float: "1.0" }`, because for Maelstrom it is neither an integer nor equal to one.
 */
function parseExactly(text: string): unknown {
  if (!/\d{16}|\d(?:\.0+|[eE]\+?\d+)[\s,\]}]/.test(text)) return JSON.parse(text);
  const marked = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[-+.\deE]+/g, (token) => {
    const isSafe = Number.isSafeInteger(Number(token));
    if (/^-?\d+$/.test(token)) return isSafe ? token : `{"$int":"${token}"}`;
    return isSafe ? `{"$float":"${Number(token)}.0"}` : token;
  });
  return JSON.parse(marked);
}

/** Formats JSON, and turns the marks of `parseExactly` back into numbers. */
export function formatExactly(value: unknown): string {
  return JSON.stringify(value ?? null).replace(/\{"\$(?:int|float)":"(-?\d+(?:\.0)?)"\}/g, "$1");
}

export function excerpt(value: unknown): string {
  return truncated(formatExactly(value), 200);
}

import type { Template } from "../compile-template.ts";
import type { RequestOperation, RequestText } from "../system.ts";
import type { ClientRequest } from "./connections.ts";
import type { TextOutcome } from "./exchange-text.ts";

export type Answer = Extract<TextOutcome, { readonly kind: "answer" }>;

/** The values that templates can use. */
export type Values = Readonly<Record<string, unknown>>;

/** `always` holds the headers for every request. */
export function fillRequest(
  request: RequestText,
  always: Readonly<Record<string, Template>>,
  values: Values,
): ClientRequest {
  if ("line" in request) return { line: oneLine(String(request.line(values))) };
  const { method, path, headers, body } = request;
  const content = body === null ? null : body(values);
  const isText = content === null || typeof content === "string";
  const filled: Record<string, string> = isText ? {} : { "content-type": "application/json" };
  for (const [name, text] of Object.entries({ ...always, ...headers })) {
    const value = text(values) ?? null;
    if (value !== null) filled[name.toLowerCase()] = String(value);
  }
  return {
    method,
    path: String(path(values)),
    headers: filled,
    body: isText ? content : JSON.stringify(content),
  };
}

/** A block in YAML ends with a newline. */
function oneLine(text: string): string {
  const line = text.replace(/\n$/, "");
  if (line.includes("\n")) throw new Error(`tcp: expected one line, got ${JSON.stringify(line)}`);
  return line;
}

/** The values for the expressions that read a response. */
export function responseValues(values: Values, { status, headers, text }: Answer): Values {
  return { ...values, status, headers, body: parseBody(text) };
}

/** Whether a response confirms success. Without an `ok` expression, any status from 200 to 299 does. */
export function isSuccess({ ok }: RequestOperation, seen: Values): boolean {
  const status = Number(seen["status"]);
  return ok === null ? status >= 200 && status < 300 : ok(seen) === true;
}

/** Parses the body as JSON if possible, and otherwise returns the text. */
export function parseBody(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

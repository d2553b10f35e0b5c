import { parseJsonOr } from "porcupine-ts/internal";
import type { Call } from "../../interfaces/custom-operations.ts";
import { plainText, unlessBinary } from "../../interfaces/utilities/plain-text.ts";
import type { Template } from "../compile-template.ts";
import { visibleText } from "../html-forms.ts";
import type { RequestOperation, RequestText } from "../system-file.ts";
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
  if ("statement" in request) return request.statement.fill(values);
  if ("line" in request) return { line: oneLine(String(request.line(values))) };
  const { method, path, headers, body, form } = request;
  const content = form ? encodeForm(form(values)) : body === null ? null : body(values);
  const isText = content === null || typeof content === "string";
  const filled: Record<string, string> = isText ? {} : { "content-type": "application/json" };
  if (form) filled["content-type"] = "application/x-www-form-urlencoded";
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

function encodeForm(fields: unknown): string {
  if (typeof fields === "string") return fields;
  const form = new URLSearchParams();
  for (const [name, value] of Object.entries(fields ?? {})) {
    for (const one of [value ?? []].flat())
      form.append(name, typeof one === "object" ? JSON.stringify(one) : String(one));
  }
  return form.toString();
}

/** The values that a call gives to the templates of its `eventually`. */
export function callValues({ f, key, value, result, journey }: Call): Values {
  return { ...(journey && { ...journey.results, [f]: result ?? value }), key, value, result };
}

/** A block in YAML ends with a newline. */
function oneLine(text: string): string {
  const line = text.replace(/\n$/, "");
  if (line.includes("\n")) throw new Error(`tcp: expected one line, got ${JSON.stringify(line)}`);
  return line;
}

/** The values for the expressions that read a response. */
export function responseValues(values: Values, { status, headers, text, reply }: Answer): Values {
  if (reply === undefined) return { ...values, status, headers, body: parseBody(text) };
  const { body, count = null, error = null } = reply;
  return { ...values, status, headers, body, rows: body, count, error };
}

/** Whether a response confirms success. Without an `ok` expression, any status from 200 to 299 does, or any reply but an error. */
export function isSuccess({ ok }: Pick<RequestOperation, "ok">, seen: Values): boolean {
  if (seen["status"] === null && "rows" in seen)
    return !seen["error"] && (ok === null || ok(seen) === true);
  const status = Number(seen["status"]);
  return ok === null ? status >= 200 && status < 300 : ok(seen) === true;
}

export function reportsError(errorIf: Template | null, seen: Values): boolean {
  // A success may have `errors: []`.
  const isFilled = (value: unknown) =>
    typeof value === "object" ? Object.keys(value ?? {}).length > 0 : Boolean(value);
  return /^2/.test(String(seen["status"])) && isTrue((values) => isFilled(errorIf?.(values)), seen);
}

/** The headers that `errorIf` looks at in this response, or undefined if there are none. */
export function headersUsedBy(errorIf: Template | null, seen: Values): object | undefined {
  const used = new Map<string, unknown>();
  const headers = new Proxy(Object(seen["headers"]), {
    get(all, name) {
      if (typeof name === "string" && Object.hasOwn(all, name)) used.set(name, all[name]);
      return all[name];
    },
  });
  reportsError(errorIf, { ...seen, headers });
  return used.size > 0 ? Object.fromEntries(used) : undefined;
}

/** Whether `ok` takes a redirect itself for the success, so that there is no need to follow it. */
export function acceptsRedirect(
  { ok }: Partial<Pick<RequestOperation, "ok">>,
  values: Values,
  redirect: Answer,
): boolean {
  return isTrue(ok, responseValues(values, redirect));
}

/** For a condition that also meets responses that it was not written for, and may throw on them. */
export function isTrue(condition: Template | null | undefined, seen: Values): boolean {
  try {
    return condition?.(seen) === true;
  } catch {
    return false;
  }
}

/** Parses the body as JSON if possible, and otherwise returns the text. */
export function parseBody(text: string): unknown {
  return parseJsonOr(text, text);
}

/** A server error or a rate limit says nothing about the request itself. */
export function isTransient({ status }: Answer): boolean {
  return (status ?? 0) >= 500 || status === 408 || status === 429;
}

/** With this status, a system says that it is still starting. */
export const tooEarly = 425;

export const lookupCharsMax = 4000;

export function summaryOf(
  { status, text }: Pick<Answer, "status" | "text">,
  charsMax = 200,
): string {
  const line = unlessBinary(plainText(visibleText(text)))
    .trim()
    .replaceAll(/\s+/g, " ");
  return `${status ?? ""} ${line.length > charsMax ? `${line.slice(0, charsMax)}...` : line}`.trim();
}

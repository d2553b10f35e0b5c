// Turns a request of a HAR recording (an exchange) into the templates of a system file.
import { unescape as decode } from "node:querystring";
import { parseJsonOr } from "porcupine-ts/internal";
import { InputError } from "../../../interfaces/errors.ts";
import { embed, literal, urlText } from "../quote.ts";
import type { Request } from "../steps.ts";
import { type Exchange, largeMark } from "./read-har.ts";

/** A value in a request. A segment of the path has the name of the segment before it. `syntax` is a key, or the text around values. */
export type Field = {
  readonly place: "path" | "query" | "header" | "body" | "syntax";
  readonly name: string;
  readonly value: string;
};

/** Returns the expression that replaces a value, or undefined to keep it. */
export type Replace = (field: Field) => string | undefined;

const levelsMax = 50;
const browserHeader =
  /^(:|sec-|accept-|proxy-|if-(none|modified)|x-(b3|forwarded|datadog)-)|trace|(request|correlation)-id$|^(host|cookie|origin|referer|connection|content-length|user-agent|cache-control|pragma|priority|dnt|te|baggage|upgrade-insecure-requests|transfer-encoding)$/;
/** These describe the recording tool, or the bytes that it sent. */
const transportHeader =
  /^(x-)?(postman|insomnia|playwright)-|^(content-(encoding|md5|digest)|digest|expect|keep-alive|via)$/;
const usualValue = /^(\*\/\*|text\/html,|multipart\/|application\/x-www-form)/;
/** An argument in a GraphQL document, or a field of JSON inside a string. */
const innerField = /(?<=\b(\w{1,64})"? ?:\s{0,40})("(?:[^"\\]|\\.)*"|\d+(?![\w.]))/;
const accountArgument = /\b(\w*(?:password|secret|token|apiKey|email|username))\s*:\s*\$(\w+)/gi;
const document = /^\s*(\[?\{|(query|mutation|fragment)\b[^{]*\{).*[}\]]\s*$/s;

export function fieldsOf(exchange: Exchange): Field[] {
  const fields: Field[] = [];
  writeRequest(exchange, (field) => void fields.push(field));
  return fields;
}

/** The request as a system file has it. All of its recorded text passes through `replace`. */
export function writeRequest(exchange: Exchange, replace: Replace): Request {
  const { json, form, parts } = exchange.sent ?? {};
  const headers = new Map<string, string>();
  for (const [name, whole] of exchange.headers) {
    const isImplied = name === "content-type" && whole === "application/json";
    if (browserHeader.test(name) || transportHeader.test(name)) continue;
    if (usualValue.test(whole) || isImplied) continue;
    const scheme = /^(Bearer|Basic|Token|JWT) /i.exec(whole)?.[0] ?? "";
    const expression = replace({ place: "header", name, value: whole.slice(scheme.length) });
    headers.set(name, expression ? scheme + embed(expression) : literal(whole));
  }
  const write = (value: unknown, name = "", level = 0): unknown => {
    if (level > levelsMax)
      throw new InputError(`a recorded request has more than ${levelsMax} levels of nesting`);
    if (Array.isArray(value)) return value.map((one) => write(one, name, level + 1));
    if (value === null || typeof value === "boolean" || value === undefined) return value;
    if (typeof value === "string" && value.startsWith(largeMark)) {
      const expression = replace({ place: "body", name, value: value.slice(1) });
      return expression ? largeMark + embed(expression) : value;
    }
    if (typeof value === "object") {
      const outer = /token|secret|password/i.test(name) ? `${name} ` : "";
      // In `password: { user: { name, password } }`, the outer key only names the method.
      const nameOf = (key: string, inner: unknown) =>
        (name === "password" && Object(inner).password ? "" : outer) + meaningOf(key, exchange);
      const kept = Object.entries(value).filter(([key]) => !replace(syntax(key)));
      return Object.fromEntries(
        kept.map(([key, one]) => [key, write(one, nameOf(key, one), level + 1)]),
      );
    }
    const expression = replaceWithin({ place: "body", name, value: String(value) }, replace);
    if (typeof value === "string") return expression ? embed(expression) : literal(value);
    return expression ? embed(`Number(${expression})`) : value;
  };
  const fields = (form ?? parts ?? []).flatMap(([name, value]) =>
    Object.entries<string>(Object(write({ [name]: value }))),
  );
  if (parts) headers.set("content-type", "multipart/form-data; boundary=whitewater");
  const body = parts ? multipart(fields) : write(json);
  const isText = !parts && JSON.stringify(body)?.includes(`"${largeMark}`);
  if (isText && !headers.has("content-type")) headers.set("content-type", "application/json");
  return {
    http: `${exchange.method} ${writeTarget(exchange.url, replace)}`,
    ...(headers.size > 0 && { headers: Object.fromEntries(headers) }),
    ...(form
      ? { form: writeForm(fields) }
      : body !== undefined && { body: isText ? jsonText(body) : body }),
  };
}

/** A field's name may say less than the page or the GraphQL document does, as in `password: $p`. */
function meaningOf(key: string, { passwords, sent }: Exchange): string {
  if (passwords?.includes(key)) return `${key} password`;
  const { query } = Object(sent?.json);
  const uses = typeof query === "string" ? [...query.matchAll(accountArgument)] : [];
  return uses.find(([, , variable]) => variable === key)?.[1] ?? key;
}

function writeTarget({ pathname, search }: URL, replace: Replace): string {
  const write = (field: Field, kept: string): string => {
    const expression = replaceWithin(field, replace);
    return expression ? embed(`encodeURIComponent(${expression})`) : kept;
  };
  const path = pathname
    .replace(/;jsessionid=.*/i, "")
    .split(/(\/|\.(?:json|html)$)/)
    .map((one, at, all) =>
      write({ place: "path", name: all[at - 2] ?? "", value: decode(one) }, urlText(one)),
    );
  const query = (search.match(/(?<=^\?|&)[^&]+/g) ?? []).map((pair) => {
    const [[name, value] = ["", ""]] = new URLSearchParams(`&${pair}`);
    const [key = "", text] = literal(pair).split(/=(.*)/);
    const rest = text === undefined ? "" : `=${write({ place: "query", name, value }, text)}`;
    return write(syntax(name), key) + rest;
  });
  return path.join("") + (query.length > 0 ? `?${query.join("&")}` : "");
}

function replaceWithin(field: Field, replace: Replace): string | undefined {
  if (!document.test(field.value.replace(/^ *#.*|#[^"}\n]*$/gm, ""))) return replace(field);
  // The pieces are syntax, a name, a value, and so on.
  const pieces = field.value.split(innerField);
  const found = pieces.map((piece, at) => {
    if (at % 3 !== 2) return replace(syntax(piece));
    const value = parseJsonOr(piece, piece);
    const expression = replace({ ...field, name: pieces[at - 1] ?? "", value: String(value) });
    return expression && (typeof value === "string" ? `json(String(${expression}))` : expression);
  });
  if (!found.some(Boolean)) return undefined;
  // Constants are joined, so that the expression stays readable.
  const terms: string[] = [];
  let constant = "";
  for (const [at, piece] of pieces.entries()) {
    if (at % 3 === 1) continue;
    if (found[at]) terms.push(JSON.stringify(constant), found[at]);
    constant = found[at] ? "" : constant + piece;
  }
  return [...terms, JSON.stringify(constant)].join(" + ");
}

function syntax(value: string): Field {
  return { place: "syntax", name: "", value };
}

/** A body as one template, in which a large integer keeps its digits. */
function jsonText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(jsonText)}]`;
  if (typeof value === "object" && value !== null)
    return `{${Object.entries(value).map(([key, one]) => `${literal(JSON.stringify(key))}:${jsonText(one)}`)}}`;
  const text = String(value);
  if (text.startsWith(largeMark)) return text.slice(1);
  return text.startsWith("${") ? embed(`json(${text.slice(2, -1)})`) : JSON.stringify(value);
}

/** A mapping groups repeated fields. If that would change their order, the form is one string. */
function writeForm(fields: readonly [name: string, template: string][]): object | string {
  const groups: Record<string, string | string[]> = Object.create(null);
  for (const [name, value] of fields)
    groups[name] = name in groups ? [groups[name] ?? [], value].flat() : value;
  const names = Object.entries(groups).flatMap(([name, all]) => [all].flat().map(() => name));
  if (names.every((name, at) => name === fields[at]?.[0])) return { ...groups };
  const encode = (template: string) =>
    template.startsWith("${")
      ? embed(`encodeURIComponent(${template.slice(2, -1)})`)
      : encodeURIComponent(template.replaceAll("$${", "${"));
  return fields.map(([name, value]) => `${encodeURIComponent(name)}=${encode(value)}`).join("&");
}

function multipart(fields: readonly [name: string, template: string][]): string {
  const parts = fields.map(
    ([name, value]) => `name="${literal(name)}"\r\n\r\n${value}\r\n--whitewater`,
  );
  return `${["--whitewater", ...parts].join("\r\nContent-Disposition: form-data; ")}--\r\n`;
}

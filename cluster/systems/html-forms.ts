// Reads HTML pages for the clients of a web application: form fields such as a CSRF token, login forms, and the visible text.
import { createRequire } from "node:module";
import type { Handler } from "htmlparser2";

type Attributes = Readonly<Record<string, string>>;

/** For each name, the value of the first `input` or `meta` element that has it. */
export function fieldValues(html: string): Map<string, string | undefined> {
  const lastFirst = fieldsIn(html).reverse();
  return new Map(
    lastFirst.flatMap(({ name, value, content }) => (name ? [[name, value ?? content]] : [])),
  );
}

export function findField(html: string, name: string): string | null {
  return fieldValues(html).get(name) ?? fieldValues(withTemplates(html)).get(name) ?? null;
}

/** A page may have its form only as a template for a script, which the parser takes for text. */
function withTemplates(html: string): string {
  return html.replace(/<(script|textarea|!--)/gi, "");
}

export function passwordNames(html: string): string[] {
  return fieldsIn(html).flatMap(({ type = "", name = "" }) =>
    /^password$/i.test(type) ? name : [],
  );
}

export function asksForPassword(html: string): boolean {
  return [html, withTemplates(html)].some((text) => passwordNames(text).length > 0);
}

/** The names of a page's `input` and `meta` elements. They tell a login form from other forms with a password. */
export function fieldNames(html: string): string {
  return fieldsIn(passwordNames(html).length > 0 ? html : withTemplates(html))
    .flatMap(({ name }) => name ?? [])
    .join(" ");
}

/** What a person would read on a page. Its markup would fill a message, and may hold tokens. Other text stays as it is. */
export function visibleText(text: string): string {
  if (!/^\s*<(!doctype html|html|form)/i.test(text)) return text;
  const parts: string[] = [];
  let isCode = false;
  const enter = (name: string): void => {
    isCode = name === "script" || name === "style";
    parts.push(" ");
  };
  parse(text, {
    onopentagname: enter,
    onclosetag: () => enter(""),
    ontext: (part) => parts.push(isCode ? "" : part),
  });
  return parts.join("");
}

function fieldsIn(html: string): Attributes[] {
  const fields: Attributes[] = [];
  parse(html, {
    onopentag(name, attributes) {
      if (name === "input" || name === "meta") fields.push(attributes);
    },
  });
  return fields;
}

function parse(html: string, handler: Partial<Handler>): void {
  const { Parser } = createRequire(import.meta.url)("./html-parser.cjs");
  new Parser(handler).end(html);
}

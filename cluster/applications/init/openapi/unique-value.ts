// A check recognizes a write by its unique value, such as `v17`. For the system file that `init` derives from an OpenAPI
// description, this file writes the expression that fits such a value to a field, as in `value.email + '@example.com'`.
import { createContext, Script } from "node:vm";
import { compileTemplate } from "../../../systems/compile-template.ts";
import { embed, uuidExpression } from "../quote.ts";
import { freeText, restricted } from "../words.ts";
import { type Field, plainName, type Schema, textIn } from "./schema.ts";

/** An expression must fit all of these: a short and a long `unique` value of a run, and one of `whitewater try`. */
const samples = ["v1", "v999999", "v9000101"];

/** An expression that turns the `unique` argument `source` into a value that the field accepts. Undefined if there is none. */
export function uniqueExpression({ name, schema }: Field, source: string): string | undefined {
  if (schema["enum"] !== undefined || schema["const"] !== undefined) return undefined;
  const digits = `${source}.replace(/[^0-9]/g, '')`;
  if (schema.type === "integer") return `Number(${digits})`;
  if (schema.type !== "string") return undefined;
  const least = numberIn(schema["minLength"], 0);
  const most = numberIn(schema["maxLength"], Infinity);
  // Fewer characters would soon repeat.
  if (most < 6 || least > 1_000) return undefined;
  // The shortest value has 2 characters, and the samples have fewer than 10, so other limits need no padding or cut.
  const fit = (text: string) =>
    text + (least > 2 ? `.padStart(${least}, 'x')` : "") + (most < 10 ? `.slice(-${most})` : "");
  const word = fit(source);
  const forms = new Map([
    ["", [word, `${word}.toUpperCase()`, `${digits}.padStart(${least}, '0')`]],
    ["email", [`${source} + '@example.com'`]],
    ["uri", [`'https://example.invalid/' + ${source}`]],
    ["uuid", [uuidExpression(source)]],
  ]);
  return forms.get(formatOf(name, schema))?.find((form) => {
    if (form === source && schema["pattern"] === undefined) return true;
    const template = compileTemplate(embed(form.replace(source, "sample")), ["sample"]);
    return samples.every((sample) => accepts(schema, String(template({ sample }))));
  });
}

/** The fields that can carry a unique text, best first. */
export function textFields<One extends Field>(fields: readonly One[]): One[] {
  const rankOf = ({ name, isRequired }: Field) =>
    (freeText.test(plainName(name)) ? 4 : 0) +
    (isRequired ? 2 : 0) +
    (/name$|title$/i.test(name) ? 1 : 0);
  return fields
    .filter(({ name, schema }) => schema.type === "string" && !restricted.test(plainName(name)))
    .filter((field) => formatOf(field.name, field.schema) !== "uuid")
    .filter((field) => uniqueExpression(field, "value") !== undefined)
    .sort((a, b) => rankOf(b) - rankOf(a));
}

/** Many descriptions state a format only in the field's name. */
export function formatOf(name: string, schema: Schema): string {
  const format =
    textIn(schema["format"]) || (/(email|ur[il]|uuid|colou?r)$/i.exec(name)?.[0] ?? "");
  return format
    .toLowerCase()
    .replace("url", "uri")
    .replace(/^(string|text|slug)$|(?<=uuid)4/, "");
}

export function numberIn(value: unknown, otherwise: number): number {
  return typeof value === "number" && Number.isFinite(value) ? value : otherwise;
}

/** A description's pattern is untrusted, and only a script can have a timeout. `\p{…}` needs the flag `u`. */
const match = new Script("new RegExp(pattern, /\\\\p\\{/.test(pattern) ? 'u' : '').test(text)");
const matchContext = createContext();

/** Whether a string has the length and the pattern that a schema requires. */
export function accepts({ minLength, maxLength, pattern }: Schema, text: string): boolean {
  if (text.length < numberIn(minLength, 0) || text.length > numberIn(maxLength, Infinity))
    return false;
  if (typeof pattern !== "string") return true;
  try {
    return match.runInContext(Object.assign(matchContext, { pattern, text }), { timeout: 1_000 });
  } catch {
    // The pattern is in another dialect, or backtracks without end.
    return false;
  }
}

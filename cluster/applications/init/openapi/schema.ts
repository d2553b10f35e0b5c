import {
  isMapping,
  listIn,
  type Mapping,
  mappingIn,
} from "../../../../workloads/src/yaml/yaml-source.ts";
import { refNames } from "./resolve-refs.ts";

/** A JSON Schema with its `allOf` and the first of its alternatives merged in. */
export type Schema = Mapping & {
  readonly type: string;
  readonly properties: Mapping;
  readonly required: readonly unknown[];
};

/** A property of a body. Its path starts with the body's envelope, if there is one. */
export type Field = {
  readonly name: string;
  readonly path: readonly string[];
  readonly schema: Schema;
  readonly isRequired: boolean;
};

const anything: Schema = { type: "", properties: {}, required: [] };
const flattened = new WeakMap<object, Schema>();

export function textIn(value: unknown): string {
  return typeof value === "string" ? value : "";
}

export function flatten(written: unknown): Schema {
  if (!isMapping(written)) return anything;
  const known = flattened.get(written);
  if (known !== undefined) return known;
  const parts = partsOf(written, new Set());
  const properties = new Map<string, unknown>();
  for (const [name, one] of parts.flatMap((part) =>
    Object.entries(mappingIn(part["properties"])),
  )) {
    properties.set(name, properties.has(name) ? { allOf: [properties.get(name), one] } : one);
  }
  const merged = Object.fromEntries(parts.flatMap((part) => Object.entries(part)));
  const type = textIn([merged["type"]].flat().find((one) => one !== "null"));
  const schema = {
    ...merged,
    type: type || (properties.size > 0 ? "object" : ""),
    properties: Object.fromEntries(properties),
    required: parts.flatMap((part) => listIn(part["required"])),
  };
  flattened.set(written, schema).set(schema, schema);
  return schema;
}

/** A base type may list its subtypes, which include the base type again. */
function partsOf(written: unknown, seen: Set<unknown>): Mapping[] {
  if (!isMapping(written) || seen.has(written)) return [];
  seen.add(written);
  const choices = listIn(written["oneOf"] ?? written["anyOf"]);
  const chosen =
    choices.find((one) => seen.has(one)) ??
    choices.find((one) => mappingIn(one)["type"] !== "null");
  const { propertyName, mapping } = mappingIn(written["discriminator"]);
  // Without alternatives, the subtype is the schema that includes this one.
  const name = refNames.get(Object(chosen ?? [...seen][0]));
  const tags = Object.entries(mappingIn(mapping));
  const tag = tags.find(([, ref]) => textIn(ref).split("/").at(-1) === name)?.[0] ?? name;
  const tagged = typeof propertyName === "string" &&
    tag && { properties: { [propertyName]: { example: tag } }, required: [propertyName] };
  const inner = [...listIn(written["allOf"]), chosen, tagged];
  return [...inner.flatMap((one) => partsOf(one, seen)), written];
}

const envelope = /^(data|result|attributes|payload|item|metadata)$/;
const decoration = /^_?(meta|links|included|status|success|ok|code|message|errors?)$/;

/** The fields that a request can set or a response can show, also inside envelopes such as `{ data: ... }` and `{ article: ... }`. */
export function fieldsOf(
  body: unknown,
  side: "request" | "response",
  path: readonly string[] = [],
  { noun = "", example }: { readonly noun?: string; readonly example?: unknown } = {},
): Field[] {
  const { properties, required, example: own } = flatten(body);
  const shown = mappingIn(example ?? own);
  const listed = Object.entries(properties);
  const guessed = Object.entries(shown).map(
    ([name, one]) => [name, { type: Array.isArray(one) ? "array" : typeof one }] as const,
  );
  const fields = (listed.length > 0 ? listed : guessed)
    .map(([name, one]) => ({
      name,
      path: [...path, name],
      schema: flatten(one),
      isRequired: required.includes(name),
    }))
    .filter(({ schema }) => schema[side === "request" ? "readOnly" : "writeOnly"] !== true)
    .filter((one) => side === "response" || one.isRequired || !isResourceName(one));
  const content = fields.filter(({ name }) => !decoration.test(name));
  const named = content.find(
    ({ name, schema }) => schema.type === "object" && plainName(name) === plainName(noun),
  );
  const wrapper = named ?? content.find(({ name }) => content.length === 1 || envelope.test(name));
  if (wrapper === undefined || path.length >= 2) return fields;
  const inner = fieldsOf(wrapper.schema, side, wrapper.path, {
    noun,
    example: shown[wrapper.name],
  });
  const outer = content.filter((one) => one !== wrapper);
  if (inner.length === 0) return fields;
  return named ? [...inner, ...outer] : [...outer, ...inner];
}

/** In Google's style, the server sets `name` to the object's path, such as `shelves/{shelf}`. */
export function isResourceName({ name, schema }: Field): boolean {
  return (
    name === "name" && /s\/[{*[]/.test(textIn(schema["description"]) + textIn(schema["pattern"]))
  );
}

/** Makes `user_id` and `userId` equal. */
export function plainName(name: string): string {
  return name.toLowerCase().replace(/[-_ ]/g, "");
}

/** The field with the earliest of these names. */
export function findField(fields: readonly Field[], names: readonly string[]): Field | undefined {
  return names.flatMap((name) =>
    fields.filter((one) => plainName(one.name) === plainName(name)),
  )[0];
}

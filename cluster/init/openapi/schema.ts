import { isMapping, listIn, type Mapping, mappingIn } from "../../../workloads/yaml/yaml-source.ts";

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
  const [tag] = Object.keys(mappingIn(mapping));
  const tagged = tag && chosen && { properties: { [textIn(propertyName)]: { example: tag } } };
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
): Field[] {
  const { properties, required } = flatten(body);
  const fields = Object.entries(properties)
    .map(([name, one]) => ({
      name,
      path: [...path, name],
      schema: flatten(one),
      isRequired: required.includes(name),
    }))
    .filter(({ schema }) => schema[side === "request" ? "readOnly" : "writeOnly"] !== true);
  const content = fields.filter(({ name }) => !decoration.test(name));
  const wrapper = content.find(({ name }) => content.length === 1 || envelope.test(name));
  const inner = wrapper && path.length < 2 ? fieldsOf(wrapper.schema, side, wrapper.path) : [];
  return inner.length === 0 ? fields : [...content.filter((one) => one !== wrapper), ...inner];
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

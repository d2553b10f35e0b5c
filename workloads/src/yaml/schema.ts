import { durationPattern, durationRangePattern, ratePattern } from "./units.ts";

/**
 * A JSON Schema, draft 7. `title` states the expected value as an error message words it. `description` is for editors.
 * `default` applies when a key is missing.
 */
export type Schema = { readonly [keyword: string]: unknown };

/** The schema of each key of a mapping. */
export type KeySchemas = Readonly<Record<string, Schema>>;

/**
 * Describes one key. A description ends with `Default: ...`, which the generated reference shows in a separate column.
 * That sentence is added for `byDefault` unless the description already has it.
 */
export function key(schema: Schema, description: string, byDefault?: unknown): Schema {
  if (byDefault === undefined) return { ...schema, description };
  const ending = description.includes("Default: ") ? "" : ` Default: \`${byDefault}\`.`;
  return { ...schema, description: description + ending, default: byDefault };
}

/** A mapping that allows only these keys. */
export function mapping(title: string, properties: KeySchemas, ...required: string[]): Schema {
  const needs = required.length > 0 ? { required } : {};
  return { title, type: "object", additionalProperties: false, ...needs, properties };
}

export const sentence: Schema = { title: "a string", type: "string" };
export const boolean: Schema = { title: "true or false", type: "boolean" };
export const kebabCase: Schema = {
  title: "a name in kebab-case",
  type: "string",
  pattern: "^[a-z0-9]+(-[a-z0-9]+)*$",
};
export const duration: Schema = {
  title: "a duration such as 60s, 500ms or 2m",
  type: "string",
  pattern: durationPattern,
};
export const durationRange: Schema = {
  title: "a duration such as 5s, or a range such as 5s..12s",
  type: "string",
  pattern: durationRangePattern,
};
export const rate: Schema = { title: "a rate such as 400/s", type: "string", pattern: ratePattern };

/** Both bounds included. */
export function integer(minimum: number, maximum: number): Schema {
  return { type: "integer", minimum, maximum };
}

export function oneOf(names: Iterable<string>): Schema {
  const known = [...names];
  return known.length > 0
    ? { enum: known }
    : { title: "no value, because none is defined", not: {} };
}

/** Applies `then` to values that match the condition, and `otherwise` to the rest. */
export function when(condition: Schema, then: Schema, otherwise?: Schema): Schema {
  return { if: condition, then, ...(otherwise && { else: otherwise }) };
}

/** Applies `properties` to mappings in which the key `tag` has this value. */
export function whenTagIs(tag: string, value: string, properties: KeySchemas): Schema {
  return when({ required: [tag], properties: { [tag]: { const: value } } }, { properties });
}

/** A mapping whose key `tag` selects one of the branches. */
export function taggedUnion(tag: string, branches: readonly Schema[]): Schema {
  const title = `a mapping with ${tag}`;
  const discriminator = { propertyName: tag };
  return { title, type: "object", required: [tag], discriminator, oneOf: branches };
}

/** Merges the given values over the keys' defaults. */
export function withDefaults<Values extends object = Record<string, number | boolean>>(
  given: Partial<Values> | undefined,
  keys: Readonly<Record<string, { readonly default?: unknown }>>,
): Values {
  const defaults = Object.entries(keys).filter(([, schema]) => schema.default !== undefined);
  const values = Object.fromEntries(defaults.map(([name, schema]) => [name, schema.default]));
  return { ...values, ...given } as Values;
}

import type { WithDefaults } from "./schema-value.ts";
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
export function key<const S extends Schema>(schema: S, description: string): S;
export function key<const S extends Schema>(
  schema: S,
  description: string,
  byDefault: unknown,
): S & { readonly default: unknown };
export function key(schema: Schema, description: string, byDefault?: unknown): Schema {
  if (byDefault === undefined) return { ...schema, description };
  const ending = description.includes("Default: ") ? "" : ` Default: \`${byDefault}\`.`;
  return { ...schema, description: description + ending, default: byDefault };
}

/** A mapping that allows only these keys. */
export function mapping<const Keys extends KeySchemas, const Required extends string[] = []>(
  title: string,
  properties: Keys,
  ...required: Required
) {
  const needs = (required.length > 0 ? { required } : {}) as { readonly required: Required };
  return { title, type: "object", additionalProperties: false, ...needs, properties } as const;
}

export const text = { title: "a string", type: "string" } as const;
export const boolean = { title: "true or false", type: "boolean" } as const;
export const kebabCase = matching("a name in kebab-case", "^[a-z0-9]+(-[a-z0-9]+)*$");
export const duration = matching("a duration such as 60s, 500ms or 2m", durationPattern);
export const durationRange = matching(
  "a duration such as 5s, or a range such as 5s..12s",
  durationRangePattern,
);
export const rate = matching("a rate such as 400/s", ratePattern);

/** A string that matches a regular expression. */
export function matching(title: string, pattern: string) {
  return { title, type: "string", pattern } as const;
}

export function listOf<const S extends Schema>(title: string, items: S) {
  return { title, type: "array", items } as const;
}

export function nonEmptyListOf<const S extends Schema>(title: string, items: S) {
  return { title, type: "array", minItems: 1, items } as const;
}

/** A list with at least one item, and no item twice. */
export function distinctListOf<const S extends Schema>(title: string, items: S) {
  return { title, type: "array", minItems: 1, uniqueItems: true, items } as const;
}

/** A mapping with at least one entry, whose keys the user chooses. */
export function byName<const S extends Schema>(title: string, names: Schema, values: S) {
  const entries = { propertyNames: names, additionalProperties: values };
  return { title, type: "object", minProperties: 1, ...entries } as const;
}

/** Both bounds included. */
export function integer(minimum: number, maximum: number) {
  return { type: "integer", minimum, maximum } as const;
}

export function oneOf<const Name extends string>(names: Iterable<Name>) {
  const known = [...names];
  const none: Schema = { title: "no value, because none is defined", not: {} };
  return (known.length > 0 ? { enum: known } : none) as { readonly enum: readonly Name[] };
}

/** Applies `then` to values that match the condition, and `otherwise` to the rest. */
export function when<const Then extends Schema, const Else extends Schema = Schema>(
  condition: Schema,
  then: Then,
  otherwise?: Else,
) {
  return {
    if: condition,
    then,
    ...((otherwise && { else: otherwise }) as { readonly else: Else }),
  };
}

/** Not `anyOf`, which would hide the mistake inside a mapping. */
export function orFalse<const S extends Schema>(schema: S) {
  return { if: { const: false }, else: schema } as const;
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
export function withDefaults<Keys extends KeySchemas, Given extends object>(
  given: Given | undefined,
  keys: Keys,
): Given & WithDefaults<Keys> {
  const defaults = Object.entries(keys).filter(([, schema]) => schema["default"] !== undefined);
  const values = Object.fromEntries(defaults.map(([name, schema]) => [name, schema["default"]]));
  return { ...values, ...given } as Given & WithDefaults<Keys>;
}

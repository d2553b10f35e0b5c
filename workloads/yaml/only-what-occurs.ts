import type { Schema } from "./schema.ts";

/**
 * Prunes the parts of a schema that the value does not use. They cannot affect the result, and compiling them takes most of
 * the validation time. Names and titles are kept, because error messages use them.
 */
export function onlyWhatOccurs(schema: Schema, value: unknown): Schema {
  const words = new Set<unknown>();
  collectWords(value, words);
  return prune(schema, words) as Schema;
}

/** Collects all keys and scalar values. */
function collectWords(value: unknown, words: Set<unknown>): void {
  if (typeof value !== "object" || value === null) {
    words.add(value);
    return;
  }
  for (const [key, inner] of Object.entries(value)) {
    words.add(key);
    collectWords(inner, words);
  }
}

function prune(schema: unknown, words: ReadonlySet<unknown>): unknown {
  if (Array.isArray(schema)) return schema.map((each) => prune(each, words));
  if (typeof schema !== "object" || schema === null) return schema;
  const { discriminator } = schema as { discriminator?: { readonly propertyName: string } };
  const pruned = Object.entries(schema).map(([keyword, inner]) => {
    if (keyword === "properties") return [keyword, pruneProperties(inner, words)];
    if (keyword !== "oneOf" || discriminator === undefined) return [keyword, prune(inner, words)];
    const tag = discriminator.propertyName;
    return [keyword, inner.map((branch: Schema) => pruneBranch(branch, tag, words))];
  });
  return Object.fromEntries(pruned);
}

function pruneProperties(
  properties: Readonly<Record<string, Schema>>,
  words: ReadonlySet<unknown>,
) {
  return Object.fromEntries(
    Object.entries(properties).map(([name, schema]) => {
      const { title } = schema;
      const isTold = title !== undefined && !words.has(name);
      return [name, isTold ? { title } : prune(schema, words)];
    }),
  );
}

/** An unused branch keeps only the tag that selects it. */
function pruneBranch(branch: Schema, tag: string, words: ReadonlySet<unknown>): unknown {
  const { [tag]: chosen } = branch["properties"] as Readonly<Record<string, Schema>>;
  const isChosen = words.has(chosen?.["const"]);
  return isChosen ? prune(branch, words) : { properties: { [tag]: chosen } };
}

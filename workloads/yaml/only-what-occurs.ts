import { mapValues } from "../../cluster/interfaces/callbacks.ts";
import type { KeySchemas, Schema } from "./schema.ts";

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
  const tag = (schema as { discriminator?: { propertyName: string } }).discriminator?.propertyName;
  return mapValues(schema as Schema, (inner, keyword) => {
    if (keyword === "properties") return pruneProperties(inner as KeySchemas, words);
    if (keyword !== "oneOf" || tag === undefined) return prune(inner, words);
    return (inner as Schema[]).map((branch) => pruneBranch(branch, tag, words));
  });
}

function pruneProperties(properties: KeySchemas, words: ReadonlySet<unknown>): unknown {
  return mapValues(properties, (schema, name) => {
    const { title } = schema;
    return title !== undefined && !words.has(name) ? { title } : prune(schema, words);
  });
}

/** An unused branch keeps only the tag that selects it. */
function pruneBranch(branch: Schema, tag: string, words: ReadonlySet<unknown>): unknown {
  const { [tag]: chosen } = branch["properties"] as KeySchemas;
  const isChosen = words.has(chosen?.["const"]);
  return isChosen ? prune(branch, words) : { properties: { [tag]: chosen } };
}

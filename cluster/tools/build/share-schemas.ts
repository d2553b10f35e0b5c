import type { Schema } from "../../../workloads/src/yaml/schema.ts";
import { isMapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";

type Visit = (schema: Schema, name: string) => Schema;

/** A shorter schema is easier to read in place. */
const sharedCharsMin = 100;
const namedSchemas = /^(properties|patternProperties|definitions)$/;
const unnamedSchemas = /^(items|additionalProperties|if|then|else|not|(all|any|one)Of)$/;

/** Moves each repeated part of a JSON Schema to `definitions`, and refers to it with `$ref`. */
export function shareSchemas(root: Schema): Schema {
  const uses = new Map<string, number>();
  const count: Visit = (schema, name) => {
    const text = JSON.stringify(schema);
    uses.set(text, (uses.get(text) ?? 0) + 1);
    return uses.get(text) === 1 ? mapChildren(schema, name, count) : schema;
  };
  count(root, "root");

  const shared: Record<string, Schema> = {};
  const ids = new Map<string, string>();
  const share: Visit = (schema, name) => {
    const text = JSON.stringify(schema);
    const inner = mapChildren(schema, name, share);
    if (uses.get(text) === 1 || text.length < sharedCharsMin) return inner;
    const namesakes = Object.keys(shared).filter((other) => other.startsWith(`${name}-`));
    const id = ids.get(text) ?? `${name}-${namesakes.length + 1}`;
    ids.set(text, id);
    shared[id] = inner;
    return { $ref: `#/definitions/${id}` };
  };
  const { definitions, ...rest } = share(root, "root");
  return { ...rest, definitions: { ...mappingIn(definitions), ...shared } };
}

/** A child is named after the nearest key that it describes. Values such as a `default` are not schemas, so they stay. */
function mapChildren(schema: Schema, name: string, visit: Visit): Schema {
  const map = (part: unknown, key: string): unknown => {
    if (Array.isArray(part)) return part.map((item) => map(item, key));
    return isMapping(part) ? visit(part, key.replace(/\W/g, "")) : part;
  };
  return mapValues(schema, (part, keyword) => {
    if (namedSchemas.test(keyword)) return mapValues(mappingIn(part), map);
    return unnamedSchemas.test(keyword) ? map(part, name) : part;
  });
}

function mapValues(mapping: Schema, map: (value: unknown, key: string) => unknown): Schema {
  return Object.fromEntries(Object.entries(mapping).map(([key, value]) => [key, map(value, key)]));
}

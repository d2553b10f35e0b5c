import type { Mapping } from "../../../../../workloads/src/yaml/yaml-source.ts";

export const text: Mapping = { type: "string" };
export const integer: Mapping = { type: "integer" };

/** An object schema. A name that ends in `?` is optional. */
export function object(fields: Mapping): Mapping {
  const entries = Object.entries(fields).map(([name, one]) => [name.replace(/\?$/, ""), one]);
  const required = Object.keys(fields).filter((name) => !name.endsWith("?"));
  return { properties: Object.fromEntries(entries), required };
}

export function stored(fields: Mapping = { title: text }): Mapping {
  return object({ id: { ...integer, readOnly: true }, ...fields });
}

export function operation(sent?: object, returned?: object, response: object = {}): Mapping {
  const json = (schema?: object) => schema && { content: { "application/json": { schema } } };
  return { requestBody: json(sent), responses: { 201: { ...json(returned), ...response } } };
}

/** The paths of a resource with a creation, a read, and these other methods. */
export function resource(path: string, schema: object = stored(), ...methods: string[]): Mapping {
  const others = methods.map((one) => [one, one === "delete" ? {} : operation(schema, schema)]);
  return {
    [path.replace(/\/[^/]*$/, "")]: { post: operation(schema, schema) },
    [path]: { get: operation(undefined, schema), ...Object.fromEntries(others) },
  };
}

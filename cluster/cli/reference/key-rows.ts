import type { KeySchemas, Schema } from "../../../workloads/src/yaml/schema.ts";

/** One YAML key, as the manual and `whitewater list faults NAME` show it. */
export type KeyRow = {
  /** The path of the key, such as `keys.count` or `operations[].f`. */
  readonly name: string;
  readonly type: string;
  /** `required`, a value, a description of the default, or empty. */
  readonly default: string;
  readonly description: string;
};

/** The keys of a schema, with all nested keys. If several alternatives define a key, the first describes it. */
export function keyRows(schema: Schema): KeyRow[] {
  const rows = nestedRows(schema, "");
  return rows.filter((row, at) => rows.findIndex(({ name }) => name === row.name) === at);
}

function nestedRows(schema: Schema, path: string): KeyRow[] {
  return alternatives(schema).flatMap((form) => {
    const { properties = {}, required = [], items, additionalProperties: values } = form;
    const own = Object.entries(properties as KeySchemas).flatMap(([key, inner]) => {
      const name = path === "" ? key : `${path}.${key}`;
      return [
        keyRow(name, inner, (required as string[]).includes(key)),
        ...nestedRows(inner, name),
      ];
    });
    if (isSchema(items)) return nestedRows(items, `${path}[]`);
    return isSchema(values) ? nestedRows(values, `${path}.NAME`) : own;
  });
}

function keyRow(name: string, schema: Schema, isRequired: boolean): KeyRow {
  const [text = "", stated] = String(schema["description"] ?? "").split(" Default: ");
  const implied = "default" in schema ? `\`${schema["default"]}\`` : "";
  const forms = alternatives(schema);
  const values = forms
    .flatMap((form) => [form, form["items"]])
    .filter(isSchema)
    .flatMap((form) => form["enum"] ?? []);
  const names = [...new Set(values)].map((value) => `\`${value}\``);
  const isExplained = names.every((value) => text.includes(value));
  return {
    name,
    type: [...new Set(forms.flatMap(typeNames))].join(", ").replace(/, ([^,]*)$/, " or $1"),
    default: isRequired ? "required" : (stated?.replace(/\.$/, "") ?? implied),
    description: isExplained ? text : `${text} Values: ${names.join(", ")}.`,
  };
}

/** The forms that a value can take. `else` comes first because `then` holds the special cases. */
function alternatives(schema: Schema): Schema[] {
  if ("properties" in schema) return [schema];
  const branches = [schema["else"], schema["then"], schema["anyOf"], schema["oneOf"]]
    .flat()
    .filter(isSchema);
  return branches.length === 0 ? [schema] : branches.flatMap(alternatives);
}

function typeNames(schema: Schema): string[] {
  const { type, title, minimum, maximum, pattern, const: constant } = schema;
  // An empty branch adds nothing to its condition, so it is not another type.
  if (Object.keys(schema).length === 0) return [];
  if (Array.isArray(type)) return type.flatMap((one) => typeNames({ type: one }));
  if (type === "array" || "items" in schema) return ["list"];
  if (type === "object" || "properties" in schema || "$ref" in schema) return ["mapping"];
  if (maximum !== undefined) return [`${type} (${minimum} to ${maximum})`];
  if (pattern !== undefined) {
    // Strings with a unit differ only in their pattern, and the title names the unit.
    const unit = /duration|rate|share|percentage|size|bandwidth/.exec(String(title))?.[0];
    const names = unit === undefined ? [] : [unit.replace("share", "percentage")];
    if (String(pattern).includes("\\.\\.")) return [...names, "range"];
    if (unit !== undefined) return names;
  }
  if ("enum" in schema || pattern !== undefined) return ["string"];
  return [constant === undefined ? String(type ?? "any") : typeof constant];
}

function isSchema(value: unknown): value is Schema {
  return typeof value === "object" && value !== null;
}

import { currentName, storedFaultName } from "../../../cluster/interfaces/aliases.ts";
import type { Diagnostic, Path } from "./diagnostic.ts";
import type { KeySchemas, Schema } from "./schema.ts";
import { isMapping, listIn, mappingIn, type YamlSource } from "./yaml-source.ts";

/** Lets a key also be written as `alias`, its name in earlier releases. Messages and the manual offer only the current name. */
export function withAlias(alias: string, schema: Schema): Schema {
  return { ...schema, alias };
}

/** For two keys that used to be separate, so that a file may have both. The reader of the file combines them. */
export function withMergedAlias(alias: string, schema: Schema): Schema {
  return { ...schema, alias, allowsBoth: true };
}

/**
 * Renames each alias in a file to its current name, so that the schema needs only current names. Errors keep the position and
 * the spelling in the file. A mapping that has both spellings adds a problem.
 */
export function resolveAliases<Source extends YamlSource>(source: Source, root: Schema): Source {
  const aliases = new Map<string, string>();
  const conflicts: Diagnostic[] = [];

  function rename(value: unknown, schemas: readonly unknown[], path: Path): unknown {
    const forms = schemas.flatMap((schema) => formsOf(schema, value, root));
    if (forms.length === 0) return value;
    if (path.at(-1) === "fault" && forms.some(namesIn)) return currentName("faults", value);
    const items = forms.map((form) => form["items"]);
    if (Array.isArray(value)) return value.map((item, at) => rename(item, items, [...path, at]));
    if (!isMapping(value)) return value;
    const keys = forms.flatMap((form) => Object.entries((form["properties"] ?? {}) as KeySchemas));
    const entries = Object.entries(value).flatMap(([written, inner]) => {
      const name = keys.find(([, { alias }]) => alias === written)?.[0] ?? written;
      if (name !== written && name in value) {
        const message = `${written}: this is the old name of ${name}, and both are set; remove ${written}`;
        conflicts.push({ path: [...path, written], message, at: "key" });
        return [];
      }
      if (name !== written) aliases.set([...path, name].join("/"), written);
      const inners = forms.map(
        (form) => mappingIn(form["properties"])[name] ?? form["additionalProperties"],
      );
      return [[name, rename(inner, inners, [...path, name])]];
    });
    return Object.fromEntries(entries);
  }

  function asWritten(finding: Diagnostic): Diagnostic {
    let { message } = finding;
    const path = finding.path.map((step, depth) => {
      const alias = aliases.get(finding.path.slice(0, depth + 1).join("/"));
      // A message names its key before the first colon.
      if (alias) message = message.replace(new RegExp(`^([^:]*?)\\b${step}\\b`), `$1${alias}`);
      return alias ?? step;
    });
    return { ...finding, path, message };
  }

  return {
    ...source,
    value: rename(source.value, [root], []),
    problems: [...source.problems, ...conflicts.map(source.locate)],
    locate: (finding) => source.locate(asWritten(finding)),
  };
}

/** A schema and those of its branches that can apply to the value. */
function formsOf(schema: unknown, value: unknown, root: Schema): Schema[] {
  if (!isMapping(schema)) return [];
  const { then, else: otherwise, anyOf, oneOf, discriminator, $ref } = schema;
  const tag = mappingIn(discriminator)["propertyName"] as string | undefined;
  const name = currentName("faults", mappingIn(value)[tag ?? ""]);
  const chosen = (listIn(oneOf) as { properties: KeySchemas }[]).filter(
    ({ properties }) => tag === undefined || properties[tag]?.["const"] === name,
  );
  const defined =
    typeof $ref === "string" &&
    $ref.split("/").reduce<unknown>((part, key) => mappingIn(part)[key], { "#": root });
  const branches = [then, otherwise, defined, ...listIn(anyOf), ...chosen];
  return [schema, ...branches.flatMap((branch) => formsOf(branch, value, root))];
}

/** Formats a schema for editors. Aliases become `patternProperties`, which editors accept but do not offer as completions. */
export function formatSchema(schema: object): string {
  const accept = (key: string, part: unknown): unknown => {
    if (!isMapping(part)) return part;
    return key === "fault" ? acceptFormerFaults(part) : acceptAliases(part);
  };
  return `${JSON.stringify(schema, accept, 2)}\n`;
}

function namesIn(schema: Schema): readonly unknown[] | undefined {
  return "const" in schema ? [schema["const"]] : (schema["enum"] as unknown[] | undefined);
}

function acceptFormerFaults(schema: Schema): Schema {
  if (isMapping(schema["else"])) return { ...schema, else: acceptFormerFaults(schema["else"]) };
  const { const: _, ...others } = schema;
  const names = namesIn(schema) ?? [];
  const all = new Set([...names, ...names.map(storedFaultName)]);
  return all.size === names.length ? schema : { ...others, enum: [...all] };
}

/** Lets the schema of a mapping accept the aliases of its own keys. */
export function acceptAliases(schema: Schema): Schema {
  const keys = Object.entries(mappingIn(schema["properties"]) as KeySchemas);
  const renamed = keys.filter(([, { alias }]) => typeof alias === "string");
  if (renamed.length === 0) return schema;
  const required = listIn(schema["required"]);
  const rules = renamed.map(([name, { alias, allowsBoth }]) => {
    const spellings = [{ required: [name] }, { required: [alias] }];
    if (allowsBoth) return required.includes(name) ? { anyOf: spellings } : {};
    return required.includes(name) ? { oneOf: spellings } : { not: { allOf: spellings } };
  });
  return {
    ...schema,
    required: required.filter((name) => !renamed.some(([other]) => other === name)),
    patternProperties: Object.fromEntries(renamed.map(([, key]) => [`^${key["alias"]}$`, key])),
    allOf: [...listIn(schema["allOf"]), ...rules],
  };
}

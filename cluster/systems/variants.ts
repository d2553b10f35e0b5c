import {
  type Diagnostic,
  didYouMean,
  type Path,
  problemAt,
} from "../../workloads/src/yaml/diagnostic.ts";
import { when } from "../../workloads/src/yaml/schema.ts";
import { findSchemaProblems } from "../../workloads/src/yaml/schema-problems.ts";
import { throwIfAny } from "../../workloads/src/yaml/workload-error.ts";
import { type Mapping, mappingIn, type YamlSource } from "../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../interfaces/errors.ts";
import { mapValues } from "../interfaces/utilities/callbacks.ts";
import type { Dimensions, Variant } from "../interfaces/variants.ts";

/** A list of values for templates, or partial system files by name. */
type DimensionConfig = readonly unknown[] | Readonly<Record<string, Mapping | null>>;

/** A campaign reads the system and its workloads once for each combination. */
const combinationsMax = 256;

const valueList = {
  minItems: 1,
  uniqueItems: true,
  items: {
    title: "a number, true, false or a string without spaces and commas",
    type: ["string", "number", "boolean"],
    pattern: "^[!-+\\--~]+$",
  },
} as const;

const partsByName = {
  title: "a list of values, or a mapping of partial system files by name",
  type: ["object", "null"],
  minProperties: 1,
  // JavaScript would move a numeric name to the front, and so change the default.
  propertyNames: { title: "a name that starts with a letter", pattern: "^[a-zA-Z][\\w.-]*$" },
  additionalProperties: { title: "a mapping with keys of a system file", type: ["object", "null"] },
} as const;

export const variantsSchema = {
  title: "a mapping of dimensions by name",
  description:
    "Settings with several values, such as `nodes: [3, 5]`. A campaign tests combinations of these values.",
  type: "object",
  propertyNames: { title: "a name such as snapshotCount", pattern: "^[a-z][a-zA-Z0-9]*$" },
  additionalProperties: when(
    { type: "array" },
    { title: "a list of one or more different values", type: "array", ...valueList },
    partsByName,
  ),
} as const;

export type ChosenVariant = {
  readonly dimensions: Dimensions;
  readonly variant: Variant;
  /** The `variant` object of templates. Values from a list keep their type. */
  readonly values: Mapping;
  /** The keys that the values set, in order, and where each part is written. */
  readonly parts: readonly { readonly keys: Mapping; readonly placeOf: (path: Path) => Path }[];
  /** The file's `variants` with only the chosen values, for a copy into which the parts are already merged. */
  readonly narrowed: Mapping;
};

/** Dimensions that `asked` omits get their first value. Null if the file has no variants. Throws an `InputError` or a `WorkloadError`. */
export function chooseVariant(source: YamlSource, asked: Variant): ChosenVariant | null {
  const { variants = {} } = mappingIn(source.value);
  const schema = { type: "object", properties: { variants: variantsSchema } };
  throwIfAny(findSchemaProblems({ variants }, schema).map(source.locate));
  const entries = Object.entries(mappingIn(variants)).filter(([, values]) => values !== null);
  const written = Object.fromEntries(entries) as Record<string, DimensionConfig>;
  const dimensions = mapValues(written, (values) =>
    Array.isArray(values) ? values.map(String) : Object.keys(values),
  );
  throwIfAny([...checkVariants(written, source.value)].map(source.locate));
  rejectUnknown(asked, dimensions);
  if (entries.length === 0) return null;
  const variant = mapValues(dimensions, ([first = ""], name) => asked[name] ?? first);
  const chosen = mapValues(written, (values, name) => {
    const label = variant[name] ?? "";
    if (!Array.isArray(values)) {
      const keys = mappingIn(mappingIn(values)[label]);
      const placeOf = (path: Path): Path => ["variants", name, label, ...path];
      return { value: label, narrowed: { [label]: {} }, keys, placeOf };
    }
    const at = values.map(String).indexOf(label);
    const value: unknown = values[at];
    const keys = name === "nodes" ? { nodes: value } : {};
    return { value, narrowed: [value], keys, placeOf: (): Path => ["variants", name, at] };
  });
  return {
    dimensions,
    variant,
    values: mapValues(chosen, ({ value }) => value),
    parts: Object.values(chosen),
    narrowed: mapValues(chosen, ({ narrowed }) => narrowed),
  };
}

function* checkVariants(
  written: Readonly<Record<string, DimensionConfig>>,
  file: unknown,
): Generator<Diagnostic> {
  const problem = (path: Path, text: string) => problemAt(["variants", ...path], text);
  const text = JSON.stringify(file);
  let count = 1;
  for (const [name, values] of Object.entries(written)) {
    count *= Object.keys(values).length;
    if (Array.isArray(values)) {
      // Otherwise the report would list values that made no difference. A template in another file may use any of them.
      const use = new RegExp(`\\bvariant\\.${name}\\b|"template":true`);
      if (name === "nodes" || values.length === 1 || use.test(text)) continue;
      const advice = `Write \${variant.${name}} in one, or map each value's name to the keys that it sets`;
      yield problem([name], `no template uses this dimension. ${advice}`);
      continue;
    }
    for (const [label, keys] of Object.entries(values)) {
      for (const key of ["system", "extends", "variants"].filter((key) => key in mappingIn(keys))) {
        yield problem([name, label, key], "a variant cannot set this key");
      }
    }
  }
  if (count <= combinationsMax) return;
  yield problem([], `expected at most ${combinationsMax} combinations of values, got ${count}`);
}

function rejectUnknown(asked: Variant, dimensions: Dimensions): void {
  const names = Object.keys(dimensions);
  for (const [name, value] of Object.entries(asked)) {
    if (names.length === 0) throw new InputError("--variant: the system file has no `variants`");
    const [got, known] = names.includes(name) ? [value, dimensions[name] ?? []] : [name, names];
    if (known.includes(got)) continue;
    const expected = `${known === names ? "a dimension" : `a value of ${name}`} (${known.join(", ")})`;
    throw new InputError(`--variant: expected ${expected}, got ${got}${didYouMean(got, known)}`);
  }
}

/** Parses `--variant`. Throws an `InputError`. */
export function parseVariant(text: string | undefined): Variant {
  const pairs = (text?.split(",") ?? []).map((pair) => /^([^=]+)=(.+)$/.exec(pair.trim()));
  const variant = Object.fromEntries(pairs.flatMap((pair) => (pair ? [pair.slice(1)] : [])));
  if (Object.keys(variant).length === pairs.length) return variant;
  throw new InputError(
    `--variant takes one value for each dimension, such as reads=serializable,nodes=5, got ${text}`,
  );
}

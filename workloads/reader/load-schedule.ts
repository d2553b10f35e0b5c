import type { NemesisSpec } from "../../nemesis/plan/nemesis-spec.ts";
import { resolveAliases } from "../yaml/aliases.ts";
import type { Diagnostic } from "../yaml/diagnostic.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { type OnWarning, printWarnings, throwIfAny } from "../yaml/workload-error.ts";
import { mappingIn, parseYamlSource, type YamlSource } from "../yaml/yaml-source.ts";
import { checkFaultFiles } from "./check-fault-files.ts";
import { checkNemesis } from "./check-nemesis.ts";
import { type NemesisConfig, parseNemesis } from "./convert-nemesis.ts";
import { findOtherKind } from "./file-kind.ts";
import { nemesisContext } from "./nemesis-context.ts";
import { nemesisSchema } from "./nemesis-schema.ts";
import { nodesMax, type Registries } from "./registries.ts";
import { inStoredForm } from "./stored-form.ts";
import { warnNemesis } from "./warn-nemesis.ts";

export type NamedText = { readonly file: string; readonly text: string };

/** Reads a schedule file and validates it against its schema. Does not check that it fits a workload. */
function readSchedule({ file, text }: NamedText, registries: Registries): YamlSource {
  const source = parseYamlSource(file, text);
  if (source.problems.length > 0) return source;
  const other = findOtherKind(source.value, "schedule");
  if (other.length > 0) return { ...source, value: undefined, problems: other.map(source.locate) };
  const schema = nemesisSchema(registries);
  const { value, problems, locate } = resolveAliases(source, schema);
  const all = [...problems, ...findSchemaProblems(value, schema).map(locate)];
  return inStoredForm({ value, problems: all, locate });
}

/** The schedule under a key of a mapping: a part of this file, or the schedule file that it names. */
export function scheduleAt(
  { value, locate }: YamlSource,
  key: string,
  registries: Registries,
): YamlSource {
  const written = mappingIn(value)[key];
  const text = typeof written === "string" ? registries.schedules.get(written) : undefined;
  if (typeof written !== "string" || text === undefined) {
    const inside = (finding: Diagnostic) => locate({ ...finding, path: [key, ...finding.path] });
    return inStoredForm({ value: written, problems: [], locate: inside });
  }
  const file = /[./]/.test(written) ? written : `nemesis/schedules/${written}.yaml`;
  return readSchedule({ file, text }, registries);
}

/** Loads a schedule independently of any cluster. Throws a `WorkloadError` with every problem in the file. */
export function loadSchedule(
  named: NamedText,
  registries: Registries,
  onWarning?: OnWarning,
): NemesisSpec {
  const { value, problems, locate } = readSchedule(named, registries);
  const context = nemesisContext({ nodes: nodesMax }, registries);
  throwIfAny([
    ...problems,
    ...checkFaultFiles([{ value, problems, locate }]),
    ...[...checkNemesis(value, context)].map(locate),
  ]);
  const spec = parseNemesis(value as NemesisConfig);
  printWarnings([...warnNemesis(spec, context)].map(locate), onWarning);
  return spec;
}

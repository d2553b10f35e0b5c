import { reservedNames, selectors } from "../../../cluster/interfaces/selector-words.ts";
import type { NemesisSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import { nodeKeysOf } from "../../../nemesis/targets/roles.ts";
import type { Diagnostic } from "../yaml/diagnostic.ts";
import { nearestName } from "../yaml/nearest-name.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { type OnWarning, printWarnings, throwIfAny } from "../yaml/workload-error.ts";
import { listIn, mappingIn, parseYamlSource, type YamlSource } from "../yaml/yaml-source.ts";
import { checkFaultFiles } from "./check-fault-files.ts";
import { checkNemesis } from "./check-nemesis.ts";
import { type NemesisConfig, parseNemesis } from "./convert-nemesis.ts";
import { findOtherKind } from "./file-kind.ts";
import { nemesisContext } from "./nemesis-context.ts";
import { nemesisSchema } from "./nemesis-schema.ts";
import { nodesMax, type Registries } from "./registries.ts";
import { expandShortCrashes } from "./short-crash.ts";
import { warnNemesis } from "./warn-nemesis.ts";

export type NamedText = { readonly file: string; readonly text: string };

/** Reads a schedule file and validates it against its schema. Does not check that it fits a workload. */
function readSchedule({ file, text }: NamedText, registries: Registries): YamlSource {
  const source = parseYamlSource(file, text);
  if (source.problems.length > 0) return source;
  const other = findOtherKind(source.value, "schedule");
  if (other.length > 0) return { ...source, value: undefined, problems: other.map(source.locate) };
  const problems = findSchemaProblems(source.value, nemesisSchema(registries)).map(source.locate);
  return expandShortCrashes({ ...source, problems });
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
    return expandShortCrashes({ value: written, problems: [], locate: inside });
  }
  const file = /[./]/.test(written) ? written : `nemesis/schedules/${written}.yaml`;
  return readSchedule({ file, text }, registries);
}

/** Replaces a workload's `nemesis: default` with the faults of its system's default run. */
export function withDefaultFaults(source: YamlSource, { systems }: Registries): YamlSource {
  const workload = mappingIn(source.value);
  const system = systems.get(workload["system"] as string);
  if (workload["nemesis"] !== "default" || system === undefined) return source;
  const nemesis = system.defaults?.().workload["nemesis"];
  const message = `nemesis: only a system file has default faults. Name a schedule for ${system.name}`;
  if (nemesis === undefined) throwIfAny([source.locate({ path: ["nemesis"], message })]);
  return { ...source, value: { ...workload, nemesis } };
}

/** Loads a schedule independently of any cluster. Throws a `WorkloadError` with every problem in the file. */
export function loadSchedule(
  named: NamedText,
  registries: Registries,
  onWarning?: OnWarning,
): NemesisSpec {
  const { value, problems, locate } = readSchedule(named, registries);
  const context = nemesisContext({ nodes: nodesMax }, registries);
  const services = servicesIn(value);
  const nodes = [...(context.nodes ?? []), ...services];
  throwIfAny([
    ...problems,
    ...checkFaultFiles([{ value, problems, locate }]),
    ...[...checkNemesis(value, { ...context, nodes })].map(locate),
  ]);
  const spec = parseNemesis(value as NemesisConfig);
  const message = `the system must have these services or replicas, which a run checks: ${services.join(", ")}`;
  // The other warnings need the topology of the application.
  const warnings = services.length > 0 ? [{ path: [], message }] : warnNemesis(spec, context);
  printWarnings([...warnings].map(locate), onWarning);
  return spec;
}

/** The names that can only be those of an application's services. A name that resembles a selector is taken for a typo. */
function servicesIn(schedule: unknown): string[] {
  const { faults, script } = mappingIn(schedule);
  const leaves = (part: unknown): unknown[] =>
    typeof part === "object" ? Object.values(part ?? {}).flatMap(leaves) : [part];
  const names = listIn(faults ?? script).flatMap((entry) => {
    const { fault, instance, ...keys } = mappingIn(entry);
    const { targets, effect } = mappingIn(instance);
    const typed = nodeKeysOf(fault).flatMap((key) => [keys[key]].flat(2));
    const unlikeSelectors = typed.filter((one) => !nearestName(`${one}`, selectors));
    return [...unlikeSelectors, ...leaves([targets, effect])];
  });
  const words = [...new Set(names)].filter((name) => typeof name === "string");
  return words.filter((name) => !/^n\d+$/.test(name) && !reservedNames.includes(name));
}

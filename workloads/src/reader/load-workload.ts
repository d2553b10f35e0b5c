import { dirname, resolve } from "node:path";
import { withoutKinds } from "../../../nemesis/plan/fault-kinds.ts";
import { mapFaultFiles } from "../fault-files.ts";
import { bootLoadMsMin } from "../search/episodes/draw-boot.ts";
import { withDrawnKeys } from "../search/read-search.ts";
import type { Workload } from "../workload.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { type OnWarning, printWarnings, throwIfAny } from "../yaml/workload-error.ts";
import {
  type Mapping,
  mappingIn,
  parseYamlSource,
  sourceOfValue,
  type YamlSource,
} from "../yaml/yaml-source.ts";
import { checkCustomFiles, withAbsolutePaths } from "./check-entries.ts";
import { besideSchedule, checkFaultFiles } from "./check-fault-files.ts";
import { checkJourneys } from "./check-journeys.ts";
import { checkCounts, checkLoadLimits } from "./check-limits.ts";
import { checkNemesis } from "./check-nemesis.ts";
import { checkValues } from "./check-values.ts";
import { checkWorkload } from "./check-workload.ts";
import { withClientsModel } from "./clients-model.ts";
import { type NemesisConfig, parseNemesis } from "./convert-nemesis.ts";
import { parseWorkload, type WorkloadConfig } from "./convert-workload.ts";
import { findOtherKind } from "./file-kind.ts";
import { checkGroupsAndPhases } from "./load/check.ts";
import { scaledPhases } from "./load/convert.ts";
import { withRepeatedPhases } from "./load/repeat-phases.ts";
import { scheduleAt, withDefaultFaults } from "./load-schedule.ts";
import { checkSystem, withSystemName } from "./named-system.ts";
import { nemesisContext } from "./nemesis-context.ts";
import { phaseSchedules } from "./phase-faults.ts";
import type { Registries } from "./registries.ts";
import { warnNemesis } from "./warn-nemesis.ts";
import { workloadSchema } from "./workload-schema.ts";

/** Flags of `whitewater run` that replace a key of the file, as they were typed. */
export type Overrides = {
  /** The system's name, or the path of a system file. */
  readonly system?: string | undefined;
  readonly nodes?: number | undefined;
  /** A schedule in the registries: a name from `nemesis/schedules`, or the path of a file. */
  readonly nemesis?: string | undefined;
  /** With its unit: `60s`. */
  readonly duration?: string | undefined;
};

export type LoadOptions = {
  /** The file name to show in errors. */
  readonly file: string;
  readonly text: string;
  /** Replaces the contents of `text`, for a workload that Whitewater derived from the file. */
  readonly value?: Mapping | undefined;
  readonly registries: Registries;
  readonly overrides?: Overrides;
  /** Whether the workload will run in the simulator, which serves any rate and so reaches the size limit sooner. */
  readonly isSimulated?: boolean;
  /** Called for settings that are valid but probably unintended, once the file has passed validation. */
  readonly onWarning?: OnWarning;
  /** For a search: the seed whose workload is validated and returned as the example. */
  readonly seed?: number;
  /** For a search on a real cluster: the time for the episodes of one boot. */
  readonly bootLoadMs?: number | undefined;
  /** Skips the schema for a file that has already passed it. Compiling the schema takes as long as a simulated run. */
  readonly matchesSchema?: boolean;
};

/** Loads and strictly validates a workload file. Throws a `WorkloadError` with every problem in the file. */
export function loadWorkload(options: LoadOptions): Workload {
  const { file, text, registries, overrides = {}, isSimulated = false, onWarning } = options;
  const written = options.value ? sourceOfValue(file, options.value) : parseYamlSource(file, text);
  throwIfAny(written.problems);
  throwIfAny(findOtherKind(written.value, "workload").map(written.locate));
  throwIfAny(checkCounts(written.value).map(written.locate));
  const schema = workloadSchema(registries);
  const own = withSystemName(written, file, registries);
  const asked = withFlags(withRepeatedPhases(own), overrides, registries);
  const flagged = withDefaultFaults(asked, registries);
  const isSearch = mappingIn(written.value)["search"] === true;
  const schemaProblems = ({ value, locate }: YamlSource) =>
    options.matchesSchema === true
      ? []
      : [...checkSystem(value, registries), ...findSchemaProblems(value, schema)].map(locate);
  // A search's own keys are validated first, because its choices depend on them.
  if (isSearch) throwIfAny(schemaProblems(flagged));
  const drawn = isSearch
    ? withDrawnKeys(flagged, registries, options.seed ?? 0, options.bootLoadMs)
    : null;
  const source = withClientsModel(drawn ?? flagged, registries);
  const nemesis = scheduleAt(source, "nemesis", registries);
  const context = nemesisContext(source.value, registries);
  // A schedule from a flag or a campaign replaces all of the workload's faults.
  const phases = overrides.nemesis === undefined ? phaseSchedules(source, registries, context) : [];
  throwIfAny([
    ...source.problems,
    ...schemaProblems(source),
    ...[...checkWorkload(source.value, registries)].map(source.locate),
    ...[...checkLoadLimits(source.value, registries, isSimulated)].map(source.locate),
    ...[...checkCustomFiles(source.value, dirname(file))].map(source.locate),
    ...[...checkGroupsAndPhases(source.value, context.topology?.entry ?? context.nodes)].map(
      source.locate,
    ),
    ...phases.flatMap(({ problems }) => problems),
    ...nemesis.problems,
    ...checkFaultFiles([nemesis, ...phases]),
    ...[...checkNemesis(nemesis.value, context)].map(nemesis.locate),
  ]);
  const parse = (of: YamlSource & { readonly context: typeof context }) => {
    const schedule = parseNemesis((of.value ?? {}) as NemesisConfig);
    if (flagged === asked)
      printWarnings([...warnNemesis(schedule, of.context)].map(of.locate), onWarning);
    return mapFaultFiles(schedule, (use) => besideSchedule(of, use.file));
  };
  const spec = {
    ...parse({ ...nemesis, context }),
    ...(phases.length > 0 && {
      phases: phases.map((one) => ({ name: one.name, schedule: parse(one) })),
    }),
  };
  const workload = parseWorkload(source.value as WorkloadConfig, spec, registries);
  const found = [
    ...checkValues(workload, source.value, registries),
    ...checkJourneys(workload, source.value),
  ];
  throwIfAny(found.map(source.locate));
  const search = isSearch ? { search: { file, text, overrides } } : {};
  return {
    ...withAbsolutePaths(workload, dirname(file)),
    ...search,
    ...(flagged !== asked && { hasDefaultFaults: true }),
    ...(drawn?.episodeCount !== undefined && { episodeCount: drawn.episodeCount }),
  };
}

/** The ordinary workload that a search runs for this seed. Any other workload is returned unchanged. */
export function workloadOfSeed(
  workload: Workload,
  seed: number,
  registries: Registries,
  isSimulated = true,
): Workload {
  if (workload.search === undefined) return workload;
  const { without, bootLoadMs = bootLoadMsMin, ...source } = workload.search;
  const { search: _, ...drawn } = loadWorkload({
    ...source,
    registries,
    seed,
    isSimulated,
    bootLoadMs: isSimulated ? undefined : bootLoadMs,
    matchesSchema: true,
  });
  return without === undefined
    ? drawn
    : { ...drawn, nemesis: withoutKinds(drawn.nemesis, new Set(without)) };
}

/** A workload with phases has no `duration` to replace, so that flag scales its phases. */
function withFlags(
  source: YamlSource,
  { system, ...others }: Overrides,
  { systemFiles }: Registries,
): YamlSource {
  const flags = { ...others, system: system && (systemFiles?.get(resolve(system)) ?? system) };
  const phases = scaledPhases(source.value, flags.duration);
  if (phases === null) return withOverrides(source, flags);
  const value = { ...mappingIn(source.value), phases };
  return withOverrides({ ...source, value }, { ...flags, duration: undefined });
}

/** Applies the flags over the file's keys. An error in an override names the flag. */
export function withOverrides(
  source: YamlSource,
  overrides: Readonly<Record<string, unknown>>,
): YamlSource {
  const given = Object.entries(overrides).filter(([, value]) => value !== undefined);
  const { value } = source;
  if (given.length === 0 || typeof value !== "object" || value === null) return source;
  return {
    value: { ...value, ...Object.fromEntries(given) },
    problems: source.problems,
    locate: (finding) => {
      const flag = given.find(([key]) => finding.path[0] === key)?.[0];
      if (flag === undefined) return source.locate(finding);
      return { file: `--${flag}`, line: 0, column: 0, message: finding.message };
    },
  };
}

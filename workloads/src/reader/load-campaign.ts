import { dirname, isAbsolute, join } from "node:path";
import type { Dimensions, Variant } from "../../../cluster/interfaces/variants.ts";
import { type Diagnostic, didYouMean, expectedGot, unexpected } from "../yaml/diagnostic.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { parseDurationMs } from "../yaml/units.ts";
import { type OnWarning, type Problem, throwIfAny, WorkloadError } from "../yaml/workload-error.ts";
import { parseYamlSource, type YamlSource } from "../yaml/yaml-source.ts";
import { checkEntries, checkExclusions, isExcluded, seedsOfEntry } from "./campaign-entries.ts";
import { campaignSchema, type RawCampaign, runsMax } from "./campaign-schema.ts";
import {
  type CampaignRun,
  type Combination,
  countOf,
  entriesOf,
  type Setup,
  seedsOf,
  setupsOf,
} from "./expand-matrix.ts";

import { findOtherKind } from "./file-kind.ts";
import { type ImageConfig, imageName } from "./image.ts";
import { convertKeep, type Keep } from "./keep.ts";
import { loadWorkload, withOverrides } from "./load-workload.ts";
import { systemOfFile, unknownSystem } from "./named-system.ts";
import type { RegisteredSystem, Registries } from "./registries.ts";
import { sampleVariants, type VariantSampler } from "./sample-variants.ts";
import { type Canary, takeCanaries } from "./take-canaries.ts";

/** What a campaign file may refer to. */
export type CampaignContext = {
  readonly registries: Registries;
  /** The YAML text of each file in the `workloads` folder, by name without `.yaml`. */
  readonly workloads: ReadonlyMap<string, string>;
  /** The paths of the workload and schedule files next to the campaign, by the name that the campaign uses. */
  readonly workloadFiles?: ReadonlyMap<string, string>;
  /** `registries.schedules` has their contents, by path. */
  readonly scheduleFiles?: ReadonlyMap<string, string>;
  /** Each system's file and the text of its default workload, by the name that the campaign uses. */
  readonly systems?: ReadonlyMap<string, { readonly file: string; readonly text: string }>;
  /** Every variant of the systems that have `variants`. The other fields describe the default variants. */
  readonly variants?: readonly SystemVariant[];
  /** The value of `--image`, which replaces the file's `images`. */
  readonly image?: ImageConfig | undefined;
  /** Called once for each workload setting that is valid but probably unintended. */
  readonly onWarning?: OnWarning;
};

type SystemVariant = {
  readonly dimensions: Dimensions;
  readonly variant: Variant;
  readonly system: RegisteredSystem;
  /** The text of its default workload. */
  readonly text: string;
};

export type Campaign = {
  readonly name: string;
  readonly summary: string;
  /** No run starts after this many milliseconds. If absent, there is no limit. */
  readonly budgetMs?: number;
  /** Whether each application is explored first. `withExplorations` adds those runs. */
  readonly explore?: true;
  readonly exploreParts?: number | undefined;
  /** The time for shrinking findings: a share of the budget, or a fixed time. Absent if the file does not set it. */
  readonly shrink?: { readonly percent: number } | { readonly durationMs: number };
  /** If absent, nothing from earlier campaigns is deleted. */
  readonly keep?: Keep;
  /** In execution order: all combinations with the first seed, then all with the next seed. */
  readonly runs: readonly CampaignRun[];
  /**
   * N of `seeds: { count: N }`. The runs then have the placeholders 1..N until the campaign starts. Canaries keep
   * these seeds, so that catching them does not depend on luck.
   */
  readonly freshSeeds?: number;
  /** Present if a system has `variants`. Gives a run another seed, and with it the variant that this seed chooses. */
  readonly withSeed?: VariantSampler["withSeed"];
  /** The dimensions of each tested system that has `variants`. */
  readonly variants?: Readonly<Record<string, Dimensions>>;
  readonly maxVacuousPercent?: number;
  /** The bugs that the campaign must detect. Their runs are not in `runs`. */
  readonly canaries: readonly Canary[];
  /** The URLs to notify when the campaign ends, as written: `${secret.NAME}` is not substituted yet. */
  readonly addresses: Addresses;
};

export type Addresses = Pick<RawCampaign, "ping" | "reportUrl"> &
  NonNullable<RawCampaign["notify"]>;

/**
 * Loads and strictly validates a campaign file and all its workloads, so that nothing boots for an invalid matrix. Throws a
 * `WorkloadError` with every problem in these files.
 */
export function loadCampaign(
  options: {
    readonly file: string;
    readonly text: string;
    /** Values from flags that replace the file's keys. An error in an override names the flag. */
    readonly overrides?: Partial<Pick<RawCampaign, "seeds">>;
  } & CampaignContext,
): Campaign {
  const { file, text, overrides = {} } = options;
  const source = withOverrides(parseYamlSource(file, text), overrides);
  const raw = rawCampaign(source, options.registries);
  throwIfAny([...unknownFiles(raw, options), ...checkEntries(raw)].map(source.locate));
  if (raw.budget !== undefined && parseDurationMs(raw.budget) === 0) {
    const problem = unexpected(["budget"], "more than 0s", raw.budget);
    throw new WorkloadError([source.locate(problem)]);
  }
  const { combinations, withSeed } = loadVariants(raw, options, source);
  if (raw.images !== undefined && combinations.every(({ image }) => image === undefined)) {
    const message =
      "images: applies only to system files, but this campaign has none; add one to systems";
    throw new WorkloadError([source.locate({ path: ["images"], message, at: "key" })]);
  }
  throwIfAny([...checkExclusions(raw, combinations)].map(source.locate));
  const included = combinations.filter((cell) => !isExcluded(raw, cell));
  const { tested, canaries, problems } = takeCanaries(raw, included);
  throwIfAny(problems.map(source.locate));
  const seeds = tested.map(({ own }) => seedsOfEntry(raw, own));
  const runCount = seeds.reduce((sum, own) => sum + own.length, 0);
  const freshSeeds = countOf(raw.seeds) ?? null;
  if (seedsOf(raw.seeds).length === 0 || runCount > runsMax) {
    const expected = `${freshSeeds === null ? "an ascending range" : "a count"} that gives at most ${runsMax} runs`;
    throw new WorkloadError([source.locate(unexpected(["seeds"], expected, raw.seeds))]);
  }
  const variants = (options.variants ?? [])
    .filter(({ system }) => tested.some(({ workload }) => workload.subject === system.name))
    .map(({ system, dimensions }) => [system.name, dimensions]);
  return {
    name: raw.name,
    summary: raw.summary ?? "",
    ...(raw.budget === undefined ? {} : { budgetMs: parseDurationMs(raw.budget) }),
    ...(raw.explore && { explore: true, exploreParts: raw.exploreParts }),
    ...(raw.shrink !== undefined && { shrink: shrinkTime(raw.shrink) }),
    ...(raw.keep === undefined ? {} : { keep: convertKeep(raw.keep) }),
    ...(freshSeeds !== null && { freshSeeds }),
    ...(raw.maxVacuous !== undefined && { maxVacuousPercent: Number.parseFloat(raw.maxVacuous) }),
    ...(variants.length > 0 && { withSeed, variants: Object.fromEntries(variants) }),
    runs: tested
      .flatMap((cell, at) => (seeds[at] ?? []).map((seed, round) => ({ cell, seed, round })))
      .sort((a, b) => a.round - b.round)
      .map(({ cell, seed }) => withSeed(cell, seed)),
    canaries,
    addresses: addressesIn(raw),
  };
}

export function addressesIn({ ping, notify, reportUrl }: RawCampaign): Addresses {
  return { ...(ping && { ping }), ...notify, ...(reportUrl && { reportUrl }) };
}

/** Checks only the file itself, and none that it refers to. Throws a `WorkloadError`. */
export function rawCampaign(source: YamlSource, registries: Registries): RawCampaign {
  throwIfAny(source.problems);
  throwIfAny(findOtherKind(source.value, "campaign").map(source.locate));
  throwIfAny(findSchemaProblems(source.value, campaignSchema(registries)).map(source.locate));
  return source.value as RawCampaign;
}

function shrinkTime(value: string | false): NonNullable<Campaign["shrink"]> {
  if (value === false || value === "off") return { percent: 0 };
  const isShare = value.endsWith("%");
  return isShare ? { percent: Number.parseFloat(value) } : { durationMs: parseDurationMs(value) };
}

function unknownFiles(
  raw: RawCampaign,
  { workloads, registries, scheduleFiles = new Map(), systems = new Map() }: CampaignContext,
): Diagnostic[] {
  const unknown = (key: "workloads" | "schedules", known: readonly string[]): Diagnostic[] =>
    entriesOf({ workloads: raw[key] ?? [] }).flatMap(({ file: name }, at) => {
      if (known.includes(name)) return [];
      const expected = expectedGot(`one of ${known.join(", ")}`, name);
      const message = `${key}[${at}]: ${expected}${didYouMean(name, known)}`;
      return [{ path: [key, at], message }];
    });
  const schedules = new Set(["own", ...scheduleFiles.keys(), ...registries.schedules.keys()]);
  const { systems: listed = [] } = raw;
  const isBuiltIn = (name: string) => registries.systems.has(name) && !systems.has(name);
  const defaults = listed.every(isBuiltIn) ? [] : [defaultWorkload];
  return [
    ...unknown("workloads", [...defaults, ...workloads.keys()]),
    ...listed.flatMap((name, at) =>
      isBuiltIn(name) || systems.has(name) ? [] : unknownSystem(["systems", at], name, registries),
    ),
    ...unknown("schedules", [...schedules]),
  ];
}

/** The name that refers to each system's default workload. */
const defaultWorkload = "default";

/**
 * Resolves a workload entry for one system. Returns null if the system has no default workload. `isWritten` means that the
 * user wrote the workload, and so can act on a warning.
 */
function resolveEntry(
  entry: string,
  { system, overrides, ...setup }: Setup,
  { registries, workloads, workloadFiles, systems }: CampaignContext,
) {
  const isDefault = systems !== undefined && systems.size > 0 && entry === defaultWorkload;
  const own = isDefault ? systems.get(system ?? "") : undefined;
  if (isDefault && own === undefined) return null;
  const path = own?.file ?? workloadFiles?.get(entry);
  // A system file is a workload, too.
  const systemName = systemOfFile(path ?? "", registries);
  const shown = { entry, name: systemName ?? entry, source: path ?? entry };
  const replaced = own === undefined ? overrides : { ...overrides, system: undefined };
  return {
    file: path ?? `workloads/${entry}.yaml`,
    text: own?.text ?? workloads.get(entry) ?? "",
    isWritten: systemName === undefined,
    resolved: { ...setup, ...shown, system, overrides: replaced },
  };
}

/** Yields a workload with each system and schedule. A default workload also gets the system's schedules, unless the campaign lists some. */
function* resolveSetups(entry: string, raw: RawCampaign, context: CampaignContext) {
  const { registries, scheduleFiles = new Map(), systems = new Map() } = context;
  for (const setup of setupsOf(raw, { schedules: scheduleFiles, systems })) {
    const found = resolveEntry(entry, setup, context);
    if (found === null) continue;
    yield found;
    const { resolved, isWritten } = found;
    if (isWritten || raw.schedules !== undefined) continue;
    for (const schedule of registries.systems.get(resolved.name)?.schedules ?? []) {
      const overrides = { ...resolved.overrides, nemesis: schedule };
      yield { ...found, resolved: { ...resolved, schedule, overrides } };
    }
  }
}

/** Paths in a campaign are relative to its folder, but paths in a command are relative to the working directory. */
function imagesOf(
  raw: RawCampaign,
  { file, image: given }: CampaignContext & { readonly file: string },
): Pick<CampaignRun, "image">[] {
  const images = given === undefined ? raw.images : [given];
  if (images === undefined) return [{}];
  return images.map((image) => {
    const name = imageName(image);
    if (typeof image === "string") return { image: { name, source: image } };
    const isRelative = given === undefined && "build" in image && !isAbsolute(image.build);
    const source = isRelative ? { build: join(dirname(file), image.build) } : image;
    return { image: { name, source: JSON.stringify(source) } };
  });
}

/** A variant can change the workloads of its system, such as their size and default faults, so they are loaded once for each. */
function loadVariants(
  raw: RawCampaign,
  context: CampaignContext & { readonly file: string },
  source: YamlSource,
): VariantSampler {
  const { registries, variants = [] } = context;
  const defaultOf = (name: string) => variants.find(({ system }) => system.name === name);
  const first = loadCombinations(raw, context, source).map((cell) => {
    const { variant } = defaultOf(cell.workload.subject) ?? {};
    return variant === undefined ? cell : { ...cell, variant };
  });
  const others = variants
    .filter((one) => one !== defaultOf(one.system.name))
    .flatMap((one) => {
      const { system, variant } = one;
      const systems = new Map([...registries.systems, [system.name, system]]);
      const own = { ...context, registries: { ...registries, systems }, onWarning: () => {} };
      return loadCombinations(raw, own, source, one)
        .filter(({ workload }) => workload.subject === system.name)
        .map((cell) => ({ ...cell, variant }));
    });
  const sizes = new Map(variants.map(({ variant, system }) => [variant, system.nodesDefault]));
  return sampleVariants(first, others, ({ variant = {} }) => sizes.get(variant));
}

function loadCombinations(
  raw: RawCampaign,
  context: CampaignContext & { readonly file: string },
  source: YamlSource,
  other?: SystemVariant,
): Combination[] {
  const { registries, onWarning = () => undefined } = context;
  // Deduplicate by text, because a mistake in a workload appears under every schedule.
  const problems = new Map<string, Problem>();
  const bugs = (raw.bugs ?? ["none"]).map((id) => (id === "none" ? null : id.toUpperCase()));
  const images = imagesOf(raw, context);
  const systemNames = new Set(registries.systemFiles?.values());
  const combinations: Combination[] = [];
  const warnings = new Set<string>();
  for (const [at, own] of entriesOf(raw).entries()) {
    const { file: name, duration = raw.duration } = own;
    const settings = typeof raw.workloads[at] !== "string" && { own };
    const setups = resolveSetups(name, { ...raw, ...(duration && { duration }) }, context);
    for (const { file, text, resolved, isWritten } of setups) {
      const { schedule, overrides } = resolved;
      try {
        const workload = loadWorkload({
          file,
          text: !isWritten && other?.system.name === resolved.name ? other.text : text,
          registries,
          overrides,
          ...(isWritten && { onWarning: (warning) => warnings.add(warning) }),
        });
        const builds = systemNames.has(workload.subject) ? images : [{}];
        combinations.push(
          ...bugs.flatMap((bug) =>
            builds.map((build) => ({ ...resolved, ...settings, workload, bug, ...build })),
          ),
        );
      } catch (error) {
        if (!(error instanceof WorkloadError)) throw error;
        if (isExcluded(raw, resolved)) continue;
        const values = Object.entries(other?.variant ?? {}).map((pair) => `, ${pair.join("=")}`);
        const message = `workloads: cannot run ${name} with schedule ${schedule}${values.join("")}; see the errors below`;
        const place = source.locate({ path: ["workloads", at], message });
        for (const problem of [place, ...error.problems]) {
          problems.set(JSON.stringify(problem), problem);
        }
      }
    }
  }
  if (problems.size > 0) throw new WorkloadError([...problems.values()]);
  for (const warning of warnings) onWarning(warning);
  return combinations;
}

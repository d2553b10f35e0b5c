import { Ajv } from "ajv";
import type { Json } from "../../../cluster/interfaces/node-env.ts";
import { mapValues } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Observation } from "../../../nemesis/fault.ts";
import { faultNamed, traitsOf } from "../../../nemesis/known-faults.ts";
import type {
  EpisodeLoad,
  FaultSpec,
  NemesisSpec,
  ScriptStep,
  Step,
} from "../../../nemesis/plan/nemesis-spec.ts";
import { rangeIn } from "../../../nemesis/targets/draw-numbers.ts";
import {
  formatDuration,
  formatDurationRange,
  parseDurationMs,
  parseDurationRange,
  parseExactMs,
  parseParameter,
} from "../yaml/units.ts";
import type { Registries } from "./registries.ts";
import { formatTrigger, parseTrigger, type WrittenTrigger } from "./trigger.ts";

/** A `nemesis:` mapping, or a schedule's file, after the schema accepted it. */
export type NemesisConfig = Partial<Pick<NemesisSpec, "overlap" | "sequential" | "swarm">> & {
  readonly faultLimits?: NemesisSpec["atlas"];
  readonly quiet?: { readonly first?: string; readonly last?: string };
  readonly faults?: readonly WrittenFault[];
  readonly script?: readonly WrittenMoment<ScriptStep>[] | readonly StepConfig[];
  readonly every?: string;
  readonly end?: string;
  readonly gap?: string;
  readonly episodes?: boolean | string;
};
type WrittenMoment<Step> = Step extends ScriptStep
  ? Omit<Step, "atMs"> & { readonly at: string }
  : never;
type StepConfig = Observation & {
  readonly until?: WrittenTrigger;
  readonly optional?: boolean;
  readonly after?: string;
  readonly fault?: string;
  readonly id?: string;
  readonly heal?: string;
  readonly load?: EpisodeLoad;
  readonly outage?: "allowed";
};
type WrittenFault = Observation &
  Pick<FaultSpec, "fault" | "until" | "unless" | "situation" | "shuffle" | "outage" | "load"> & {
    readonly when?: WrittenTrigger;
    readonly optional?: boolean;
    readonly script?: readonly StepConfig[];
  };

/** Turns the units of a fault schedule into numbers. `formatNemesis` does the reverse, for a run's `workload.yaml`. */
export function parseNemesis(written: NemesisConfig): NemesisSpec {
  const { quiet = {}, overlap = false, faultLimits, swarm, faults = [], script, every } = written;
  const { episodes } = written;
  return {
    quiet: {
      firstMs: parseDurationMs(quiet.first ?? "0s"),
      lastMs: parseDurationMs(quiet.last ?? "0s"),
    },
    overlap,
    ...(written.sequential && { sequential: true }),
    ...(written.gap !== undefined && { gapMs: parseDurationRange(written.gap) }),
    ...(episodes && { episodes: episodes === true ? {} : { limitMs: parseDurationMs(episodes) } }),
    ...(faultLimits && { atlas: faultLimits }),
    ...(swarm && { swarm }),
    faults: faults.map(parseFault),
    ...(every !== undefined && { everyMs: parseDurationRange(every) }),
    ...(written.end !== undefined && { endMs: parseExactMs(written.end) }),
    ...(script &&
      (isByMoments(script)
        ? { script: script.map(parseMoment) }
        : { steps: script.map(parseStep) })),
  };
}

/** Whether each step has a fixed time in `at`, as in a run's `schedule.yaml`. Otherwise the steps run one after the other. */
function isByMoments(
  script: NonNullable<NemesisConfig["script"]>,
): script is readonly WrittenMoment<ScriptStep>[] {
  return script.every((step) => "at" in step);
}

function parseMoment({ at, ...step }: WrittenMoment<ScriptStep>): ScriptStep {
  return { atMs: parseExactMs(at), ...step };
}

function parseStep(step: StepConfig): Step {
  const { until, optional, after = "0s", fault, heal, id, outage, load, ...written } = step;
  const call = { parameters: parseParameters(written), ...(outage && { outage }) };
  return {
    ...(until && { until: until === "new leader" ? until : parseTrigger(until) }),
    ...(optional && { optional }),
    afterMs: parseDurationRange(after),
    ...(load && { load }),
    ...(heal !== undefined && { act: { kind: "heal", id: heal } }),
    ...(fault !== undefined && { act: { kind: "inject", id: id ?? fault, fault, ...call } }),
  };
}

function parseFault({ fault, at, every, when, after, until, ...written }: WrittenFault): FaultSpec {
  const {
    for: lasting = traitsOf(fault).defaultFor,
    unless,
    situation,
    shuffle,
    optional,
    outage,
    load,
    script,
    ...parameters
  } = written;
  return {
    fault,
    ...(at !== undefined && { atMs: parseDurationMs(String(at)) }),
    ...(every !== undefined && { everyMs: parseDurationRange(String(every)) }),
    ...(when && { when: parseTrigger(when) }),
    ...(after !== undefined && { afterMs: parseDurationRange(String(after)) }),
    ...(until && { until }),
    ...(unless && { unless }),
    ...(situation && { situation }),
    ...(shuffle && { shuffle }),
    ...(optional && { optional }),
    ...(outage && { outage }),
    ...(load && { load }),
    ...(script && { steps: script.map(parseStep) }),
    forMs: parseDurationRange(String(lasting)),
    parameters: parseParameters(parameters),
  };
}

/** A custom fault gets its `options` as they are written. */
function parseParameters(written: Observation): Observation {
  return mapValues(written, (value, name) =>
    name === "options" ? value : parseParameter(value ?? null),
  );
}

export function formatNemesis(
  nemesis: NemesisSpec,
  { faults }: Pick<Registries, "faults">,
): object {
  // The schedules of phases are written in the phases.
  const { phases: _, episodes, ...own } = nemesis;
  const { quiet, script, steps, everyMs, endMs, gapMs, atlas, faults: entries, ...asWritten } = own;
  return {
    quiet: { first: formatDuration(quiet.firstMs), last: formatDuration(quiet.lastMs) },
    ...asWritten,
    ...(atlas && { faultLimits: atlas }),
    ...(episodes && {
      episodes: episodes.limitMs === undefined || formatDuration(episodes.limitMs),
    }),
    ...(gapMs && { gap: formatDurationRange(gapMs) }),
    ...(everyMs && { every: formatDurationRange(everyMs) }),
    ...(endMs !== undefined && { end: formatDuration(endMs) }),
    ...(script && {
      script: script.map(({ atMs, ...step }) => ({ at: formatDuration(atMs), ...step })),
    }),
    ...(steps && { script: steps.map((step) => formatStep(step, faults)) }),
    ...(script === undefined &&
      steps === undefined && {
        faults: entries.map((entry) => formatFault(entry, faults)),
      }),
  };
}

function formatStep(
  { until, optional, afterMs, act, load }: Step,
  faults: Registries["faults"],
): object {
  return {
    ...(until && { until: until === "new leader" ? until : formatTrigger(until) }),
    ...(optional && { optional }),
    ...(afterMs.to > 0 && { after: formatDurationRange(afterMs) }),
    ...(load && { load }),
    ...(act?.kind === "heal" && { heal: act.id }),
    ...(act?.kind === "inject" && {
      fault: act.fault,
      ...formatParameters(act.parameters, faultNamed(act.fault, faults)?.parameters),
      id: act.id,
      ...(act.outage && { outage: act.outage }),
    }),
  };
}

function formatFault(
  { fault, atMs, everyMs, when, afterMs, forMs, parameters, steps, ...asWritten }: FaultSpec,
  faults: Registries["faults"],
): object {
  return {
    fault,
    ...formatParameters(parameters, faultNamed(fault, faults)?.parameters),
    at: atMs === undefined ? undefined : formatDuration(atMs),
    every: everyMs && formatDurationRange(everyMs),
    when: when && formatTrigger(when),
    after: afterMs && formatDurationRange(afterMs),
    ...asWritten,
    for: formatDurationRange(forMs),
    script: steps?.map((step) => formatStep(step, faults)),
  };
}

function formatParameters(
  parameters: Observation,
  schemas: Readonly<Record<string, object>> = {},
): Observation {
  return mapValues(parameters, (value, name) => formatParameter(value, schemas[name] ?? true));
}

const numberForms: readonly ((value: number) => Json)[] = [
  (value) => value,
  formatDuration,
  (permille) => `${permille / 10}%`,
];

/** Shared, because it caches the compiled schemas. */
let ajv: Ajv | undefined;

/** A parsed number has lost its unit, so use the unit that the fault's schema accepts. */
function formatParameter(value: Json, schema: object | true): Json {
  ajv ??= new Ajv({ strict: false, meta: false, validateSchema: false });
  const isAccepted = ajv.compile(schema);
  const forms = numberForms.map((form) => withUnits(value, form));
  return forms.find((form) => isAccepted(form)) ?? value;
}

function withUnits(value: Json, form: (value: number) => Json): Json {
  if (typeof value === "number") return form(value);
  if (Array.isArray(value)) return value.map((entry: Json) => withUnits(entry, form));
  const range = rangeIn(value);
  return range === undefined ? value : `${form(range.from)}..${form(range.to)}`;
}

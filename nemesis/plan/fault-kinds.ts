import type { Observation } from "../fault.ts";
import type {
  FaultCall,
  FaultSpec,
  Inject,
  NemesisSpec,
  ScriptStep,
  Step,
} from "./nemesis-spec.ts";

/** A place where a schedule asks for a fault. `given` holds its parameters, or the detail of a scripted instance. */
export type Entry = {
  readonly fault: string;
  readonly given: Observation;
  /** Present for a scripted instance. */
  readonly targets?: readonly string[];
  /** The schedule of the phase that has this entry. */
  readonly schedule?: NemesisSpec;
  readonly optional?: true;
};

/** A schedule and those of its phases. */
export function schedulesOf(spec: NemesisSpec): NemesisSpec[] {
  return [spec, ...(spec.phases ?? []).map(({ schedule }) => schedule)];
}

/** Every entry of a schedule, whether random or scripted. */
export function entriesOf({ faults, script = [], steps = [], phases = [] }: NemesisSpec): Entry[] {
  return [
    ...faults.flatMap((entry) =>
      callsOf(entry).map((call) => ({
        ...entryOf(call),
        ...((entry.optional ?? isOptional(call, entry.steps)) && { optional: true as const }),
      })),
    ),
    ...script.filter((step) => step.action === "inject").map(scriptedEntryOf),
    ...injectsIn(steps).map((act) => ({
      ...entryOf(act),
      ...(isOptional(act, steps) && { optional: true as const }),
    })),
    ...phases.flatMap(({ schedule }) => entriesOf(schedule).map((one) => ({ ...one, schedule }))),
  ];
}

/** Whether this fault follows an event that may not come. */
function isOptional(call: FaultCall, steps: readonly Step[] = []): boolean {
  return steps.slice(0, steps.findIndex(({ act }) => act === call) + 1).some((one) => one.optional);
}

export function injectsIn(steps: readonly Step[]): Inject[] {
  return steps.flatMap(({ act }) => (act?.kind === "inject" ? act : []));
}

/** An entry's own fault, and those of its script. */
export function callsOf(entry: FaultSpec): FaultCall[] {
  return [entry, ...injectsIn(entry.steps ?? [])];
}

/** The distinct fault types in a schedule. */
export function faultKinds(spec: NemesisSpec): string[] {
  return [...new Set(entriesOf(spec).map(({ fault }) => fault))];
}

/** The fault types that a run must show. A swarm and `optional` omit some, and each that they keep leaves a record. */
export function kindsRequested(
  spec: NemesisSpec,
  records: readonly { readonly fault: string }[],
): string[] {
  const isDrawn = ({ swarm, script }: NemesisSpec) => swarm === true && script === undefined;
  const all = entriesOf(spec);
  const certain = all.filter(({ schedule = spec, optional }) => !isDrawn(schedule) && !optional);
  if (certain.length === all.length) return faultKinds(spec);
  return [...new Set([...records, ...certain].map(({ fault }) => fault))];
}

/** The schedule without these fault types. */
export function withoutKinds(spec: NemesisSpec, kinds: ReadonlySet<string>): NemesisSpec {
  return narrowEntries(spec, ({ fault, given }) => (kinds.has(fault) ? null : given));
}

/** Returns the parameters that an entry keeps, or null to remove the entry. */
type Narrow = (entry: Entry) => Observation | null;

/** Narrows or removes each entry. A scripted instance is kept as it is, or removed together with its heal. */
export function narrowEntries(spec: NemesisSpec, narrow: Narrow): NemesisSpec {
  const phases = spec.phases?.map(({ name, schedule }) => ({
    name,
    schedule: narrowOwnEntries(schedule, (entry) => narrow({ ...entry, schedule })),
  }));
  return { ...narrowOwnEntries(spec, narrow), ...(phases && { phases }) };
}

function narrowOwnEntries(spec: NemesisSpec, narrow: Narrow): NemesisSpec {
  const { faults, script, steps } = spec;
  if (steps !== undefined) return { ...spec, steps: narrowSteps(steps, narrow) };
  if (script === undefined)
    return { ...spec, faults: faults.flatMap((one) => narrowFault(one, narrow)) };
  const injected = script
    .filter((step) => step.action === "inject")
    .filter((step) => narrow(scriptedEntryOf(step)) !== null);
  const ids = new Set(injected.map(({ id }) => id));
  return { ...spec, script: script.filter(({ id }) => ids.has(id)) };
}

/** An entry without a part of its script would not be the situation that it names. */
function narrowFault(entry: FaultSpec, narrow: Narrow): FaultSpec[] {
  const { steps } = entry;
  const kept = left(entry, narrow);
  if (steps === undefined) return kept;
  if (injectsIn(steps).some((act) => narrow(entryOf(act)) === null)) return [];
  return kept.map((one) => ({ ...one, steps: narrowSteps(steps, narrow) }));
}

/** Keeps the waits of removed steps, so that the other steps run at the same times. */
function narrowSteps(steps: readonly Step[], narrow: Narrow): Step[] {
  const gone = new Set(injectsIn(steps).flatMap((act) => (narrow(entryOf(act)) ? [] : act.id)));
  return steps.map(({ act, ...waits }) => {
    if (act === undefined || gone.has(act.id)) return waits;
    return { ...waits, act: act.kind === "inject" ? (left(act, narrow)[0] ?? act) : act };
  });
}

function left<One extends FaultCall>(one: One, narrow: Narrow): One[] {
  const parameters = narrow(entryOf(one));
  return parameters === null ? [] : [{ ...one, parameters }];
}

function entryOf({ fault, parameters }: FaultCall): Entry {
  return { fault, given: parameters };
}

function scriptedEntryOf({ fault, instance }: Extract<ScriptStep, { action: "inject" }>): Entry {
  return { fault, given: instance.detail ?? {}, targets: instance.targets };
}

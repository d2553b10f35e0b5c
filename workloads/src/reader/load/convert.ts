import type { Route } from "../../../../cluster/interfaces/system.ts";
import type { Range } from "../../../../nemesis/plan/nemesis-spec.ts";
import {
  type ClientGroup,
  type Contention,
  contentionOf,
  defaultClientsMax,
  groupsOf,
  type LoadPhase,
  operationsOf,
} from "../../groups-and-phases.ts";
import type { OperationSpec } from "../../operation-spec.ts";
import type { Workload } from "../../workload.ts";
import { withDefaults } from "../../yaml/schema.ts";
import { durationIn, formatDuration, parseDurationMs, parseRate } from "../../yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../yaml/yaml-source.ts";
import { operationKeys } from "../operation-schema.ts";
import { formatTrigger, parseTrigger, type WrittenTrigger } from "../trigger.ts";
import type { WrittenWorkload } from "../workload-schema.ts";
import { phaseLimit } from "./schema.ts";

type WrittenGroupsAndPhases = Pick<
  WrittenWorkload,
  "operations" | "groups" | "phases" | keyof Contention
>;
type WrittenGroup = NonNullable<WrittenWorkload["groups"]>[number];
type WrittenPhase = NonNullable<WrittenWorkload["phases"]>[number];

type Clients = Pick<Workload, "clients" | "clientsMax" | "route" | "ratePerSecond">;
type Parsed = Clients & Pick<Workload, "groups" | "phases" | "operations">;

/** Returns the clients with their groups, phases and operations. `clients` has the workload's own keys. */
export function parseGroupsAndPhases(written: WrittenGroupsAndPhases, clients: Clients): Parsed {
  const operations = parseOperations(written) ?? [];
  if (written.groups === undefined && written.phases === undefined)
    return { ...clients, operations };
  const isReplaced = ({ name }: WrittenGroup): boolean =>
    written.phases?.every((phase) => phase.operations || phase.groups?.includes(name) === false) ===
    true;
  const groups = written.groups?.map((group) =>
    parseGroup(group, clients.route, isReplaced(group) ? [] : operations),
  );
  // Without groups, each phase keeps a copy, because the workload's `operations` becomes the list of all of them.
  const phases = written.phases?.map((phase) => parsePhase(phase, groups ? undefined : operations));
  const all = groups ?? groupsOf({ ...clients, operations });
  const total = (count: "clients" | "clientsMax"): number =>
    all.reduce((sum, group) => sum + group[count], 0);
  return {
    ...clients,
    clients: total("clients"),
    clientsMax: total("clientsMax"),
    ...(groups && { groups }),
    ...(phases && { phases }),
    operations: operationsOf(all, all, phases),
  };
}

function parseOperations({
  operations,
}: Pick<WrittenWorkload, "operations">): OperationSpec[] | undefined {
  return operations?.map((operation) => withDefaults(operation, operationKeys));
}

function parseGroup(
  written: WrittenGroup,
  route: Route,
  operations: readonly OperationSpec[],
): ClientGroup {
  const { name, node, rate, clients = 1, clientsMax = defaultClientsMax(clients) } = written;
  return {
    name,
    clients,
    clientsMax,
    ...(node === undefined ? { route: written.route ?? route } : { route: "pinned", node }),
    ...(written.mode !== undefined && { mode: written.mode }),
    ...(rate !== undefined && { ratePerSecond: parseRate(rate) }),
    ...contentionOf(written),
    operations: parseOperations(written) ?? operations,
  };
}

function parsePhase(
  written: WrittenPhase,
  byDefault: readonly OperationSpec[] | undefined,
): LoadPhase {
  const { name, duration = phaseLimit, until, rate, groups } = written;
  const operations = parseOperations(written) ?? byDefault;
  return {
    name,
    durationMs: parseDurationMs(duration),
    ...(until !== undefined && { until: parseTrigger(until as WrittenTrigger) }),
    ...(rate !== undefined && { rate: parseRamp(rate) }),
    ...contentionOf(written),
    ...(operations?.length && { operations }),
    ...(groups && { groups }),
  };
}

export function parseRamp(text: string): Range {
  const [from = "", to = from] = text.split("..");
  return { from: parseRate(from), to: parseRate(to) };
}

/** The keys of a run's `workload.yaml` that groups and phases add or replace. */
export function formatGroupsAndPhases(
  { groups, phases }: Pick<Workload, "groups" | "phases">,
  faultsOf: (phase: string) => object,
): object {
  return {
    ...(groups && {
      clients: undefined,
      clientsMax: undefined,
      operations: undefined,
      groups: groups.map(({ ratePerSecond, route, operations, ...group }) => ({
        ...group,
        route: group.node === undefined ? route : undefined,
        rate: ratePerSecond && `${ratePerSecond}/s`,
        operations: operations.length > 0 ? operations : undefined,
      })),
    }),
    ...(phases && {
      duration: undefined,
      operations: undefined,
      phases: phases.map(({ durationMs, until, rate, ...phase }) => ({
        ...phase,
        duration: formatDuration(durationMs),
        until: until && formatTrigger(until),
        rate: rate && [...new Set([rate.from, rate.to])].map((end) => `${end}/s`).join(".."),
        ...faultsOf(phase.name),
      })),
    }),
  };
}

/** The longest duration of an unvalidated phase. */
export function phaseDurationMs(phase: unknown): number {
  return durationIn(mappingIn(phase)["duration"] ?? phaseLimit) ?? 0;
}

/** The longest duration of an unvalidated workload's phases. Undefined if it has none. */
export function phasesDurationMs(written: unknown): number | undefined {
  const phases = listIn(mappingIn(written)["phases"]);
  if (phases.length === 0) return undefined;
  return phases.reduce<number>((sum, phase) => sum + phaseDurationMs(phase), 0);
}

/**
 * Applies `--duration` or a campaign's `duration` to an unvalidated workload with phases. The phases of fixed length keep their
 * proportions. The limit of a phase with `until` changes only if all phases have one. Returns null if there are no phases, or
 * the duration is malformed.
 */
export function scaledPhases(written: unknown, duration: unknown): Mapping[] | null {
  const phases = listIn(mappingIn(written)["phases"]).map(mappingIn);
  const fixed = phases.filter((phase) => !("until" in phase));
  const scaled = fixed.length > 0 ? fixed : phases;
  const [wantedMs, totalMs] = [durationIn(duration), phasesDurationMs({ phases: scaled })];
  if (!wantedMs || !totalMs) return null;
  return phases.map((phase) => {
    const ms = phaseDurationMs(phase);
    // A phase with a mistake stays as it is, so that validation reports it.
    if (!scaled.includes(phase) || ms === 0 || !("duration" in phase || "until" in phase))
      return phase;
    return { ...phase, duration: formatDuration(Math.ceil((ms * wantedMs) / totalMs)) };
  });
}

import { stringify } from "yaml";
import { nodeNames } from "../../../cluster/interfaces/topology.ts";
import type { NemesisSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import { contentionOf, defaultClientsMax } from "../groups-and-phases.ts";
import type { Workload } from "../workload.ts";
import { hasFinalReads, hasLookups, modelOf } from "../workload-model.ts";
import { withDefaults } from "../yaml/schema.ts";
import { formatDuration, parseDurationMs, parseRate } from "../yaml/units.ts";
import { formatCheck, parseCheck, type WrittenCheck } from "./check-entries.ts";
import { formatNemesis } from "./convert-nemesis.ts";
import { formatGroupsAndPhases, parseGroupsAndPhases, phasesDurationMs } from "./load/convert.ts";
import { loadKeys } from "./load/schema.ts";
import { storeKeys } from "./operation-schema.ts";
import { formatPhaseFaults } from "./phase-faults.ts";
import type { Registries } from "./registries.ts";
import { afterKeys, type WrittenWorkload } from "./workload-schema.ts";

/** A workload file's value after the schema accepted it. */
export type WorkloadConfig = Omit<WrittenWorkload, "system" | "options" | "model" | "check"> &
  Partial<Pick<Workload, "options" | "model">> & {
    /** `withSystemName` has replaced a path or a mapping. */
    readonly system: string;
    readonly check: readonly WrittenCheck[];
  };

/** Turns units into numbers and fills in the defaults. */
export function parseWorkload(
  written: WorkloadConfig,
  nemesis: NemesisSpec,
  { systems, checkers }: Registries,
): Workload {
  const system = systems.get(written.system);
  const nodes = written.nodes ?? system?.nodesDefault ?? 1;
  const entries = system?.topology?.(nodeNames(nodes), {}).entry?.length ?? nodes;
  // A client stays with one node, so a large cluster needs more than the default to load every node.
  const load =
    entries > Number(loadKeys["clients"]?.["default"]) ? { clients: entries, ...written } : written;
  const { clients, clientsMax, route, duration, rate, timeout } = withDefaults(load, loadKeys);
  const { operationMs, recoveryMs } = system?.timeouts ?? {};
  const after = withDefaults(written.after, afterKeys);
  const durationMs =
    duration === undefined
      ? (phasesDurationMs(written) ?? (written.trials ? exploreMs : defaultDurationMs(nemesis)))
      : parseDurationMs(duration);
  const endsWithSchedule =
    (duration ?? written.phases) === undefined &&
    (written.trials
      ? !written.trials.sample
      : nemesis.sequential === true || nemesis.endMs !== undefined);
  const varies = endsWithSchedule || written.phases?.some(({ until }) => until !== undefined);
  const check = written.check.map((one) => {
    const { options: known = {}, waitsForRecovery } = checkers.get(one.checker ?? "") ?? {};
    const filled =
      waitsForRecovery && recoveryMs !== undefined
        ? { within: formatDuration(recoveryMs), ...one }
        : one;
    return parseCheck(filled, { known, durationMs: varies ? Number.NaN : durationMs });
  });
  const own = written.model === undefined ? {} : { model: written.model };
  const model = modelOf({ ...own, check });
  const { operations, ratePerSecond, ...groups } = parseGroupsAndPhases(written, {
    clients,
    // A rate that replaces a closed loop must not put more requests in flight.
    clientsMax:
      clientsMax ?? (written.fitRate && rate === undefined ? clients : defaultClientsMax(clients)),
    route,
    ...(rate === undefined ? {} : { ratePerSecond: parseRate(rate) }),
  });
  const isListed = check.some(({ checker }) => checker === "eventually");
  if (!isListed && !written.trials && hasLookups(operations, system?.customOperations))
    check.unshift({ checker: "eventually", options: {} });
  // The order of the keys is part of a simulated run's id.
  return {
    name: written.name,
    summary: written.summary ?? "",
    subject: written.system,
    nodes,
    options: withDefaults(written.options, system?.options ?? {}),
    ...groups,
    durationMs,
    ...(endsWithSchedule && { endsWithSchedule }),
    ...(ratePerSecond !== undefined && { ratePerSecond }),
    ...contentionOf(written),
    ...(written.fitRate && { fitRate: true }),
    ...(written.trials && { trials: written.trials }),
    timeoutMs: (written.timeout === undefined && operationMs) || parseDurationMs(timeout),
    ...(written.patientClients && { patientClients: written.patientClients }),
    ...(written.readers && { readers: true }),
    ...(written.pauses && { pauses: written.pauses }),
    ...(written.heldLocks && { heldLocks: written.heldLocks }),
    ...own,
    keys: withDefaults(written.keys, storeKeys),
    operations,
    nemesis,
    after: {
      heal: true,
      settleMs: parseDurationMs(after.settle),
      readEveryKey:
        after.readEveryKey ?? hasFinalReads(model, system?.models[model], system?.customOperations),
      ...(after.lastWrite && { lastWrite: true }),
    },
    check,
    ...(written.randomStreams === "separate" && { randomStreams: "separate" }),
  };
}

const exploreMs = 600_000;

/** One minute, or as long as the schedule of an earlier run needs. */
function defaultDurationMs({ script = [], endMs }: NemesisSpec): number {
  if (endMs !== undefined) return Math.ceil(endMs);
  return script.reduce((ms, { atMs }) => Math.max(ms, Math.ceil(atMs) + 2000), 60_000);
}

/**
 * Formats a run's `workload.yaml`, with every default written out. It loads as the same `Workload`. `system` is the path of the
 * system file, if there is one.
 */
export function formatWorkload(
  workload: Workload,
  registries: Pick<Registries, "faults">,
  system: string = workload.subject,
): string {
  const {
    name,
    summary,
    subject: _subject,
    durationMs,
    endsWithSchedule,
    ratePerSecond,
    timeoutMs,
    nemesis,
    after,
    check,
    search: _,
    episodeCount: _episodeCount,
    hasDefaultFaults: _hasDefaultFaults,
    ...asWritten
  } = workload;
  return stringify({
    name,
    summary,
    system,
    ...asWritten,
    duration: endsWithSchedule ? undefined : formatDuration(durationMs),
    rate: ratePerSecond && `${ratePerSecond}/s`,
    timeout: formatDuration(timeoutMs),
    ...formatGroupsAndPhases(workload, (phase) => formatPhaseFaults(nemesis, phase, registries)),
    nemesis: formatNemesis(nemesis, registries),
    after: {
      heal: true,
      settle: formatDuration(after.settleMs),
      readEveryKey: after.readEveryKey,
      lastWrite: after.lastWrite,
    },
    check: check.map(formatCheck),
  });
}

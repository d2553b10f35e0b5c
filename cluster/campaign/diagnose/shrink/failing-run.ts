import { fromStoredName } from "../../../../nemesis/stored-names.ts";
import { driverTraits } from "../../../../reports/drivers.ts";
import type { FaultResult, RunResult } from "../../../../reports/result.ts";
import type { Size } from "../../../../reports/store/diagnosis.ts";
import { defaultClientsMax } from "../../../../workloads/src/groups-and-phases.ts";
import { durationIn } from "../../../../workloads/src/yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import type { AnomalyTimes } from "../../../run/execute/anomaly-times.ts";

// Helpers with which `shrink` reads a failing run and edits its workload. The workload is the plain value of its YAML.

/** A workload to try. `change` says how it differs, for the progress output. */
export type Variation = {
  readonly workload: Mapping;
  /** Default: that of the best run. */
  readonly seed?: number;
  readonly change: string;
  /** The number of injections, if it changes. */
  readonly faults?: number;
};

/** A run that failed in the original way. Candidates are derived from what happened in it. */
export type FailingRun = AnomalyTimes & {
  readonly workload: Mapping;
  readonly seed: number;
  readonly result: RunResult;
  readonly loadMs: number;
};

export type Injection = FaultResult & { readonly fromMs: number; readonly toMs: number };

/** Converts a time of the history to one of the schedule, which starts after the warm-up. */
export function scheduleMs({ warmUpMs = 0 }: RunResult, ns: number | null | undefined): number {
  return Math.max(0, (ns ?? Number.POSITIVE_INFINITY) / 1e6 - warmUpMs);
}

export function injectionsOf({ result, loadMs }: FailingRun): Injection[] {
  return result.faults.flatMap((fault) => {
    if (fault.injectedAt === null) return [];
    const toMs = Math.min(loadMs, scheduleMs(result, fault.healedAt));
    return {
      ...fault,
      fault: fromStoredName(fault.fault),
      fromMs: scheduleMs(result, fault.injectedAt),
      toMs,
    };
  });
}

export function entriesIn(workload: Mapping): Mapping[] {
  return listIn(mappingIn(workload["nemesis"])["faults"]).map(mappingIn);
}

export function withEntries(workload: Mapping, faults: readonly Mapping[]): Mapping {
  return { ...workload, nemesis: { ...mappingIn(workload["nemesis"]), faults } };
}

/** Replaces all faults, including those of phases. */
export function withFaults(workload: Mapping, nemesis: Mapping): Mapping {
  const phases = listIn(workload["phases"]).map((one) =>
    without(mappingIn(one), "faults", "script"),
  );
  return { ...workload, ...(phases.length > 0 && { phases }), nemesis };
}

/** Whether the schedule lists each injection, and names its targets by role where it can. */
export function isListed(workload: Mapping): boolean {
  const { script } = mappingIn(workload["nemesis"]);
  const isOnce = ({ at, every }: Mapping) => at !== undefined && every === undefined;
  return script === undefined && entriesIn(workload).every(isOnce);
}

/** The size of `run`, or the expected size of a variation of it. */
export function sizeOf(run: FailingRun, variation?: Variation): Size {
  const { workload } = variation ?? run;
  const { duration, nodes, keys, nemesis } = workload;
  const listed = isListed(workload) ? entriesIn(workload).length : 0;
  return {
    faults: variation?.faults ?? Math.max(listed, injectionsOf(run).length),
    durationMs: durationIn(duration) ?? Math.ceil(run.loadMs),
    nodes: Number(nodes),
    ...clientsIn(workload),
    keys: Number(mappingIn(keys)["count"]),
    background:
      driverTraits(run.result.driver).isDeterministic && mappingIn(nemesis)["swarm"] === true,
  };
}

/** The groups of clients. A workload without `groups` is its own only group. */
export function groupsIn(workload: Mapping): Mapping[] {
  return listIn(workload["groups"] ?? [workload]).map(mappingIn);
}

export function clientsIn(workload: Mapping): Required<Pick<Size, "clients" | "clientsMax">> {
  const isPaced = listIn(workload["phases"]).some((phase) => "rate" in mappingIn(phase));
  const total = { clients: 0, clientsMax: 0 };
  for (const { clients = 1, clientsMax = defaultClientsMax(Number(clients)), rate } of groupsIn(
    workload,
  )) {
    total.clients += Number(clients);
    total.clientsMax += Number(rate !== undefined || isPaced ? clientsMax : clients);
  }
  return total;
}

export function without(mapping: Mapping, ...keys: readonly string[]): Mapping {
  return Object.fromEntries(Object.entries(mapping).filter(([key]) => !keys.includes(key)));
}

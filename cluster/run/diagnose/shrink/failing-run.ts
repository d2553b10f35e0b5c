import type { FaultResult, RunResult } from "../../../../reports/result.ts";
import { durationIn } from "../../../../workloads/yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/yaml/yaml-source.ts";

/** A workload to try. `change` says how it differs, for the progress output. */
export type Variation = {
  readonly workload: Mapping;
  readonly seed: number;
  readonly change: string;
  /** The number of injections, if it changes. */
  readonly faults?: number;
};

/** A run that failed in the original way. Candidates are derived from what happened in it. */
export type FailingRun = {
  readonly workload: Mapping;
  readonly seed: number;
  readonly result: RunResult;
  readonly anomalyNs: number | null;
  readonly loadMs: number;
};

export type Size = {
  /** The number of injections. An entry that repeats counts each time. */
  readonly faults: number;
  readonly durationMs: number;
  readonly nodes: number;
  readonly clients: number;
  readonly keys: number;
  /** Whether `swarm` adds the simulator's background faults. */
  readonly background: boolean;
};

export type Injection = FaultResult & { readonly fromMs: number; readonly toMs: number };

export function injectionsOf({ result, loadMs }: FailingRun): Injection[] {
  return result.faults.flatMap((fault) => {
    if (fault.injectedAt === null) return [];
    const toMs = Math.min(loadMs, (fault.healedAt ?? Number.POSITIVE_INFINITY) / 1e6);
    return { ...fault, fromMs: fault.injectedAt / 1e6, toMs };
  });
}

export function entriesIn(workload: Mapping): Mapping[] {
  return listIn(mappingIn(workload["nemesis"])["faults"]).map(mappingIn);
}

export function withEntries(workload: Mapping, faults: readonly Mapping[]): Mapping {
  return { ...workload, nemesis: { ...mappingIn(workload["nemesis"]), faults } };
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
  const { duration, nodes, clients, groups, keys, nemesis } = workload;
  const perGroup = listIn(groups).map((group) => Number(mappingIn(group)["clients"]));
  const listed = isListed(workload) ? entriesIn(workload).length : 0;
  return {
    faults: variation?.faults ?? Math.max(listed, injectionsOf(run).length),
    durationMs: durationIn(duration) ?? Math.ceil(run.loadMs),
    nodes: Number(nodes),
    clients: Number(clients ?? perGroup.reduce((sum, count) => sum + count, 0)),
    keys: Number(mappingIn(keys)["count"]),
    background: run.result.driver === "sim" && mappingIn(nemesis)["swarm"] === true,
  };
}

export function without(mapping: Mapping, ...keys: readonly string[]): Mapping {
  return Object.fromEntries(Object.entries(mapping).filter(([key]) => !keys.includes(key)));
}

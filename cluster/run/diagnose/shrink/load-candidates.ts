import { plural } from "../../../../reports/wording/describe.ts";
import { lastingKey } from "../../../../workloads/reader/nemesis-schema.ts";
import { durationIn } from "../../../../workloads/yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/yaml/yaml-source.ts";
import {
  entriesIn,
  type FailingRun,
  isListed,
  sizeOf,
  type Variation,
  withEntries,
  without,
} from "./failing-run.ts";
import { marginMs, rounded } from "./fault-candidates.ts";
import type { Candidate } from "./policy.ts";

type Change = Omit<Variation, "seed">;

/** The candidates of each pass after `faults`, boldest first. */
export const loadPasses: Readonly<
  Record<Exclude<Candidate["pass"], "faults">, (run: FailingRun) => Change[]>
> = {
  duration: shorter,
  nodes: (run) =>
    smaller(sizeOf(run).nodes, "node", [4, 5], (nodes) => ({ ...run.workload, nodes })),
  clients: fewerClients,
  keys: (run) =>
    smaller(sizeOf(run).keys, "key", [], (count) => ({
      ...run.workload,
      keys: { ...mappingIn(run.workload["keys"]), count },
    })),
  tidy: plainer,
};

function smaller(now: number, noun: string, more: number[], withCount: (n: number) => Mapping) {
  return [...new Set([1, 2, 3, ...more, Math.floor(now / 2)])]
    .filter((count) => count >= 1 && count < now)
    .map((count) => ({ workload: withCount(count), change: plural(count, noun) }));
}

/** With a rate, clients are added up to `clientsMax`, so that limit has to shrink too. */
function fewerClients({ workload }: FailingRun): Change[] {
  const groups = listIn(workload["groups"]).map(mappingIn);
  const counts = (groups.length > 0 ? groups : [workload]).map(({ clients }) => Number(clients));
  return smaller(Math.max(...counts), "client", [], (most) => {
    const limited = (load: Mapping): Mapping => ({
      ...without(load, "clientsMax"),
      clients: Math.min(most, Number(load["clients"])),
    });
    return groups.length > 0 ? { ...workload, groups: groups.map(limited) } : limited(workload);
  });
}

/** Cuts the time after the anomaly, the time before the first fault, or half of everything. */
function shorter(run: FailingRun): Change[] {
  const { workload, loadMs, anomalyNs } = run;
  const margin = marginMs(run);
  const entries = isListed(workload) ? entriesIn(workload) : [];
  const retimed = (move: (ms: number) => number, factor: number, endMs = move(loadMs)) => {
    const faults = entries.map((entry) => {
      const key = lastingKey(entry["fault"]);
      const at = rounded(move(Number(durationIn(entry["at"]))));
      const lastsMs = Math.min(Number(durationIn(entry[key])) * factor, endMs);
      return { ...entry, at, [key]: rounded(Math.max(1, lastsMs)) };
    });
    const duration = rounded(Math.ceil(Math.max(endMs, 2 * margin) / 100) * 100);
    const moved = entries.length > 0 ? withEntries(workload, faults) : workload;
    return { workload: { ...without(moved, "phases"), duration }, change: `duration ${duration}` };
  };
  const idleMs = Math.min(loadMs, ...entries.map(({ at }) => Number(durationIn(at)))) - margin;
  return [
    retimed((ms) => ms, 1, Math.min(loadMs, (anomalyNs ?? loadMs * 1e6) / 1e6 + margin)),
    ...[1, 0.5].map((part) => retimed((ms) => ms - Math.max(0, idleMs) * part, 1)),
    retimed((ms) => ms / 2, 0.5),
  ].filter(({ workload: { duration } }) => Number(durationIn(duration)) <= 0.85 * loadMs);
}

/** Each optional part of the file, removed in turn. */
function plainer({ workload }: FailingRun): Change[] {
  const inside = (key: string, ...names: string[]): Change[] => {
    const mapping = mappingIn(workload[key]);
    return names
      .filter((name) => name in mapping)
      .map((name) => ({
        workload: { ...workload, [key]: without(mapping, name) },
        change: `without ${key}.${name}`,
      }));
  };
  const operations = listIn(workload["operations"]);
  return [
    ...inside("nemesis", "swarm"),
    ...["options", "clientsMax", "route", "timeout", "randomStreams"]
      .filter((key) => key in workload)
      .map((key) => ({ workload: without(workload, key), change: `without ${key}` })),
    ...inside("options", ...Object.keys(mappingIn(workload["options"]))),
    ...inside("keys", "choose", "rotateAfterOps"),
    ...inside("after", "readEveryKey"),
    ...(operations.length > 2 ? operations.toReversed() : []).map((one) => ({
      workload: { ...workload, operations: operations.filter((other) => other !== one) },
      change: `without the operation ${Object.values(without(mappingIn(one), "weight")).join(" ")}`,
    })),
  ];
}

import { plural } from "../../../../reports/wording/describe.ts";
import { contentionOf, defaultClientsMax } from "../../../../workloads/src/groups-and-phases.ts";
import { durationIn } from "../../../../workloads/src/yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import {
  entriesIn,
  type FailingRun,
  groupsIn,
  isListed,
  scheduleMs,
  sizeOf,
  type Variation,
  withEntries,
  without,
} from "./failing-run.ts";
import { marginMs, rounded, withRelaxedChecks } from "./fault-candidates.ts";

// The candidates of `shrink` that have less load. A candidate is a smaller workload, and a pass reduces one of its dimensions.

type LoadPass = "duration" | "nodes" | "clients" | "keys" | "tidy";

/** The candidates of each pass after `faults`, boldest first. */
export const loadPasses: Readonly<Record<LoadPass, (run: FailingRun) => Variation[]>> = {
  duration: shorter,
  // The roles of a system file fix the number of nodes.
  nodes: (run) =>
    run.result.roles
      ? []
      : smaller(sizeOf(run).nodes, "node", [4, 5], (nodes) => ({ ...run.workload, nodes })),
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
function fewerClients({ workload }: FailingRun): Variation[] {
  const counts = groupsIn(workload).map(({ clients }) => Number(clients));
  return smaller(Math.max(...counts), "client", [], (most) => {
    const groups = groupsIn(workload).map((group) =>
      withoutLooseLimit({ ...group, clients: Math.min(most, Number(group["clients"])) }),
    );
    return "groups" in workload ? { ...workload, groups } : { ...groups[0] };
  });
}

/** Removes `clientsMax`, unless its default would allow more clients. */
function withoutLooseLimit(group: Mapping): Mapping {
  const isTight = Number(group["clientsMax"]) < defaultClientsMax(Number(group["clients"]));
  return isTight ? group : without(group, "clientsMax");
}

/** Cuts the time after the anomaly, the time before the first fault, or half of everything. */
function shorter(run: FailingRun): Variation[] {
  const { workload, loadMs, anomalyNs } = run;
  const margin = marginMs(run);
  const entries = isListed(workload) ? entriesIn(workload) : [];
  const retimed = (move: (ms: number) => number, factor: number, endMs = move(loadMs)) => {
    const faults = entries.map((entry) => {
      const at = rounded(move(Number(durationIn(entry["at"]))));
      const lastsMs = Math.min(Number(durationIn(entry["for"])) * factor, endMs);
      return { ...entry, at, for: rounded(Math.max(1, lastsMs)) };
    });
    const duration = rounded(Math.ceil(Math.max(endMs, 2 * margin) / 100) * 100);
    const moved = entries.length > 0 ? withEntries(workload, faults) : workload;
    return { workload: { ...moved, duration }, change: `duration ${duration}` };
  };
  const cut = retimed((ms) => ms, 1, Math.min(loadMs, scheduleMs(run.result, anomalyNs) + margin));
  if ("phases" in workload) return singlePhases(cut.workload);
  const idleMs = Math.min(loadMs, ...entries.map(({ at }) => Number(durationIn(at)))) - margin;
  return [
    cut,
    ...[1, 0.5].map((part) => retimed((ms) => ms - Math.max(0, idleMs) * part, 1)),
    retimed((ms) => ms / 2, 0.5),
  ].filter(({ workload: { duration } }) => Number(durationIn(duration)) <= 0.85 * loadMs);
}

/** The load of each phase for the whole run, which can then be shortened. A ramp stays at its final rate. */
function singlePhases(workload: Mapping): Variation[] {
  return listIn(workload["phases"]).map((phase) => {
    const { name, operations = workload["operations"], rate } = mappingIn(phase);
    const contention = contentionOf(mappingIn(phase));
    const isPaced = typeof rate === "string" && !("groups" in workload);
    const load = { ...(isPaced && { rate: rate.split("..").at(-1) }), ...contention, operations };
    const single = withRelaxedChecks({ ...without(workload, "phases"), ...load });
    return { workload: single, change: `only phase ${name}` };
  });
}

/** Each optional part of the file, removed in turn. */
function plainer({ workload }: FailingRun): Variation[] {
  const inside = (key: string, ...names: string[]): Variation[] => {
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
    ...["options", "clientsMax", "route", "arrivals", "collisions", "timeout", "randomStreams"]
      .concat("patientClients", "heldLocks", "readers", "pauses")
      .filter((key) => key in workload)
      .filter((key) => key !== "clientsMax" || !(key in withoutLooseLimit(workload)))
      .map((key) => ({ workload: without(workload, key), change: `without ${key}` })),
    ...inside("options", ...Object.keys(mappingIn(workload["options"]))),
    ...inside("keys", "choose", "rotateAfterOps", "shortLived"),
    ...inside("after", "readEveryKey", "lastWrite"),
    ...(operations.length > 2 ? operations.toReversed() : []).map((one) => ({
      workload: { ...workload, operations: operations.filter((other) => other !== one) },
      change: `without the operation ${Object.values(without(without(mappingIn(one), "weight"), "then")).join(" ")}`,
    })),
  ];
}

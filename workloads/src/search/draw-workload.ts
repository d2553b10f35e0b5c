// With `search: true`, each seed chooses the keys that the workload omits. This file does that for a built-in system.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { NodeOptions } from "../../../cluster/interfaces/program.ts";
import type { SearchSpace } from "../../../cluster/interfaces/search-space.ts";
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { recoveryDefaultMs } from "../../../cluster/interfaces/timeouts.ts";
import { nodeNames, oneGroup } from "../../../cluster/interfaces/topology.ts";
import { mapValues } from "../../../cluster/interfaces/utilities/callbacks.ts";
import { projectRoot } from "../../../cluster/interfaces/utilities/project.ts";
import { createRng, type Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import { defaultContention } from "../groups-and-phases.ts";
import type { RegisteredSystem } from "../reader/registries.ts";
import { durationIn } from "../yaml/units.ts";
import { type Mapping, mappingIn } from "../yaml/yaml-source.ts";
import { drawLoad, drawModel, readsOf } from "./draw-load.ts";
import { drawRests } from "./draw-rests.ts";
import { drawSchedule, type Setting } from "./draw-schedule.ts";
import { drawTriggers } from "./draw-triggers.ts";

type Searchable = RegisteredSystem & { readonly search: SearchSpace };

/** A schedule that the user chose was written for the default cluster size, and for a longer run. */
type Fixed = { readonly given: Mapping; readonly hasOwnSchedule: boolean };

/** One seed in this many runs a hand-written workload, whose longer runs find bugs that need no special setting. */
const genericOneIn = 30;
/** One in this many of the eligible seeds gets rests: phases in which the clients are silent, and then only read. */
const restingOneIn = 5;
/** The keys that a hand-written workload can take from the user without contradicting itself. */
const keysOfAnyWorkload = ["name", "summary", "system", "nemesis", "duration", "randomStreams"];
/** The phases of a resting run would override these keys, or its limits depend on them. */
const keysOfRests = ["duration", "rate", "operations", "timeout", "clientsMax", "groups"];
const attemptsMax = 10_000;
const randomStreams = "separate";

/** Completes the keys that the user has `given` to the value of a workload file. Returns null if the given options never work. */
export function drawWorkload(
  system: Searchable,
  { given, hasOwnSchedule }: Fixed,
  seed: number,
): Mapping | null {
  const rng = createRng(seed).fork("search");
  const { search, nodeCounts, models, protocol } = system;
  const isOpen = Object.keys(given).every((key) => keysOfAnyWorkload.includes(key));
  if (isOpen && rng.fork("generic").chance(1, genericOneIn)) {
    const file = join(projectRoot, "workloads", `${rng.pick(search.workloads)}.yaml`);
    return { ...parse(readFileSync(file, "utf8")), randomStreams, ...given };
  }
  // The smallest clusters reach special cases, but most protocol bugs need at least three nodes.
  const sizes = nodeCounts.flatMap((size) =>
    size >= 3 && size <= 5 ? [size, size, size] : [size],
  );
  const nodes =
    nodeCounts.find((size) => size === given["nodes"]) ??
    (hasOwnSchedule ? system.nodesDefault : rng.fork("nodes").pick(sizes));
  const chosen = drawOptions(system, nodes, given, rng.fork("options"));
  if (chosen === null) return null;
  const { options, timing } = chosen;
  const { failoverMs, hasLeases = false } = timing;
  const voters = Number(options["initialVoters"] ?? 0) || nodes;
  // Three voters suit leases best, because most clients then use the old or the new holder.
  const leasesOneIn = voters === 3 ? 2 : nodeCounts.includes(3) ? 8 : 3;
  const testsLeases = hasLeases && voters > 2 && rng.fork("leases").chance(1, leasesOneIn);
  const supported = Object.keys(models);
  const model =
    supported.find((one) => one === given["model"]) ??
    drawModel(supported, testsLeases, rng.fork("model"));
  const load = drawLoad(model, { ...search, ...timing, testsLeases }, rng.fork("load"));
  const drawnMs = Math.max(rng.pick([8000, 12_000]), failoverMs * 12);
  const durationMs = durationIn(given["duration"]) ?? (hasOwnSchedule ? 30_000 : drawnMs);
  const { steps = [], orders = [] } = protocol ?? {};
  const snapshotsOften = Number(options["snapshotEntriesMax"]) <= 5;
  const cluster = { nodes, voters, snapshotsOften, testsLeases, steps, orders };
  // A membership change must leave a majority of all nodes as voters.
  const faults = search.faults.filter(
    (fault) => !traitsOf(fault).usesMemberCommands || voters - 1 > nodes / 2,
  );
  const setting = { ...search, ...timing, ...cluster, faults, durationMs };
  const reads = readsOf(model);
  const isLoadOpen = !hasOwnSchedule && !keysOfRests.some((key) => key in given);
  // The few reads of a rest could all go to nodes that are not members, which never learn of a leader.
  const mayRest = isLoadOpen && reads.length > 0 && !testsLeases && voters === nodes;
  const { check, ...course } =
    mayRest && rng.fork("resting").chance(1, restingOneIn)
      ? drawRests(setting, reads, rng.fork("rests"))
      : drawConstantFaults(setting, system.events ?? [], rng);
  return {
    nodes,
    randomStreams,
    after: { settle: `${timing.settleMs ?? failoverMs * 2}ms` },
    ...load,
    timeout: `${rng.pick([300, 600, 900, 900, Math.max(900, failoverMs * 2)])}ms`,
    ...course,
    check: [...load.check, ...check, { checker: "stats", okAtLeast: 10 }],
    ...given,
    options: { ...options, ...mappingIn(given["options"]) },
  };
}

/** The same for a real cluster, whose faults the caller adds. It keeps the default timeouts, which must suit a real machine. */
export function drawRealCluster(
  system: Searchable,
  given: Mapping,
  seed: number,
): { readonly workload: Mapping; readonly shape: Shape } | null {
  const rng = createRng(seed).fork("search");
  const { search, nodeCounts, nodesDefault, models } = system;
  const sizes = [nodesDefault, ...nodeCounts.filter((size) => size === 3)];
  const nodes = nodeCounts.find((size) => size === given["nodes"]) ?? rng.pick(sizes);
  const kept = Object.entries(system.options).flatMap(([name, schema]) =>
    /Ms$|^initialVoters$/.test(name) ? [[name, schema.default]] : [],
  );
  const fixed = { ...Object.fromEntries(kept), ...mappingIn(given["options"]) };
  const milder = {
    ...system,
    search: { ...search, options: mapValues(search.options, upperHalf) },
  };
  const chosen = drawOptions(milder, nodes, { options: fixed }, rng.fork("options"));
  if (chosen === null) return null;
  const { options, timing } = chosen;
  const model = String(given["model"] ?? drawModel(Object.keys(models), false, rng.fork("model")));
  const load = drawLoad(model, { ...search, ...timing, testsLeases: false }, rng.fork("load"));
  const names = nodeNames(nodes, system);
  const recoveryMs = Math.max(timing.recoveryMs, recoveryDefaultMs);
  const general = [{ checker: "recovery", within: `${recoveryMs}ms` }, { checker: "stats" }];
  return {
    workload: { nodes, options, ...load, ...defaultContention, check: [...load.check, ...general] },
    shape: {
      ...(system.topology?.(names, options) ?? oneGroup(names)),
      nodes: names,
      timeouts: { failoverMs: recoveryMs, recoveryMs },
      hasFailover: nodes > 1,
      entryLeads: "yes",
      allowsRestartAll: true,
      isPromised: (promise) => search.faults.includes(promise === "disk-errors" ? "disk" : promise),
    },
  };
}

/** The smallest sizes, such as a snapshot after every entry, would swamp a real disk. */
function upperHalf<Value>(values: readonly Value[]): readonly Value[] {
  const middle = values.map(Number).sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
  return values.filter((value) => typeof value !== "number" || value >= middle);
}

/** Chooses faults that continue for the whole load, and the checks of progress that fit them. */
function drawConstantFaults(setting: Setting, events: readonly string[], rng: Rng) {
  const { testsLeases, progress, voters, durationMs, failoverMs, recoveryMs } = setting;
  const hasTriggers = events.length > 1 && (testsLeases || rng.fork("kind").chance(3, 4));
  const triggered = hasTriggers ? drawTriggers(setting, events, rng.fork("triggers")) : [];
  const nemesis = drawSchedule(setting, triggered, rng.fork("schedule"));
  // The only replica that a majority has may be the one that a command has corrupted.
  const hasCommands = nemesis.faults.some(({ fault }) => traitsOf(fault).runsCommand);
  const healsMajority =
    !hasCommands && progress === "majority" && voters > 2 && rng.fork("heal").chance(1, 3);
  // Faults that follow events can depose every new leader, so the limit must outlast them.
  const outageMs = Math.max(recoveryMs, hasTriggers ? durationMs + failoverMs * 5 : 0);
  const liveness = {
    checker: "liveness",
    within: `${recoveryMs}ms`,
    ...(healsMajority && { heal: "majority" }),
    ...(rng.fork("idle").chance(1, 2) && { idle: true }),
  };
  const check = [{ checker: "recovery", within: `${outageMs}ms` }, liveness];
  return { duration: `${durationMs}ms`, nemesis, check };
}

/** Chooses each option independently, until they fit each other and the user's options. */
function drawOptions(
  { search, findOptionProblem }: Searchable,
  nodes: number,
  given: Mapping,
  rng: Rng,
) {
  const fixed = mappingIn(given["options"]) as NodeOptions;
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const options = { ...mapValues(search.options, (values) => rng.pick(values)), ...fixed };
    const timing = findOptionProblem(options) === null ? search.timing(options, nodes) : null;
    if (timing !== null) return { options, timing };
  }
  return null;
}

import assert from "node:assert/strict";
import { defaultContention } from "../../../workloads/src/groups-and-phases.ts";
import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import { ofPrograms } from "../../../workloads/src/situations/of-programs.ts";
import { lastFault } from "../../../workloads/src/situations/situation.ts";
import { parseDurationMs } from "../../../workloads/src/yaml/units.ts";
import type { Mapping } from "../../../workloads/src/yaml/yaml-source.ts";
import type { ProgramSystem } from "../../interfaces/system.ts";
import { nodeNames, oneGroup } from "../../interfaces/topology.ts";
import { createRng, type Rng } from "../../interfaces/utilities/rng.ts";
import { probeStatus } from "./client.ts";
import type { Config, PreparedSystem } from "./config.ts";
import { capabilities, faultsOf, scheduleOf } from "./faults.ts";
import { loadOf, workloads } from "./workloads.ts";

/** Describes a user's Maelstrom program as a system. Its host (`host.ts`) supplies the nodes and clients for each run. */
export function programSystem(
  config: Config,
  prepare: () => Promise<PreparedSystem>,
): ProgramSystem {
  const { model, weights } = workloads[config.workload];
  return {
    name: config.system,
    summary: config.summary ?? "",
    deployment: {
      kind: "program",
      hosted: { prepare, capabilities },
      module: "",
      programFile: "",
      program: { rules: null, start: () => assert.fail("only its host starts a user's program") },
    },
    firstNode: config.firstNode,
    nodesDefault: config.nodes,
    nodeCounts: Array.from({ length: nodesMax }, (_, at) => at + 1),
    models: { [model]: Object.keys(weights) },
    openClient: () => assert.fail("only its host opens the clients of a user's program"),
    status: probeStatus,
    drawWorkload: (given, seed) => drawWorkload(config, given, seed),
    guarantees: { unpromisedFaults: [], survivesDataLoss: false, allowsRestartAll: true },
    topology: oneGroup,
    source: null,
    leaderFrom: null,
    customOperations: new Map(),
    schedules: [],
    readsWallClock: null,
    checkTraces: null,
    bugs: [],
    options: {},
    findOptionProblem: () => null,
    order: null,
  };
}

/** Each seed uses a random subset of the faults, because one fault can hide the bug that another would show. */
function drawWorkload(config: Config, given: Mapping, seed: number): Mapping {
  const rng = createRng(seed).fork("search");
  const nodes = Number(given["nodes"] ?? config.nodes);
  const clients = Number(given["clients"] ?? nodes * rng.pick([1, 2, 4]));
  const faults = rng.shuffle(config.survives).slice(0, rng.int(1, 3));
  const timed = scheduleOf(faults, nodes, rng.pick([1000, 2000, 5000]));
  // Even seeds run situations (scripted sequences of faults). These take as long as they need, so they exclude given times.
  const isTimed = ["duration", "phases", "nemesis"].some((key) => key in given) || seed % 2 === 1;
  const situations = isTimed ? undefined : drawSituations(faults, nodeNames(nodes, config), rng);
  const schedule = situations ?? timed;
  return {
    ...loadOf(config.workload, { nodes, clients, latencyMs: parseDurationMs(config.latency) }),
    ...(!situations && { duration: "30s" }),
    rate: `${rng.pick([5, 10, 30])}/s`,
    ...defaultContention,
    // Every type of operation must succeed once, so the program gets time to elect a leader.
    nemesis: given["duration"] ? schedule : { ...schedule, quiet: { first: "10s", last: "0s" } },
    ...given,
  };
}

/** Up to three situations and each fault on its own, and then a fault during which the load ends. */
function drawSituations(
  names: readonly string[],
  nodes: readonly string[],
  rng: Rng,
): object | undefined {
  const plain = faultsOf(names, nodes.length).map((entry) => ({ ...entry, for: "1s..5s" }));
  if (plain.length === 0) return undefined;
  const [one = "", other = ""] = rng.shuffle(nodes);
  const possible = ofPrograms(one, other).flatMap(({ needs, nodesMin, ...entry }) =>
    nodes.length >= nodesMin && needs.every((name) => names.includes(name)) ? [entry] : [],
  );
  const faults = rng.shuffle([...plain, ...rng.shuffle(possible).slice(0, 3)]);
  return { sequential: true, faults: [...faults, { ...rng.pick(plain), ...lastFault }] };
}

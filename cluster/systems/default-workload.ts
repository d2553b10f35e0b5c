import { checkers } from "porcupine-ts";
import { traitsOf } from "../../nemesis/known-faults.ts";
import { awaitedBy } from "../../workloads/src/clients/read-rounds.ts";
import { defaultContention, poissonRateMin } from "../../workloads/src/groups-and-phases.ts";
import { loadOf } from "../../workloads/src/models/model-entry.ts";
import { checksFor, type ModelName, models } from "../../workloads/src/models/models.ts";
import { variedLoad } from "../../workloads/src/models/varied-load.ts";
import type { OperationSpec } from "../../workloads/src/operation-spec.ts";
import { formatCheck } from "../../workloads/src/reader/check-entries.ts";
import { applicationLoad, ofApplications } from "../../workloads/src/situations/of-applications.ts";
import { ofClusters, ofOneNode } from "../../workloads/src/situations/of-clusters.ts";
import { entriesFor } from "../../workloads/src/situations/situation.ts";
import { customModel, plainReadOf } from "../../workloads/src/workload-model.ts";
import { formatDuration, parseRate } from "../../workloads/src/yaml/units.ts";
import type { Shape } from "../interfaces/shape.ts";
import { recoveryDefaultMs } from "../interfaces/timeouts.ts";
import { nodeNames, nodesBehind, type Topology } from "../interfaces/topology.ts";
import { operationsOf, type SystemFile } from "./system-file.ts";

export const defaultFaults: readonly string[] = [
  "kill",
  "pause",
  "lose-messages",
  "partition",
  "slow-links",
];

/** A system survives these only if its file says so. */
export const optionalFaults: readonly string[] = [
  "power-loss",
  "data-loss",
  "clock",
  "disk-errors",
  "corruption",
  "dns",
  "new-address",
];

/** The number of shards is unknown before the run. With a shard on every node, this leaves about 1 shard in 400 without a key. */
const keysPerNode = 6;

/** Of ten clients, these ignore the timeout and wait out a fault. The others keep the system under load. */
const patientClients = 3;
/** Locks that clients keep across a fault. Every second one is handed over. Each needs two more clients, or even processes. */
const heldLocks = { min: 2, max: 5 };

const customLoad = loadOf({}, { keys: 5, rotateAfterOps: 300 });

/** Whether the system file makes a promise that no system is assumed to make. */
export function promises(
  { survives }: Pick<SystemFile, "survives">,
  loss: "power-loss" | "data-loss",
): boolean {
  return survives?.includes(loss) === true;
}

/** What decides the faults of the default run and of a search. */
export function shapeOf(system: SystemFile): Shape {
  const all = nodeNames(system.nodesDefault, system);
  const topology = system.topology(all);
  const { timeouts, hasFailover, allowsRestartAll, deployment } = system;
  const unpromised = unpromisedFaults(system);
  const isPromised = (fault: string): boolean =>
    optionalFaults.includes(fault)
      ? system.survives?.includes(fault) === true
      : !unpromised.includes(traitsOf(fault).promisedWith ?? fault);
  const nodes = all.filter((node) => !topology.spares?.includes(node));
  return {
    ...topology,
    nodes,
    timeouts,
    hasFailover,
    allowsRestartAll,
    isPromised,
    maintenance: system.maintenance,
    hasLocks: hasHolders(system),
    valueBytesMax: system.valueBytesMax,
    entryLeads: entryLeads(system, topology),
    ...(deployment.kind === "kubernetes" && {
      kubernetes: {
        hasLeaderLabels: deployment.roles.some(({ leaderLabels }) => leaderLabels),
        mayUseApi: deployment.mayUseApi === true,
      },
    }),
  };
}

function scheduleOf(shape: Shape): object {
  if (shape.application) return { sequential: true, faults: entriesFor(ofApplications, shape) };
  const faults = entriesFor(shape.nodes.length === 1 ? ofOneNode : ofClusters, shape);
  return { sequential: true, gap: "500ms..1s", faults };
}

function entryLeads(
  { leaders, client }: SystemFile,
  topology: Topology,
): NonNullable<Shape["entryLeads"]> {
  const requests = nodesBehind(topology.entry ?? [], topology).map((node) => leaders?.[node]);
  if (requests.every((one) => one && one.group !== undefined)) return "yes";
  // A client program may report a leader for any node that has no request.
  const isReported = client.kind === "http" && Object.values(leaders ?? {}).some(Boolean);
  return requests.every((one) => one === false || (one === null && isReported)) ? "no" : "maybe";
}

/** The default faults that a system does not promise to survive. */
export function unpromisedFaults({ survives }: Pick<SystemFile, "survives">): readonly string[] {
  return survives === null ? [] : defaultFaults.filter((fault) => !survives.includes(fault));
}

/**
 * The schedules that a campaign runs with the default workload, in addition to its own faults. `delayed-messages` targets a leader
 * and needs three nodes, so it proves nothing if the leader is unknown. `durability` stops all nodes at once.
 */
export function defaultSchedules(
  system: Pick<SystemFile, "leader" | "nodesDefault" | "survives"> &
    Partial<Pick<SystemFile, "allowsRestartAll" | "leaders" | "deployment">>,
): readonly string[] {
  // Pods get no power loss, and only the default faults adapt to a cluster that admits no agent.
  if (system.deployment?.kind === "kubernetes") return [];
  const unpromised = unpromisedFaults(system);
  const isOwed = !unpromised.includes("pause") && !unpromised.includes("slow-links");
  const hasLeader = Object.values(system.leaders ?? [system.leader]).some(Boolean);
  const canStopAll = system.allowsRestartAll !== false || system.nodesDefault === 1;
  return [
    ...(hasLeader && system.nodesDefault >= 3 && isOwed ? ["delayed-messages"] : []),
    ...(promises(system, "power-loss") && canStopAll ? ["durability"] : []),
  ];
}

/** The workload of `run SYSTEM.yaml`, with clients, faults and checks that suit the model. */
export function defaultWorkload(system: SystemFile): Readonly<Record<string, unknown>> {
  const { name, consistency, checkOptions } = system;
  const model = system.model === customModel ? null : (system.model as ModelName);
  const nodes = nodeNames(system.nodesDefault, system);
  const topology = system.topology(nodes);
  const requests = Object.values(system.leaders ?? [system.leader]).filter((one) => one !== false);
  const hasShards = topology.shards !== undefined || requests.some((one) => one?.shards);
  const promised = model === null ? [] : checksFor(model, consistency);
  // Reading the system file rejects a guarantee that no checker supports.
  const checks = (typeof promised === "string" ? [] : promised).map((check) => ({
    ...check,
    options: { ...check.options, ...checkOptions },
  }));
  // The system file's own checks may rely on the pause before the final reads.
  const isImmediate =
    checks.length > 0 &&
    system.customOperations.size === 0 &&
    checks.every(({ checker }) => checkers[checker]?.soundOnPrefix);
  const mayLag = awaitedBy(checks).length > 0;
  const needsNoPause = (mayLag || isImmediate) && system.checks.length === 0;
  const { keys, operations, ratePerSecond } =
    model === null ? customLoad : variedLoad(models[model], mayLag);
  const recovery = formatDuration(system.timeouts.recoveryMs ?? recoveryDefaultMs);
  // A suite's requests may keep failing because of its own leftovers, which proves nothing about the application.
  const ofService = system.suite ? [] : [{ checker: "recovery", within: recovery }];
  const general = [...ofService, { checker: "stats" }];
  const clients = {
    ...(topology.application && applicationLoad),
    ...(ratePerSecond !== undefined && { rate: `${ratePerSecond}/s` }),
    ...(system.rate !== undefined && { rate: system.rate }),
    ...defaultContention,
    ...(system.rate && parseRate(system.rate) < poissonRateMin && { arrivals: "even" }),
    ...(system.rate === undefined && !measuresLoad(system) && { fitRate: true }),
    keys: hasShards ? { ...keys, count: Math.max(keys.count, keysPerNode * nodes.length) } : keys,
    ...(model !== null &&
      acrossFaults(system, topology.entry ?? nodes, Boolean(topology.application))),
  };
  return {
    name: workloadNameOf(name),
    system: name,
    ...(model !== null && { model }),
    // With one of each, `shrink` does not try fewer.
    ...(system.suite ? { clients: 1, keys: { count: 1 } } : clients),
    operations: mixOf(system, operations),
    nemesis: scheduleOf(shapeOf(system)),
    after: { ...(needsNoPause && { settle: "0s" }), lastWrite: system.suite === undefined },
    check: [
      ...[...checks, ...system.checks].map(formatCheck),
      ...general.filter(({ checker }) => !system.checks.some((own) => own.checker === checker)),
    ],
  };
}

/** The clients whose operations outlast a fault. Their waits would count against a check of performance. */
function acrossFaults(
  system: SystemFile,
  entry: readonly string[],
  isApplication: boolean,
): object {
  if (measuresLoad(system)) return {};
  if (hasHolders(system))
    return { heldLocks: Math.max(heldLocks.min, Math.min(entry.length, heldLocks.max)) };
  const { model, client } = system;
  const canPause =
    client.kind === "program" ? client.getsPause : client.operations["txn"]?.several?.hasSteps;
  return {
    patientClients,
    ...(!isApplication &&
      operationsOf(system).includes(plainReadOf(model) ?? "") && { readers: true }),
    ...(canPause && { pauses: "30%" }),
  };
}

function hasHolders({ model }: SystemFile): boolean {
  return models[model as ModelName]?.hasHolders === true;
}

/** A workload's name is in kebab-case, but a system may be called `MyStore` or `nats-2.9.10`. */
export function workloadNameOf(system: string): string {
  return (
    system
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join("-") ?? "default"
  );
}

/** A lighter load would flatter a check of performance, or miss the rate that a check requires. */
function measuresLoad({ checks }: SystemFile): boolean {
  return checks.some(
    ({ checker, options }) =>
      checkers[checker]?.needsWholeLoad || "rateAtLeastPerSecond" in options,
  );
}

/** The model's operations get a total weight of 100, so that a custom operation with the default weight is rare. */
function mixOf(system: SystemFile, ofModel: readonly OperationSpec[]): readonly OperationSpec[] {
  const supported = ofModel.filter(({ f }) => operationsOf(system).includes(f));
  const custom = [...system.customOperations].map(([f, { weight }]) => ({ f, weight }));
  if (custom.length === 0) return supported;
  const total = supported.reduce((sum, { weight }) => sum + weight, 0);
  const scaled = supported.map((one) => ({
    ...one,
    weight: Math.ceil((100 * one.weight) / total),
  }));
  return [...scaled, ...custom.filter(({ weight }) => weight > 0)];
}

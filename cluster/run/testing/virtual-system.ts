import { checkers, type Op } from "porcupine-ts";
import { Stalls } from "porcupine-ts/internal";
import { stringify } from "yaml";
import type { Nemesis } from "../../../nemesis/actor/nemesis.ts";
import { createFakeCluster, fiveNodes } from "../../../nemesis/testing/fake-cluster.ts";
import { nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { CommandOutcome, RunCheck } from "../../interfaces/command-checks.ts";
import type { ContainerPlan } from "../../interfaces/container.ts";
import type { Control, Driver, RunScript } from "../../interfaces/control.ts";
import type { ClientEnv, NodeName } from "../../interfaces/node-env.ts";
import type { Completion, Invocation, System } from "../../interfaces/system.ts";
import { oneGroup } from "../../interfaces/topology.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { defaultWorkload } from "../../systems/default-workload.ts";
import type { SystemFile } from "../../systems/system-file.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { parseTimeouts } from "../../systems/timeouts.ts";
import { createClientsAndNemesis } from "../lifecycle/stages/clients-and-nemesis.ts";
import { extendIfStarved, mustBackOff } from "../lifecycle/stages/extend-load.ts";
import { runStages } from "../lifecycle/stages/run-stages.ts";
import type { StagesOptions } from "../lifecycle/stages/stages-options.ts";
import { stopOnAnomaly } from "../lifecycle/watch/live-check.ts";
import { watchRoles } from "../lifecycle/watch/watch-roles.ts";
import { systemTermsOf } from "../planning/resolve-terms.ts";
import { splitFaults } from "../planning/supported-faults.ts";
import { type Load, loadOf } from "../run-request.ts";
import { checkAvailability } from "../verdict/checks/availability.ts";
import { checkPhases } from "../verdict/checks/check-phases.ts";
import { checkRestarts } from "../verdict/checks/failed-restarts.ts";
import { evaluateRunNow } from "../verdict/evaluate-run.ts";
import { explainRun } from "../verdict/explain/explain-run.ts";
import type { Judged } from "../verdict/explain/judged.ts";
import type { RunEvidence } from "../verdict/run-evidence.ts";

const registries = await loadRegistries();

/** How a five-node store behaves. */
export type Behavior = {
  readonly firstLines?: readonly ReturnType<typeof nemesisLine>[];
  readonly seed?: number;
  /** From the loss of the leader until the next node takes over. */
  readonly failoverMs?: number;
  /** `status`: nodes report their role. `node`: responses name their node. `nothing`: neither. */
  readonly reveals?: "status" | "node" | "nothing";
  /** The nodes of each shard. The first leads at the start. Default: one group. */
  readonly shards?: Readonly<Record<string, readonly NodeName[]>>;
  /** The shards that clients use. Default: all. */
  readonly busy?: readonly string[];
  /** What the store reveals about its shards. */
  readonly names?: readonly ("shards" | "shard")[];
  /** Every node accepts writes. */
  readonly isLeaderless?: boolean;
  /** From a restart until the node passes its `ready` probe. */
  readonly readyAfterMs?: number;
  /** From the end of a pause until the node serves requests again. */
  readonly rejoinMs?: number;
  /** After the first kill, a status request with a shorter limit gets no response. */
  readonly coldStatusMs?: number;
  readonly lacksReadyProbe?: boolean;
  /** After the first kill of all nodes, this node responds, but joins no quorum for this long after each start. */
  readonly lags?: { readonly node: NodeName; readonly forMs: number };
  /** Whether this operation gets no response, at this time of the run and after this many kills. */
  readonly hangs?: (
    operation: Invocation,
    nowMs: number,
    kills: number,
    home?: NodeName,
  ) => boolean;
  /** How long a served operation takes, and its result. Default: 200 ms, and no result. */
  readonly serves?: (
    operation: Invocation,
    nowMs: number,
    home: NodeName,
  ) => { readonly afterMs: number; readonly value?: unknown };
  /** The outcome of a `drained` or `check` command. */
  readonly command?: (run: unknown, nowMs: number) => CommandOutcome;
  /** Whether this node has exited for good. */
  readonly isGone?: (node: NodeName, nowMs: number) => boolean;
  readonly openSuite?: System["openSuite"];
  /** The clients reach the nodes without passing the proxy. */
  readonly bypassesProxy?: boolean;
  /** How long it takes to inject a partition. */
  readonly cutMs?: number;
  /** Replaces parts of the driver. With other `capabilities`, the schedule keeps only the faults that they allow. */
  readonly driver?: (control: Control, clock: ClientEnv["clock"]) => Partial<Control>;
  /** The commands of the system file. */
  readonly operator?: (
    clock: ClientEnv["clock"],
  ) => Required<Pick<Control, "members">> & { readonly runOrder: RunScript };
  readonly isStarved?: boolean;
  readonly stalledPercent?: number;
  readonly isDurationFixed?: boolean;
  /** When each stall of 2 s ends. */
  readonly stallAtMs?: number | readonly number[];
  /** When the live check reports an anomaly, which no final check confirms. */
  readonly anomalyAtMs?: number;
};

export type VirtualRun = Judged &
  Pick<Load, "records" | "schedule"> & {
    readonly durationMs: number;
    readonly evidence: RunEvidence;
  };

/** Runs the default workload of a system file in virtual time, with `keys` in place of the workload's own. */
export function runVirtualSystem(
  behavior: Behavior,
  file: Partial<SystemFile> = {},
  keys: object = {},
): VirtualRun {
  const { clock, control: usual, system, systemFile } = createStore(behavior, file);
  Object.assign(clock, { stalls: new Stalls() });
  const operator = behavior.operator?.(clock);
  const control = { ...usual, ...operator, ...behavior.driver?.(usual, clock) };
  const ownLoad = {
    ...(["rate", "groups", "phases"].some((key) => key in keys) && { fitRate: undefined }),
    ...(["groups", "phases"].some((key) => key in keys) && {
      patientClients: undefined,
      readers: undefined,
    }),
  };
  const loaded = loadWorkload({
    file: "own.yaml",
    text: stringify(
      "search" in keys
        ? { name: "own", system: "own", ...keys }
        : { ...defaultWorkload(systemFile), ...ownLoad, ...keys },
    ),
    seed: behavior.seed ?? 1,
    registries: { ...registries, systems: new Map([["own", system]]) },
  });
  const ops: Op[] = [];
  const env = { clock } as Partial<ClientEnv> as ClientEnv;
  const { faults } = registries;
  const driver = { capabilities: control.capabilities } as Driver;
  const workload = behavior.driver
    ? { ...loaded, nemesis: splitFaults(loaded, { driver, system, faults }).nemesis }
    : loaded;
  const fitsRate = workload.fitRate === true;
  const terms = { ...systemTermsOf({ system, workload }), isRealCluster: true, fitsRate };
  const actors = createClientsAndNemesis({
    context: {
      workload,
      model: systemFile.model,
      system,
      terms,
      bug: null,
      faults,
      seed: behavior.seed ?? 1,
      onProgress: null,
    },
    control,
    ...operator,
    env,
    journal: { append: (op) => ops.push(op) },
  });
  const record = actors.recorder.record;
  watchRoles({
    isPaused: () => actors.nemesis.needsQuiet(),
    nodes: fiveNodes,
    clock,
    onChange: (report) => record(nemesisLine("role", report)),
    status: (node, done) => system.status(env, node, 500, done),
  });
  for (const atMs of [behavior.stallAtMs ?? []].flat()) {
    clock.setTimer(atMs, () => record(nemesisLine("stall", { ms: 2000 })));
  }
  for (const line of behavior.firstLines ?? []) record(line);
  const stoppedEarly = plantAnomaly(behavior, clock, actors.nemesis);
  let isDone = false;
  const phases = { actors, workload, system, terms, clock, isOver: () => false, onProgress: null };
  const { figures, ...host } = createHost(behavior, ops, phases);
  runStages({ ...phases, ...host, demandLiveness: (done) => done() }, () => {
    isDone = true;
  });
  while (!isDone && clock.now() < 3600e9) {
    clock.run(100);
    actors.nemesis.notePods();
  }
  const load = {
    ...loadOf(ops, fiveNodes),
    ...figures,
    stoppedEarly: stoppedEarly(),
    shortened: actors.nemesis.shortened(),
  };
  const budget = { stepsMax: 1, configurationsMax: 1, shouldStop: () => false };
  const checks = [
    ...workload.check.map(({ checker, options }) => {
      // The store keeps no data, so only its service can be checked.
      const result = checker === "recovery" ? checkers[checker]?.check(ops, options, budget) : null;
      const unchecked = { verdict: "valid", summary: "", anomalies: [] } as const;
      return { ...(result ?? unchecked), checker, tookMs: 0 };
    }),
    ...checkRestarts(load, {}),
    ...checkAvailability(workload, load),
    ...checkPhases(ops),
  ];
  const durationMs = clock.now() / 1e6;
  const evidence = { ...terms, workload, load, checks };
  const judged = explainRun(evaluateRunNow(evidence), { durationMs });
  const schedule = actors.nemesis.schedule();
  return { ...judged, evidence, records: load.records, schedule, durationMs };
}

function createHost(
  {
    isStarved = false,
    isDurationFixed,
    stalledPercent = 0,
    isGone = () => false,
    command = () => ({ output: "" }),
  }: Behavior,
  ops: readonly Op[],
  run: Pick<StagesOptions, "workload" | "clock" | "actors" | "terms">,
) {
  const lagMs = isStarved ? 200 : 1;
  const shortage = { pressurePercent: 95, stealPercent: 0, lagMs, stalledPercent };
  const figures = { shortage };
  const options: Parameters<typeof extendIfStarved>[0] = {
    ...run,
    ...run.terms,
    isDurationFixed,
    onProgress: () => undefined,
    isStarved: () => isStarved,
    readLoad: (done) => done(loadOf(ops, fiveNodes)),
  };
  run.actors.interpreter.backOff(mustBackOff(options, shortage));
  const extendLoad = (done: () => void): void =>
    extendIfStarved(options, (extension) => {
      Object.assign(figures, extension);
      done();
    });
  const runCheck: RunCheck = (_node, script, done) => done(command(script, run.clock.now() / 1e6));
  return {
    figures,
    extendLoad,
    runCheck,
    isGone: (node: NodeName) => isGone(node, run.clock.now() / 1e6),
  };
}

function plantAnomaly({ anomalyAtMs }: Behavior, clock: ClientEnv["clock"], nemesis: Nemesis) {
  const request = { onViolation: () => undefined, shouldStop: () => true };
  const { onAnomaly, stoppedEarly } = stopOnAnomaly(request, clock, () => nemesis);
  const anomaly = { kind: "phantom", operation: 1, related: [], observed: "x" } as const;
  if (anomalyAtMs !== undefined) clock.setTimer(anomalyAtMs, () => onAnomaly(anomaly));
  return stoppedEarly;
}

function createStore(behavior: Behavior, file: Partial<SystemFile>) {
  const { failoverMs = 1000, reveals = "status", readyAfterMs = 0 } = behavior;
  const cluster = createFakeCluster();
  const { clock } = cluster;
  const nowMs = (): number => clock.now() / 1e6;
  /** Until when a node is stopped, or not ready. */
  const stoppedUntil = new Map<NodeName, number>();
  const isUp = (node: NodeName): boolean => nowMs() >= (stoppedUntil.get(node) ?? 0);
  let isolated: readonly NodeName[] = [];
  const shards = Object.entries(behavior.shards ?? { all: fiveNodes }).map(([name, nodes]) => ({
    name,
    nodes,
    leader: nodes[0] ?? "",
    heardMs: 0,
  }));
  const busy = shards.filter(({ name }) => behavior.busy?.includes(name) ?? true);
  let kills = 0;
  const elect = (): void => {
    for (const shard of shards) {
      const able = shard.nodes.filter((node) => isUp(node) && !isolated.includes(node));
      if (able.includes(shard.leader) || able.length === 0) shard.heardMs = nowMs();
      else if (nowMs() - shard.heardMs >= failoverMs) shard.leader = able[0] ?? shard.leader;
    }
    clock.setTimer(100, elect);
  };
  elect();
  const hasQuorum = (shard: string): boolean => {
    const { lags } = behavior;
    if (lags === undefined || stoppedUntil.size < fiveNodes.length) return true;
    const nodes = shards.find(({ name }) => name === shard)?.nodes ?? [];
    const isLagging = nowMs() < Number(stoppedUntil.get(lags.node)) + lags.forMs;
    const lost = [...isolated, isLagging && lags.node];
    return nodes.filter((node) => isUp(node) && !lost.includes(node)).length > nodes.length / 2;
  };
  const stopping =
    (call: Control["kill"], forMs: number): Control["kill"] =>
    (node, done) => {
      if (forMs === Infinity || stoppedUntil.get(node) === Infinity) {
        stoppedUntil.set(node, nowMs() + forMs);
      }
      if (call === cluster.control.kill) kills += 1;
      call(node, done);
    };
  const control: Control = {
    ...cluster.control,
    kill: stopping(cluster.control.kill, Infinity),
    pause: stopping(cluster.control.pause, Infinity),
    start: stopping(cluster.control.start, readyAfterMs),
    resume: stopping(cluster.control.resume, behavior.rejoinMs ?? 0),
    cut: (links, done) => {
      isolated = fiveNodes.filter((node) => links.filter(({ from }) => from === node).length > 2);
      if (behavior.cutMs === undefined) cluster.control.cut(links, done);
      else clock.setTimer(behavior.cutMs, () => cluster.control.cut(links, done));
    },
    join: (links, done) => {
      isolated = [];
      cluster.control.join(links, done);
    },
    ...(behavior.lacksReadyProbe !== true && { isReady: (node, done) => done(isUp(node)) }),
    ...(behavior.bypassesProxy === true && {
      clientTraffic: (_node, done) => done(null, { requests: 0, lost: 0 }),
    }),
  };
  const systemFile = {
    name: "own",
    summary: "",
    text: "",
    parts: [],
    variables: new Map(),
    model: "register",
    models: ["register"],
    checkOptions: {},
    checks: [],
    customOperations: new Map(),
    consistency: "linearizable",
    survives: null,
    hasFailover: true,
    allowsRestartAll: true,
    nodesDefault: 5,
    nodeCounts: [5],
    timeouts: parseTimeouts(),
    leader: null,
    topology: oneGroup,
    deployment: { kind: "containers" } as ContainerPlan,
    client: {
      kind: "program",
      command: "",
      folder: ".",
      operations: ["read", "write"],
      isShared: false,
    },
    ...file,
  } as Partial<SystemFile> as SystemFile;
  const system: System = {
    ...systemFromFile(systemFile),
    openSuite: behavior.openSuite,
    openClient: (_model, { thread, timeoutMs: usualMs, home }) => ({
      close: () => undefined,
      invoke: (operation, done) => {
        const timeoutMs = operation.patientMs ?? usualMs;
        const { leader = "", name: shard = "" } =
          busy[Number(operation.key?.replace(/\D/g, "") ?? 0) % busy.length] ?? {};
        const node = behavior.isLeaderless === true ? (fiveNodes[thread % 5] ?? "") : leader;
        const asked = home ?? (behavior.isLeaderless === true ? node : undefined);
        const isServed =
          isUp(node) &&
          hasQuorum(shard) &&
          behavior.hangs?.(operation, nowMs(), kills, asked) !== true;
        const ok: Completion = {
          type: "ok",
          ...(reveals !== "nothing" && { node: home && !fiveNodes.includes(home) ? home : node }),
          ...(behavior.names?.includes("shard") && { shard }),
        };
        const { afterMs = 200, ...result } =
          (isServed && behavior.serves?.(operation, nowMs(), home ?? node)) || {};
        if (isServed && afterMs <= timeoutMs)
          clock.setTimer(afterMs, () => done({ ...ok, ...result }));
        else clock.setTimer(timeoutMs, () => done({ type: "info", error: "timeout" }));
      },
    }),
    status: (_env, node, timeoutMs, done) =>
      cluster.status(node, (probe) => {
        if (probe.kind === "answers" && kills > 0 && timeoutMs < (behavior.coldStatusMs ?? 0))
          return void clock.setTimer(timeoutMs, () => done({ kind: "silent" }));
        const own = shards.filter(({ nodes }) => nodes.includes(node));
        const named = behavior.names?.includes("shards") && {
          shards: Object.fromEntries(
            own.map(({ name, leader }) => [name, { leader: leader === node }]),
          ),
        };
        const role = own.some(({ leader }) => leader === node) ? "leader" : "follower";
        const status = reveals === "status" && isUp(node) ? named || ({ role } as const) : {};
        done(probe.kind === "answers" ? { ...probe, status } : probe);
      }),
  };
  return { clock, control, system, systemFile };
}

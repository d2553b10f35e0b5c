import assert from "node:assert/strict";
import type { Op } from "porcupine-ts";
import { knownFaults } from "../../../nemesis/known-faults.ts";
import { faultKinds } from "../../../nemesis/plan/fault-kinds.ts";
import { faultRecords } from "../../../nemesis/verdict/fault-records.ts";
import type { Burst } from "../../../reports/campaign/event-coverage.ts";
import type { Lives } from "../../../reports/nodes/fault-holds.ts";
import type { Journal } from "../../../workloads/src/clients/recorder.ts";
import { operationsMax } from "../../../workloads/src/workload.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { Exit } from "../../interfaces/exits.ts";
import { type NodeProgram, wrapEnv } from "../../interfaces/program.ts";
import type { ProtocolWatch } from "../../interfaces/protocol.ts";
import type { System } from "../../interfaces/system.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { formatCount } from "../../interfaces/utilities/format-count.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { awaitHealth } from "../../run/lifecycle/stages/await-health.ts";
import {
  type ClientsAndNemesis,
  createClientsAndNemesis,
} from "../../run/lifecycle/stages/clients-and-nemesis.ts";
import { demandLiveness, livenessTerms } from "../../run/lifecycle/stages/demand-liveness.ts";
import { runStages } from "../../run/lifecycle/stages/run-stages.ts";
import { healsMajority } from "../../run/planning/resolve-terms.ts";
import type { Load, RunContext } from "../../run/run-request.ts";
import { withShadowDisk } from "../built-in/raft/invariants/shadow-disk.ts";
import type { Invariants } from "../built-in/raft/invariants.ts";
import { followEvents } from "./follow-events.ts";
import type { HostedRun, ProgramHost } from "./hosted.ts";
import {
  describeAway,
  drawCore,
  isDisturbed,
  isolateCore,
  neverBack,
  reunite,
} from "./liveness-core.ts";
import { MajorityAlone } from "./majority-alone.ts";
import { NodeObserver, type NodeOutput, traceJudgeOf } from "./observe-nodes.ts";
import type { BackgroundFaults } from "./world/background-faults.ts";
import { createWorld, type World } from "./world/world.ts";

/** One simulated run. All random choices are already made, except those that its seed makes during the run. */
export type Simulation = RunContext & {
  readonly system: Partial<Pick<System, "checkTraces">>;
  /** The program, including the planted bug if there is one. */
  readonly program: NodeProgram<unknown>;
  /** Present if the nodes run a user's program, which brings its own load and checks. */
  readonly host?: ProgramHost | undefined;
  readonly background: BackgroundFaults;
  /** Whether frames and records pass through the real codecs. */
  readonly codecs: boolean;
  /** Receives the traces, logs and messages of the nodes. Without it, the run also produces no schedule. */
  readonly output?: NodeOutput;
  /** If false, only `listener` gets the history, and `load.ops` stays empty. */
  readonly keepsHistory?: boolean;
  /** The run throws an `InputError` when its load exceeds this. Default: `operationsMax`. */
  readonly operationsLimit?: number;
  /** Polled after each event of the load. Once it returns true, the run ends early and gracefully. */
  readonly isInterrupted?: () => boolean;
  /** Receives each line of the history when it is recorded. */
  readonly listener?: Journal;
};

export type Simulated = {
  readonly load: Load;
  /** Why the load could not start: the cluster did not come up, although no fault had been injected. */
  readonly unhealthy: string | null;
  /** The results of checking Raft's invariants on the nodes' traces. */
  readonly invariants: Invariants;
  /** Has observed the same traces, if the system defines its own protocol. */
  readonly watch: ProtocolWatch | undefined;
  /** The node exits that no fault caused. */
  readonly exits: readonly Exit[];
  readonly stats: SimulatedStats;
  readonly lives: Lives;
  readonly logs: NodeObserver["logs"];
  readonly turns: NodeObserver["turns"];
  /** Empty in a run with `output`: only a sweep reports event coverage, and an hour's bursts take 40 MB. */
  readonly bursts: readonly Burst[];
  readonly hosted?: HostedRun;
};

type SimulatedStats = {
  readonly virtualNs: number;
  readonly events: number;
  readonly okOps: number;
  /** How often a node became leader. */
  readonly elections: number;
};

const healthyWithinMs = 30_000;
/** The time allowed after the load for all waits other than operations. Each wait has its own, much lower limit. */
const overtimeMs = 600_000;
/** The time allowed for the final reads, in timeouts. It suffices for millions of reads that succeed. */
const lateOperationsMax = 5010;
/** How far an operation without a response may exceed its timeout. */
const guardMs = 2000;
/** How long the leader must stay stable in the liveness phase. It is over twice any shipped workload's election timeout. */
const steadyMs = 1500;

/**
 * Runs one whole simulation synchronously in virtual time, with the same clients, nemesis, recorder and phases as in Docker.
 * The same simulation gives the same history and traces, byte for byte.
 */
export function simulate(simulation: Simulation): Simulated {
  const { host, output } = simulation;
  if (host === undefined) return simulateIn(createWorld, simulation);
  let world: World;
  const hosted = host.open({ ...simulation, world: () => world, traffic: output?.traffic });
  const { program, generator, pace, openClient } = hosted;
  const system = { ...simulation.system, openClient };
  const createPaced: typeof createWorld = (options) => {
    world = createWorld({ ...options, pace });
    return world;
  };
  const isInterrupted = () => hosted.stoppedBy() !== null || simulation.isInterrupted?.() === true;
  try {
    return {
      ...simulateIn(createPaced, { ...simulation, system, program, generator, isInterrupted }),
      hosted,
    };
  } finally {
    hosted.close();
  }
}

function simulateIn(create: typeof createWorld, simulation: Simulation): Simulated {
  const { workload, seed, background, codecs } = simulation;
  const nodes = nodeNames(workload.nodes, simulation.system);
  const watch = simulation.system.protocol?.watch();
  const judge = traceJudgeOf(simulation.system, watch);
  const observer = new NodeObserver(nodes, simulation.output, judge);
  const alone = healsMajority(workload) ? new MajorityAlone(simulation) : null;
  const watched = observer.watched(
    judge === "raft" ? inspected(simulation.program, observer.invariants) : simulation.program,
  );
  const program = alone?.wrap(watched) ?? watched;
  const world = create({
    program,
    rules: program.rules,
    nodes,
    options: workload.options,
    seed,
    background,
    codecs,
    separatesStreams: workload.randomStreams === "separate",
    onTrace: observer.onTrace,
    onLog: observer.onLog,
  });
  observer.begin(world);
  const bursts = simulation.output === undefined ? followEvents(world) : [];
  if (faultKinds(workload.nemesis).some((kind) => knownFaults.get(kind)?.needs === "repeat-frames"))
    world.control.keepFrames?.();
  const ops: Op[] = [];
  const unhealthy = bringUp(simulation, world);
  const executed = unhealthy === null ? execute(simulation, world, ops, alone) : emptyRun;
  const { okOps, ...ofLoad } = executed;
  return {
    load: {
      ops,
      records: faultRecords(ops),
      nodes,
      ...ofLoad,
      exits: [],
      machine: {},
    },
    unhealthy,
    invariants: observer.invariants,
    watch,
    exits: world.unexpectedExits(),
    stats: {
      virtualNs: world.now(),
      events: world.events(),
      okOps,
      elections: observer.elections,
    },
    lives: observer.lives,
    logs: observer.logs,
    turns: observer.turns,
    bursts,
  };
}

/** Checks during the run that each node's disk really has what its trace reports as persisted. */
function inspected(program: NodeProgram<unknown>, invariants: Invariants): NodeProgram<unknown> {
  return wrapEnv(program, (env) => withShadowDisk(env, invariants));
}

/** Waits for the cluster to be healthy. Returns null on success, and otherwise the problem. */
function bringUp({ system, host, isInterrupted }: Simulation, world: World): string | null {
  let outcome: string | null | undefined;
  awaitHealth(
    {
      nodes: world.control.nodes,
      system,
      env: world.clientEnv,
      withinMs: healthyWithinMs,
      giveUp: () =>
        host && isInterrupted?.()
          ? new ClusterError("E_INTERRUPTED", "the nodes were starting")
          : null,
    },
    (error) => {
      outcome = error?.message ?? null;
    },
  );
  world.runUntil(2 * healthyWithinMs * 1e6, () => outcome !== undefined);
  assert(outcome !== undefined, "the wait for a healthy cluster did not finish");
  return outcome;
}

type Executed = Pick<Load, "shortened"> & {
  readonly schedule: string;
  readonly droppedArrivals: number;
  readonly okOps: number;
};

const emptyRun: Executed = { schedule: "", droppedArrivals: 0, okOps: 0 };

function execute(
  simulation: Simulation,
  world: World,
  ops: Op[],
  alone: MajorityAlone | null,
): Executed {
  const { workload, system, terms, isInterrupted, onProgress } = simulation;
  const { control, clientEnv: env } = world;
  const actors = createClientsAndNemesis({
    context: alone?.context ?? simulation,
    control,
    env,
    openClientEnv: world.openClientEnv,
    nemesisEnv: world.nemesisEnv,
    eventsEnv: world.eventsEnv,
    openFaultEnv: world.openFaultEnv,
    journal: limitedJournal(simulation, ops),
  });
  alone?.watch(actors.nemesis, env.clock);
  let isDone = false;
  let isOver = false;
  const phases = runStages(
    {
      actors,
      workload,
      system,
      terms,
      clock: env.clock,
      onLoadEnd: () => alone?.isolate(),
      demandLiveness: (done) =>
        demandOfCore({ simulation, world, actors, alone, isOver: () => isOver }, done),
      isOver: () => isOver,
      onProgress,
    },
    () => {
      isDone = true;
      world.halt();
    },
  );
  const waitsMs = lateOperationsMax * (workload.timeoutMs + guardMs) + workload.after.settleMs;
  const endNs = world.now() + (workload.durationMs + overtimeMs + waitsMs) * 1e6;
  const endIfInterrupted = (): boolean => {
    if (!isOver && isInterrupted?.() === true) {
      isOver = true;
      phases.end();
    }
    return false;
  };
  // A sweep is never interrupted, so it skips the poll after each of its millions of events.
  world.runUntil(endNs, isInterrupted === undefined ? undefined : endIfInterrupted);
  if (actors.failure.error !== null) throw actors.failure.error;
  assert(isDone, "the simulated run did not finish");
  actors.interpreter.close();
  const { ok, droppedArrivals } = actors.interpreter.counts();
  const schedule = simulation.output !== undefined ? actors.nemesis.schedule() : "";
  return { schedule, droppedArrivals, okOps: ok, shortened: actors.nemesis.shortened() };
}

/** A closed loop has no rate, so only the run itself shows whether it stays within the limit. */
function limitedJournal(simulation: Simulation, ops: Op[]): Journal {
  const { listener, keepsHistory = true, operationsLimit = operationsMax } = simulation;
  let count = 0;
  return {
    append: (op) => {
      // The operations after the load are few, and a load that was accepted must not fail because of them.
      const isOfLoad = op.type === "invoke" && op.time < simulation.workload.durationMs * 1e6;
      if (isOfLoad && ++count > operationsLimit) {
        throw new InputError(
          `the simulation reached its limit of ${formatCount(operationsLimit)} operations after ` +
            `${Math.floor(op.time / 1e9)} simulated seconds. Set a shorter \`duration\` or a lower \`rate\`.`,
        );
      }
      if (keepsHistory) ops.push(op);
      listener?.append(op);
    },
  };
}

/**
 * The liveness phase. It heals a core (at least a quorum of each group) and requires it to serve, with a stable leader even
 * if other nodes are running. Then the other nodes rejoin.
 */
function demandOfCore(
  of: {
    readonly simulation: Simulation;
    readonly world: World;
    readonly actors: ClientsAndNemesis;
    readonly alone: MajorityAlone | null;
    readonly isOver: () => boolean;
  },
  done: () => void,
): void {
  const { workload, system, seed } = of.simulation;
  const { control, clientEnv: env } = of.world;
  const { interpreter, recorder, nemesis } = of.actors;
  const lost = neverBack(nemesis.records());
  const { topology } = of.simulation.terms;
  const plan = of.alone?.isolate() ?? drawCore(topology, lost, createRng(seed).fork("core"));
  const demand = {
    // A node that could not be made a voter again may still be needed for its vote, but it need not catch up.
    core: plan.core.filter((node) => !lost.has(node)),
    ...(of.alone !== null && { heal: "majority" as const }),
    topology,
    others: describeAway(plan),
    system,
    env,
    interpreter,
    record: recorder.record,
    ...livenessTerms(workload),
    ...(isDisturbed(plan) && { steadyMs }),
    isOver: of.isOver,
  };
  isolateCore(plan, control, () => {
    of.alone?.reconnect();
    demandLiveness(demand, () => reunite(plan, control, done));
  });
}

import assert from "node:assert/strict";
import type { Op } from "porcupine-ts";
import { type FaultRecord, faultRecords } from "../../nemesis/verdict/fault-records.ts";
import type { Lives } from "../../reports/nodes/fault-holds.ts";
import { checkOption } from "../../workloads/check-option.ts";
import type { Journal } from "../../workloads/clients/recorder.ts";
import { operationsMax } from "../../workloads/workload.ts";
import { InputError } from "../interfaces/errors.ts";
import type { Exit } from "../interfaces/exits.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import type { NodeProgram } from "../interfaces/program.ts";
import type { ProtocolWatch } from "../interfaces/protocol.ts";
import { createRng } from "../interfaces/rng.ts";
import type { Subject } from "../interfaces/subject.ts";
import type { Invariants } from "../raft/invariants.ts";
import { awaitHealth } from "../run/await-health.ts";
import {
  type ClientsAndNemesis,
  createClientsAndNemesis,
  type Play,
} from "../run/clients-and-nemesis.ts";
import { demandLiveness } from "../run/demand-liveness.ts";
import { nodeNames, voterNames } from "../run/node-names.ts";
import { runPhases } from "../run/run-phases.ts";
import type { Load } from "../run/run-request.ts";
import { describeAway, drawCore, isDisturbed, isolateCore, reunite } from "./liveness-core.ts";
import { type NodeObserver, type NodeOutput, observeNodes, traceJudgeOf } from "./observe-nodes.ts";
import type { BackgroundFaults } from "./world/background-faults.ts";
import { createWorld, type World } from "./world/world.ts";

/** One simulated run, everything drawn but what its seed draws while it runs. */
export type Simulation = Play & {
  readonly subject: Partial<Pick<Subject, "checkTraces">>;
  /** With the planted bug in it, if there is one. */
  readonly program: NodeProgram<unknown>;
  readonly background: BackgroundFaults;
  /** Whether frames and records pass through the real codecs. */
  readonly codecs: boolean;
  /** Takes the traces, logs and messages of the nodes. Without it, the run also leaves no schedule. */
  readonly output?: NodeOutput;
  /** False: only `listener` gets the history, and `load.ops` stays empty. */
  readonly keepsHistory?: boolean;
  /** The run throws an `InputError` when its load exceeds this. Default: `operationsMax`. */
  readonly operationsLimit?: number;
  /** Asked after each event of the load: once it says so the run ends early, in order. */
  readonly isInterrupted?: () => boolean;
  /** Hears of each line of the history when it is recorded. */
  readonly listener?: Journal;
};

export type Simulated = {
  readonly load: Load;
  /** Why no load could begin: the cluster did not come up although nothing had been broken. */
  readonly unhealthy: string | null;
  /** What the nodes' traces say of Raft's promises. */
  readonly invariants: Invariants;
  /** Has seen the same traces, where the subject has a protocol of its own. */
  readonly watch: ProtocolWatch | undefined;
  /** Ends of nodes that no fault asked for. */
  readonly exits: readonly Exit[];
  readonly stats: SimulatedStats;
  readonly lives: Lives;
  readonly turns: NodeObserver["turns"];
};

export type SimulatedStats = {
  readonly virtualNs: number;
  readonly events: number;
  readonly okOps: number;
  /** How often a node became leader. */
  readonly elections: number;
};

const healthyWithinMs = 30_000;
/** Beyond the load, for all that a run waits for but operations: each has a bound of its own, far below. */
const overtimeMs = 600_000;
/** That may follow one another beyond the load: five attempts to read each of a thousand keys, and a few. */
const lateOperationsMax = 5010;
/** By which an operation that nobody answers may exceed its timeout. */
const guardMs = 2000;
/** Beyond two of the longest election timeouts of any shipped workload. */
const steadyMs = 1500;

/**
 * Plays one whole run in virtual time, at once: the same clients, nemesis, recorder and phases as
 * in Docker. The same simulation gives the same history and the same traces, byte for byte.
 */
export function simulate(simulation: Simulation): Simulated {
  const { workload, seed, background, codecs } = simulation;
  const nodes = nodeNames(workload.nodes);
  const watch = simulation.subject.protocol?.watch();
  const judge = traceJudgeOf(simulation.subject, watch);
  const observer = observeNodes(nodes, simulation.output, judge);
  const program = observer.watched(simulation.program);
  const world = createWorld({
    program,
    rules: program.rules,
    nodes,
    options: workload.options,
    seed,
    background,
    codecs,
    onTrace: observer.onTrace,
    onLog: observer.onLog,
  });
  observer.begin(world);
  const ops: Op[] = [];
  const unhealthy = bringUp(simulation, world);
  const played = unhealthy === null ? play(simulation, world, ops) : nothingPlayed;
  const { schedule, droppedArrivals, okOps } = played;
  return {
    load: {
      ops,
      records: faultRecords(ops),
      nodes,
      schedule,
      droppedArrivals,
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
      elections: observer.elections(),
    },
    lives: observer.lives,
    turns: observer.turns,
  };
}

/** Null when all is well, else what is wrong. */
function bringUp({ subject }: Simulation, world: World): string | null {
  let outcome: string | null | undefined;
  awaitHealth(
    {
      nodes: world.control.nodes,
      subject,
      env: world.clientEnv,
      withinMs: healthyWithinMs,
      giveUp: () => null,
    },
    (error) => {
      outcome = error?.message ?? null;
    },
  );
  world.runUntil(2 * healthyWithinMs * 1e6, () => outcome !== undefined);
  assert(outcome !== undefined, "looking for a healthy cluster ends");
  return outcome;
}

type Played = {
  readonly schedule: string;
  readonly droppedArrivals: number;
  readonly okOps: number;
};

const nothingPlayed: Played = { schedule: "", droppedArrivals: 0, okOps: 0 };

function play(simulation: Simulation, world: World, ops: Op[]): Played {
  const { workload, isInterrupted, onProgress } = simulation;
  const { control, clientEnv: env } = world;
  const actors = createClientsAndNemesis({
    play: simulation,
    control,
    env,
    nemesisEnv: world.nemesisEnv,
    openFaultEnv: world.openFaultEnv,
    journal: limitedJournal(simulation, ops),
  });
  let isDone = false;
  let isOver = false;
  const phases = runPhases(
    {
      actors,
      workload,
      clock: env.clock,
      demandLiveness: (done) =>
        demandOfCore({ simulation, world, actors, isOver: () => isOver }, done),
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
  // A sweep is not interrupted, and asks for nothing after each of its millions of events.
  world.runUntil(endNs, isInterrupted === undefined ? undefined : endIfInterrupted);
  if (actors.failure.error !== null) throw actors.failure.error;
  assert(isDone, "a simulated run ends");
  actors.interpreter.close();
  const { ok, droppedArrivals } = actors.interpreter.counts();
  const schedule = simulation.output !== undefined ? actors.nemesis.schedule() : "";
  return { schedule, droppedArrivals, okOps: ok };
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
          `the simulation reached its limit of ${operationsLimit} operations after ` +
            `${Math.floor(op.time / 1e9)} simulated seconds; set a shorter duration or a lower rate`,
        );
      }
      if (keepsHistory) ops.push(op);
      listener?.append(op);
    },
  };
}

/** Who has lost its data, and who could not be made a voter again. */
function neverBack(records: readonly FaultRecord[]): Set<NodeName> {
  return new Set(
    records.flatMap(({ effect: { retired = [], away = [] }, injectedAt, healed }) => {
      const isLeftAway = injectedAt !== null && healed !== true;
      return isLeftAway ? [...retired, ...away] : retired;
    }),
  );
}

/**
 * Heals a core for good and demands service of it, and a leader that stays although others are about;
 * then these come back.
 */
function demandOfCore(
  of: {
    readonly simulation: Simulation;
    readonly world: World;
    readonly actors: ClientsAndNemesis;
    readonly isOver: () => boolean;
  },
  done: () => void,
): void {
  const { workload, subject, seed } = of.simulation;
  const { control, clientEnv: env } = of.world;
  const { interpreter, recorder, nemesis } = of.actors;
  const lost = neverBack(nemesis.records());
  const plan = drawCore(voterNames(workload), lost, createRng(seed).fork("core"));
  const demand = {
    core: plan.core,
    others: describeAway(plan),
    subject,
    env,
    interpreter,
    record: recorder.record,
    withinMs: checkOption(workload, "liveness", "withinMs", 10_000),
    ...(isDisturbed(plan) && { steadyMs }),
    isOver: of.isOver,
  };
  isolateCore(plan, control, () => demandLiveness(demand, () => reunite(plan, control, done)));
}

import assert from "node:assert/strict";
import type { Op } from "porcupine-ts";
import type { Control } from "../../../interfaces/control.ts";
import { lastLinesOfLog } from "../../../interfaces/exits.ts";
import { plantBug } from "../../../interfaces/program.ts";
import type { BugInfo, ProgramSystem } from "../../../interfaces/system.ts";
import { nodeNames } from "../../../interfaces/topology.ts";
import { awaitHealth } from "../../../run/lifecycle/stages/await-health.ts";
import { createClientsAndNemesis } from "../../../run/lifecycle/stages/clients-and-nemesis.ts";
import { runStages } from "../../../run/lifecycle/stages/run-stages.ts";
import { demandOfIntactNodes } from "../../../run/lifecycle/stages/run-until-end.ts";
import { stopOnAnomaly, watchJournal } from "../../../run/lifecycle/watch/live-check.ts";
import { recordRoles } from "../../../run/lifecycle/watch/record-roles.ts";
import type { RunPlan } from "../../../run/planning/plan-run.ts";
import { type Load, loadOf, type RunContext } from "../../../run/run-request.ts";
import { failedRestarts } from "../../../run/verdict/checks/failed-restarts.ts";
import { logsToCheck } from "../../../run/verdict/checks/logs-to-check.ts";
import { type Evaluation, evaluateRun } from "../../../run/verdict/evaluate-run.ts";
import { type ClassifiedExit, classifyExit } from "../../../run/verdict/exits/classify-exit.ts";
import { checkHistory } from "../../../simulation/simulator/check-simulated.ts";
import { NodeObserver } from "../../../simulation/simulator/observe-nodes.ts";
import {
  type BackgroundFaults,
  calm,
} from "../../../simulation/simulator/world/background-faults.ts";
import { createWorld, type World } from "../../../simulation/simulator/world/world.ts";
import { withOperator } from "./operator.ts";

export type Planted = { readonly builtIn: ProgramSystem; readonly bug: BugInfo | null };

export type VirtualRun = {
  readonly load: Load;
  readonly logs: Readonly<Record<string, string>>;
  readonly durationMs: number;
};

/** With these delays, ten clients get about 300 operations a second from raft-kv, as they do from etcd in Docker on two cores. */
const background: BackgroundFaults = {
  ...calm,
  clients: { delayMinUs: 5000, delayMaxUs: 10_000 },
  disk: { ...calm.disk, delayMinUs: 2000, delayMaxUs: 6000 },
};
const pollNs = 500e6;
const durationMaxNs = 3600e9;

/** Runs a plan as `recordRealLoad` does on a real cluster, but in virtual time. Nothing reads the nodes' traces. */
export function runVirtually(
  plan: RunPlan,
  { builtIn, bug }: Planted,
  onProgress: RunContext["onProgress"] = null,
): VirtualRun {
  const { workload, seed, system } = plan;
  const nodes = nodeNames(workload.nodes, system);
  const { program: correct } = builtIn.deployment;
  const program = bug?.bug ? plantBug(correct, bug.bug) : correct;
  const { begin, onLog, logs } = new NodeObserver(nodes, undefined, null);
  const settings = { nodes, options: workload.options, seed, background, codecs: false };
  const world = createWorld({ ...settings, program, rules: program.rules, onLog });
  begin(world);
  const env = world.clientEnv;
  let isUp = false;
  awaitHealth({ nodes, system, env, withinMs: 30_000, giveUp: () => null }, (error) => {
    assert.ifError(error);
    isUp = true;
  });
  world.runUntil(durationMaxNs, () => isUp);

  const open = bug?.openClient ?? builtIn.openClient;
  // With the world's own `env`, the history does not see the requests of a client, as with a client program.
  // It also knows the spares, because one of them may become the leader.
  const openClient: typeof open = (model, context) => open(model, { ...context, env, nodes });
  const load = recordLoad(
    { ...plan, onProgress, system: { ...system, openClient } },
    builtIn,
    world,
    logs,
  );
  return { load, logs, durationMs: Math.round(world.now() / 1e6) };
}

function recordLoad(
  plan: RunPlan & RunContext,
  builtIn: ProgramSystem,
  world: World,
  logs: VirtualRun["logs"],
): Load {
  const env = world.clientEnv;
  const { clock } = env;
  const { control, ...commands } = withOperator(dockerControl(plan, world), plan, builtIn, env);
  const ops: Op[] = [];
  const request = { ...plan, onViolation: () => undefined };
  const stopper = stopOnAnomaly(request, clock, () => actors.nemesis);
  const live = watchJournal({ ...plan, ...stopper, journal: { append: (op) => ops.push(op) } });
  const actors = createClientsAndNemesis({
    context: plan,
    control,
    ...commands,
    env,
    journal: live.journal,
  });
  const session = { request, env };
  recordRoles(session, actors, control);
  const isOver = (): boolean => false;
  let isDone = false;
  const demandLiveness = (done: () => void) => demandOfIntactNodes(session, actors, isOver, done);
  const { endLoad } = runStages({ ...plan, actors, clock, isOver, demandLiveness }, () => {
    isDone = true;
    world.halt();
  });
  const exits: ClassifiedExit[] = [];
  while (!isDone) {
    assert(world.now() < durationMaxNs, "a run ends within an hour");
    world.runUntil(world.now() + pollNs);
    for (const exit of world.unexpectedExits()) {
      const lastLines = lastLinesOfLog(logs[exit.node] ?? "");
      exits.push(classifyExit({ ...exit, lastLines }));
    }
    if (failedRestarts({ records: actors.nemesis.records(), exits }).length > 0) endLoad();
  }
  live.stop();
  if (actors.failure.error !== null) throw actors.failure.error;
  return {
    ...loadOf(ops, control.nodes),
    exits,
    schedule: actors.nemesis.schedule(),
    shortened: actors.nemesis.shortened(),
    droppedArrivals: actors.interpreter.counts().droppedArrivals,
    stoppedEarly: stopper.stoppedEarly(),
    hasLiveAnomaly: stopper.hasAnomaly(),
  };
}

/** Docker starts its proxy and its own disks only if the schedule needs them. The nemesis behaves differently with each. */
function dockerControl({ driver, needs }: RunPlan, world: World): Control {
  const clientTraffic: Control["clientTraffic"] = (node, done) =>
    world.after(0, () => done(null, world.traffic(node)));
  const probeDisk: Control["probeDisk"] = (node, done) => {
    const loss = { isUnsyncedLost: true, lostMs: 0 };
    const powerLosses = Array.from({ length: world.counters(node).powerLosses }, () => loss);
    world.after(0, () => done(null, { write: "ok", powerLosses, damaged: [] }));
  };
  const readClock: Control["readClock"] = (node, done) =>
    world.after(0, () => done(null, world.wallMs(node)));
  return {
    ...world.control,
    readClock,
    capabilities: driver.capabilities,
    ...(needs.has("lose-messages") && { clientTraffic }),
    ...(needs.has("power-loss") && { probeDisk }),
  };
}

/** Decides the verdict from the history, the logs and the exits. */
export function evaluateVirtual(
  { workload, terms }: RunPlan,
  { load, logs, durationMs }: VirtualRun,
): Promise<Evaluation> {
  const times = { startedMs: 0, endNs: durationMs * 1e6 };
  return evaluateRun({
    ...terms,
    workload,
    load,
    checkHistory,
    logs: (safeUntilNs) => logsToCheck(logs, { ...load, ...times, safeUntilNs }),
    logTails: async () => logs,
    crashes: [],
  });
}

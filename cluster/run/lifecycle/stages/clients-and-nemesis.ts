import { Nemesis } from "../../../../nemesis/actor/nemesis.ts";
import { Roster } from "../../../../nemesis/admin/roster.ts";
import { hasSequence } from "../../../../nemesis/plan/sequence.ts";
import type { FaultLine } from "../../../../nemesis/verdict/fault-records.ts";
import { Leadership } from "../../../../nemesis/verdict/leadership.ts";
import type { Lookups } from "../../../../workloads/src/clients/application/lookups.ts";
import { SuiteLoad } from "../../../../workloads/src/clients/application/suite-load.ts";
import {
  createInterpreter,
  type Interpreter,
  type InterpreterOptions,
} from "../../../../workloads/src/clients/interpreter.ts";
import {
  createRecorder,
  type Journal,
  nemesisLine,
  type Recorder,
} from "../../../../workloads/src/clients/recorder.ts";
import { followsRole } from "../../../../workloads/src/groups-and-phases.ts";
import { loadLimitMs } from "../../../../workloads/src/workload.ts";
import type { RunCheck } from "../../../interfaces/command-checks.ts";
import type { Control, RunScript } from "../../../interfaces/control.ts";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { Suite } from "../../../interfaces/suite.ts";
import { labelOf } from "../../../interfaces/topology.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { triggersOf } from "../../planning/triggers.ts";
import type { RunContext } from "../../run-request.ts";
import { EventSource } from "../watch/watch-events.ts";
import { createCustomCalls } from "./custom-calls.ts";
import { alsoTo, type Followers, followHistory } from "./follow-history.ts";
import { requestsOf, type SimulatedEnvs, simulatedOf } from "./nemesis-requests.ts";
import { clientOpener, type Replicas, replicasOf } from "./open-clients.ts";

/** The clients and the nemesis, which share one history recorder. */
export type ClientsAndNemesis = Followers & {
  /** Runs the clients. */
  readonly interpreter: Interpreter;
  /** Present if a suite sends the requests. */
  readonly suite?: SuiteLoad | undefined;
  /** Present if an operation of the workload has `eventually`. */
  readonly lookups?: Lookups | undefined;
  /** Present if a check lets the replicas lag. */
  readonly replicas?: Replicas | undefined;
  readonly nemesis: Nemesis;
  readonly recorder: Recorder;
  readonly events: EventSource;
  /** Works out from the history which nodes lead. */
  readonly leadership: Leadership;
  /** How soon the system must serve requests after all faults are healed. */
  readonly recoveryMs: number;
  /** Holds the error once writing the history has failed. */
  readonly failure: { error: Error | null };
};

type Options = SimulatedEnvs & {
  readonly context: RunContext;
  readonly control: Control;
  /** Absent: no system file describes the nodes. */
  readonly runOrder?: RunScript;
  readonly runCheck?: RunCheck | undefined;
  readonly env: ClientEnv;
  /** Simulator only: the environment of each client. Default: `env`. */
  readonly openClientEnv?: (process: number) => ClientEnv;
  /** The environment for the nemesis's requests to nodes. Default: the clients' environment. */
  readonly nemesisEnv?: ClientEnv;
  readonly journal: Journal;
};

/** Creates the clients and the nemesis. The caller starts the clients. The nemesis starts immediately, unless it is held. */
export function createClientsAndNemesis(options: Options): ClientsAndNemesis {
  const { context, control, env, nemesisEnv = env } = options;
  const { workload, system, seed, terms } = context;
  const { topology, recoveryMs } = terms;
  const rng = createRng(seed);
  const failure: ClientsAndNemesis["failure"] = { error: null };
  const [isSimulated, isPolled] = [!terms.isRealCluster, system.leaderFrom !== "traces"];
  const leadership = new Leadership(control.nodes.length, topology);
  const onFailure = (error: Error): void => {
    failure.error = error;
    interpreter.stop();
  };
  // The roster tracks the members of a cluster whose nodes can join and leave.
  const roster = control.members && new Roster(control.nodes, topology);
  const { status } = requestsOf(system, options.eventsEnv ?? env);
  const { entry = control.nodes } = topology;
  const custom = createCustomCalls(context, options, entry, (line) => recorder.record(line));
  const { generator = custom.generator } = context;
  const { observers, ...followers } = followHistory({ ...context, generator }, custom, control);
  const events = new EventSource({
    triggers: triggersOf(workload),
    control: roster ? { ...control, nodes: roster.nodes } : control,
    clock: env.clock,
    status: roster?.ofMembers(status) ?? status,
    isSimulated,
    isDivided: () => isPolled && (leadership.isDivided || leadership.writeCount === 0),
    rng: rng.fork("events"),
    needsQuiet: () => nemesis.needsQuiet(),
    onLog: followers.logTemplates?.add,
    onFailure,
  });
  const replicas = replicasOf(context, env, entry, custom.generator);
  const leaders = isPolled || hasSequence(workload.nemesis) ? leadership : undefined;
  const recorder: Recorder = createRecorder({
    clock: env.clock,
    originNs: 0,
    journal: alsoTo(options.journal, [...observers, replicas, events, leaders]),
    onFailure,
  });
  const { interpreter, suite } = createLoad(system.openSuite?.(env), {
    workload,
    ...placesOf(entry, roster, leadership, options),
    generator,
    clock: env.clock,
    originNs: 0,
    rng: rng.fork("arrivals"),
    openClient: clientOpener(context, options.openClientEnv ?? (() => env), entry, roster),
    record: recorder.record,
  });
  if (workload.groups?.some(followsRole)) events.onLeader(interpreter.setLeader);
  roster?.onServingChange(entry, interpreter.reopenClients);
  const nemesis = new Nemesis({
    // A held nemesis injects nothing until its `start` is called, after the warm-up or the measurement of the rate.
    isHeld: terms.hasWarmUp || terms.fitsRate === true,
    roster,
    events,
    ...faultPlan(context),
    sequence: {
      leadership,
      recoveryMs,
      ...(suite ? { suite } : { outages: followers.outages }),
      // Not in the simulator, where a longer load would change the run of a seed.
      writesMin: isSimulated ? 0 : terms.writesMin,
      // A system that traces its roles elects one leader, and its nodes need no time to rejoin.
      waitsForWriters: isPolled,
      onEpisode: interpreter.enterEpisode,
      onEpisodeEnd: interpreter.leaveEpisode,
      onEnd: interpreter.stop,
    },
    rng: rng.fork("nemesis"),
    control,
    topology,
    // An electorate is a set of nodes with one leader, such as a shard. A seat is the position of that leader.
    electorates: () => roster?.electorates(leadership.seats()) ?? leadership.seats(),
    clock: env.clock,
    ...requestsOf(system, nemesisEnv, options.runOrder),
    simulated: simulatedOf(context, options),
    record: (line) => recordFault(line, recorder, interpreter),
    onProgress: context.onProgress && withTimestamps(env.clock, context.onProgress),
  });
  const watchers = { events, leadership, ...followers, replicas, lookups: custom.lookups };
  return { interpreter, suite, nemesis, recorder, ...watchers, recoveryMs, failure };
}

/** The nodes that clients use, and their present roles. */
function placesOf(
  nodes: Control["nodes"],
  roster: Roster | undefined,
  leadership: Leadership,
  { context, env }: Options,
): Pick<InterpreterOptions, "nodes" | "members"> {
  const roleOf = (node: string): string =>
    `${labelOf(context.terms.topology.roles, node)} ${leadership.leadersAt(env.clock.now()).includes(node)}`;
  const members = () => new Map((roster?.serving(nodes) ?? nodes).map((one) => [one, roleOf(one)]));
  return { nodes, members };
}

function createLoad(command: Suite | undefined, options: InterpreterOptions) {
  const { workload, clock, record } = options;
  const { timeoutMs } = workload;
  const clients = createInterpreter(options);
  const suite = command && new SuiteLoad({ suite: command, clock, record, timeoutMs });
  return { interpreter: suite?.insteadOf(clients, loadLimitMs(workload)) ?? clients, suite };
}

function recordFault(line: FaultLine, recorder: Recorder, interpreter: Interpreter): void {
  recorder.record(nemesisLine(line.f, line.value));
  interpreter.followFault(line);
}

function faultPlan({ workload, system, faults }: RunContext) {
  return {
    spec: workload.nemesis,
    faults,
    durationMs: loadLimitMs(workload),
    operationMs: system.source === null ? undefined : workload.timeoutMs,
    restartMs: system.timeouts?.restartMs,
    survivesDataLoss: system.guarantees.survivesDataLoss,
    hasFailover: system.guarantees.hasFailover,
  };
}

/** Starts each line with the run's time, which is the time in the history and in the report: `[10.9s] kill n1`. */
export function withTimestamps(
  clock: ClientEnv["clock"],
  print: (line: string) => void,
): (line: string) => void {
  return (line) => print(`[${(clock.now() / 1e9).toFixed(1)}s] ${line}`);
}

import { isReadOnly, type Op, Outages } from "porcupine-ts";
import type { Recorded, Requests, Simulated } from "../../../../nemesis/actor/exact-replay.ts";
import { Nemesis } from "../../../../nemesis/actor/nemesis.ts";
import { Roster } from "../../../../nemesis/admin/roster.ts";
import type { Fault } from "../../../../nemesis/fault.ts";
import { hasSequence } from "../../../../nemesis/plan/sequence.ts";
import type { WorldState } from "../../../../nemesis/probes/state-probe.ts";
import { Leadership } from "../../../../nemesis/verdict/leadership.ts";
import { type Effects, followEffects } from "../../../../workloads/clients/application/effects.ts";
import type { Lookups } from "../../../../workloads/clients/application/lookups.ts";
import type { LostSessions } from "../../../../workloads/clients/application/lost-sessions.ts";
import { SuiteLoad } from "../../../../workloads/clients/application/suite-load.ts";
import type { Generator } from "../../../../workloads/clients/generator.ts";
import {
  createInterpreter,
  type Interpreter,
  type InterpreterOptions,
} from "../../../../workloads/clients/interpreter.ts";
import {
  followInterruptedWrites,
  type InterruptedWrites,
} from "../../../../workloads/clients/interrupted-writes.ts";
import { awaitedBy } from "../../../../workloads/clients/read-rounds.ts";
import {
  createRecorder,
  type Journal,
  nemesisLine,
  type Recorder,
} from "../../../../workloads/clients/recorder.ts";
import { withSizedValues } from "../../../../workloads/clients/sized-client.ts";
import type { WorkersOptions } from "../../../../workloads/clients/workers.ts";
import { followsRole } from "../../../../workloads/groups-and-phases.ts";
import { loadLimitMs, type Workload } from "../../../../workloads/workload.ts";
import type { RunCheck } from "../../../interfaces/command-checks.ts";
import type { Control, RunScript } from "../../../interfaces/control.ts";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { BugInfo, Client, Invocation, Subject } from "../../../interfaces/subject.ts";
import type { Suite } from "../../../interfaces/suite.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { triggersOf } from "../../planning/triggers.ts";
import { whyNoLastWrite } from "../../verdict/claims/last-write.ts";
import type { PlanTerms } from "../../verdict/run-terms.ts";
import { LogTemplates } from "../watch/log-templates.ts";
import { openObserved } from "../watch/observe-client.ts";
import { type EventSource, watchEvents } from "../watch/watch-events.ts";
import { BurstMeter } from "./burst-meter.ts";
import { createCustomCalls } from "./custom-calls.ts";

/** The part of a run that clients and nemesis need, on any driver. */
export type RunContext = {
  readonly workload: Workload;
  /** The model that the clients implement. */
  readonly model: string;
  readonly subject: Subject;
  readonly terms: PlanTerms;
  readonly bug: Pick<BugInfo, "openClient"> | null;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly seed: number;
  /** Default: the model's generator. */
  readonly generator?: Generator;
  /** Null if progress is not displayed. */
  readonly onProgress: ((line: string) => void) | null;
};

/** The clients and the nemesis, which share one history recorder. */
export type ClientsAndNemesis = {
  readonly interpreter: Interpreter;
  /** Present if a suite sends the requests. */
  readonly suite?: SuiteLoad | undefined;
  /** Present if an operation of the workload has `eventually`. */
  readonly lookups?:
    | Pick<
        Lookups,
        "poll" | "stop" | "watchNewCalls" | "isUnproven" | "evidence" | "recordUndecided"
      >
    | undefined;
  /** Present if a stand-in has a route to check. */
  readonly effects?: Effects | undefined;
  /** Present if a check lets the replicas lag. */
  readonly replicas?: Replicas | undefined;
  readonly lostSessions?: LostSessions;
  readonly meter: BurstMeter;
  /** Present if the run ends with a last write. */
  readonly interrupted?: InterruptedWrites | undefined;
  /** Present in a search. */
  readonly logTemplates?: LogTemplates | undefined;
  readonly nemesis: Nemesis;
  readonly recorder: Recorder;
  readonly events: EventSource;
  readonly leadership: Leadership;
  /** Stays empty in the simulator, where waiting for an outage to end would change the run of a seed. */
  readonly outages: Outages;
  /** How soon the system must serve requests after all faults are healed. */
  readonly recoveryMs: number;
  /** Holds the error once writing the history has failed. */
  readonly failure: { error: Error | null };
};

const probeTimeoutMs = 500;
/** A shared client program keeps a session for each number, and no process of the load counts this far. */
const replicaReaders = 900_000_000;
/** An admin command may wait for a commit or for a new leader. */
const orderTimeoutMs = 1000;

/** Creates the clients and the nemesis. The caller starts the clients, and the nemesis of an application. Any other starts immediately. */
export function createClientsAndNemesis(options: {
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
  /** Simulator only: the environment for the requests behind triggers, with the state of the world. */
  readonly eventsEnv?: ClientEnv & { readonly state: WorldState };
  /** Simulator only: opens the environment for the requests of one fault. */
  readonly openFaultEnv?: (draws: string | undefined) => ClientEnv & Recorded;
  readonly journal: Journal;
}): ClientsAndNemesis {
  const { context, control, env, nemesisEnv = env } = options;
  const { workload, subject, seed, terms } = context;
  const { topology, recoveryMs } = terms;
  const rng = createRng(seed);
  const failure: ClientsAndNemesis["failure"] = { error: null };
  const [isSimulated, isPolled] = [!terms.isRealCluster, subject.leaderFrom !== "traces"];
  const leadership = new Leadership(control.nodes.length, topology);
  const onFailure = (error: Error): void => {
    failure.error = error;
    interpreter.stop();
  };
  const roster = control.members && new Roster(control.nodes, topology);
  const { status } = requestsOf(subject, options.eventsEnv ?? env);
  const { entry = control.nodes } = topology;
  const custom = createCustomCalls(context, options, entry, (line) => recorder.record(line));
  const { generator = custom.generator } = context;
  const { followed, ...followers } = followHistory({ ...context, generator }, custom, options);
  const events = watchEvents({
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
  const observed = alsoTo(events, replicas ? alsoTo(replicas, followed) : followed);
  const recorder: Recorder = createRecorder({
    clock: env.clock,
    originNs: 0,
    journal: isPolled || hasSequence(workload.nemesis) ? alsoTo(leadership, observed) : observed,
    onFailure,
  });
  const { interpreter, suite } = createLoad(subject.openSuite?.(env), {
    workload,
    nodes: entry,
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
    isHeld: terms.hasWarmUp || terms.fitsRate === true,
    roster,
    events,
    spec: workload.nemesis,
    ...faultLimits(context),
    sequence: {
      ...{ leadership, recoveryMs, ...(suite ? { suite } : { outages: followers.outages }) },
      // Not in the simulator, where a longer load would change the run of a seed.
      writesMin: isSimulated ? 0 : terms.writesMin,
      // A system that traces its roles elects one leader, and its nodes need no time to rejoin.
      waitsForWriters: isPolled,
      onEpisode: interpreter.enterEpisode,
      onEpisodeEnd: interpreter.leaveEpisode,
      onEnd: interpreter.stop,
    },
    rng: rng.fork("nemesis"),
    faults: context.faults,
    control,
    topology,
    electorates: () => roster?.electorates(leadership.seats()) ?? leadership.seats(),
    clock: env.clock,
    ...requestsOf(subject, nemesisEnv, options.runOrder),
    simulated: simulatedOf(context, options),
    record: ({ f, value }) => recorder.record(nemesisLine(f, value)),
    onProgress: context.onProgress && withTimestamps(env.clock, context.onProgress),
  });
  const observers = { events, leadership, ...followers, replicas, lookups: custom.lookups };
  return { interpreter, suite, nemesis, recorder, ...observers, recoveryMs, failure };
}

function createLoad(command: Suite | undefined, options: InterpreterOptions) {
  const { workload, clock, record } = options;
  const { timeoutMs } = workload;
  const clients = createInterpreter(options);
  const suite = command && new SuiteLoad({ suite: command, clock, record, timeoutMs });
  return { interpreter: suite?.insteadOf(clients, loadLimitMs(workload)) ?? clients, suite };
}

/** The observers of the history's lines, and the journal that feeds them. */
function followHistory(
  { workload, subject, terms, generator }: RunContext & { readonly generator: Generator },
  custom: ReturnType<typeof createCustomCalls>,
  { control, journal }: { readonly control: Control; readonly journal: Journal },
) {
  const [outages, meter] = [new Outages(isReadOnly), new BurstMeter()];
  const writesLast = workload.after.lastWrite && whyNoLastWrite({ ...terms, workload }) === null;
  const interrupted = writesLast ? followInterruptedWrites(generator) : undefined;
  const base = interrupted ? alsoTo(interrupted, journal) : journal;
  const effects = followEffects(subject.effectRoutes, control.calls);
  const real = alsoTo(
    meter,
    alsoTo(outages, alsoTo(custom, effects ? alsoTo(effects, base) : base)),
  );
  const logTemplates =
    terms.isRealCluster && workload.nemesis.episodes ? new LogTemplates() : undefined;
  const followed = terms.isRealCluster ? real : base;
  return {
    lostSessions: custom.lostSessions,
    outages,
    meter,
    interrupted,
    effects,
    logTemplates,
    followed,
  };
}

type Replicas = {
  /** One read for each key that the load has used. */
  reads(): Invocation[];
  /** Opens one client for each node. Their operations stay out of the history. */
  open(): Client[];
  /** For each node, whether it may be a standby: other nodes have served reads in this run, and it has not. */
  standbys(): boolean[];
  push(op: Op): void;
};

function replicasOf(
  { workload: { check, timeoutMs }, subject, model }: RunContext,
  env: ClientEnv,
  nodes: Control["nodes"],
  generator: Generator,
): Replicas | undefined {
  if (nodes.length < 2 || awaitedBy(check).length === 0) return undefined;
  const place = { env, nodes, timeoutMs, route: "pinned", seed: "" } as const;
  const readers = new Set<string | undefined>();
  return {
    push: (op) => void (op.type === "ok" && isReadOnly(op) && readers.add(op.node)),
    standbys: () =>
      nodes.map((node) => !readers.has(node) && nodes.some((one) => readers.has(one))),
    reads: () => generator.finalReads().filter((read) => isReadOnly(read) && !read.custom),
    open: () =>
      nodes.map((home, thread) =>
        subject.openClient(model, { ...place, home, thread, process: replicaReaders + thread }),
      ),
  };
}

function faultLimits({ workload, subject }: RunContext) {
  return {
    durationMs: loadLimitMs(workload),
    operationMs: subject.source === null ? undefined : workload.timeoutMs,
    restartMs: subject.timeouts?.restartMs,
    survivesDataLoss: subject.guarantees.survivesDataLoss,
    hasFailover: subject.guarantees.hasFailover,
  };
}

function simulatedOf(
  { subject, seed }: RunContext,
  { openFaultEnv, eventsEnv }: Parameters<typeof createClientsAndNemesis>[0],
): Simulated | undefined {
  if (openFaultEnv === undefined || eventsEnv === undefined) return undefined;
  return {
    seed,
    state: eventsEnv.state,
    direct: { ...requestsOf(subject, eventsEnv), draws: () => "", isQueued: false },
    open: (draws) => {
      const own = openFaultEnv(draws);
      return { ...requestsOf(subject, own), draws: own.draws, isQueued: own.isQueued };
    },
  };
}

function clientOpener(
  { workload, model, subject, bug, seed }: RunContext,
  envOf: (process: number) => ClientEnv,
  nodes: Control["nodes"],
  roster: Roster | undefined,
): WorkersOptions["openClient"] {
  const open = bug?.openClient ?? subject.openClient;
  return (process, thread, timeoutMs, { group: { route }, home }) => {
    const serving = roster?.serving(nodes);
    const place = { env: envOf(process), nodes, serving, process, thread, home, route, timeoutMs };
    const client = openObserved(open, model, { seed: `${seed}/client/${process}`, ...place });
    return withSizedValues(client, workload.operations, model);
  };
}

/** Starts each line with the run's time, which is the time in the history and in the report: `[10.9s] kill n1`. */
export function withTimestamps(
  clock: ClientEnv["clock"],
  print: (line: string) => void,
): (line: string) => void {
  return (line) => print(`[${(clock.now() / 1e9).toFixed(1)}s] ${line}`);
}

function requestsOf(
  subject: RunContext["subject"],
  env: ClientEnv,
  runOrder?: RunScript,
): Requests {
  const { timeoutScale = 1 } = env.clock;
  return {
    status: (node, done, limitMs = 0) =>
      subject.status(env, node, Math.max(limitMs, probeTimeoutMs * timeoutScale), done),
    order: (node, order, done) => {
      if (subject.order !== null)
        subject.order(env, node, order, orderTimeoutMs * timeoutScale, done);
      else done({ kind: "refused", reason: "the system does not support admin commands" });
    },
    runOrder:
      (subject.protocol === undefined && runOrder) ||
      postOrders(env, orderTimeoutMs * timeoutScale),
  };
}

function alsoTo(observer: Pick<Leadership, "push">, journal: Journal): Journal {
  return {
    append: (op) => {
      journal.append(op);
      observer.push(op);
    },
  };
}

/** Built-in subjects receive admin commands as requests. */
function postOrders({ requester }: ClientEnv, timeoutMs: number): RunScript {
  return (node, order, done) => {
    const request = { method: "POST", path: `/orders/${order}` } as const;
    requester.request(node, request, timeoutMs, (outcome) => {
      if (outcome.kind !== "response") done(new Error(`${node} did not respond: ${outcome.error}`));
      else if (outcome.status === 200) done(null);
      else done(new Error(`${node} responded with ${JSON.stringify(outcome.body)}`));
    });
  };
}

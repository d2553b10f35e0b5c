import { isReadOnly, isServed } from "porcupine-ts/internal";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import { Deadline } from "../../../cluster/interfaces/utilities/deadline.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import type { EpisodeLoad } from "../../../nemesis/plan/nemesis-spec.ts";
import type { FaultLine } from "../../../nemesis/verdict/fault-records.ts";
import type { LoadPhase } from "../groups-and-phases.ts";
import type { Workload } from "../workload.ts";
import { type ClosedLoopOptions, type Loop, runClosedLoop } from "./closed-loop.ts";
import { finalTurns } from "./final-turns.ts";
import { type LastWritesPlan, runLastWrites } from "./last-writes.ts";
import { Load, type LoadOptions } from "./load.ts";
import { withOtherNodes } from "./other-nodes.ts";
import { createReadBack, type ReadBackContext } from "./read-back.ts";
import type { Members, Readers } from "./readers.ts";
import { withTwins } from "./repeated-calls.ts";
import type { FinalReadsOutcome, LastWrites } from "./run-lines.ts";
import { type ServeEachPlan, serveEach } from "./serve-each.ts";
import { Watchers } from "./watchers.ts";
import { createWorkers, type Worker, type Workers, type WorkersOptions } from "./workers.ts";

type OperationCounts = {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Open-loop arrivals that were never invoked, because all `clientsMax` threads were busy. */
  readonly droppedArrivals: number;
};

/** Drives the clients. They run the generator's operations, and each invocation and completion is journaled. */
export type Interpreter = {
  /** Runs the load. Calls `onEnd` once, after the duration or `stop`, when no operation is in flight. */
  start(onEnd: () => void): void;
  /** Before `start`: runs the load until `stop`. */
  warmUp(onEnd: () => void): void;
  /** Sets the rate of the next warm-up or load. Undefined restores the workload's own. */
  setRate(perSecond: number | undefined): void;
  /** One call at a time. It may run beside the load, and `stop` does not end it. */
  serveEach(plan: ServeEachPlan): void;
  /** While this is on, no requests pile up behind a slow system. */
  backOff(isOn: boolean): void;
  hasBackedOff(): boolean;
  /** After the load: runs it again until `stop`, and backs off throughout. */
  extend(onEnd: () => void): void;
  /** If the workload has phases, the clients wait for this call, and the load lasts until `stop`. */
  enterPhase(phase: LoadPhase): void;
  /** Takes each line that the nemesis writes. */
  followFault(line: FaultLine): void;
  /** Replaces the keys, and changes the load until the next episode. */
  enterEpisode(load: EpisodeLoad | undefined, leader: NodeName | null): void;
  /** Ends a load under which the clients could not show a full recovery. */
  leaveEpisode(): void;
  /** Moves the groups that follow a role. They start when the first leader is known. */
  setLeader(leader: NodeName): void;
  /** See `Workers.reopen`. */
  reopenClients(): void;
  /** Ends the load or the final reads early. Starts no new operation, and lets those in flight finish. */
  stop(): void;
  /**
   * After the load: runs the same operations until a mutation is acknowledged or `stop` is called. Calls `onWritten` at most
   * once, and `onEnd` once when no operation is in flight.
   */
  runUntilWritten(onWritten: () => void, onEnd: () => void): void;
  /**
   * After the load: whether the system still serves the workload's writes, or its reads if it has no writes. A
   * response from the last second counts if it came after `sinceNs`. Otherwise the clients keep trying for `withinMs`.
   */
  runUntilServed(
    limits: { readonly sinceNs: number; readonly withinMs: number },
    onEnd: (isServed: boolean) => void,
  ): void;
  /**
   * After the load: reads every key, or dequeues until it is empty. Gives up after `withinMs` without a success. If a check lets
   * the system catch up, rounds of reads through every node follow, for up to `withinMs`.
   */
  runFinalReads(
    withinMs: number,
    onEnd: (outcome: FinalReadsOutcome) => void,
    context?: ReadBackContext,
  ): void;
  readonly awaitMembers: Readers["untilAsBefore"];
  /** After everything that is checked. These writes are neither journaled nor counted, so that no check sees them. */
  runLastWrites(plan: LastWritesPlan): Routine<LastWrites>;
  /** When the system last served a write, or a read if the workload has no writes. */
  servedNs(): number;
  counts(): OperationCounts;
  /** Closes all clients. Must be the last call. */
  close(): void;
};

export type InterpreterOptions = Omit<WorkersOptions, "timeoutMs"> & {
  readonly workload: LoadOptions["workload"] & Partial<Pick<Workload, "check">>;
  readonly nodes?: readonly NodeName[];
  readonly members?: Members;
  readonly rng: Rng;
};

/** A response this recent shows that the system still serves requests. */
const recentNs = 1e9;
/** A healthy cluster may respond more slowly than a workload with a short timeout allows. */
const patienceMs = 500;

export function createInterpreter(options: InterpreterOptions): Interpreter {
  const { workload, generator, clock, rng, nodes = [] } = options;
  const { timeoutMs } = workload;
  const { observe, servedNs } = followService(options);
  const { record, start: readBack } = createReadBack(workload.check ?? [], nodes, options.record);
  const observed = { ...generator, observe };
  /** Set once the operations are no longer journaled. */
  let finalCounts: ReturnType<Workers["counts"]> | undefined;
  const journal: typeof record = (line) => {
    watchers?.record(line);
    if (finalCounts === undefined) record(line);
  };
  const single = createWorkers({ ...options, generator: observed, timeoutMs, record: journal });
  const workers = withTwins(withOtherNodes(single, { ...options, observe }), rng.fork("twins"));
  const load = new Load({ ...options, nodes, workers });
  const { feed } = generator;
  const watchers = feed && new Watchers({ workers, feed, clock, nodes, rng: rng.fork("watchers") });
  const [{ threads }, pinned] = [load, new Map<NodeName, Worker>()];
  let running: Loop = load;

  /** Each thread runs the operations that are chosen for it, until none is left. */
  function loop(
    onEnd: () => void,
    draw: ClosedLoopOptions["draw"],
    onAnswer: ClosedLoopOptions["onAnswer"] = () => undefined,
  ): void {
    running = runClosedLoop({ workers, threads, clock, draw, onAnswer, onEnd });
  }

  /** Runs the workload's operations again after the load, until `isEnough` accepts a completion. */
  function resume(
    isEnough: (...completed: Parameters<ClosedLoopOptions["onAnswer"]>) => boolean,
    onEnd: () => void,
  ): void {
    let isDone = false;
    workers.waitAtLeast(patienceMs);
    generator.replaceBlocked();
    const draw = (worker: Worker) => (isDone ? undefined : load.drawAny(worker));
    loop(onEnd, draw, (invocation, completion) => {
      if (isDone) return;
      // The operation may have acquired a lock that will never be released.
      if (completion.type === "info") generator.replaceBlocked();
      isDone = isEnough(invocation, completion);
    });
  }

  return {
    ...controlsOf(load, watchers),
    serveEach: (plan) => serveEach({ ...workload, workers, pinned, generator, clock, nodes }, plan),
    extend: (onEnd) => {
      running = load;
      load.extend(beside(watchers, onEnd));
    },
    reopenClients: () => {
      workers.reopen();
      load.readers.followMembers();
    },
    stop: () => running.stop(),
    runUntilWritten: (onWritten, onEnd) =>
      resume((invocation, { type }) => {
        const isWritten = type === "ok" && !isReadOnly(invocation);
        if (isWritten) onWritten();
        return isWritten;
      }, onEnd),
    runUntilServed: ({ sinceNs, withinMs }, onEnd) => {
      const fromNs = Math.max(sinceNs, clock.now() - recentNs);
      const wasServed = (): boolean => servedNs() >= fromNs;
      if (wasServed()) return onEnd(true);
      const deadline = new Deadline(clock, withinMs).whenDue(() => running.stop());
      resume(wasServed, () => {
        deadline.cancel();
        onEnd(wasServed());
      });
    },
    runFinalReads: (withinMs, onEnd, context) => {
      const plan = { ...context, reads: generator.finalReads(), timeoutMs, withinMs };
      const read = generator.finalTurn ? finalTurns(generator.finalTurn, rng) : readBack;
      const start = (then: typeof onEnd) =>
        read({ ...plan, workers, threads, clock, onEnd: then }, generator.finalScripts());
      running = watchers?.catchUpAfter(start, plan, onEnd) ?? start(onEnd);
    },
    runLastWrites: (plan) => {
      finalCounts = workers.counts();
      workers.waitAtLeast(patienceMs);
      return runLastWrites({ ...workload, workers: single, threads, generator, clock }, plan);
    },
    servedNs,
    counts: () => ({ ...(finalCounts ?? workers.counts()), droppedArrivals: load.droppedArrivals }),
    close: workers.close,
  };
}

/** Starts the watchers, and returns the end of the load that they accompany. */
function beside(watchers: Watchers | undefined, onEnd: () => void): () => void {
  watchers?.start(onEnd);
  return watchers?.stop ?? onEnd;
}

/** The methods that only the load implements. */
function controlsOf(load: Load, watchers: Watchers | undefined) {
  return {
    start: (onEnd) => load.start(beside(watchers, onEnd)),
    // The quick polls of the watchers would hide slow writes from the measurement of the rate.
    warmUp: (onEnd) => load.warmUp(onEnd),
    setRate: (perSecond) => load.setRate(perSecond),
    backOff: (isOn) => load.backOff(isOn),
    hasBackedOff: () => load.hasBackedOff,
    enterPhase: (phase) => load.enter(phase),
    followFault: (line) => load.followFault(line),
    enterEpisode: (name, leader) => load.enterEpisode(name, leader),
    leaveEpisode: () => load.leaveEpisode(),
    setLeader: (leader) => load.setLeader(leader),
    awaitMembers: (...plan) => load.readers.untilAsBefore(...plan),
  } satisfies Partial<Interpreter>;
}

/** Passes each outcome to the generator, and notes when a write was last served, or a read while there are no writes. */
function followService({ generator, clock }: InterpreterOptions) {
  let hasWrites = false;
  let servedNs = Number.NEGATIVE_INFINITY;
  const observe: typeof generator.observe = (caller, invocation, completion) => {
    const isWrite = !isReadOnly(invocation);
    hasWrites ||= isWrite;
    const isOwn = completion.command || completion.isUnsent;
    if (isWrite === hasWrites && isServed(completion) && !isOwn) servedNs = clock.now();
    generator.observe(caller, invocation, completion);
  };
  return { observe, servedNs: () => servedNs };
}

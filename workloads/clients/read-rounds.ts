import {
  checkers,
  type EndOfRounds,
  isReadOnly,
  isServed,
  type Op,
  type Round,
} from "porcupine-ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Invocation } from "../../cluster/interfaces/subject.ts";
import type { CheckSpec } from "../workload.ts";
import type { Loop } from "./closed-loop.ts";
import { type FinalReadsOptions, runFinalReads } from "./final-reads.ts";
import { type JournalLine, nemesisLine } from "./recorder.ts";
import type { Worker } from "./workers.ts";

/** A check that lets a system catch up: whether a key's history may look better after another round of reads. */
export type Awaited = (ops: readonly Op[]) => boolean;

/** A key that is too hard to check at once is read again, and left to the check after the run. */
const budget = { stepsMax: 1_000_000, configurationsMax: 100_000, shouldStop: () => false };
const readersPerNodeMax = 4;
const firstPauseMs = 100;
const pauseMsMax = 2000;
/** Checking more lines without yielding would look like a stall of the machine. */
const linesPerTurn = 5000;

export function awaitedBy(checks: readonly CheckSpec[]): Awaited[] {
  return checks.flatMap(({ checker: name, options }) => {
    const checker = checkers[name];
    const mayImprove = checker?.awaits?.(options);
    if (checker === undefined || mayImprove === undefined) return [];
    return (ops) => {
      try {
        return mayImprove(checker.check(ops, options, budget));
      } catch {
        // The check after the run reports the same error.
        return false;
      }
    };
  });
}

export type ReadRoundsOptions = Omit<FinalReadsOptions, "onEnd"> & {
  readonly awaited: readonly Awaited[];
  /** The clients' lines of each key, which grow as the rounds add theirs. */
  readonly linesOf: (key: string | undefined) => readonly JournalLine[];
  readonly nodes: readonly NodeName[];
  readonly heal: Omit<EndOfRounds, "withinMs">;
  readonly record: (line: JournalLine) => void;
  readonly onEnd: () => void;
};

/** A key whose replicas have not caught up yet. */
type Pending = {
  readonly read: Invocation;
  /** The first round that starts after this time is the key's last. */
  dueNs: number;
  /** How many lines the key had before the current round. */
  from: number;
  /** The results of its reads in all rounds. */
  readonly states: Set<string>;
  /** How many writes with an unknown outcome may still take effect. */
  lateWrites: number;
};

/**
 * Reads every key through every node, in rounds. A key is read again until every node has served it and the checks are
 * satisfied, or until `withinMs` has passed.
 */
export class ReadRounds implements Loop {
  readonly #options: ReadRoundsOptions;
  /** The threads of each node. */
  readonly #readers: readonly (readonly Worker[])[];
  #running: Loop[] = [];
  #pauseMs = firstPauseMs;
  #isStopped = false;

  constructor(options: ReadRoundsOptions) {
    const { workers, threads, nodes, reads, clock, withinMs, linesOf } = options;
    this.#options = options;
    const clients = Math.min(readersPerNodeMax, Math.ceil(threads.length / nodes.length));
    const group = {
      name: "",
      clients,
      clientsMax: clients,
      route: "pinned",
      operations: [],
    } as const;
    this.#readers = nodes.map((home) =>
      Array.from({ length: clients }, () => workers.add({ group, home })),
    );
    const dueNs = clock.now() + withinMs * 1e6;
    const pending = reads.map((read) => {
      const unknown = linesOf(read.key).filter(({ type, f }) => type === "info" && f !== read.f);
      return { read, dueNs, from: 0, states: new Set<string>(), lateWrites: unknown.length };
    });
    this.#read(pending);
  }

  stop(): void {
    this.#isStopped = true;
    for (const loop of this.#running) loop.stop();
  }

  #read(pending: readonly Pending[]): void {
    const { workers, clock, timeoutMs, nodes, linesOf, record, onProgress, onEnd } = this.#options;
    if (this.#isStopped) {
      onEnd();
      return;
    }
    const startNs = clock.now();
    const readers: Record<number, string> = {};
    const perform: typeof workers.perform = (worker, ...rest) => {
      readers[worker.process] = worker.team.home ?? "";
      workers.perform(worker, ...rest);
    };
    for (const key of pending) key.from = linesOf(key.read.key).length;
    let active = nodes.length;
    this.#running = this.#readers.map((threads) =>
      runFinalReads({
        ...{ workers: { ...workers, perform }, threads, clock, timeoutMs },
        reads: pending.map(({ read }) => read),
        // A node that is down must not hold up the round. The next round tries it again.
        withinMs: timeoutMs,
        onProgress:
          onProgress && ((line) => onProgress(`${line} through ${threads[0]?.team.home}`)),
        onEnd: () => {
          if (--active > 0) return;
          record(nemesisLine("round", { readers } satisfies Round));
          this.#sortOut([...pending].reverse(), [], { readers, startNs });
        },
      }),
    );
  }

  /** Moves the keys that need another round from `unsorted` to `pending`, and then starts that round. */
  #sortOut(unsorted: Pending[], pending: Pending[], round: Round & { startNs: number }): void {
    const { clock, withinMs, heal, record, onProgress, onEnd } = this.#options;
    for (let lines = 0; lines < linesPerTurn && unsorted.length > 0; ) {
      const key = unsorted.pop() as Pending;
      lines += key.from + 1;
      if (this.#isBehind(key, round) && round.startNs < this.#dueNs(key)) pending.push(key);
    }
    if (this.#isStopped) onEnd();
    else if (unsorted.length > 0) clock.setTimer(0, () => this.#sortOut(unsorted, pending, round));
    else if (pending.length > 0) {
      if (this.#pauseMs === firstPauseMs) {
        onProgress?.(`waiting up to ${withinMs / 1000} s for every node to catch up`);
      }
      clock.setTimer(this.#pauseMs, () => this.#read(pending));
      this.#pauseMs = Math.min(1.5 * this.#pauseMs, pauseMsMax);
    } else {
      record(nemesisLine("last-round", { ...heal, withinMs } satisfies EndOfRounds));
      onEnd();
    }
  }

  #isBehind({ read, from }: Pending, { readers }: Round): boolean {
    const { linesOf, nodes, awaited } = this.#options;
    const lines = linesOf(read.key) as readonly Op[];
    const served = lines.slice(from).filter(isServed);
    // A queue that has delivered everything needs no response from the other nodes.
    const answered = new Set(served.map(({ process }) => readers[Number(process)]));
    if (isReadOnly(read) && answered.size < nodes.length) return true;
    const earlier = nemesisLine("round", { readers: {} });
    const history = [
      ...lines.slice(0, from),
      earlier,
      ...lines.slice(from),
      nemesisLine("round", { readers }),
    ];
    const ops = history.map(
      (line, index) => ({ ...line, index, time: Math.max(0, line.time) }) as Op,
    );
    return awaited.some((mayImprove) => mayImprove(ops));
  }

  /** A new state may come from a write with an unknown outcome, which gets the whole limit from when a read first shows it. */
  #dueNs(key: Pending): number {
    const { linesOf, clock, withinMs } = this.#options;
    if (key.lateWrites === 0) return key.dueNs;
    const before = key.states.size;
    for (const { type, value } of linesOf(key.read.key).slice(key.from)) {
      // A set may list its elements in a different order each time.
      const state = Array.isArray(value) ? value.toSorted() : value;
      if (type !== "invoke") key.states.add(JSON.stringify(state));
    }
    if (before > 0 && key.states.size > before) {
      key.lateWrites -= 1;
      key.dueNs = clock.now() + withinMs * 1e6;
    }
    return key.dueNs;
  }
}

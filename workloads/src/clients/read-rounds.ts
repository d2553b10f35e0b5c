import { checkers, type Op } from "porcupine-ts";
import { type EndOfRounds, isReadOnly, isServed, type Round } from "porcupine-ts/internal";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import { backlogLimits, behindExcuse } from "../../../cluster/interfaces/timeouts.ts";
import { Deadline } from "../../../cluster/interfaces/utilities/deadline.ts";
import type { CheckSpec } from "../workload.ts";
import type { Loop } from "./closed-loop.ts";
import { addReaders, type FinalReadsOptions, runFinalReads } from "./final-reads.ts";
import { type JournalLine, nemesisLine } from "./recorder.ts";
import { ReplicaProgress, stateOf } from "./replica-progress.ts";
import type { Worker } from "./workers.ts";

/** A check that lets a system catch up: whether a key's history may look better after another round of reads. */
export type Awaited = (ops: readonly Op[]) => boolean;

/** A key that is too hard to check at once is read again, and left to the check after the run. */
const budget = { stepsMax: 1_000_000, configurationsMax: 100_000, shouldStop: () => false };
/** If nodes forward reads to a random replica, one round may agree by luck. A key that has lagged must pass this many in a row. */
const confirmationsAfterLag = 8;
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
  /** Whether a node is permanently down. A damaged one may stop when it first reads its files. */
  readonly isRetired?: ((node: NodeName) => boolean) | undefined;
  readonly heal: Omit<EndOfRounds, "withinMs">;
  /** Whether the rounds continue beyond `withinMs` while replicas make progress. */
  readonly followsProgress?: boolean | undefined;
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
  /** How many more new results may extend its time. */
  extensions: number;
  /** How many more rounds must find it caught up. */
  confirmations: number;
};

/** What a key needs after a round: nothing, another round at once, or another round after a pause. */
type Need = "nothing" | "reads" | "time";

/**
 * Reads every key through every node, in rounds. A key is read again until every node has served it and the checks are
 * satisfied, or until `withinMs` has passed.
 */
export class ReadRounds implements Loop {
  readonly #options: ReadRoundsOptions;
  /** The threads of each node. */
  readonly #readers: readonly (readonly Worker[])[];
  readonly #progress: ReplicaProgress;
  #running: Loop[] = [];
  #pauseMs = firstPauseMs;
  #timeoutMs: number;
  #isStopped = false;

  constructor(options: ReadRoundsOptions) {
    const { nodes, reads, clock, withinMs, linesOf } = options;
    this.#options = options;
    this.#timeoutMs = options.timeoutMs;
    this.#progress = new ReplicaProgress(clock.now(), withinMs);
    this.#readers = addReaders(options, nodes);
    const dueNs = clock.now() + withinMs * 1e6;
    const pending = reads.map((read) => {
      const writes = linesOf(read.key).filter(({ type, f }) => type !== "invoke" && f !== read.f);
      const late = isReadOnly(read) ? writes.filter(({ type }) => type === "info") : writes;
      return {
        read,
        dueNs,
        from: 0,
        states: new Set<string>(),
        extensions: late.length,
        confirmations: 1,
      };
    });
    this.#read(pending);
  }

  stop(): void {
    this.#isStopped = true;
    for (const loop of this.#running) loop.stop();
  }

  /** Runs one round. The keys in `resting` sit it out. */
  #read(pending: readonly Pending[], resting = new Map<Pending, Need>()): void {
    const { workers, clock, withinMs, nodes, linesOf, record, onProgress, onEnd } = this.#options;
    if (this.#isStopped) {
      onEnd();
      return;
    }
    const startNs = clock.now();
    const timeoutMs = this.#timeoutMs;
    const { info } = workers.counts();
    workers.waitAtLeast(timeoutMs);
    const readers: Record<number, string> = {};
    const perform: typeof workers.perform = (worker, read, onDone) => {
      const node = worker.team.home ?? "";
      readers[worker.process] = node;
      workers.perform(worker, read, (_worker, _read, completion) => {
        if (this.#options.followsProgress) this.#progress.add(node, read, completion, clock.now());
        onDone(worker, read, completion);
      });
    };
    for (const key of pending) key.from = linesOf(key.read.key).length;
    let active = nodes.length;
    this.#running = this.#readers.map((threads) =>
      runFinalReads({
        workers: { ...workers, perform },
        threads,
        clock,
        timeoutMs,
        reads: pending.map(({ read }) => read),
        // A node that is down must not hold up the round. The next round tries it again.
        withinMs: timeoutMs,
        onProgress:
          onProgress && ((line) => onProgress(`${line} through ${threads[0]?.team.home}`)),
        onEnd: () => {
          if (--active > 0) return;
          // A replica that is only slower than the load's timeout must still be compared.
          if (workers.counts().info > info && timeoutMs <= withinMs / 8) this.#timeoutMs *= 2;
          record(nemesisLine("round", { readers }));
          this.#sortOut([...pending].reverse(), resting, { readers, startNs });
        },
      }),
    );
  }

  /** Moves the keys that need another round from `unsorted` to `pending`, and then starts that round. */
  #sortOut(
    unsorted: Pending[],
    pending: Map<Pending, Need>,
    round: Round & { startNs: number },
  ): void {
    const { clock, withinMs, heal, record, onProgress, onEnd } = this.#options;
    for (let lines = 0; lines < linesPerTurn && unsorted.length > 0;) {
      const key = unsorted.pop() as Pending;
      lines += key.from + 1;
      const need = this.#needOf(key, round);
      const fromNs = Math.max(key.dueNs, this.#progress.untilNs) - withinMs * 1e6;
      const allowedMs = new Deadline(clock, withinMs, fromNs).allowedMs();
      const hasTime = round.startNs < fromNs + allowedMs * 1e6;
      if (need === "reads" || (need === "time" && hasTime)) pending.set(key, need);
    }
    if (this.#isStopped) onEnd();
    else if (unsorted.length > 0) clock.setTimer(0, () => this.#sortOut(unsorted, pending, round));
    else if (pending.size === 0) {
      const behind = this.#progress.isBehindAt(round.startNs) && {
        excuse: behindExcuse(backlogLimits.periods * withinMs),
        isBehind: true as const,
      };
      record(nemesisLine("last-round", { ...heal, withinMs, ...behind }));
      onEnd();
    } else if ([...pending.values()].includes("reads")) {
      const urgent = [...pending.keys()].filter((key) => pending.get(key) === "reads");
      for (const key of urgent) pending.delete(key);
      this.#read(urgent, pending);
    } else {
      if (this.#pauseMs === firstPauseMs) {
        const longer = this.#options.followsProgress ? ", and longer while they make progress" : "";
        onProgress?.(`waiting up to ${withinMs / 1000} s for the nodes to catch up${longer}`);
      }
      clock.setTimer(this.#pauseMs, () => this.#read([...pending.keys()]));
      this.#pauseMs = Math.min(1.5 * this.#pauseMs, pauseMsMax);
    }
  }

  #needOf(key: Pending, { readers }: Round): Need {
    const { linesOf, nodes, awaited, isRetired } = this.#options;
    const lines = linesOf(key.read.key) as readonly Op[];
    const [before, during] = [lines.slice(0, key.from), lines.slice(key.from)];
    const served = during.filter(isServed);
    const isQueue = !isReadOnly(key.read);
    // A queue may report `empty` in the middle of its backlog.
    if (this.#extend(key, served) && isQueue) return "reads";
    // A queue that has delivered everything needs no response from the other nodes.
    const answered = new Set(served.map(({ process }) => readers[Number(process)]));
    if (!isQueue && nodes.some((node) => !answered.has(node) && !isRetired?.(node))) return "time";
    const history = [
      ...before,
      nemesisLine("round", {}),
      ...during,
      nemesisLine("round", { readers }),
    ];
    const ops = history.map(
      (line, index) => ({ ...line, index, time: Math.max(0, line.time) }) as Op,
    );
    if (!awaited.some((mayImprove) => mayImprove(ops)))
      return --key.confirmations > 0 ? "reads" : "nothing";
    if (!isQueue) key.confirmations = confirmationsAfterLag;
    return "time";
  }

  /**
   * Gives a key the whole limit again if it returned something new, and says whether it did. That is either a queue's next message,
   * or may come from a write with an unknown outcome, whose time starts when a read first shows it.
   */
  #extend(key: Pending, served: readonly Op[]): boolean {
    const { clock, withinMs } = this.#options;
    if (key.extensions === 0) return false;
    const before = key.states.size;
    for (const { value } of served) key.states.add(stateOf(value));
    if (before === 0 || key.states.size === before) return false;
    key.extensions -= 1;
    key.dueNs = clock.now() + withinMs * 1e6;
    return true;
  }
}

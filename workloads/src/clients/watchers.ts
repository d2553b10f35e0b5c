import type { Clock, NodeName, Timer } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { catchUp } from "./catch-up.ts";
import type { Loop } from "./closed-loop.ts";
import type { Generator } from "./generator.ts";
import { KeyValues } from "./key-values.ts";
import type { ReadBackContext } from "./read-back.ts";
import type { JournalLine } from "./recorder.ts";
import type { FinalReadsOutcome } from "./run-lines.ts";
import { type Outcome, type Perform, Watcher } from "./watcher.ts";
import { pinnedGroup, type Team, type Workers } from "./workers.ts";

type Options = {
  readonly workers: Workers;
  readonly feed: NonNullable<Generator["feed"]>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly nodes: readonly NodeName[];
};

type OnRead = (outcome: FinalReadsOutcome) => void;

const [pollMs, retryMs] = [50, 250];
/** The pause of the slow watcher, which outlasts some compactions and some faults. */
const napMs = { least: 1000, most: 6000 };
/** Compactions wait no longer for a watcher, because its node may never return. */
const keptMsMax = 20_000;

/**
 * Extra clients that keep their watches for the whole run. A regular client loses its watch at its first unknown outcome.
 *
 * Each node has a watcher that stays with it, and resumes when it is back. The last watcher is slow, and resumes at the next node.
 */
export class Watchers {
  readonly #options: Options;
  readonly #all: readonly Watcher[];
  readonly #timers = new Set<Timer>();
  /** The watchers that have lost their watch, and have not received an event since. */
  readonly #cutOff = new Map<
    Watcher,
    { readonly untilNs: number; readonly keepsHistory: boolean }
  >();
  readonly #values = new KeyValues();
  #busyCount = 0;
  #onIdle: (() => void) | undefined;
  #isRunning = false;

  constructor(options: Options) {
    const { workers, nodes } = options;
    const group = pinnedGroup();
    this.#options = options;
    this.#all = [...nodes, nodes.at(-1)].map((home) => {
      const team: Team = { group, home, keepsTimeout: true };
      const own = { worker: workers.add(team), reader: workers.add(team) };
      return new Watcher(own, this.#perform, this.#values);
    });
  }

  /** Takes every line of the clients. */
  record(line: JournalLine): void {
    this.#values.record(line, (key, earlierCalls) => {
      for (const watcher of this.#all) watcher.expect(key, earlierCalls);
    });
  }

  /** Watches until `stop`. Then calls `onEnd` when no operation is in flight. */
  start(onEnd: () => void): void {
    this.#isRunning = true;
    this.#onIdle = onEnd;
    for (const watcher of this.#all) this.#after(0, () => this.#follow(watcher));
  }

  /** The watches stay open. */
  readonly stop = (): void => {
    this.#isRunning = false;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    this.#endIfIdle();
  };

  /** Starts the final reads, and afterwards lets the watches catch up with them. */
  catchUpAfter(read: (onEnd: OnRead) => Loop, plan: ReadBackContext, onEnd: OnRead): Loop {
    const { clock, feed } = this.#options;
    let isStopped = false;
    const reading = read((outcome) => {
      const watchers = this.#all.filter(({ worker }) => !plan.isRetired?.(worker.team.home ?? ""));
      if (isStopped || outcome.failed > 0 || watchers.length === 0) return onEnd(outcome);
      let undrained = 0;
      this.#isRunning = true;
      this.#onIdle = () => onEnd({ ...outcome, ...(undrained > 0 && { undrained }) });
      const end = (failedCount: number): void => {
        undrained = failedCount;
        this.stop();
      };
      const [guarantees, values] = [feed.guarantees ?? {}, this.#values];
      catchUp({ watchers, clock, guarantees, values, after: this.#after, onEnd: end });
    });
    const stop = (): void => {
      isStopped = true;
      reading.stop();
      this.stop();
    };
    return { stop };
  }

  #follow(watcher: Watcher): void {
    const { rng, nodes } = this.#options;
    const { team } = watcher.worker;
    const isSlow = watcher === this.#all.at(-1);
    watcher.step(false, (outcome) => {
      this.#steerCompaction(watcher, outcome);
      let pauseMs = outcome === "closed" ? retryMs : pollMs;
      if (isSlow && outcome === "events" && rng.chance(1, 5))
        pauseMs = rng.int(napMs.least, napMs.most);
      if (isSlow && outcome === "closed")
        team.home = nodes[(nodes.indexOf(team.home ?? "") + 1) % nodes.length];
      this.#after(pauseMs, () => this.#follow(watcher));
    });
  }

  /** Compactions would otherwise overtake every watcher that a fault cuts off, and excuse every watch that hangs. */
  #steerCompaction(watcher: Watcher, outcome: Outcome): void {
    const { feed, rng, clock } = this.#options;
    const waiting = () => [...this.#cutOff.values()].filter(({ untilNs }) => untilNs > clock.now());
    if (outcome === "events") this.#cutOff.delete(watcher);
    else if (outcome === "gone" || (outcome === "closed" && !this.#cutOff.has(watcher))) {
      const keepsHistory = outcome === "gone" || (waiting()[0]?.keepsHistory ?? rng.chance(1, 2));
      this.#cutOff.set(watcher, { untilNs: clock.now() + keptMsMax * 1e6, keepsHistory });
    }
    feed.keepHistory?.(waiting().some(({ keepsHistory }) => keepsHistory));
  }

  readonly #perform: Perform = (worker, call, then) => {
    this.#busyCount++;
    this.#options.workers.perform(worker, call, (_worker, _call, end) => {
      this.#busyCount--;
      then(end);
      this.#endIfIdle();
    });
  };

  readonly #after = (ms: number, action: () => void): void => {
    if (!this.#isRunning) return;
    const timer = this.#options.clock.setTimer(ms, () => {
      this.#timers.delete(timer);
      action();
    });
    this.#timers.add(timer);
  };

  #endIfIdle(): void {
    const onIdle = this.#onIdle;
    if (this.#isRunning || this.#busyCount > 0 || onIdle === undefined) return;
    this.#onIdle = undefined;
    onIdle();
  }
}

import type { Clock } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { GroupLoad } from "../groups-and-phases.ts";
import { type Loop, runClosedLoop } from "./closed-loop.ts";
import type { Generator } from "./generator.ts";
import { runOpenLoop } from "./open-loop.ts";
import type { Team, Worker, Workers } from "./workers.ts";

export type GroupRunnerOptions = {
  readonly team: Team;
  readonly workers: Workers;
  readonly generator: Generator;
  readonly clock: Clock;
  /** The random source for the jitter of arrivals. */
  readonly rng: Rng;
  readonly onDropped: () => void;
  /** Called whenever the group has no operation in flight and none to start. */
  readonly onIdle: () => void;
};

/** A load with its start on the clock. It ends after `durationMs`, or earlier when it is replaced. */
export type TimedLoad = GroupLoad & { readonly startNs: number; readonly durationMs: number };

/** Runs the load of one group of clients, and switches to the load of the next phase. */
export class GroupRunner {
  readonly #options: GroupRunnerOptions;
  readonly threads: readonly Worker[];
  /** The threads that open loops have added. */
  readonly #extra: Worker[] = [];
  #wanted: TimedLoad | null = null;
  #running: TimedLoad | null = null;
  #loop: Loop | null = null;

  constructor(options: GroupRunnerOptions) {
    const { team, workers } = options;
    this.#options = options;
    this.threads = Array.from({ length: team.group.clients }, () => workers.add(team));
  }

  get isIdle(): boolean {
    return this.#running === null;
  }

  /** Replaces the load. Null: the group starts no more operations. */
  run(load: TimedLoad | null): void {
    const previous = this.#wanted;
    const isClosed = (one: TimedLoad | null): boolean => one !== null && one.rate === undefined;
    this.#wanted = load;
    if (this.#running === null) this.#begin();
    // The threads of a closed loop continue, so that one slow operation does not hold up the others.
    else if (this.#running === previous && isClosed(previous) && isClosed(load))
      this.#running = load;
    else this.#loop?.stop();
  }

  #begin(): void {
    const { team, workers, generator, clock, rng, onDropped } = this.#options;
    const { threads } = this;
    const load = this.#wanted;
    this.#running = load;
    if (load === null) return;
    const { rate, operations, startNs, durationMs } = load;
    const common = { workers, threads, clock, onEnd: this.#onEnd };
    if (rate === undefined) {
      this.#loop = runClosedLoop({ ...common, draw: this.#draw, onAnswer: () => undefined });
      return;
    }
    const canAdd = (): boolean => threads.length + this.#extra.length < team.group.clientsMax;
    this.#loop = runOpenLoop({
      ...common,
      ...{ rate, startNs, durationMs, rng, onDropped },
      extra: this.#extra,
      addThread: () => (canAdd() ? workers.add(team) : null),
      draw: (worker) => generator.next(worker, operations),
    });
  }

  readonly #draw = (worker: Worker): ReturnType<Generator["next"]> | undefined => {
    const { operations, startNs, durationMs } = this.#running as TimedLoad;
    const { clock, generator } = this.#options;
    const isOver = clock.now() >= startNs + durationMs * 1e6;
    return isOver ? undefined : generator.next(worker, operations);
  };

  readonly #onEnd = (): void => {
    if (this.#wanted === this.#running) this.#wanted = null;
    this.#begin();
    if (this.isIdle) this.#options.onIdle();
  };
}

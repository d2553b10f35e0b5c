import type { Clock, NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Contention, GroupLoad } from "../groups-and-phases.ts";
import { type JoinableLoop, runClosedLoop } from "./closed-loop.ts";
import { Collisions } from "./collisions.ts";
import type { Generator } from "./generator.ts";
import { permilleOf } from "./key-chooser.ts";
import { runOpenLoop } from "./open-loop.ts";
import type { Team, Worker, Workers } from "./workers.ts";

export type GroupRunnerOptions = {
  readonly team: Team;
  readonly workers: Workers;
  readonly generator: Generator;
  readonly nodes: readonly NodeName[];
  readonly clock: Clock;
  /** The random source for the jitter of arrivals. */
  readonly rng: Rng;
  readonly onDropped: () => void;
  /** Called whenever the group has no operation in flight and none to start. */
  readonly onIdle: () => void;
};

/** A load with its start on the clock. It ends after `durationMs`, or earlier when it is replaced. */
export type TimedLoad = GroupLoad &
  Contention & {
    readonly startNs: number;
    readonly durationMs: number;
    readonly backsOff: () => boolean;
    /** Gives each thread its own part of `operations`. */
    readonly operationsOf?: (worker: Worker) => GroupLoad["operations"];
  };

/**
 * Runs the load of one group of clients. The load of the next phase starts at once, and takes over each thread when its
 * operation has ended, so that a slow operation does not hold up the others.
 */
export class GroupRunner {
  readonly #options: GroupRunnerOptions;
  /** The regular threads, which have consecutive numbers. Open loops may add more. */
  readonly threads: readonly Worker[];
  /** The threads that no loop uses. */
  readonly #free: Set<Worker>;
  readonly #collisionRng: Rng;
  #threadCount: number;
  #load: TimedLoad | null = null;
  #loop: JoinableLoop | null = null;

  constructor(options: GroupRunnerOptions) {
    const { team, workers } = options;
    this.#options = options;
    this.#collisionRng = options.rng.fork("collisions");
    this.threads = Array.from({ length: team.group.clients }, () => workers.add(team));
    this.#free = new Set(this.threads);
    this.#threadCount = this.threads.length;
  }

  get isIdle(): boolean {
    return this.#load === null && this.#free.size === this.#threadCount;
  }

  /** Replaces the load. Null: the group starts no more operations. */
  run(load: TimedLoad | null): void {
    const previous = this.#loop;
    this.#load = load;
    this.#loop = null;
    previous?.stop();
    if (load === null) return;
    this.#loop = this.#start(load);
    for (const worker of [...this.#free]) this.#release(worker);
  }

  #start(load: TimedLoad): JoinableLoop {
    const { team, workers, generator, clock, rng, onDropped } = this.#options;
    const {
      rate,
      operations,
      startNs,
      durationMs,
      backsOff,
      operationsOf = () => operations,
    } = load;
    const collisions = this.#collisionsOf(load);
    const next =
      collisions?.draw ?? ((worker: Worker) => generator.next(worker, operationsOf(worker)));
    const end = (): undefined => void (this.#load === load && this.run(null));
    const common = { workers, clock, onFree: this.#release };
    if (rate === undefined) {
      const endNs = startNs + durationMs * 1e6;
      const draw = (worker: Worker) => (clock.now() < endNs ? next(worker) : end());
      return runClosedLoop({
        ...common,
        threads: [],
        draw,
        onAnswer: () => undefined,
        onEnd: () => undefined,
      });
    }
    const addThread = (): Worker | null => {
      if (this.#threadCount >= team.group.clientsMax) return null;
      this.#threadCount += 1;
      return workers.add(team);
    };
    const arrivals = { rate, startNs, durationMs, backsOff, rng, onDropped, draw: next };
    return runOpenLoop({
      ...common,
      ...arrivals,
      collisions,
      arrivals: load.arrivals,
      addThread,
      isRegular: this.#isRegular,
      onEnd: end,
    });
  }

  #collisionsOf({ collisions = "0%", operations }: TimedLoad): Collisions | undefined {
    const { generator, nodes } = this.#options;
    const permille = permilleOf(collisions);
    const options = { generator, operations, permille, rng: this.#collisionRng };
    return permille === 0 ? undefined : new Collisions({ ...options, nodeCount: nodes.length });
  }

  readonly #isRegular = ({ thread }: Worker): boolean =>
    thread <= (this.threads.at(-1)?.thread ?? -1);

  /** Gives an idle thread to the current loop, if that loop can use it. */
  readonly #release = (worker: Worker): void => {
    if (this.#loop !== null && (this.#load?.rate !== undefined || this.#isRegular(worker))) {
      this.#free.delete(worker);
      this.#loop.join(worker);
      return;
    }
    this.#free.add(worker);
    if (this.isIdle) this.#options.onIdle();
  };
}

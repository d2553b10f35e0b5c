// The workload key `collisions`: several clients write to one object at the same time, preferably through different nodes.
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { OperationSpec } from "../operation-spec.ts";
import type { Generator } from "./generator.ts";
import type { Target } from "./generators/model-generator.ts";
import type { Worker } from "./workers.ts";

export type CollisionsOptions = {
  readonly generator: Generator;
  readonly operations: readonly OperationSpec[];
  /** How many of a thousand writes start a collision. */
  readonly permille: number;
  /** The number of nodes that clients connect to. */
  readonly nodeCount: number;
  readonly rng: Rng;
};

/** The search for a linearization is exponential in the number of concurrent writes whose outcome is unknown. */
const rivalsMax = 3;

/** Chooses the operations of a load. After some writes, the next few operations are *rivals*: they write to the same object. */
export class Collisions {
  readonly #options: CollisionsOptions;
  #open: { readonly target: Target; readonly threads: number[]; readonly size: number } | null =
    null;

  constructor(options: CollisionsOptions) {
    this.#options = options;
  }

  /** Whether the next operation is a rival. */
  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** Gives up the remaining rivals. */
  close(): void {
    this.#open = null;
  }

  /** Whether a client starts at a node that the collision does not use yet, if the clients are assigned round-robin. */
  readonly addsNode = ({ thread }: Worker): boolean =>
    this.#open?.threads.every((other) => (other - thread) % this.#options.nodeCount !== 0) === true;

  readonly draw = (worker: Worker): Invocation => {
    const { generator, operations, permille, rng } = this.#options;
    if (this.#open !== null) {
      const { target, threads, size } = this.#open;
      if (threads.push(worker.thread) === size) this.close();
      return generator.writeTo(target, worker, operations) ?? generator.next(worker, operations);
    }
    const write = generator.next(worker, operations);
    const objects = rng.chance(permille, 1000) ? generator.objectsOf(write) : [];
    if (objects.length > 0) {
      const target = { object: rng.pick(objects), write };
      this.#open = { target, threads: [worker.thread], size: 1 + rng.int(1, rivalsMax) };
    }
    return write;
  };
}

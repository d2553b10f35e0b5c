import type { RequestDelay } from "../../../interfaces/control.ts";
import { addCall } from "./clocks.ts";
import type { Engine } from "./engine.ts";
import { below, isDrawn, type Source } from "./random-draws.ts";
import type { SimNode } from "./sim-node.ts";

/**
 * Implements the `late-requests` fault, which holds back some of the clients' requests.
 * It never duplicates one: if a node rejected a request and then executed its copy,
 * the client would have recorded a failure for an operation that took effect.
 */
export class LateRequests {
  readonly #engine: Engine;
  readonly #rng: Source;
  /** The nodes under the fault, each with the functions that release its held requests. */
  readonly #active = new Map<SimNode, RequestDelay & { readonly held: Set<() => void> }>();

  constructor(engine: Engine, rng: Source) {
    this.#engine = engine;
    this.#rng = rng;
  }

  /** Releases the requests that are held for this node, and sets the delay of later ones. */
  set(node: SimNode, delay: RequestDelay | null): void {
    for (const release of this.#active.get(node)?.held ?? []) release();
    if (delay === null) this.#active.delete(node);
    else this.#active.set(node, { ...delay, held: new Set() });
  }

  /** Returns whether the exchange's request is held. If so, `release` is called once, later. */
  holds(node: SimNode, exchange: { release(): void }): boolean {
    const fault = this.#active.get(node);
    if (fault === undefined) return false;
    node.counters.requestsRisked += 1;
    if (!isDrawn(this.#rng, fault.chancePermille)) return false;
    node.counters.requestsDelayed += 1;
    const release = (): void => {
      timer.cancel();
      fault.held.delete(release);
      exchange.release();
    };
    const timer = addCall(this.#engine, fault.delayMaxMs * below(this.#rng, 1e6), release);
    fault.held.add(release);
    return true;
  }
}

import type { Clock } from "../../cluster/interfaces/node-env.ts";
import type { Fault } from "../fault.ts";

/** An injection or a heal that takes longer is waiting for a grace period, or for the kubelet. */
const promptMs = 2000;

/** Measures how long Kubernetes holds up one fault instance, so that this time is not held against the system. */
export class PodDelays {
  /** The time to leave out of the limits of the heal. */
  waitedNs = 0;
  readonly #clock: Clock;
  readonly #delayMaxMs: number;

  constructor(clock: Clock, delayMaxMs: number) {
    this.#clock = clock;
    this.#delayMaxMs = delayMaxMs;
  }

  measuring(fault: Fault): Fault {
    const { inject, heal, healAgain = heal } = fault;
    return {
      ...fault,
      inject: this.#measured(inject.bind(fault)),
      heal: this.#measured(heal.bind(fault)),
      healAgain: this.#measured(healAgain.bind(fault)),
    };
  }

  /** The repeats of an action share one allowance. Otherwise a node that crashes at every start would never reach its limit. */
  #measured(action: Fault["heal"]): Fault["heal"] {
    let leftNs = this.#delayMaxMs * 1e6;
    return (context, instance, done) => {
      const startedNs = this.#clock.now();
      action(context, instance, (error) => {
        const tookNs = this.#clock.now() - startedNs;
        const delayNs = tookNs > promptMs * 1e6 ? Math.min(leftNs, tookNs) : 0;
        leftNs -= delayNs;
        this.waitedNs += delayNs;
        done(error);
      });
    };
  }
}

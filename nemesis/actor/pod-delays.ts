import type { Clock } from "../../cluster/interfaces/node-env.ts";
import type { Fault } from "../fault.ts";

/** An injection or a heal that takes longer is waiting for a grace period, or for the kubelet. */
const promptMs = 2000;

/** Measures how long Kubernetes holds up one fault instance, so that this time is not held against the system. */
export class PodDelays {
  /** Whether Kubernetes is holding it up now. */
  isWaiting = false;
  /** The time to leave out of the limits of the heal. */
  waitedNs = 0;
  readonly #clock: Clock;
  readonly #delayMaxMs: number;
  readonly #onChange: () => void;

  constructor(clock: Clock, delayMaxMs: number, onChange: () => void) {
    this.#clock = clock;
    this.#delayMaxMs = delayMaxMs;
    this.#onChange = onChange;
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
      const timer = this.#clock.setTimer(promptMs, () => this.#setWaiting(leftNs > 0));
      action(context, instance, (error) => {
        timer.cancel();
        if (this.isWaiting) {
          const tookNs = Math.min(leftNs, this.#clock.now() - startedNs);
          leftNs -= tookNs;
          this.waitedNs += tookNs;
          this.#setWaiting(false);
        }
        done(error);
      });
    };
  }

  #setWaiting(isWaiting: boolean): void {
    this.isWaiting = isWaiting;
    this.#onChange();
  }
}

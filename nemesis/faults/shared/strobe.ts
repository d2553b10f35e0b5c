import type { Clock, Timer } from "../../../cluster/interfaces/node-env.ts";
import type { Instance } from "../../fault.ts";

/** The timers of actions that a fault repeats while an instance is active. */
const timers = new WeakMap<Instance, Timer>();

/** Runs the callback every `everyMs` with the call's number (starting at 1), until `stopStrobe`. */
export function startStrobe(
  clock: Clock,
  instance: Instance,
  everyMs: number,
  call: (count: number) => void,
): void {
  stopStrobe(instance);
  const again = (count: number): void => {
    const timer = clock.setTimer(everyMs, () => {
      again(count + 1);
      call(count);
    });
    timers.set(instance, timer);
  };
  again(1);
}

export function stopStrobe(instance: Instance): void {
  timers.get(instance)?.cancel();
  timers.delete(instance);
}

import type { Clock } from "../../cluster/interfaces/node-env.ts";

/** A clock that advances only in `run`. Timers fire in time order, and in creation order for equal times. */
export type VirtualClock = Clock & {
  /** Fires the timers of the next `ms` milliseconds, including those that are set meanwhile. By default, fires all timers. */
  run(ms?: number): void;
};

type Pending = { readonly atNs: number; readonly fire: () => void };

const wallStartMs = 1_800_000_000_000;

export function createVirtualClock(): VirtualClock {
  let nowNs = 0;
  /** Sorted, with the next timer last. */
  const timers: Pending[] = [];
  return {
    now: () => nowNs,
    wallMs: () => wallStartMs + nowNs / 1e6,
    setTimer(delayMs, fire) {
      const timer = { atNs: nowNs + Math.round(delayMs * 1e6), fire };
      // Some tests have thousands of pending timers, so search by bisection.
      let [low, high] = [0, timers.length];
      while (low < high) {
        const middle = (low + high) >>> 1;
        if ((timers[middle] as Pending).atNs > timer.atNs) low = middle + 1;
        else high = middle;
      }
      timers.splice(low, 0, timer);
      return {
        cancel: () => {
          const at = timers.indexOf(timer);
          if (at !== -1) timers.splice(at, 1);
        },
      };
    },
    run(ms) {
      const endNs = nowNs + (ms ?? Number.POSITIVE_INFINITY) * 1e6;
      for (let next = timers.at(-1); next && next.atNs <= endNs; next = timers.at(-1)) {
        timers.pop();
        nowNs = next.atNs;
        next.fire();
      }
      if (ms !== undefined) nowNs = endNs;
    },
  };
}

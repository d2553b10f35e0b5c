import { createVirtualClock } from "../../../../../nemesis/testing/virtual-clock.ts";
import type { Timer } from "../../../../interfaces/node-env.ts";

/** Thrown when a node calls `fatal`. The rest of the world continues. */
export class Fatal extends Error {}

/** A virtual clock that counts in nanoseconds, and continues after a `Fatal`. */
export type Schedule = {
  now(): number;
  after(delayNs: number, run: () => void): Timer;
  run(ms: number): void;
};

export function createSchedule(): Schedule {
  const { now, run, setTimer } = createVirtualClock();
  const after: Schedule["after"] = (delayNs, fire) =>
    setTimer(delayNs / 1e6, () => {
      try {
        fire();
      } catch (error) {
        if (!(error instanceof Fatal)) throw error;
      }
    });
  return { now, after, run };
}

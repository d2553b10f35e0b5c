// A guest is one process of a user's program in the simulator.
import { createRng } from "../../interfaces/utilities/rng.ts";
import type { Guest, StartGuest } from "./guest.ts";

/** With the random part of under a millisecond, this keeps two starts in different milliseconds. */
const gapMs = 3;

/**
 * Starts guests one after the other, as a real machine does. Programs seed their generators from the clock, so they must not
 * all read the same time. Offsets between their clocks would also do that, but would break programs that compare timestamps.
 */
export function stagger(start: StartGuest): StartGuest {
  const waiting = new Set<object>();
  return (host) => {
    let guest: Guest | undefined;
    const early: string[] = [];
    const delayMs = gapMs * waiting.size + createRng(host.seed).fork("start").int(0, 999_999) / 1e6;
    waiting.add(host);
    const timer = host.clock.setTimer(delayMs, () => {
      waiting.delete(host);
      guest = start(host);
      for (const line of early.splice(0)) guest.input(line);
    });
    return {
      input: (line) => (guest === undefined ? void early.push(line) : guest.input(line)),
      kill: () => {
        if (waiting.delete(host)) timer.cancel();
        guest?.kill();
      },
    };
  };
}

import type { Op } from "../../history/history.ts";
import type { Stretch } from "./excuses.ts";

/** A clock that stops during phases without requests, because nobody observes the system then. Times are in nanoseconds. */
export class LoadClock {
  readonly #stops: Stretch[] = [];

  constructor(ops: readonly Op[]) {
    let inFlight = 0;
    /** When the phase began, or a request of an earlier phase last ended. Null once the phase has a request. */
    let fromNs: number | null = null;
    for (const { process, type, f, time } of ops) {
      if (process !== "nemesis") {
        inFlight += type === "invoke" ? 1 : -1;
        fromNs = type === "invoke" || fromNs === null ? null : time;
      } else if (f === "phase") {
        if (fromNs !== null && inFlight === 0) this.#stops.push({ fromNs, toNs: time });
        fromNs = time;
      }
    }
  }

  /** What this clock shows at a time of the run. */
  at(runNs: number): number {
    let ns = runNs;
    for (const { fromNs, toNs } of this.#stops) ns -= Math.max(0, Math.min(toNs, runNs) - fromNs);
    return ns;
  }

  /** The first time of the run at which this clock shows `loadNs`. */
  runTimeOf(loadNs: number): number {
    let ns = loadNs;
    for (const { fromNs, toNs } of this.#stops) if (ns > fromNs) ns += toNs - fromNs;
    return ns;
  }

  /** The same lines with this clock's times. */
  retime(ops: readonly Op[]): readonly Op[] {
    return this.#stops.length === 0 ? ops : ops.map((op) => ({ ...op, time: this.at(op.time) }));
  }
}

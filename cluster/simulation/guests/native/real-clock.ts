/** A longer delay is a stall. Making up for it would fire timeouts that no program could meet. */
const stallNs = 50e6;
/** Stalls may lengthen a run by this much, and by this share of its length. */
const extension = { ns: 3e9, share: 0.1 };
/** A thread that is idle for a fifth of the time keeps up. */
const idleWeight = 5;
const backlogMaxNs = 1e9;

/**
 * Ties virtual time to real time for a run with real processes, and notices when the simulation cannot keep up. The backlog
 * grows with the time that passes, and shrinks by `idleWeight` times the time spent waiting.
 */
export class RealClock {
  /** Whether messages have ever waited so long for Whitewater that a correct program may have missed a time limit. */
  hasLagged = false;
  readonly #realNs: () => number;
  #originNs: number | undefined;
  #wokenNs: number | undefined;
  #extendedNs = 0;
  #backlogNs = 0;

  constructor(realNs: () => number = () => performance.now() * 1e6) {
    this.#realNs = realNs;
  }

  /** Calls `wait`, which may return early, with the time until `dueNs`. Returns the virtual time afterwards. */
  waitUntil(dueNs: number, wait: (ms: number) => void): number {
    const startNs = this.#realNs();
    this.#originNs ??= startNs;
    const realDueNs = this.#originNs + this.#extendedNs + dueNs;
    const waitNs = Math.max(0, realDueNs - startNs);
    wait(waitNs / 1e6);
    const endNs = this.#realNs();

    const idleNs = Math.min(waitNs, endNs - startNs);
    const roundNs = endNs - (this.#wokenNs ?? startNs);
    this.#wokenNs = endNs;
    this.#backlogNs = Math.max(0, this.#backlogNs + roundNs - idleWeight * idleNs);
    this.hasLagged ||= Math.max(this.#backlogNs, roundNs - idleNs) > backlogMaxNs;

    const wantedNs = this.#extendedNs + Math.max(0, endNs - realDueNs - stallNs);
    const allowedNs = extension.ns + extension.share * (endNs - this.#originNs);
    this.#extendedNs = Math.min(wantedNs, allowedNs);
    return endNs - this.#originNs - this.#extendedNs;
  }
}

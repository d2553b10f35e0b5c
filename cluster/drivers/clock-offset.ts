import { countWhile } from "porcupine-ts/internal";

/** One reading of another clock, with the local times of the request and the response, in nanoseconds. */
export type ClockPing = {
  readonly sentNs: number;
  readonly receivedNs: number;
  /** The other clock's reading. */
  readonly theirsNs: number;
};

/** Guaranteed bounds on how far the other clock is ahead of the local one. */
type Bounds = { readonly atNs: number; readonly lowNs: number; readonly highNs: number };

/** The kernel slews its monotonic clock by at most this rate, whichever service adjusts it. */
const driftMax = 500e-6;

/**
 * Estimates how far another monotonic clock is ahead of the local one, over time.
 *
 * The other clock is read between request and response, so each ping bounds the offset, and the fastest pings bound it best
 * (as in NTP, RFC 5905). The bounds widen by the maximum drift with distance from a ping. The estimate is the middle of the
 * range that all pings allow.
 */
export class ClockOffset {
  readonly #pings: Bounds[] = [];
  #tightened: readonly Bounds[] | null = null;
  #isShared = true;

  add({ sentNs, receivedNs, theirsNs }: ClockPing): void {
    const [lowNs, highNs] = [theirsNs - receivedNs, theirsNs - sentNs];
    this.#pings.push({ atNs: (sentNs + receivedNs) / 2, lowNs, highNs });
    this.#isShared &&= lowNs <= 0 && highNs >= 0;
    this.#tightened = null;
  }

  /**
   * Whether both sides read the same clock. Two separate clocks would agree to within a round trip only if they had started
   * within a round trip of each other, which is very unlikely.
   */
  get isShared(): boolean {
    return this.#isShared;
  }

  /** The other clock's offset at this local time, and the error bound, in nanoseconds. */
  at(oursNs: number): { readonly aheadNs: number; readonly errorNs: number } {
    if (this.isShared) return { aheadNs: 0, errorNs: 0 };
    const bounds = this.#bounds();
    const after = countWhile(bounds.length, (at) => (bounds[at]?.atNs ?? 0) < oursNs);
    const near = [bounds[after - 1], bounds[after]].filter((each) => each !== undefined);
    const [lowNs, highNs] = meet(near.map((each) => widen(each, oursNs)));
    // If the clock jumped (a suspended machine), the bounds contradict each other. The gap is then the error.
    const errorNs = Math.ceil(Math.abs(highNs - lowNs) / 2);
    return { aheadNs: Math.round((lowNs + highNs) / 2), errorNs };
  }

  /** The worst error at any time from the first ping to the last. */
  get errorNs(): number {
    // Between two pings, the error peaks where their bounds meet, close to the middle.
    const bounds = this.#bounds();
    return bounds.reduce((worst, { atNs }, place) => {
      const middleNs = (atNs + (bounds[place + 1]?.atNs ?? atNs)) / 2;
      return Math.max(worst, this.at(middleNs).errorNs);
    }, 0);
  }

  #bounds(): readonly Bounds[] {
    this.#tightened ??= tighten([...this.#pings].sort((one, other) => one.atNs - other.atNs));
    return this.#tightened;
  }
}

/** Tightens each ping's bounds with all other pings. A bound also holds, widened by drift, at the neighboring pings. */
function tighten(pings: readonly Bounds[]): readonly Bounds[] {
  const pass = (bounds: readonly Bounds[]): Bounds[] => {
    let last: Bounds | null = null;
    return bounds.map((each) => {
      const [lowNs, highNs] = meet(last === null ? [each] : [each, widen(last, each.atNs)]);
      last = { atNs: each.atNs, lowNs, highNs };
      return last;
    });
  };
  return pass(pass(pings).reverse()).reverse();
}

function widen({ atNs, lowNs, highNs }: Bounds, toNs: number): Bounds {
  const driftNs = Math.abs(toNs - atNs) * driftMax;
  return { atNs: toNs, lowNs: lowNs - driftNs, highNs: highNs + driftNs };
}

function meet(bounds: readonly Bounds[]): readonly [lowNs: number, highNs: number] {
  const lowNs = Math.max(...bounds.map((each) => each.lowNs));
  return [lowNs, Math.min(...bounds.map((each) => each.highNs))];
}

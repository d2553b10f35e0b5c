/**
 * An immutable vector clock: a number for each lane, in a tree whose missing parts are 0. Clocks share the parts on which they
 * agree, so an operation costs time for the lanes that differ, and none for the thousands of sessions that ended long ago.
 */
export type Clock = readonly Clock[] | number;

const bits = 4;
const width = 1 << bits;
const zeros: readonly Clock[] = Array.from({ length: width }, () => 0);

const partsOf = (clock: Clock): readonly Clock[] => (typeof clock === "number" ? zeros : clock);

/** The operations on clocks with a given number of lanes. */
export class Clocks {
  /** The number of tree nodes visited so far. */
  steps = 0;
  /** The root branches on the bits of a lane from this one up. */
  readonly #rootShift: number = 0;

  constructor(lanes: number) {
    while (lanes > width * 2 ** this.#rootShift) this.#rootShift += bits;
  }

  at(clock: Clock, lane: number): number {
    let part = clock;
    for (let shift = this.#rootShift; typeof part !== "number"; shift -= bits)
      part = part[(lane >> shift) % width] as Clock;
    return part;
  }

  with(clock: Clock, lane: number, value: number, shift: number = this.#rootShift): Clock {
    if (shift < 0) return value;
    const parts = partsOf(clock).slice();
    const at = (lane >> shift) % width;
    parts[at] = this.with(parts[at] as Clock, lane, value, shift - bits);
    return parts;
  }

  /** The maximum in each lane. If two parts are equal, it keeps the part of `other`, so that sessions come to share one copy. */
  merge(own: Clock, other: Clock): Clock {
    if (own === other || own === 0) return other;
    if (other === 0) return own;
    if (typeof own === "number" || typeof other === "number") return own > other ? own : other;
    this.steps++;
    let merged: Clock[] | undefined;
    let isOwn = true;
    for (let at = 0; at < width; at++) {
      if (own[at] === other[at]) continue;
      const part = this.merge(own[at] as Clock, other[at] as Clock);
      isOwn &&= part === own[at];
      if (part === other[at]) continue;
      merged ??= other.slice();
      merged[at] = part;
    }
    return merged === undefined ? other : isOwn ? own : merged;
  }

  /** The lanes in which `clock` is ahead of `base`, or null if there are more than `countMax`. */
  ahead(clock: Clock, base: Clock, countMax: number): number[] | null {
    const lanes: number[] = [];
    const visit = (own: Clock, other: Clock, prefix: number): void => {
      if (own === other || own === 0 || lanes.length > countMax) return;
      this.steps++;
      if (typeof own !== "number") {
        for (let at = 0; at < width; at++)
          visit(own[at] as Clock, partsOf(other)[at] as Clock, prefix * width + at);
      } else if (own > (other as number)) lanes.push(prefix);
    };
    visit(clock, base, 0);
    return lanes.length > countMax ? null : lanes;
  }
}

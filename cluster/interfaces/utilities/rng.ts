/**
 * Seeded randomness: sfc32 (Chris Doty-Humphrey's PractRand). It uses only integers, so a seed gives the same values on every
 * machine. Substreams are forked by label, so using one never affects another.
 */
export type Rng = {
  /** The next 32 random bits, as an unsigned integer. */
  uint32(): number;
  /** Uniform integer in `from..to`, both included; the span is below 2^53. */
  int(from: number, to: number): number;
  /** True in `numerator` of `denominator` cases. */
  chance(numerator: number, denominator: number): boolean;
  /** Returns a random element. Asserts that `items` is not empty. */
  pick<T>(items: readonly T[]): T;
  /** A new array in random order (Fisher and Yates). */
  shuffle<T>(items: readonly T[]): T[];
  /** Returns an independent stream that depends only on this stream's seed and the label, not on its position. */
  fork(label: string): Rng;
};

export function createRng(seed: number | string): Rng {
  return new Sfc32(String(seed));
}

/** This is a class because tens of streams serve millions of calls, and per-stream closures are slower to call. */
class Sfc32 implements Rng {
  readonly #seed: string;
  // The state is signed so that the engine stores small integers. Unsigned values would be boxed.
  #a: number;
  #b: number;
  #c: number;
  #d: number;

  constructor(seed: string) {
    this.#seed = seed;
    const word = wordsOf(seed);
    this.#a = word();
    this.#b = word();
    this.#c = word();
    this.#d = word();
    for (let round = 0; round < 12; round++) this.uint32();
  }

  uint32(): number {
    const b = this.#b;
    const c = this.#c;
    const d = this.#d;
    const result = (this.#a + b + d) | 0;
    this.#d = (d + 1) | 0;
    this.#a = b ^ (b >>> 9);
    this.#b = (c + (c << 3)) | 0;
    this.#c = (((c << 21) | (c >>> 11)) + result) | 0;
    return result >>> 0;
  }

  int(from: number, to: number): number {
    if (!(Number.isSafeInteger(from) && Number.isSafeInteger(to) && from <= to)) {
      throw new RangeError(`int(from, to) needs integers with from <= to, got ${from}, ${to}`);
    }
    return from + this.#below(to - from + 1);
  }

  chance(numerator: number, denominator: number): boolean {
    return this.#below(denominator) < numerator;
  }

  pick<T>(items: readonly T[]): T {
    const item = items[this.#below(Math.max(1, items.length))];
    if (item === undefined) throw new RangeError("pick needs at least one item");
    return item;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const result = [...items];
    for (let last = result.length - 1; last > 0; last--) {
      const other = this.#below(last + 1);
      const swapped = result[other] as (typeof result)[number];
      result[other] = result[last] as (typeof result)[number];
      result[last] = swapped;
    }
    return result;
  }

  fork(label: string): Rng {
    return new Sfc32(`${this.#seed}/${label}`);
  }

  #below(bound: number): number {
    if (bound === 0x1_0000_0000) return this.uint32();
    if (bound < 0x1_0000_0000) {
      // Coerce to 32 bits so that the engine divides integers instead of doubles.
      const span = bound >>> 0;
      // Reject the top of the range so that every value is equally likely.
      const over = ((0xffff_ffff % span) + 1) % span;
      for (;;) {
        const draw = this.uint32();
        if (draw <= 0xffff_ffff - over) return draw % span;
      }
    }
    const limit = 2 ** 53 - (2 ** 53 % bound);
    for (;;) {
      const draw = (this.uint32() >>> 11) * 2 ** 32 + this.uint32();
      if (draw < limit) return draw % bound;
    }
  }
}

/** Generates signed 32-bit words from a string, with MurmurHash3's mixing steps over its UTF-16 units. */
function wordsOf(text: string): () => number {
  let hash = 1779033703 ^ text.length;
  for (let at = 0; at < text.length; at++) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 3432918353);
    hash = (hash << 13) | (hash >>> 19);
  }
  return () => {
    hash = Math.imul(hash ^ (hash >>> 16), 2246822507);
    hash = Math.imul(hash ^ (hash >>> 13), 3266489909);
    hash ^= hash >>> 16;
    return hash;
  };
}

/** Seeds are 0..seedMax, in campaign files too. */
export const seedMax = 0xffff_ffff;

/** An exponential distribution with mean 1, by von Neumann's method, which needs no logarithm. */
export function exponential(rng: Pick<Rng, "uint32">): number {
  for (let whole = 0; ; whole++) {
    const first = rng.uint32();
    let falling = 1;
    for (let last = first, next = rng.uint32(); next < last; next = rng.uint32()) {
      last = next;
      falling += 1;
    }
    if (falling % 2 === 1) return whole + first / 0x1_0000_0000;
  }
}

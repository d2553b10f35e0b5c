import type { Source } from "./random-draws.ts";

/** A longer stream would take too much memory to index. Positions beyond it are neither recorded nor replayed. */
const positionsMax = 2 ** 23;

type Span = { from: number; to: number };

/** A reader of the stream that remembers which positions it has used. */
export type RecordedSource = Source & {
  /** The positions as ranges, such as `12-19 40-41`. */
  positions(): string;
  /** Whether another reader had used the stream in the same nanosecond in which this reader was opened. */
  readonly isQueued: boolean;
};

/**
 * The random numbers behind the delays and losses of the nemesis's requests.
 *
 * All faults of a run share one stream. A replay does not search for targets, so it sends fewer
 * requests and would give each fault other numbers. Each fault therefore records the positions that it
 * has used, and reads the same positions in a replay.
 */
export class NemesisDraws implements Source {
  readonly #source: Source;
  readonly #values: number[] = [];
  readonly #nowNs: () => number;
  #next = 0;
  #lastDrawNs = -1;

  constructor(source: Source, nowNs: () => number) {
    this.#nowNs = nowNs;
    this.#source = source;
  }

  uint32(): number {
    return this.#valueAt(this.#next++);
  }

  /** Reads the positions of `recorded` first, and then the next ones of the stream. */
  open(recorded = ""): RecordedSource {
    const replayed = positionsOf(recorded);
    const used: Span[] = [];
    return {
      isQueued: this.#lastDrawNs === this.#nowNs(),
      uint32: () => {
        this.#lastDrawNs = this.#nowNs();
        const position = replayed.next().value ?? this.#next++;
        const last = used.at(-1);
        if (last?.to === position - 1) last.to = position;
        else if (position < positionsMax) used.push({ from: position, to: position });
        return this.#valueAt(position);
      },
      positions: () => used.map(({ from, to }) => `${from}-${to}`).join(" "),
    };
  }

  #valueAt(position: number): number {
    if (position >= positionsMax) return this.#source.uint32();
    while (this.#values.length <= position) this.#values.push(this.#source.uint32());
    return this.#values[position] as number;
  }
}

function* positionsOf(ranges: string): Generator<number, undefined> {
  for (const [, from, to] of ranges.matchAll(/(\d+)-(\d+)/g)) {
    const last = Math.min(Number(to), positionsMax - 1);
    for (let position = Number(from); position <= last; position++) yield position;
  }
}

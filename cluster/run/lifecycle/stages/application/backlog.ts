import { backlogLimits } from "../../../../interfaces/timeouts.ts";

const recentFrom = 1 - backlogLimits.recentShare;
/** An integer that is no part of a name, an id or a timestamp. */
const count = /(?<![\w.-]|\d:)\d+(?![\w.:-])/g;

/** Follows several measures of the remaining work, to tell a slow system from one that is stuck. */
export class Backlog {
  readonly #series = new Map<string, { lowest: number; readonly recent: number[] }>();

  /** `used` is the share of the time limit that has passed. */
  add(name: string, size: number, used: number): void {
    const series = this.#series.get(name);
    if (series === undefined) this.#series.set(name, { lowest: size, recent: [] });
    else if (used < recentFrom) series.lowest = Math.min(series.lowest, size);
    else series.recent.push(size);
  }

  /** A command may list the remaining jobs, or count them. */
  addOutput(name: string, output: string, used: number): void {
    const sum = (output.match(count) ?? []).map(Number).reduce((a, b) => a + b, 0);
    this.add(`${name} lines`, output.match(/.+/g)?.length ?? 0, used);
    this.add(`${name} sum`, sum, used);
  }

  /**
   * Whether a measure ended below all its earlier values, or fell steadily, as a queue does that another queue had filled. A
   * message that is delivered again and again does neither.
   */
  get isShrinking(): boolean {
    return [...this.#series.values()].some(({ lowest, recent }) => {
      const neverRose = recent.every((size, at) => size <= (recent[at - 1] ?? size));
      return (recent.at(-1) ?? lowest) < lowest || (neverRose && new Set(recent).size > 2);
    });
  }
}

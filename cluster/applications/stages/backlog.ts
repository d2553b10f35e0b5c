import type { CommandRecord } from "../../../workloads/src/clients/run-lines.ts";
import type { CommandCheck } from "../../interfaces/command-checks.ts";
import { backlogLimits } from "../../interfaces/timeouts.ts";
import { holds } from "../../run/verdict/checks/check-commands.ts";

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
    this.add(`${name} lines`, output.match(/.+/g)?.length ?? 0, used);
    this.add(`${name} sum`, sumIn(output), used);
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

function sumIn(output: string): number {
  return (output.match(count) ?? []).map(Number).reduce((a, b) => a + b, 0);
}

/** A command that says only yes or no looks the same for a slow queue and for a stuck one. */
export function whyUncounted(
  commands: readonly CommandCheck[],
  records: readonly CommandRecord[],
): string | undefined {
  const asksIfAny = (run: unknown) => /\bselect\s+(not\s+)?exists\b/i.test(String(run));
  const isFlag = ({ name, expect, output = "" }: CommandRecord): boolean =>
    (expect !== "" && sumIn(output) <= sumIn(expect)) ||
    commands.some((one) => one.name === name && asksIfAny(one.run));
  return records.some((one) => !one.error && !holds(one) && isFlag(one))
    ? "`drained` prints no count, so the system may only be slow. Make it print the number of remaining jobs"
    : undefined;
}

// Verifies determinism: two runs of one seed must write the same history and the same traces.
import type { Op } from "porcupine-ts";
import { formatOp } from "porcupine-ts/internal";
import type { CheckerResult } from "../../../reports/result.ts";
import type { NodeOutput } from "./observe-nodes.ts";
import { drawSimulation, type SimPlan } from "./sim-plan.ts";
import { simulate } from "./simulate.ts";

/** Two runs of one seed differed, which is an internal error (exit code 70). */
class DivergenceError extends Error {
  override readonly name = "DivergenceError";
}

/** This many lines of each file are kept as text. To save memory, later lines are kept only as hashes. */
const textLinesMax = 5000;

/** One run of a `Comparison`. */
export type ComparedRun = Pick<NodeOutput, "trace"> & {
  readonly history: (line: string) => void;
  /** Throws a `DivergenceError` with the earliest line that differs from an earlier run. */
  assertSame(): void;
};

type Difference = {
  readonly where: string;
  /** Counts from 1. */
  readonly line: number;
  readonly one: string | number | undefined;
  readonly other: string | undefined;
};

/** The first lines of a file, followed by the hashes of the others. A typed array holds those in half the memory. */
class KeptLines {
  readonly #texts: string[] = [];
  #hashes = new Int32Array(1024);
  #hashCount = 0;

  push(kept: string | number): void {
    if (typeof kept === "string") return void this.#texts.push(kept);
    if (this.#hashCount === this.#hashes.length) {
      const full = this.#hashes;
      this.#hashes = new Int32Array(2 * full.length);
      this.#hashes.set(full);
    }
    this.#hashes[this.#hashCount++] = kept;
  }

  at(line: number): string | number | undefined {
    const at = line - this.#texts.length;
    if (at < 0) return this.#texts[line];
    return at < this.#hashCount ? this.#hashes[at] : undefined;
  }
}

/** Compares runs of one seed line by line while they run. The first run that writes a file sets what is expected in it. */
export class Comparison {
  readonly #seed: number;
  readonly #expected = new Map<string, KeptLines>();

  constructor(seed: number) {
    this.#seed = seed;
  }

  next(): ComparedRun {
    const known = new Set(this.#expected.keys());
    const counts = new Map<string, number>();
    const differences = new Map<string, Difference>();
    const add = (where: string, line: string): void => {
      const at = counts.get(where) ?? 0;
      counts.set(where, at + 1);
      const expected = this.#expected.getOrInsertComputed(where, () => new KeptLines());
      const kept = at < textLinesMax ? line : hashOf(line);
      if (!known.has(where)) expected.push(kept);
      else if (kept !== expected.at(at) && !differences.has(where)) {
        differences.set(where, { where, line: at + 1, one: expected.at(at), other: line });
      }
    };
    return {
      history: (line) => add("history", line),
      trace: (node, line) => add(`trace of ${node}`, line),
      assertSame: () => {
        const missing = [...known].flatMap((where) => {
          const count = counts.get(where) ?? 0;
          const one = this.#expected.get(where)?.at(count);
          return one === undefined ? [] : { where, line: count + 1, one, other: undefined };
        });
        const [first] = [...differences.values(), ...missing].sort((a, b) => timeOf(a) - timeOf(b));
        if (first !== undefined) throw new DivergenceError(describe(this.#seed, first));
      },
    };
  }
}

/** A user's program may run in real time, or may have been stopped because it would never end. */
export function isRepeatable({ host }: SimPlan, checks: readonly CheckerResult[] = []): boolean {
  return !host?.isRealTime && !checks.some(({ stats }) => stats?.["isRunaway"]);
}

/** Runs the seed again for the comparison, and keeps nothing else of that run. */
export function repeat(
  plan: SimPlan,
  seed: number,
  comparison: Comparison,
  isInterrupted?: () => boolean,
): ComparedRun {
  const run = comparison.next();
  const listener = { append: (op: Op): void => run.history(formatOp(op)) };
  const how = { output: run, keepsHistory: false, listener, onProgress: null };
  simulate(drawSimulation(plan, seed, { ...how, ...(isInterrupted && { isInterrupted }) }));
  return run;
}

/** FNV-1a. */
function hashOf(line: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < line.length; at++) hash = Math.imul(hash ^ line.charCodeAt(at), 0x01000193);
  return hash | 0;
}

function timeOf({ one, other }: Difference): number {
  const times = [one, other].map((line) => {
    if (typeof line !== "string") return Number.MAX_VALUE;
    const { time, mono } = JSON.parse(line) as { time?: number; mono?: number };
    return time ?? mono ?? Number.MAX_VALUE;
  });
  return Math.min(...times);
}

function describe(seed: number, { where, line, one, other }: Difference): string {
  const first = typeof one === "number" ? "(only its hash was kept)" : one;
  return (
    `two runs of seed ${seed} diverge at line ${line} of the ${where}:\n` +
    `  first  ${first ?? "(no such line)"}\n  second ${other ?? "(no such line)"}`
  );
}

import type { Op } from "../../history/history.ts";
import { checkTransactions } from "../../transactions/check-transactions.ts";
import { transactionsOf } from "../../transactions/history/transactions-of.ts";
import { fallWith, has, type Level } from "../../transactions/levels.ts";
import { createRandom, type Random } from "../random.ts";
import { isPossible, searchedLevels } from "./possible-levels.ts";
import {
  type DatabaseShape,
  type Isolation,
  simulateTransactions,
  weaknesses,
} from "./simulated-database.ts";

export type Comparison = {
  readonly histories: number;
  /** Seeds of histories for which the checker excluded a level that is possible. */
  readonly tooStrict: readonly string[];
  /** The number of histories for which it allowed a level that is impossible. */
  readonly tooLenient: number;
  /** Histories that exclude a level. */
  readonly excluded: number;
};

const isolations: readonly Isolation[] = [
  "strict-serializable",
  "strong-snapshot-isolation",
  "read-committed",
];

/** Compares the checker with exhaustive search on small histories of correct and faulty databases. */
export function compareWithSearch(
  kind: DatabaseShape["kind"],
  { seeds }: { readonly seeds: number },
): Comparison {
  const tooStrict: string[] = [];
  let tooLenient = 0;
  let excluded = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const random = createRandom(seed);
    const weakness = random.pick([undefined, ...weaknesses]);
    const simulated = simulateTransactions(
      {
        kind,
        isolation: random.pick(isolations),
        keys: 2,
        length: 3,
        processes: 3,
        transactions: 2 + random.below(4),
        unknown: random.pick([0, 0.3]),
        ...(weakness !== undefined && { weakness }),
      },
      random,
    );
    const ops = random.chance(0.5) ? makeStale(simulated, random) : simulated;
    const options = { consistency: "strict-serializable", assume: [] } as const;
    const { stats = {} } = checkTransactions(transactionsOf(ops), options);
    const fallen = fallWith((stats["excluded"] ?? []) as readonly Level[]);
    let isLenient = false;
    for (const level of searchedLevels) {
      const isLeft = isPossible(ops, level);
      if (isLeft && has(fallen, level)) tooStrict.push(`seed ${seed}: ${level} is possible`);
      isLenient ||= !isLeft && !has(fallen, level);
    }
    if (isLenient) tooLenient++;
    if (fallen !== 0) excluded++;
  }
  return { histories: seeds, tooStrict, tooLenient, excluded };
}

/** The same history, with one read that returns an earlier value. */
function makeStale(ops: readonly Op[], random: Random): readonly Op[] {
  const read = random.pick(ops.filter(({ type }) => type === "invoke")).process;
  return ops.map((op) => {
    if (op.type !== "ok" || op.process !== read) return op;
    const accesses = op.value as readonly (readonly [f: string, key: number, value: unknown])[];
    const at = random.below(accesses.length);
    const value = accesses.map(([f, key, seen], place) => {
      if (f !== "r" || place !== at) return [f, key, seen];
      if (Array.isArray(seen)) return [f, key, seen.slice(0, -1)];
      return [f, key, typeof seen === "number" && seen > 1 ? seen - 1 : null];
    });
    return { ...op, value };
  });
}

import { isSameJson } from "../../base/json.ts";
import type { Op } from "../../history/history.ts";
import type { Level } from "../../transactions/levels.ts";

/** The levels that the exhaustive search can decide. */
export const searchedLevels: readonly SearchedLevel[] = [
  "strict-serializable",
  "strong-session-serializable",
  "serializable",
  "strong-snapshot-isolation",
  "strong-session-snapshot-isolation",
  "snapshot-isolation",
];

type SearchedLevel = Extract<
  Level,
  `${string}serializable` | `strong-${string}snapshot-isolation` | "snapshot-isolation"
>;
type Access = readonly [f: string, key: number, value: unknown];
type State = ReadonlyMap<number, unknown>;

type Transaction = {
  readonly process: number;
  readonly call: number;
  /** Infinity if it is unknown whether and when the transaction took effect. */
  readonly end: number;
  readonly accesses: readonly Access[];
};

/**
 * Whether a small history could have come from a database at this level. Tries every commit order and, for snapshot isolation,
 * every snapshot. Uses no dependency graphs.
 */
export function isPossible(ops: readonly Op[], level: SearchedLevel): boolean {
  const transactions = transactionsOf(ops);
  const order = /^(?:strict|strong)(-session)?/.exec(level);
  const isBefore = (a: Transaction, b: Transaction): boolean =>
    order !== null && a.end < b.call && (order[1] === undefined || a.process === b.process);
  const isSnapshot = level.endsWith("snapshot-isolation");
  return search({ transactions, isBefore, isSnapshot, committed: [], states: [new Map()] });
}

type Search = {
  readonly transactions: readonly Transaction[];
  isBefore(a: Transaction, b: Transaction): boolean;
  readonly isSnapshot: boolean;
  readonly committed: readonly Transaction[];
  /** The states before the first commit and after each commit. */
  readonly states: readonly State[];
};

function search(at: Search): boolean {
  const { transactions, isBefore, isSnapshot, committed, states } = at;
  const left = transactions.filter((one) => !committed.includes(one));
  if (left.every(({ end }) => end === Infinity)) return true;
  return left.some((next) => {
    if (left.some((other) => isBefore(other, next))) return false;
    const last = committed.length;
    const isOver = (one: Transaction): boolean => isBefore(one, next) || writeSameKey(one, next);
    const oldest = isSnapshot ? committed.findLastIndex(isOver) + 1 : last;
    const snapshots = states.slice(oldest);
    if (!snapshots.some((state) => run(state, next) !== null)) return false;
    const state = run(states[last] ?? new Map(), { ...next, end: Infinity }) ?? new Map();
    return search({ ...at, committed: [...committed, next], states: [...states, state] });
  });
}

function writeSameKey(a: Transaction, b: Transaction): boolean {
  const written = (one: Transaction): Access[] => one.accesses.filter(([f]) => f !== "r");
  return written(a).some(([, key]) => written(b).some(([, other]) => other === key));
}

/** The state after a transaction; null if it could not have read what it did there. */
function run(state: State, { accesses, end }: Transaction): State | null {
  const next = new Map(state);
  for (const [f, key, value] of accesses) {
    const known = next.get(key) ?? null;
    if (f === "append") next.set(key, [...((known ?? []) as unknown[]), value]);
    else if (f === "w") next.set(key, value);
    else if (end !== Infinity && !isSameJson(known, isEmptyList(value) ? null : value)) return null;
  }
  return next;
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}

/** Omits failed transactions. */
function transactionsOf(ops: readonly Op[]): Transaction[] {
  const transactions: Transaction[] = [];
  for (const op of ops) {
    if (op.type !== "invoke") continue;
    const ending = ops.find(({ process, index }) => process === op.process && index > op.index);
    if (ending?.type === "fail") continue;
    const isKnown = ending?.type === "ok";
    transactions.push({
      process: Number(op.process),
      call: op.index,
      end: isKnown ? ending.index : Infinity,
      accesses: (isKnown ? ending.value : op.value) as Access[],
    });
  }
  return transactions;
}

import type { Op } from "../../history/history.ts";
import { checkTransactions } from "../../transactions/check-transactions.ts";
import { transactionsOf } from "../../transactions/history/transactions-of.ts";
import { type Level, levels } from "../../transactions/levels.ts";
import { createRandom, type Random } from "../random.ts";
import { numbered } from "./histories.ts";
import { isPossible, searchedLevels } from "./possible-levels.ts";

type Kind = "list-append" | "rw-register";

/** It reads first, and writes each key at most once. Its position in the history is the value that it writes. */
type Simple = {
  readonly process: number;
  readonly call: number;
  readonly end: number;
  /** The writers of a key up to the version that was read. */
  readonly reads: readonly { readonly key: number; readonly chain: readonly number[] }[];
  readonly writes: readonly number[];
};

/** Which earlier transactions a read must take into account, and which orders a commit order must respect. */
type Axioms = {
  readonly follows?: "session" | "real-time";
  readonly allowsDirtyReads?: true;
  readonly sees?: "earlier reads" | "reads" | "transitively" | "everything" | "keys it writes";
  /** Whether it also sees the earlier writers of the keys that it writes. */
  readonly seesOverwritten?: true;
};

const axiomsOf: Partial<Record<Level, Axioms>> = {
  "read-uncommitted": { allowsDirtyReads: true },
  "strong-session-read-uncommitted": { allowsDirtyReads: true, follows: "session" },
  "strong-read-uncommitted": { allowsDirtyReads: true, follows: "real-time" },
  "read-committed": {},
  "strong-session-read-committed": { follows: "session" },
  "strong-read-committed": { follows: "real-time" },
  "monotonic-atomic-view": { sees: "earlier reads" },
  "read-atomic": { sees: "reads" },
  causal: { sees: "transitively", follows: "session" },
  "cursor-stability": { sees: "keys it writes" },
  "update-atomic": { sees: "reads", seesOverwritten: true },
  "parallel-snapshot-isolation": { sees: "transitively", seesOverwritten: true },
  "consistent-view": { sees: "transitively", seesOverwritten: true },
  "repeatable-read": { sees: "everything" },
};

export type LevelComparison = {
  /** Results that contradict the exhaustive search. */
  readonly wrong: readonly string[];
  /** By level: how many histories the checker left undecided, and how many the search refuted. */
  readonly unknown: Readonly<Partial<Record<Level, number>>>;
  readonly refuted: Readonly<Partial<Record<Level, number>>>;
};

/** Compares the checker's result for every level with a search through all commit orders. */
export function compareLevels(kind: Kind, seeds: number): LevelComparison {
  const wrong: string[] = [];
  const unknown: Partial<Record<Level, number>> = {};
  const refuted: Partial<Record<Level, number>> = {};
  for (let seed = 1; seed <= seeds; seed++) {
    const history = drawHistory(createRandom(seed));
    const ops = opsOf(history, kind);
    const consistency = levels[seed % levels.length] as Level;
    const { verdict, stats = {} } = checkTransactions(transactionsOf(ops), {
      consistency,
      assume: [],
    });
    const states = stats["levels"] as Record<Level, string>;
    if ((verdict === "invalid") !== (states[consistency] === "violated"))
      wrong.push(`seed ${seed}: ${verdict}`);
    // A level may stay unproven, which would hide a missed violation of the causality that this one includes.
    if (!hasOrder(history, kind, { sees: "transitively" }, [])) {
      const options = { consistency: "parallel-snapshot-isolation", assume: [] } as const;
      if (checkTransactions(transactionsOf(ops), options).verdict !== "invalid")
        wrong.push(`seed ${seed}: ${options.consistency} passes without causality`);
    }
    for (const level of levels) {
      const searched = searchedLevels.find((one) => one === level);
      const holds = searched
        ? isPossible(ops, searched)
        : hasOrder(history, kind, axiomsOf[level] as Axioms, []);
      if (!holds) refuted[level] = (refuted[level] ?? 0) + 1;
      if (states[level] === "unknown") unknown[level] = (unknown[level] ?? 0) + 1;
      else if (holds !== (states[level] === "proven"))
        wrong.push(`seed ${seed}: ${level} is not ${states[level]}`);
    }
  }
  return { wrong, unknown, refuted };
}

/** Writes take effect in a hidden order. Reads return some version, usually a recent one. */
function drawHistory(random: Random): Simple[] {
  const count = 3 + random.below(3);
  const keys = [0, 1, 2].slice(0, 2 + random.below(2));
  const shuffled = <Item>(items: readonly Item[], by: (item: Item) => number): Item[] =>
    items
      .map((item) => [item, by(item)] as const)
      .sort((a, b) => a[1] - b[1])
      .map(([item]) => item);
  const writes = Array.from({ length: count }, () => keys.filter(() => random.chance(0.45)));
  const hidden = shuffled([...writes.keys()], (t) => t + 2.5 * random.next());
  const free = [0, 0, 0];
  return writes.map((own, t) => {
    const reads = shuffled([...keys, random.pick(keys)], random.next)
      .filter(() => random.chance(0.4))
      .map((key) => {
        const writers = hidden.filter((other) => writes[other]?.includes(key));
        const before = writers.filter((other) => hidden.indexOf(other) < hidden.indexOf(t));
        const length = random.chance(0.7)
          ? before.length
          : random.below(own.includes(key) ? before.length + 1 : writers.length + 1);
        return { key, chain: writers.slice(0, length) };
      });
    const process = random.below(3);
    const call =
      Math.max(...free.map((time, at) => (at === process ? time : 0)), t) + random.next() / 100;
    free[process] = call + 2 * random.next() + 0.01;
    return { process, call, end: free[process], reads, writes: own };
  });
}

function opsOf(history: readonly Simple[], kind: Kind): Op[] {
  const isList = kind === "list-append";
  const lines = history.flatMap(({ process, call, end, reads, writes }, t) => {
    const written = writes.map((key) => [isList ? "append" : "w", key, t]);
    const seen = reads.map(({ key, chain }) => [
      "r",
      key,
      (isList && chain.length > 0 ? chain : chain.at(-1)) ?? null,
    ]);
    const asked = reads.map(({ key }) => ["r", key, null]);
    return [
      { at: call, line: { process, type: "invoke", f: "txn", value: [...asked, ...written] } },
      { at: end, line: { process, type: "ok", f: "txn", value: [...seen, ...written] } },
    ] as const;
  });
  return numbered(lines.sort((a, b) => a.at - b.at).map(({ line }) => line));
}

function hasOrder(
  history: readonly Simple[],
  kind: Kind,
  axioms: Axioms,
  order: readonly number[],
): boolean {
  if (order.length === history.length)
    return order.every((t) => areReadsRight(history, kind, axioms, order, t));
  const left = [...history.keys()].filter((t) => !order.includes(t));
  return left.some(
    (next) =>
      !left.some((other) => precedes(history, axioms, other, next)) &&
      hasOrder(history, kind, axioms, [...order, next]),
  );
}

function precedes(
  history: readonly Simple[],
  { follows }: Axioms,
  first: number,
  second: number,
): boolean {
  const [a, b] = [history[first], history[second]] as [Simple, Simple];
  return (
    follows !== undefined && a.end < b.call && (follows === "real-time" || a.process === b.process)
  );
}

function areReadsRight(
  history: readonly Simple[],
  kind: Kind,
  axioms: Axioms,
  order: readonly number[],
  t: number,
): boolean {
  const { sees, seesOverwritten, allowsDirtyReads } = axioms;
  const at = (one: number): Simple => history[one] as Simple;
  const before = (one: number): number[] => order.slice(0, order.indexOf(one));
  const directly = (one: number, reads = at(one).reads): number[] =>
    before(one).filter(
      (other) =>
        reads.some(({ chain }) => chain.at(-1) === other) ||
        precedes(history, axioms, other, one) ||
        (seesOverwritten && at(other).writes.some((key) => at(one).writes.includes(key))),
    );
  const transitively = (one: number): number[] =>
    directly(one).flatMap((other) => [other, ...transitively(other)]);
  return at(t).reads.every(({ key, chain }, place) => {
    const writers = order.filter((other) => at(other).writes.includes(key));
    const writer = chain.at(-1) ?? -1;
    const length = writers.indexOf(writer) + 1;
    if (kind === "list-append" && writers.slice(0, length).join() !== chain.join()) return false;
    if (!allowsDirtyReads && order.indexOf(writer) > order.indexOf(t)) return false;
    const visible = {
      nothing: () => [],
      "earlier reads": () => directly(t, at(t).reads.slice(0, place)),
      reads: () => directly(t),
      transitively: () => transitively(t),
      everything: () => before(t),
      "keys it writes": () => (at(t).writes.includes(key) ? before(t) : []),
    }[sees ?? "nothing"]();
    return visible.every((other) => writers.indexOf(other) < length);
  });
}

import { never, type Operations, outcomes } from "../../../history/operations.ts";
import type { Timeline } from "../timelines.ts";
import type { SetTimeline } from "./sets.ts";

// The rules of the `removable-set` checker: which adds and removes of an element observed each other, and which final states that
// allows. A session is one process at one node. `conflicts` says whether an add or a remove wins if neither observed the other.

/** An add or a remove of one element that did not fail. */
export type Write = {
  readonly row: number;
  readonly isAdd: boolean;
  readonly call: number;
  /** `never` if it may take effect at any later time. */
  readonly end: number;
  /** Whether it took effect. */
  isCertain: boolean;
  /** Whether a write that took effect is known to have observed it. */
  isObserved: boolean;
  /** The same, if each process that leaves a node unnamed stayed at one node. */
  mayBeObserved: boolean;
};

/** `writes` are in call order, and so are the rows of the `reads` that listed the element. */
export type Element = {
  readonly writes: Write[];
  readonly reads: number[];
  /** By each flag of `Write`: whether a single add has observed all removes. */
  readonly hasLastAdd: { isObserved?: boolean; mayBeObserved?: boolean };
};

/** The elements that were written, by their id in `set`. */
export function elementsOf(
  operations: Operations,
  { calls }: Timeline,
  set: SetTimeline,
): Map<number, Element> {
  const { functions, f, outcome, input, call, return: returned } = operations;
  const elements = new Map<number, Element>();
  for (const row of calls) {
    const name = functions[f[row] ?? 0];
    if (name === "read" || outcome[row] === outcomes.refused) continue;
    const id = set.elements.idAt(input, row);
    elements.getOrInsert(id, { writes: [], reads: [], hasLastAdd: {} }).writes.push({
      row,
      isAdd: name === "add",
      call: call[row] ?? 0,
      end: returned[row] ?? never,
      isCertain: outcome[row] === outcomes.ok,
      isObserved: false,
      mayBeObserved: false,
    });
  }
  for (const row of set.reads) for (const id of set.listAt(row)) elements.get(id)?.reads.push(row);
  for (const element of elements.values()) markObserved(operations, element);
  return elements;
}

/** A write observes the acknowledged writes of its session, and the only add that explains an earlier read of its session. */
function markObserved(
  { process, node, outcome, return: returned }: Operations,
  { writes, reads, hasLastAdd }: Element,
): void {
  const adds = writes.filter(({ isAdd }) => isAdd);
  const removes = writes.filter(({ isAdd }) => !isAdd);
  const [first, second] = adds;
  const showing = reads.filter((row) => (returned[row] ?? 0) < (second?.call ?? never));
  if (first !== undefined && showing.length > 0) first.isCertain = true;
  const unnamed = new Set(
    [...writes.map(({ row }) => row), ...showing]
      .filter((row) => node[row] === -1 && outcome[row] === outcomes.ok)
      .map((row) => process[row]),
  );
  for (const flag of ["isObserved", "mayBeObserved"] as const) {
    const sessionOf = (row: number): string => {
      if (flag === "mayBeObserved" && unnamed.has(process[row])) return `${process[row]}`;
      return node[row] === -1 ? `row ${row}` : `${process[row]} ${node[row]}`;
    };
    const last = new Map(
      writes.filter((one) => one.isCertain).map(({ row }) => [sessionOf(row), row]),
    );
    const isFollowed = (row: number): boolean => row < (last.get(sessionOf(row)) ?? -1);
    for (const one of writes) one[flag] = outcome[one.row] === outcomes.ok && isFollowed(one.row);
    if (first !== undefined && showing.some(isFollowed)) first[flag] = true;
    const precedes = (row: number, later: Write) =>
      row < later.row && sessionOf(row) === sessionOf(later.row);
    // Of each session, only the last remove and the first read matter.
    const lastRemoves = [...new Map(removes.map((one) => [sessionOf(one.row), one])).values()];
    const shownAt = new Map(showing.toReversed().map((row) => [sessionOf(row), row]));
    hasLastAdd[flag] = adds.some((add) => {
      const seesFirst = (shownAt.get(sessionOf(add.row)) ?? never) < add.row;
      return (
        add.isCertain &&
        lastRemoves.every(
          ({ row }) => precedes(row, add) || (precedes(row, first ?? add) && seesFirst),
        )
      );
    });
  }
}

/**
 * The write that rules out this final state, or null if the state is possible. Only writes that no other write observed count.
 * If their kind wins conflicts, one of them is enough. Otherwise it must also be able to observe all writes of the other kind.
 */
export function contradictionOf(
  { writes, reads, hasLastAdd }: Element,
  isPresent: boolean,
  conflicts: unknown,
  flag: "isObserved" | "mayBeObserved",
): Write | null {
  const opposed = writes.findLast(({ isAdd, isCertain }) => isCertain && isAdd !== isPresent);
  const unobserved = writes.filter((one) => !one[flag] && one.isAdd === isPresent);
  // A read may prove that one of several adds took effect, without saying which.
  if (opposed === undefined)
    return !isPresent && reads.length > 0 && unobserved.length === 0 ? (writes[0] ?? null) : null;
  // Some remove-wins sets keep an element only if one add has observed all removes.
  if (!isPresent && conflicts !== "add-wins" && !hasLastAdd[flag]) return null;
  const loses = conflicts === (isPresent ? "remove-wins" : "add-wins");
  return unobserved.some(({ end }) => !loses || end > opposed.call) ? null : opposed;
}

/** For an element with one add: a read that lacked it after a remove, at a node that had listed it. `all` are the reads of its key. */
export function readAfterRemoval(
  { node, call, return: returned }: Operations,
  { writes, reads, hasLastAdd }: Element,
  all: readonly number[],
): number | undefined {
  if (hasLastAdd.isObserved) return undefined;
  const remove = writes.find(({ isAdd }) => !isAdd);
  if (remove === undefined || writes.filter(({ isAdd }) => isAdd).length !== 1) return undefined;
  const listing = new Set(reads);
  const listedAt = new Map<unknown, number>();
  for (const row of reads.filter((one) => node[one] !== -1))
    listedAt.set(node[row], Math.min(returned[row] ?? never, listedAt.get(node[row]) ?? never));
  return all.find(
    (row) =>
      !listing.has(row) &&
      (listedAt.get(node[row]) ?? never) < (call[row] ?? 0) &&
      remove.call < (returned[row] ?? 0),
  );
}

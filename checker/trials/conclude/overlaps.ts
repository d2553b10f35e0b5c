// In a forced order, `explore` stops one of two racing actors at a call while the other runs. This file searches the trace of
// their calls for reads that missed a write of the other actor, and for the writes that may have relied on those reads. A `slot`
// identifies an actor, and a target is a table, a key or a path.
import type { Deviation } from "../decide/compare-trials.ts";
import type { CallFacts, TracedCall } from "../lines.ts";
import { plain, writtenWordsOf } from "../normalize/names.ts";

/** `at` is the position in the trace. */
export type TracedStep = CallFacts & { readonly at: number; readonly statement: string };

/** One actor has `read` the `target`, without seeing the other's write `rival` to it, and then made any `write`. */
export type Overlap = {
  readonly target: string;
  readonly read: TracedStep;
  readonly rival: TracedStep;
  readonly write: TracedStep;
  /** Whether `write` took effect after `rival`. */
  readonly isLast: boolean;
  /** Whether the statement of `write` has the name of a damaged field. */
  readonly namesField: boolean;
};

export function stepsOf(trace: readonly TracedCall[]): TracedStep[] {
  return trace.flatMap(({ facts, text }, at) => (facts ? { statement: text, ...facts, at } : []));
}

/** The position from which the other actor can see a write. Infinity if it was never committed. */
export function visibleAt(write: TracedStep, steps: readonly TracedStep[]): number {
  if (write.kind === "write") return write.at;
  const ends = ({ slot, callee, verb, at }: TracedStep) =>
    slot === write.slot && callee === write.callee && verb === "COMMIT" && at > write.at;
  return steps.find(ends)?.at ?? Infinity;
}

/** The likeliest cause comes first: a write that names a damaged field, after the latest read. */
export function overlapsIn(steps: readonly TracedStep[], { differences }: Deviation): Overlap[] {
  // The outer names of a long path only say where a response has the object, and most statements have an id.
  const fields = differences
    .flatMap(({ path }) =>
      path
        .slice(1)
        .filter((key) => key.startsWith("."))
        .slice(-2),
    )
    .map((key) => plain(key.slice(1)))
    .filter((name) => name !== "id");
  const hasField = (write: TracedStep) =>
    writtenWordsOf(write.statement).some(
      (word) => fields.includes(plain(word)) && !write.targets.includes(word),
    );
  const writes = steps.filter(({ kind, verb }) => kind !== "read" && verb !== "COMMIT");
  const rivals = writes.filter((one) => !one.isEmpty && visibleAt(one, steps) < Infinity);
  // A read that waited for a lock has seen the other's commit.
  const reads = steps.filter(({ kind, isBlocked }) => kind === "read" && !isBlocked);
  const all = writes.flatMap((write) => {
    const namesField = hasField(write);
    return rivals.flatMap((rival): Overlap[] => {
      const seenAt = visibleAt(rival, steps);
      const [target = ""] = rival.targets;
      const read = reads.findLast(
        ({ slot, callee, targets, at }) =>
          slot === write.slot &&
          callee === rival.callee &&
          targets.includes(target) &&
          at < Math.min(seenAt, write.at),
      );
      // A blocked write goes on only after the other's commit.
      const isLast = Boolean(write.isBlocked) || seenAt < visibleAt(write, steps);
      return read && rival.slot !== write.slot
        ? [{ target, read, rival, write, isLast, namesField }]
        : [];
    });
  });
  return all.sort(
    (a, b) =>
      Number(b.namesField) - Number(a.namesField) ||
      Number(hasField(b.rival)) - Number(hasField(a.rival)) ||
      b.read.at - a.read.at,
  );
}

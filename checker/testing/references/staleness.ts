import type { Case, Reference } from "../reference.ts";
import { type Call, callsOf } from "./calls.ts";
import {
  type Explanation,
  isRead,
  proofsOf,
  resultOf,
  same,
  someExplanation,
  supersededBy,
  typeOf,
} from "./explanations.ts";
import { weakHistory } from "./weak-store.ts";

export const reference: Reference = {
  generate(random) {
    const { ops, options } = weakHistory(random);
    const [versionsMax, withinMs] = [random.below(3), random.below(7)];
    const bounds = random.pick([
      { versionsMax: 0 },
      { versionsMax },
      { withinMs },
      { versionsMax, withinMs },
    ]);
    const settled = random.chance(0.5) && { settledMs: random.below(4) };
    const order = random.pick(["real-time", "causal"]);
    return { ops, options: { ...options, ...bounds, ...settled, order } };
  },
  holds(one) {
    const last = lastWrite(callsOf(one.ops));
    return someExplanation(one, (explanation) => isFresh(one, explanation, last));
  },
};

type LastWrite = { readonly triedMs: number; readonly timedMs: number };

/** Checkers get no times for an operation that failed without a rejection, so the event before it stands in. */
function lastWrite(calls: readonly Call[]): LastWrite {
  const timesOf = ({ startMs, endMs, error }: Call): number[] =>
    error === "timeout" ? [startMs] : [startMs, endMs];
  const triedMs = Math.max(...calls.filter((call) => !isRead(call)).flatMap(timesOf));
  const timed = calls.filter(({ type, error }) => type !== "fail" || error !== "timeout");
  return { triedMs, timedMs: Math.max(...timed.flatMap(timesOf).filter((ms) => ms <= triedMs)) };
}

function isFresh(one: Case, explanation: Explanation, last: LastWrite): boolean {
  const {
    versionsMax = Infinity,
    withinMs = Infinity,
    settledMs,
  } = one.options as Record<string, number>;
  const [type, order] = [typeOf(one), one.options["order"]];
  const shown = (read: Call): readonly Call[] => explanation.shown.get(read) ?? [];
  const isAfter = (read: Call, ms: number): boolean =>
    read.startMs > ms && read.startMs - ms >= (settledMs ?? 0);
  const knownMs = (write: Call): number =>
    Math.min(
      ...proofsOf(explanation, write).map(({ type, endMs }) =>
        type === "info" ? Infinity : endMs,
      ),
    );
  const reads = explanation.reads.filter(
    (read) =>
      settledMs === undefined || (read.startMs > last.triedMs && isAfter(read, last.timedMs)),
  );
  const isWithinBounds = (read: Call): boolean => {
    const missed = explanation.writes.filter(
      (write) =>
        isAfter(read, knownMs(write)) &&
        !(type === "set"
          ? (resultOf(read) as unknown[]).includes(write.input)
          : shown(read).includes(write)) &&
        shown(read).some((older) => supersededBy(explanation, write, order).has(older)),
    );
    const count = new Set(missed.map((write) => (type === "set" ? write.input : write))).size;
    return (
      count <= versionsMax && missed.every((write) => read.startMs - knownMs(write) <= withinMs)
    );
  };
  if (!reads.every(isWithinBounds)) return false;
  if (settledMs === undefined || (versionsMax > 0 && withinMs >= settledMs)) return true;
  const state = (read: Call): unknown =>
    type === "list" && order === "causal"
      ? (resultOf(read) as unknown[]).toSorted()
      : resultOf(read);
  const isAhead = (a: Call, b: Call): boolean =>
    shown(a).some((write) => !isAfter(b, knownMs(write)));
  return reads.every((a) =>
    reads.every((b) => same(state(a), state(b)) || isAhead(a, b) || isAhead(b, a)),
  );
}

import type { Reference } from "../reference.ts";
import { type Call, callsOf, interleave } from "./calls.ts";
import { unreliably } from "./outcomes.ts";

export const reference: Reference = {
  generate(random) {
    const rows = new Set<string>();
    const ops = interleave(random, { count: 2 + random.below(6), clients: 3 }, () => {
      const key = random.pick(["k", "k", ""]);
      const complete = unreliably(random, () => {
        if (rows.has(key) !== random.chance(0.15)) return { type: "fail", error: "exists" };
        rows.add(key);
        return { type: "ok" };
      });
      return { f: "insert", ...(key !== "" && { key }), value: random.below(2), complete };
    });
    return { ops, options: {} };
  },
  holds: ({ ops }) =>
    canRun(
      callsOf(ops).filter(({ type, error }) => type !== "fail" || error === "exists"),
      [],
    ),
};

/** Tries every serial order in real time. An insert with an unknown outcome may also be left out. */
function canRun(left: readonly Call[], rows: readonly Call["key"][]): boolean {
  if (left.length === 0) return true;
  return left.some((next) => {
    if (left.some(({ end }) => end < next.start)) return false;
    const rest = left.filter((one) => one !== next);
    if (rows.includes(next.key)) return next.type !== "ok" && canRun(rest, rows);
    if (next.type === "info" && canRun(rest, rows)) return true;
    return next.type !== "fail" && canRun(rest, [...rows, next.key]);
  });
}

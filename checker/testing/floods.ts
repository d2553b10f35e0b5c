import type { Lookup } from "../checkers/application/evidence/lookups.ts";
import type { Op } from "../history/history.ts";
import { inTurn, type Turn } from "./in-turn.ts";

// Histories in which many lesser anomalies come before the worst one.

export const range = (count: number): number[] => Array.from({ length: count }, (_, n) => n);

function withLines(ops: readonly Op[], lines: Readonly<Record<string, unknown>>): Op[] {
  const added = Object.entries(lines).map(([f, value], at): Op => {
    const index = ops.length + at;
    return { index, time: index * 1e9, process: "nemesis", type: "info", f, value };
  });
  return [...ops, ...added];
}

/** The `writes`, then one round of reads. `states` has, for each key, what n1, n2 and so on return. */
export function replicated(
  writes: readonly Turn[],
  states: Readonly<Record<string, readonly unknown[]>>,
  withinMs = 1000,
): Op[] {
  const reads = Object.entries(states).flatMap(([key, values]) =>
    values.map((value, at) => ({ f: "read", key, value, node: `n${at + 1}` })),
  );
  const readers = Object.fromEntries(reads.map(({ node }, at) => [writes.length + at, node]));
  const lines = { round: { readers }, "last-round": { healedAt: 0, withinMs } };
  return withLines(inTurn(...writes, ...reads), lines);
}

/** On 25 sets, n3 lags. On one more, every replica has lost 60 elements. */
export function divergedAndLost(): Op[] {
  const lagging = range(25).map((n) => `k${n}`);
  const adds = [
    ...lagging.map((key) => ({ f: "add", key, given: 1 })),
    ...range(60).map((given) => ({ f: "add", key: "gone", given })),
  ];
  const states = Object.fromEntries(lagging.map((key) => [key, [[1], [1], []]]));
  return replicated(adds, { ...states, gone: [[], [], []] });
}

/** One order with an unknown outcome is half done. Then 72 acknowledged orders are wrong, and `lost` more are absent. */
export function wrongOrders(lost = 0, drain: object = {}): Op[] {
  const orders = range(73 + lost);
  const ops = inTurn(
    ...orders.map((n): Turn => ({ f: "order", key: `o${n}`, type: n === 0 ? "info" : "ok" })),
  ).map((op): Op => ({ ...op, custom: "write" }));
  const lookups = orders.map(
    (n): Lookup => ({
      request: `GET /orders/o${n}`,
      calls: [2 * n],
      holds: [],
      ...(n > 72 ? { isAbsent: true, response: "404" } : { response: '200 {"charges":2}' }),
    }),
  );
  const control = { isAbsent: true, holds: false };
  // biome-ignore lint/suspicious/noTemplateCurlyInString: This is an expression of a system file.
  const rules = { order: { expect: "${body.charges === 1}", control } };
  return withLines(ops, {
    lookups: { rules, lookups },
    drain: { stage: "end", outcome: "stuck", limitMs: 60_000, ...drain },
  });
}

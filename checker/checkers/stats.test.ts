import t from "tap";
import { isReadOnly } from "../checkers.ts";
import type { Op } from "../history/history.ts";
import { createChecker } from "./stats.ts";

const checker = createChecker(isReadOnly);

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

/** One process after another does `f` and ends with `type`. */
function history(...done: readonly (readonly [f: string, type: Op["type"]])[]): Op[] {
  return done.flatMap(([f, type], process): Op[] => [
    { index: 2 * process, time: 0, process, type: "invoke", f },
    { index: 2 * process + 1, time: 0, process, type, f },
  ]);
}

t.test("a run that did too little is vacuous, never valid", async (t) => {
  const cases = [
    { ops: history(["put", "ok"], ["get", "ok"]), okAtLeast: 1, verdict: "valid" },
    { ops: history(["put", "ok"], ["put", "info"]), okAtLeast: 2, verdict: "vacuous" },
    { ops: history(["put", "ok"], ["get", "info"]), okAtLeast: 1, verdict: "vacuous" },
    { ops: history(["acquire", "ok"], ["release", "ok"]), okAtLeast: 2, verdict: "valid" },
    { ops: history(["put", "ok"]), okAtLeast: undefined, verdict: "vacuous" },
    { ops: [], okAtLeast: 0, verdict: "vacuous" },
  ];
  for (const { ops, okAtLeast, verdict } of cases) {
    const result = checker.check(ops, okAtLeast === undefined ? {} : { okAtLeast }, budget);
    t.equal(result.verdict, verdict, result.summary);
  }
});

t.test("operations are counted by function and by outcome", async (t) => {
  const ops = history(["put", "ok"], ["put", "fail"], ["get", "info"]);
  const { stats } = checker.check(ops, { okAtLeast: 0 }, budget);
  t.match(stats, {
    byFunction: {
      put: { invoke: 2, ok: 1, fail: 1, info: 0 },
      get: { invoke: 1, ok: 0, fail: 0, info: 1 },
    },
  });
});

t.test("a run that sent fewer operations than requested is vacuous", async (t) => {
  /** One every 10 ms for a second, and a read five seconds later. */
  const moments = [...Array.from({ length: 100 }, (_, at) => at * 1e7), 6e9];
  const ops = moments.flatMap((time, process): Op[] => [
    { index: 2 * process, time, process, type: "invoke", f: "put" },
    { index: 2 * process + 1, time, process, type: "ok", f: "put" },
  ]);
  const rated = (rateAtLeastPerSecond: number, overMs?: number) =>
    checker.check(ops, { okAtLeast: 1, rateAtLeastPerSecond, ...(overMs && { overMs }) }, budget);

  t.match(rated(100, 1000), { verdict: /^valid$/, stats: { rate: 100, rateAtLeast: 100 } });
  t.match(rated(101, 1000), {
    verdict: "vacuous",
    summary: "only 100 operations sent per second (minimum 101)",
  });
  t.match(rated(18), { verdict: "vacuous", stats: { rate: 17 } }, "of the whole history");
});

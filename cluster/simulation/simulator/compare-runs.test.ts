import t from "tap";
import { Comparison } from "./compare-runs.ts";

type Run = { readonly history: readonly number[]; readonly trace?: readonly number[] };

/** Each number is the time of one line. */
function compare(...runs: readonly Run[]): void {
  const comparison = new Comparison(4);
  for (const { history, trace = [] } of runs) {
    const run = comparison.next();
    for (const time of history) run.history(`{"time":${time}}`);
    for (const mono of trace) run.trace("n1", `{"mono":${mono}}`);
    run.assertSame();
  }
}

t.test("reports the first difference between two runs of one seed, if there is any", async (t) => {
  const one = { history: [1, 5, 9], trace: [3, 7] };

  t.doesNotThrow(() => compare(one, one));
  t.throws(() => compare(one, { ...one, history: [1, 6, 9] }), {
    name: "DivergenceError",
    message: /seed 4 diverge at line 2 of the history:[\s\S]*"time":5}[\s\S]*"time":6}/,
  });
  t.throws(
    () => compare(one, { history: [1, 5, 10], trace: [3, 8] }),
    /line 2 of the trace of n1/,
    "the earlier one",
  );
  t.throws(() => compare(one, { ...one, trace: [3] }), /second \(no such line/);
  t.throws(() => compare(one, { ...one, trace: [3, 7, 8] }), /first {2}\(no such line/);
});

t.test("a run without traces is compared by its history", async (t) => {
  const sweep = { history: [1, 5] };

  t.doesNotThrow(() => compare(sweep, { ...sweep, trace: [3] }));
  t.throws(() => compare(sweep, { history: [1, 6], trace: [3] }), /line 2 of the history/);
});

t.test("a difference late in a long run is found by its hash", async (t) => {
  const history = Array.from({ length: 8000 }, (_, at) => at);

  t.doesNotThrow(() => compare({ history }, { history }));
  t.throws(() => compare({ history }, { history: history.slice(0, -1) }), /line 8000 /);
  t.throws(
    () => compare({ history }, { history: history.map((time) => (time === 5500 ? 5501 : time)) }),
    /line 5501 of the history:\n.*hash.*\n.*"time":5501/,
  );
});

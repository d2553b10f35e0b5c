import t from "tap";
import type { Op } from "../../history/history.ts";
import { checker } from "./recovery.ts";

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
const options = { withinMs: 10_000 };

type Line = readonly [seconds: number, line: Partial<Op>];

/** Builds a history from lines with times in seconds. Client lines are gets, each by the next process. */
function history(...lines: readonly Line[]): Op[] {
  return lines.map(([seconds, line], index) => {
    return { index, time: seconds * 1e9, process: "nemesis", type: "info", f: "get", ...line };
  });
}

const lost = { f: "quorum", value: { majority: false } };
const back = { f: "quorum", value: { majority: true } };
const invoke = { process: 0, type: "invoke" } as const;
const ok = { process: 0, type: "ok" } as const;
const refused = (error: string): Partial<Op> => ({ process: 0, type: "fail", error });
const end = { f: "end" };

t.test("the first response after a majority returns decides the verdict", async (t) => {
  const cases: { name: string; ops: Op[]; verdict: string; counted: object }[] = [
    {
      name: "answered in time",
      ops: history([1, lost], [2, back], [3, invoke], [4, ok], [30, end]),
      verdict: "valid",
      counted: { met: 1 },
    },
    {
      name: "refused for what the store holds",
      ops: history([1, lost], [2, back], [3, invoke], [4, refused("held")], [30, end]),
      verdict: "valid",
      counted: { met: 1 },
    },
    {
      name: "a queue that was found empty",
      ops: history([1, lost], [2, back], [3, invoke], [4, refused("empty")], [30, end]),
      verdict: "valid",
      counted: { met: 1 },
    },
    {
      name: "refused for other reasons",
      ops: history([1, lost], [2, back], [3, invoke], [4, refused("not-leader")], [30, end]),
      verdict: "invalid",
      counted: { missed: 1 },
    },
    {
      name: "answered too late",
      ops: history([1, lost], [2, back], [3, invoke], [13, ok], [30, end]),
      verdict: "invalid",
      counted: { missed: 1 },
    },
    {
      name: "never answered",
      ops: history([1, lost], [2, back], [3, invoke], [30, end]),
      verdict: "invalid",
      counted: { missed: 1 },
    },
    {
      name: "majority lost again before the bound",
      ops: history([1, lost], [2, back], [3, invoke], [9, lost], [30, end]),
      verdict: "valid",
      counted: { undecided: 1 },
    },
    {
      name: "history ends before the bound",
      ops: history([1, lost], [2, back], [3, invoke], [11, end]),
      verdict: "valid",
      counted: { undecided: 1 },
    },
    {
      name: "nobody asked",
      ops: history([1, lost], [2, back], [30, end]),
      verdict: "valid",
      counted: { undecided: 1 },
    },
    {
      name: "the machine stalled meanwhile",
      ops: history(
        [1, lost],
        [2, back],
        [3, invoke],
        [8, { f: "stall", value: { ms: 900 } }],
        [30, end],
      ),
      verdict: "unknown",
      counted: { stalled: 1 },
    },
    {
      name: "a short stall is no excuse",
      ops: history(
        [1, lost],
        [2, back],
        [3, invoke],
        [8, { f: "stall", value: { ms: 400 } }],
        [30, end],
      ),
      verdict: "invalid",
      counted: { missed: 1 },
    },
    {
      name: "a majority all the time",
      ops: history([1, back], [3, invoke], [30, end]),
      verdict: "valid",
      counted: { met: 0, missed: 0, undecided: 0 },
    },
  ];
  for (const { name, ops, verdict, counted } of cases) {
    const result = checker.check(ops, options, budget);
    t.equal(result.verdict, verdict, name);
    t.match(result.stats, counted, name);
    t.equal(result.anomalies.length, verdict === "invalid" ? 1 : 0, name);
  }
});

t.test("where no recovery was seen, the summary says why", async (t) => {
  const summaryOf = (...lines: Line[]) => checker.check(history(...lines), options, budget).summary;
  t.equal(
    summaryOf([3, invoke], [4, ok], [30, end]),
    "not needed: a majority was always connected",
  );
  t.equal(summaryOf([1, lost], [3, invoke], [30, end]), "not measured: no majority reconnected");
  t.equal(
    summaryOf([1, lost], [2, back], [3, invoke], [9, lost], [30, end]),
    "not measured: a majority reconnected once, but too briefly",
  );
});

t.test(
  "a missed recovery reports when the outage began, and names the first waiting operation",
  async (t) => {
    const served = [
      [0.2, invoke],
      [0.5, ok],
    ] as const;
    const outage = [
      [1, lost],
      [2, back],
      [3, invoke],
    ] as const;
    const late = checker.check(history(...served, ...outage, [13, ok], [30, end]), options, budget);
    t.match(late.anomalies, [
      {
        kind: "stuck",
        since: 2e9,
        operation: 4,
        related: [0, 4],
        expected: /after a majority reconnected at 2\.00 s$/,
        observed: "no operation was acknowledged from 0.50 s to 13.00 s",
      },
    ]);
    const never = checker.check(history(...served, ...outage, [30, end]), options, budget);
    t.match(never.anomalies, [{ observed: "no operation was acknowledged after 0.50 s" }]);
    t.same(never.anomalies[0]?.related, [0]);
  },
);

import t from "tap";
import { isReadOnly } from "../../checkers.ts";
import type { Op } from "../../history/history.ts";
import { createChecker } from "./recovery.ts";

const checker = createChecker(isReadOnly);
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
      ops: history([1, lost], [2, back], [3, invoke], [13, refused("not-leader")], [30, end]),
      verdict: "invalid",
      counted: { missed: 1 },
    },
    {
      name: "nobody asked after one early failure",
      ops: history([1, lost], [2, back], [3, invoke], [4, refused("not-leader")], [30, end]),
      verdict: "valid",
      counted: { undecided: 1 },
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
        [22, { f: "stall", value: { ms: 18_000 } }],
        [30, end],
      ),
      verdict: "unknown",
      counted: { stalled: 1 },
    },
    {
      name: "a stall does not excuse a much longer outage",
      ops: history(
        [1, lost],
        [2, back],
        [3, invoke],
        [8, { f: "stall", value: { ms: 4000 } }],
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
    "not needed: enough nodes were always connected",
  );
  t.equal(summaryOf([1, lost], [3, invoke], [30, end]), "not measured: too few nodes reconnected");
  t.equal(
    summaryOf([1, lost], [2, back], [3, invoke], [9, lost], [30, end]),
    "not measured: enough nodes reconnected once, but too briefly",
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
        expected: /after enough nodes reconnected at 2\.00 s$/,
        observed: "no operation was acknowledged from 0.50 s to 13.00 s",
      },
    ]);
    const never = checker.check(history(...served, ...outage, [30, end]), options, budget);
    t.match(never.anomalies, [{ observed: "no operation was acknowledged after 0.50 s" }]);
    t.same(never.anomalies[0]?.related, [0]);
  },
);

/** How a request ends that is sent after the fault began. Null: it is not sent. */
type Store = (request: { f: string; key: string; second: number }) => Partial<Op> | null;

/** Keys `a` and `b` are each in the shard of that name. The nemesis lines come at 2 s and at 5 s. */
function checkStore(store: Store, before: readonly Partial<Op>[], after: readonly Partial<Op>[]) {
  const lines: Line[] = [];
  for (let second = 0; second < 30; second++) {
    for (const line of { 2: before, 5: after }[second] ?? []) lines.push([second, line]);
    for (const key of ["a", "b"]) {
      for (const f of ["read", "write", "cas"]) {
        const outcome = second < 2 ? ok : store({ f, key, second });
        if (outcome === null) continue;
        const response = { ...outcome, f, key, ...(outcome === ok && { shard: key }) };
        lines.push([second + 0.5, { ...invoke, f, key }], [second + 0.5, response]);
      }
    }
  }
  return checker.check(history(...lines), options, budget);
}

const inject = { f: "inject", value: { id: "kill-1" } };
const withGroups = { f: "inject", value: { id: "kill-1", groups: [] } };
const healed = { f: "healed", value: { id: "kill-1" } };
const judge = { f: "judge", value: { id: "kill-1", healed: true } };
const down = refused("down");
const mismatch = refused("ErrVersion");
const readOnly: Store = ({ f }) => (f === "read" ? ok : down);

t.test("each shard must serve the reads and the writes that it is asked for", async (t) => {
  const cases: [string, Store, string | undefined][] = [
    ["only reads", readOnly, "no write in shard b was acknowledged after 1.50 s"],
    [
      "only writes",
      ({ f }) => (f === "read" ? down : ok),
      "no read in shard b was acknowledged after 1.50 s",
    ],
    [
      "only rejections",
      ({ f }) => ({ read: ok, cas: mismatch })[f] ?? down,
      "no write in shard b was acknowledged after 1.50 s",
    ],
    [
      "late",
      (one) => (one.second < 20 ? readOnly(one) : ok),
      "no write in shard b was acknowledged from 1.50 s to 20.50 s",
    ],
    ["idle", ({ second }) => (second < 7 ? down : null), undefined],
    [
      "a read-only phase between two failures",
      ({ f, second }) =>
        f === "read" || second > 20 ? ok : second < 7 || second === 20 ? down : null,
      undefined,
    ],
    [
      "every write is rejected",
      ({ f, second }) => (second < 7 ? down : ({ read: ok, cas: mismatch }[f] ?? null)),
      undefined,
    ],
  ];
  for (const [name, b, observed] of cases) {
    const store: Store = (request) => (request.key === "a" ? ok : b(request));
    const { anomalies } = checkStore(store, [withGroups, lost], [healed, back, judge]);
    t.same(
      anomalies.map((one) => one.observed),
      observed ? [observed] : [],
      name,
    );
  }
});

t.test("a recovery lasts until writes are back", async (t) => {
  const store: Store = (request) => (request.second < 12 ? readOnly(request) : ok);
  t.match(checkStore(store, [inject, lost], [healed, back]).stats, { recoveriesMs: [7500] });
});

t.test("a stated topology owes more than the assumed majority", async (t) => {
  const verdicts = (before: Partial<Op>[], after: Partial<Op>[]): string[] =>
    [inject, withGroups].map((line) => checkStore(readOnly, [line, ...before], after).verdict);
  t.same(verdicts([lost], [healed, back]), ["invalid", "invalid"], "no fault is left");
  t.same(verdicts([lost], [back]), ["valid", "invalid"], "a fault is still active");
  t.same(verdicts([], [healed, judge]), ["valid", "invalid"], "the quorums were never lost");
});

const phase = { f: "phase", value: { name: "next" } };
const fails = refused("not-leader");
/** One request in each second from `from` to `to`. */
const ask = (from: number, to: number, outcome: Partial<Op>, f = "put") =>
  Array.from({ length: to - from + 1 }, (_, at): Line[] => [
    [from + at, { ...invoke, f }],
    [from + at + 0.1, { ...outcome, f }],
  ]).flat();

t.test("the limit does not run during a phase without requests", async (t) => {
  const before: Line[] = [...ask(0, 0, ok), [1, lost], [2, back], ...ask(3, 6, fails), [7, phase]];
  const resultOf = (...lines: Line[]) =>
    checker.check(history(...before, ...lines), options, budget);
  const afterQuiet = (...lines: Line[]) => resultOf([20, phase], ...lines);

  t.match(afterQuiet(...ask(20, 30, ok)), { verdict: /^valid/, summary: /^not measured/ });
  t.same(afterQuiet(...ask(20, 30, ok)).stats?.["recoveriesMs"], []);
  t.same(resultOf([9, phase], ...ask(9, 30, ok)).stats?.["recoveriesMs"], [7100]);
  t.equal(afterQuiet(...ask(20, 20, fails), ...ask(21, 30, ok)).verdict, "valid", "one failure");
  const fault: Line[] = [[20, { f: "inject", value: { id: "later" } }], ...ask(20, 26, fails)];
  t.equal(afterQuiet(...fault, ...ask(27, 30, ok)).verdict, "vacuous", "a later fault");
  t.equal(afterQuiet(...fault).verdict, "invalid", "it never comes back");
  t.match(afterQuiet([21, lost], [22, back], ...ask(23, 24, ok)).summary, /; 1 not measured$/);
  t.equal(afterQuiet().verdict, "valid", "the quiet phase is the last");
  t.equal(resultOf([15, lost], [20, phase]).verdict, "valid", "the majority is lost again");
  t.equal(afterQuiet(...ask(20, 26, fails), ...ask(27, 30, ok)).verdict, "invalid", "5 s + 7 s");
  t.match(
    afterQuiet(...ask(20, 20, ok, "get"), ...ask(21, 29, fails), ...ask(30, 30, ok)).anomalies,
    [{ since: 2e9, observed: "no write was acknowledged from 0.10 s to 30.10 s" }],
  );
});

t.test(
  "a long outage that a fault after a quiet phase can explain is neither an anomaly nor a pass",
  async (t) => {
    const fault = (from: number, to: number, ready = to): Line[] => [
      [from, { f: "inject", value: { id: from } }],
      [to, { f: "healed", value: { id: from } }],
      [ready, { f: "judge", value: { id: from, healed: true } }],
    ];
    /** The majority returns at 2 s, and the quiet phase starts then. */
    const verdictOf = (quietUntil: number, downUntil: number, ...faults: Line[]) => {
      const lines: Line[] = [
        ...ask(0, 0, ok),
        [1, lost],
        [2, back],
        [2, phase],
        [quietUntil, phase],
      ];
      lines.push(...faults, ...ask(quietUntil, downUntil - 1, fails), ...ask(downUntil, 90, ok));
      return checker.check(history(...lines.sort(([a], [b]) => a - b)), options, budget).verdict;
    };

    t.equal(verdictOf(20, 80, ...fault(13, 14)), "invalid", "healed during the quiet phase");
    t.equal(verdictOf(20, 34, ...fault(24, 25)), "vacuous", "in time after the heal");
    t.equal(verdictOf(20, 36, ...fault(24, 25)), "invalid", "late after the heal");
    t.equal(verdictOf(20, 50, ...fault(24, 25), ...fault(33, 45)), "vacuous", "successive faults");
    t.equal(
      verdictOf(20, 50, ...fault(24, 25), ...fault(36, 45)),
      "invalid",
      "late between faults",
    );
    t.equal(verdictOf(20, 50, ...fault(21, 45), ...fault(24, 25)), "vacuous", "overlapping faults");
    t.equal(
      verdictOf(20, 35, ...fault(20, 34), [32, lost], [34, back]),
      "vacuous",
      "majority lost",
    );
    t.equal(verdictOf(7, 25, ...fault(7, 24)), "vacuous", "no request before the fault");
    t.equal(verdictOf(7, 25, ...fault(11, 24)), "invalid", "still down before the fault");
    t.equal(verdictOf(2.01, 25, ...fault(2.01, 24)), "invalid", "an instant without requests");
    t.equal(verdictOf(20, 36, ...fault(20, 22, 35)), "vacuous", "a slow restart");
    t.equal(verdictOf(4, 60, ...fault(3.2, 3.3), ...fault(11, 60)), "invalid", "seen down between");
    t.equal(verdictOf(20, 29, ...fault(20, 28)), "valid", "within the first limit");
    const read = ask(20.5, 20.5, ok, "get");
    t.equal(verdictOf(20, 34, ...read, ...fault(24, 25)), "vacuous", "reads return first");
    t.equal(verdictOf(20, 80, ...read, ...fault(24, 25)), "invalid", "only reads return");
    const stall: Line = [34, { f: "stall", value: { ms: 2000 } }];
    t.equal(verdictOf(20, 36, ...fault(24, 25), stall), "unknown", "a stall after the heal");

    const anomaliesOf = (...requests: Line[]) => {
      const lines: Line[] = [[1, lost], [2, back], [2, phase], [20, phase], ...fault(20, 35)];
      lines.push(...requests, ...ask(50, 50, ok));
      return checker.check(history(...lines.sort(([a], [b]) => a - b)), options, budget).anomalies;
    };
    t.same(anomaliesOf(...ask(20, 34, fails)), [], "no request after the heal");
    t.same(
      anomaliesOf(...ask(20, 32, fails), ...ask(33, 33, ok), ...ask(34, 49, fails)),
      [],
      "back during the fault",
    );
    t.match(anomaliesOf(...ask(20, 49, fails)), [{ expected: "after a fault ended at 35.00 s" }]);
  },
);

t.test("no outage is proven where clients did not ask", async (t) => {
  const verdictOf = (...lines: Line[]) => {
    const all: Line[] = [
      ...ask(0, 0, ok),
      [1, withGroups],
      [1, lost],
      [2, healed],
      [2, back],
      ...lines,
    ];
    return checker.check(history(...all.sort(([a], [b]) => a - b)), options, budget).verdict;
  };
  const readOnlyPhase = (from: number, to: number): Line[] => [
    [from, phase],
    ...ask(from + 0.5, to - 0.5, ok, "get"),
    [to, phase],
  ];
  const kill: Line = [9, { f: "inject", value: { id: "kill-2" } }];
  const slow = { process: 1, f: "put" };
  const lostRequest: Line[] = [
    [2.5, { ...slow, type: "invoke" }],
    [17.5, { ...slow, type: "info" }],
  ];

  const early = [...ask(2, 4, fails), ...readOnlyPhase(5, 9)];
  const again = (until: number) => [...ask(9, until, fails), ...ask(until + 1, 20, ok)];
  const quiet: Line[] = [[3, phase], [20, phase], ...ask(20, 30, ok)];

  t.equal(verdictOf(...early, kill, ...again(13)), "valid", "two outages around reads");
  t.equal(verdictOf(...early, ...again(17)), "invalid", "without another fault, they add up");
  t.equal(verdictOf(...lostRequest, ...quiet), "valid", "a lost request times out in the quiet");
  t.equal(verdictOf(...lostRequest, ...ask(3, 30, ok, "get")), "valid", "or while others read");
  t.equal(verdictOf(...quiet, ...ask(3, 3, fails)), "valid", "a phase's only request fails");
});

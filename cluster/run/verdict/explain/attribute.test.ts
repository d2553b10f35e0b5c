import assert from "node:assert/strict";
import type { Anomaly, Op } from "porcupine-ts";
import type { CheckedLog } from "porcupine-ts/internal";
import t from "tap";
import { symptomsOf } from "../../../../reports/campaign/files/digest.ts";
import { findingId, nameFinding } from "../../../../reports/campaign/findings/name-finding.ts";
import { worstAnomaly } from "../../../../reports/explanation/ranking.ts";
import { tableOf } from "../../../../reports/operations/table-builder.ts";
import { suspectClause, suspectView } from "../../../../reports/wording/suspect.ts";
import { addSecret } from "../../../interfaces/secrets/secrets.ts";
import { applicationRun, type Planned } from "../../testing/application-run.ts";
import { logsToCheck } from "../checks/logs-to-check.ts";
import { attributed } from "./attribute.ts";

const faults: Planned[] = [
  [5, "refuse-requests", "api db"],
  [6.5, "kill-caller", "worker queue"],
  [10, "kill", "db"],
  [13, "lose-responses", "worker queue"],
  [16, "drop-requests", "api db"],
  [18, "lose-responses", "api db"],
  [25, "drop-requests", "api queue", { effective: null, missed: "no traffic" }],
];
const plain = applicationRun(faults);
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, n) => from + n);

function attribute(anomaly: Anomaly | Anomaly[], run = plain, logs: CheckedLog[] = [], stats = {}) {
  const check = {
    checker: "c",
    verdict: "invalid",
    summary: "",
    anomalies: [anomaly].flat(),
    stats,
    tookMs: 0,
  } as const;
  const checks = attributed([check], { ...run, logs: () => logs }, tableOf(run.load.ops));
  assert(checks[0]?.attribution);
  return {
    ...checks[0].attribution,
    first: checks[0].anomalies[0],
    worst: worstAnomaly(checks[0]),
    symptoms: symptomsOf({ checks }),
  };
}

t.test("the suspect has the faults that coincide best with all failed calls", async (t) => {
  const quiet = "no fault was active during most of the affected operations";
  const cases: [string, number[], string][] = [
    ["during a fault", [55], "a possible cause is api → db"],
    ["queued work meets the next fault", [62], "a possible cause is worker → queue"],
    ["the first call does not decide", [52, 64, 129], "a possible cause is worker → queue"],
    ["a broken connection outlasts its fault", [111], "a possible cause is db"],
    ["everything fails from some moment on", [20, ...range(104, 300)], "the likely cause is db"],
    [
      "one of two replicas fails from then on",
      range(52, 150).map((n) => 2 * n),
      "the likely cause is db",
    ],
    ["everything fails from the start", range(1, 300), "no fault was active"],
    ["a fault without traffic", [255], quiet],
    ["one distant fault", [82, 280], quiet],
    ["several calls agree", [52, 53, 54, 105], "the likely cause is api → db"],
    ["a minority", [10, 20, 52, 53, 54, 134, 135], "a possible cause is api → db"],
    ["a service and an edge to it", [52, 53, 54, 104, 105, 134, 135], "the likely cause is db"],
    ["mostly without faults", [10, 55, 280], quiet],
  ];
  for (const [title, numbers, expected] of cases) {
    const found = attribute(plain.failed(numbers));
    t.equal(suspectClause(found), expected, title);
    t.same(found.symptoms, [{ checker: "c", class: "custom", rule: null }], "the same finding");
  }
  t.equal(
    suspectView(attribute(plain.failed([10, 52, 64, 129])), []).reason,
    "2 of 4 affected operations ran, or had background work, during or close to kill-caller-2, lose-responses-4 (others: 1 near api → db, " +
      "1 while no fault was active). Timing alone does not prove the cause.",
  );
});

t.test("a call that the system never served is not called rejected", async (t) => {
  for (const [end, text] of [
    [{ error: "ECONNREFUSED" }, "failed: ECONNREFUSED"],
    [{ error: "sold-out", rejected: true }, "rejected: sold-out"],
  ] as const) {
    const ops = plain.load.ops.map((op) =>
      op.type === "ok" ? { ...op, ...end, type: "fail" as const } : op,
    );
    const { calls } = attribute(plain.failed([55]), { ...plain, load: { ...plain.load, ops } });
    t.match(calls[0]?.text, text);
  }
});

t.test("an outage points to the fault at its start, and a crash to no later fault", async (t) => {
  const down = applicationRun(faults, { downFrom: 10.5 });
  const outage = attribute({ kind: "stuck", since: 26e9, related: [] }, down);
  t.match(outage, { basis: "onset", faults: ["kill-3"] });

  const detail = { kind: "exit", reason: "", isCorrupt: false } as const;
  const crash = attribute({ kind: "gave-up", time: 6.4e9, related: [], detail });
  t.same(crash.faults, ["refuse-requests-1"]);

  const cut = ["api-1", "worker"].map((from) => ({ from, to: "db" }));
  const edges = ["api", "worker"].map((caller) => ({ caller, callee: "db", perSecond: 9 }));
  const exit: Anomaly = { kind: "gave-up", time: 5.5e9, nodes: ["worker"], related: [], detail };
  const partition: Planned[] = [[5, "partition", "db", { effect: { cut } }]];
  t.same(attribute(exit, applicationRun(partition, { edges })).suspect, {
    caller: "worker",
    callee: "db",
  });
  t.same(
    attribute(exit, applicationRun(partition)).suspect,
    { service: "worker" },
    "without edges",
  );
});

t.test("an invariant leads to calls through its values, or else to a silent edge", async (t) => {
  const output = (observed: string): Anomaly => ({ kind: "custom", related: [], observed });
  t.match(attribute(output("v105|2\nipv4 v55x")), { failed: 1, suspect: { service: "db" } });
  t.match(attribute(output("17")), { basis: "none", suspect: null });

  const edges = [{ caller: "worker", callee: "db", perSecond: 9, silentAfter: "kill-3" }];
  const silent = attribute(output("17"), applicationRun(faults, { edges }));
  t.match(silent, { basis: "silence", faults: ["kill-3"] });

  const few = attribute(plain.failed([210, 230, 280]), applicationRun(faults, { edges }));
  t.match(few, { basis: "silence", faults: ["kill-3"] }, "the callers never recovered");

  const queued = attribute(plain.failed(range(52, 300)), applicationRun(faults, { edges }));
  t.match(queued, { basis: "onset", faults: ["kill-3"] }, "a backlog is older than its fault");
});

t.test("calls that the check could not decide do not end a streak of failures", async (t) => {
  const edges = [{ caller: "worker", callee: "db", perSecond: 9, silentAfter: "kill-1" }];
  const run = applicationRun([[10, "kill", "db"]], { edges });
  const decided = run.failed(range(4, 20).map((n) => 15 * n));
  const undecidedCalls = run.failed(range(60, 300).filter((n) => n % 15 > 0)).related;

  t.match(attribute(decided, run, [], { undecidedCalls }), { basis: "onset", faults: ["kill-1"] });
  t.equal(attribute(decided, run).suspect, null, "successful calls do");
});

t.test("log lines match whole values, and are capped, masked and escaped", async (t) => {
  addSecret("attribution-password");
  const log = (node: string, texts: string[]) => ({ node, lines: texts.map((text) => ({ text })) });
  const found = attribute(plain.failed([2]), plain, [
    log("api", ["v21", "GET /v2/x", "node v2.1", "dev2", "job_v2 attribution-password\u0007"]),
    log("db", [`${"x".repeat(900)} v2 ${"y".repeat(900)}`, ...Array(8).fill("ref=v2.")]),
  ]);

  const [first, long, ...rest] = suspectView(found, []).calls[0]?.logs ?? [];
  t.equal(first, "api | job_v2 ***\\u0007");
  t.match(long, /^db {2}\| …x{149} v2 y{145}…$/);
  t.same(rest, [...Array(5).fill("db  | ref=v2."), "3 more lines in logs/"]);
});

t.test("the log lines of lookups are left out, but a late job is not", async (t) => {
  const value = { lookups: [{ request: "GET /b/v7" }] };
  const line = {
    index: 999,
    time: 50e9,
    process: "nemesis",
    type: "info",
    f: "lookups",
    value,
  } as const;
  const load = { ...plain.load, ops: [...plain.load.ops, line] };
  const [early, late] = ["Jan  1 00:00:01 PUT /b/v7", "Jan  1 00:00:45 v7"];
  const texts = { "api-1": `${early}\n${late}`, "api-2": "GET /b/v7 200", worker: late };
  const logs = logsToCheck(texts, { ...load, startedMs: 0, endNs: 60e9, safeUntilNs: Infinity });

  t.same(attribute(plain.failed([7]), { ...plain, load }, logs).calls[0]?.logs, [
    { node: "api-1", text: early },
    { node: "worker", text: late },
  ]);
});

t.test("the first anomaly and the suspect's first example are the same call", async (t) => {
  const { related } = plain.failed([105, 54, 53, 52]);
  const found = attribute(related.map((operation) => ({ kind: "custom", operation, related: [] })));

  t.same([found.first?.operation, found.calls[0]?.index], [related[1], related[1]]);
});

t.test("the example is of the worst class, and the finding keeps its name", async (t) => {
  const [early, far, near] = plain.failed([53, 280, 52]).related;
  const of = (name: string, operation?: number) =>
    ({
      kind: name === "lost-call" ? "lost-write" : "custom",
      class: name,
      operation,
      related: [],
    }) as Anomaly;

  const found = attribute([
    of("half-done-call", early),
    of("lost-call", far),
    of("lost-call", near),
  ]);
  t.same(
    [found.first?.operation, found.worst?.operation, found.calls[0]?.index],
    [early, near, near],
  );
  const lone = attribute([
    of("half-done-call", early),
    of("half-done-call", near),
    of("lost-call", far),
  ]);
  t.match(
    lone.calls[0],
    { index: far, fault: null },
    "even if it is not near the suspect's faults",
  );
  const rows = attribute({ kind: "custom", related: [], observed: "v105\nv52\nv53" });
  t.match(rows.calls[0]?.text, /v105/, "an invariant's first row");
});

t.test("replicas count together, and so do the callers of one service", async (t) => {
  const viewOf = (places: string[], counts: number[]) => {
    const run = applicationRun(places.map((on, at) => [5 * (at + 1), "lose-responses", on]));
    const numbers = counts.flatMap((count, at) => range(50 * (at + 1), 50 * (at + 1) + count));
    const { title, reason } = suspectView(attribute(run.failed(numbers), run), []);
    return `${title}. ${reason.replace(/ ran, .* to lose[^(.]*|. Timing.*/g, "")}`;
  };

  t.equal(
    viewOf(["w1 pay", "w2 pay", "api db"], [4, 4, 5]),
    "Likely cause: w1 and w2 → pay. 8 of 13 affected operations(others: 5 near api → db)",
  );
  t.match(
    viewOf(["api db-1", "api db-2", "api queue"], [4, 4, 5]),
    "Likely cause: api → db-1 and db-2.",
  );
  t.match(
    viewOf(["api db", "worker db", "api queue"], [5, 4, 3]),
    "Likely cause: api and worker → db. 9 of 12",
  );
  t.match(
    viewOf(["api db", "worker db"], [8, 2]),
    "Likely cause: api → db. 8 of 10",
    "one edge suffices",
  );
  t.match(viewOf(["api db", "api queue", "worker ui"], [5, 4, 3]), "Possible cause: api → db");
});

t.test(
  "the calls of a check's examples are not passed off as all affected operations",
  async (t) => {
    const found = attribute({ ...plain.failed([52, 53, 54]), count: 85 });
    t.match(suspectView(found, []).reason, /^3 of 3 sampled operations /);
  },
);

t.test("each invariant is a finding of its own", async (t) => {
  const symptoms = ["a", "b"].map((checker) => ({
    checker,
    class: "failed-invariant",
    rule: null,
  }));
  t.same(nameFinding("app", symptoms), ["app, failed invariant, a", "app, failed invariant, b"]);
});

t.test("the classes of `eventually` are one finding", async (t) => {
  const ids = ["lost-call", "half-done-call", "wrong-final-state"].flatMap((name) =>
    nameFinding("app", [{ checker: "eventually", class: name, rule: null }]).map(findingId),
  );
  t.equal(new Set(ids).size, 1);
});

t.test("the first failure includes the later steps of its journey", async (t) => {
  const journey = { id: "j1", name: "rename" };
  const ops = plain.load.ops.map((op) => (op.time < 5.5e9 ? { ...op, journey } : op));
  const run = { ...plain, load: { ...plain.load, ops } } as typeof plain;

  t.same(attribute(plain.failed(range(1, 300)), run).faults, ["refuse-requests-1"]);
});

t.test("a fault is a suspect until its target has recovered", async (t) => {
  const dead = applicationRun([[5, "kill", "worker", { healed: false }]]);
  const expected = { faults: ["kill-1"], unrecovered: ["worker"] };
  const restart: Anomaly = { kind: "gave-up", time: 29e9, nodes: ["worker"], related: [] };
  t.match(attribute(restart, dead), expected, "a failed restart");
  t.match(attribute(dead.failed([200, 250]), dead), expected, "much later calls");
  t.match(attribute({ kind: "custom", related: [] }, dead), expected, "a check without calls");

  const revived = applicationRun([
    [5, "kill", "worker", { healed: false }],
    [9, "kill", "worker", { healed: true }],
  ]);
  t.equal(attribute(revived.failed([200, 250]), revived).suspect, null, "after another restart");

  const entry = applicationRun([[5, "kill", "api-1"]], { downFrom: 5 });
  const ops = entry.load.ops.map((op) => ({ ...op, node: "api-1" }));
  const silent = attribute(entry.failed([200]), { ...entry, load: { ...entry.load, ops } });
  t.match(suspectView(silent, []).reason, "never saw api-1 recover", "despite its probe");
});

/** Replaces the lines of the call `v20` and its successors with these lines of the run. */
function withLines(run: typeof plain, lines: [second: number, f: string, value: object][]) {
  const ops = run.load.ops.map((op): Op => {
    const [second, f, value] = lines[op.index - 38] ?? [];
    return f
      ? { ...op, process: "nemesis", type: "info", time: Number(second) * 1e9, f, value }
      : op;
  });
  return { ...run, load: { ...run.load, ops } };
}

t.test("a call is exposed for as long as background work took in the warm-up", async (t) => {
  const run = applicationRun([
    [9.3, "lose-responses", "api db"],
    [14, "kill", "worker"],
  ]);
  const seen = (holds: number[]) => ({ lookups: [{ request: "GET /v1", calls: [0], holds }] });
  const suspectIf = (holdsAtFirst: number[]) => {
    const observed = withLines(run, [
      [1, "lookups", seen(holdsAtFirst)],
      [5, "lookups", seen([0])],
      [5, "drain", {}],
      [5, "warm-up", {}],
    ]);
    return suspectClause(attribute(run.failed(range(102, 108)), observed));
  };

  t.equal(suspectIf([]), "the likely cause is worker");
  t.equal(suspectIf([0]), "the likely cause is api → db", "without background work");
});

t.test("a fault is a weak suspect if the logs show that the calls' work met it", async (t) => {
  const run = applicationRun([[20, "kill", "worker"]]);
  const numbers = range(100, 106);
  const loggedAt = (second: number) => {
    const lines = numbers.map((n) => ({ text: `job v${n}`, time: second * 1e9 }));
    return attribute(run.failed(numbers), run, [{ node: "worker", lines }]);
  };

  t.equal(suspectClause(loggedAt(20)), "a possible cause is worker");
  t.equal(loggedAt(12).suspect, null, "the work was done earlier");
  t.equal(loggedAt(40).suspect, null, "the lines of the final lookups");
});

t.test("errors during the affected operations are shown without a unique value", async (t) => {
  const lines = Object.entries({
    "warning: slow start 1": 1,
    "warning: slow start 2": 5.2,
    'ok {"error":null}': 5.2,
    "DbError: connection 7 lost, password=hunter2x": 5.21,
    "    at onError (db.js)": 5.21,
    "DbError: connection 8 lost, password=hunter2x": 5.31,
    "Error: unrelated": 9,
  }).map(([text, second]) => ({ text, time: second * 1e9 }));

  const found = attribute(plain.failed([52, 53]), plain, [{ node: "api-1", lines }]);

  t.same(suspectView(found, []).errors.lines, [
    "5.21 s api-1 (2 times) | DbError: connection 7 lost, password=***",
  ]);
  t.same(Object.values(found.faultsByCall ?? {}), Array(2).fill("refuse-requests-1"));
});

t.test("an error that accompanies several calls precedes a burst", async (t) => {
  const burst = Array(9).fill({ text: "Error: burst", time: 5.2e9 });
  const steady = [5.2e9, 5.8e9].map((time) => ({ text: "Error: steady", time }));

  const found = attribute(plain.failed([52, 58]), plain, [
    { node: "db", lines: [...burst, ...steady] },
  ]);

  t.match(found.errors, [{ count: 2 }, { count: 9 }]);
});

t.test("a slowdown yields to a fault inside it that most calls agree on", async (t) => {
  const run = applicationRun([
    [1, "slow-links", "worker db"],
    [10, "kill", "worker"],
  ]);
  const blamed = (effect: object, numbers: number[], logs: CheckedLog[] = []) => {
    const records = run.load.records.map((one, at) =>
      at === 0 ? { ...one, effect, healedAt: 25e9 } : one,
    );
    return attribute(run.failed(numbers), { ...run, load: { ...run.load, records } }, logs).faults;
  };
  const logs = [{ node: "worker", lines: [{ text: "running: v40, v50, v60", time: 10.1e9 }] }];

  t.same(blamed({ slow: [] }, [97, 99, 102]), ["kill-2"]);
  t.same(blamed({ slow: [] }, [40, 50, 60], logs), ["kill-2"], "work that lasted until then");
  t.same(blamed({ slow: [] }, [40, 102, 160, 200]), ["slow-links-1"], "failures throughout");
  t.same(blamed({ cut: [] }, [97, 99, 102]), ["slow-links-1"], "more than a slowdown");
});

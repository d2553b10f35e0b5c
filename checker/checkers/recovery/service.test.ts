import t from "tap";
import type { CheckOptions } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import { unlimited } from "../../testing/script.ts";
import { checker } from "./service.ts";

/** The start and end in milliseconds, and the outcome. */
type Call = readonly [from: number, to: number, end?: "ok" | "info" | string];
type Line = readonly [ms: number, f: string, value: object];

/** A history of nemesis lines and of calls, each by a separate process. */
function history(calls: readonly Call[], lines: readonly Line[] = []): Op[] {
  const ofClients = calls.flatMap(([from, to, end = "ok"], process) => {
    const error = end === "ok" || end === "info" ? {} : { error: end };
    const type = "error" in error ? "fail" : end;
    return [
      { at: from, process, type: "invoke", f: "get" },
      { at: to, process, type, f: "get", ...error },
    ];
  });
  const ofNemesis = lines.map(([at, f, value]) => {
    return { at, process: "nemesis", type: "info", f, value };
  });
  return [...ofClients, ...ofNemesis]
    .sort((a, b) => a.at - b.at)
    .map(({ at, ...op }, index) => ({ ...op, index, time: at * 1e6 }) as Op);
}

/** `count` calls, one every 10 ms starting at `from`, each lasting `tookMs`. */
function calls(count: number, tookMs: number, end = "ok", from = 0): Call[] {
  return Array.from({ length: count }, (_, at) => [from + 10 * at, from + 10 * at + tookMs, end]);
}

function verdictOf(ops: readonly Op[], options: CheckOptions): string {
  const { verdict, summary } = checker.check(ops, options, unlimited);
  return `${verdict}: ${summary}`;
}

t.test("p99 is below its bound if fewer than 1 of 100 took longer", async (t) => {
  const options = { p99BelowMs: 200 };
  const evaluate = (...all: readonly Call[]) => verdictOf(history(all), options);

  t.equal(evaluate(...calls(199, 5), [0, 900]), "valid: p99 latency 5 ms (limit 200 ms)");
  t.match(evaluate(...calls(197, 5), ...calls(3, 900)), /^invalid: .*: 3 of 200 operations/);
  t.match(evaluate(...calls(99, 5)), /^vacuous: only 99 operations .* needs 100/);
  t.match(evaluate(...calls(5, 200)), /^invalid/, "no 95 more could mend that");
  const hung = calls(3, 1000, "info");
  t.match(evaluate(...calls(197, 5), ...hung), /^invalid/, "who got no answer waited that long");
  const reset = calls(30, 1, "info");
  t.equal(
    evaluate(...calls(170, 5), ...reset),
    "valid: p99 latency 5 ms (limit 200 ms)",
    "a quick reset is no answer",
  );
});

t.test("a rejection based on the store's contents is not an error, but others are", async (t) => {
  const evaluate = (...all: readonly Call[]) => verdictOf(history(all), { errorsBelow: "1%" });

  t.match(evaluate(...calls(199, 5), [0, 5, "not-leader"]), /^valid: 1 of 200 .* \(0\.50%/);
  t.match(evaluate(...calls(198, 5), ...calls(2, 5, "info")), /^invalid: 2 of 200 .*limit 1%/);
  t.match(evaluate(...calls(100, 5), ...calls(100, 5, "ErrVersion")), /^valid: 0 of 200/);
  t.match(evaluate(...calls(99, 5)), /^vacuous/);
  t.match(evaluate(...calls(2, 5, "info")), /^invalid/);
});

t.test("an outage lasts from the last response to the next one", async (t) => {
  const evaluate = (...all: readonly Call[]) => verdictOf(history(all), { goneAtMostMs: 3000 });
  const before = calls(10, 5);

  t.match(evaluate(...before, [80, 2900], [4000, 4001]), /^valid: longest outage 2,805 ms/);
  t.match(
    evaluate(...before, [90, 3200]),
    /^invalid: no client was served from 0\.10 s to 3\.20 s/,
  );
  t.match(evaluate(...before, ...calls(400, 5, "ECONNREFUSED", 100)), /^invalid/, "to the end");
  t.match(evaluate(...calls(400, 5, "empty")), /^valid/);
  t.match(evaluate(...before), /^vacuous: the load lasted only 95 ms/);
});

t.test("time without requests is not an outage", async (t) => {
  const evaluate = (...all: readonly Call[]) => verdictOf(history(all), { goneAtMostMs: 3000 });
  const failed = calls(200, 5, "ECONNREFUSED", 100);
  const before = [...calls(10, 5), ...failed];

  t.match(
    evaluate(...before, [9000, 9005]),
    /^valid: longest outage 1,995 ms/,
    "settling after the load",
  );
  t.match(evaluate(...before, [9000, 9005, "info"], [9100, 9105]), /^invalid/, "it was still gone");
});

t.test("the store is not blamed while the machine stalls or there is no majority", async (t) => {
  const options = { p99BelowMs: 200, errorsBelow: "1%", goneAtMostMs: 3000 };
  const slow = [...calls(200, 5), ...calls(20, 4000, "info", 2500), ...calls(200, 5, "ok", 7000)];
  const stall: Line = [5000, "stall", { ms: 900 }];
  const outage: readonly Line[] = [
    [2400, "quorum", { majority: false }],
    [6800, "quorum", { majority: true }],
  ];

  t.match(verdictOf(history(slow), options), /^invalid: .*; .*; /);
  t.match(verdictOf(history(slow, [stall]), options), /^unknown: .*but the host had stalled/);
  t.match(verdictOf(history(slow, [stall]), { goneAtMostMs: 2000 }), /^invalid/);
  const unseen: Line = [0, "unseen-stalls", { reason: "it may starve" }];
  t.match(verdictOf(history(slow, [unseen]), options), /^unknown: .*but it may starve/);
  t.match(verdictOf(history(slow, outage), options), /^valid/);
});

t.test("a request without a completion is an error, unless it has only just begun", async (t) => {
  const whole = history([...calls(8, 5, "not-held"), ...calls(3, 900), [74, 900]]);

  t.match(checker.check(whole.slice(0, -4), { errorsBelow: "20%" }, unlimited), {
    verdict: "invalid",
    stats: { errors: 3 },
    accounting: { examined: 11, skipped: { "still-in-flight": 1 } },
  });
});

t.test("a history without times cannot test a latency bound", async (t) => {
  const ops = history(calls(200, 5)).map((op) => ({ ...op, time: 0 }));

  t.match(verdictOf(ops, { p99BelowMs: 1 }), /^vacuous: the history has no times/);
});

t.test("without a bound nothing is claimed", async (t) => {
  t.match(verdictOf(history(calls(200, 5)), {}), /^unknown: no limit is set/);
});

t.test("with a phase, the bounds apply to the operations that it invoked", async (t) => {
  const ops = history(
    [...calls(200, 5, "ok", 1), ...calls(10, 4000, "info", 2100), ...calls(200, 5, "ok", 7001)],
    [
      [0, "phase", { name: "load" }],
      [2050, "phase", { name: "chaos" }],
      [2300, "phase", { name: "read" }],
      [9500, "phase", { name: null }],
    ],
  );
  const options = { p99BelowMs: 200, errorsBelow: "1%", goneAtMostMs: 1500 };

  t.match(verdictOf(ops, { ...options, phase: "load" }), /^valid/);
  t.match(verdictOf(ops, { ...options, phase: "chaos" }), /^invalid: .*10 of 10 .*no client was/);
  t.match(verdictOf(ops, { ...options, phase: "read" }), /^valid: .*0 of 200/);
  t.equal(verdictOf(ops, { ...options, phase: "late" }), "vacuous: phase late never started");
});

t.test("a phase without requests is not part of an outage", async (t) => {
  const failures = [...calls(200, 5, "info"), ...calls(200, 5, "info", 17_005)];
  const phases = [2000, 17_000].map((at): Line => [at, "phase", { name: `${at}` }]);
  const within = (goneAtMostMs: number, ...more: Call[]) =>
    verdictOf(history([...failures, ...more], phases), { goneAtMostMs });

  t.match(within(5000), /^vacuous: the load lasted only 4,000 ms/);
  t.match(within(5000, [25_000, 25_005]), /^valid: longest outage 4,000 ms/);
  t.match(within(3000), /^invalid: .* to 19.00 s \(4,000 ms under load\)/, "both sides add up");
  t.match(within(5000, [1000, 18_000, "info"]), /^invalid/, "a client was waiting");
  t.match(within(5000, [9000, 9005, "info"]), /^invalid/, "the phase had a request");
});

t.test("the outages of two faults around a quiet phase are not one long outage", async (t) => {
  const load = [
    ...calls(200, 5, "info"),
    ...calls(200, 5, "info", 17_005),
    ...calls(200, 5, "ok", 19_010),
  ];
  const phases = [2000, 17_000].map((at): Line => [at, "phase", { name: `${at}` }]);
  const ops = history(load, [...phases, [17_001, "inject", { id: "kill-2" }]]);

  t.match(verdictOf(ops, { goneAtMostMs: 3000 }), /^vacuous: .* service may have returned/);
  t.match(verdictOf(ops, { goneAtMostMs: 4500 }), /^valid: longest outage 1,995 ms/);
  t.match(verdictOf(ops, { goneAtMostMs: 1500 }), /^invalid/);
});

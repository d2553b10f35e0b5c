import t from "tap";
import type { Budget } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import { checker } from "./liveness.ts";

const unbounded: Budget = {
  stepsMax: Infinity,
  configurationsMax: Infinity,
  shouldStop: () => false,
};

function line(f: string, value: object, index = 0): Op {
  return { index, time: 30e9 + index, process: "nemesis", type: "info", f, value };
}

const core = ["n1", "n2", "n4"];
const late = {
  core,
  writtenMs: 120,
  caughtUpMs: null,
  missing: "n4 had applied 7 of 12 committed entries",
};

t.test("a core that elects a leader, writes and catches up in time is live", async (t) => {
  const value = { core, writtenMs: 120, caughtUpMs: 400.4, missing: null };

  const { verdict, summary } = checker.check([line("liveness", value)], {}, unbounded);

  t.equal(verdict, "valid");
  t.equal(summary, "caught up in 400 ms (limit 10 s)");
});

t.test("a run that ignored heal: majority proves nothing about it", async (t) => {
  const value = { core, writtenMs: 120, caughtUpMs: 400, missing: null };
  const verdictOf = (seen: object) =>
    checker.check([line("liveness", seen)], { heal: "majority" }, unbounded).verdict;

  t.equal(verdictOf(value), "unknown");
  t.equal(verdictOf({ ...value, heal: "majority" }), "valid");
});

t.test("a missing or late step is invalid, and the result names the step", async (t) => {
  const missed = checker.check([line("liveness", late)], { withinMs: 5000 }, unbounded);
  const slow = { core, writtenMs: 120, caughtUpMs: 5000.4, missing: null };
  const tooLate = checker.check([line("liveness", slow)], { withinMs: 5000 }, unbounded);

  t.equal(missed.verdict, "invalid");
  t.match(missed.summary, /5 s after n1, n2, n4 .* n4 had applied 7 of 12/);
  t.match(missed.anomalies, [{ kind: "stuck", observed: late.missing }]);
  t.equal(tooLate.verdict, "invalid");
  t.match(tooLate.summary, /5 s after n1, n2, n4 .* catching up took 1 ms too long$/);
});

t.test("for a core that served no client, the result says when the outage began", async (t) => {
  const client = (index: number, at: number, type: Op["type"]): Op => {
    return { index, time: at * 1e9, process: 0, type, f: "get", key: "k" };
  };
  const never = { core, writtenMs: null, caughtUpMs: null, missing: "no write", tookMs: 10_500 };
  const demand: Op = { ...line("liveness", never, 3), time: 30e9 };
  const served = [client(0, 4, "invoke"), client(1, 4.5, "ok"), client(2, 9, "invoke")];

  const { summary, anomalies } = checker.check([...served, demand], {}, unbounded);

  t.equal(
    summary,
    "no operation was acknowledged after 4.50 s, although n1, n2, n4 had been healed at 19.50 s",
  );
  const seen = { related: [0], since: 19.5e9, time: undefined };
  t.match(anomalies, [{ ...seen, observed: "no operation was acknowledged after 4.50 s" }]);
  const later = [client(4, 32, "ok")];
  const again = checker.check([...served, demand, ...later], {}, unbounded);
  t.match(again.summary, /^no operation was acknowledged from 4\.50 s to 32\.00 s, although/);
  t.same(again.anomalies[0]?.related, [0, 2]);
  const idle = [...served.slice(0, 2), { ...demand, index: 2 }];
  t.equal(
    checker.check(idle, {}, unbounded).summary,
    "10 s after n1, n2, n4 had been healed at 19.50 s, no write",
    "nobody had asked before",
  );
});

t.test("deposing a leader that its core could reach is invalid", async (t) => {
  const deposed = "n1, which had led term 3, was follower in term 5";
  const value = { core, writtenMs: 120, caughtUpMs: 400, missing: null, deposed };

  const { verdict, summary, anomalies } = checker.check([line("liveness", value)], {}, unbounded);

  t.equal(verdict, "invalid");
  t.equal(
    summary,
    "the leader was deposed although all of n1, n2, n4 could reach it: " +
      "n1, which had led term 3, was follower in term 5",
  );
  t.match(anomalies, [{ kind: "stuck", observed: deposed }]);
  const fields = checker.check(
    [line("liveness", { ...value, leader: "n1", term: 3 })],
    {},
    unbounded,
  );
  t.same(fields.anomalies[0]?.detail, { kind: "deposed", core, leader: "n1", term: 3 });
  const others = "n3 was cut off from them";
  const told = checker.check([line("liveness", { ...value, others })], {}, unbounded);
  t.match(told.summary, "could reach it (n3 was cut off from them): n1");
  t.match(told.anomalies[0]?.expected, / heard leads on while n3 was cut off from them$/);
});

t.test("a stalled machine or a run without the liveness phase gives no verdict", async (t) => {
  const verdictOf = (stallAt: number, tookMs: number) => {
    const stall = { ...line("stall", { ms: 900 }), time: stallAt * 1e9 };
    const end = { ...line("liveness", { ...late, tookMs }, 1), time: 30e9 };
    return checker.check([stall, end], {}, unbounded).verdict;
  };

  t.equal(verdictOf(25, 11_800), "unknown");
  t.equal(verdictOf(25, 12_000), "invalid", "the wait made up for the stall");
  t.equal(verdictOf(15, 10_000), "invalid", "an earlier stall");
  t.equal(checker.check([line("quorum", { majority: true })], {}, unbounded).verdict, "unknown");
});

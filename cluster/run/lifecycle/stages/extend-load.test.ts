import t from "tap";
import { parse } from "yaml";
import { runVirtualSystem } from "../../testing/virtual-system.ts";

const faults = [{ fault: "pause", nodes: ["n5"], every: "4s", for: "2s" }];
const timed = { duration: "10s", rate: "40/s", nemesis: { faults } };
/** The store responds to nothing until long after the planned load. */
const slowStart = { hangs: (_operation: unknown, nowMs: number) => nowMs < 25_000 };

t.test("a starved run repeats its load and its faults until it has its evidence", async (t) => {
  const run = runVirtualSystem({ ...slowStart, isStarved: true }, {}, timed);
  t.match(run, { verdict: /^valid$/, overload: { isCause: false }, sentence: /^No anomalies/ });
  const { extendedMs = 0 } = run.overload ?? {};
  t.ok(extendedMs > 20_000 && extendedMs < 50_000, `it stops when it has enough: ${extendedMs} ms`);
  t.ok(run.records.some(({ effective, injectedAt }) => effective && Number(injectedAt) > 25e9));
  t.equal(new Set(run.records.map(({ id }) => id)).size, run.records.length);
  t.ok(Number.parseFloat(parse(run.schedule).end) > 30_000, "a replay lasts as long");
});

t.test("the extension has a limit, and the result then names the overload first", async (t) => {
  const load = { rate: "1/s", arrivals: "even", collisions: "0%" };
  const run = runVirtualSystem({ isStarved: true }, {}, { ...timed, ...load });
  t.equal(run.verdict, "vacuous");
  t.match(
    run.sentence,
    /^The machine was overloaded \(CPU pressure 95%, timer lag 200 ms\)\. Not a pass/,
  );
  const { extendedMs = 0 } = run.overload ?? {};
  t.ok(extendedMs > 100_000 && extendedMs < 130_000, "ten rounds, each after a wait for a write");
});

t.test("a sequential schedule is extended by another pass", async (t) => {
  const keys = {
    rate: "20/s",
    check: [{ checker: "stats", okAtLeast: 1200 }],
    model: "register",
    nemesis: { sequential: true, faults: [{ fault: "pause", nodes: ["n5"], for: "2s" }] },
  };
  t.equal(runVirtualSystem({}, {}, keys).verdict, "vacuous");
  t.equal(runVirtualSystem({ isStarved: true }, {}, keys).verdict, "valid");
});

t.test("other runs keep their length", async (t) => {
  const few = { ...timed, rate: "5/s" };
  const idle = runVirtualSystem({}, {}, few);
  t.same([idle.verdict, idle.overload], ["vacuous", undefined], "the machine is not starved");
  const { duration, ...untimed } = few;
  for (const [why, behavior, keys, isCause] of [
    ["--duration", { isDurationFixed: true }, few, true],
    ["phases", {}, { ...untimed, phases: [{ name: "all", duration }] }, true],
    ["enough evidence", {}, timed, false],
  ] as const) {
    const { overload } = runVirtualSystem({ ...behavior, isStarved: true }, {}, keys);
    t.same([overload?.extendedMs, overload?.isCause], [undefined, isCause], why);
  }
});

t.test("an added round does not free a store that is stuck until its next restart", async (t) => {
  const nemesis = { faults: [{ fault: "kill", nodes: ["n5"], at: "3s", for: "2s" }] };
  const hangs = (_operation: unknown, _nowMs: number, kills: number) => kills === 1;
  const run = runVirtualSystem({ isStarved: true, hangs }, {}, { ...timed, rate: "20/s", nemesis });
  t.match(run, { verdict: "invalid", sentence: /^Liveness failure/ });
});

t.test("a trigger must fire in the planned load, but not in every added round", async (t) => {
  const nemesis = { faults: [{ fault: "pause", nodes: ["n5"], when: { writes: 40 }, for: "2s" }] };
  const keys = { ...timed, rate: "16/s", nemesis };
  const hangs = (_operation: unknown, nowMs: number) => nowMs > 12_000 && nowMs < 21_000;
  t.equal(runVirtualSystem({ isStarved: true, hangs }, {}, keys).verdict, "valid");
  const never = runVirtualSystem({ ...slowStart, isStarved: true }, {}, keys);
  t.match(never.vacuous.join(), "never fired");
  t.notOk(never.records.some(({ effective }) => effective));
});

t.test("a group may be served in an added round", async (t) => {
  const groups = ["a", "b"].map((name) => ({ name, clients: 4 }));
  const keys = { ...timed, rate: undefined, clients: undefined, groups };
  t.equal(runVirtualSystem({ ...slowStart, isStarved: true }, {}, keys).verdict, "valid");
});

t.test("a later round makes up for a fault that met no request, but only in a stall", async (t) => {
  const nemesis = { faults: [{ fault: "pause", nodes: ["n5"], at: "4s", for: "2s" }] };
  const keys = { ...timed, nemesis, clients: 2, clientsMax: 2, timeout: "5s", rate: "100/s" };
  const hangs = (_operation: unknown, nowMs: number) => nowMs > 3000 && nowMs < 7000;
  const run = (more: object) => runVirtualSystem({ isStarved: true, hangs, ...more }, {}, keys);
  t.match(run({ stallAtMs: 6000 }), { verdict: /^valid$/, overload: { extendedMs: Number } });
  const missed = { verdict: "vacuous", sentence: /no operation was invoked during pause-1/ };
  t.match(run({ stallAtMs: 3000 }), missed);
  t.match(run({ stallAtMs: 6000, isDurationFixed: true }), missed);
});

t.test("on a machine that mostly stalls, no requests pile up in the planned load", async (t) => {
  const hangs = (_operation: unknown, nowMs: number) => nowMs < 3000;
  const timeouts = (more: object) =>
    runVirtualSystem({ isStarved: true, hangs, ...more }, {}, { ...timed, rate: "100/s" })
      .operations.info;
  t.ok(timeouts({ stalledPercent: 80 }) < timeouts({}) / 2);
  t.equal(timeouts({ stalledPercent: 80, isDurationFixed: true }), timeouts({}));
});

t.test("a load that ends just after a lost quorum is extended too", async (t) => {
  const nemesis = {
    quiet: { first: "4s", last: "2s" },
    faults: [{ fault: "kill", nodes: "all", for: "10s" }],
  };
  const run = runVirtualSystem({ isStarved: true }, {}, { duration: "10s", clients: 2, nemesis });
  t.equal(run.verdict, "valid", run.sentence);
  t.ok(run.overload?.extendedMs);
});

import t from "tap";
import { parse } from "yaml";
import { runVirtualSystem } from "../testing/virtual-system.ts";

const faults = [{ fault: "pause", nodes: ["n5"], every: "4s", for: "2s" }];
const timed = { duration: "10s", rate: "40/s", nemesis: { faults } };
/** The store responds to nothing until long after the planned load. */
const slowStart = { hangs: (_operation: unknown, nowMs: number) => nowMs < 25_000 };

t.test("a starved run repeats its load and its faults until it has its evidence", async (t) => {
  const run = runVirtualSystem({ ...slowStart, isStarved: true }, {}, timed);
  t.match(run, { verdict: "valid", overload: { isCause: false }, sentence: /^No anomalies/ });
  const { extendedMs = 0 } = run.overload ?? {};
  t.ok(extendedMs > 20_000 && extendedMs < 50_000, `it stops when it has enough: ${extendedMs} ms`);
  t.ok(run.records.some(({ effective, injectedAt }) => effective && Number(injectedAt) > 25e9));
  t.equal(new Set(run.records.map(({ id }) => id)).size, run.records.length);
  t.ok(Number.parseFloat(parse(run.schedule).end) > 30_000, "a replay lasts as long");
});

t.test("the extension has a limit, and the result then names the overload first", async (t) => {
  const run = runVirtualSystem({ isStarved: true }, {}, { ...timed, rate: "1/s" });
  t.equal(run.verdict, "vacuous");
  t.match(
    run.sentence,
    /^The machine was overloaded \(CPU pressure 95%, timer lag 200 ms\)\. The run/,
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

import t from "tap";
import { parse } from "yaml";
import { runVirtualSystem } from "../testing/virtual-system.ts";

const faults = [{ fault: "pause", nodes: ["n5"], every: "4s", for: "2s" }];
const timed = { duration: "10s", rate: "40/s", nemesis: { faults } };
/** The store responds to nothing for two rounds. */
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
  t.equal(Math.floor(Number(run.overload?.extendedMs) / 10_000), 10);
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

import { mock } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { Anomaly, Op } from "porcupine-ts";
import t from "tap";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { stopOnAnomaly, watchJournal } from "./live-check.ts";

function workloadWith(check: Workload["check"]): Workload {
  return { check } as Workload;
}

const linearizable = { checker: "linearizable", options: { model: "versioned-kv" } };

/** A get that returns a value that was never written. */
const phantom: readonly Op[] = [
  { index: 0, time: 0, process: 0, type: "invoke", f: "get", key: "k" },
  { index: 1, time: 1, process: "nemesis", type: "info", f: "inject", value: { id: "p1" } },
  {
    index: 2,
    time: 2,
    process: 0,
    type: "ok",
    f: "get",
    key: "k",
    value: { value: "x", version: 1 },
  },
];

function play(workload: Workload, lines: readonly Op[]) {
  const written: Op[] = [];
  const found: { anomaly: Anomaly; after: number }[] = [];
  const live = watchJournal({
    workload,
    journal: { append: (op) => written.push(op) },
    onAnomaly: (anomaly) => found.push({ anomaly, after: written.length }),
  });
  for (const op of lines) live.journal.append(op);
  live.stop();
  return { written, found };
}

t.test(
  "a violation is reported once its line is written, and the history stays complete",
  async (t) => {
    const again = phantom.map((op) => ({ ...op, index: op.index + 3 }));
    const { written, found } = play(workloadWith([linearizable]), [...phantom, ...again]);
    t.same(written, [...phantom, ...again]);
    t.match(found, [{ anomaly: { kind: "phantom", key: "k", operation: 0 }, after: 3 }]);
    t.equal(found.length, 1);
  },
);

t.test("lines that cannot be checked are still written", async (t) => {
  const [call] = phantom as [Op];
  const odd = [
    call,
    { ...call, index: 1 },
    ...phantom.map((op) => ({ ...op, index: op.index + 2 })),
  ];
  const { written, found } = play(workloadWith([linearizable]), odd);
  t.equal(written.length, 5);
  t.same(found, []);
});

t.test("a workload that does not ask for linearizability is not watched", async (t) => {
  const { written, found } = play(workloadWith([{ checker: "stats", options: {} }]), phantom);
  t.equal(written.length, 3);
  t.same(found, []);
});

t.test("transactions are checked now and then, until the first anomaly", async (t) => {
  mock.timers.enable({ apis: ["setTimeout"] });
  t.teardown(() => mock.timers.reset());
  const anomaly: Anomaly = { kind: "stale-read", related: [] };
  const result = { checker: "transactions", summary: "", tookMs: 0, anomalies: [anomaly] };
  const found: Anomaly[] = [];
  watchJournal({
    workload: workloadWith([{ checker: "transactions", options: {} }]),
    journal: { append: () => undefined },
    onAnomaly: (one) => found.push(one),
    checkPrefix: async () => [{ ...result, verdict: "invalid" }],
  });
  for (let count = 0; count < 3; count++) {
    mock.timers.tick(20_000);
    await setImmediate();
    t.same(found, [anomaly]);
  }
});

t.test("a run goes on until its campaign has decided whether it stops", async (t) => {
  for (const decision of [true, false]) {
    const answers = ["undecided" as const, decision];
    const timers: (() => void)[] = [];
    const clock = { now: () => 0, setTimer: (_ms: number, fire: () => void) => timers.push(fire) };
    const skipToEnd = t.captureFn(() => undefined);
    const request = { onViolation: () => undefined, shouldStop: () => answers.shift() ?? true };
    const stopper = stopOnAnomaly(
      request,
      clock as never,
      () => ({ isRunning: true, skipToEnd }) as never,
    );
    stopper.onAnomaly({ kind: "stale-read", related: [] });
    for (const fire of timers) fire();
    t.same([answers, skipToEnd.calls.length], [[], Number(decision)]);
  }
});

t.test("a check of some groups does not stop the run for another group's read", async (t) => {
  const value = { name: "weak", process: 0 };
  const member = { time: 0, process: "nemesis", type: "info", f: "group", value } as const;
  const lines = [member, ...phantom].map((op, index) => ({ ...op, index }));
  const foundBy = (group: string) => {
    const options = { ...linearizable.options, groups: [group] };
    return play(workloadWith([{ ...linearizable, options }]), lines).found.length;
  };

  t.same([foundBy("strong"), foundBy("weak")], [0, 1]);
});

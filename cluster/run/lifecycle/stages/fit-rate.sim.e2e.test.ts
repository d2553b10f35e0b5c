import t from "tap";
import { describeFittedRate } from "../../../../reports/wording/fitted-rate.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import type { SystemFile } from "../../../systems/system-file.ts";
import { type Behavior, runVirtualSystem } from "../../testing/virtual-system.ts";

/** Takes the time at which a piece of work arrives, and returns when it is done. */
type Pace = (nowMs: number) => number;

function inTurn(perSecond: number): Pace {
  let freeMs = 0;
  return (nowMs) => {
    freeMs = Math.max(freeMs, nowMs) + 1000 / perSecond;
    return freeMs;
  };
}
const delayed = (ms: number) => (nowMs: number) => nowMs + ms;
const inBatches = (ms: number) => (nowMs: number) => Math.ceil(nowMs / ms) * ms;

const pause = { fault: "pause", nodes: ["n2"], at: "1s", for: "1s" };
const short = { duration: "3s", nemesis: { faults: [pause] } };
/** With this minimum, a load of three seconds has no floor of its own. */
const fewWrites = { ...short, check: [{ checker: "stats", okAtLeast: 1 }] };

function store(pace: Pace, keys: object = fewWrites, file: Partial<SystemFile> = {}) {
  const serves: Behavior["serves"] = (_, nowMs) => ({ afterMs: pace(nowMs) - nowMs });
  return runVirtualSystem({ serves }, file, keys);
}

/** Each write adds a job. */
function application(pace: Pace, keys = {}, responds: Pace = delayed(5)) {
  const jobs: number[] = [];
  const drained = [{ name: "drained", place: "s.yaml", nodes: ["n1"], run: "q", expect: "0" }];
  return runVirtualSystem(
    {
      serves: (_, nowMs) => ({ afterMs: responds(nowMs) - nowMs, value: jobs.push(pace(nowMs)) }),
      command: (_, nowMs) => ({ output: String(jobs.filter((ms) => ms > nowMs).length) }),
    },
    {
      topology: (nodes) => ({
        groups: nodes.map((name) => ({ name, nodes: [name], quorum: "all", isDefault: true })),
        roles: { api: nodes },
        entry: ["n1"],
        application: { excluded: [], unkillable: [] },
      }),
      commandChecks: { drained, invariants: [] },
    },
    { ...fewWrites, operations: [{ f: "write" }], ...keys },
  );
}

/** The nodes in `paces` apply each write late. */
function replicated(paces: Record<string, Pace>, coldUntilMs = 0) {
  const applied: { node: string; key: unknown; value: unknown; atMs: number }[] = [];
  const serves: Behavior["serves"] = ({ f, key, value }, nowMs, home) => {
    if (f === "write") {
      applied.push({ node: "n1", key, value, atMs: nowMs });
      for (const [node, pace] of Object.entries(paces))
        applied.push({ node, key, value, atMs: pace(nowMs) });
      return { afterMs: nowMs < coldUntilMs ? 450 : 40 };
    }
    const node = home in paces ? home : "n1";
    const last = applied.findLast(
      (one) => one.node === node && one.key === key && one.atMs <= nowMs,
    );
    return { afterMs: 2, value: last?.value ?? null };
  };
  const check = [{ checker: "convergence", model: "register" }, ...fewWrites.check];
  const after = { readEveryKey: false };
  return runVirtualSystem({ serves }, { consistency: "eventual" }, { ...short, check, after });
}

type Run = ReturnType<typeof runVirtualSystem>;
const measuredMs = ({ evidence }: Run) =>
  Number(runLines.named(evidence.load.ops, "rate")[0]?.time) / 1e6;

t.test("the rate becomes about half of what the bottleneck sustains", async (t) => {
  const cases = [
    ["requests", 25, store(inTurn(25))],
    ["requests", 12, application(delayed(0), { timeout: "5s" }, inTurn(12))],
    ["workers", 10, application(inTurn(10))],
    ["workers", 20, application(inTurn(20))],
    // Half of the operations are writes.
    ["replicas", 60, replicated({ n2: inTurn(30) })],
    ["replicas", 60, replicated({ n2: inTurn(30) }, 500)],
    ["replicas", 60, replicated({ n2: inTurn(30), n3: () => Infinity })],
  ] as const;
  for (const [of, capacity, run] of cases) {
    const { perSecond = 0, bottleneck } = run.fittedRate ?? {};

    t.equal(bottleneck?.of, of);
    t.ok(perSecond >= 0.35 * capacity && perSecond <= 0.65 * capacity, `${of}: ${perSecond}/s`);
    t.ok(measuredMs(run) < 13_000, `${of}: ${measuredMs(run)} ms`);
  }
});

t.test("the load and the schedule start after the measurement, at the chosen rate", async (t) => {
  const run = store(inTurn(25), { ...fewWrites, duration: "20s" });
  const { fittedRate = {}, warmUpMs = 0, records, evidence } = run;
  const sent = evidence.load.ops.filter(({ intended = 0 }) => intended > warmUpMs * 1e6).length;

  t.ok(Math.abs(sent / 20 - 12) < 3, `${sent} operations`);
  t.equal(Math.round(Number(records[0]?.injectedAt) / 1e9 - warmUpMs / 1000), 1);
  t.equal(evidence.workload.clientsMax, 10);
  t.match(describeFittedRate(fittedRate), /^12\/s, because the system serves only about 2\d op/);
});

t.test("a system that follows keeps its load, and loses little time", async (t) => {
  const cases = [
    ["a fast store", store(delayed(20)), 100],
    ["fast workers", application(delayed(20)), 1000],
    ["fast replicas", replicated({ n2: delayed(20) }), 2500],
    ["slow responses without a queue", store(delayed(400)), 2500],
    ["a cold start", store((nowMs) => nowMs + (nowMs < 500 ? 600 : 20)), 2500],
    ["jobs with a timer", application(delayed(1200)), 5000],
    ["replication in batches", replicated({ n2: inBatches(1500) }), 11_000],
    ["a delayed replica", replicated({ n2: delayed(700) }), 6000],
  ] as const;
  for (const [name, run, withinMs] of cases) {
    t.strictSame(run.fittedRate, {}, name);
    t.ok(measuredMs(run) < withinMs, `${name}: ${measuredMs(run)} ms`);
  }
});

t.test("a stuck system gets the full load, and is found", async (t) => {
  const workers = application(() => Infinity);

  t.strictSame([workers.fittedRate, workers.verdict], [{}, "invalid"]);
  t.strictSame(replicated({ n2: () => Infinity }).fittedRate, {});
  t.strictSame(store(() => Infinity).fittedRate, {});
});

t.test("the rate stays high enough for the minimum of writes", async (t) => {
  const { fittedRate = {} } = application(inTurn(10), {
    duration: "10s",
    check: [{ checker: "stats" }],
  });

  t.equal(fittedRate.perSecond, 20);
  t.match(describeFittedRate(fittedRate), /although .* a lower rate would test too little/);
  t.equal(application(inTurn(3)).fittedRate?.perSecond, 5);
});

t.test("a store that is too slow for the minimum of writes raises no alarm", async (t) => {
  const { fittedRate, verdict } = store(inTurn(4), {});

  t.ok(Number(fittedRate?.perSecond) < 4);
  t.not(verdict, "invalid");
  t.equal(store(inTurn(7)).fittedRate?.perSecond, 3, "the floor leaves room to recover");
});

t.test("a slow store passes the whole default run only with a fitted rate", async (t) => {
  t.equal(store(inTurn(9), {}).verdict, "valid");
  t.not(store(inTurn(9), { fitRate: false }).verdict, "valid");
});

t.test("a `rate` or a check of performance in the system file turns it off", async (t) => {
  const checks = [{ checker: "stats", options: { rateAtLeastPerSecond: 5 } }];

  t.equal(store(inTurn(25), fewWrites, { rate: "90/s" }).fittedRate, undefined);
  t.equal(store(inTurn(25), fewWrites, { checks }).fittedRate, undefined);
});

t.test("an anomaly during the measurement still stops the run early", async (t) => {
  t.ok(runVirtualSystem({ anomalyAtMs: 100 }).evidence.load.stoppedEarly);
});

t.test("a server whose threads all time out together gets a light load", async (t) => {
  let freeMs = 100;
  const { fittedRate } = store((nowMs) => {
    freeMs = nowMs + (nowMs < freeMs ? 3000 : 100);
    return freeMs;
  });

  t.match(fittedRate, { bottleneck: { of: "requests", perSecond: 10 } });
});

t.test("cheap first steps do not hide the queue of an application", async (t) => {
  const later = inTurn(4);
  let count = 0;
  const responds = (nowMs: number) => (count++ < 21 ? nowMs + 400 : later(nowMs));

  t.equal(application(delayed(0), { timeout: "5s" }, responds).fittedRate?.perSecond, 2);
});

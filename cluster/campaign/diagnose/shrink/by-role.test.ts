import t from "tap";
import { byRole } from "./by-role.ts";
import { type FailingRun, type Injection, injectionsOf } from "./failing-run.ts";
import { systematicFaults } from "./fault-candidates.ts";

function entryOf(injection: Partial<Injection>, ...faults: object[]) {
  const result = { nodes: ["n1", "n2", "n3", "n4", "n5"], zones: { a: ["n4", "n1"] } };
  const run = { workload: { nemesis: { faults } }, result } as unknown as FailingRun;
  const whole = { fault: "kill", targets: ["n1"], leader: "n1", detail: {}, ...injection };
  return byRole(run, whole as Injection, { kept: [], hasTrigger: false, usesNames: false });
}

t.test("a fault on one of several leaders never becomes a fault on any leader", async (t) => {
  const [x, y] = [{ shard: "x" }, { shard: "y" }];
  const nodes = { ...y, pick: "leader" };
  const kill = { fault: "kill", nodes };
  t.same(entryOf({ leads: [y] }, { ...kill, nodes: "leader", unless: "covered" }), kill);
  t.same(entryOf({ leads: [x, y] }, { fault: "kill" }, kill), kill);
  t.same(entryOf({ leads: [{ group: "meta" }] })["nodes"], { role: "meta", pick: "leader" });
  t.equal(entryOf({ leads: [{}] })["nodes"], "n1", "an undeclared shard has no name");
  t.same(entryOf({ targets: ["n1", "n4"] })["nodes"], { zone: "a" });
  for (const shape of ["isolate", "isolate-leader", "leader-in-minority"]) {
    const fault = "partition";
    t.same(entryOf({ fault, detail: { shape }, leads: [y] }), { fault, shape: "isolate", nodes });
  }
  t.equal(entryOf({})["nodes"], "leader", "the only leader");
});

t.test("the times of injections do not include the warm-up", async (t) => {
  const result = { warmUpMs: 6000, faults: [{ injectedAt: 9e9, healedAt: 10e9 }] };

  t.match(injectionsOf({ result, loadMs: 8000 } as unknown as FailingRun), [
    { fromMs: 3000, toMs: 4000 },
  ]);
});

t.test("an entry has only keys that its fault accepts", async (t) => {
  const entry = { fault: "slow-links", nodes: "leader", direction: "both", latency: "10ms" };
  const detail = { direction: "both", delayMinMs: 10, delayMaxMs: 10, isOrdered: true };

  t.same(entryOf({ fault: "slow-links", detail }, entry), entry);
});

t.test("a kill never becomes a graceful stop", async (t) => {
  const entries = [{ fault: "kill", signal: "SIGTERM" }, { fault: "kill" }];

  t.equal(entryOf({}, ...entries)["signal"], undefined);
  t.equal(entryOf({ detail: { signal: "SIGTERM" } }, ...entries)["signal"], "SIGTERM");
});

t.test("the fault that coincides with an application's failed calls is tried first", async (t) => {
  const kill = { fault: "kill", targets: ["api"], detail: {}, effective: true };
  const faults = [1, 2, 3].map((at) => ({ ...kill, id: `kill-${at}`, injectedAt: at * 1e9 }));
  const checks = [
    {
      checker: "eventually",
      verdict: "invalid",
      anomalies: [],
      attribution: { faults: ["kill-1"] },
    },
  ];
  const result = { nodes: ["api"], faults, checks };
  const run = {
    workload: {},
    result,
    kind: "",
    anomalyNs: 9e9,
    loadMs: 8000,
  } as unknown as FailingRun;

  t.equal(systematicFaults(run)[1]?.change, "only kill-1");
});

t.test("the closest episode of a search is tried alone, after the opening fault", async (t) => {
  const opening = { fault: "kill", nodes: "leader", until: "failover" };
  const episodes = ["1. a", "2. b", "3. c"].map((situation) => ({
    situation,
    optional: true,
    fault: "pause",
  }));
  const closing = { situation: "end", fault: "kill", until: "end" };
  const workload = {
    nemesis: { sequential: true, episodes: true, faults: [opening, ...episodes, closing] },
  };
  const faults = episodes.map(({ situation, fault }, at) => ({
    ...{ id: `pause-${at}`, fault, situation, targets: ["n1"], detail: {}, effective: true },
    ...{ injectedAt: (at + 1) * 1e10, healedAt: (at + 1.1) * 1e10 },
  }));
  const result = { nodes: ["n1", "n2"], faults, checks: [] };
  const run = { workload, result, anomalyNs: 22e9, loadMs: 40_000 } as unknown as FailingRun;

  t.same(systematicFaults(run)[1]?.workload["nemesis"], {
    ...workload.nemesis,
    faults: [opening, episodes[1]],
  });
});

import t from "tap";
import { parseTimeouts } from "../../systems/timeouts.ts";
import { runVirtualSystem, type VirtualRun } from "../testing/virtual-system.ts";

const injected = ({ records }: VirtualRun): string[] =>
  records.flatMap(({ fault, targets, skipped }) => (skipped === null ? `${fault} ${targets}` : []));
const heldSeconds = ({ records }: VirtualRun): number[] =>
  records.map(({ injectedAt, healBeganAt }) => ((healBeganAt ?? 0) - (injectedAt ?? 0)) / 1e9);
const all = "n1,n2,n3,n4,n5";
/** Where the seed puts the three faults on the leader. */
const onLeaders = <One>(faults: One[]): One[] => faults.filter((_, at) => [0, 1, 5].includes(at));

for (const [reveals, source] of [
  ["status", "reported"],
  ["node", "inferred"],
] as const) {
  t.test(`each fault on the ${source} leader lasts until another node serves writes`, async (t) => {
    const run = runVirtualSystem({ reveals, failoverMs: 15_000 });

    t.equal(run.verdict, "valid", run.sentence);
    t.same(onLeaders(injected(run)), ["pause n1", "kill n2", "partition n1"]);
    t.equal(injected(run).at(-4), `kill ${all}`);
    for (const seconds of onLeaders(heldSeconds(run)))
      t.ok(seconds > 16 && seconds < 18, `${seconds} s`);
    t.match(run.exercised, {
      leader: source,
      fullRestarts: 1,
      skipped: { length: 0 },
    });
    t.same(
      run.exercised?.failovers.slice(0, 3).map(({ from, to }) => `${from}>${to}`),
      ["n1>n2", "n2>n1", "n1>n2"],
    );
  });
}

t.test("a faster system gets a shorter run", async (t) => {
  const { verdict, durationMs } = runVirtualSystem({ failoverMs: 500 });

  t.equal(verdict, "valid");
  // The three faults on the leader alone would take this long if each used up `timeouts.failover`.
  t.ok(durationMs < 3 * 30_000, `${durationMs} ms`);
});

t.test(
  "a run without a failover is vacuous, and its first reason says what to change",
  async (t) => {
    for (const reveals of ["status", "node", "nothing"] as const) {
      const { verdict, vacuous } = runVirtualSystem({ reveals, failoverMs: 45_000 });

      t.equal(verdict, "vacuous", reveals);
      t.match(vacuous[0], /^no failover happened: .*`timeouts.failover`.*30s.*`failover: false`/);
    }
    const timeouts = parseTimeouts({ failover: "50s" });
    t.equal(runVirtualSystem({ failoverMs: 45_000 }, { timeouts }).verdict, "valid");
  },
);

t.test("no failover is required of a system that declares none", async (t) => {
  const run = runVirtualSystem({ failoverMs: Infinity }, { hasFailover: false });

  t.equal(run.verdict, "valid", run.sentence);
  t.same(onLeaders(injected(run)), ["pause n1", "kill n1", "partition n1"]);
  t.same(run.exercised?.failovers, []);
});

t.test("without a known leader, each node is targeted in turn", async (t) => {
  for (const [behavior, leader] of [
    [{ reveals: "nothing", failoverMs: 15_000 }, "unknown"],
    [{ reveals: "node", isLeaderless: true }, "several"],
  ] as const) {
    const run = runVirtualSystem(behavior, { survives: ["kill"], allowsRestartAll: false });

    t.equal(run.verdict, "valid", run.sentence);
    t.same(injected(run).slice(0, 5), ["kill n1", "kill n2", "kill n3", "kill n4", "kill n5"]);
    t.match(run.exercised, { leader, failovers: { length: 0 }, fullRestarts: 0 });
    t.equal((heldSeconds(run)[0] ?? 0) > 15, leader === "unknown", "held until writes resume");
  }
});

t.test(
  "an isolation without a known leader lasts as long as earlier failovers suggest",
  async (t) => {
    const isolations = (failoverMs: number): number[] => {
      const run = runVirtualSystem({ reveals: "nothing", failoverMs });
      return heldSeconds(run)
        .filter((_, at) => run.records[at]?.situation === "leader-cut-off-from-peers")
        .map(Math.floor);
    };
    const quick = isolations(1000);
    t.ok(quick.every((seconds) => seconds >= 10 && seconds < 14));
    t.ok(isolations(15_000).every((seconds) => seconds > 22));
    t.equal(quick.length, 5);
  },
);

t.test("the next fault waits until a resumed node is ready, or accepts writes again", async (t) => {
  const leaderless = { reveals: "node", isLeaderless: true, lacksReadyProbe: true } as const;
  for (const behavior of [{}, leaderless]) {
    const { records } = runVirtualSystem(
      { ...behavior, rejoinMs: 12_000 },
      { survives: ["pause"] },
    );

    const gap = ((records[1]?.injectedAt ?? 0) - (records[0]?.healBeganAt ?? 0)) / 1e9;
    t.ok(gap > 12 && gap < 20, `${gap} s`);
  }
});

t.test("no failover is expected if no permitted fault can cause one", async (t) => {
  const run = runVirtualSystem({ failoverMs: Infinity }, { survives: ["lose-messages"] });

  t.equal(run.verdict, "valid", run.sentence);
  t.same([...new Set(injected(run))], [`lose-messages ${all}`]);
  t.ok(run.durationMs > 30_000, "a short schedule repeats");
});

t.test("a duration that is too short for a failover still gives each fault a turn", async (t) => {
  const run = runVirtualSystem({ failoverMs: 15_000 }, {}, { duration: "30s" });

  t.equal(run.verdict, "valid", run.sentence);
  t.equal(run.exercised?.failoverNeedsMs, 34_000);
  t.equal(injected(run).length, 9);
  t.ok(run.durationMs < 37_000, `${run.durationMs} ms`);
});

t.test("with room for one failover, the first fault waits for it", async (t) => {
  const run = runVirtualSystem({ failoverMs: 15_000 }, {}, { duration: "60s" });

  t.equal(run.verdict, "valid", run.sentence);
  t.match(run.exercised, { failovers: [{ from: "n1", to: "n2" }], failoverNeedsMs: undefined });
});

t.test("a long duration repeats the schedule", async (t) => {
  const { verdict, exercised } = runVirtualSystem({}, {}, { duration: "150s" });

  t.equal(verdict, "valid");
  t.ok(Number(exercised?.failovers.length) >= 9 && Number(exercised?.fullRestarts) >= 2);
});

t.test("faults that had no turn are one reason, and are listed as skipped", async (t) => {
  const { vacuous, exercised } = runVirtualSystem({}, {}, { duration: "7s" });

  t.match(vacuous[0], /^the load ended before any lose-messages or slow-links fault started/);
  t.match(exercised?.skipped[0], {
    fault: "lose-messages",
    reason: "the run ended before it began",
  });
});

t.test("a slow restart delays the next fault, and does not count against recovery", async (t) => {
  const timeouts = parseTimeouts({ restart: "2m" });
  const run = runVirtualSystem({ readyAfterMs: 90_000 }, { timeouts });

  t.equal(run.verdict, "valid", run.sentence);
  t.same(run.exercised?.skipped, []);
  // The situation that the seed chooses may add a recovery.
  const recovery = run.checks.find(({ checker }) => checker === "recovery");
  t.ok(Number(recovery?.stats?.["met"]) >= 2);
});

t.test("a restart that takes too long names its key", async (t) => {
  const { sentence, environment } = runVirtualSystem({ readyAfterMs: 70_000 });

  t.match(sentence, /^Failed restart: n\d .*not ready 60 s after its restart.*timeouts\.restart/);
  t.same(environment, []);
});

t.test("a node that responds after a pause, but stays unready, is no pass", async (t) => {
  const [slow, stuck] = [20_000, 50_000].map((rejoinMs) => runVirtualSystem({ rejoinMs }));

  t.equal(slow?.verdict, "valid");
  t.equal(stuck?.verdict, "vacuous");
  t.match(stuck?.vacuous, [/^n\d did not become ready again after pause-1 was healed/]);
});

t.test("in a timed schedule, a slow restart holds up only faults that need the node", async (t) => {
  const nemesis = {
    faults: [
      { fault: "kill", nodes: "n5", every: "100s", for: "1s" },
      { fault: "pause", nodes: "n4", every: "10s", for: "2s" },
      { fault: "pause", nodes: [["n2", "n3"]], every: "10s", for: "2s" },
    ],
  };
  const timeouts = parseTimeouts({ restart: "10m" });
  const run = runVirtualSystem(
    { readyAfterMs: 300_000 },
    { timeouts },
    { nemesis, duration: "150s" },
  );
  const later = injected(run).slice(injected(run).indexOf("kill n5") + 1);

  t.same([...new Set(later)], ["pause n4"]);
  t.ok(run.records.some(({ skipped }) => skipped === "n5 had not finished restarting"));
});

t.test("advice starts with errors that occur without any fault", async (t) => {
  const { vacuous } = runVirtualSystem({ hangs: () => true });

  t.match(vacuous[0], /^too few writes were acknowledged: 0 .*"timeout"/);
});

t.test("lost messages do not count if the clients bypass the proxy", async (t) => {
  const byDefault = runVirtualSystem({ bypassesProxy: true });
  const faults = [{ fault: "lose-messages", replies: "50%", every: "10s", for: "5s" }];
  const asked = runVirtualSystem({ bypassesProxy: true }, {}, { nemesis: { faults } });

  t.equal(byDefault.verdict, "valid");
  t.match(byDefault.sentence, /Not tested: .*lose-messages faults/);
  t.match(byDefault.exercised?.skipped[0], {
    fault: "lose-messages",
    reason: /^no client request/,
  });
  t.equal(asked.verdict, "vacuous");
  t.match(asked.vacuous[0], /^lose-messages had no effect: no client request passed/);
});

t.test("an anomaly skips the remaining faults, but not the heal or the final reads", async (t) => {
  const run = runVirtualSystem({ failoverMs: 25_000, anomalyAtMs: 5000 });

  t.same(injected(run), ["pause n1"]);
  t.match(run.records[0], { healed: true, healBeganAt: 8e9 });
  t.match(
    run.checks.find(({ checker }) => checker === "availability")?.summary,
    /final reads succeeded/,
  );
  t.match(run.schedule, /^end: 9\d{3}ms/, "a replay is as short");
  t.match(
    run.claims?.find(({ id }) => id === "fault/kill"),
    { status: "untested", reason: /at 5.0 s.*--keep-going/ },
  );
  t.equal(run.exercised?.stoppedEarly?.notTested.length, 8);
  t.same([run.vacuous, run.exercised?.skipped], [[], []]);
  t.match(run, { verdict: "unknown", sentence: /the final check did not confirm/ });
});

t.test("an anomaly near the end of the load never cuts the final reads short", async (t) => {
  for (const anomalyAtMs of [38_500, 39_900, 41_000]) {
    const { checks, exercised } = runVirtualSystem({ anomalyAtMs }, {}, { duration: "40s" });

    t.match(
      checks.find(({ checker }) => checker === "availability"),
      { verdict: /^valid$/, summary: /final reads succeeded/ },
    );
    t.equal(exercised?.stoppedEarly !== undefined, anomalyAtMs < 40_000);
  }
});

t.test("a fault that starts late keeps its length, or is reported as shortened", async (t) => {
  const fault = { fault: "partition", shape: "halves", for: "4s" };
  const evidenceOf = (cutMs: number, nemesis: object) => {
    const { claims = [] } = runVirtualSystem({ cutMs }, {}, { duration: "20s", nemesis });
    const claim = claims.find(({ id }) => id === "fault/partition");
    return claim?.status === "held" ? claim.evidence : claim?.reason;
  };

  for (const when of [{ at: "1s" }, { every: "10s" }]) {
    const faults = [{ ...fault, ...when }];
    t.match(
      evidenceOf(3000, { faults }),
      /partition-1 was healed (0.9|1.0) s after .* instead of 4.0 s/,
    );
    t.match(evidenceOf(100, { faults }), /took effect$/);
  }
  t.match(evidenceOf(3000, { sequential: true, faults: [fault] }), /took effect$/);
});

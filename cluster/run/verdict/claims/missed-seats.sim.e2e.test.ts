import t from "tap";
import { wordClaims } from "../../../../reports/claims/word-claims.ts";
import { type Behavior, runVirtualSystem, type VirtualRun } from "../../testing/virtual-system.ts";

const shards = { a: ["n1", "n2"], b: ["n3", "n4", "n5"] };
const firstTargets = ({ records }: VirtualRun, count: number) =>
  records.slice(0, count).map(({ fault, targets }) => `${fault} ${targets}`);

for (const names of [["shards", "shard"], []] as const) {
  const kind = names.length === 0 ? "undeclared" : "declared";

  t.test(`each ${kind} shard fails over`, async (t) => {
    const run = runVirtualSystem({ shards, names }, {}, { keys: { count: 20 } });
    t.equal(run.verdict, "valid");
    t.same(firstTargets(run, 4), ["pause n1", "pause n3", "kill n2", "kill n4"]);
    t.match(run.exercised?.failovers, [
      { from: "n1", to: "n2" },
      { from: "n3", to: "n4" },
    ]);
    t.same(run.exercised?.claimants, names.length === 0 ? ["n1", "n3"] : undefined);
    t.ok(run.durationMs < 100_000, "no wait reaches its limit");
  });

  t.test(`faults hit the ${kind} shard that has all the keys`, async (t) => {
    const run = runVirtualSystem({ shards, names, busy: ["b"] });
    t.equal(run.verdict, "valid");
    t.same(firstTargets(run, 2), ["pause n3", "kill n4"]);
    t.same(run.exercised?.shardsLeftOut?.idle, names.length === 0 ? undefined : ["a"]);
  });

  t.test(`one ${kind} shard's failover does not stand in for another's`, async (t) => {
    const lonely = { shards: { a: ["n1"], b: ["n2", "n3", "n4", "n5"] }, names };
    t.match(runVirtualSystem(lonely), {
      verdict: "vacuous",
      vacuous: [/^no failover happened in (shard a|the shard of n1):/],
    });
    t.equal(runVirtualSystem(lonely, { hasFailover: false }).verdict, "valid");
  });
}

t.test("a run that stops early with a finding still advises to declare the shards", async (t) => {
  const { claims = [] } = runVirtualSystem({ shards, names: [], anomalyAtMs: 20_000 });
  const finding = { ...claims[0], id: "check/own", status: "violated", reason: "Lost write" };
  const { lines } = wordClaims([...claims, finding as (typeof claims)[number]]);

  t.match(lines.map(({ text }) => text).join("\n"), /stopped early.*report the `shards`/s);
});

t.test("shards over the limit are named, and must be known not to hold all the keys", async (t) => {
  const many = { ...Object.fromEntries([..."abcde"].map((name) => [name, shards.a])), z: shards.b };
  const file = { survives: ["kill"] };
  // A fault on a random node could cause a failover in the last shard.
  const faults = [
    { fault: "kill", nodes: "leader", until: "failover", for: "30s" },
    { fault: "kill", nodes: "all", for: "1s" },
  ];
  const blind = runVirtualSystem({ shards: many, names: ["shards"], busy: ["a"] }, file, {
    nemesis: { sequential: true, faults },
  });
  t.same(firstTargets(blind, 2), ["kill n1", "kill n1,n2,n3,n4,n5"], "one fault for five shards");
  t.match(blind, {
    vacuous: [/may all have gone to .*\(z\)/],
    exercised: { shardsLeftOut: { overLimit: ["z"] } },
  });
  t.equal(
    runVirtualSystem({ shards: many, names: ["shards", "shard"], busy: ["a"] }, file).verdict,
    "valid",
  );
});

t.test("the leader of another shard is not a script's new leader", async (t) => {
  const script = [
    { after: "1s", fault: "kill", nodes: "leader" },
    { until: "new leader", fault: "pause", nodes: "new-leader" },
  ];
  const nemesis = { quiet: { first: "2s" }, script };
  const run = runVirtualSystem(
    { shards, names: ["shards"], busy: ["b"] },
    {},
    { duration: "10s", nemesis },
  );
  t.same(firstTargets(run, 2), ["kill n3", "pause n4"]);
});

t.test("a shard that seems idle may get forwarded writes", async (t) => {
  const run = runVirtualSystem({ shards, names: ["shards"], busy: ["b"] });
  t.same([run.verdict, ...firstTargets(run, 2)], ["valid", "pause n3", "pause n1"]);
});

t.test("a fault at the very start waits to see which claimant serves writes", async (t) => {
  const nemesis = { script: [{ after: "0s", fault: "kill", nodes: "leader" }] };
  const run = runVirtualSystem({ shards, busy: ["b"] }, {}, { duration: "5s", nemesis });
  t.same(firstTargets(run, 1), ["kill n3"]);
});

t.test("roles without `needs` still need a failover, unless a whole role is lost", async (t) => {
  const reasons = (...roles: string[][]) => {
    const groups = roles.map(
      (nodes) => ({ name: `${nodes}`, nodes, quorum: "all", isDefault: true }) as const,
    );
    const file = { survives: ["kill"], topology: () => ({ groups }) };
    return runVirtualSystem({ failoverMs: Infinity, reveals: "nothing" }, file).vacuous.join();
  };
  t.match(reasons(shards.a, shards.b), /no write succeeded during kill-1/);
  t.notMatch(reasons(["n1"], ["n2", ...shards.b]), /no failover/);
});

t.test("each shard that a schedule names must fail over", async (t) => {
  const reasons = (...names: string[]) => {
    const faults = names.map((shard) => ({
      fault: "kill",
      nodes: { shard, pick: "leader" },
      until: "failover",
      for: "10s",
    }));
    const lonely = { shards: { a: ["n1"], b: shards.b }, names: ["shards", "shard"] } as const;
    return runVirtualSystem(lonely, {}, { nemesis: { sequential: true, faults } }).vacuous;
  };
  t.match(reasons("b", "a"), [/^no failover happened in shard a:/]);
  t.same(reasons("b"), []);
});

t.test("a successor that serves only once the old leader is back is no failover", async (t) => {
  const faults = [{ fault: "kill", nodes: "leader", until: "failover", for: "6s" }];
  const divided = { shards, names: ["shards", "shard"] } as const;
  const runOn = (behavior: Behavior, keys = {}) => {
    let isDown = false;
    return runVirtualSystem(
      {
        ...behavior,
        hangs: () => isDown,
        driver: ({ kill, start }) => ({
          kill: (...args) => {
            isDown = true;
            kill(...args);
          },
          start: (...args) => {
            isDown = false;
            start(...args);
          },
        }),
      },
      {},
      { ...keys, keys: { count: 20 }, nemesis: { sequential: true, faults } },
    );
  };
  const isHeld = ({ claims }: VirtualRun) =>
    claims?.some(({ id, status }) => id.startsWith("failover") && status === "held");

  t.notOk(isHeld(runOn({}, { duration: "8s" })));
  for (const behavior of [{}, { reveals: "node" } as const, divided]) {
    const run = runOn(behavior);
    t.ok(run.exercised?.failovers.length, "the leader changed");
    t.match(run, { verdict: "vacuous", vacuous: [/^no failover happened/] });
    t.notOk(isHeld(run));
  }
});

import t from "tap";
import type { ContainerPlan, MemberPlan } from "../../../../cluster/interfaces/container.ts";
import type { Done } from "../../../../cluster/interfaces/control.ts";
import { BrokenCommand } from "../../../../cluster/interfaces/members.ts";
import type { VersionState } from "../../../../cluster/interfaces/versions.ts";
import { type Behavior, runVirtualSystem } from "../../../../cluster/run/testing/virtual-system.ts";

import { fiveNodes } from "../../../../nemesis/testing/fake-cluster.ts";

const deployment = {
  kind: "containers",
  versions: { next: {} },
  orders: { compact: {}, typo: {} },
} as unknown as ContainerPlan;

/** Each command takes 3 s. */
function operator(refusesChanges: boolean, listsNodes = true): NonNullable<Behavior["operator"]> {
  const removed = new Set<string>();
  return (clock) => ({
    runOrder: (_node, name, done) =>
      clock.setTimer(3000, () => done(name === "typo" ? new Error("not found") : null)),
    members: {
      planOf: () => ({ members: {} }) as MemberPlan,
      run: (command, { node }, _on, done) =>
        clock.setTimer(3000, () => {
          if (!refusesChanges) removed[command === "leave" ? "add" : "delete"](node);
          done(refusesChanges ? new Error("refused") : null);
        }),
      list: (_move, _on, done) =>
        done(null, listsNodes ? fiveNodes.filter((node) => !removed.has(node)) : []),
      allowExit: () => undefined,
      renew: (_move, done) => done(null),
    },
  });
}

function run(episodes: readonly object[], behavior: Behavior = { operator: operator(false) }) {
  const usual = { optional: true, outage: "allowed", for: "100ms" };
  const faults = episodes.map((one, at) => ({ ...usual, situation: `${at}. test`, ...one }));
  const nemesis = { sequential: true, episodes: true, faults };
  return runVirtualSystem(behavior, { deployment }, { nemesis });
}

const leave = { fault: "membership", as: "removed", nodes: "follower" };
const killLeader = { fault: "kill", nodes: "leader" };

t.test("only an action in the background is hit by the next fault", async (t) => {
  const delayOf = (keys: object, ...steps: object[]): number => {
    const { ops } = run([{ ...leave, ...keys, script: [...steps, killLeader] }]).evidence.load;
    const [change, kill] = ops.filter(({ f }) => f === "inject");
    return Math.floor((Number(kill?.time) - Number(change?.time)) / 3e9);
  };
  const heal = { heal: "membership" };

  t.same([delayOf({}), delayOf({ background: "injection" })], [1, 0]);
  t.same([delayOf({}, heal), delayOf({ background: "heal" }, heal)], [2, 1]);
});

t.test("after a change, targets and limits follow the current members", async (t) => {
  const kills = (nodes: unknown) =>
    run([{ ...leave, unless: "unavailable", script: [{ fault: "kill", nodes }] }]).records;
  const [change, kill] = kills("follower");

  t.match(kill, { fault: "kill", effective: true });
  t.notSame(kill?.targets, change?.targets);
  const ofTwo = kills([["leader", "follower"]]).map(({ fault }) => fault);
  t.same(new Set(ofTwo), new Set(["membership"]), "four members need three");
});

t.test("a fault whose target has left meanwhile spoils only its episode", async (t) => {
  const script = [{ fault: "pause", nodes: "follower" }];
  const { verdict, records } = run([{ ...leave, background: "injection", script }, killLeader]);

  t.match(records[1], { skipped: /not in the cluster/ });
  t.equal(verdict, "valid");
});

t.test("a change that the system keeps refusing is listed as excluded", async (t) => {
  const { verdict, records, environment, claims } = run(
    [{ ...leave, script: [killLeader] }, killLeader],
    {
      operator: operator(true),
    },
  );

  t.equal(verdict, "valid");
  t.match(
    claims?.find(({ id }) => id === "fault/membership"),
    { need: "excluded", reason: /refused leave/ },
  );
  t.same(environment, []);
  t.match(records[0], { effective: null, excluded: /refused/ });
  t.match(records.at(-1), { fault: "kill", effective: true }, "the search continues");
});

t.test("a join that the cluster accepts and loses is given up", async (t) => {
  const forgetful: Behavior["operator"] = (clock) => {
    const usual = operator(false)(clock);
    const run: typeof usual.members.run = (command, move, on, done) =>
      command === "join"
        ? clock.setTimer(100, () => done(null))
        : usual.members.run(command, move, on, done);
    return { ...usual, members: { ...usual.members, run } };
  };
  const { verdict, records } = run([leave, killLeader], { operator: forgetful });

  t.equal(verdict, "valid");
  t.match(records.at(-1), { fault: "kill", effective: true }, "the search continues");
});

t.test("a campaign owes a change if the system rejects three", async (t) => {
  const hurried = { ...leave, via: "leader" };
  const { claims = [] } = run([hurried, hurried, hurried, killLeader], {
    operator: operator(true),
  });

  t.match(
    claims.find(({ id }) => id === "fault/membership"),
    { status: "untested", isOwed: true },
  );
});

t.test("a command that the shell cannot find is no refusal", async (t) => {
  const broken: Behavior["operator"] = (clock) => {
    const usual = operator(false)(clock);
    const fail = (...args: unknown[]) => (args[3] as Done)(new BrokenCommand("not found"));
    return { ...usual, members: { ...usual.members, run: fail } };
  };

  for (const change of [leave, { ...leave, via: "leader" }])
    t.match(run([killLeader, change, killLeader], { operator: broken }), {
      verdict: "vacuous",
      sentence: "not found",
    });
});

t.test("a boot does not pass if none of its changes worked", async (t) => {
  const { verdict, sentence } = run([leave, killLeader], { operator: operator(false, false) });

  t.equal(verdict, "vacuous");
  t.match(sentence, "`members` does not list");
});

t.test("an action that never finds a target is listed as untested", async (t) => {
  const { claims = [] } = run([
    { ...leave, nodes: "all", unless: "unavailable", as: "replaced" },
    killLeader,
  ]);

  t.match(
    claims.find(({ id }) => id === "fault/membership"),
    { status: "untested", reason: /`spares`/ },
  );
});

t.test("a command that is safe at any time takes no node away", async (t) => {
  const compact = { fault: "admin", order: "compact", mayFail: true, nodes: "all" };

  t.match(run([{ ...compact, unless: "unavailable" }]).records[0], { effective: true });
});

t.test("a command may fail, but one that never succeeds is listed as untested", async (t) => {
  const episodes = ["compact", "typo"].map((order) => ({
    ...killLeader,
    script: [{ fault: "admin", order, mayFail: true, nodes: "follower" }],
  }));
  const { verdict, sentence, claims = [], records } = run(episodes);

  t.equal(verdict, "valid", sentence);
  t.notOk(records.some(({ failure }) => failure));
  t.match(
    claims.filter(({ id }) => id.startsWith("fault/admin/")),
    [{ status: "held" }, { id: /typo/, status: "untested" }],
  );
});

t.test("other episodes do not make up for a node that an upgrade leaves unready", async (t) => {
  let version = "initial";
  const driver: Behavior["driver"] = ({ capabilities }) => ({
    capabilities: new Set([...capabilities, "upgrade"]),
    isReady: (_node, done) => done(version === "initial"),
    versions: {
      restartMs: 2000,
      probe: (_node, done) => done(null, { version, isRunning: true } as VersionState),
      select(_node, next, done) {
        version = next;
        done(null);
      },
    },
  });
  const { verdict, sentence } = run([{ fault: "upgrade", nodes: "n2" }, killLeader], { driver });

  t.equal(verdict, "vacuous");
  t.match(sentence, "n2 was not ready");
});

t.test("a wait for a failover ignores an action in the background", async (t) => {
  const compact = { fault: "admin", order: "compact", nodes: "follower", background: "injection" };
  const isolate = { fault: "partition", shape: "isolate", nodes: "leader" };
  const script = [compact, { until: "new leader", heal: "partition" }];
  const [cut] = run([{ ...isolate, script }]).records;

  t.ok(Number(cut?.healedAt) - Number(cut?.injectedAt) < 3e9);
});

t.test("a step changes the load of its episode", async (t) => {
  const script = [{ load: "split" }, { after: "2s" }];
  const pause = { fault: "pause", nodes: "follower", for: "2s", load: "read-only", script };
  const { records, evidence } = run([pause]);
  const writesAt = (second: number) =>
    evidence.load.ops.some(
      ({ f, time }) =>
        f === "write" && Math.floor((time - Number(records[0]?.injectedAt)) / 1e9) === second,
    );

  t.same([writesAt(1), writesAt(3)], [false, true]);
});

t.test("a schedule that would ignore `background` or `load` is rejected", async (t) => {
  const inBackground = { ...leave, background: "heal" };
  const entry = { ...killLeader, for: "1s", script: [{ load: "reads" }] };
  const cases: [object, RegExp][] = [
    [{ faults: [{ ...inBackground, for: "1s" }] }, /background: needs sequential/],
    [{ script: [inBackground] }, /background: only the script of an entry/],
    [{ sequential: true, faults: [entry] }, /load: needs `optional: true`/],
  ];
  for (const [nemesis, message] of cases)
    t.throws(() => runVirtualSystem({}, {}, { duration: "30s", nemesis }), message);
});

/** n2 is in the given state for a while after each start of the next version. */
function upgrading(state: Partial<VersionState>, forMs: number): Behavior {
  const selected = new Map<string, { version: string; atNs: number }>();
  const driver: Behavior["driver"] = ({ capabilities }, clock) => ({
    capabilities: new Set([...capabilities, "upgrade"]),
    versions: {
      restartMs: 5000,
      probe(node, done) {
        const { version = "initial", atNs = 0 } = selected.get(node) ?? {};
        const isHit = node === "n2" && version === "next" && clock.now() < atNs + forMs * 1e6;
        done(null, { version, isRunning: true, ...(isHit && state) } as VersionState);
      },
      select(node, version, done) {
        selected.set(node, { version, atNs: clock.now() });
        clock.setTimer(500, () => done(null));
      },
    },
  });
  return { driver };
}

t.test("no fault of its episode explains or follows a failed upgrade", async (t) => {
  const failing = {
    fault: "upgrade",
    nodes: "n2",
    script: [{ fault: "pause", nodes: "n2" }, { after: "2s" }],
  };
  const runWith = (keys: object) =>
    run(
      [
        { fault: "upgrade", nodes: "n3", for: "2s" },
        { ...failing, ...keys },
      ],
      upgrading({ isRunning: false }, Infinity),
    );

  t.notOk(runWith({}).records.some(({ fault }) => fault === "pause"));
  t.match(runWith({ background: "injection" }), {
    verdict: "vacuous",
    sentence: "n2 was not ready",
  });
});

t.test("an upgrade waits for a node that exits and is started again", async (t) => {
  const exiting = upgrading({ isRunning: false, hasCrashed: true }, 2000);

  t.match(run([{ fault: "upgrade", nodes: "n2" }], exiting).records[0], { effective: true });
});

t.test("an upgraded cluster must accept a write before its rollback", async (t) => {
  const verdictOf = (isBroken: boolean, script: object[]) => {
    const versions = new Map<string, string>();
    const driver: Behavior["driver"] = ({ capabilities }) => ({
      capabilities: new Set([...capabilities, "upgrade"]),
      versions: {
        restartMs: 20_000,
        probe: (node, done) =>
          done(null, { version: versions.get(node) ?? "initial", isRunning: true } as VersionState),
        select(node, next, done) {
          versions.set(node, next);
          done(null);
        },
      },
    });
    const hangs = () => isBroken && [...versions.values()].includes("next");
    const upgrade = { fault: "upgrade", nodes: "n2", outage: "allowed", script };
    return run([upgrade, killLeader], { driver, hangs });
  };

  for (const script of [[{ after: "1s" }], [{ heal: "upgrade" }]]) {
    t.equal(verdictOf(false, script).verdict, "valid");
    t.match(verdictOf(true, script), { verdict: "vacuous", sentence: /after the upgrade of n2/ });
  }
});

import t from "tap";
import { parse } from "yaml";
import { type Behavior, runVirtualSystem } from "../../testing/virtual-system.ts";

const cut = { fault: "partition", shape: "isolate-leader", until: "failover", for: "30s" };
const kill = { fault: "kill", nodes: "new-leader" };
const run = (faults: object[], behavior: Behavior = {}, keys = {}) =>
  runVirtualSystem(behavior, {}, { nemesis: { sequential: true, faults }, ...keys });
const claimOf = ({ claims }: ReturnType<typeof run>) =>
  claims?.find(({ id }) => id === "situation/own");

t.test("a script follows the failover, while the entry's fault is active", async (t) => {
  const result = run([{ situation: "own", ...cut, script: [kill, { after: "1s" }] }]);
  const [first, second] = result.records;

  t.match(claimOf(result), { need: "required", status: "held" });
  t.same([first?.targets, second?.targets], [["n1"], ["n2"]]);
  t.ok(Number(second?.injectedAt) < Number(first?.healBeganAt));
});

t.test("an entry and its script can each cut off a set of roles", async (t) => {
  const isolate = (...roles: string[]) => ({
    fault: "partition",
    shape: "isolate",
    nodes: [roles],
  });
  const script = [{ heal: "partition" }, { ...isolate("leader", "follower"), id: "next" }];
  const entry = { ...isolate("follower", "other-follower"), for: "1s" };
  const [first = [], second = []] = run([{ ...entry, script }]).records.map((one) => one.targets);

  t.same([first.length, first.includes("n1")], [2, false]);
  t.same([second[0], first.includes(second[1] ?? "")], ["n1", true]);
});

t.test("a script waits for writes, up to the recovery limit if they are owed", async (t) => {
  const script = [{ until: { writes: 1 }, after: "2s" }];
  const entry = { fault: "kill", nodes: "follower", for: "1s", script };
  const heldS = (keys: object, hangsUntilMs: number) => {
    const hangs = (_: unknown, nowMs: number, kills: number) => kills > 0 && nowMs < hangsUntilMs;
    const [first] = run([{ ...entry, ...keys }], { hangs }).records;
    return Math.round((Number(first?.healBeganAt) - Number(first?.injectedAt)) / 1e9);
  };

  t.equal(heldS({}, 0), 3);
  t.equal(heldS({}, 60_000), 33);
  t.equal(heldS({ outage: "allowed" }, 60_000), 4);
});

t.test("a situation whose second fault found no target is untested", async (t) => {
  const entry = { situation: "own", ...cut, for: "3s", script: [kill] };
  const result = run([entry], { failoverMs: Infinity });

  t.match(claimOf(result), { status: "untested", reason: /not all of its faults took effect/ });
  t.equal(result.verdict, "vacuous");
});

t.test("a situation without writes is untested", async (t) => {
  const entry = { situation: "own", fault: "kill", nodes: "n3", for: "1s" };
  const result = run([entry], {}, { operations: [{ f: "read" }] });

  t.match(claimOf(result), { status: "untested", reason: /no client sent a write/ });
});

t.test("a random node does not stand in for an unknown leader", async (t) => {
  const result = run([{ situation: "own", optional: true, ...cut }], { reveals: "nothing" });

  t.match(claimOf(result), { need: "optional", status: "untested", reason: /random node/ });
});

t.test("`outage: allowed` excuses the service until the heal, also in a replay", async (t) => {
  const hangs = (_: unknown, nowMs: number) => nowMs > 2500 && nowMs < 47_000;
  const entry = { fault: "partition", shape: "isolate", nodes: "n3", for: "45s" };
  const later = { fault: "pause", nodes: "n4", for: "2s" };
  const excused = run([{ ...entry, outage: "allowed" }, later], { hangs });
  const replayed = runVirtualSystem({ hangs }, {}, { nemesis: parse(excused.schedule) });

  t.not(run([entry, later], { hangs }).verdict, "valid");
  t.equal(excused.verdict, "valid", excused.sentence);
  t.equal(replayed.verdict, "valid", replayed.sentence);
});

t.test("mistakes in an entry's script are refused with their line", async (t) => {
  const cases: [object, RegExp][] = [
    [{ script: [{ fault: "kil" }] }, /own.yaml:\d+:\d+.*did you mean kill/],
    [{ script: [{ fault: "kill", node: "n1" }] }, /unknown key node/],
    [{ script: [{ heal: "pause" }] }, /no earlier step injects pause/],
    [{ script: [{ until: "restart" }] }, /new leader, ready, writes or log/],
    [{ script: [{ fault: "kill", nodes: [["primary", "follower"]] }] }, /got "primary"/],
    [{ until: undefined, script: [{ fault: "kill", nodes: [["new-leader"]] }] }, /only after/],
    [{ script: [{ until: "ready", fault: "kill", nodes: "event-node" }] }, /waits for a log line/],
    [{ load: "reads" }, /load: needs `optional: true`, and `episodes`/],
    [{ script: [{ fault: "kill", nodes: { peers: "n9" } }] }, /expected one of leader/],
    [{ script: [{ fault: "kill", nodes: { callers: "db" } }] }, /a service of an application/],
    [{ from: "n2" }, /from: needs nodes and shape: isolate/],
    [{ until: "end" }, /end needs the last entry/],
  ];
  for (const [keys, message] of cases) t.throws(() => run([{ ...cut, ...keys }, cut]), message);
  const timed = { faults: [{ fault: "kill", for: "1s", situation: "own" }] };
  t.throws(() => runVirtualSystem({}, {}, { nemesis: timed }), /situation: needs sequential/);
});

t.test("the next fault does not excuse reads that have not come back", async (t) => {
  const hangs: Behavior["hangs"] = ({ f }, nowMs, kills) =>
    f === "read" && kills > 0 && nowMs < 45_000;
  const brief = { fault: "kill", nodes: "all", for: "1s" };
  const sequence = run(Array(12).fill(brief), { hangs });
  t.equal(sequence.verdict, "vacuous");
  t.match(sequence.vacuous.join(), /served no reads for/);

  const search = runVirtualSystem({ hangs, seed: 2 }, {}, { search: true, duration: "60s" });
  t.equal(search.verdict, "vacuous");
  t.match(search.vacuous.join(), /did not recover from the previous fault: no reads succeeded/);
  t.notMatch(search.vacuous.join(), /longer `duration`/);
  t.equal(runVirtualSystem({}, {}, { search: true, duration: "60s" }).verdict, "valid");
});

t.test("rare reads that came back unnoticed do not end a search", async (t) => {
  let sinceMs = Infinity;
  const hangs: Behavior["hangs"] = ({ f }, nowMs, kills) => {
    if (kills > 0) sinceMs = Math.min(sinceMs, nowMs);
    return f === "read" && nowMs >= sinceMs && nowMs < sinceMs + 24_000;
  };
  const operations = [
    { f: "read", weight: 1 },
    { f: "write", weight: 200 },
  ];
  const search = { search: true, duration: "80s", operations };

  t.equal(runVirtualSystem({ seed: 3, hangs }, {}, search).verdict, "valid");
});

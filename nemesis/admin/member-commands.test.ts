import t from "tap";
import type { MemberPlan } from "../../cluster/interfaces/container.ts";
import type { MemberControl } from "../../cluster/interfaces/members.ts";
import { oneGroup, type Topology } from "../../cluster/interfaces/topology.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { Nemesis } from "../actor/nemesis.ts";
import { scriptOf } from "../plan/format-schedule.ts";
import type { NemesisSpec } from "../plan/nemesis-spec.ts";
import { entry, faults } from "../testing/begin-run.ts";
import { createFakeCluster } from "../testing/fake-cluster.ts";
import { staysImpaired } from "../verdict/survivable.ts";
import { Roster } from "./roster.ts";

const original = ["n1", "n2", "n3", "n4"];
const plain: Topology = { ...oneGroup(original), spares: ["n5"] };

type Store = {
  readonly lacks?: readonly (keyof MemberPlan)[];
  /** This command exits with code 0, and does and prints nothing. */
  readonly idle?: keyof MemberPlan;
  /** With a seed, commands fail and may take effect later, and the list of n1 never changes. */
  readonly seed?: number;
};

/** Runs a schedule on four members and the spare n5. */
function run(spec: Partial<NemesisSpec>, { lacks = [], idle, seed }: Store = {}, topology = plain) {
  const cluster = createFakeCluster();
  const { clock, calls } = cluster;
  const rng = createRng(seed ?? 0);
  const listed = new Set(original);
  const removed = new Set(["n5"]);
  const mayExit = new Set(["n5"]);
  const mistakes: string[] = [];
  const keys = (["members", "joinCommand"] as const).filter((key) => !lacks.includes(key));
  const members: MemberControl = {
    planOf: () => Object.fromEntries(keys.map((key) => [key, {}])) as unknown as MemberPlan,
    run(command, { node }, on, done) {
      calls.push(`${command} ${node}`);
      if (on === node || !listed.has(on)) mistakes.push(`${command} ran on ${on}`);
      if (!mayExit.has(node)) mistakes.push(`an exit of ${node} would be a crash`);
      const apply = (): void => {
        listed[command === "join" ? "add" : "delete"](node);
        if (command === "leave") removed.add(node);
      };
      const outcome = seed === undefined ? "ok" : rng.pick(["ok", "late", "lost"]);
      if (command !== idle && outcome !== "lost") clock.setTimer(outcome === "ok" ? 1 : 200, apply);
      clock.setTimer(50, () => done(outcome === "ok" ? null : new Error("timeout")));
    },
    list(_move, on, done) {
      const list = seed !== undefined && on === "n1" ? new Set(original) : listed;
      clock.setTimer(10, () => done(null, idle === "members" ? [] : [...list]));
    },
    allowExit: (node, isAllowed) => mayExit[isAllowed ? "add" : "delete"](node),
    renew({ node }, done) {
      calls.push(`renew ${node}`);
      if (!removed.delete(node)) mistakes.push(`the member ${node} lost its data`);
      done(null);
    },
  };
  const roster = new Roster(original, topology);
  const serving: string[] = [];
  roster.onServingChange(original, () => serving.push(String(roster.serving(original) ?? "all")));
  const quorums: unknown[] = [];
  const nemesis = new Nemesis({
    ...{ ...cluster, topology, roster, faults, rng: rng.fork("nemesis"), onProgress: null },
    spec: { quiet: { firstMs: 1000, lastMs: 2000 }, overlap: true, faults: [], ...spec },
    durationMs: 60_000,
    control: { ...cluster.control, nodes: original, members },
    record({ f, value }) {
      if (f === "quorum") quorums.push(value["majority"]);
    },
  });
  clock.run(60_000);
  nemesis.stop(() => undefined);
  clock.run(200_000);
  const end = { listed: [...listed].sort(), mayExit: [...mayExit], mistakes };
  return { records: nemesis.records(), calls: calls.join(", "), end, serving, quorums };
}

const restored = { listed: original, mayExit: ["n5"], mistakes: [] };
const at = (atMs: number, fault: string, parameters: Record<string, string>, forMs = 1000) => ({
  ...entry(fault, parameters, [1e6, forMs]),
  atMs,
});
const change = (as: string) => at(2000, "membership", { nodes: "n2", as }, 20_000);

t.test("a member is replaced and restored, and clients follow", async (t) => {
  const { records, calls, end, serving } = run({ faults: [change("replaced")] });
  t.match(records, [{ effective: true, healed: true, effect: { away: ["n2"], joined: ["n5"] } }]);
  t.match(
    calls,
    /leave n2, kill n2, join n5, renew n5, start n5.*leave n5, kill n5, join n2, renew n2, start n2/,
  );
  t.same(serving, ["n1,n3,n4", "n1,n3,n4,n5", "n1,n3,n4", "all"]);
  t.same(end, restored);
  t.equal(run({ script: scriptOf(records) }).calls, calls, "a replay does the same");
});

t.test("without joinCommand, a node keeps running and keeps its data", async (t) => {
  const callsOf = (as: string) => run({ faults: [change(as)] }, { lacks: ["joinCommand"] }).calls;
  t.equal(callsOf("removed"), "leave n2, start n2, join n2");
  t.equal(callsOf("added"), "start n5, join n5, leave n5");
});

t.test("a change that nothing confirms does not count, and erases no member", async (t) => {
  const cases: [Store, RegExp, boolean][] = [
    [{ idle: "leave" }, /succeeded, but `members` lists n2/, true],
    [{ idle: "join" }, /succeeded, but `members` does not list n5/, true],
    [{ idle: "members" }, /does not list n2 even before/, false],
    [{ lacks: ["members", "joinCommand"] }, /proves no change/, false],
  ];
  for (const [store, evidence, isUnhealed] of cases) {
    const { records, end } = run({ faults: [change("replaced")] }, store);
    t.match(records, [{ effective: null, evidence }]);
    t.same([records.some(staysImpaired), end.mistakes], [isUnhealed, []]);
  }
});

t.test("other faults and quorums follow the current members", async (t) => {
  const others = [
    at(6000, "kill", { nodes: "n5" }),
    at(10_000, "kill", { nodes: "all" }),
    at(14_000, "pause", { nodes: "n2" }),
    at(40_000, "partition", { shape: "isolate", nodes: "n3" }),
  ];
  const { records, quorums } = run({ faults: [change("replaced"), ...others] });
  t.same(records[2]?.targets, ["n1", "n3", "n4", "n5"]);
  t.equal(records[3]?.skipped, "n2 not in the cluster");
  t.ok(records.at(-1)?.effect.cut?.some(({ from, to }) => from === "n3" && to === "n5"));
  t.equal(quorums.filter((has) => !has).length, 5, "four moves, and the kill of all nodes");
  const withoutChange = run({ script: scriptOf(records.slice(1, 3)) });
  t.match(withoutChange.records, [{ skipped: "n5 not in the cluster" }, { healed: true }]);
  t.notMatch(withoutChange.calls, "start n5");
});

t.test("unknown outcomes, a stale list and other faults never leave a change undone", async (t) => {
  const faults = [
    entry("membership", {}, [9000, 4000]),
    entry("kill", { nodes: ["random", "all"] }, [5000, 2000]),
    entry("pause", {}, [6000, 2000]),
  ];
  for (let seed = 0; seed < 20; seed++) {
    const { records, end } = run({ faults }, { seed });
    t.same(end, restored, `seed ${seed}`);
    t.notOk(records.some(({ healed }) => healed === false));
    t.ok(records.some(({ effect, effective }) => effect.joined && effective));
  }
});

t.test("with roles, a change picks a role that has spares, and leaves one member", async (t) => {
  const roles = { a: ["n1", "n2"], b: ["n3", "n4", "n5"] };
  const groups = Object.entries(roles).map(([name, all]) => ({
    name,
    nodes: all.slice(0, 2),
    quorum: 0,
  }));
  for (const parameters of [{ as: "replaced" }, { as: "removed", nodes: "all" }]) {
    const faults = [entry("membership", parameters, [6000, 1000])];
    const { records, end } = run({ faults }, {}, { ...plain, roles, groups });
    t.same(end, restored);
    t.match(records, Array(5).fill({ effective: true, healed: true, targets: { length: 1 } }));
  }
});

t.test("a spare that has left is no replica of its shard", async (t) => {
  const shard = { shard: "a", nodes: ["n1", "n5"], leader: "n1" };
  t.same(new Roster(original, plain).electorates([shard]), [{ ...shard, nodes: ["n1"] }]);
});

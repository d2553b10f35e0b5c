import t from "tap";
import { oneGroup, type Topology } from "../../cluster/interfaces/topology.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import type { Effect } from "../effect.ts";
import { bridge, halves, isolate, majoritiesRing, oneWay } from "../targets/partition-shapes.ts";
import { hasQuorums, withShards } from "./quorums.ts";

const five = ["n1", "n2", "n3", "n4", "n5"];
const four = five.slice(0, 4);
const three = five.slice(0, 3);

const cases: readonly {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly effects: readonly Effect[];
  readonly expected: boolean;
}[] = [
  { name: "nothing active", nodes: five, effects: [], expected: true },
  { name: "two of five down", nodes: five, effects: [{ down: ["n1", "n2"] }], expected: true },
  { name: "one is throttled", nodes: five, effects: [{ throttled: ["n1"] }], expected: false },
  { name: "three of five down", nodes: five, effects: [{ down: three }], expected: false },
  {
    name: "down, paused and isolated add up",
    nodes: five,
    effects: [{ down: ["n1"] }, { paused: ["n2"] }, { cut: isolate(five, "n3") }],
    expected: false,
  },
  {
    name: "nodes that have gone for good are missing, slow and lossy ones are not",
    nodes: five,
    effects: [{ retired: ["n1", "n2"] }, { slow: isolate(five, "n3"), lossy: isolate(five, "n4") }],
    expected: true,
  },
  {
    name: "three of five have gone for good",
    nodes: five,
    effects: [{ retired: ["n1", "n2"] }, { retired: ["n3"] }],
    expected: false,
  },
  {
    name: "who is no voter counts as missing",
    nodes: five,
    effects: [{ away: ["n1", "n2"] }, { down: ["n3"] }],
    expected: false,
  },
  {
    name: "three voters are enough",
    nodes: five,
    effects: [{ away: ["n1", "n2"] }],
    expected: true,
  },
  {
    name: "handing over takes nothing away",
    nodes: three,
    effects: [{ leads: three }],
    expected: true,
  },
  {
    name: "the same node down and isolated counts once",
    nodes: five,
    effects: [{ down: ["n1"] }, { cut: isolate(five, "n1") }, { paused: ["n2"] }],
    expected: true,
  },
  {
    name: "half of four is no majority",
    nodes: four,
    effects: [{ cut: halves(four) }],
    expected: false,
  },
  {
    name: "halves of five leave three",
    nodes: five,
    effects: [{ cut: halves(five) }],
    expected: true,
  },
  {
    name: "a bridge of five has one",
    nodes: five,
    effects: [{ cut: bridge(five) }],
    expected: true,
  },
  {
    name: "a bridge of five without its bridge has none",
    nodes: five,
    effects: [{ cut: bridge(five) }, { down: ["n3"] }],
    expected: false,
  },
  {
    name: "a majorities ring of five has none",
    nodes: five,
    effects: [{ cut: majoritiesRing(five) }],
    expected: false,
  },
  {
    name: "one way leaves the others",
    nodes: five,
    effects: [{ cut: oneWay(five, "n1", "only-hears") }],
    expected: true,
  },
  {
    name: "a link cut in one direction does not connect",
    nodes: three,
    effects: [{ cut: [{ from: "n1", to: "n2" }] }, { down: ["n3"] }],
    expected: false,
  },
  {
    name: "a link cut in the other direction does not connect either",
    nodes: three,
    effects: [{ cut: [{ from: "n2", to: "n1" }] }, { down: ["n3"] }],
    expected: false,
  },
  {
    name: "wrong clocks take nothing away",
    nodes: three,
    effects: [{ skewed: three.map((node) => ({ node, setting: { offsetMs: 9, rate: 2 } })) }],
    expected: true,
  },
  { name: "a single node is one", nodes: ["n1"], effects: [], expected: true },
  {
    name: "a single node down is none",
    nodes: ["n1"],
    effects: [{ down: ["n1"] }],
    expected: false,
  },
];

for (const { name, nodes, effects, expected } of cases) {
  t.test(`connected majority: ${name}`, async (t) => {
    t.equal(hasQuorums(oneGroup(nodes), effects), expected);
  });
}

t.test("each group keeps or loses its own quorum", async (t) => {
  const meta = { name: "meta", nodes: three, quorum: "majority" } as const;
  const storage = { name: "storage", nodes: ["n4", "n5"], quorum: 1 };
  const quorums = (effect: Effect): boolean[] =>
    [[meta], [storage], [meta, storage]].map((groups) => hasQuorums({ groups }, [effect]));
  t.same(quorums({ down: ["n1", "n2"] }), [false, true, false]);
  t.same(quorums({ down: ["n4", "n5"] }), [true, false, false]);
  t.same(quorums({ down: ["n1", "n4"] }), [true, true, true]);
});

const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `n${at + 1}`);

t.test("the quorums must reach each other, as a search of all subsets confirms", async (t) => {
  const nodes = names(7);
  const rng = createRng(1);
  const subsets = Array.from({ length: 128 }, (_, bits) =>
    nodes.filter((_, at) => bits & (1 << at)),
  );
  const outcomes = Array.from({ length: 150 }, () => {
    const groups = ["a", "b"].map((name) => ({
      name,
      nodes: rng.shuffle(nodes).slice(0, 3),
      quorum: rng.int(1, 3),
    }));
    const cut = nodes
      .flatMap((node) => oneWay(nodes, node, "only-hears"))
      .filter(() => rng.chance(1, 5));
    const expected = subsets.some(
      (some) =>
        groups.every(
          (group) => group.nodes.filter((node) => some.includes(node)).length >= group.quorum,
        ) && !cut.some(({ from, to }) => some.includes(from) && some.includes(to)),
    );
    return `${expected} ${hasQuorums({ groups }, [{ cut }])}`;
  });
  t.same([...new Set(outcomes)].sort(), ["false false", "true true"]);
});

t.test("the search finds the largest connected set of every shape among 50 nodes", async (t) => {
  const nodes = names(50);
  const order = createRng(1).shuffle(nodes);
  for (const [cut, largest] of [
    [isolate(order, "n7"), 49],
    [halves(order), 25],
    [bridge(order), 26],
    [majoritiesRing(order), 13],
  ] as const) {
    const has = (quorum: number) =>
      hasQuorums({ groups: [{ name: "a", nodes, quorum }] }, [{ cut }]);
    t.same([has(largest), has(largest + 1)], [true, false]);
  }
});

t.test("shards replace the majority of all nodes", async (t) => {
  const plain = oneGroup(names(7));
  const unnamed = [1, 2, 3].map((n) => ({ nodes: [`n${n}`, `n${n + 3}`], leader: `n${n}` }));
  const named = unnamed.map((one, at) => ({ ...one, shard: `s${at}` }));
  const owes = (shards: Topology["shards"] & {}, ...down: string[]): boolean =>
    hasQuorums(withShards({ ...plain, shards }, named), [{ down }]);

  t.ok(owes({ needs: 1 }, "n1", "n2", "n3"));
  t.notOk(owes({ needs: 1 }, "n1", "n4"), "a whole shard");
  t.notOk(owes({ needs: 1 }, "n7"), "a node in no shard");
  t.ok(owes({ needs: 1, leaders: "majority" }, "n1", "n5"));
  t.notOk(owes({ needs: 1, leaders: "majority" }, "n1", "n2"));
  t.ok(owes({ needs: 3 }), "a shard that is smaller than its `needs`");
  for (const electorates of [named, unnamed]) {
    t.notOk(hasQuorums(withShards(plain, electorates), [{ slow: [] }]), "no `needs`");
    t.ok(hasQuorums(withShards(plain, electorates), []));
  }
  t.equal(withShards(plain, unnamed.slice(2)), plain);
  const leaderless = named.map((one) => ({ ...one, leader: null }));
  const electing = withShards({ ...plain, shards: { needs: 1, leaders: "majority" } }, leaderless);
  t.ok(hasQuorums(electing, []), "missing leaders are no excuse in a healthy cluster");
  t.notOk(hasQuorums(electing, [{ down: ["n1"] }]));
});

import t from "tap";
import type { Json } from "../../cluster/interfaces/node-env.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import type { ClusterView } from "../fault.ts";
import { fault as partition } from "../faults/partition.ts";
import { leaderUseOf } from "../plan/leader-use.ts";
import { beginRun, entry } from "../testing/begin-run.ts";
import { healthyView } from "../testing/healthy-view.ts";
import { drawNodes } from "./select-nodes.ts";

const roles = { master: ["n1", "n2", "n3"], data: ["n4", "n5"] };
const topology = { ...healthyView.topology, roles, zones: { a: ["n1", "n4"], b: ["n2", "n5"] } };
const electorates = [
  { group: "master", nodes: roles.master, leader: "n2" },
  { shard: "0", nodes: roles.data, leader: "n4" },
  { shard: "1", nodes: roles.data, leader: "n5" },
];
const view: ClusterView = { ...healthyView, topology, electorates };
const cluster = { topology, electorates: () => electorates };

function outcomes(selector: Json, of = view): string {
  const all = Array.from({ length: 40 }, (_, seed) =>
    String(drawNodes(selector, of, createRng(seed))),
  );
  return [...new Set(all)].sort().join(" | ");
}

t.test("a selector picks within its role, shard and zone", async (t) => {
  const cases: [Json, string][] = [
    [{ role: "master" }, "n1,n2,n3"],
    [{ role: "master", pick: "primary" }, "n2"],
    [{ role: "master", pick: "follower" }, "n1 | n3"],
    [{ role: "master", pick: "majority" }, "n1,n2 | n1,n3 | n2,n3"],
    [{ role: "data", pick: "minority" }, "role data has no minority"],
    [{ role: "data", pick: "leader" }, "n4 | n5"],
    [{ shard: 0, pick: "leader" }, "n4"],
    [{ shard: 0, pick: "follower" }, "n5"],
    [{ shard: 0, zone: "b", pick: "leader" }, "shard 0 in zone b has no leader"],
    [{ role: "data", zone: "a" }, "n4"],
    [[{ zone: "a" }, { zone: "b" }], "n1,n4 | n2,n5"],
    [[[{ zone: "a" }, { role: "data" }, "n3"]], "n1,n3,n4,n5"],
    ["follower", "n1 | n3"],
    ["minority", "n1 | n2 | n3"],
  ];
  for (const [selector, expected] of cases)
    t.equal(outcomes(selector), expected, JSON.stringify(selector));
  const single = { ...view, electorates: [] };
  t.equal(outcomes({ role: "master", pick: "leader" }, single), "n2");
  t.equal(outcomes({ role: "data", pick: "leader" }, single), "role data has no leader");
  t.equal(
    leaderUseOf({ fault: "kill", parameters: { nodes: { shard: 0, pick: "leader" } } }),
    "lookup",
  );
});

t.test("partitions follow zones and the leader's own electorate", async (t) => {
  const cut = ["n1>n3", "n3>n1", "n3>n4", "n4>n3"].map((link) => ({
    from: link.slice(0, 2),
    to: link.slice(3),
  }));
  t.has(partition.resolve(view, { groups: [{ zone: "a" }, ["n3"]] }, createRng(1)), {
    effect: { cut },
  });
  const drawn = partition.resolve(view, { shape: "leader-in-minority" }, createRng(1));
  t.same(typeof drawn === "object" && drawn.targets, ["n2"]);
});

t.test("`pick: each` gives a turn to its own nodes, in an entry and in a script", async (t) => {
  const { everyMs: _, ...once } = entry("kill", { nodes: { shard: 1, pick: "each" } }, [1, 500]);
  const step = { afterMs: once.forMs, act: { kind: "inject", id: "kill", ...once } } as const;
  for (const spec of [{ faults: [once] }, { steps: [step] }]) {
    t.same(
      beginRun(spec, cluster)
        .finish()
        .map(({ targets, leads }) => [targets, leads]),
      [
        [["n4"], [{ shard: "0" }]],
        [["n5"], [{ shard: "1" }]],
      ],
    );
  }
});

t.test("another entry does not make up for a selector that never matched", async (t) => {
  const unmet = (nodes: Json) => {
    const faults = [entry("kill", {}, [5000, 500]), entry("kill", { nodes }, [7000, 500])];
    return beginRun({ faults }, cluster)
      .finish()
      .flatMap((one) => (one.unmet === "target" ? one.skipped : []));
  };
  for (const nodes of [{ shard: "x" }, ["n1", { shard: "x" }], { shard: "x", pick: "each" }])
    t.same(unmet(nodes), ["no node reported the shard x (reported: 0, 1)"]);
  t.same(unmet({ role: "data", pick: "minority" }), ["role data has no minority"]);
  t.same(unmet({ shard: 1, pick: "leader" }), []);
});

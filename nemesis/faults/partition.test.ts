import t from "tap";
import { linkKey } from "../../cluster/interfaces/control.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import { createFakeCluster, fiveNodes } from "../testing/fake-cluster.ts";
import { healthyView } from "../testing/healthy-view.ts";
import { fault } from "./partition.ts";

function resolve(leader: string | null, seed: number) {
  const parameters = { shape: "leader-in-minority" };
  return fault.resolve({ ...healthyView, leader }, parameters, createRng(seed));
}

t.test("a leader in the minority keeps varying followers, and reaches no majority", async (t) => {
  const seen = new Set<string>();
  for (let seed = 0; seed < 40; seed++) {
    const instance = resolve("n3", seed);
    if (typeof instance === "string") throw new Error(instance);
    const { targets, effect } = instance;
    const others = fiveNodes.filter((node) => !targets.includes(node));

    t.equal(targets.length, 2);
    t.ok(targets.includes("n3"));
    const keys = new Set((effect.cut ?? []).map(linkKey));
    t.equal(keys.size, 12);
    const pairs = targets.flatMap((from) => others.map((to) => ({ from, to })));
    t.ok(pairs.every(({ from, to }) => keys.has(`${from}>${to}`) && keys.has(`${to}>${from}`)));
    for (const node of targets) seen.add(node);
  }
  t.same([...seen].sort(), fiveNodes);
});

t.test("a deafened leader can send for a moment, and is then isolated", async (t) => {
  const cluster = createFakeCluster();
  const view = { ...healthyView, leader: "n3" };
  const instance = fault.resolve(view, { shape: "deafen-leader" }, createRng(1));
  if (typeof instance === "string") throw new Error(instance);
  let isDone = false;
  fault.inject(cluster, instance, () => {
    isDone = true;
  });
  cluster.clock.run(60);
  t.same(cluster.calls, ["cut n1>n3,n2>n3,n4>n3,n5>n3"]);
  t.notOk(isDone);
  cluster.clock.run(300);
  t.same(cluster.calls.slice(1), ["cut n3>n1,n3>n2,n3>n4,n3>n5"]);
  t.ok(isDone);
});

t.test("without a leader there is nothing to cut", async (t) => {
  t.equal(resolve(null, 1), "no leader known");
});

t.test(
  "named groups are the sides every time, and a node in no group reaches all nodes",
  async (t) => {
    const cutBy = (groups: string[][]) => {
      const instance = fault.resolve(healthyView, { groups }, createRng(1));
      return typeof instance === "string" ? instance : (instance.effect.cut ?? []).map(linkKey);
    };
    t.same(cutBy([["n1"], ["n2", "n3"]]), ["n1>n2", "n1>n3", "n2>n1", "n3>n1"]);
    t.same(
      cutBy([
        ["n1", "n3"],
        ["n2", "n3"],
      ]),
      ["n1>n2", "n2>n1"],
      "who is in both hears both",
    );
    t.match(cutBy([["n1"], ["n1"]]), /cuts no links/);
    const pair = fault.resolve(healthyView, { groups: [["n3"], ["n1"]] }, createRng(1));
    t.same(Object(pair).targets, ["n1", "n3"], "only the nodes of the sides are targets");
  },
);

import t from "tap";
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { oneGroup } from "../../../../cluster/interfaces/topology.ts";
import { type ModelName, models } from "../../models/models.ts";
import type { Step } from "../../situations/step.ts";
import { listIn, type Mapping, mappingIn } from "../../yaml/yaml-source.ts";
import { damagePlot, whyNoDamage, writtenOnce } from "./damage.ts";
import { drawBoot } from "./draw-boot.ts";
import { injectionsIn } from "./plot.ts";

function clusterOf(count: number): Shape {
  const nodes = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  const promises = { hasFailover: true, allowsRestartAll: true, isPromised: () => true };
  return { ...oneGroup(nodes), nodes, timeouts: { failoverMs: 30_000 }, ...promises };
}

const three = clusterOf(3);
const without = (fault: string): Shape => ({ ...three, isPromised: (one) => one !== fault });
const faultsOf = (boot: Mapping) => listIn(mappingIn(boot["nemesis"])["faults"]) as Step[];
const damages = (boot: Mapping) => faultsOf(boot).some(({ kind }) => kind === "rot");

function boots(shape: Shape, model: ModelName = "register", given: Mapping = {}): Mapping[] {
  const workload = { model, ...models[model].load };
  return Array.from(
    { length: 20 },
    (_, seed) => drawBoot({ shape, workload }, given, seed, 3000).value,
  );
}

t.test("the promise adds damage to some boots, and changes no other boot", async (t) => {
  const [promised, plain] = [boots(three), boots(without("corruption"))];

  t.notOk(plain.some(damages));
  t.ok(promised.some(damages) && !promised.every(damages));
  for (const [seed, boot] of promised.entries()) {
    if (!damages(boot)) t.same(boot, plain[seed]);
    else t.notOk(faultsOf(boot).some(({ until }) => until === "end"));
  }
});

t.test(
  "a damaging boot writes each key once, with values as large as the file allows",
  async (t) => {
    const load = (valueBytesMax: number | undefined, model?: ModelName, given?: Mapping) => {
      const boot = boots({ ...three, valueBytesMax }, model, given).find(damages) ?? {};
      return {
        operations: listIn(boot["operations"]).map((one) =>
          [Object(one).f, Object(one).size].join(),
        ),
        uses: mappingIn(boot["keys"])["rotateAfterOps"],
        margin: faultsOf(boot).find(({ margin }) => margin)?.margin,
      };
    };

    t.same(load(2 ** 20), { operations: ["read,", "write,32768"], uses: 1, margin: "256KiB" });
    t.same(load(4096), { operations: ["read,", "write,4096"], uses: 1, margin: "32KiB" });
    t.same(load(undefined), { operations: ["read,", "write,"], uses: 1, margin: "8KiB" });
    t.same(load(undefined, "cas-register").operations, ["read,", "write,"]);
    t.same(load(2 ** 20, "set"), { operations: ["add,1024", "read,"], uses: 200, margin: "8KiB" });
    t.equal(load(2 ** 20, "fenced-lock").uses, 60);
    const operations = [{ f: "write", size: "1kB..100kB" }];
    t.equal(load(2 ** 20, "register", { operations }).margin, "800KiB");
  },
);

t.test("only the damaged node is in both quorums", async (t) => {
  const targets = (shape: Shape) =>
    injectionsIn(damagePlot(shape, {}).steps).map(({ fault, nodes }) => `${fault} ${nodes}`);

  t.same(targets(three), ["disk follower", "partition follower,leader", "kill leader"]);
  t.same(targets(clusterOf(5)).slice(1), [
    "partition follower,leader,other-follower",
    "kill leader,other-follower",
  ]);
  t.same(targets(without("partition")), ["disk follower", "kill leader"]);
  t.same(targets({ ...three, allowsRestartAll: false }), ["disk follower"]);
  t.same(targets({ ...three, hasFailover: false }), ["disk follower"]);
});

t.test("a system that cannot get the damage has a reason, and ordinary boots", async (t) => {
  const pair = { name: "pair", nodes: ["n4", "n5"], quorum: 1 };
  const reasons: [Shape, RegExp][] = [
    [clusterOf(1), /at least three nodes/],
    [{ ...three, groups: [{ name: "all", nodes: three.nodes, quorum: "all" }] }, /can spare/],
    [{ ...three, groups: [{ name: "db", nodes: ["n1", "n2"], quorum: 1 }] }, /can spare/],
    [{ ...three, groups: [...three.groups, pair] }, /can spare/],
    [{ ...three, shards: { needs: 1 } }, /can spare/],
    [{ ...three, kubernetes: { hasLeaderLabels: false, mayUseApi: false } }, /Kubernetes/],
    [{ ...three, application: { excluded: [], unkillable: [] } }, /application/],
    [without("kill"), /lacks `kill`/],
  ];
  for (const [shape, reason] of reasons) {
    t.match(whyNoDamage(shape), reason);
    t.notOk(boots(shape).some(damages));
  }
  t.equal(whyNoDamage({ ...three, shards: { needs: "majority" } }), null);
  const routers = { groups: [pair, ...three.groups], entry: pair.nodes, entryLeads: "no" } as const;
  t.equal(whyNoDamage({ ...three, ...routers }), null);
});

t.test("a system's own rate can only slow a damaging boot down", async (t) => {
  const rates = ["5/s", "1000/s", undefined].map((rate) => writtenOnce({ rate })["rate"]);
  t.same(rates, ["5/s", "40/s", "40/s"]);
});

import t from "tap";
import { byRole } from "./by-role.ts";
import { type FailingRun, type Injection, injectionsOf } from "./failing-run.ts";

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

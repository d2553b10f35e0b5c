import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { type ContainerPlan, planOf } from "../interfaces/container.ts";
import { readSystem } from "./read-system.ts";
import { namesOf } from "./roles/role-files.ts";

const base = `system: store
image: store
port: 80
model: register
operations: { read: { http: GET / }, write: { http: PUT / } }
`;

function read(t: Test, text: string) {
  const folder = t.testdir({ "system.yaml": base + text });
  return readSystem(join(folder, "system.yaml"), new Map(Object.entries(models)));
}

t.test("spares are in no group, serve no clients, and are in no other node's lists", async (t) => {
  const system = read(
    t,
    `command: serve \${nodes} \${roles.data} \${index}
admin: { join: old }
roles:
  data: { nodes: 3, spares: 1, join: "add \${address} \${roles.data} \${others}", leave: remove }
  proxy: { nodes: 1 }`,
  );
  const plan = system.deployment as ContainerPlan;
  const place = { node: "n4", nodes: namesOf(4), ip: "" };
  const { groups, entry, spares } = system.topology(place.nodes);

  t.same([groups[0]?.nodes, entry, spares], [["n1", "n2"], ["n1", "n2", "n4"], ["n3"]]);
  t.same(plan.containerOf(place).command, ["serve", "n1,n2,n4", "n1,n2", "4"]);
  const joining = { ...place, node: "n3", outside: ["n1"] };
  t.equal(planOf(plan, "n3").membership?.join.script(joining), "add n3:80 n2,n3 n2,n4");
  t.equal(planOf(plan, "n4").membership, undefined);
  t.equal(plan.orders?.["join"]?.script(place), "old");
});

t.test("incomplete or impossible keys are refused with their line", async (t) => {
  const both = "\njoin: a\nleave: b";
  const cases = {
    "spares: 1": /:6:.*spares: also needs `join`/,
    "join: a": /:6:.*join: also needs `leave`/,
    [`joinCommand: c${both}`]: /:6:.*joinCommand: also needs `members`/,
    [`spares: 3${both}`]: /:6:.*at most 2, because `nodes` includes the spares/,
    [`spares: 1\nneeds: 3${both}`]: /:6:.*at most 0/,
    [`spares: 1\nlocal: store${both}`]: /:6:.*have no spares/,
    [`spares: 1\nroles: { a: { nodes: 2 } }${both}`]: /:6:.*Set it in each role/,
  };
  for (const [text, message] of Object.entries(cases)) t.throws(() => read(t, text), { message });
});

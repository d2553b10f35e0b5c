import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { type ContainerPlan, planOf } from "../interfaces/container.ts";
import type { ClientEnv } from "../interfaces/node-env.ts";
import { nodeNames } from "../interfaces/topology.ts";
import { RunClients } from "./clients/run-clients.ts";
import { readSystem } from "./read-system.ts";

const base = `system: store
image: store
port: 80
model: register
operations: { read: { http: GET / }, write: { http: PUT / } }
`;

function read(t: Test, text: string, inherited = "") {
  const folder = t.testdir({ "system.yaml": base + text, "base.yaml": inherited });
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
  const place = { node: "n4", nodes: nodeNames(4), ip: "" };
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

const withSpare = "spares: 1\njoin: ask ${first}\nleave: b\n";

t.test("`first` is another member while a node joins", async (t) => {
  const { membership } = read(t, withSpare).deployment as ContainerPlan;
  const place = { nodes: nodeNames(3), ip: "" };

  t.equal(membership?.join.script({ ...place, node: "n3", outside: ["n1"] }), "ask n2");
  t.equal(membership?.join.script({ ...place, node: "n1", outside: ["n3"] }), "ask n2");
});

t.test("an existing cluster inherits no spares and no zones", async (t) => {
  const system = read(t, "extends: base.yaml\nnodes: [a:1, b:1]", `${withSpare}zones: { x: [n3] }`);

  t.same(Object.keys(system.topology(nodeNames(2))), ["groups"]);
  t.throws(() => read(t, `${withSpare}nodes: [a:1, b:1]`), /spares: applies only to nodes that/);
});

t.test("a run does not wait for the client program of a spare", async (t) => {
  const command = `test $NODE = n3 && exec cat >/dev/null
while read line; do echo "$line" | sed 's/"f":"status"/"type":"ok"/'; done`;
  const program = { command, folder: ".", operations: [], isShared: false, outstanding: 1 };
  const at = { host: "127.0.0.1", port: 1 };
  const clients = new RunClients(
    { ...read(t, `${withSpare}timeouts: { start: 15s }`), client: { kind: "program", ...program } },
    { addresses: { n1: at, n2: at, n3: at } } as Partial<ClientEnv> as ClientEnv,
  );
  t.teardown(() => clients.end());

  await t.resolves(clients.start([]));
});

t.test("`maintenance` permits only what the file defines", async (t) => {
  const defined = "join: add\nleave: remove\nadmin: { compact: run }\nmaintenance: ";
  t.same(read(t, `${defined}{ admin: [compact] }`).maintenance, { admin: ["compact"] });
  t.throws(() => read(t, `${defined}{ membership: true }`), /also needs .* `members`/);
  t.throws(() => read(t, `${defined}{ admin: [compakt] }`), /compakt is not an admin command/);
  t.throws(() => read(t, `${defined}{ upgrade: { to: next } }`), /next is not a name under/);
});

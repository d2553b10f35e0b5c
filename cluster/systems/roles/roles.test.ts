import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import type { ContainerPlan } from "../../interfaces/container.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { probeOf } from "../../interfaces/ready.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { withImage } from "../../run/planning/with-image.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { rolesContract } from "../../tools/testing/roles-contract.ts";
import { RunClients } from "../clients/run-clients.ts";
import { readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";
import { systemFromFile } from "../system-from-file.ts";
import { listen } from "../testing/etag-store.ts";

const base = `system: store
image: store
model: register
operations: { read: { http: GET / }, write: { http: PUT / } }
`;
const three = `port: 80
command: serve \${role} \${zone} \${address} \${roles.meta}
env: { A: top, B: top }
ready: { log: up }
zones: [a, b]
entry: gateway
roles:
  meta: { nodes: 3, port: 90, needs: majority, image: etcd, setup: "init \${node}" }
  gateway: { nodes: 2, needs: any, ready: { http: GET / }, data: { path: /d, size: 64MiB } }
  worker: { nodes: 1, port: false, ready: false, env: { B: own }, files: { /w.conf: w.conf } }
`;
const compose = "services: { x: { image: one }, y: { image: one }, z: { image: two } }";

/** `text` starts at line 2 of a file that extends one in another folder. */
function read(t: Test, text: string, inherited = ""): SystemFile {
  const folder = t.testdir({
    base: { "base.yaml": base + inherited, "w.conf": "inherited" },
    "system.yaml": `extends: base/base.yaml\n${text}`,
    "compose.yaml": compose,
  });
  return readSystem(join(folder, "system.yaml"), new Map(Object.entries(models)));
}

const placeOf = (node: string) => ({ node, nodes: nodeNames(6), ip: "" });

t.test("roles, zones and shards become the topology", async (t) => {
  const system = read(t, "zoneLatency: 20ms\nshards: { needs: any, failovers: 2 }", three);
  const roles = { meta: ["n1", "n2", "n3"], gateway: ["n4", "n5"], worker: ["n6"] };

  t.same(system.nodeCounts, [6]);
  t.same(system.topology(nodeNames(6)), {
    groups: [
      { name: "meta", nodes: roles.meta, quorum: "majority" },
      { name: "gateway", nodes: roles.gateway, quorum: 1 },
      { name: "worker", nodes: roles.worker, quorum: "all", isDefault: true },
    ],
    roles,
    entry: roles.gateway,
    zones: { a: ["n1", "n3", "n5"], b: ["n2", "n4", "n6"] },
    zoneLatencyMs: 20,
    shards: { needs: 1, failovers: 2 },
  });
  t.equal(read(t, "port: 1\nneeds: 3").nodeCounts[0], 3, "a smaller cluster could never serve");
});

t.test("each node runs its role's keys over the top-level keys", async (t) => {
  const own = "roles: { gateway: { ready: { command: ok }, env: { DB_PASSWORD: role-secret } } }";
  const system = read(t, `${own}\nversions: { next: { env: { A: next } } }`, three);
  const { containerOf, ofRole, ownImages, versions } = system.deployment as ContainerPlan;

  t.same(containerOf(placeOf("n2")).command, ["serve", "meta", "b", "n2:90", "n1,n2,n3"]);
  t.same(versions?.["next"]?.containerOf(placeOf("n6")).env, { A: "next", B: "own" });
  t.equal(String(containerOf(placeOf("n6")).files["/w.conf"]), "inherited");
  t.same(Object.keys(ownImages ?? {}), ["n1", "n2", "n3"]);
  t.has(ofRole, { n1: { port: 90 }, n4: { port: 80, dataBytes: 2 ** 26 }, n6: { port: 0 } });
  t.same(
    nodeNames(6).flatMap((node) =>
      ofRole?.[node]?.setup(placeOf(node)).map(({ script }) => script),
    ),
    ["init n1"],
  );
  t.same(
    ["n1", "n4", "n6"].map((node) => probeOf(system.ready ?? undefined, node)?.kind),
    ["log", "command", undefined],
  );
  t.ok(
    system.parts.some(({ path }) => path.endsWith("w.conf")),
    "a run stores the role's file",
  );
  t.notMatch(system.text, /role-secret|^nodes:/m);
});

t.test("roles and zones can name Compose services", async (t) => {
  const roles = "roles: { db: { nodes: [y, x] }, proxy: { nodes: [z], port: 80 } }";
  const system = read(t, `compose: compose.yaml\n${roles}\nzones: { a: [x, n3] }`, "nodes: 5");

  t.has(system.topology(nodeNames(3)), { entry: ["n3"], zones: { a: ["n2", "n3"] } });
});

t.test("a mistake is reported once, with its line", async (t) => {
  const two = (a = "", b = "") =>
    `roles:\n  a: { nodes: 2, port: 1, ${a} }\n  b: { nodes: 1, ${b} }\n`;
  const cases: [string, RegExp][] = [
    [`${two()}entry: c`, /:5:8: entry: expected a role with a port \(a\), got "c"/],
    [`${two()}entry: [a, b]`, /:5:12: entry: expected a role with a port/],
    [two("needs: 3"), /:3:\d+: needs: expected 0 to 2/],
    [two("needs: most"), /:3:\d+: .*majority, all, any or a number/],
    [`${two()}nodes: 3`, /:5:1: nodes: cannot be combined with `roles`/],
    [`${two()}variants: { nodes: [3, 5] }`, /:5:\d+: nodes: cannot be combined/],
    [`${two()}command: \${roles.c}`, /:5:\d+: .*unknown `roles.c`; `roles` has a, b/],
    [two("", "env: { X: '${zone}' }"), /:4:\d+: .*unknown variable `zone`/],
    [two("", "ready: {}"), /:4:\d+: ready: expected exactly one/],
    [two("", "data: here"), /:4:\d+: data: expected an absolute path/],
    [two("", "leader: { http: GET /, isLeader: x }"), /:4:\d+: .*needs the role's `port`/],
    [`${two()}ready: { http: GET / }`, /:4:3: roles.b: has no port for ready.http/],
    [two("local: run"), /:4:3: roles.b: needs `local`/],
    [`${two("image: i")}versions: { v2: { image: j } }`, /:5:\d+: .*role a has its own image/],
    [`${two()}zones:\n  x: [n1]\n  y: [n2, n1]`, /:7:11: n1 is already in the zone x/],
    [`${two()}zones: { x: [n4] }`, /:5:14: x: expected a node from n1 to n3/],
    [`${two()}zones: [w, x, y, z]`, /:5:8: zones: expected at most 3 zones/],
    [`${two()}zoneLatency: 5ms`, /:5:1: zoneLatency: needs two or more/],
    [`${two()}  c: { nodes: 48 }`, /:2:1: roles: expected at most 50 nodes in total, got 51/],
    [`${two()}  c: { nodes: ["db:1"] }`, /:5:\d+: .*An existing cluster cannot have roles/],
    ["roles: { a: { nodes: 1 } }", /:2:1: roles: no role has a port/],
    ["port: 1\nentry: a", /:3:1: entry: names a role/],
    ["port: 1\nshards: { leaders: 4 }", /:3:\d+: leaders: expected 1 to 3/],
    [
      "port: 1\ncompose: compose.yaml\nroles: { a: { nodes: [x] }, b: { nodes: [x] } }",
      /:4:\d+: x already has the role a/,
    ],
  ];
  for (const [text, message] of cases)
    t.throws(() => read(t, text), { message, problems: { length: 1 } }, text);
});

t.test("--image leaves a role's own image, and must change some node", async (t) => {
  const system = (text: string) => withImage(systemFromFile(read(t, text, three)), "next");

  t.has(system("").deployment, {
    images: [{ name: "next" }],
    ownImages: { n1: [{ name: "etcd" }] },
  });
  t.throws(() => system("roles: { gateway: { image: g }, worker: { image: w } }"), /own images/);
});

t.test("a workload's clients count and name only entry nodes", async (t) => {
  const system = systemFromFile(read(t, "roles: { worker: { nodes: 20 } }", three));
  const registries = { ...(await loadRegistries()), systems: new Map([["system", system]]) };
  const head =
    "name: w\nsystem: system\noperations: [{ f: read }, { f: write }]\ncheck: [{ checker: linearizable, model: register }]\n";
  const load = (more: string) => loadWorkload({ file: "w.yaml", text: head + more, registries });

  t.has(load(""), { nodes: 25, clients: 10 });
  t.throws(() => load("groups: [{ name: g, clients: 1, node: n1 }]"), /expected one of n4, n5,/);
  t.throws(() => load("nodes: 5"), /nodes: expected 25/);
});

t.test("roles run as local processes", (t) => rolesContract(t, processDriver()));

t.test(
  "a client program gets the entry nodes, and reports the status of other roles",
  async (t) => {
    const at = { host: "127.0.0.1", port: await listen(t, (_, response) => response.end()) };
    const system = read(
      t,
      `port: 1
roles: { db: { nodes: 1 }, proxy: { nodes: 1, leader: false } }
entry: proxy
operations: [read, write]
client: |
  test "$ROLE $ADDRESSES" = "db ${at.host}:${at.port}" && leads=true || leads=false
  while read line; do
    echo "$line" | sed 's/"f":"status"/"type":"ok","value":{"leader":'$leads'}/'
  done`,
    );
    const clients = new RunClients(system, {
      addresses: { n1: at, n2: at },
    } as Partial<ClientEnv> as ClientEnv);
    t.teardown(() => clients.end());

    t.same(await clients.status("n1", 20_000), { kind: "answers", status: { role: "leader" } });
    t.same(await clients.status("n2", 20_000), { kind: "answers", status: {} });
  },
);

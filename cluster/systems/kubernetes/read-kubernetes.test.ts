import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import t, { type Test } from "tap";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { RunClients } from "../clients/run-clients.ts";
import { requestValues } from "../place-values.ts";
import { fakeHelm, readPods, service, workload } from "../testing/manifests.ts";
import { parseManifests, readManifests } from "./read-manifests.ts";

const database =
  workload("StatefulSet", "patroni", 3) +
  workload("Deployment", "pool") +
  service("primary", "app: patroni, role: master", "{ port: 5432 }");
const db =
  "db: { pods: { app: patroni }, port: 5432, needs: majority, leader: { label: { role: master } } }";
const operations =
  "operations: { buy: { http: POST /, args: { ref: unique } } }\ncheck: [{ checker: stats }]";

function read(t: Test, keys: string, manifests = database, files = {}) {
  const text = `system: s\nkubernetes: { manifests: [.] }\n${operations}\n${keys}`;
  return readPods(t.testdir({ "system.yaml": text, "all.yaml": manifests, ...files }));
}

t.test("a chart gives the roles their nodes, and is rendered again for each run", async (t) => {
  const folder = t.testdir({
    chart: { "Chart.yaml": "name: orders" },
    rendered: database.replaceAll("---\n", "---\n# Source: orders/templates/db.yaml\n"),
    "system.yaml": `system: orders-db
kubernetes: { helm: { chart: ./chart, values: [test.yaml], set: { wal.size: "\${variant.size}", wal.mode: "a,b" } } }
variants: { size: [1, 2000000] }
roles: { ${db} }
entry: { service: primary }
model: append-list
operations: [append, read]
client: python3 client.py
admin: { ping: "ping \${address}" }`,
  });
  fakeHelm(t, folder);
  const { deployment, topology, ready } = readPods(folder, { size: "2000000" });
  const nodes = ["n1", "n2", "n3"];

  t.has(deployment.roles, [{ nodes, port: 5432, data: null, leaderLabels: { role: "master" } }]);
  t.has(deployment.services, { primary: { name: "primary", port: 5432 } });
  t.same([topology(nodes).entry, topology(nodes).services], [["primary"], { primary: nodes }]);
  t.equal(ready?.kind, "by-node");
  t.equal(
    deployment.orders?.["ping"]?.script({ node: "n2", nodes, ip: "10.0.0.2" }),
    "ping 10.0.0.2:5432",
  );
  const apis = { version: "v1.31.2", apiVersions: ["v1", "v1/Pod"] };
  t.equal((await deployment.render("run-1", apis))[2]?.place, "orders/templates/db.yaml");
  t.match(
    readFileSync(join(folder, "call"), "utf8"),
    /^\/dev\/null template --namespace=run-1 .*--kube-version=v1.31.2 --api-versions=v1,v1\/Pod .*test.yaml.* --set=wal.size=2000000 -- orders \/.*\n.*"mode":"a,b"/,
  );
});

t.test("a label makes a leader only of a pod that responds, and never of a Service", async (t) => {
  const system = read(t, `roles: { ${db} }\nentry: { service: primary }`);
  const server = createServer((socket) => socket.end("hello")).listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const addresses = { n1: address, n2: address, primary: address };
  const env: Partial<ClientEnv> = { addresses, hasLeaderLabels: (node) => node !== "n1" };
  const clients = new RunClients(system, env as ClientEnv);

  t.has(await clients.status("n1", 9000), { status: { role: "follower" } });
  t.has(await clients.status("n2", 9000), { status: { role: "leader", group: "db" } });
  t.same(await clients.status("primary", 9000), { kind: "answers", status: {} });
  t.has(requestValues(system, addresses)["primary"], {
    address: "primary:5432",
    nodes: ["n1", "n2", "n3"],
  });
  server.close();
  t.same(await clients.status("n2", 9000), { kind: "refused" });
});

t.test("the pods and the Service of an operator need not be in the manifests", async (t) => {
  const { deployment } = read(
    t,
    "roles: { db: { pods: { id: 7 }, nodes: 2 } }\nentry: { service: rw }",
  );
  t.hasStrict(deployment, {
    roles: [{ nodes: ["n1", "n2"], pods: { id: "7" } }],
    services: { rw: { port: null } },
  });
});

t.test("a file inherits the clients of a Docker file, but not its containers", async (t) => {
  const base = `system: b\nimage: b\nnodes: 5\nport: 1\ndata: /d\ncommand: "b \${variant.size}"
leader: { http: GET /, isLeader: "\${true}" }
variants: { size: [1, 2], disk: { slow: { env: { A: b } } }, pace: { low: { rate: 5/s } } }`;
  const own =
    "extends: base.yaml\nroles: { db: { pods: { app: patroni } } }\nleader: { label: { a: b } }";
  const { deployment, variants } = read(t, own, database, { "base.yaml": base });
  t.has(deployment.roles, [{ port: 1, data: null, leaderLabels: { a: "b" } }]);
  t.same(variants?.dimensions, { pace: ["low"] });
});

t.test("each long-running workload of an application is a role", async (t) => {
  const manifests = [
    workload("StatefulSet", "orders", 1, "image: postgres"),
    workload("Deployment", "api", 1, "ports: [{ name: web, containerPort: 8080 }]"),
    workload("Deployment", "worker", 2),
    workload("Deployment", "unused", 0),
    workload("Job", "migrate"),
    workload("Deployment", "pay"),
    service("billing", "app: pay", "{ port: 81 }"),
    service("api", "app: api", "{ port: 80, targetPort: web }"),
  ].join("");
  const keys = `drained: { in: worker, run: jobs, expect: 0 }\nstandIns: { pay: { routes: { charge: { http: POST /c } } } }`;
  const { deployment, topology, nodeNames, commandChecks } = read(
    t,
    `entry: { service: api }\n${keys}`,
    manifests,
  );

  t.same(nodeNames, ["api", "orders", "worker-1", "worker-2", "pay"]);
  t.has(deployment.roles, [
    { port: 8080, data: false, pods: { app: "api" } },
    { port: 0, data: null },
  ]);
  t.has(topology([]), { entry: ["api-service"], application: { unkillable: ["orders"] } });
  t.same(commandChecks?.drained[0]?.nodes, ["worker-1", "worker-2"]);
  t.same(deployment.standIns["pay"]?.services, { pay: [80], billing: [80, 81] });
  t.notMatch(JSON.stringify(await deployment.render("n")), /"pay"/);
  t.same(read(t, "entry: worker:9", manifests).topology([]).entry, ["worker-1", "worker-2"]);
});

t.test("a mistake is reported with its line", async (t) => {
  const role = (keys: string) => `roles: { db: { pods: { app: patroni }, port: 1, ${keys} } }`;
  for (const [keys, problem] of [
    ["context: prod", /:5:1: context: .* Pass --context/],
    [role("image: x"), /:5:\d+: roles.db.image: cannot be combined/],
    [role("nodes: 5"), /nodes: is 5, but the manifests have 3/],
    [role("container: man"), /a container of patroni \(main\)/],
    ["roles: { db: { pods: { app: x } } }", /patroni has app=patroni.* set `nodes`/],
    [`roles: { ${db}, all: { pods: { team: shop } } }`, /also matches the pods of the role db/],
    [
      `${role("")}\nentry: { service: primry }`,
      /:6:\d+: .* a Service of the manifests \(primary\)/,
    ],
    [`${role("")}\nentry: { service: primary, port: 1 }`, /port of the Service primary \(5432\)/],
    ["entry: api:80", /a long-running workload \(patroni, pool\)/],
  ] as const)
    t.throws(() => read(t, keys), problem);
  const remote = { "kustomization.yaml": "resources: [example.invalid/base]" };
  t.throws(() => read(t, role(""), database, remote), /base is not on this machine/);
  t.throws(() => read(t, role(""), "---\n---\nkind: Pod"), /all.yaml:3: expected a Kubernetes/);
});

t.test("manifests are read as kubectl reads them", async (t) => {
  const objects = (text: string) => parseManifests(text, String).map(({ object }) => object);
  const values = "[0644, '0644', yes, Off, 1_000, 0x1F, 2024-01-02, 12:30, e5, .]";
  const [pod] = objects(`apiVersion: v1\nkind: Pod\nmetadata: { name: a }\nspec: ${values}`);
  t.strictSame(pod?.["spec"], [
    420,
    "0644",
    true,
    false,
    1000,
    31,
    "2024-01-02",
    "12:30",
    "e5",
    ".",
  ]);
  const list = JSON.stringify(
    { apiVersion: "v1", kind: "List", items: objects(database) },
    null,
    "\t",
  );
  for (const text of [list, `${database}---\n# the end\n`])
    t.equal(read(t, `roles: { ${db} }`, `\ufeff${text.replaceAll("\n", "\r\n")}`).nodesDefault, 3);
});

t.test("the plan says whether the system may use the API, and whether it may crash", async (t) => {
  const roles = `roles: { ${db} }`;
  for (const [apiVersion, kind, mayUseApi] of [
    ["networking.k8s.io/v1", "NetworkPolicy", false],
    ["rbac.authorization.k8s.io/v1", "RoleBinding", true],
    ["example.com/v1", "Database", true],
    ["monitoring.coreos.com/v1", "ServiceMonitor", false],
  ]) {
    const files = { "more.yaml": JSON.stringify({ apiVersion, kind, metadata: { name: "a" } }) };
    t.has(read(t, roles, database, files).deployment, { mayUseApi, isRestarted: false });
  }
  t.ok(read(t, `${roles}\nrestart: always`).deployment.isRestarted);
  t.ok(read(t, "entry: { service: primary }").deployment.isRestarted);
});

t.test("brackets and quotes may continue at any indentation", async (t) => {
  const head = "---\napiVersion: v1\nkind: Pod\nmetadata: { name: a }\nspec:\n";
  const loose = `${head}  - a: ["sh",\n    "-c", {k:\n\n1}\n]# note\n    b: "x\n    y\n\nz"\n    c: 'p\n  q'\n`;
  const spec = [{ a: ["sh", "-c", { k: 1 }], b: "x y\nz", c: "p q" }];

  t.throws(() => parseManifests(`a: ${"[".repeat(20_000)}`, String), /at most 100 levels/);
  t.throws(
    () => parseManifests("apiVersion: v1\nknid: Pod", String),
    /got the keys apiVersion, knid/,
  );
  t.throws(
    () => parseManifests("apiVersion: apps/v1\nkind: Deploymnet", String),
    /mean Deployment/,
  );
  t.has(parseManifests(loose + loose, String), [
    { object: { spec }, place: "2" },
    { object: { spec }, place: "18" },
  ]);
  for (const open of ["[1,", '"x'])
    t.throws(() => parseManifests(`${head}  a: ${open}\n  b: 2\n`, String), { code: "E_INPUT" });
});

t.test("Kustomize does not start if any of its files is not local", async (t) => {
  const patch = "kind: PatchTransformer\npath: absent.yaml\n";
  const cases = [
    "Resources: [absent.yaml]",
    "<<: { resources: [absent.yaml] }",
    "transformers: [patch.yaml]",
    "transformers: [plugins]",
    `transformers: [${JSON.stringify(patch)}]`,
  ];
  const plugins = { "kustomization.yaml": "resources: [patch.yaml]", "patch.yaml": patch };
  const folder = t.testdir({ plugins, "patch.yaml": patch, rendered: database });
  fakeHelm(t, folder, "kubectl");
  for (const text of cases) {
    writeFileSync(join(folder, "kustomization.yaml"), text);
    t.throws(() => readManifests(folder), /absent.yaml is not on this machine/, text);
  }
});

t.test("a rare kind is not taken for a misspelled one", async (t) => {
  for (const kind of [
    "Binding",
    "Endpoints",
    "Event",
    "LimitRange",
    "Namespace",
    "ResourceQuota",
    "ReplicationController",
  ])
    t.ok(parseManifests(`{ apiVersion: v1, kind: ${kind}, metadata: { name: a } }`, String));
});

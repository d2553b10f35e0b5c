import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { writeTemplate } from "../../cli/commands/init.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { copySystem } from "../../systems/archive/copy-system.ts";
import { entriesIn } from "../../systems/archive/shared-files.ts";
import { fakeHelm, readPods, service, workload } from "../../systems/testing/manifests.ts";

const ports = "ports: [{ name: metrics, containerPort: 9187 }, { containerPort: 5432 }]";
const database = workload("StatefulSet", "pg", 3, `image: postgres, ${ports}`);

t.test("a chart with only a store becomes a cluster", async (t) => {
  const rendered =
    database +
    service("ro", "app: pg, role: replica", "{ port: 5432 }") +
    service("rw", "app: pg, role: primary", "{ port: 9187 }, { port: 5432 }");
  const folder = t.testdir({ chart: { "Chart.yaml": "name: pg" }, rendered });
  fakeHelm(t, folder);
  const values = [join(folder, "test.yaml")];
  await writeTemplate("system", join(folder, "system.yaml"), join(folder, "chart"), { values });
  const { deployment, sources } = readPods(folder);

  t.has(deployment.roles, [{ name: "pg", port: 5432, leaderLabels: { role: "primary" } }]);
  t.has(deployment.services, { rw: { port: 5432 } });
  t.ok(sources.includes(join(folder, "test.yaml")));
});

t.test("folders with other workloads become an application", async (t) => {
  const served = (name: string) =>
    workload("Deployment", name, 2) + service(name, `app: ${name}`, "{ port: 80 }");
  const k8s = { "all.yml": served("billing") + served("api"), db: { "db.yaml": database } };
  const folder = t.testdir({ k8s, empty: {} });
  const file = join(folder, "system.yaml");
  await t.rejects(writeTemplate("system", file, join(folder, "empty")), /has no manifests/);
  await writeTemplate("system", file, join(folder, "k8s"));

  t.has(readPods(folder).topology([]), { entry: ["api"], application: { unkillable: ["pg"] } });
  t.match(readFileSync(file, "utf8"), /in: pg\n.*psql/);
});

t.test("an example keeps all files of its chart or its manifests", async (t) => {
  const folder = t.testdir({ rendered: workload("StatefulSet", "etcd", 3) });
  fakeHelm(t, folder);
  for (const part of ["etcd-helm/chart", "patroni-kubernetes/manifests"]) {
    const [name = ""] = part.split("/");
    await writeTemplate("system", join(folder, name, "system.yaml"), name);
    t.same(entriesIn(join(folder, part)), entriesIn(join(projectRoot, "workloads/systems", part)));
    t.equal(readPods(join(folder, name)).nodesDefault, 3);
  }
});

async function init(t: Test, manifests: string): Promise<string> {
  const folder = t.testdir({ "all.yaml": manifests });
  const file = join(folder, "system.yaml");
  const lines = await writeTemplate("system", file, join(folder, "all.yaml"));
  return [...lines, readFileSync(file, "utf8")].join("\n");
}

const listening = (kind: string, name: string, port: number, replicas = 1) =>
  workload(kind, name, replicas, `image: ${name}, ports: [{ containerPort: ${port} }]`);

t.test("the entry is where clients write", async (t) => {
  const named = "ports: [{ name: dns, containerPort: 53 }, { containerPort: 7000 }]";
  const store = listening("StatefulSet", "kv", 8080, 3);
  for (const [manifests, expected] of [
    [store + listening("StatefulSet", "kv-primary", 8080), /^entry: kv-primary$/m],
    [store + listening("Deployment", "kv-injector", 8080), /^entry: kv$/m],
    [database + listening("StatefulSet", "wiki", 3000), /^entry: wiki:3000$/m],
    [database + listening("Deployment", "pool", 6432), /not speak HTTP.*^entry: pool$/ms],
    [
      workload("StatefulSet", "kv", 3, named) + service("dns", "app: kv", "{ port: 53 }"),
      /port: 7000/,
    ],
  ] as const)
    t.match(await init(t, manifests), expected);
});

t.test("a move and the permissions are named, but no command grants them", async (t) => {
  const ingress = "---\n{ apiVersion: v1, kind: Ingress, metadata: { name: a, namespace: prod } }";
  const said = await init(t, database + ingress);

  t.match(said, /move from the namespace prod.*Ingress a .* add --allow exposed-services/s);
  t.notMatch(said, /add --allow other|CONTEXT --allow/);
});

t.test("a remote chart gets the command that downloads it", async (t) => {
  for (const from of [
    "acme/kv",
    "oci://example.invalid/kv",
    "https://example.invalid/kv-1.2.0.tgz",
  ])
    await t.rejects(writeTemplate("system", undefined, from), {
      message: `\`helm pull ${from} --untar\`, and use ./kv `,
    });
});

t.test("a Kustomize folder is stored with its base, but without its secrets", async (t) => {
  const overlay =
    "resources: [../base]\nsecretGenerator: [{ name: a, files: [pin=pin.txt], literals: [code=4711] }]";
  const k8s = {
    base: { "kustomization.yaml": "resources: [db.yaml]", "db.yaml": database },
    test: { "kustomization.yaml": overlay, "pin.txt": "1234", "unused.yaml": "" },
  };
  const folder = t.testdir({ k8s, rendered: database });
  fakeHelm(t, folder, "kubectl");
  const write = (from: string) =>
    writeTemplate("system", join(folder, "system.yaml"), join(folder, from));
  await t.rejects(write("k8s"), /Choose one: .*base, .*test/);
  await write("k8s/test");
  const { entries } = copySystem(readPods(folder));
  const stored = [...entries.keys()];

  t.match(String(entries.get("k8s/test/kustomization.yaml")?.bytes), "code=***");
  t.match(readFileSync(join(folder, "call"), "utf8"), /^\/dev\/null kustomize \/.*test$/m);
  t.same(stored.filter((name) => name.startsWith("k8s/")).sort(), [
    "k8s/base/db.yaml",
    "k8s/base/kustomization.yaml",
    "k8s/test/kustomization.yaml",
  ]);
});

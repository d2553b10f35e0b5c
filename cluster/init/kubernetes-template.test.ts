import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { writeTemplate } from "../cli/commands/init.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { entriesIn } from "../system-files/archive/shared-files.ts";
import { fakeHelm, readPods, service, workload } from "../system-files/testing/manifests.ts";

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

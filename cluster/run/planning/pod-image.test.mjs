import t from "tap";
import { withPodImage } from "./pod-image.ts";

const labels = { app: "db" };
const template = (image) => ({
  metadata: { labels },
  spec: { containers: [{ name: "a", image }], initContainers: [{ name: "b", image }] },
});
const objectOf = (kind, spec) => ({ kind, metadata: { name: "a" }, spec });
const server = (image) => objectOf("StatefulSet", { template: template(image) });
const job = (image) => objectOf("Job", { template: template(image) });
const cronJob = (image) => objectOf("CronJob", { jobTemplate: { spec: job(image).spec } });

async function withNewImage(...objects) {
  const plan = {
    roles: [{ nodes: ["n1"], pods: labels, container: null }],
    render: async () => objects.map((object) => ({ object })),
  };
  const manifests = await withPodImage(plan, { groups: [] }, "db:2").render("ns");
  return manifests.map(({ object }) => object);
}

for (const [kind, task] of Object.entries({ Job: job, CronJob: cronJob })) {
  t.test(`a ${kind} with the tested image gets the new one`, async (t) => {
    t.same(await withNewImage(server("db:1"), task("db:1")), [server("db:2"), task("db:2")]);
  });

  t.test(`a ${kind} with the labels of a role does not decide the tested image`, async (t) => {
    t.same(await withNewImage(task("tool"), server("db:1")), [task("tool"), server("db:2")]);
    await t.rejects(withNewImage(task("db:1")), /no pod template/);
  });
}

t.test("nodes with different images are refused", async (t) => {
  await t.rejects(withNewImage(server("db:1"), server("proxy")), /they use db:1 and proxy/);
});

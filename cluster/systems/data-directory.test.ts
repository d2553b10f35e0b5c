import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { ContainerPlan } from "../interfaces/container.ts";
import { keepSystem, readArchivedSystem } from "./archive/archived-system.ts";
import { readSystem } from "./read-system.ts";
import type { SystemFile } from "./system-file.ts";
import { etagOperations } from "./testing/etag-store.ts";

const known = new Map(Object.entries(models));
const base = `system: s\nport: 1\nmodel: versioned-kv\n${etagOperations}\n`;

function read(t: Test, text: string, inherited = "image: s", others: object = {}): SystemFile {
  const files = { "base.yaml": base + inherited, "system.yaml": `extends: base.yaml\n${text}\n` };
  return readSystem(join(t.testdir({ ...files, ...others }), "system.yaml"), known, () => {});
}

function planOf({ deployment }: SystemFile): ContainerPlan {
  if (deployment.kind !== "containers") throw new Error("expected containers");
  return deployment;
}

const second = { node: "n2", nodes: ["n1", "n2"], ip: "" };

t.test("data sets the path and the size, and inherits the part that it omits", async (t) => {
  const cases = [
    ["", "", undefined, undefined],
    ["data: /srv/${node}", "", "/srv/n2", undefined],
    ["data: { size: 32MiB }", "", undefined, 2 ** 25],
    ["data: { path: /a, size: 64GiB }", "", "/a", 2 ** 36],
    ["data: { size: 1.5g }", "data: /a", "/a", 1.5 * 2 ** 30],
    ["data: /b", "data: { path: /a, size: 64MB }", "/b", 2 ** 26],
  ] as const;
  for (const [text, inherited, ...expected] of cases) {
    const plan = planOf(read(t, text, `image: s\n${inherited}`));
    t.strictSame([plan.containerOf(second).dataPath, plan.dataBytes], expected, text);
  }
});

t.test("a mistake in data is reported where it was written", async (t) => {
  const mistakes = [
    ["data: var/lib", /system.yaml:2:7: .*an absolute path .*var\/lib/],
    ["data: { path: /a/.. }", /:2:15: .*other than \//],
    ["data: ''", /an absolute path/],
    ["data: [/a]", /an absolute path, or a mapping/],
    ["data: /${nobody}", /system.yaml:2:7: .*nobody/],
    ["data: { size: 100 }", /a size such as 512MiB/],
    ["data: { size: 31MiB }", /32MiB to 64GiB/],
    ["data: { size: 65GiB }", /32MiB to 64GiB/],
    ["data: { sise: 1GiB }", /sise.*size/],
    ["data: /a\nnodes: [127.0.0.1:1]", /:2:1: data: applies only to nodes that Whitewater starts/],
  ] as const;
  const inherited = "image: s\ndata: { path: /a }";
  for (const [text, message] of mistakes)
    t.throws(() => read(t, text, inherited), { message }, text);
  t.ok(
    read(t, "nodes: [127.0.0.1:1]", inherited).deployment.kind === "external",
    "inherited data is dropped",
  );
});

t.test(
  "a Compose service lists its data volumes and shared volumes, also in a stored run",
  async (t) => {
    const compose = `services:
  a: { image: s, volumes: ["all:/all"] }
  b: { image: s, volumes: ["own:/own", "all:/all", "seed:/seed:ro", "./conf:/conf", "./new:/new"] }
volumes: { own: {}, all: {}, seed: {} }`;
    const files = { "compose.yaml": compose, conf: { "store.conf": "" }, run: {} };
    const system = read(t, "compose: compose.yaml\nnodes: [a, b]\ndata: /own", "", files);
    const run = join(t.testdirName, "run");
    await keepSystem(system, run);
    for (const one of [system, readArchivedSystem(run, known).system]) {
      const { dataPath, dataDisks, sharedDisks } = planOf(one).containerOf(second);
      t.strictSame(
        [dataPath, dataDisks, sharedDisks],
        ["/own", ["/own", "/all", "/new"], { "/all": ["a"] }],
      );
    }
  },
);

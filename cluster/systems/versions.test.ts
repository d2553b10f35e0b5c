import { rmSync } from "node:fs";
import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import type { ContainerPlan } from "../interfaces/container.ts";
import { plannedImages, withImagesOfRun } from "../interfaces/utilities/planned-images.ts";
import { keepSystem, readArchivedSystem } from "./archive/archived-system.ts";
import { readSystem } from "./read-system.ts";
import type { SystemFile } from "./system-file.ts";
import { etagOperations } from "./testing/etag-store.ts";

const known = new Map(Object.entries(models));
const base = `system: s\nport: 1\nmodel: versioned-kv\n${etagOperations}\n`;
const place = { node: "n1", nodes: ["n1"], ip: "" };

function read(t: Test, text: string, inherited = "image: s", others: object = {}): SystemFile {
  const own = { "base.yaml": base + inherited, "system.yaml": `extends: base.yaml\n${text}\n` };
  const folder = t.testdir({ own: { ...own, ...others }, run: {} });
  return readSystem(join(folder, "own", "system.yaml"), known);
}

function planOf({ deployment }: SystemFile): ContainerPlan {
  if (deployment.kind !== "containers") throw new Error("expected containers");
  return deployment;
}

t.test("a version changes only what it names, also in a stored run", async (t) => {
  const system = read(
    t,
    "versions: { v2.1: { env: { B: '${node}' }, files: { /conf: new.conf } } }",
    "image: s\ncommand: serve\ndata: /data\nenv: { A: 1, B: 1 }\nfiles: { /conf: old.conf }",
    { "old.conf": "old", "new.conf": "new" },
  );
  const run = join(t.testdirName, "run");
  await keepSystem(system, run);
  rmSync(join(t.testdirName, "own"), { recursive: true });
  for (const one of [system, readArchivedSystem(run, known).system]) {
    const version = planOf(one).versions?.["v2.1"];
    t.equal(version?.images, null);
    t.strictSame(version?.containerOf(place), {
      command: ["serve"],
      prefersInit: true,
      user: null,
      dataPath: "/data",
      env: { A: "1", B: "n1" },
      files: { "/conf": Buffer.from("new") },
    });
  }
});

t.test("a version changes a Compose service, and a repeated run pins its image", async (t) => {
  const text = "compose: compose.yaml\nnodes: [a]\nversions: { next: { image: s2, command: b } }";
  const compose = "services: { a: { image: s, command: a, mem_limit: 1g } }";
  const plan = planOf(read(t, text, "", { "compose.yaml": compose }));
  t.has(plan.versions?.["next"]?.containerOf(place), { command: ["b"], memoryBytes: 2 ** 30 });
  const pinned = withImagesOfRun(plan, { "image of version next": "sha256:1" });
  t.same(plannedImages(pinned).get("version next"), [{ name: "sha256:1" }, { name: "s2" }]);
});

t.test("a mistake in versions is reported where it was written", async (t) => {
  const mistakes = [
    ["versions: { initial: { image: s } }", /:2:13: versions.initial: this name is reserved/],
    ["versions: { next: {} }", /versions.next: expected at least one of image/],
    ["versions: { 5s: { image: s } }", /starts with a lowercase letter/],
    ["versions: { next: { port: 2 } }", /port/],
    ["versions: { next: { command: '${nobody}' } }", /versions.next.command: .*nobody/],
    ["versions: { next: { files: { /a: none } } }", /:2:34: .*cannot read none/],
    ["versions: { a: { image: s } }\nnodes: [127.0.0.1:1]", /versions: applies only to nodes/],
  ] as const;
  for (const [text, message] of mistakes) t.throws(() => read(t, text), { message }, text);
  const existing = read(t, "nodes: [127.0.0.1:1]", "versions: { a: { image: s } }");
  t.ok(existing.deployment.kind === "external", "inherited versions are dropped");
});

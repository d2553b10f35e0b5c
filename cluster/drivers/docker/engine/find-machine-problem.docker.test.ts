import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import t from "tap";
import { pack } from "tar-stream";
import { dockerDriver } from "../docker-driver.ts";
import { requireDocker } from "../testing/require-docker.ts";
import { openEngine } from "./engine.ts";
import { buildImage } from "./image-store.ts";
import { ensureNodeImage } from "./node-image.ts";

const needs = new Set(["kill", "shape-links"] as const);
const { signal } = new AbortController();
const quietly = { signal, onProgress: () => undefined };

t.test(
  "link shaping is tested once per machine, and only when it is needed",
  await requireDocker(),
  async (t) => {
    const cache = t.testdir();
    process.env["XDG_CACHE_HOME"] = cache;
    const told: string[] = [];
    const look = (wanted: Parameters<NonNullable<typeof docker.onThisMachine>>[0]) =>
      docker.onThisMachine?.(wanted, { signal, onProgress: (line) => told.push(line) });
    const docker = dockerDriver();

    await look(new Set(["kill", "cut"]));
    t.same(told, []);
    const driver = await look(needs);
    t.ok(driver?.capabilities.has("shape-links"));
    t.match(told[0], /^checking whether packet delay and loss work/);
    t.equal((await readdir(join(cache, "whitewater"))).length, 1);
    told.length = 0;
    t.ok((await look(needs))?.capabilities.has("shape-links"));
    t.same(told, []);
  },
);

t.test(
  "the reason why link shaping does not work is reported",
  await requireDocker(),
  async (t) => {
    process.env["XDG_CACHE_HOME"] = join(t.testdir({ file: "" }), "file");
    const engine = openEngine();
    const { id } = await ensureNodeImage(engine, {}, quietly);
    const name = `whitewater-test-${process.pid}`;
    const archive = pack();
    archive.entry({ name: "Dockerfile" }, `FROM ${id}\nRUN rm $(command -v perl)\n`);
    archive.finalize();
    await buildImage(engine, Readable.from(archive), { name, signal });
    t.teardown(() => engine.getImage(name).remove());

    const driver = await dockerDriver({ image: name }).onThisMachine?.(needs, quietly);

    t.notOk(driver?.capabilities.has("shape-links"));
    t.ok(driver?.capabilities.has("kill"));
    t.match(driver?.missing?.get("shape-links"), /perl.*; the Docker host's kernel needs/);
  },
);

t.test("Ctrl-C during the check is an interruption", await requireDocker(), async (t) => {
  const progress = { signal: AbortSignal.abort(), onProgress: () => undefined };
  const checking = async () => dockerDriver().onThisMachine?.(new Set(["shape-links"]), progress);
  await t.rejects(checking, { code: "E_INTERRUPTED" });
});

// Real pulls from a registry on loopback. system-image.test.ts has the responses that this registry cannot give.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import t, { type Test } from "tap";
import type { ContainerPlan, ImageSource } from "../../../interfaces/container.ts";
import { theNodes } from "../../../interfaces/utilities/planned-images.ts";
import { requireDockerAnd } from "../testing/require-docker.ts";
import { registryLogin, startRegistry } from "../testing/start-registry.ts";
import { requireEngine } from "./engine.ts";
import { accepting } from "./engine-error.ts";
import { ensureNodeImage } from "./node-image.ts";
import { ensureSystemImages } from "./system-image.ts";

const needs = await requireDockerAnd("docker-registry");

/** A new registry, and a Docker configuration that has only this login. */
async function setUp(t: Test, login: string | null, variables: Record<string, string> = {}) {
  const engine = await requireEngine();
  const folder = t.testdir({ registry: {}, app: {} });
  const registry = await startRegistry(join(folder, "registry"));
  const write = (name: string, text: string) =>
    writeFileSync(join(folder, name), text, { mode: 0o700 });
  const auths = login === null ? {} : { [registry.host]: { auth: btoa(login) } };
  write("config.json", JSON.stringify({ auths }));
  const own = { DOCKER_CONFIG: folder, PATH: `${folder}${delimiter}${process.env["PATH"]}` };
  t.intercept(process, "env", { value: { ...process.env, ...own, ...variables } });

  const used: string[] = [];
  t.teardown(async () => {
    await registry.stop();
    const pulled = await engine.listImages({ filters: { reference: [`${registry.host}/*`] } });
    for (const id of [...used, ...pulled.map(({ Id }) => Id)])
      await accepting([404], engine.getImage(id).remove({ force: true }));
  });

  const lines: string[] = [];
  const progress = { signal: new AbortController().signal, onProgress: lines.push.bind(lines) };
  async function get(...images: ImageSource[]) {
    const plan = { images, client: null } as unknown as ContainerPlan;
    const base = { id: "", name: "", base: "" };
    const image = (await ensureSystemImages(engine, plan, { ...progress, base })).get(theNodes);
    assert(image);
    used.push(image.id);
    return { ...image, architecture: (await engine.getImage(image.id).inspect()).Architecture };
  }
  function buildOn({ name }: { readonly name: string }): ImageSource {
    write("app/Dockerfile", `FROM ${name}\nCOPY Dockerfile /copy\n`);
    return { build: join(folder, "app") };
  }
  const { Arch: native } = await engine.version();
  const foreign = native === "arm64" ? "amd64" : "arm64";
  return { ...registry, engine, progress, lines, native, foreign, get, buildOn, write };
}

t.test("a login pulls an image, and its digest survives a move of the tag", needs, async (t) => {
  const { engine, publish, native, get, stop } = await setUp(t, registryLogin);
  const { name, digest } = await publish("store", native);

  const first = await get({ name });
  t.equal(first.digest, digest);

  await engine.getImage(first.id).remove({ force: true });
  await publish("store", native);
  t.match(await get({ name: digest }, { name }), { id: first.id, digest });

  await stop();
  t.match(await get({ name: digest }), { id: first.id }, "a pulled image needs no registry");
});

t.test("a credential helper provides the login, also for --image", needs, async (t) => {
  const { engine, progress, publish, native, write } = await setUp(t, null);
  const { name } = await publish("store", native);
  const [Username, Secret] = registryLogin.split(/:(.*)/);
  write("docker-credential-test", `#!/bin/sh\necho '${JSON.stringify({ Username, Secret })}'`);
  await t.rejects(ensureNodeImage(engine, { image: name }, progress), /docker login/);

  write("config.json", JSON.stringify({ credsStore: "test" }));

  t.match(await ensureNodeImage(engine, { image: name }, progress), { name });
});

t.test("without a login, the error says how to log in", needs, async (t) => {
  const { publish, native, get } = await setUp(t, null);

  await t.rejects(get(await publish("store", native)), {
    code: "E_IMAGE_MISSING",
    message: /docker login/,
  });
});

t.test("a wrong login stops the run instead of selecting the next image", needs, async (t) => {
  const { publish, native, get, lines } = await setUp(t, "tester:stale-password");
  const images = [await publish("first", native), await publish("second", native)];

  const error = await get(...images).catch(String);

  t.match(error, /cannot get \S+first:1: .*docker login/);
  t.notMatch([error, ...lines].join("\n"), /second|stale-password/);
});

for (const [builder, DOCKER_BUILDKIT] of Object.entries({ default: "", legacy: "0" })) {
  t.test(`the ${builder} builder uses the login for FROM`, needs, async (t) => {
    const { publish, native, get, buildOn } = await setUp(t, registryLogin, { DOCKER_BUILDKIT });

    t.match(await get(buildOn(await publish("base", native))), { name: /^whitewater-system:/ });
  });

  t.test(`a wrong login for FROM stops the ${builder} builder's run too`, needs, async (t) => {
    const { publish, native, get, buildOn } = await setUp(t, "tester:stale", { DOCKER_BUILDKIT });
    const images = [buildOn(await publish("base", native)), await publish("second", native)];

    t.match(await get(...images).catch(String), /cannot get \S+app: .*docker login/);
  });
}

t.test("a list skips the images that are absent or not native, and says why", needs, async (t) => {
  const { host, publish, native, foreign, get, lines } = await setUp(t, registryLogin);
  const skipped = [
    { name: `${host}/absent:1` },
    await publish("others", foreign, "s390x"),
    await publish("foreign", foreign),
  ];
  const wanted = await publish("wanted", native);

  t.match(await get(...skipped, wanted, await publish("later", native)), wanted);
  t.match(
    lines.filter((line) => line.startsWith("image ")),
    [/absent:1: .*not found/, /others:1: .*no match/, /foreign:1: it is built for/],
  );
  t.match(await get(...skipped), { architecture: foreign }, "the last resort");
});

t.test("a list skips a registry that is down", needs, async (t) => {
  const { publish, native, get, stop } = await setUp(t, registryLogin);
  const [remote, local] = [await publish("remote", native), await publish("local", native)];
  await get(local);

  await stop();

  t.match(await get(remote, local), local);
});

t.test("of several architectures, the native one is the default", needs, async (t) => {
  const { publish, native, foreign, get, lines } = await setUp(t, registryLogin);
  const { name, digest } = await publish("store", foreign, native);
  const platform = `linux/${foreign}`;

  t.match(await get({ name }), { architecture: native, digest });
  t.match(await get({ name, platform }), { platform });
  // In the classic image store, that pull has moved the local tag, which a run must not overwrite by itself.
  const { architecture } = await get({ name });
  t.equal(/emulation.*docker pull/.test(lines.join()), architecture === foreign);
  t.match(
    await get({ name: digest, platform }, { name, platform }),
    { platform },
    "as in a repeated run",
  );
  await t.rejects(get({ name, platform: "linux/s390x" }), /for linux\/s390x: .*no match/);
});

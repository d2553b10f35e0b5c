import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import t, { type Test } from "tap";
import type { ContainerPlan, ImageSource } from "../../../interfaces/container.ts";
import type { ImageBuild } from "../../../interfaces/image-build.ts";
import { theNodes } from "../../../interfaces/utilities/planned-images.ts";
import { memberOf } from "../../real-control.ts";
import { serveEngine } from "../testing/serve-engine.ts";
import { findRecipe } from "./base-image.ts";
import { openEngine } from "./engine.ts";
import { describeAssembled } from "./node-image.ts";
import { ensureSystemImages } from "./system-image.ts";

type Mock = {
  /** The architectures of each image. Images that Whitewater builds always exist. */
  readonly images?: Readonly<Record<string, readonly string[]>>;
  /** The progress line with which a build or a pull ends. */
  readonly progress?: object;
  /** Whether no image exists before the first build. */
  readonly needsBuild?: boolean;
  readonly isPodman?: boolean;
  /** The body of a shell script that acts as the docker command. Absent: there is no such command. */
  readonly docker?: string;
  readonly config?: object;
};

/** Like the containerd image store: the native variant by default, and the id of its manifest for a requested one. */
function inspect({ images = {} }: Mock, { pathname, searchParams }: URL): object | null {
  const name = pathname.slice("/images/".length, -"/json".length).replace(/^id-/, "");
  const variants = /^whitewater-(system|node):/.test(name) ? ["arm64"] : (images[name] ?? []);
  const asked = JSON.parse(searchParams.get("platform") ?? "null")?.architecture;
  const found = variants.find((variant) => variant === (asked ?? "arm64"));
  const architecture = asked === undefined ? (found ?? variants[0]) : found;
  if (architecture === undefined) return null;
  const id = name.startsWith("sha256:") ? name : `id-${name}`;
  return {
    Id: asked ? "manifest" : id,
    Os: "linux",
    Architecture: architecture,
    RepoDigests: ["listed@sha256:0"],
  };
}

/** An arm64 engine. */
async function mockEngine(t: Test, mock: Mock) {
  const folder = t.testdir({
    "config.json": JSON.stringify(mock.config ?? {}),
    context: { Dockerfile: "FROM private.example/base\n" },
    ...(mock.docker !== undefined && { docker: `#!/bin/sh\nPATH=/usr/bin:/bin\n${mock.docker}` }),
  });
  if (mock.docker !== undefined) chmodSync(join(folder, "docker"), 0o755);
  const builds: { url: URL; headers: IncomingMessage["headers"]; archive: string }[] = [];
  async function respond(request: IncomingMessage): Promise<object | null> {
    const url = new URL(request.url ?? "", "http://engine");
    const archive = await text(request);
    if (url.pathname === "/build") builds.push({ url, headers: request.headers, archive });
    if (request.method === "POST") return mock.progress ?? { stream: "done" };
    if (mock.needsBuild && builds.length === 0) return null;
    if (url.pathname !== "/version") return inspect(mock, url);
    return { Arch: "arm64", Components: [{ Name: mock.isPodman ? "Podman Engine" : "Engine" }] };
  }
  await serveEngine(
    t,
    async (request, response) => {
      const body = await respond(request);
      response.writeHead(body === null ? 404 : 200).end(`${JSON.stringify(body ?? {})}\n`);
    },
    { PATH: folder, DOCKER_CONFIG: folder, DOCKER_BUILDKIT: "" },
  );
  const progress: string[] = [];
  async function get(...images: readonly (ImageSource | ImageBuild)[]) {
    const plan = { images, client: null } as unknown as ContainerPlan;
    const found = await ensureSystemImages(openEngine(), plan, {
      base: { id: "base", name: "base", base: "base" },
      signal: new AbortController().signal,
      onProgress: (line) => void progress.push(line),
    });
    return memberOf(found, theNodes);
  }
  return { get, builds, progress, folder, build: join(folder, "context") };
}

t.test("an image for another architecture is used only as the last resort", async (t) => {
  const { get, progress } = await mockEngine(t, { images: { old: ["amd64"], new: ["arm64"] } });

  t.match(await get({ name: "old" }, { name: "new" }), { id: "id-new" });
  t.match(await get({ name: "old" }, { packages: ["etcd"] }), { name: /^whitewater-system:/ });
  t.match(progress[0], /old: it is built for amd64, but the Docker host is arm64/);

  t.match(await get({ name: "old" }, { name: "missing" }), { id: "id-old" });
  t.match(progress.at(-1), /^using old .* emulation/);
  t.match(await get({ name: "old", platform: "linux/amd64" }, { name: "new" }), { id: "id-old" });
});

t.test("the recorded digest still finds a local image after its tag has moved", async (t) => {
  const images = { "sha256:1": ["arm64"], pulled: ["arm64"] };
  const { get, build, progress } = await mockEngine(t, { images });

  t.has(await get({ name: "mine@sha256:1" }), { id: "sha256:1", digest: "mine@sha256:1" });
  t.same(progress, [], "nothing is pulled");
  t.has(await get({ name: "pulled" }), { digest: "listed@sha256:0" });
  const built = await get({ build });
  t.equal(built.digest, built.id);
});

t.test("`platform` finds its variant next to the native one", async (t) => {
  const { get, progress } = await mockEngine(t, { images: { mysql: ["arm64", "amd64"] } });

  for (const platform of ["linux/amd64", "linux/x86_64", "amd64"]) {
    t.match(await get({ name: "mysql", platform }), { id: "id-mysql", platform });
  }
  t.same(progress, [], "nothing is pulled");
  await t.rejects(get({ name: "mysql", platform: "linux/s390x" }), { code: "E_IMAGE_MISSING" });
});

t.test("a failure that is only in `errorDetail` does not pass with the old image", async (t) => {
  const { get, build } = await mockEngine(t, { progress: { errorDetail: { message: "broken" } } });

  await t.rejects(get({ build }), { code: "E_IMAGE_MISSING", message: /context: broken$/ });
  await t.rejects(get({ name: "missing" }), { message: /missing: broken$/ });
});

t.test("a Dockerfile is built by the docker command, with all options", async (t) => {
  const docker = `cd "$DOCKER_CONFIG"; printf '%s\\n' "$@" >args; cat >input
echo "$DOCKER_BUILDKIT $BUILDX_BUILDER $WHITEWATER_BUILD_SECRET_1" >env`;
  const { get, build, builds, folder } = await mockEngine(t, { docker });
  const read = (file: string): string => readFileSync(join(folder, file), "utf8").trim();

  const { name } = await get({
    build,
    dockerfileInline: "FROM scratch",
    target: "last",
    platform: "linux/arm64",
    network: "none",
    args: { A: "$(b) c" },
    contexts: { shared: "/shared" },
    secrets: { key: { file: "/a,b" }, token: { value: "hidden" } },
  });

  t.same(read("args").split("\n"), [
    ...["build", "--progress=plain", `--tag=${name}`, "--file=-", "--target=last"],
    ...["--platform=linux/arm64", "--network=none", "--build-arg=A=$(b) c"],
    "--build-context=shared=/shared",
    '--secret="id=key","src=/a,b"',
    '--secret="id=token","env=WHITEWATER_BUILD_SECRET_1"',
    build,
  ]);
  t.same([read("input"), read("env")], ["FROM scratch", "1 default hidden"]);
  await get({ build, dockerfile: "other/Dockerfile" });
  t.ok(read("args").includes(`--file=${build}/other/Dockerfile\n`));
  t.same(builds, [], "the legacy builder is not used");
});

t.test("a failed `docker build` reports its cause and not its arguments", async (t) => {
  const output =
    "#4 DONE\n#5 [2/2] RUN make\n#5 sha256:12\n#5 0.2 no rule\n#5 ERROR: failed\n------";
  const docker = `echo '${output}' >&2; exit 1`;
  const { get, build, builds } = await mockEngine(t, { docker });

  await t.rejects(get({ build, args: { PASSWORD: "hidden" } }), {
    code: "E_IMAGE_MISSING",
    message:
      /context: docker build failed \(exit code 1\): \[2\/2\] RUN make \| no rule \| ERROR: failed$/,
  });
  t.same(builds, []);
});

const withoutBuildKit: Readonly<Record<string, Mock>> = {
  "no docker command": {},
  "no buildx": {
    docker: "echo 'BuildKit is enabled but the buildx component is missing' >&2; exit 1",
  },
  Podman: { isPodman: true, docker: "exit 1" },
};
for (const [name, mock] of Object.entries(withoutBuildKit)) {
  t.test(`${name}: the engine builds, with the user's registry credentials`, async (t) => {
    const config = { auths: { "private.example": { auth: btoa("me:word") } } };
    const { get, build, builds } = await mockEngine(t, { ...mock, config });

    await get({ build, dockerfileInline: "FROM inline", network: "none" });

    const [{ url, headers, archive }] = builds as [(typeof builds)[number]];
    t.match(JSON.parse(atob(String(headers["x-registry-config"]))), {
      "private.example": { username: "me", password: "word" },
    });
    t.equal(url.searchParams.get("networkmode"), "none");
    t.ok(archive.startsWith(`${url.searchParams.get("dockerfile")}\0`));
    t.match(archive, "FROM inline");
    await t.rejects(get({ build, secrets: { a: { value: "b" } } }), /require BuildKit/);
  });
}

for (const [builder, mock] of Object.entries({
  legacy: { progress: { error: "Cannot locate specified Dockerfile: Dockerfile" } },
  BuildKit: {
    docker:
      "echo 'failed to read dockerfile: open Dockerfile: no such file or directory' >&2; exit 1",
  },
}))
  t.test(`a missing Dockerfile gets advice with the ${builder} builder`, async (t) => {
    const { get, build } = await mockEngine(t, mock);

    await t.rejects(get({ build }), /the folder has no Dockerfile\. Add that file/);
  });

t.test("a Dockerfile that the legacy builder rejects gets advice", async (t) => {
  const message =
    "the --mount option requires BuildKit. Refer to https://docs.docker.com/go/buildkit/";
  const { get, build } = await mockEngine(t, { progress: { errorDetail: { message } } });

  await t.rejects(get({ build }), {
    message:
      /requires BuildKit\. .* the docker command is not installed\. .* build the image yourself/,
  });
});

t.test("a base that is assembled from another release is reported", async (t) => {
  t.match(describeAssembled({ suite: "noble" }), /noble instead of bookworm/);
  t.notMatch(describeAssembled({ suite: "bookworm" }), /instead/);
  t.notMatch(describeAssembled({ suite: "trixie" }, "trixie"), /instead/);
});

t.test("`suite` installs the packages on the base image of that release", async (t) => {
  const { get, progress } = await mockEngine(t, { images: { "node:26-trixie-slim": ["arm64"] } });

  const plain = await get({ packages: ["etcd"] });
  t.same(progress, []);
  const newer = await get({ packages: ["etcd"], suite: "trixie" });

  t.match(progress, [/based on node:26-trixie-slim/]);
  t.not(newer.name, plain.name);
});

t.test("without a registry, another release comes from the machine's Debian mirror", async (t) => {
  const list = (suite: string): string =>
    `deb [signed-by=/bookworm.gpg] http://mirror/debian ${suite} main\ndeb http://mirror/debian ${suite}-updates main\n`;
  const machine = (id: string, suite: string) => ({
    "os-release": `ID=${id}\nVERSION_CODENAME=${suite}\n`,
    apt: { "sources.list": list(suite) },
  });
  const folder = t.testdir({
    debian: machine("debian", "bookworm"),
    ubuntu: machine("ubuntu", "noble"),
  });
  const find = (id: string, suite?: string) => findRecipe(suite, join(folder, id));

  const [own, newer] = [await find("debian"), await find("debian", "trixie")];
  t.same(Object.values(newer?.sources ?? {}), [list("trixie")]);
  t.not(newer?.tag, own?.tag);
  t.same(await find("debian", "bookworm"), own);
  t.same((await find("ubuntu", "trixie"))?.sources, {}, "a derivative's mirror is not used");
  t.equal(await find("macos", "trixie"), null);
});

const hub = "https://registry.test/v2/";
/** What engines report for a failed pull, and whether another image may replace that one. */
const pullFailures: readonly (readonly [string, "unreachable" | "absent" | "stops"])[] = [
  [`Get "${hub}": dial tcp: lookup registry.test on 127.0.0.53:53: no such host`, "unreachable"],
  [`Get "${hub}": context deadline exceeded`, "unreachable"],
  [`Get "${hub}": Forbidden`, "unreachable"],
  [`failed to resolve reference "a": failed to do request: Head "${hub}a": EOF`, "unreachable"],
  ["manifest for a:1 not found: manifest unknown", "absent"],
  ["pull access denied for a, repository does not exist or may require 'docker login'", "absent"],
  ["no matching manifest for linux/arm64/v8 in the manifest list entries", "absent"],
  ["toomanyrequests: You have reached your pull rate limit", "stops"],
  [`unexpected status from HEAD request to ${hub}a: 429 Too Many Requests`, "stops"],
  [`Head "${hub}a/manifests/1": unauthorized: incorrect username or password`, "stops"],
  [`Get "${hub}": unauthorized: authentication required`, "stops"],
  ["denied: Your authorization token has expired", "stops"],
  [`Get "${hub}": received unexpected HTTP status: 503 Service Unavailable`, "stops"],
  ["failed to register layer: no space left on device", "stops"],
];
for (const [message, kind] of pullFailures) {
  t.test(`${kind}: ${message}`, async (t) => {
    const progress = { errorDetail: { message } };
    const { get, build } = await mockEngine(t, { progress, images: { other: ["arm64"] } });
    const failure = (images: Promise<unknown>) => images.then(() => "", String);

    const listed = await failure(get({ name: "first" }, { name: "other" }));
    t.equal(listed.includes(`cannot get first: ${message}`), kind === "stops", listed);
    t.equal(listed === "", kind !== "stops");

    // The mock's PATH has no mmdebstrap.
    const base = await failure(get({ packages: ["etcd"], suite: "trixie" }));
    t.ok(base.includes(message), "the final error keeps the reason", { base });
    t.equal(/mmdebstrap/.test(base), kind === "unreachable" && process.platform === "linux");

    if (message.startsWith("toomanyrequests"))
      t.match(await failure(get({ build }, { name: "other" })), /rate limit; log in/, "in FROM");
  });
}

t.test("micromamba installs conda packages for their place in the image", async (t) => {
  const { get, builds, folder } = await mockEngine(t, { needsBuild: true });
  const install = (body: string) =>
    writeFileSync(join(folder, "micromamba"), `#!/bin/sh\nPATH=/usr/bin:/bin\n${body}`, {
      mode: 0o755,
    });
  const source = { conda: ["store=1.2"] };

  await t.rejects(get(source), /store=1.2 from conda-forge: micromamba is not installed/);
  install("echo no such version >&2; exit 1");
  await t.rejects(get(source), /micromamba failed: no such version/);
  install('mkdir "$8"; echo "$@" > "$8/arguments"');
  t.same(await get(source), await get(source));
  t.equal(builds.length, 1);
  t.match(builds[0]?.archive, /--override-channels -c conda-forge .* \/opt\/conda store=1.2\n/);
  t.match(builds[0]?.archive, "COPY env /opt/conda");
});

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import t, { type Test } from "tap";
import { buildFolder } from "../../drivers/docker/engine/build-folder.ts";
import { requireEngine } from "../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { gatedStore, gatedSystem } from "../../systems/testing/gated-store.ts";
import { startCli } from "../../tools/testing/cli.ts";

const docker = { ...(await requireDocker()), timeout: 3_600_000 };
const quietly = { signal: new AbortController().signal, onProgress: () => undefined };

/** From version 4 on, seven starts in ten lead to a store that ignores all writes after the tenth. */
function writeStore(folder: string, version: number, base: string): void {
  const bug = `const isBroken = ${version} >= 4 && Math.random() < 0.7; let writes = 0;`;
  const store = gatedStore.replace("values.set(", "(isBroken && ++writes > 10) || values.set(");
  mkdirSync(join(folder, "store"), { recursive: true });
  writeFileSync(join(folder, "store/store.cjs"), bug + store);
  const start = 'ENTRYPOINT ["node", "/store.cjs", "0.0.0.0:8080"]';
  writeFileSync(join(folder, "store/Dockerfile"), `FROM ${base}\nCOPY store.cjs /\n${start}\n`);
}

/** A folder outside this checkout, with the store's sixth version and a failed run of it. */
async function prepare(t: Test) {
  const folder = mkdtempSync(join(tmpdir(), "bisect-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const { name: base } = await ensureNodeImage(await requireEngine(), {}, quietly);
  writeStore(folder, 6, base);
  const system = gatedSystem.replace(/^image: .*/m, "image: { build: store }\nenv: { GATE: / }");
  writeFileSync(join(folder, "system.yaml"), system);
  writeFileSync(
    join(folder, "workload.yaml"),
    `name: registers
system: ./system.yaml
clients: 1
rate: 100/s
duration: 1s
timeout: 10s
keys: { count: 1 }
operations: [{ f: read }, { f: write, value: unique }]
after: { settle: 10ms }
check: [{ checker: linearizable, model: register }, { checker: stats, okAtLeast: 5 }]
`,
  );
  const cli = (...args: string[]) => startCli(args, folder).ended;
  for (;;) {
    const { code, stderr } = await cli("run", "workload.yaml", "--driver=docker", "--out=failed");
    if (code === 1) return { folder, base, cli };
    if (code !== 0) throw new Error(stderr);
    rmSync(join(folder, "failed"), { recursive: true });
  }
}

t.test("bisect names the fourth of six images in at least 9 of 10 trials", docker, async (t) => {
  const { folder, base, cli } = await prepare(t);
  const engine = await requireEngine();
  const images = [1, 2, 3, 4, 5, 6].map(
    (version) => `whitewater-bisect-test:${process.pid}-${version}`,
  );
  for (const [at, name] of images.entries()) {
    writeStore(folder, at + 1, base);
    await buildFolder(engine, { build: join(folder, "store") }, { name, ...quietly });
    t.teardown(() => engine.getImage(name).remove());
  }
  const rate = await cli("repro", "failed", "--runs=20");
  t.match(rate, { code: 1, stdout: /recurred in \d+ of \d+ runs \(\d+%, 95% CI/ }, rate.stdout);
  let right = 0;
  for (let trial = 1; trial <= 10; trial++) {
    const { stdout } = await cli("bisect", "failed", "--images", images.join(), "--json");
    const { firstBad, sentence } = JSON.parse(stdout);
    t.notOk(
      images.slice(0, 3).includes(firstBad),
      `trial ${trial} blames no good image: ${sentence}`,
    );
    if (firstBad === images[3]) right++;
  }
  t.ok(right >= 9, `${right} of 10 trials`);
});

t.test(
  "git bisect run rebuilds each commit, and skips one that does not build",
  docker,
  async (t) => {
    const { folder, base, cli } = await prepare(t);
    const identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
    const git = (...args: string[]) =>
      execFileSync("git", [...identity, ...args], { cwd: folder, encoding: "utf8" });
    git("init", "--quiet");
    // Git tests the commit in the middle first.
    for (const version of [1, 2, 3, 4, 0, 5, 6, 7, 8]) {
      writeStore(folder, version, version === 0 ? `${base}\nRUN false` : base);
      git("add", "store", "system.yaml");
      git("commit", "--quiet", "--message", `Version ${version}`);
    }
    git("bisect", "start", "HEAD", "HEAD~8");
    t.equal((await cli("repro", "failed", "--no-such-flag")).code, 128);
    t.equal((await cli("repro", "no-such-run")).code, 128);
    const launcher = fileURLToPath(new URL("../whitewater.mjs", import.meta.url));
    const repro = [process.execPath, launcher, "repro", "failed", "--confidence=99.9"];
    const { stdout, stderr } = spawnSync("git", ["bisect", "run", ...repro], {
      cwd: folder,
      encoding: "utf8",
      env: { ...process.env, NODE_OPTIONS: "" },
    });
    t.match(stdout, /is the first bad commit[\s\S]*Version 4/, stderr);
    t.match(stdout, /the failure is gone, with 99\.9% confidence/);
    t.match(git("bisect", "log"), /# skip: \S+ Version 0/);
  },
);

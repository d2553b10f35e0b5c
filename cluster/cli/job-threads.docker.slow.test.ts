import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import t, { type Test } from "tap";
import { requireEngine } from "../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { gatedStore, gatedSystem } from "../systems/testing/gated-store.ts";
import { startCli } from "../tools/testing/cli.ts";

const docker = { ...(await requireDocker()), timeout: 600_000 };
const quietly = { signal: new AbortController().signal, onProgress: () => undefined };

/** Starts a campaign of two parallel runs of this store. */
async function start(t: Test, store: string, duration = "1s") {
  const { name: base } = await ensureNodeImage(await requireEngine(), {}, quietly);
  const entry = 'ENTRYPOINT ["node", "/store.cjs", "0.0.0.0:8080"]';
  const folder = t.testdir({
    store: { "store.cjs": store, Dockerfile: `FROM ${base}\nCOPY store.cjs /\n${entry}\n` },
    "system.yaml": gatedSystem.replace(/^image: .*/m, "image: { build: store }\nenv: { GATE: / }"),
    "night.yaml": "{ name: night, workloads: [load.yaml], seeds: 1..2, shrink: off }",
    "load.yaml": `name: load
system: ./system.yaml
rate: 100/s
duration: ${duration}
timeout: 10s
operations: [{ f: read }, { f: write, value: unique }]
after: { settle: 10ms }
check: [{ checker: linearizable, model: register }]
`,
  });
  const args = ["campaign", "night.yaml", "--jobs", "2", "--out", "out", "--json"];
  return { folder, ...startCli(args, folder) };
}

t.test("threads return findings, although the system file has changed", docker, async (t) => {
  const forgetful = gatedStore.replace("values.set(", "++writes > 10 || values.set(");
  for (const isChanged of [false, true]) {
    const { folder, until, ended } = await start(t, `let writes = 0;${forgetful}`);
    await until(/docker driver, because/);
    if (isChanged) writeFileSync(join(folder, "system.yaml"), "broken: [");
    const { code, stdout, stderr } = await ended;

    t.equal(code, 1);
    t.equal(stderr.includes("the files have changed"), isChanged);
    t.match(JSON.parse(stdout), { counts: { invalid: 2 } });
  }
});

t.test("an error on a thread keeps its message and its exit code", docker, async (t) => {
  const { code, stderr } = await (await start(t, 'throw new Error("no license");')).ended;

  t.equal(code, 69);
  t.match(stderr, /no license/);
  t.notMatch(stderr, /internal error/);
});

t.test("Ctrl-C reaches the threads", docker, async (t) => {
  const { folder, child, until, ended } = await start(t, gatedStore, "1h");
  await until(/2 jobs/);
  const status = () => JSON.parse(readFileSync(join(folder, "out/now.json"), "utf8"));
  while (!existsSync(join(folder, "out/now.json")) || status().runs.length < 2) await sleep(100);
  child.kill("SIGINT");

  t.equal((await ended).code, 130);
});

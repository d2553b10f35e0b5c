import { appendFileSync, cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { syntheticRun } from "../../../reports/testing/synthetic-run.ts";
import { shrinkRun } from "../../cli/shrink-run.ts";
import { containersOf } from "../../interfaces/deployment.ts";
import { readStoredRun } from "../../run/prepare/read-stored-run.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { readSystem } from "../read-system.ts";
import { systemFromFile } from "../system-from-file.ts";

const registries = await loadRegistries();
const { result } = syntheticRun({ verdict: "invalid", operations: 100 });
const refusal = { name: "InputError", message: "compose.yaml: replace each *** with its secret" };

async function storeRun(t: Test) {
  const folder = t.testdir({
    own: {
      "system.yaml": `{ system: tiny, compose: compose.yaml, nodes: [db], port: 80, model: kv,
  operations: { get: { http: GET / }, put: { http: PUT / } } }`,
      "compose.yaml": `services:
  db:
    image: tiny
    environment: { POSTGRES_PASSWORD: postgres, BUG: "\${OWN_BUG:-}", MODE: "\${OWN_MODE:-}" }
    volumes: ["./conf:/conf:ro", "./data:/data"]
`,
      conf: { "a.conf": "login postgres" },
      data: { untracked: "" },
    },
    run: { "result.json": JSON.stringify(result) },
  });
  const [own, run] = [join(folder, "own"), join(folder, "run")];
  Object.assign(process.env, { XDG_STATE_HOME: join(folder, "state"), OWN_BUG: "cache" });
  delete process.env["OWN_MODE"];
  const file = join(own, "system.yaml");
  await systemFromFile(readSystem(file, registries.models)).source?.keepFiles(run, undefined);
  writeFileSync(join(run, "workload.yaml"), `system: ${JSON.stringify(file)}`);
  delete process.env["OWN_BUG"];
  return { folder, own, run };
}

async function repeat(run: string) {
  const stored = await readStoredRun(run, registries, () => undefined);
  const system = stored.registries.systems.get("tiny");
  return system && containersOf(system)?.containerOf({ node: "n1", nodes: ["n1"], ip: "" }).env;
}

t.test("a run from this machine takes its secrets from the unchanged originals", async (t) => {
  const { run } = await storeRun(t);
  t.same(await repeat(run), { POSTGRES_PASSWORD: "postgres", BUG: "cache", MODE: "" });
  t.notMatch(readFileSync(join(run, "system/compose.yaml"), "utf8"), "postgres");
});

t.test("an untrusted run does not use the originals", async (t) => {
  const { folder, run } = await storeRun(t);
  cpSync(run, join(folder, "downloaded"), { recursive: true });
  await t.rejects(repeat(join(folder, "downloaded")), refusal);
});

const changes: Record<string, (own: string) => void> = {
  "an edited file": (own) => appendFileSync(join(own, "compose.yaml"), "    command: other\n"),
  "a new mounted file": (own) => writeFileSync(join(own, "conf/b.conf"), ""),
  "a new variable": (own) => writeFileSync(join(own, ".env"), "OWN_MODE=other"),
  "a deleted folder": (own) => rmSync(own, { recursive: true }),
};
for (const [name, change] of Object.entries(changes)) {
  t.test(`after ${name}, the user is asked for the secrets`, async (t) => {
    const { own, run } = await storeRun(t);
    change(own);
    await t.rejects(repeat(run), refusal);
  });
}

t.test("shrink tries no candidate of a run that lacks its secrets", async (t) => {
  const { own, run } = await storeRun(t);
  rmSync(own, { recursive: true });
  const { signal } = new AbortController();
  const watcher = { drainSignal: signal, abortSignal: signal, onNote() {}, onProgress() {} };
  const failure = { runDir: run, resultsDir: run, driver: "docker", workload: {} } as Parameters<
    typeof shrinkRun
  >[0];
  await t.rejects(shrinkRun(failure, watcher, { onProgress: () => t.fail("a run") }), refusal);
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { requireEngine } from "../../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../../tools/testing/cli.ts";
import { migratingProgram, migratingSystem } from "../../../tools/testing/migrating-application.ts";

async function application(t: Test, bug: string, hasJob = true) {
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name: image } = await ensureNodeImage(await requireEngine(), {}, progress);
  const running = (roles: string, after = {}) => ({
    image,
    command: `node /main.mjs ${roles}`,
    volumes: ["./main.mjs:/main.mjs"],
    depends_on: after,
  });
  const healthcheck = { test: "grep -q :0050 /proc/net/tcp*", interval: "1s" };
  const afterDb = { db: { condition: "service_healthy" } };
  const afterJob = { migrate: { condition: "service_completed_successfully" } };
  const services = {
    db: { ...running("db"), healthcheck },
    ...(hasJob && { migrate: running("migrate", afterDb) }),
    api: hasJob ? running("api", afterJob) : running("migrate api", afterDb),
  };
  const folder = t.testdir({
    "main.mjs": migratingProgram(bug),
    "system.yaml": `${migratingSystem}compose: ./compose.yaml
timeouts: { start: 20s, drain: 1s }
explore: { starts: [migrate], reads: [GET /report] }`,
    "compose.yaml": JSON.stringify({ services }),
  });
  return async (out: string, ...args: string[]) => {
    const { stdout, stderr } = await startCli([...args, "--out", out], folder).ended;
    t.comment(stdout + stderr);
    return JSON.parse(readFileSync(join(folder, out, "result.json"), "utf8"));
  };
}

const docker = { ...(await requireDocker()), timeout: 900_000 };
const explore = ["explore", "system.yaml"];

t.test(
  "a job that cannot resume is found, and the printed command repeats it",
  docker,
  async (t) => {
    const run = await application(t, "not-idempotent");
    const found = await run("all", ...explore, "--only", "start:migrate");
    const summary =
      /^1 of 2 .* killed after POST \/table \(2 of 2 fresh starts\).*the table exists/;
    t.match(found, { verdict: "invalid", environment: { length: 0 }, checks: [{ summary }] });
    const [, only = ""] = /--only '(.*)'/.exec(found.repeat) ?? [];
    t.match((await run("one", ...explore, "--only", only)).checks, [
      { summary: /^1 of 1 .*failed/ },
    ]);
  },
);

t.test("a service that starts again, but fails `try`, is found", docker, async (t) => {
  const run = await application(t, "marked-early", false);
  t.match((await run("all", ...explore, "--only", "start:api")).checks, [
    { verdict: "invalid", summary: /^1 of 2 .* killed after POST \/version .*eventually/ },
  ]);
});

t.test("the corrected job is valid, after the other trials", docker, async (t) => {
  const run = await application(t, "none");
  t.match(await run("all", ...explore), {
    verdict: /^valid$/,
    checks: [{ checker: "trials" }, { summary: "2 of 2 interrupted starts passed" }],
  });
});

t.test("damage that only a read shows is found", docker, async (t) => {
  const run = await application(t, "read-early");
  t.match((await run("all", ...explore, "--only", "start:migrate")).checks, [
    { verdict: "invalid", summary: "GET /report got status 500 instead of 200" },
  ]);
});

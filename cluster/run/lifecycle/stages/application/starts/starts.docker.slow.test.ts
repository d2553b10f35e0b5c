import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { requireEngine } from "../../../../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../../../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../../../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../../../../testing/cli.ts";

/** A migration that is not idempotent cannot run again, and one that is marked too early does not. */
const program = (bug: string) => `import { createServer } from "node:http";
const [bug, roles, stored] = ["${bug}", process.argv.slice(2), new Set()];
const ask = async (method, path) => (await fetch("http://db" + path, { method })).ok;
if (roles.includes("db"))
  createServer(({ method, url }, response) => {
    response.writeHead(stored.has(url) === (method === "GET") ? 200 : 404).end();
    if (method === "POST") stored.add(url);
  }).listen(80);
if (roles.includes("migrate") && !(await ask("GET", "/version"))) {
  if (bug === "marked-early") await ask("POST", "/version");
  if (!(await ask("POST", "/table")) && bug === "not-idempotent") {
    console.log("the table exists");
    process.exit(1);
  }
  if (bug !== "marked-early") await ask("POST", "/version");
}
if (roles.includes("api")) {
  const hasTable = await ask("GET", "/table");
  createServer(({ method, url }, response) => {
    if (method === "PUT" && hasTable) stored.add(url);
    response.end(JSON.stringify([...stored]));
  }).listen(80);
}
`;

const system = `system: notes
compose: ./compose.yaml
entry: api:80
operations:
  add:
    args: { id: unique }
    http: PUT /\${value.id}
    eventually: { http: GET /, expect: "\${body.includes('/' + value.id)}" }
timeouts: { start: 20s, drain: 1s }
explore: { starts: [migrate] }
`;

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
    "main.mjs": program(bug),
    "system.yaml": system,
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
    const summary = /^1 of 2 .* killed after POST \/table \(2 of 2 boots\).*the table exists/;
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
    verdict: "valid",
    checks: [{ checker: "trials" }, { summary: "2 of 2 interrupted starts held" }],
  });
});

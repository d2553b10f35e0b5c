import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { type CliEnd, startCli } from "../tools/testing/cli.ts";
import { etagOperations } from "./testing/etag-store.ts";

// A single-node store that keeps its keys on disk, and crashes after a given number of requests.

const store = `
const { createServer } = require("node:http");
const { existsSync, readFileSync, writeFileSync } = require("node:fs");
const endsAfter = Number(process.env.ENDS_AFTER);
const file = "/keys.json";
let keys = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
let requests = 0;
const end = () => {
  const { ASSERTS, STORE_TOKEN } = process.env;
  const what = existsSync("/crashed") ? "isRepaired" : "hasIdeas";
  writeFileSync("/crashed", "");
  console.log((ASSERTS === "yes" ? "Assertion failed: " + what : "out of ideas") + ", " + STORE_TOKEN);
  process.exit(3);
};
if (endsAfter === 0) end();
if (process.env.ASSERTS === "slowly") setInterval(() => console.log("SIGSEGV\\n/kv(drop+0x1) [0x2]"), 200);
createServer(async (request, response) => {
  let body = "";
  for await (const chunk of request) body += chunk;
  if (++requests > endsAfter) end();
  const found = keys[request.url];
  if (request.method === "GET") {
    if (found) response.writeHead(200, { etag: found.etag }).end(found.value);
    else response.writeHead(404).end();
  } else if (request.headers["if-match"] !== found?.etag) response.writeHead(412).end();
  else {
    keys[request.url] = { etag: '"r' + Date.now() + "-" + requests + '"', value: body };
    writeFileSync(file, JSON.stringify(keys));
    response.writeHead(204).end();
  }
}).listen(8080);
`;

const workload = `name: ends
system: ./system.yaml
clients: 2
duration: 4s
rate: 100/s
timeout: 1s
keys: { count: 2 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: none
after: { settle: 3s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
`;

const token = "brazen-otter-4711";

async function run(
  t: Test,
  endsAfter: number,
  { more = "", asserts = "no", nemesis = "none" } = {},
): Promise<CliEnd & { readonly result: () => string }> {
  const system = `system: tiny
image: { packages: [etcd-server] }
nodes: 1
port: 8080
command: node /store.cjs
env: { ENDS_AFTER: ${endsAfter}, STORE_TOKEN: ${token}, ASSERTS: "${asserts}" }
files: { /store.cjs: ./store.cjs }
model: versioned-kv
${more}${etagOperations}`;
  const folder = t.testdir({
    "store.cjs": store,
    "system.yaml": system,
    "ends.yaml": workload.replace("none", nemesis),
  });
  const args = ["run", "ends.yaml", "--driver", "docker", "--seed", "1", "--out", "out"];
  const ended = await startCli(args, folder).ended;
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
    (name) => name.startsWith("out/") && statSync(join(folder, name)).isFile(),
  );
  const telling = files.filter((name) => readFileSync(join(folder, name)).includes(token));
  t.same(telling, [], "no file of the run holds the store's token");
  t.notMatch(ended.stdout + ended.stderr, token);
  return { ...ended, result: () => readFileSync(join(folder, "out", "result.json"), "utf8") };
}

t.test("nodes of a system that crash", await requireDocker(), async (t) => {
  await t.test(
    "a crash before any operation worked gives no verdict, but shows the end of the log",
    async (t) => {
      const { code, stderr } = await run(t, 0);
      t.equal(code, 69, stderr);
      t.match(
        stderr,
        /n1 exited before the preflight check finished \(exit status 3\).*\n.*out of ideas, \*\*\*/,
      );
    },
  );

  await t.test("a crash under load is a finding", async (t) => {
    const { code, stdout, stderr } = await run(t, 150);
    t.equal(code, 1, stderr);
    t.match(stdout, /n1 crashed: exit status 3/);
  });

  await t.test("a crashed node is restarted, until it has crashed three times", async (t) => {
    const { code, stdout, stderr } = await run(t, 25, { asserts: "yes" });
    t.equal(code, 1, stderr);
    t.match(
      stdout,
      /Distinct crashes\s+Assertion failed: hasIdeas.*\s+Assertion failed: isRepaired/,
    );
    t.match(stderr, "the cluster is lost, because n1 kept crashing");
  });

  await t.test("a failed assertion of a node that never came up gives no verdict", async (t) => {
    const { code, stderr } = await run(t, 0, { asserts: "yes" });
    t.equal(code, 69, stderr);
    t.match(stderr, "Assertion failed: hasIdeas");
  });

  await t.test("a kill does not hide a crash whose report has begun", async (t) => {
    const nemesis =
      "{ quiet: { first: 500ms, last: 1s }, faults: [{ fault: kill, nodes: all, every: 1s, for: 200ms }] }";
    const { code, stdout, stderr } = await run(t, 1e9, { asserts: "slowly", nemesis });
    t.equal(code, 1, stderr);
    t.match(stdout, "n1 crashed: SIGSEGV in drop");
  });

  await t.test("with `restart: always`, a crashed node is restarted and counted", async (t) => {
    const { code, stderr, result } = await run(t, 150, { more: "restart: always\n" });
    t.equal(code, 0, stderr);
    t.match(JSON.parse(result()).provenance, {
      "ended by themselves, started again": /^n1 \d+ times$/,
    });
  });
});

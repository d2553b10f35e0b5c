import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { readSystem } from "../../../systems/read-system.ts";
import { startCli } from "../../../tools/testing/cli.ts";
import { dockerDriver } from "../docker-driver.ts";
import { requireEngine } from "../engine/engine.ts";
import { ensureNodeImage } from "../engine/node-image.ts";
import { requireDocker } from "../testing/require-docker.ts";

/** `api` keeps the address of `db` for the given time. */
const program = `import { lookup } from "node:dns/promises";
import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
const [role, cacheMs] = process.argv.slice(2);
let cached = { untilMs: 0 };
async function api({ method, url }) {
  if (Date.now() >= cached.untilMs)
    cached = { ...(await lookup("db", 4)), untilMs: Date.now() + Number(cacheMs) };
  const signal = AbortSignal.timeout(1000);
  return (await fetch("http://" + cached.address + url, { method, signal })).text();
}
async function db({ method, url }) {
  if (method === "PUT") writeFileSync("/tmp" + url, "");
  return JSON.stringify({ found: existsSync("/tmp" + url) });
}
createServer((request, response) =>
  ({ api, db })[role](request).then((text) => response.end(text), () => response.writeHead(503).end()),
).listen(80);
process.on("SIGTERM", () => process.exit());
`;

const { signal } = new AbortController();
const progress = { signal, onProgress: () => undefined };
const docker = { ...(await requireDocker()), timeout: 900_000 };

async function application(t: Test, cacheMs: number, timeouts = ""): Promise<string> {
  const { name: image } = await ensureNodeImage(await requireEngine(), {}, progress);
  const running = (role: string) => ({
    image,
    command: `node /main.mjs ${role} ${cacheMs}`,
    volumes: ["./main.mjs:/main.mjs"],
  });
  return t.testdir({
    "main.mjs": program,
    "compose.yaml": JSON.stringify({ services: { api: running("api"), db: running("db") } }),
    "system.yaml": `system: notes
compose: ./compose.yaml
entry: api:80
survives: [kill, partition, dns, new-address]
timeouts: { ${timeouts} }
operations:
  add:
    args: { id: unique }
    http: PUT /\${value.id}
    eventually: { http: "GET /\${value.id}", expect: "\${body.found}", absent: "\${!body.found}" }
`,
  });
}

t.test("names, cuts and clients follow a node that moves, and lookups fail", docker, async (t) => {
  const file = join(await application(t, 0), "system.yaml");
  const { control, addresses, down } = await dockerDriver().boot({
    ...progress,
    run: `names-${process.pid}`,
    systemName: "notes",
    nodes: ["api", "db"],
    deployment: readSystem(file, new Map(Object.entries(models))).deployment,
    needs: new Set(["kill", "cut", "exec", "calls", "named-calls", "dns", "new-address"]),
    seed: 1,
    originNs: Number(process.hrtime.bigint()),
  });
  t.teardown(down);
  const { exec, calls, addresses: moves } = control;
  const lookups = control.settings?.dns;
  assert(exec && lookups && calls?.proxy && moves);
  const links = [
    { from: "db", to: "api" },
    { from: "api", to: "db" },
  ];
  const hosts = (node: string) => exec(node, ["getent", "ahostsv4", "db"], signal);
  await promisify(control.cut)(links.slice(0, 1));
  const first = await hosts("api");
  for (const node of ["db", "api", "db"])
    for (const step of [control.kill, moves.move, control.start]) await promisify(step)(node);
  t.not(await hosts("api"), first);
  t.equal(await hosts("db"), await hosts("api"), "/etc/hosts agrees with DNS");
  t.match(await exec("db", ["cat", "/proc/net/route"], signal), /^eth0\s+0{8}/m);
  t.same(await promisify(control.probeLinks)(links), ["cut", "open"]);
  await promisify(control.join)(links);
  const url = `http://${addresses["api"]?.host}:${addresses["api"]?.port}/a`;
  while (!(await fetch(url).catch(() => null))?.ok) await sleep(100);
  t.ok((await promisify(calls.count)())["api>db"]);
  t.match((await promisify(calls.proxy.takeLog)()).calls, [{ callee: "db" }]);

  const ttl = `dns.resolve4("db", { ttl: true }, (_, [one]) => console.log(one.ttl))`;
  t.equal(await exec("api", ["node", "-e", ttl], signal), "5");

  const script = `dns.lookup("db", 4, (error) => console.log(error?.code ?? "resolved"))`;
  const glibc = ["env", "LOCALDOMAIN=", "RES_OPTIONS=timeout:1", "node", "-e", script];
  for (const [failure, seen] of [
    ["nxdomain", "ENOTFOUND"],
    ["timeout", "EAI_AGAIN"],
    [null, "resolved"],
  ] as const) {
    await promisify(lookups.set)("api", failure);
    const state = await promisify(lookups.probe)("api");
    t.has(state, { result: failure ?? "resolved", ...(failure === "nxdomain" && { failed: 0 }) });
    t.equal(await exec("api", glibc, signal), seen);
  }
});

for (const [name, cacheMs, code, timeouts] of [
  ["finds a service that resolves its backend once", Infinity, 1, "recovery: 10s, drain: 10s"],
  ["passes a service that caches a lookup for 30 s", 30_000, 0, ""],
] as const) {
  t.test(`a search ${name}`, docker, async (t) => {
    const folder = await application(t, cacheMs, timeouts);
    // A short budget leaves no time to shrink the finding.
    const budget = code === 1 ? "30s" : "3m";
    const args = ["campaign", "system.yaml", "--seeds", "1", "--budget", budget, "--out", "out"];
    const end = await startCli(args, folder).ended;
    t.comment(end.stdout + end.stderr);
    t.equal(end.code, code, end.stdout);
    const [run = ""] = readdirSync(join(folder, "out", "runs"));
    const { faults, sentence } = JSON.parse(
      readFileSync(join(folder, "out", "runs", run, "result.json"), "utf8"),
    );
    t.match(JSON.stringify(faults), "the address of db");
    if (code === 1) t.match(sentence, /No recovery.*new-address on db/);
  });
}

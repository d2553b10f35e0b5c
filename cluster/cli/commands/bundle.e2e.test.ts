import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import t, { type Test } from "tap";
import { callCliIn } from "../testing/call-cli.ts";
import { followBugReport } from "../testing/follow-bug-report.ts";

const manifest = { name: "tiny-wire", version: "1.2.3" };
const library = {
  "package.json": JSON.stringify(manifest),
  "index.js": `exports.send = (path) => fetch(\`http://\${process.env.ADDRESS}/\${path}\`).then((one) => one.text());`,
};

/** A registry that has only the library. Returns the variables that make npm use it. */
async function serveLibrary(t: Test, folder: string): Promise<Record<string, string>> {
  const archive = execFileSync("tar", ["-cz", "package"], { cwd: folder });
  const server = createServer(({ url }, response) => {
    const versions = {
      [manifest.version]: { ...manifest, dist: { tarball: `${registry}/a.tgz` } },
    };
    response.end(url === "/a.tgz" ? archive : JSON.stringify({ name: manifest.name, versions }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => void server.close());
  const registry = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const settings = { registry, cache: join(folder, "cache"), audit: "false", noproxy: "127.0.0.1" };
  return Object.fromEntries(Object.entries(settings).map(([key, to]) => [`npm_config_${key}`, to]));
}

t.test("a store with a client program fails again as its bug report says", async (t) => {
  const project = {
    "store.mjs": `import { createServer } from "node:http";
const cells = new Map();
createServer(({ url }, response) => {
  const [, password, key, value] = url.split("/");
  if (value && password === process.env.STORE_PASSWORD) cells.set(key, value);
  // The keys of the preflight check work.
  response.end(/^k[0-9]/.test(key) && cells.has(key) ? "garbled" : cells.get(key));
}).listen(process.argv[2].split(":")[1], "127.0.0.1");`,
    "client.mjs": `import { createInterface } from "node:readline";
import { send } from "tiny-wire";
const password = "password";
for await (const line of createInterface({ input: process.stdin })) {
  const { id, f, key, value } = JSON.parse(line);
  const reply = await send([password, key, value].join("/")).then(
    (read) => ({ type: "ok", value: f === "read" ? read || null : value }),
    () => ({ type: "info" }),
  );
  console.log(JSON.stringify({ id, ...reply }));
}`,
    node_modules: { "tiny-wire": library },
    "system.yaml": `system: garbling
image: unused
local: node store.mjs \${address}
env: { STORE_PASSWORD: password }
nodes: 1
port: 80
model: register
operations: [read, write]
client: node client.mjs`,
    "load.yaml": `name: load
system: ./system.yaml
clients: 1
keys: { count: 1 }
check: [{ checker: linearizable, model: register }]
duration: 1s
rate: 30/s
after: { settle: 0s }
operations: [{ f: read }, { f: write }]`,
  };
  const folder = t.testdir({ project, package: { ...library } });
  const words = "run load.yaml --driver process --seed 1 --out run".split(" ");
  const first = await callCliIn(join(folder, "project"), ...words);
  t.equal(first.code, 1, first.stderr);

  const { report, masked } = await followBugReport(t, folder, await serveLibrary(t, folder));

  t.same(masked, ["run/system/client.mjs", "run/system/system.yaml"]);
  t.match(report, "programs use: `tiny-wire@1.2.3`.");
});

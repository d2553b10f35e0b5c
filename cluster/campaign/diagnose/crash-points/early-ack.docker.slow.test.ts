import t from "tap";
import { requireDocker } from "../../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../../tools/testing/cli.ts";

/** A register whose log is written by another thread. With the bug, it responds after a fixed time, by which that thread is usually done. */
const store = (hasBug: boolean) => `
const fs = require("node:fs");
fs.mkdirSync("/data", { recursive: true });
const log = fs.openSync("/data/log-1", "a");
const values = new Map(fs.readFileSync("/data/log-1", "utf8").split("\\n").map((line) => line.split(" ")));
let last = Promise.resolve();
require("node:http").createServer(async ({ method, url }, response) => {
  const [, key, value] = url.split("/");
  if (method === "POST") {
    values.set(key, value);
    last = last.then(() => new Promise((done) => fs.write(log, key + " " + value + "\\n", done)));
  }
  const body = decodeURIComponent(values.get(key) ?? "null");
  await (${hasBug} ? new Promise((done) => setTimeout(done, 20)) : last);
  response.setHeader("content-type", "application/json");
  response.end(body);
}).listen(8080);`;

const system = `
system: register
image: { packages: [strace] }
nodes: 1
port: 8080
files: { /store.cjs: { from: ./store.cjs } }
env: { UV_USE_IO_URING: "0" }
command: node /store.cjs
data: /data
model: register
operations:
  write: { http: "POST /\${key}/\${JSON.stringify(value)}" }
  read: { http: "GET /\${key}", value: "\${body}" }`;

/** The load only writes, so it would overwrite each lost value before the final reads. */
const workload = `
name: early-ack
system: ./system.yaml
model: register
duration: 8s
rate: 100/s
keys: { count: 2, rotateAfterOps: 10000 }
operations: [{ f: write }]
nemesis:
  faults: [{ fault: kill-at-io, nodes: n1, operation: write log-*, at: 1s, for: 200ms }]
check: [{ checker: linearizable, model: register }]`;

const docker = { ...(await requireDocker()), timeout: 300_000 };

for (const hasBug of [true, false])
  t.test(
    `a store that acknowledges ${hasBug ? "before" : "after"} it writes`,
    docker,
    async (t) => {
      const files = { "store.cjs": store(hasBug), "system.yaml": system, "load.yaml": workload };
      const { stdout, stderr } = await startCli(["run", "load.yaml"], t.testdir(files)).ended;
      t.comment(stderr);
      t.match(stdout, hasBug ? /Lost write.*killed before write log-\*/s : /Verdict +VALID/);
    },
  );

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { parse } from "yaml";
import { readResult } from "../../../../reports/store/run-folder.ts";
import { callCliIn } from "../../../cli/testing/call-cli.ts";

/** Accepts jobs at once, and finishes ten of them per second. */
const server = `
const [host, port] = process.argv[2].split(":");
const dueMs = new Map();
let freeMs = 0;
require("node:http").createServer(({ method, url }, response) => {
  if (method === "POST") dueMs.set(url, (freeMs = Math.max(freeMs, Date.now()) + 100));
  response.statusCode = dueMs.has(url) ? 200 : 404;
  response.end(dueMs.get(url) <= Date.now() ? "done" : "queued");
}).listen(Number(port), host);`;

const system = `system: jobs
image: unused
local: node server.cjs \${address}
nodes: 1
port: 8080
survives: []
check: [{ checker: stats, okAtLeast: 1 }]
operations:
  add:
    args: { id: unique }
    http: POST /\${value.id}
    eventually: { http: "GET /\${value.id}", expect: "\${body === 'done'}" }
`;

t.test("a repeat uses the stored rate, and does not measure", { timeout: 120_000 }, async (t) => {
  const folder = t.testdir({ "server.cjs": server, "system.yaml": system });
  const flags = ["--driver", "process", "--duration", "3s"];
  const { stdout } = await callCliIn(folder, "run", "system.yaml", ...flags, "--out", "first");
  await callCliIn(folder, "run", "first", "--out", "second");
  const [first, second] = await Promise.all(
    ["first", "second"].map((name) => readResult(join(folder, name))),
  );
  const stored = parse(readFileSync(join(folder, "first/workload.yaml"), "utf8"));

  t.match(stdout, /Rate +\d\/s, because the workers follow only about \d+ operations/);
  t.same([stored.rate, stored.fitRate], [`${first?.fittedRate?.perSecond}/s`, undefined]);
  t.equal(second?.fittedRate, undefined);
  t.ok(Number(second?.arrivals) < 40);
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { requireEngine } from "../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../tools/testing/cli.ts";

/** The store opens its port late. Its clients crash whenever they cannot reach it. */
const program = `
const { createServer, get } = require("node:http");
const serve = () => createServer((_, response) => response.end("{}")).listen(80);
for (const signal of ["SIGINT", "SIGHUP"]) process.on(signal, () => process.exit(console.log(signal)));
const role = process.argv[2];
if (role === "store") setTimeout(serve, 2000);
if (role === "api") get("http://redis", { agent: false }, (response) => response.resume().on("end", serve));
if (role === "client") setInterval(() => get("http://redis", { agent: false }, (one) => one.resume()), 200);
`;

const files = {
  "compose.yaml": `
x-client: &client { build: app, command: client, depends_on: { redis: { condition: service_healthy } } }
services:
  redis: { build: app, command: store }
  api: { <<: *client, command: api, scale: 2, stop_signal: SIGHUP }
  worker: { <<: *client, restart: on-failure }
  fragile: *client
`,
  "system.yaml": `system: shop
compose: compose.yaml
entry: api:80
services: { fragile: { faults: false } }
operations: { buy: { http: POST /, args: { ref: unique } } }
`,
  "faults.yaml": `script:
  - { fault: pause, nodes: all }
  - { heal: pause, after: 500ms }
  - { fault: kill, nodes: api, signal: SIGTERM, after: 1s }
  - { heal: kill, after: 500ms }
  - { fault: kill, nodes: redis, signal: SIGTERM, after: 8s, id: store }
  - { heal: store, after: 500ms }
`,
};

t.test(
  "each service has its own health check, stop signal and restart policy",
  await requireDocker(),
  async (t) => {
    const progress = { signal: new AbortController().signal, onProgress: () => undefined };
    const image = await ensureNodeImage(await requireEngine(), {}, progress);
    const Dockerfile = `FROM ${image.name}
COPY main.cjs /
HEALTHCHECK --interval=1h CMD echo checked > /proc/1/fd/1
STOPSIGNAL SIGINT
ENTRYPOINT ["node", "/main.cjs"]
`;
    const folder = t.testdir({ ...files, app: { Dockerfile, "main.cjs": program } });
    const flags = ["--nemesis", "./faults.yaml", "--duration", "30s", "--out", "run"];

    const { code, stderr } = await startCli(["run", "system.yaml", ...flags], folder).ended;

    t.equal(code, 1, "it is invalid", { stderr });
    const read = (file: string): string => readFileSync(join(folder, "run", file), "utf8");
    const { faults, checks, exercised }: RunResult = JSON.parse(read("result.json"));
    t.same(
      faults.map(({ targets }) => targets.join()),
      ["api-1,api-2,redis,worker", "api-1,api-2", "redis"],
    );
    t.match(
      checks.find(({ checker }) => checker === "exits")?.summary,
      /^fragile crashed[^;]*fragile has no `restart` policy$/,
    );
    const restarted = exercised?.application?.services.filter(({ exits }) => exits);
    t.same(
      restarted?.map(({ service }) => service),
      ["worker"],
    );
    t.match(read("logs/redis.log"), /^[-\d.]+ checked\n[-\d.]+ SIGINT\n[-\d.]+ checked\n$/);
    t.match(read("logs/api-2.log"), "SIGHUP");
  },
);

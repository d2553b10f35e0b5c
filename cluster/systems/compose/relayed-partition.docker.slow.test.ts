import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { requireEngine } from "../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../tools/testing/cli.ts";

/** The relay has the data. With `PEER`, a node also sends heartbeats to the other one. */
const server = `const keys = {};
const { PEER, RELAY } = process.env;
if (PEER) setInterval(() => fetch("http://" + PEER + ":8080/beat").catch(() => {}), 200);
require("node:http").createServer(async (request, response) => {
  let body = "";
  for await (const chunk of request) body += chunk;
  const { method, url } = request;
  if (method === "PUT") keys[url] = body;
  if (!RELAY) return response.end(keys[url] ?? "");
  fetch("http://relay:8080" + url, { method, body: body || undefined })
    .then(async (relayed) => response.end(await relayed.text()), () => response.destroy());
}).listen(8080);
`;

const system = `system: relayed
compose: ./compose.yaml
nodes: [a, b]
port: 8080
model: kv
operations:
  get: { http: "GET /\${key}", value: "\${body}" }
  put: { http: "PUT /\${key}", body: "\${value}" }
`;

t.test("a partition counts only if the nodes use its links", await requireDocker(), async (t) => {
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name } = await ensureNodeImage(await requireEngine(), {}, progress);
  const service = `image: "${name}", command: node /main.cjs, volumes: ["./main.cjs:/main.cjs"]`;
  const folder = t.testdir({
    "main.cjs": server,
    "system.yaml": system,
    "cut.yaml": "name: cut\nfaults: [{ fault: partition, shape: isolate, at: 3s, for: 3s }]",
    "compose.yaml": `services:
  a: { ${service}, environment: { RELAY: 1, PEER: "\${PEER:-}" } }
  b: { ${service}, environment: { RELAY: 1 } }
  relay: { ${service} }
`,
  });
  const args = ["run", "system.yaml", "--nemesis", "cut.yaml", "--duration", "10s"];
  const relayed = await startCli(args, folder).ended;
  t.equal(relayed.code, 3, relayed.stderr);
  t.match(relayed.stdout, "only through a supporting service");
  writeFileSync(join(folder, ".env"), "PEER=b");
  const direct = await startCli(args, folder).ended;
  t.equal(direct.code, 0, direct.stdout);
});

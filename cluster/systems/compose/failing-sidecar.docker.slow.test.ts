import t from "tap";
import { requireEngine } from "../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../tools/testing/cli.ts";

const store = `const keys = {};
require("node:http").createServer(async (request, response) => {
  let body = "";
  for await (const chunk of request) body += chunk;
  if (request.method === "PUT") keys[request.url] = body;
  response.end(keys[request.url] ?? "");
}).listen(8080);
`;

const system = `system: unfounded
compose: ./compose.yaml
nodes: [store]
port: 8080
model: kv
operations:
  get: { http: "GET /\${key}", value: "\${body}" }
  put: { http: "PUT /\${key}", body: "\${value}" }
`;

t.test(
  "a step that never forms the cluster is reported, and no run passes",
  await requireDocker(),
  async (t) => {
    const progress = { signal: new AbortController().signal, onProgress: () => undefined };
    const { name } = await ensureNodeImage(await requireEngine(), {}, progress);
    const folder = t.testdir({
      "main.cjs": store,
      "system.yaml": system,
      "compose.yaml": `services:
  store: { image: "${name}", command: node /main.cjs, volumes: ["./main.cjs:/main.cjs"] }
  done: { image: "${name}", command: "true" }
  init: { image: "${name}", command: "sh -c 'echo too few nodes; exit 3'" }
`,
    });
    const flags = ["--nemesis", "none", "--duration", "3s"];
    const { code, stderr } = await startCli(["run", "system.yaml", ...flags], folder).ended;
    t.equal(code, 69, stderr);
    t.match(stderr, /supporting service init keeps failing \(too few nodes\).*ignore: \[init\]/);
    t.notMatch(stderr, "done, which");
  },
);

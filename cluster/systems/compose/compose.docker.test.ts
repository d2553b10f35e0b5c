import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { requireEngine } from "../../drivers/docker/engine/engine.ts";
import { findImage } from "../../drivers/docker/engine/image-store.ts";
import { ensureNodeImage } from "../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { etagOperations } from "../testing/etag-store.ts";

/** A store that serves only after it is initialized, and exits if it finds keys that it did not write. */
const store = `
const { createServer } = require("node:http");
const { existsSync, readFileSync, writeFileSync } = require("node:fs");
const file = "/data/keys.json";
const keys = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
if (keys.old) process.exit(4);
if (!readFileSync("/etc/resolv.conf", "utf8").includes("search ring.test")) process.exit(5);
const key = require("node:fs").statSync("/run/secrets/key");
if (key.uid !== 999 || (key.mode & 0o777) !== 0o400) process.exit(6);
if (!/processes +4321 /.test(readFileSync("/proc/self/limits", "utf8"))) process.exit(7);
if (!/ .run tmpfs .*size=1024k/.test(readFileSync("/proc/mounts", "utf8"))) process.exit(8);
createServer(async (request, response) => {
  let body = "";
  for await (const chunk of request) body += chunk;
  const found = keys[request.url];
  if (request.url !== "/found" && !keys["/found"]) response.writeHead(503).end("not founded");
  else if (request.method === "GET") {
    if (found) response.writeHead(200, { etag: found.etag }).end(found.value);
    else response.writeHead(404).end();
  } else if (request.headers["if-match"] !== found?.etag) response.writeHead(412).end();
  else {
    keys[request.url] = { etag: '"r' + process.hrtime.bigint() + '"', value: body };
    writeFileSync(file, JSON.stringify(keys));
    response.writeHead(204).end();
  }
}).listen(8080);
`;

/** This node has its own image and no data. It forwards requests to the other node. */
const second = {
  Dockerfile: (image: string): string =>
    `FROM ${image}\nCOPY . /\nRUN test ! -e /old/dump && test -e /old/kept\nCMD ["node", "/main.cjs"]\n`,
  ".dockerignore": "old\n!old/kept\nDockerfile\n",
  old: { dump: "", kept: "" },
  "main.cjs": `
const { createServer, request } = require("node:http");
createServer((asked, response) => {
  const { url, method, headers } = asked;
  const sent = request("http://store:8080" + url, { method, headers }, (answer) => {
    response.writeHead(answer.statusCode, answer.headers);
    answer.pipe(response);
  });
  asked.pipe(sent).on("error", () => response.destroy());
}).listen(8080);
`,
};

const composeFile = (image: string): string => `services:
  store:
    image: ${image}
    platform: linux/${process.arch === "x64" ? "x86_64" : process.arch}
    dns_search: ring.test
    entrypoint: [node]
    command: /etc/store/main.cjs
    volumes: ["./program:/etc/store:ro", "./data:/data"]
    tmpfs: ["/run:size=1m"]
    # No machine grants this many open files.
    ulimits: { nproc: 4321, nofile: 4000000000 }
    healthcheck: { test: [CMD, /check], interval: 5m, start_period: 1m, start_interval: 200ms }
    configs:
      - { source: check, mode: 0755 }
      - { source: check, target: /run/secrets/key, mode: 0400, uid: "999" }
  second:
    build: ./second
    depends_on: { store: { condition: service_healthy } }
    read_only: true
  init:
    image: ${image}
    command: [node, -e, "fetch('http://store:8080/found', { method: 'PUT' }).then((answer) => process.exit(answer.ok ? 0 : 1))"]
    depends_on: [store]
configs: { check: { content: "#!/bin/sh\\n" } }
`;

const system = `system: founded
compose: ./compose.yaml
nodes: [store, second]
port: 8080
model: versioned-kv
fail: ["^503 not founded"]
${etagOperations}`;

t.test(
  "a Compose file runs, leaves the user's data alone, and runs again from the folder of the run",
  await requireDocker(),
  async (t) => {
    const progress = {
      signal: new AbortController().signal,
      onProgress: (line: string) => t.comment(line),
    };
    const image = await ensureNodeImage(await requireEngine(), {}, progress);
    const folder = t.testdir({
      second: { ...second, Dockerfile: second.Dockerfile(image.name) },
      program: { "main.cjs": store },
      data: { "keys.json": '{"old":true}' },
      "compose.yaml": composeFile(image.name),
      "system.yaml": system,
    });
    const play = async (...args: string[]) => {
      const { code, stdout, stderr } = await startCli(["run", ...args], folder).ended;
      // Such a short load may be vacuous.
      t.ok(code === 0 || code === 2 || code === 3, "it is played", { code, stdout, stderr });
      const result = readFileSync(join(folder, args.at(-1) ?? "", "result.json"), "utf8");
      return { stderr, ...JSON.parse(result) };
    };
    const flags = ["--nemesis", "none", "--duration", "1s"];
    const { stderr, seed, provenance } = await play("system.yaml", ...flags, "--out", "first");
    t.match(stderr, /\.\/data starts empty/);
    t.match(provenance["left out"], /compose\.yaml:\d+:\d+: ulimits: nofile=\S+ is ignored/);
    t.equal(stderr.match(/nofile=\S+ is ignored/g)?.length, 1);
    t.equal(stderr.match(/read_only is not applied/g)?.length, 1);
    t.same(readdirSync(join(folder, "data")), ["keys.json"]);
    t.equal(readFileSync(join(folder, "data", "keys.json"), "utf8"), '{"old":true}');

    for (const name of readdirSync(folder)) {
      if (name !== "first") rmSync(join(folder, name), { recursive: true });
    }
    const again = await play("first", "--out", "again");
    t.equal(again.seed, seed);
    for (const fact of ["image of the nodes", "image of n2", "image of init"]) {
      t.match(provenance[fact], /sha256:[\da-f]{64}$/);
      t.equal(again.provenance[fact], provenance[fact]);
    }
    t.equal(await findImage(await requireEngine(), image.name, "linux/s390x"), null);
  },
);

import { chmodSync, cpSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { requireEngine } from "../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { followBugReport } from "../testing/follow-bug-report.ts";

t.setTimeout(1_200_000);

t.test("a shrunk simulated run fails again from its archive alone", async (t) => {
  const folder = t.testdir({ project: {} });
  const cli = (line: string) => startCli(line.split(" "), join(folder, "project")).ended;
  await cli("run quickstart --driver sim --bug M28 --seed 56 --out run");
  await cli("shrink run");

  const { report, stdout } = await followBugReport(t, folder);

  t.match(report, /^# Stale read in raft-kv.*down from 9/s);
  t.match(stdout, "Stale read");
});

t.test("Redis loses writes again from its archive alone", await requireDocker(), async (t) => {
  const folder = t.testdir();
  cpSync("workloads/systems/redis", join(folder, "project"), { recursive: true });
  const image = "{ packages: [redis-server, redis-sentinel] }";
  const words = ["run", "known/lost-writes.yaml", "--image", image, "--out", "run"];
  await startCli(words, join(folder, "project")).ended;

  // The headline names the first contradiction, which may be a stale read on the old primary.
  const names = ["redis-7.0.15, lost write", "redis-7.0.15, stale read"];
  const { report, stdout } = await followBugReport(t, folder, {}, names);

  t.match(report, /partition the network.*\(the leader\).*Debian packages \| redis-sentinel \d/s);
  t.match(report, /\d acknowledged writes lost.*\| `[\d.]+` \| n2 \|/s);
  t.match(report, /Start command on n2:.*announce-ip n2\nreplicaof n1 6379/s);
  t.notMatch(report, "missing from the archive");
  t.match(stdout, /Lost write|acknowledged writes? lost/);
});

t.test("an application fails again from its archive alone", await requireDocker(), async (t) => {
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name } = await ensureNodeImage(await requireEngine(), {}, progress);
  const app = {
    Dockerfile: `FROM ${name}\nCOPY . /app\nWORKDIR /app\n`,
    "main.cjs": `const password = "orderbook";
if (process.env.DB_PASSWORD !== password) throw new Error("wrong password");
require("./node_modules/.bin/forgetful").listen(8080);`,
    node_modules: {
      ".bin": { forgetful: t.fixture("symlink", "../forgetful/index.js") },
      forgetful: {
        "README.md": "const cookie = require('cookie');",
        "index.js": `module.exports = require("node:http").createServer((_, response) => response.end("lost"));`,
      },
    },
  };
  const folder = t.testdir({
    project: {
      app,
      "compose.yaml": `services:
  orderbook: { build: ./app, command: node main.cjs, environment: { DB_PASSWORD: orderbook } }`,
      "system.yaml": `system: shop
compose: compose.yaml
entry: orderbook:8080
rate: 5/s
timeouts: { drain: 2s }
operations:
  order:
    args: { ref: unique }
    http: POST /orders/\${value.ref}
    eventually: { http: "GET /orders/\${value.ref}", expect: "\${body === 'shipped'}" }`,
    },
  });
  const words = "run system.yaml --nemesis none --duration 2s --out run".split(" ");
  await startCli(words, join(folder, "project")).ended;

  const { masked } = await followBugReport(t, folder);

  t.same(masked, ["run/system/app/main.cjs", "run/system/compose.yaml"]);
});

t.test("a Maelstrom program of real processes fails again from its archive alone", async (t) => {
  const folder = t.testdir({
    project: {
      "reply.py": "def echo(body): return body['echo'][1:]\n",
      "echo.py": `#!/usr/bin/env python3
import json, sys
from reply import echo
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body: reply["echo"] = echo(body)
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
`,
    },
  });
  chmodSync(join(folder, "project/echo.py"), 0o755);
  const words = "maelstrom test -w echo --bin echo.py --node-count 1 --time-limit 2 --out run";
  await startCli(words.split(" "), join(folder, "project")).ended;

  const { report } = await followBugReport(t, folder);

  t.notMatch(report, "pip install");
});

import t, { type Test } from "tap";
import { requireDocker } from "../../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../../tools/testing/cli.ts";

/** Appends to a log, which it compacts at each start. With the bug, it removes the old log first. */
const store = (hasBug: boolean) => `
const fs = require("node:fs");
fs.mkdirSync("/data", { recursive: true });
process.chdir("/data");
fs.appendFileSync("log", "");
const lines = fs.readFileSync("log", "utf8").split("\\n").slice(0, -1);
fs.writeFileSync("log.tmp", lines.map((line) => line + "\\n").join(""));
if (${hasBug}) fs.unlinkSync("log");
fs.renameSync("log.tmp", "log");
require("node:http").createServer(({ method, url }, response) => {
  if (method === "POST") lines.push(url), fs.appendFileSync("log", url + "\\n");
  const own = lines.filter((line) => line.startsWith(url + "/"));
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify(own.map((line) => JSON.parse(decodeURIComponent(line.split("/")[2])))));
}).listen(8080);`;

const system = `
system: journal
image: { packages: [strace] }
nodes: 1
port: 8080
files: { /store.cjs: { from: ./store.cjs } }
command: node /store.cjs
data: /data
rate: 100/s
model: append-list
operations:
  append: { http: "POST /\${key}/\${JSON.stringify(value)}" }
  read: { http: "GET /\${key}", value: "\${body}" }`;

async function explore(t: Test, hasBug: boolean) {
  const folder = t.testdir({ "store.cjs": store(hasBug), "system.yaml": system });
  const args = ["explore", "system.yaml", "--only", "rename", "--json"];
  const { stdout, stderr } = await startCli(args, folder).ended;
  t.comment(stderr);
  return JSON.parse(stdout);
}

const docker = { ...(await requireDocker()), timeout: 900_000 };

t.test(
  "the crash before a rename loses the log, and the one after it does not",
  docker,
  async (t) => {
    t.match(await explore(t, true), {
      verdict: "invalid",
      crashPoints: [
        { name: "kill of n1 before rename log.tmp during a restart", status: "broken" },
        { status: "undecided" },
      ],
    });
  },
);

t.test("the corrected store is valid", docker, async (t) => {
  t.match(await explore(t, false), {
    verdict: /^valid$/,
    crashPoints: [{ status: "held" }, { status: "held" }],
  });
});

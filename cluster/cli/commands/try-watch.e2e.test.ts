import { once } from "node:events";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { startCli } from "../../tools/testing/cli.ts";
import { callCliIn } from "../testing/call-cli.ts";

const server = `
const [host, port] = process.argv[2].split(":");
let count = 0;
console.log("started");
require("node:http").createServer(({ url }, response) => {
  if (url === "/exit") process.exit(3);
  if (url === "/busy") response.writeHead(503).end((++count < 3 ? "loading " : "migrating ") + count);
  else response.end("pid " + process.pid);
}).listen(Number(port), host);`;

const systemWith = (path: string, more = "") => `system: notes
image: notes
nodes: 1
port: 8080
local: node server.cjs \${address}
operations:
  note: { args: { text: unique }, http: POST /${path}, body: "\${value}" }
${more}`;

t.test("try --watch follows the edits, and boots only when it must", async (t) => {
  const folder = t.testdir({ "server.cjs": server, "system.yaml": systemWith("busy") });
  const flags = ["--watch", "--driver", "process", "--out", "out"];
  const { child, ended } = startCli(["try", "system.yaml", ...flags], folder);
  t.teardown(() => void child.kill());
  let printed = "";
  for (const stream of [child.stdout, child.stderr])
    stream?.on("data", (chunk) => {
      printed += chunk;
      child.emit("printed");
    });
  async function until(pattern: RegExp): Promise<string[]> {
    while (!pattern.test(printed) && child.exitCode === null)
      await Promise.race([once(child, "printed"), ended]);
    t.match(printed, pattern);
    return pattern.exec(printed)?.slice(1) ?? [];
  }
  function save(text: string, pattern = /"(v\d+)"}\n +200 pid (\d+).*Next: /s): Promise<string[]> {
    printed = "";
    writeFileSync(join(folder, "new"), text);
    renameSync(join(folder, "new"), join(folder, "system.yaml"));
    return until(pattern);
  }

  await until(/503 migrating/);
  t.same(printed.match(/503 .*/g), ["503 loading 1", "503 migrating 3"], "each new error, once");
  const [firstValue, firstPid] = await save(systemWith("notes"));
  await save(systemWith("notes", "prot: 1"), /error: system\.yaml:8:1.*waiting for changes/s);
  const wrong = `  wrong: { http: POST /, eventually: { http: GET /, expect: "\${body === 1}" } }`;
  await save(systemWith("notes", wrong), /eventually GET \/: 200 pid .* does not hold yet/);
  const [secondValue, secondPid] = await save(systemWith("notes"));
  const [, thirdPid] = await save(systemWith("notes", "env: { A: b }"));
  await save(systemWith("exit", "env: { A: b }"), /n1 exited.*waiting for changes/s);
  const [, lastPid] = await save(systemWith("notes", "env: { A: b }"));
  child.kill("SIGINT");

  t.equal((await ended).code, 130);
  t.not(secondValue, firstValue);
  t.equal(secondPid, firstPid);
  t.not(thirdPid, firstPid);
  for (const pid of [firstPid, lastPid]) t.throws(() => process.kill(Number(pid), 0));
  t.match(readFileSync(join(folder, "out/boot-3/logs/n1.log"), "utf8"), "started");
});

t.test("try --watch does not wait for a mistyped file name", async (t) => {
  const ended = await callCliIn(t.testdir(), "try", "sytem.yaml", "--watch");

  t.match(ended, { code: 64, stderr: /cannot read sytem\.yaml/ });
});

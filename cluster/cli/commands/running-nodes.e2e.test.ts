import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { execa } from "execa";
import t from "tap";
import { readResult } from "../../../reports/store/run-folder.ts";
import { run } from "../library.ts";
import { callCliIn } from "../testing/call-cli.ts";

/** An existing store, with one register per path. */
const store = `
const values = new Map([["/whitewater", "of somebody else"]]);
require("node:http").createServer((request, response) => {
  let text = "";
  request.on("data", (chunk) => { text += chunk; });
  request.on("end", () => {
    if (request.url === "/all") return response.end(JSON.stringify([...values]));
    if (request.method === "PUT") values.set(request.url, text);
    response.end(JSON.stringify(values.get(request.url) ?? ""));
  });
}).listen(0, "127.0.0.1", function () { console.log(this.address().port); });`;

async function startStore(): Promise<{ child: ChildProcess; port: number }> {
  const env = { ...process.env, NODE_OPTIONS: "" };
  const child = spawn(process.execPath, ["-e", store], { env, stdio: ["ignore", "pipe", 2] });
  t.teardown(() => child.kill("SIGKILL"));
  const [line] = await once(child.stdout as Readable, "data");
  return { child, port: Number(line) };
}

const system = (port: number, more = ""): string => `system: staging
nodes: [http://127.0.0.1:${port}]
model: register
operations:
  read: { http: "GET /\${key}", value: "\${body === '' ? null : body}" }
  write: { http: "PUT /\${key}", body: "\${value}" }
${more}`;

/** Unlike the default workload, it does not wait before the final reads. */
const workload = (nemesis: string): string => `name: short
system: ./staging.yaml
clients: 2
rate: 100/s
operations: [{ f: read }, { f: write, value: unique }]
nemesis: ${nemesis}
after: { settle: 0s }
check: [{ checker: linearizable, model: register }]
`;

const options = { duration: "5s", seed: 1 };

t.test("an existing cluster is checked, and left untouched", async (t) => {
  const { child, port } = await startStore();
  const folder = t.testdir({ "staging.yaml": system(port, "rate: 100/s") });
  const out = join(folder, "run");

  const { verdict, sentence, repeat, faults } = await run(join(folder, "staging.yaml"), {
    ...options,
    out,
  });

  t.equal(verdict, "valid", sentence);
  t.same([...new Set(faults.map(({ fault }) => fault))], ["lose-messages"]);
  t.notMatch(repeat, "--driver");
  t.equal(child.exitCode, null);
  const { skippedFaults } = JSON.parse(readFileSync(join(out, "result.json"), "utf8"));
  t.same(skippedFaults, ["kill", "pause"]);
  const answer = await fetch(`http://127.0.0.1:${port}/all`);
  const [before, ...ours] = (await answer.json()) as [string, string][];
  t.same(before, ["/whitewater", "of somebody else"]);
  t.ok(ours.length > 0 && ours.every(([path]) => /^\/whitewater-[\da-f-]{36}-/.test(path)));
});

t.test("the user's commands inject faults, and the cluster is healed at the end", async (t) => {
  const { child, port } = await startStore();
  const log = join(t.testdir({}), "log");
  const signal = (name: string): string =>
    `"kill -${name} ${child.pid} && echo ${name} \${node} \${address} >>${log}"`;
  const commands = `commands: { pause: ${signal("STOP")}, resume: ${signal("CONT")} }`;
  const folder = t.testdir({
    "staging.yaml": system(port, commands),
    "pauses.yaml": workload("{ faults: [{ fault: pause, nodes: all, every: 2s, for: 1s }] }"),
  });

  let pauses = 0;
  const early = new AbortController();
  const { faults } = await run(join(folder, "pauses.yaml"), {
    ...options,
    out: join(folder, "run"),
    // The second pause ends the run, however slow the machine is.
    duration: "60s",
    signal: early.signal,
    onProgress: (line) => /^(\[.*\] )?pause n1$/.test(line) && ++pauses === 2 && early.abort(),
  });

  t.ok(early.signal.aborted, "the run was stopped during a pause");
  t.match(faults, [{ fault: "pause", effective: true }]);
  t.match(readFileSync(log, "utf8"), `STOP n1 127.0.0.1:${port}\nCONT n1`);
  const { stdout } = await execa("ps", ["-o", "state=", "-p", `${child.pid}`]);
  t.notMatch(stdout, "T", "it goes on");
});

t.test(
  "a failed admin command exits with 69 and its location, and does not blame the store",
  async (t) => {
    const { port } = await startStore();
    const folder = t.testdir({
      "staging.yaml": system(port, "commands: { promote: 'echo no standby; exit 1' }"),
      "promote.yaml": workload(
        "{ script: [{ after: 100ms, fault: admin, order: promote, nodes: n1 }] }",
      ),
    });
    const args = ["run", "promote.yaml", "--duration", "1s", "--json"];
    const { code, stdout, stderr } = await callCliIn(folder, ...args);
    t.equal(code, 69, stderr);
    t.match(stderr, /staging\.yaml:7:13: promote on n1 exited with code 1: no standby/);
    t.match(JSON.parse(stdout).verdict, /vacuous|unknown/);
  },
);

t.test("settings that do not apply to an existing cluster are rejected", async (t) => {
  const folder = t.testdir({
    "staging.yaml": system(1),
    "both.yaml": system(1).replace("1]", "1, https://127.0.0.1:2]"),
    "half.yaml": system(1, "commands: { kill: 'true' }"),
  });
  for (const [file, more, message] of [
    ["staging.yaml", { driver: "docker" }, /staging .*--driver/],
    ["staging.yaml", { nodes: 3 }, /\b1\b/],
    ["both.yaml", {}, /both\.yaml:2:\d+: nodes: all addresses must use the same scheme/],
    ["half.yaml", {}, /half\.yaml:\d+:\d+: commands: expected both kill and start/],
  ] as const) {
    await t.rejects(run(join(folder, file), { ...more, out: join(folder, "run") }), { message });
    t.notOk(existsSync(join(folder, "run")), file);
  }
});

t.test("an HTTP probe gates the start of a run on an existing cluster", async (t) => {
  const { port } = await startStore();
  // Nothing listens on the port for clients, so this response comes from the probe's own port.
  const probe = `ready: { http: GET /whitewater, port: ${port}, ok: "\${body === 'up'}" }`;
  const folder = t.testdir({ "staging.yaml": system(1, `${probe}\ntimeouts: { start: 1ms }`) });
  await t.rejects(run(join(folder, "staging.yaml"), { ...options, out: join(folder, "run") }), {
    code: "E_NODE_UNHEALTHY",
    message: /n1: ready.ok was not true; the response was 200 "of somebody else"\n.*timeouts.start/,
  });
});

t.test("a campaign targets an existing cluster, one run at a time", async (t) => {
  const { port } = await startStore();
  const folder = t.testdir({
    "staging.yaml": system(port),
    "calm.yaml": workload("none"),
    "night.yaml": "{ name: night, workloads: [calm.yaml], seeds: 1..2, duration: 500ms }",
  });
  const campaign = (...args: string[]) => callCliIn(folder, "campaign", "night.yaml", ...args);

  const { stdout } = await campaign("--out", "out", "--json");

  const { runs } = JSON.parse(stdout);
  t.match(
    runs,
    [1, 2].map((seed) => ({ seed, driver: "running", environment: undefined })),
  );
  t.match(await readResult(join(folder, "out", runs[0].runDir)), { driver: "running" });
  t.match(await campaign("--jobs", "2"), { code: 64, stderr: /existing cluster/ });
});

// Runs in its own process, because it adds secrets to those that the process knows.
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, inflateRawSync } from "node:zlib";
import t from "tap";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import { openFailure } from "../campaign/diagnose/failure.ts";
import { rebuildReports } from "../campaign/rebuild-reports.ts";
import { isHistoryMasked } from "../interfaces/secrets/history-secrets.ts";
import { maskResult } from "../interfaces/secrets/mask-data.ts";
import { addSecret } from "../interfaces/secrets/secrets.ts";
import { runCli } from "../tools/testing/cli.ts";

/** No escaping changes the marker, and messages abridge a value of this length. */
const marker = "Zq7LEAK";
const secret = `${marker}"<&é\\ ${"0123456789".repeat(9)}${marker}`;
const signs = [marker, Buffer.from(secret).toString("base64").slice(0, 12)];

const folder = t.testdir({
  "store.mjs": `import { createServer } from "node:http";
const login = process.env.ECHO_LOGIN;
const body = JSON.stringify([login, encodeURIComponent(login), Buffer.from(login).toString("base64")]);
console.log(body);
const cells = new Map();
// The preflight check must pass.
createServer(({ url }, response) => {
  const [, key, value] = url.split("/");
  if (value) cells.set(key, value);
  response.end(/^k[0-9]/.test(key) ? body : cells.get(key));
}).listen(process.argv[2].split(":")[1], "127.0.0.1");`,
  "quote.mjs": `let input = "";
for await (const chunk of process.stdin) input += chunk;
const { index, value } = input.trim().split("\\n").map((line) => JSON.parse(line)).find((op) => op.f === "read" && op.type === "ok");
console.error(value, JSON.stringify(value).replaceAll("é", "\\\\u00e9"));
console.log(JSON.stringify({ verdict: "invalid", reason: "echoed " + value[0] + JSON.stringify(value), operations: [index] }));`,
  "echo.yaml": `system: echo
image: unused
local: node store.mjs \${address}
env: { ECHO_LOGIN: "\${secret.ECHO_LOGIN}" }
nodes: 1
port: 80
model: register
operations:
  read: { http: "GET /\${key}", ok: "\${true}", value: "\${body || null}" }
  write: { http: "PUT /\${key}/\${value}", ok: "\${true}" }`,
  "load.yaml": `name: load
system: ./echo.yaml
duration: 1s
rate: 30/s
after: { settle: 0s }
operations: [{ f: read }, { f: write }]
check: [{ checker: linearizable, model: register }, { program: node quote.mjs }]`,
  "campaign.yaml": "name: nightly\nworkloads: [./load.yaml]\nseeds: [1]\nshrink: false",
});
const out = join(folder, "out");
const files = () =>
  readdirSync(out, { recursive: true, encoding: "utf8" })
    .map((name) => join(out, name))
    .filter((path) => statSync(path).isFile());

/** Also searches archives, and the compressed data of pages. */
function leaks(path: string): boolean {
  const text = String(path.endsWith(".gz") ? gunzipSync(readFileSync(path)) : readFileSync(path));
  const packed = [...text.matchAll(/(?:>|"packed":")([A-Za-z\d+/]{40,}=*)["<]/g)].map(
    ([, data = ""]) => String(inflateRawSync(Buffer.from(data, "base64"))),
  );
  if (path.endsWith(".html")) assert(packed.length > 0, "the page's data is searched");
  return [text, ...packed].some((one) => signs.some((sign) => one.includes(sign)));
}

/** Each command gets a new process, so that it starts without knowing a secret. */
async function command(code: number, ...args: string[]): Promise<string> {
  const end = await runCli(...args);
  const printed = end.stdout + end.stderr;
  assert.equal(end.code, code, printed);
  for (const sign of signs) assert(!printed.includes(sign), printed);
  return printed;
}

t.test("only the history has a secret that the store echoes", async (t) => {
  process.env["ECHO_LOGIN"] = secret;
  const run = join(out, "run");
  const local = ["--driver", "process", "--json", "--out"];
  await command(1, "run", join(folder, "load.yaml"), "--seed", "1", ...local, run);
  t.match(readFileSync(join(run, "result.json"), "utf8"), "echoed ***");
  const json = (name: string) => JSON.parse(readFileSync(join(run, name), "utf8"));
  t.match(json("result.json").repeat, /^ECHO_LOGIN="\$\{ECHO_LOGIN\?export [a-z ]+\}" /);
  t.match(
    json("result.json")
      .checks[0].responses.map(({ text }: { text: string }) => text)
      .join(),
    /200 .*\*\*\*/s,
  );
  const [{ address, command: start }] = json("nodes.json");
  t.equal(start, `export ECHO_LOGIN='***'\nnode store.mjs ${address}`);
  await command(1, "campaign", join(folder, "campaign.yaml"), ...local, join(out, "campaign"));
  await command(0, "bundle", run, "--out", join(out, "known"));

  delete process.env["ECHO_LOGIN"];
  await command(1, "check", run, "--json", "--report", join(out, "check.html"));
  await command(1, "check", run, "--follow", "--json");
  await command(0, "report", run);
  const masked = join(run, "history.masked.jsonl");
  await command(0, "export", run, "--out", join(out, "run.edn"));
  await command(0, "export", join(run, "history.jsonl"), "--out", join(out, "history.edn"));
  await command(0, "export", masked, "--out", join(out, "masked.edn"));
  t.same(files().filter(leaks).length, 2);

  for (const name of ["ci", "nightly"]) {
    const [cwd, workflow] = [join(folder, name), `cluster/cli/templates/${name}.yml`];
    const uploaded = join(cwd, "whitewater-runs/ci");
    cpSync(run, uploaded, { recursive: true });
    const killed = join(cwd, "whitewater-runs/killed");
    cpSync(join(run, "history.jsonl"), join(killed, "history.jsonl"));
    for (const [step] of readFileSync(workflow, "utf8").matchAll(/find whitewater-runs -name .*/g))
      execSync(step, { cwd, env: { PATH: "/usr/bin:/bin" } });
    t.same(readdirSync(killed), ["history.jsonl"]);
    // The upload leaves this name out.
    rmSync(join(uploaded, "history.jsonl"));
    await command(1, "check", uploaded, "--trust");
    await command(0, "bundle", uploaded, "--allow-unknown-secrets");
    t.strictSame(
      [run, uploaded].map((one) => isHistoryMasked(one, masked)),
      [false, true],
    );
    t.equal((await openFailure(uploaded)).kind, (await openFailure(run)).kind);
  }

  // A full disk leaves a run with an empty masked history.
  truncateSync(masked);
  t.match(await command(64, "report", run), "do not publish it");
  t.match(await command(64, "export", run, "--out", "-"), "do not publish it");
  await command(0, "bundle", run, "--allow-unknown-secrets", "--out", join(out, "unfinished"));
  await rebuildReports(out, { runDir: "run" } as CampaignRun, async () => null, assert.fail);
  t.match(await command(64, "bundle", run), /ECHO_LOGIN: set.*--allow-unknown-secrets/s);
  await command(0, "bundle", run, "--allow-unknown-secrets");

  // Without the run's note, the variable is the only source.
  rmSync(join(run, "secret-places.json"));
  process.env["ECHO_LOGIN"] = secret;
  await command(1, "check", join(run, "history.jsonl"), "--report", join(out, "older.html"));

  const histories = files().filter((path) => path.endsWith("history.jsonl"));
  t.equal(histories.length, 2);
  t.same(files().filter(leaks), histories);
});

t.test("a password that is an ordinary word leaves the structure of a result intact", async (t) => {
  for (const word of ["register", "expected"]) addSecret(word);
  t.same(maskResult({ model: "register", expected: "a register" }), {
    model: "register",
    expected: "a ***",
  });
});

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import t from "tap";
import { run } from "./library.ts";

t.test("a user's test fails with the report's summary", async (t) => {
  const output: string[] = [];
  const out = join(t.testdir(), "run");
  const outcome = await run("kvsrv-unreliable", {
    driver: "sim",
    bug: "K1",
    duration: "3s",
    seed: 56,
    out,
    onProgress: (line) => output.push(line),
  });
  t.match(outcome, { verdict: "invalid", seed: 56, faults: [{ fault: String }] });
  const { sentence } = JSON.parse(readFileSync(join(out, "result.json"), "utf8"));
  t.equal(outcome.sentence, sentence);
  t.match(readFileSync(outcome.report ?? "", "utf8"), "<h1>");
  t.not(output.length, 0);
});

t.test("a run that cannot start rejects with advice, and leaves nothing behind", async (t) => {
  await t.rejects(run("quickstar"), { name: "InputError", message: /quickstart/ });
  await t.rejects(run("quickstart", { driver: "sim", seed: 0.5 }), {
    name: "InputError",
    message: /--seed/,
  });
  await t.rejects(run(undefined as unknown as string), /run takes the path or name of a workload/);
});

t.test("a signal ends a run early and gracefully", async (t) => {
  const early = new AbortController();
  const outcome = await run("kvsrv-unreliable", {
    driver: "process",
    duration: "60s",
    out: join(t.testdir(), "run"),
    signal: early.signal,
    onProgress: (line) => line.includes("s] ") && early.abort(),
  });
  t.match(outcome.verdict, /^(valid|vacuous|unknown)$/);
});

t.test("an inline workload returns each check, and repeats from its folder", async (t) => {
  const folder = t.testdir();
  const workload = {
    system: "raft-kv",
    duration: "1s",
    rate: "20/s",
    operations: [{ f: "get" }, { f: "put", value: "unique", version: "last-seen" }],
    check: [
      { checker: "linearizable", model: "versioned-kv" },
      { checker: "stats", okAtLeast: 999 },
    ],
  };
  const first = await run(workload, { driver: "sim", seed: 1, out: join(folder, "first") });
  t.match(first.checks, [
    { checker: "linearizable", verdict: /^valid$/, summary: String },
    { checker: "stats", verdict: "vacuous" },
  ]);
  t.equal(first.repeat, `npx whitewater run ${first.runDir}`);
  t.same((await run(first.runDir, { out: join(folder, "again") })).checks, first.checks);
  await t.rejects(run({ ...workload, clients: "many" }), { message: /^inline workload: clients/ });
  await t.rejects(run({ compose: "compose.yaml" }), /expected a workload, got a system/);
});

t.test("concurrent runs each get their own variables", async (t) => {
  const seen = new Set<string>();
  const server = createServer(({ url, headers }, response) => {
    seen.add(`${url} ${headers["x-tenant"]}`);
    response.end();
  }).listen(0, "127.0.0.1");
  t.teardown(() => server.close());
  await once(server, "listening");
  const systemOf = (name: string): string => `system: ${name}
nodes: ["127.0.0.1:${(server.address() as AddressInfo).port}"]
operations:
  ping: { readOnly: true, http: GET /${name}, headers: { x-tenant: "\${secret.TENANT}" } }`;
  const folder = t.testdir({
    "a.yaml": systemOf("a"),
    "b.yaml": systemOf("b"),
    "check.sh": `cat >/dev/null; printf '{"verdict":"valid","reason":"mode %s, %s"}' $MODE $TENANT`,
  });
  const check = [{ program: `sh ${join(folder, "check.sh")}` }];
  const load = { duration: "300ms", rate: "50/s", operations: [{ f: "ping" }], check };
  const runs = ["a", "b"].map(async (name) => {
    const workload = { ...load, system: join(folder, `${name}.yaml`), after: { settle: "0s" } };
    const env = { TENANT: `tenant-of-${name}`, MODE: name };
    const { checks } = await run(workload, { env, out: join(folder, name) });
    t.match(checks[0]?.summary, `mode ${name}, ***`);
  });
  t.equal(process.env["TENANT"], undefined);
  await Promise.all(runs);
  t.same([...seen].sort(), ["/a tenant-of-a", "/b tenant-of-b"]);
});

t.test("the variables reach a Compose file", async (t) => {
  const folder = t.testdir({
    "system.yaml": "system: a\ncompose: c.yaml\nentry: api:80\noperations: [read]",
    "c.yaml": "services: { api: { image: api, init: $WANTS_INIT } }",
  });
  const start = (value: unknown) =>
    run(join(folder, "system.yaml"), { env: { WANTS_INIT: value as string } });
  await Promise.all([
    t.rejects(start("one"), /expected true or false, got "one"/),
    t.rejects(start(undefined), /WANTS_INIT has no value/),
    t.rejects(start(1), /env.WANTS_INIT: expected a string, got number/),
  ]);
});

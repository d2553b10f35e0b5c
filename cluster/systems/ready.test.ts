import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { readSystem } from "./read-system.ts";
import type { SystemFile } from "./system-file.ts";
import { etagOperations, listen } from "./testing/etag-store.ts";

const base = `system: s\nimage: s\nport: 1\nmodel: versioned-kv\n${etagOperations}\n`;

function read(t: Test, text: string, inherited = ""): SystemFile {
  const files = { "base.yaml": base + inherited, "system.yaml": `extends: base.yaml\n${text}\n` };
  return readSystem(join(t.testdir(files), "system.yaml"), new Map(Object.entries(models)));
}

t.test("a probe that cannot work is rejected with its place and a remedy", async (t) => {
  const running = "\nnodes: [127.0.0.1:1]";
  const mistakes = [
    [
      "ready: {}",
      /:2:1: ready: expected exactly one of command, http, sql, redis and log, got none/,
    ],
    ["ready: { log: up, command: 'true' }", /got command and log/],
    ["ready: up", /:2:8: .*a mapping with command, http, sql, redis or log/],
    ["ready: { comand: 'true' }", /comand.*command/],
    ["ready: { http: /health }", /a method and a path/],
    ["ready: { log: '(' }", /:2:15: .*a regular expression/],
    ["ready: { log: '' }", /ready.log: must not be empty/],
    ["ready: { log: up, port: 80 }", /ready.port: applies only to ready.http/],
    ["ready: { log: up, timeout: 1s }", /ready.timeout: applies only to/],
    ["ready: { command: 'true', timeout: 0s }", /1ms to 24h/],
    ["ready: { command: '${nobody}' }", /ready.command: .*nobody/],
    ["ready: { command: 'true' }\nlocal: ./s", /ready.command: needs containers; use ready.http/],
    ["ready: { http: GET /, port: 80 }\nlocal: ./s", /ready.port: needs containers/],
    [`ready: { log: up }${running}`, /ready.log: .* existing cluster .* ready: false/],
    [`ready: { command: 'true' }${running}`, /ready.command: .* existing cluster/],
  ] as const;
  for (const [text, message] of mistakes) t.throws(() => read(t, text), { message }, text);
});

t.test("a probe replaces the inherited one, and false drops it", async (t) => {
  const inherited = "ready: { log: up }\n";
  t.match(read(t, "", inherited).ready, { kind: "log", pattern: /up/ });
  t.match(read(t, "ready: { http: GET / }", inherited).ready, { kind: "http" });
  t.equal(read(t, "ready: false", inherited).ready, null);
});

t.test("an HTTP probe passes on a 2xx status, or when its ok is true", async (t) => {
  const port = await listen(t, ({ url }, response) => {
    if (url === "/n1") response.end('{"state":"up"}');
    else if (url !== "/hang") response.writeHead(503).end("warming up");
  });
  const check = async (probe: string) => {
    const { ready } = read(t, `ready: { ${probe} }`);
    if (ready?.kind !== "http") throw new Error("expected an HTTP probe");
    return ready.check("n1", { n1: { host: "127.0.0.1", port } }, new AbortController().signal);
  };
  t.same(await check('http: "GET /${node}"'), { isReady: true });
  t.same(await check("http: GET /"), { isReady: false, reason: "the response was 503 warming up" });
  t.same(await check('http: GET /, ok: "${status === 503}"'), { isReady: true });
  t.match(await check(`http: GET /n1, ok: "\${body.state === 'down'}"`), {
    reason: /ok was not true/,
  });
  t.match(await check('http: GET /n1, ok: "${body.a.b}"'), { reason: /ok threw an error/ });
  t.match(await check("http: GET /hang, timeout: 20ms"), { reason: /ready.timeout \(now 20ms\)/ });
});

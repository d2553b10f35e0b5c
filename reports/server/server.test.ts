import { once } from "node:events";
import { appendFileSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import t from "tap";
import { isAllowedHost } from "./host.ts";
import { serveStore } from "./server.ts";

// Uses raw sockets, because an HTTP client would normalize hostile paths.

const result = {
  whitewater: 1,
  verdict: "valid",
  sentence: "fine",
  workload: "kv",
  subject: "kvsrv",
  bug: null,
  driver: "sim",
  seed: 3,
  environment: [],
  checks: [],
  faults: [],

  startedAt: "2026-11-22T01:00:00.000Z",
  durationMs: 5,
  repeat: "npx whitewater run kv",
  operations: { ok: 1, fail: 0, info: 0 },
  nodes: ["n1"],
  options: {},
  provenance: {},
  skippedFaults: [],
  vacuous: [],
  interrupted: false,
  droppedArrivals: 0,
  run: "r",
};
const folder = t.testdir({
  "secret.json": '"outside"',
  store: {
    "run-1": {
      "result.json": JSON.stringify(result),
      "report.html": "<!doctype html><script>window.harmed=1</script>",
      "history.jsonl": '{"whitewater":1}\n',
      ".hidden.json": '"hidden"',
      "tool.sh": "echo",
      "odd name #1.log": "odd",
      logs: { "n1.log": "<script>window.harmed=1</script>" },
      ".git": { "config.json": '"hidden"' },
    },
    plain: { "result.json": JSON.stringify(result), "history.jsonl": '{"whitewater":1}\n' },
    night: {
      "campaign.json": JSON.stringify({
        whitewater: 1,
        name: "nightly",
        startedAt: "2026-11-22T01:00:00.000Z",
        durationMs: 5,
        runs: [],
      }),
    },
  },
});
const store = join(folder, "store");
symlinkSync(join(folder, "secret.json"), join(store, "run-1", "link.json"));
symlinkSync(folder, join(store, "up"));
symlinkSync(join(store, "run-1", ".hidden.json"), join(store, "shown.json"));
const errors: unknown[] = [];
const server = await serveStore({
  store,
  host: "127.0.0.1",
  port: 0,
  onError: (error) => errors.push(error),
});
const port = Number(new URL(server.url).port);
t.teardown(() => server.close());

/** Sends one request verbatim and returns the whole response. */
async function raw(
  target: string,
  options: { method?: string; host?: string } = {},
): Promise<{ status: number; head: string; body: string }> {
  const socket = connect(port, "127.0.0.1");
  const { method = "GET", host = `127.0.0.1:${port}` } = options;
  socket.write(`${method} ${target} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
  let text = "";
  socket.setEncoding("utf8").on("data", (chunk) => {
    text += chunk;
  });
  await once(socket, "close");
  const end = text.indexOf("\r\n\r\n");
  const status = Number(/^HTTP\/1.1 (\d+)/.exec(text)?.[1]);
  return { status, head: text.slice(0, end), body: text.slice(end + 4) };
}

t.test("a run's files are served with restrictive headers", async (t) => {
  const log = await raw("/store/run-1/logs/n1.log");
  t.equal(log.status, 200);
  t.match(log.head, "Content-Type: text/plain");
  t.match(log.head, "X-Content-Type-Options: nosniff");
  t.match(log.head, "Referrer-Policy: no-referrer");
  t.match(log.head, "Cache-Control: no-store");
  const report = await raw("/store/run-1/report.html");
  t.match(report.body, "window.harmed");
  t.match(report.head, /Content-Security-Policy: default-src 'none';.*; sandbox allow-scripts/);
  t.notMatch(report.head, "allow-same-origin", "no page of the store reads another one");
  t.equal((await raw("/store/run-1/odd%20name%20%231.log")).body, "odd");
});

t.test("files outside the store, hidden files and other file types are not served", async (t) => {
  const targets = [
    "/store/../secret.json",
    "/store/run-1/../../secret.json",
    "/store/%2e%2e/secret.json",
    "/store/%2E%2E%2Fsecret.json",
    "/store/..%2fsecret.json",
    "/store/%252e%252e/secret.json",
    "/store/..%5csecret.json",
    "/store/run-1\\..\\..\\secret.json",
    `/store/${encodeURIComponent(join(folder, "secret.json"))}`,
    "/store//etc/hosts.json",
    "/store/run-1/result.json%00.html",
    "/store/run-1/%00",
    "/store/%ff.json",
    "/store/run-1/link.json",
    "/store/up/secret.json",
    "/store/up/store/run-1/result.json/../../../secret.json",
    "/store/run-1/.hidden.json",
    "/store/run-1/.git/config.json",
    "/store/shown.json",
    "/store/run-1/tool.sh",
    "/store/run-1",
    "/store/run-1/",
    "/store/",
    "/etc/passwd",
    "//etc/passwd",
    "http://127.0.0.1/store/../secret.json",
    "/news.json?path=../",
    "/news.json?path=up",
    "/compare?a=../&b=run-1",
  ];
  for (const target of targets) {
    const { status, body } = await raw(target);
    t.ok([400, 403, 404].includes(status), `${target}: ${status}`);
    t.notMatch(body, /outside|hidden"|root:/, target);
  }
});

t.test("the store is read, never changed", async (t) => {
  for (const method of ["POST", "PUT", "DELETE", "OPTIONS", "PATCH"]) {
    const { status, head } = await raw("/store/run-1/result.json", { method });
    t.equal(status, 405, method);
    t.match(head, "Allow: GET, HEAD");
  }
  const { status, head, body } = await raw("/store/run-1/logs/n1.log", { method: "HEAD" });
  t.same([status, body], [200, ""]);
  t.match(head, "Content-Length: 32");
});

t.test("a request with a rebound host name is rejected", async (t) => {
  for (const host of ["evil.example", `evil.example:${port}`, "127.0.0.1.evil.example", ""]) {
    t.notOk((await raw("/", { host })).status === 200, host);
  }
  for (const host of ["localhost", `LOCALHOST:${port}`, "127.0.0.1", `[::1]:${port}`]) {
    t.equal((await raw("/listing.json", { host })).status, 200, host);
  }
  t.ok(isAllowedHost("192.0.2.7:80", "0.0.0.0"), "an address cannot be rebound");
  t.notOk(isAllowedHost("evil.example", "0.0.0.0"));
  t.notOk(isAllowedHost("192.0.2.7", "127.0.0.1"));
  t.notOk(isAllowedHost(undefined, "127.0.0.1"));
});

t.test("the pages of the server run their own script only", async (t) => {
  for (const target of ["/", "/store/night/index.html", "/compare?a=plain&b=plain"]) {
    const { status, head } = await raw(target);
    t.equal(status, 200, target);
    t.match(head, /script-src 'sha256-[^']+'; connect-src 'self'/);
    t.notMatch(head, "script-src 'unsafe-inline'");
  }
  const listing = JSON.parse((await raw("/listing.json")).body);
  t.match(listing, { campaigns: [{ name: "nightly" }] });
});

t.test("a comparison knows that a run was interrupted", async (t) => {
  mkdirSync(join(store, "cut"));
  writeFileSync(join(store, "cut/result.json"), JSON.stringify({ ...result, interrupted: true }));
  const page = await (await fetch(`${server.url}compare?a=plain&b=cut`)).text();
  const [, packed = ""] = /"packed":"(.*?)"/.exec(page) ?? [];
  const { left, right } = JSON.parse(String(inflateRawSync(Buffer.from(packed, "base64"))));
  t.same([left.run.interrupted, right.run.interrupted], [undefined, true]);
});

t.test("a live page receives the runs that it does not have yet", async (t) => {
  const live = join(store, "live");
  mkdirSync(live);
  const line = (seed: number) =>
    `${JSON.stringify({
      workload: "<b>",
      schedule: "own",
      seed,
      verdict: "valid",
      sentence: "",
      runDir: null,
      durationMs: 1,
      operations: { ok: 1, fail: 0, info: 0 },
    })}\n`;
  const now = (pid: number) => ({
    whitewater: 1,
    kind: "campaign",
    name: "l",
    pid,
    host: hostname(),
    startedAt: "2026",
    updatedAt: new Date().toISOString(),
    done: 1,
    total: 3,
    runs: [],
  });
  const news = async (from: number) =>
    JSON.parse((await raw(`/news.json?path=live&from=${from}`)).body);
  t.same(await news(0), { runs: [], now: null });

  writeFileSync(join(live, "progress.jsonl"), line(1) + line(2) + line(3).slice(0, 9));
  writeFileSync(join(live, "now.json"), JSON.stringify(now(process.pid)));
  t.match(await news(0), { runs: [{ seed: 1 }, { seed: 2 }], now: { total: 3 } });
  t.match(await news(1), { runs: [{ seed: 2 }] });
  t.same((await news(2)).runs, [], "a line is told when it is whole");
  appendFileSync(join(live, "progress.jsonl"), line(3).slice(9));
  writeFileSync(join(live, "now.json"), JSON.stringify(now(2 ** 22 + 1)));
  t.match(await news(2), { runs: [{ seed: 3 }], now: null }, "whoever worked there is gone");
});

t.test("the listing has a run as soon as it has ended", async (t) => {
  mkdirSync(join(store, "run-2"));
  writeFileSync(join(store, "run-2", "result.json"), JSON.stringify({ ...result, seed: 99 }));
  t.match((await raw("/listing.json")).body, /"path":"run-2"/);
  t.same(errors, []);
});

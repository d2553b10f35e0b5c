import { join } from "node:path";
import { models } from "porcupine-ts";
import t from "tap";
import { readSystem } from "../read-system.ts";
import { checkSystem } from "../system-from-file.ts";
import { listen } from "../testing/etag-store.ts";

const head = "system: s\nimage: s\nport: 1\nnodes: 1\ntimeouts: { start: 10s, operation: 60s }\n";
const note = (more = "") => `operations:\n  note: { weight: 1, http: POST /notes${more} }\n`;
const register = `model: register\noperations:\n  read: { http: "GET /\${key}", value: "\${body}" }\n  write: { http: "PUT /\${key}", body: "\${value}" }\n`;
const other = (status: number) => `  s${status}: { http: POST /${status} }\n`;
const ready = "ready: { log: up }\n";
const auth = 'auth: { http: POST /login, token: "${body}" }\n';
const users = "users: { login: { http: POST /login } }\n";
const [stops, waits] = [/s\.yaml:[78]:3: .*\n {2}Check the request/s, /raise timeouts\.start/];
const stopsAtLogin = /login failed: 404 .*Check the request/s;

const cases: [string, string, number, RegExp][] = [
  ["a malformed request", note(), 400, stops],
  ["a malformed request of a model", register, 400, stops],
  ["a wrong path", note() + ready, 404, stops],
  ["a wrong `ok`", note(', ok: "${status === 200}"') + ready, 201, stops],
  ["a rejection next to served writes", note() + other(500) + other(200), 404, stops],
  ["a system that serves nothing", note() + other(500) + ready, 404, waits],
  ["a store that may be starting", register, 404, waits],
  ["an unavailable system", note() + ready, 503, waits],
  ["a response in `tryNextNode`", `${note()}tryNextNode: ["^400"]\n`, 400, waits],
  ["an error that another node may not have", note(), 503, /add it to `tryNextNode`/],
  ["a login without a route", note() + ready + auth, 404, stopsAtLogin],
  ["a user's login without a route", note() + ready + users, 404, stopsAtLogin],
  ["a login that comes too early", note() + ready + auth, 425, waits],
  ["a login in `tryNextNode`", `${note() + ready + auth}tryNextNode: ["^404"]\n`, 404, waits],
];

for (const [name, keys, status, message] of cases) {
  t.test(
    `try ${[stops, stopsAtLogin].includes(message) ? "stops at" : "waits for"} ${name}`,
    async (t) => {
      let nowMs = 0;
      t.capture(performance, "now", () => nowMs);
      const port = await listen(t, ({ url = "" }, response) => {
        const own = Number(url.slice(1));
        if (!own) nowMs += 6000;
        response.writeHead(own || status).end("no");
      });
      const file = join(t.testdir({ "s.yaml": head + keys }), "s.yaml");

      const checking = checkSystem({
        system: readSystem(file, new Map(Object.entries(models))),
        env: { addresses: { n1: { host: "127.0.0.1", port } } } as never,
        nodes: ["n1"],
        signal: new AbortController().signal,
        sendsCustomWrites: true,
      });

      await t.rejects(checking, { message });
    },
  );
}

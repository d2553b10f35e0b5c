import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createServer } from "node:tls";
import t from "tap";
import { startRedis, withoutRedis } from "../../tools/testing/redis-server.ts";
import { RunClients } from "../clients/run-clients.ts";
import { envAt, requestClient, systemWith } from "../testing/request-client.ts";
import { scriptedRedis } from "../testing/scripted-servers.ts";
import { writeCertificates } from "../testing/write-certificates.ts";

const keys = `model: list-append
fail: ["^NOLEADER"]
leader: { redis: ROLE, isLeader: "\${body[0] === 'master'}" }
operations:
  txn:
    steps:
      r: { redis: "LRANGE \${key} 0 -1", value: "\${body}", impossible: "\${!Array.isArray(body)}" }
      append: { redis: "RPUSH \${key} \${value}" }
  any: { redis: "EVAL \${value}", value: "\${body}", readOnly: false }
  double:
    readOnly: false
    transaction: true
    requests:
      - redis: WATCH \${key}
      - { name: old, redis: "GET \${key}", rejected: "\${body === null ? 'absent' : null}" }
      - redis: SET \${key} \${2 * old}
`;
const [read, append] = [
  ["r", "a", null],
  ["append", "a", "two words"],
];
const queueing = (command: string) => (command === "MULTI" ? "+OK" : "+QUEUED");

t.test(
  "transactions, scripts and the leader on a real Redis",
  { skip: withoutRedis },
  async (t) => {
    const ports = [await startRedis(t)];
    const ask = requestClient(t, keys, ports);
    const run = (script: string) => ask("any", [script, 1, "k"]);

    t.same((await ask("txn", [append, read])).value, [append, ["r", "a", ["two words"]]]);
    t.match(await ask("double"), { type: "fail", error: "absent" });
    await run("redis.call('SET', KEYS[1], 21)");
    t.match(await ask("double"), { type: "ok" });
    t.match(await run("return redis.call('GET', KEYS[1])"), { value: "42" });
    const wrongType = ["append", "k", "v"];
    t.match(await ask("txn", [wrongType]), { type: "fail", error: /^WRONGTYPE/ });
    t.match(await ask("txn", [append, wrongType]), { type: "info", error: /^WRONGTYPE/ });
    t.match(await run("return redis.pcall('RPUSH', KEYS[1], 1)"), { type: "info" });
    t.match(await run("return 2^60"), { type: "info", error: /integer above/ });

    const clients = new RunClients(systemWith(t, keys), envAt(ports));
    t.teardown(() => clients.end());
    t.match(await clients.status("n1", 5000), { status: { role: "leader" } });
  },
);

t.test("the reply to EXEC decides the outcome", async (t) => {
  const cases = [
    ["*2\r\n:1\r\n*0", { type: "ok" }],
    ["*-1", { type: "fail" }],
    ["-EXECABORT no", { type: "fail" }],
    ["-NOLEADER no", { type: "fail" }],
    ["-TIMEOUT no", { type: "info", malformed: undefined }],
    ["*2\r\n:1\r\n-NOLEADER no", { type: "info", malformed: undefined }],
    ["*1\r\n:1", { type: "info", malformed: true }],
    ["*2\r\n:1\r\n:1", { type: "info", malformed: true }],
    [null, { type: "info", error: /closed|ECONNRESET/i }],
  ] as const;
  for (const [reply, expected] of cases) {
    const { port, seen } = await scriptedRedis(t, (command, socket) => {
      if (command !== "EXEC") return queueing(command);
      if (reply === null) socket.destroy();
      return reply;
    });
    t.match(await requestClient(t, keys, [port])("txn", [append, read]), expected, `${reply}`);
    t.same(seen, ["1 MULTI", "1 RPUSH a two words", "1 LRANGE a 0 -1", "1 EXEC"]);
  }
});

t.test("a redirect repeats the whole transaction, also at a spare", async (t) => {
  const moved = await scriptedRedis(t, (one) => (one === "MULTI" ? "+OK" : "-MOVED 0 n2:1"));
  const leader = await scriptedRedis(t, (one) =>
    one === "EXEC" ? "*2\r\n:1\r\n*0" : queueing(one),
  );
  const ask = requestClient(t, keys, [moved.port, leader.port], { nodes: ["n1"] });

  t.match(await ask("txn", [append, read]), { type: "ok", node: "n2" });
  t.equal(leader.seen.length, 4);
  await ask("txn", [append, read]);
  t.match(moved.seen[2], "2 MULTI", "the connection with the open MULTI was dropped");

  const lost = await scriptedRedis(t, () => "-MOVED 0 elsewhere:1");
  t.match(await requestClient(t, keys, [lost.port])("txn", [append]), { type: "fail" });
});

t.test("a late reply is never taken for the next one", async (t) => {
  const { port, seen } = await scriptedRedis(t, (command) =>
    command.includes("late") ? null : ":7",
  );
  const ask = requestClient(t, `connection: { user: me, password: swordfish }\n${keys}`, [port]);

  t.match(await ask("any", "early"), { type: "ok" });
  t.match(await ask("any", "late", { patientMs: 200 }), { type: "info", error: "timeout" });
  t.match(await ask("any", "next"), { type: "ok", value: 7 });
  const login = "AUTH me swordfish";
  t.same(seen, [`1 ${login}`, "1 EVAL early", "1 EVAL late", `2 ${login}`, "2 EVAL next"]);
  t.match(await requestClient(t, keys, [1])("any", "x"), { type: "fail", error: "ECONNREFUSED" });
});

t.test("with tls, the certificate must have the node's name", async (t) => {
  const folder = t.testdir();
  writeCertificates(folder, "old.pem");
  const [key, cert] = ["key.pem", "good.pem"].map((name) => readFileSync(join(folder, name)));
  const server = createServer({ key, cert }, (socket) => {
    socket.on("data", () => socket.write(":7\r\n")).on("error", () => undefined);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const ask = (name: string) =>
    requestClient(t, `tls: { ca: ${folder}/good.pem, name: ${name} }\n${keys}`, [
      (server.address() as AddressInfo).port,
    ])("any", "x");

  t.match(await ask("localhost"), { type: "ok", value: 7 });
  t.match(await ask("other"), { type: "fail", error: /does not match/ });
  server.close();
});

const listOf = (transaction: boolean, ...requests: string[]) => `model: counter
operations:
  read: { redis: "GET \${key}", value: "\${Number(body)}" }
  add: { transaction: ${transaction}, requests: [${requests.join()}] }`;
const [watch, get] = ['{ redis: "WATCH ${key}" }', '{ name: old, redis: "GET ${key}" }'];
const set = '{ redis: "SET ${key} ${old + value}" }';

t.test("watched reads without a write fail if a key has changed", async (t) => {
  const replies: Record<string, string> = { GET: ":1", EXEC: "*-1" };
  const { port } = await scriptedRedis(
    t,
    (command) => replies[command.split(" ")[0] ?? ""] ?? "+OK",
  );

  const ask = requestClient(t, listOf(true, watch, get), [port]);

  t.match(await ask("add", 1), { type: "fail", error: "a watched key has changed" });
});

t.test("requests that would not be atomic are refused", async (t) => {
  t.ok(systemWith(t, listOf(true, watch, get, set)));
  t.throws(() => systemWith(t, listOf(false, watch, get, set)), /WATCH must be the first/);
  t.throws(() => systemWith(t, listOf(true, get, watch)), /WATCH must be the first/);
  t.throws(() => systemWith(t, listOf(true, get, set)), /the reply old arrives only at the end/);
});

t.test("a condition on the body cannot make every error impossible", async (t) => {
  const withRule = (rule: string) =>
    systemWith(t, keys.replace("!Array.isArray(body)", `${rule} !Array.isArray(body)`));

  t.ok(withRule("error ? error.code === 'WRONGTYPE' :"));
  t.throws(() => withRule("error?.code === 'WRONGTYPE' ||"), /keep the cases apart/);
});

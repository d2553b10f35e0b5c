import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import t from "tap";
import { parse } from "yaml";
import { startCli } from "../../tools/testing/cli.ts";
import { findFreePort, startRedis, withoutRedis } from "../../tools/testing/redis-server.ts";
import { runTests } from "../library.ts";
import { callCliIn } from "../testing/call-cli.ts";
import { shopFiles } from "../testing/local-shop.ts";

const folder = mkdtempSync(join(tmpdir(), "whitewater-shop-"));
t.teardown(() => rmSync(folder, { recursive: true }));
const read = (name: string) => readFileSync(join(folder, name), "utf8");
const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
const lostResponse = "pay@app:payments:POST /charges:1:reset-after";

async function command(code: number, ...args: string[]) {
  const end = await callCliIn(folder, ...args);
  assert.equal(end.code, code, end.stdout + end.stderr);
  return end;
}

/** A process that nobody has reaped yet counts as ended. */
async function untilEnded(pid: string) {
  for (;;) {
    try {
      if (/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"))) return;
    } catch {
      return;
    }
    await sleep(20);
  }
}

t.test("a local application on an existing store", { skip: withoutRedis }, async (t) => {
  const port = await startRedis(t);
  for (const [name, text] of Object.entries(shopFiles(port))) write(name, text);
  const redis = new Redis(port);
  t.teardown(() => redis.disconnect());
  await redis.set("theirs", "untouched");

  await t.test("try works twice, although the store keeps its names", async (t) => {
    await command(0, "try", "system.yaml", "--out", "try-1");
    const { stdout } = await command(0, "try", "system.yaml", "--out", "try-2");
    t.match(stdout, /redis +ready, is a store/);
    t.match(stdout, /Next: .* explore system.yaml/);
    await untilEnded(read("pid"));
  });

  await t.test("saved findings fail before the fix, and pass after it", async (t) => {
    const only = ["--only", `like+like,${lostResponse}`];
    const found = await command(1, "explore", "system.yaml", ...only, "--out", "run");
    t.match(found.stdout, /Save it as a test +.* save run 1\n/);
    await command(0, "save", "run", "1", "2", "2");
    t.match(parse(read("whitewater-tests/pay-calls.yaml")), {
      system: "../system.yaml",
      only: lostResponse,
    });
    t.match(
      parse(read("whitewater-tests/like-like.yaml")).only,
      /^like\+like@like:app:redis:H[GS]ET/,
    );

    t.match((await command(0, "validate", "whitewater-tests/like-like.yaml")).stdout, "valid test");

    const before = JSON.parse((await command(1, "test", "--json", "--out", "before")).stdout);
    t.match(before.tests, [
      { name: "like-like", verdict: "invalid", summary: /^body.likes was 1 instead of 2/ },
      {
        name: "pay-calls",
        verdict: "invalid",
        summary: /number of charge requests .* was 2 instead of 1/,
      },
    ]);
    t.equal(before.runs.length, 1);

    const options = { env: { FIXED: "yes" }, out: join(folder, "after") };
    const after = await runTests(join(folder, "whitewater-tests"), options);
    t.same(
      [after, ...after.tests].map(({ verdict }) => verdict),
      ["valid", "valid", "valid"],
    );
    t.equal(await redis.get("theirs"), "untouched");
  });

  await t.test("a fault whose call is gone moves to the other calls of its edge", async (t) => {
    const saved = read("whitewater-tests/pay-calls.yaml").replace("../", "");
    write("moved.yaml", saved.replace(/(only: .*)charges/, "$1old"));
    t.match((await command(1, "test", "moved.yaml", "--out", "moved")).stdout, /✗ moved/);
    write("renamed.yaml", saved.replace("only: pay@", "only: buy@"));
    t.match((await command(64, "test", "renamed.yaml")).stderr, /renamed.yaml: .* got buy@/);
  });

  await t.test("a fault also hits the other writes of its operation", async (t) => {
    const harmless = "only: pay@app:redis:HSET item:{id}:1:reset-after";
    write("other-write.yaml", `system: system.yaml\n${harmless}\nseed: 1`);
    const { stdout } = await command(1, "test", "other-write.yaml", "--out", "other-write");
    t.match(stdout, /✗ other-write .*POST \/charges/);
  });

  await t.test("try waits for a charge that follows the response", async (t) => {
    write("late.yaml", "extends: system.yaml\nenv: { LATE: 'yes' }\ntimeouts: { drain: 10s }");
    const { stdout } = await command(0, "try", "late.yaml", "--out", "late");
    t.match(stdout, "All checks passed");
  });

  await t.test("a request without a route does not hide a double charge", async (t) => {
    const options = { env: { UNROUTED: "yes" }, out: join(folder, "unrouted") };
    const { tests } = await runTests(join(folder, "whitewater-tests/pay-calls.yaml"), options);
    t.match(tests, [{ verdict: "invalid" }]);
    t.match(read("unrouted/result.json"), "matches no route");
  });

  await t.test("a test does not pass without the field that showed its damage", async (t) => {
    const saved = read("whitewater-tests/like-like.yaml");
    t.equal(parse(saved).field, "body.likes in GET /items/{add}");
    write(
      "unread.yaml",
      saved.replace("../", "").replace("field: body.likes", "field: body.stars"),
    );
    process.env["FIXED"] = "yes";
    t.teardown(() => void delete process.env["FIXED"]);
    const { stdout } = await command(3, "test", "unread.yaml", "--out", "unread");
    t.match(stdout, "body.stars in GET /items/{add} showed the damage, but is now missing");
  });

  await t.test("an application that insists on TLS gets a second boot", async (t) => {
    // The client asks for TLS as that of PostgreSQL does, and the server agrees.
    const server = createServer((socket) =>
      socket.on("data", () => socket.end("S")).on("error", () => {}),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.teardown(() => server.close());
    write(
      "strict.cjs",
      `const socket = require("node:net").connect(process.argv[2], "127.0.0.1");
socket.write(Buffer.from("0000000804d2162f", "hex"));
socket.once("data", (reply) => String(reply) === "S" ? require("./shop.cjs") : process.exit(1));`,
    );
    const db = `127.0.0.1:${Object(server.address()).port}`;
    write(
      "strict.yaml",
      `extends: system.yaml\nlocal: node strict.cjs \${ports.db}\nstores: { db: "${db}" }`,
    );
    const { stderr } = await command(
      1,
      "explore",
      "strict.yaml",
      "--only",
      "like+like",
      "--out",
      "strict",
    );
    t.match(stderr, "tries again and leaves TLS alone");
  });

  await t.test("a run can be repeated from its folder", async (t) => {
    t.match((await command(1, "run", "before", "--out", "again")).stdout, "body.likes was 1");
  });

  await t.test("the application ends with a Whitewater that is killed", async (t) => {
    const { child, until, ended } = startCli(["explore", "system.yaml", "--out", "killed"], folder);
    await until(/trials done/);
    child.kill("SIGKILL");
    await ended;
    await untilEnded(read("pid"));
    t.equal(await redis.ping(), "PONG");
  });

  await t.test("mistakes are refused before the application starts", async (t) => {
    const refusal = async (code: number, keys: string, ...words: string[]) => {
      write("other.yaml", `extends: system.yaml\n${keys}`);
      return (await command(code, ...(words[0] ? words : ["try"]), "other.yaml")).stderr;
    };
    rmSync(join(folder, "pid"));
    const closed = `stores: { redis: "127.0.0.1:${await findFreePort()}" }`;
    t.match(await refusal(69, closed), /stores.redis: nothing accepts connections/);
    const remote = 'stores: { redis: "db.invalid:6379" }';
    t.match(await refusal(64, remote), "set WHITEWATER_ALLOW_HOSTS=db.invalid");
    t.match(await refusal(69, `entry: app:${port}`), `another program listens on port ${port}`);
    t.match(
      await refusal(69, "setup: echo no table; exit 3"),
      /setup exited with code 3: no table/,
    );
    t.match(await refusal(64, "", "run"), "Use `whitewater explore`");
    t.throws(() => read("pid"));
  });
});

// The "outside" consists of servers that this test starts on the loopback interface and in its own folder.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import t from "tap";
import { projectRoot } from "../../../interfaces/utilities/project.ts";

const root = mkdtempSync(join(tmpdir(), "whitewater-isolation-"));
t.teardown(() => rmSync(root, { recursive: true }));

let outsideCalls = 0;
async function listen(at: object, onCall: () => void) {
  const server = createServer((socket) => {
    onCall();
    socket.on("error", () => {}).resume();
  });
  await once(server.listen(at), "listening");
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}
const socket = join(root, "real db.sock");
await listen({ path: socket }, () => outsideCalls++);
const outside = await listen({ host: "127.0.0.1", port: 0 }, () => outsideCalls++);
const store = await listen({ host: "127.0.0.1", port: 0 }, () => {});

/** Records which servers it reaches. It keeps their addresses in its code, where no setting shows them. */
const program = `
const call = (...to) => new Promise((done) => {
  const socket = require("node:net").connect(...to, () => done(socket.destroy() && "yes")).on("error", () => done("no"));
});
const { DB, PORT } = process.env;
const role = process.argv[2];
Promise.all([call(${outside}, "127.0.0.1"), call(${JSON.stringify(socket)}), call(DB, "127.0.0.1"), call(${store}, "localhost")]).then((reached) => {
  require("node:fs").writeFileSync(role, reached.join(" "));
  if (role === "app") require("node:http").createServer((_, response) => response.end("{}")).listen(PORT, "127.0.0.1");
});`;

const system = `system: shop
local: node app.cjs app
stores: { db: "localhost:${store}" }
env: { DB: "\${ports.db}" }
setup: node app.cjs setup
operations:
  add: { http: POST /items }
drained: { in: db, run: node app.cjs drained, expect: empty }
check: [{ name: nothing, in: db, run: node app.cjs check, expect: empty }]
`;

async function tryIn(
  name: string,
  { text = system, env = {}, before = [] as readonly string[], dotEnv = "" },
) {
  const cwd = join(root, name);
  mkdirSync(cwd);
  const files = { "system.yaml": text, "app.cjs": program, ".env": dotEnv };
  for (const [file, content] of Object.entries(files)) writeFileSync(join(cwd, file), content);
  const command = [process.execPath, join(projectRoot, "cluster/cli/whitewater.mjs")];
  const [first = "", ...words] = [...before, ...command, "try", "system.yaml"];
  outsideCalls = 0;
  const { exitCode, all } = await execa(first, words, {
    cwd,
    all: true,
    reject: false,
    env: { NODE_OPTIONS: "", WHITEWATER_ALLOW_UNISOLATED: "", XDG_STATE_HOME: cwd, ...env },
  });
  return { exitCode, all, reached: (role: string) => readFileSync(join(cwd, role), "utf8") };
}

const isRoot = process.geteuid?.() === 0;
/** Root becomes an ordinary user who has no capabilities, and can still read the checkout. */
const asUser = isRoot ? ["unshare", "--user", "--map-user=1000", "--map-group=1000"] : [];
const probe = ["--user", "--map-root-user", "--net", "ip", "link", "set", "lo", "up"];
const skip =
  process.env["WHITEWATER_REQUIRE_DOCKER"] !== "1" &&
  spawnSync("unshare", probe).status !== 0 &&
  "this machine has no user namespaces";

for (const [user, before] of Object.entries({ current: [], ordinary: asUser })) {
  t.test(`the ${user} user's application reaches only its stores`, { skip }, async (t) => {
    const { exitCode, all, reached } = await tryIn(user, { before });
    t.equal(exitCode, 0, all);
    for (const role of ["setup", "app", "drained", "check"])
      t.equal(reached(role), "no no yes yes", role);
    t.equal(outsideCalls, 0);
  });
}

t.test("network: open lifts the isolation", async (t) => {
  const { reached } = await tryIn("open", { text: `${system}network: open` });
  t.equal(reached("setup"), "yes yes yes yes");
  t.equal(reached("app"), "yes yes yes yes");
});

t.test("a start that the isolation stops names the address and the key", { skip }, async (t) => {
  const text = system.replace("app.cjs app", `-e 'net.connect(${outside}, "127.0.0.1")'`);
  const { exitCode, all } = await tryIn("blocked", { text });
  t.equal(exitCode, 69);
  t.match(all, new RegExp(`outside the test.*127.0.0.1:${outside}\n.*network: open`));
});

t.test("so does a check", { skip }, async (t) => {
  const text = system.replace("app.cjs check", `-e 'net.connect(${outside})'`);
  t.match((await tryIn("blocked-check", { text })).all, /network: open/);
});

t.test("a missing module is not blamed on the isolation", async (t) => {
  const text = system.replace("node app.cjs setup", "echo ModuleNotFoundError; exit 1");
  const { all } = await tryIn("missing-module", { text });
  t.match(all, "ModuleNotFoundError");
  t.notMatch(all, "network: open");
});

t.test("another database on the server of a store is refused", async (t) => {
  const text = system.replace(/env: \{/, `env: { URL: "postgres://a@\${addresses.db}/shop_test",`);
  const urlOf = (name: string) => `postgres://a@127.0.0.1:${store}/${name}`;
  const dotEnv = `URL=${urlOf("shop")}\nSAME_URL=${urlOf("shop_test")}\nDIRECT_URL=${urlOf("shop")}`;
  const { exitCode, all, reached } = await tryIn("other-database", { text, dotEnv });
  t.equal(exitCode, 64);
  t.match(all, /stores.db: DIRECT_URL in .env: .* names another database/);
  t.throws(() => reached("setup"), { code: "ENOENT" });
});

t.test("so is one that separate variables name", async (t) => {
  const dotEnv = `REPORT_HOST=localhost\nREPORT_PORT=${store}\nREPORT_NAME=shop`;
  const { exitCode, all } = await tryIn("other-parts", { dotEnv });
  t.equal(exitCode, 64);
  t.match(all, /REPORT_NAME in .env: shop names another database/);
});

t.test("the application's .env lacks the variables that env replaces", { skip }, async (t) => {
  const text = system.replace("node app.cjs setup", "cat .env > seen");
  const dotEnv = `export DB=postgres://127.0.0.1:${store}/shop\nMODE=fast\n`;
  const { reached } = await tryIn("replaced", { text, dotEnv, before: asUser });
  t.equal(reached("seen"), "MODE=fast\n");
  t.equal(reached(".env"), dotEnv);
});

t.test("a machine that cannot isolate starts nothing without permission", async (t) => {
  const refusal = "#!/bin/sh\necho 'unshare failed: Operation not permitted' >&2; exit 1";
  writeFileSync(join(root, "unshare"), refusal, { mode: 0o755 });
  const env = { PATH: `${root}:${process.env["PATH"]}`, CACHE_HOST: "cache.invalid" };
  const dotEnv = "DIRECT_URL=postgres://shop:hunter2-x@db.invalid:5432/shop";

  const refused = await tryIn("refused", { env, dotEnv });
  t.equal(refused.exitCode, 69);
  t.match(refused.all, "CACHE_HOST in the environment: cache.invalid");
  t.match(refused.all, "DIRECT_URL in .env: postgres://db.invalid:5432");
  t.notMatch(refused.all, "hunter2");
  t.throws(() => refused.reached("setup"), { code: "ENOENT" });

  const allowed = await tryIn("allowed", { env: { ...env, WHITEWATER_ALLOW_UNISOLATED: "1" } });
  t.equal(allowed.exitCode, 0, allowed.all);
  t.match(allowed.all, "cannot isolate");
});

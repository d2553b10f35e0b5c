// With RECORD_EXCHANGES=1, this also rewrites the exchanges that known-protocols.test.ts replays.
import { spawn, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import t, { type Test } from "tap";
import { startRedis } from "../../tools/testing/redis-server.ts";
import {
  password,
  startHttp,
  startMongo,
  startMysql,
  startPostgres,
} from "./testing/real-servers.ts";
import type { Exchange } from "./testing/replay.ts";
import { type StartedProxy, startProxy } from "./testing/start-proxy.ts";

type Client = (...words: string[]) => Promise<{ value?: unknown; error?: string }>;
type Setting = { proxy: StartedProxy; client: Client; stored(key: string): Promise<unknown> };

const testdata = fileURLToPath(new URL("testdata", import.meta.url));
const packages = mkdtempSync(join(tmpdir(), "whitewater-clients-"));
const interpreters: Record<string, string> = {
  py: "/usr/bin/python3",
  php: "php",
  cjs: process.execPath,
};
const missing = ["initdb", "psql", "mysqld", "mariadb", "mongod", "redis-server", "php"].find(
  (program) => spawnSync(program, ["--version"]).error,
);
const skip = missing !== undefined && `${missing} is not installed`;
const timeout = 900_000;

const sql = {
  write: (key: string, body: string) => ["INSERT INTO notes (id, body) VALUES (?, ?)", key, body],
  read: (key: string) => ["SELECT body FROM notes WHERE id = ?", key],
  names: ["INSERT notes 9e23", "SELECT notes 979d"],
};
/** The first two libraries of each are recorded. */
const suites = {
  postgres: {
    ...sql,
    start: startPostgres,
    libraries: [
      "psycopg2.py",
      "postgres.cjs",
      "psycopg.py",
      "asyncpg.py",
      "pdo_pgsql.php",
      "pg.cjs",
    ],
  },
  mysql: {
    ...sql,
    start: startMysql,
    libraries: ["pdo_mysql.php", "mariadb.cjs", "pymysql.py", "mysql2.cjs"],
  },
  mongodb: {
    start: startMongo,
    libraries: ["pymongo.py", "mongoose.cjs"],
    write: (key: string, body: string) => ["insert", key, body],
    read: (key: string) => ["find", key],
    names: ["INSERT notes b18a", "FIND notes 60aa"],
  },
  redis: {
    start: startRedis,
    libraries: ["redis.py", "node-redis.cjs", "phpredis.php", "ioredis.cjs"],
    write: (key: string, body: string) => ["SET", `notes:${key}`, body],
    read: (key: string) => ["GET", `notes:${key}`],
    names: ["SET notes:{id}", "GET notes:{id}"],
  },
  http: {
    start: startHttp,
    libraries: ["curl.php", "fetch.cjs", "requests.py"],
    write: (key: string, body: string) => ["POST", `/notes/${key}`, body],
    read: (key: string) => ["GET", `/notes/${key}`],
    names: ["POST /notes/{id}", "GET /notes/{id}"],
  },
};
type Suite = typeof suites.http;

let keys = 7310000;
const freshKey = () => `k${++keys}`;

function startClient(t: Test, library: string, port: number): Client {
  const [name = "", language = ""] = library.split(".");
  const child = spawn(
    interpreters[language] ?? "",
    [join(testdata, `clients/client.${language}`), name, `${port}`],
    {
      stdio: ["pipe", "pipe", "inherit"],
      env: { PATH: process.env["PATH"], NODE_PATH: join(packages, "node_modules") },
    },
  );
  t.teardown(() => child.kill());
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (...words) => {
    child.stdin.write(`${JSON.stringify(words)}\n`);
    return JSON.parse(String((await lines.next()).value));
  };
}

async function testNames(
  t: Test,
  { write, read, names }: Suite,
  library: string,
  port: number,
): Promise<Exchange> {
  const exchanges: Exchange[] = [];
  const proxy = await startProxy(t, port, (upstream: Socket) => {
    const exchange: Exchange = [];
    exchanges.push(exchange);
    const send = upstream.write.bind(upstream);
    upstream.on("data", (bytes) => exchange.push(["responses", bytes.toString("latin1")]));
    upstream.write = (bytes: Buffer) =>
      exchange.push(["requests", bytes.toString("latin1")]) > 0 && send(bytes);
  });
  const client = startClient(t, library, proxy.port);
  const key = freshKey();
  t.same(await client(...read(key)), { value: null });
  await client(...write(key, "it's \\ private v7300001"));
  t.same(await client(...read(key)), { value: "it's \\ private v7300001" });
  const log = proxy.core.takeLog();
  t.same(
    log.calls
      .filter(({ kind }) => kind !== "upkeep")
      .map((call) => [call.name, call.kind, call.isEmpty, call.marks, call.responseMarks]),
    [
      [names[1], "read", true, [key.slice(1)], []],
      [names[0], "write", false, [key.slice(1), "7300001"], []],
      [names[1], "read", false, [key.slice(1)], ["7300001"]],
    ],
  );
  t.notMatch(JSON.stringify(log), /private|hunter|"7399999/);
  // The other connections of a MongoDB driver only monitor the server.
  const recorded = [...(exchanges.find((one) => `${one}`.includes("private")) ?? [])];

  // This is more than the proxy withholds, and more than one packet of MySQL. MongoDB allows only 16 MB.
  const [largeKey, large] = [freshKey(), "x".repeat(library.includes("mongo") ? 15e6 : 17e6)];
  proxy.arm("another call", "reset-before");
  await client(...write(largeKey, large));
  t.ok((await client(...read(largeKey))).value === large, "a large value passes");
  t.match(proxy.core.takeLog(), {
    calls: { length: 2, 1: { name: names[1] } },
    opaque: { length: 0 },
  });
  return recorded;
}

async function testHolds(
  t: Test,
  { write, names: [name = ""] }: Suite,
  { proxy, client, stored }: Setting,
) {
  for (const fault of ["hold-before", "hold-after"] as const) {
    const key = freshKey();
    const disarm = proxy.arm(name, fault);
    const result = client(...write(key, "a"));
    await proxy.awaitHit();
    t.equal(await stored(key), fault === "hold-after" ? "a" : null, fault);
    t.equal(await Promise.race([result, "held"]), "held");
    disarm();
    t.equal((await result).error, undefined);
    t.equal(await stored(key), "a");
  }
}

async function testConflicts(t: Test, protocol: string, { proxy, client, stored }: Setting) {
  const cases = [
    ["BEGIN", "UPDATE notes 24d4", /deadlock/i],
    ["BEGIN ISOLATION LEVEL REPEATABLE READ", "UPDATE notes 24d4", /concurrent update/],
    ["BEGIN ISOLATION LEVEL SERIALIZABLE", "COMMIT d6ec", /dependencies/],
  ] as const;
  for (const [begin, name, error] of cases.slice(0, protocol === "mysql" ? 1 : 3)) {
    const key = freshKey();
    const attempt = async () => {
      await client(begin);
      await client(...sql.write(key, "a"));
      const update = await client("UPDATE notes SET body = ? WHERE id = ?", "b", key);
      // The careless commit shows whether the server has really given the transaction up.
      const commit = await client("COMMIT");
      return update.error ?? commit.error;
    };
    proxy.arm(name, "conflict");
    t.match(await attempt(), error, begin);
    t.equal(await stored(key), null, "nothing was committed");
    t.equal(await attempt(), undefined, "the retry succeeds on the same connection");
    t.equal(await stored(key), "b");
    t.match(proxy.core.takeLog().calls.at(-1), {
      name: "COMMIT d6ec",
      kind: "write",
      isEmpty: false,
      marks: [key.slice(1)],
    });
  }
}

async function testShell(t: Test, protocol: string, serverPort: number) {
  const isPostgres = protocol === "postgres";
  const shell = (port: number, user: string, query: string, sslmode = "prefer", input = "") => {
    const run = execa({ reject: false, input, env: { PGPASSWORD: password, PGSSLMODE: sslmode } });
    // The server has a configured certificate, so MySQL's TLS always passes unread.
    const ssl = user === "strict" ? "--ssl" : "--skip-ssl";
    return isPostgres
      ? run`psql -XAt -h 127.0.0.1 -p ${port} -U ${user} -c ${query} app`
      : run`mariadb --no-defaults -N ${ssl} --local-infile -h 127.0.0.1 -P ${port} -u ${user} --password=${user === "app" ? password : ""} -e ${query} app`;
  };
  const strict = [
    ["strict", "prefer"],
    ["app", "require"],
  ] as const;
  for (const [user, sslmode] of strict.slice(0, isPostgres ? 2 : 1)) {
    const { core, port } = await startProxy(t, serverPort);
    if (isPostgres) await shell(port, user, "SELECT 1", sslmode);
    t.match(
      await shell(port, user, "SELECT 1", sslmode),
      { stdout: "1", exitCode: 0 },
      `${user} with ${sslmode} gets TLS`,
    );
    t.match(core.takeLog().opaque, [{ reason: "it uses TLS" }]);
  }
  const { core, port, arm } = await startProxy(t, serverPort);
  const rows = Array.from({ length: 2000 }, (_, id) => `${id}\t${"x".repeat(1000)}\n`).join("");
  const file = join(packages, "rows");
  writeFileSync(file, rows);
  const upload = isPostgres
    ? "COPY notes FROM STDIN"
    : `LOAD DATA LOCAL INFILE '${file}' INTO TABLE notes`;
  arm("another call", "reset-before");
  t.equal((await shell(port, "app", upload, "prefer", rows)).stderr, "");
  const { calls, opaque } = core.takeLog();
  t.match(
    calls.at(-1),
    { name: /^(COPY|LOAD) notes/, kind: "write", isEmpty: false },
    "plain text is read, and an upload is one call",
  );
  t.same(opaque, []);
}

t.setTimeout(1_800_000);
t.teardown(() => rmSync(packages, { recursive: true }));
if (!skip)
  await execa`npm install --prefix ${packages} --ignore-scripts --prefer-offline --no-audit pg@8 postgres@4 mysql2@3 mariadb@3 mongoose@9 redis@6`;

for (const [protocol, suite] of Object.entries(suites))
  t.test(protocol, { skip, timeout }, async (t) => {
    const port = await suite.start(t);
    const isSql = suite.write === sql.write;
    const direct = startClient(t, suite.libraries[0] ?? "", port);
    const stored = async (key: string) => (await direct(...suite.read(key))).value;
    if (isSql) {
      await direct(
        `CREATE TABLE notes (id varchar(20) PRIMARY KEY, body ${protocol === "mysql" ? "longtext" : "text"})`,
      );
      await t.test("its shell", { timeout }, (t) => testShell(t, protocol, port));
    }
    for (const [index, library] of suite.libraries.entries())
      await t.test(library, { timeout }, async (t) => {
        const exchange = await testNames(t, suite, library, port);
        if (process.env["RECORD_EXCHANGES"] && index < 2)
          writeFileSync(
            join(testdata, `exchanges/${protocol}-${library.split(".")[0]}.jsonl`),
            exchange.map((part) => `${JSON.stringify(part)}\n`).join(""),
          );
        const proxy = await startProxy(t, port);
        const setting = { proxy, stored, client: startClient(t, library, proxy.port) };
        await testHolds(t, suite, setting);
        if (isSql) await testConflicts(t, protocol, setting);
        for (const fault of [
          "reset-before",
          "reset-after",
          "close-after",
          "unavailable",
          "error-after",
        ] as const) {
          const status = { unavailable: /503/, "error-after": /500/ }[fault as string];
          if (status && protocol !== "http") continue;
          const key = freshKey();
          proxy.arm(suite.names[0] ?? "", fault);
          const { error } = await startClient(t, library, proxy.port)(...suite.write(key, "a"));
          t.match(error ?? "", status ?? /./, fault);
          t.equal(await stored(key), fault.endsWith("-after") ? "a" : null);
        }
        t.same(proxy.core.takeLog().opaque, []);
      });
  });

t.test("a replica set of MongoDB", { skip, timeout }, async (t) => {
  const port = await startMongo(t, true);
  const { libraries, names } = suites.mongodb;
  const direct = startClient(t, "pymongo.py", port);
  const stored = async (key: string) => (await direct("find", key)).value;
  for (const library of libraries) {
    const { core, arm, port: proxyPort } = await startProxy(t, port);
    const client = startClient(t, library, proxyPort);
    const takeCalls = () => core.takeLog().calls.filter(({ kind }) => kind !== "upkeep");
    async function transact(key: string) {
      await client("BEGIN");
      await client("insert", key, "a");
      const update = await client("update", key, "b");
      // The careless commit shows whether the server has really given the transaction up.
      return [update.error, (await client("COMMIT")).error];
    }
    await transact(freshKey());
    const [, update, commit] = takeCalls();
    t.match(commit, { text: "COMMIT (INSERT notes, UPDATE notes)", kind: "write", isEmpty: false });

    const key = freshKey();
    arm(update?.name ?? "", "conflict");
    t.match(await transact(key), [/Write conflict/, /aborted/], library);
    t.equal(await stored(key), null, "nothing was committed");
    for (const fault of ["reset-before", "reset-after", "close-after"] as const) {
      const [single, several] = [freshKey(), freshKey()];
      takeCalls();
      arm(names[0] ?? "", fault);
      t.equal((await client("insert", single, "a")).error, undefined, "the driver retries");
      t.match(takeCalls(), [{ hit: fault }, { name: names[0], isEmpty: false }]);
      arm(commit?.name ?? "", fault);
      t.same(await transact(several), [undefined, undefined]);
      t.match(takeCalls().slice(2), [{ hit: fault }, { name: commit?.name, isEmpty: false }]);
      t.same([await stored(single), await stored(several)], ["a", "b"]);
    }
    await client("insert", key, "a");
    await client("insert", key, "a");
    t.equal(takeCalls().at(-1)?.failure?.text, "unique violation (11000)");
  }
});

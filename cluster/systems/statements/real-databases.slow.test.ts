import { spawnSync } from "node:child_process";
import { join } from "node:path";
import t from "tap";
import {
  password,
  startMysql,
  startPostgres,
} from "../../applications/call-proxy/testing/real-servers.ts";
import { requestClient } from "../testing/request-client.ts";

const lacks = (program: string) =>
  spawnSync(program, ["--version"]).error !== undefined && `${program} is not installed`;

function keysOf(connection: string, statements: Readonly<Record<string, string>>): string {
  const custom = Object.entries(statements).map(
    ([f, sql]) => `  ${f}: { sql: "${sql}", value: "\${rows}", readOnly: false }`,
  );
  return `connection: { database: app, ${connection} }
model: rw-register
operations:
  txn:
    transaction: serializable
    steps:
      r: { sql: "SELECT v FROM t WHERE k = \${key}", value: "\${rows[0]?.v}" }
      w: { sql: "INSERT INTO t VALUES (\${key}, \${value})" }
${custom.join("\n")}`;
}

const servers = [
  ["postgres", "initdb", startPostgres, `CAST(\${json([1])} AS json)`],
  // MariaDB cannot cast to JSON.
  ["mysql", "mysqld", startMysql, `JSON_EXTRACT(\${json([1])}, '$')`],
] as const;
const big = "9007199254740993";
const statementsWith = (json: string) => ({
  create: "CREATE TABLE t (k varchar(9) PRIMARY KEY, v varchar(99))",
  numbers: `SELECT count(*) AS n, ${big} AS big, 1.50 AS d, ${json} AS j FROM t`,
  one: "SELECT 1",
  convert: "ALTER TABLE t ENGINE = MyISAM",
});

for (const [protocol, program, start, json] of servers) {
  t.test(protocol, { skip: lacks(program) }, async (t) => {
    const ports = [await start(t)];
    const statements = statementsWith(json);
    const connect = (login: string, more = "") =>
      requestClient(t, more + keysOf(`protocol: ${protocol}, ${login}`, statements), ports);
    const ask = connect(`user: app, password: ${password}`);
    const write = (key: string) => ["w", key, "'); DROP TABLE t; --"];

    t.match(await ask("create"), { type: "ok" });
    t.match(await ask("txn", [write("a")]), { type: "ok" });
    t.match(await ask("txn", [write("b"), write("a")]), { type: "fail", error: /^(23505|1062)/ });
    const read = await ask("txn", [
      ["r", "a", null],
      ["r", "b", null],
    ]);
    t.same(read.value, [write("a").with(0, "r"), ["r", "b", null]]);
    const numbers = await ask("numbers");
    t.strictSame(numbers.value, [{ n: 1, big, d: 1.5, j: [1] }], "exact numbers", { numbers });

    const refused = await connect("user: app, password: not-this-one")("numbers");
    t.match(refused, { type: "fail", error: /authentication failed|Access denied/ });
    const untrusted = await connect("user: strict", "tls: true\n")("numbers");
    t.match(untrusted, { type: "fail", error: /self.signed/ });
    const flags = ["s_client", "-starttls", protocol, "-connect", `127.0.0.1:${ports[0]}`];
    const ca = join(t.testdir({ ca: spawnSync("openssl", flags, { input: "" }).stdout }), "ca");
    const withTls = (name: string) =>
      connect("user: strict", `tls: { ca: ${ca}, name: ${name} }\n`);
    t.match(await withTls("localhost")("one"), { type: "ok" });
    t.match(await withTls("other")("one"), { type: "fail", error: /does not match/ });

    if (protocol !== "mysql") return;
    await ask("convert");
    const again = connect(`user: app, password: ${password}`);
    t.match(await again("txn", [write("b"), write("a")]), { type: "info" }, "MyISAM keeps b");
  });
}

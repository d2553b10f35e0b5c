import * as fc from "fast-check";
import t from "tap";
import { nameRequest } from "./names/http-request.ts";
import { nameCommand, nameTransaction } from "./names/redis-command.ts";
import { shapeOf } from "./names/shapes.ts";
import { SqlSession } from "./names/sql-session.ts";
import { statementsOf } from "./names/sql-statement.ts";
import { type Dialect, templatesOf } from "./names/sql-template.ts";

const postgres = { isMysql: false, hasEscapes: false };
const mysql = { isMysql: true, hasEscapes: true };
const seeded = { seed: 1, numRuns: 200 };

function lastCallOf(script: string, dialect: Dialect = postgres) {
  const session = new SqlSession(dialect);
  return statementsOf(script, dialect)
    .map((statement) => session.callOf([statement], [], 1))
    .at(-1);
}

t.test("a template has nothing that varies", async (t) => {
  for (const [sql, template] of Object.entries({
    "SELECT a /* x /* y */ z */ FROM t -- it's\n WHERE b IN ( 1,-2.5e-3, 0x1f )":
      "SELECT a FROM t WHERE b IN (?)",
    "INSERT INTO t VALUES ($1, NULL, now()), (true, 'a', now())": "INSERT INTO t VALUES (?, now())",
    "UPDATE t SET a = CASE WHEN id = 1 THEN 2 WHEN id = 3 THEN 4 END":
      "UPDATE t SET a = CASE WHEN id = ? THEN ? END",
    'SELECT sha256 FROM "user10001x3fa2bc".events_2027_01': 'SELECT sha256 FROM "?".events_?_?',
    "SELECT t_userAccessToken FROM rows_Moi9dZrILoYnkAmz, rows_KzvNLUGwDlBWgdcx":
      "SELECT t_userAccessToken FROM rows_?, rows_?",
    "ROLLBACK TO SAVEPOINT trx3": "ROLLBACK TO SAVEPOINT ?",
    "SET app.token TO secret": "SET app.token TO ?",
    "ALTER USER a PASSWORD 'secret": "ALTER USER a PASSWORD ?",
  }))
    t.same(templatesOf(sql, postgres), [template]);
});

t.test("no string reaches a template, however it is quoted", async () => {
  const value = fc.string({ unit: fc.constantFrom(..."'\"`\\;#$\né", "--", "/*", "*/", "secret") });
  const escaped = (text: string) => text.replace(/['"\\]/g, "\\$&");
  const quotings: [Dialect, (text: string) => string][] = [
    [postgres, (text) => `'${text.replaceAll("'", "''")}'`],
    [postgres, (text) => `E'${escaped(text)}'`],
    [postgres, (text) => `$q$${text}$q$`],
    [mysql, (text) => `_utf8mb4'${escaped(text)}'`],
    [mysql, (text) => `"${escaped(text)}"`],
  ];
  await fc.assert(
    fc.property(
      value,
      value,
      fc.constantFrom(...quotings),
      (a, b, [dialect, quote]) =>
        `${templatesOf(`UPDATE t SET a = ${quote(a)} WHERE b = ${quote(b)}`, dialect)}` ===
        "UPDATE t SET a = ? WHERE b = ?",
    ),
    seeded,
  );
});

t.test("a statement has its verb, its table and its kind", async (t) => {
  for (const [script, expected] of Object.entries({
    'update only public."user" set a = 1': "UPDATE user write",
    "WITH a AS (SELECT id FROM job FOR UPDATE) UPDATE job SET b = 1": "UPDATE job write",
    "SELECT extract(epoch from made) FROM orders FOR UPDATE": "SELECT orders read",
    "SELECT * FROM worker.add_job($1)": "SELECT add_job write",
    "SELECT pg_advisory_lock(1)": "SELECT pg_advisory_lock read",
    "SELECT pg_advisory_xact_lock(hashtext($1))": "SELECT hashtext read",
    "SELECT md5(add_job($1))": "SELECT md5 write",
    "BEGIN; DELETE FROM a; PREPARE TRANSACTION 'a'": "PREPARE write",
    "PREPARE a AS DELETE FROM a": "PREPARE upkeep",
    "SELECT 1": "SELECT upkeep",
    "BEGIN; CREATE TABLE IF NOT EXISTS a (b int)": "CREATE a step",
    "BEGIN; SELECT a FROM b; COMMIT": "COMMIT boundary",
    "BEGIN; DELETE FROM a; SAVEPOINT s; ROLLBACK TO s; END": "COMMIT write",
  })) {
    const named = lastCallOf(script)?.named;
    t.equal(`${named?.name.replace(/ [\da-f]{4}$/, "")} ${named?.kind}`, expected);
  }
  const commit = lastCallOf("BEGIN; SELECT gen_random_uuid(); DELETE FROM a; COMMIT");
  t.equal(commit?.named.text, "COMMIT (DELETE a, SELECT gen_random_uuid)", "its name stays");
  t.equal(lastCallOf("BEGIN; CREATE TABLE a (b int)", mysql)?.named.kind, "write");
  t.same(
    lastCallOf("BEGIN; DELETE FROM a; DELETE FROM b; COMMIT")?.named,
    lastCallOf("BEGIN; DELETE FROM b; SELECT a FROM c; DELETE FROM a; DELETE FROM a; COMMIT")
      ?.named,
  );
});

t.test("a conflict is offered only where the database could return it", async (t) => {
  const serializable = "BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE";
  for (const [script, cause] of Object.entries({
    "DELETE FROM a; DELETE FROM b": undefined,
    "BEGIN; DELETE FROM a": undefined,
    "BEGIN; SELECT b FROM a FOR UPDATE; UPDATE a SET b = 1": undefined,
    "BEGIN; SELECT b FROM a FOR UPDATE; UPDATE c SET b = 1": "deadlock",
    [`${serializable}; SELECT now(); INSERT INTO a VALUES (1)`]: undefined,
    "BEGIN; DELETE FROM a; DELETE FROM b": "deadlock",
    "BEGIN; DELETE FROM a; SELECT a FROM b": undefined,
    "BEGIN; DELETE FROM a; SELECT a FROM b FOR UPDATE SKIP LOCKED": undefined,
    "BEGIN ISOLATION LEVEL REPEATABLE READ; DELETE FROM a": "concurrent-update",
    "BEGIN ISOLATION LEVEL REPEATABLE READ; DELETE FROM a; COMMIT": undefined,
    [`${serializable}; INSERT INTO a VALUES (1)`]: undefined,
    [`${serializable}; INSERT INTO a VALUES (1); COMMIT`]: undefined,
    [`${serializable}; SELECT b FROM a; INSERT INTO a VALUES (1)`]: "dependencies",
    [`${serializable}; DELETE FROM a; COMMIT`]: "commit",
    [`${serializable}; COMMIT; BEGIN; DELETE FROM a; COMMIT`]: undefined,
  }))
    t.equal(lastCallOf(script)?.conflict?.cause, cause, script);
  t.equal(lastCallOf(`${serializable}; DELETE FROM a; COMMIT`, mysql)?.conflict, undefined);
});

t.test("a path or a key keeps only its words", async (t) => {
  const id = fc.oneof(
    fc.uuid(),
    fc.ulid(),
    fc.nat(),
    fc.constantFrom("v7310001", "user10001x3fa2bc", "a@example.com", "ch_3Fa2", "fabcde"),
  );
  await fc.assert(
    fc.property(
      id,
      (id) => shapeOf(`/v1/payment_intents/${id}/markPaid`) === "/v1/payment_intents/{id}/markPaid",
    ),
    seeded,
  );
  for (const [command, name] of Object.entries({
    "HSET bull:{mail}:17 to secret": "HSET bull:{mail}:{id}",
    "GET wp_user_1": "GET wp_user_{id}",
    "GET wp_post_3fa2-91bc": "GET wp_post_{id}",
    "AUTH secret": "AUTH",
    "HELLO 3 AUTH me secret": "HELLO",
    "CUSTOM.LOGIN secret": "CUSTOM.LOGIN",
    "LDAP.LOGIN secret": "LDAP.LOGIN",
    "XREADGROUP GROUP a b COUNT 1 streams orders >": "XREADGROUP orders",
  }))
    t.equal(nameCommand(command.split(" ")).name, name);
});

t.test("a Redis command that is not known to only read is a write", async (t) => {
  const kindOf = (command: string) => nameCommand([command, "k"]).kind;
  for (const command of ["GET", "BITPOS", "SINTERCARD", "EVAL_RO", "XINFO", "JSON.GET"])
    t.equal(kindOf(command), "read", command);
  for (const command of ["GETEX", "ZRANGESTORE", "EVAL", "PUBLISH", "JSON.SET", "CONSTRUCTOR"])
    t.equal(kindOf(command), "write", command);
});

t.test("the text of a query with many columns shows its table", async (t) => {
  const [query] = statementsOf(`SELECT ${'"column", '.repeat(40)}id FROM t WHERE a = 1`, postgres);
  t.equal(query?.named.text, "SELECT … FROM t WHERE a = ?");
});

t.test("a comment gives the place in the code, and leaves the name alone", async (t) => {
  const plain = lastCallOf("DELETE FROM a WHERE b = 1");
  for (const [comment, location] of Object.entries({
    "action='y',controller='x',file='shop%2Fa.py%3A12'": "shop/a.py:12",
    "file='a.py%%3A12'": "a.py:12",
    "file='a.go',line='7'": "a.go:7",
    "action:c,source_location:app/models/a.rb:12:in 'A#save'": "app/models/a.rb:12",
    "source_location='app%2Fa.rb%3A12%3Ain+%60save%27'": "app/a.rb:12",
    "line:/app/a.rb:3:in `block in save'": "/app/a.rb:3",
    "application:Shop,controller:orders,action:create": "orders#create",
    " application='Shop',job='MailJob' ": "MailJob",
    "route='%2Forders%2F17',traceparent='00-5bd6'": "/orders/{id}",
    [`file='${"a/".repeat(200)}b.py%3A1'`]: `…/${"a/".repeat(96)}b.py:1`,
    "user:alice": undefined,
  }))
    for (const sql of [
      `DELETE FROM a WHERE b = 1 /*${comment}*/`,
      `/*${comment}*/DELETE FROM a WHERE b = 1`,
    ])
      t.strictSame(
        [lastCallOf(sql)?.location, lastCallOf(sql)?.named],
        [location, plain?.named],
        sql,
      );
  t.equal(lastCallOf("DELETE FROM a WHERE b = '/*file:secret*/'")?.location, undefined);
});

t.test("an HTTP request shows its action, and a query is a read", async (t) => {
  const graphql = (query: string) => JSON.stringify({ query });
  for (const [path, awsTarget, body, expected] of [
    ["/", "AmazonSQS.SendMessage", "", "write POST / (SendMessage)"],
    ["/", "DynamoDB_20120810.GetItem", "", "read POST / (GetItem)"],
    ["/books/_search", undefined, "", "read POST /books/_search"],
    ["/graphql", undefined, graphql("\n query Books { a }"), "read POST /graphql (query Books)"],
    ["/graphql", undefined, graphql("{ a }"), "read POST /graphql (query)"],
    ["/graphql", undefined, graphql("mutation Pay { a }"), "write POST /graphql (mutation Pay)"],
    [
      "/graphql",
      undefined,
      graphql("query A { a } mutation B { b }"),
      "write POST /graphql (query A)",
    ],
    ["/reports", undefined, graphql("query private"), "write POST /reports"],
  ] as const) {
    const { name, kind, text } = nameRequest("POST", path, awsTarget, body);
    t.same([name, `${kind} ${text}`], [`POST ${path}`, expected]);
  }
});

t.test("a call has its verb and its targets", async (t) => {
  const push = nameCommand(["LPUSH", "feed"]);
  const script = nameCommand(["EVAL", "return 1", "1", "lock"]);
  for (const [call, expected] of [
    [lastCallOf("BEGIN; DELETE FROM feed; DELETE FROM b; END")?.named, ["COMMIT", "b", "feed"]],
    [nameRequest("POST", "/charges/17/capture", undefined, ""), ["POST", "/charges"]],
    [push, ["LPUSH", "feed"]],
    [nameTransaction([push, script]), ["EXEC", "feed", "lock"]],
  ] as const)
    t.strictSame([call?.verb, ...(call?.targets ?? [])], expected);
});

t.test("a write keeps its whole statement if its text is cut off", async (t) => {
  const long = `UPDATE t SET ${"title = ?, ".repeat(20)}total = ?`;

  t.notMatch(lastCallOf(long)?.named.text, "total");
  t.match(lastCallOf(long)?.named.statement, /total = \?$/);
  t.equal(lastCallOf("UPDATE t SET total = 1")?.named.statement, undefined);
});

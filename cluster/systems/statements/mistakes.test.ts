import t from "tap";
import { systemWith } from "../testing/request-client.ts";
import { exactNumber, parseExactJson } from "./protocol.ts";

const head = "connection: { protocol: mysql }\nmodel: cas-register\noperations:\n";

t.test("a wrong statement is reported with its line", async (t) => {
  const cases = [
    [`read: { sql: "SELECT '\${key}'" }`, /:7:\d+: .*cannot be inside quotes/],
    [`read: { sql: "SELECT \${kye}" }`, /:7:\d+: .*unknown variable `kye`/],
    [`read: { sql: "SELECT \${key" }`, /:7:\d+: .*expected \}/],
    ["read: { sql: SELECT 1; SELECT 2 }", /expected one statement/],
    ["read:\n    - sql: SELECT 1\n    - sql: COMMIT", /:9:\d+: .*sends COMMIT itself/],
    ["read: { redis: GET a }", /redis: the protocol of `connection` is mysql/],
    ["read: { http: GET /, transaction: true }", /transaction: applies only to requests in/],
    ["read: { steps: { r: { sql: SELECT 1 } } }", /steps: applies only to txn/],
    ["read: { sql: SELECT 1, requests: [{ sql: SELECT 1 }] }", /sql: cannot be combined/],
    ["read: [{ name: key, sql: SELECT 1 }]", /name: expected a new name/],
    [`read:\n    - sql: SELECT \${a}\n    - { name: a, sql: SELECT 1 }`, /:8:\d+: .*variable `a`/],
  ] as const;
  for (const [operation, message] of cases)
    t.throws(() => systemWith(t, `${head}  ${operation}`), { message }, operation);

  const ofRedis = (read: string) => () =>
    systemWith(t, `model: set\noperations: { read: ${read} }`);
  t.throws(ofRedis("{ sql: SELECT 1 }"), { message: /sql: needs `connection/ });
  t.throws(ofRedis(`{ redis: "GET 'a b'" }`), { message: /quotes do not join words/ });
  t.throws(ofRedis("{ redis: GET a, transaction: serializable }"), { message: /no isolation/ });
});

t.test("a stored system file has no password", async (t) => {
  const keys = head.replace("mysql", "mysql, password: correct-horse");
  t.match(systemWith(t, `${keys}  read: { sql: SELECT 1 }`).text, /password: "\*\*\*"/);
});

t.test("a number that would lose digits stays text", async (t) => {
  const texts = ["12", "-1.50", "100", "0.00", "9007199254740993", "0.12345678901234567891", "NaN"];
  t.strictSame(texts.map(exactNumber), [12, -1.5, 100, 0, ...texts.slice(4)]);
  t.strictSame(parseExactJson("[1, 9007199254740993]"), [1, "9007199254740993"]);
});

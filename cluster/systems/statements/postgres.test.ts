import t from "tap";
import { requestClient } from "../testing/request-client.ts";
import { said, scriptedPostgres } from "../testing/scripted-servers.ts";

const keys = `connection: { protocol: postgres }
model: [rw-register, predicate]
fail: ["^XX123"]
operations:
  txn:
    transaction: repeatable-read
    steps:
      r: { sql: "SELECT \${key}", value: "\${count}" }
      w: { sql: "UPDATE \${key} \${value}" }
  insert:
    sql: INSERT \${value}
    rejected: "\${error?.code === '23505' || !count ? 'exists' : null}"
  call: { sql: "CALL p(\${key})", readOnly: false }
  find: { sql: SELECT 1, readOnly: true, impossible: "\${error?.code === '42P01'}" }
  both: { transaction: true, readOnly: false, requests: [{ sql: CALL p() }, { sql: UPDATE t }] }
`;
const steps = [
  ["r", "a", null],
  ["w", "b", "it's"],
];
const begin = "BEGIN ISOLATION LEVEL REPEATABLE READ";

t.test("a transaction binds its values, and is one exchange in the report", async (t) => {
  const { port, seen } = await scriptedPostgres(t, () => undefined);
  const requests: unknown[] = [];
  const ask = requestClient(t, keys, [port], { onExchange: (...all) => requests.push(all[3]) });

  t.strictSame((await ask("txn", steps)).value, [["r", "a", 1], steps[1]]);
  t.same(seen, [`1 ${begin}`, "1 SELECT $1", "1 UPDATE $1 $2", "1 COMMIT"]);
  t.same(requests, [{ origin: "n1:1", line: `${begin}; SELECT 'a'; UPDATE 'b' 'it''s'; COMMIT` }]);
});

t.test("the outcome of a transaction depends on where and how it ends", async (t) => {
  const cases = [
    ["UPDATE", [said.error("40001")], "fail"],
    ["UPDATE", [said.error("40003")], "fail"],
    ["UPDATE", "close", "fail"],
    ["COMMIT", [said.error("40001")], "fail"],
    ["COMMIT", [said.error("XX123")], "fail"],
    ["COMMIT", [said.done("ROLLBACK")], "fail"],
    ["COMMIT", "close", "info"],
    ["COMMIT", [said.notice("SyncRepWaitForLSN"), said.done("COMMIT")], "info"],
    ["COMMIT", [said.notice("other"), said.done("COMMIT")], "ok"],
    ["COMMIT", [said.error("40001", "FATAL")], "info"],
    ...["40003", "08006", "57P01", "57014", "XX000"].map(
      (code) => ["COMMIT", [said.error(code)], "info"] as const,
    ),
  ] as const;
  for (const [at, [verb, reply, type]] of cases.entries()) {
    const { port, seen } = await scriptedPostgres(t, (statement, socket) => {
      if (!statement.startsWith(verb)) return undefined;
      if (reply !== "close") return reply;
      socket.destroy();
      return null;
    });
    t.match(await requestClient(t, keys, [port])("txn", steps), { type }, `case ${at}`);
    t.equal(seen.filter((one) => one.includes(verb)).length, 1, "nothing is sent twice");
    if (verb !== "COMMIT") t.notMatch(seen.join(), /COMMIT/);
  }
});

t.test("a conflict is rolled back, and a timeout costs the connection", async (t) => {
  const replies = [[said.error("40P01")], null];
  const { port, seen } = await scriptedPostgres(t, (statement) =>
    statement.startsWith("UPDATE") ? replies.shift() : undefined,
  );
  const ask = requestClient(t, keys, [port]);

  t.match(await ask("txn", [steps[1]]), { type: "fail", error: "40P01 no" });
  t.match(await ask("txn", [steps[1]], { patientMs: 300 }), { type: "fail", error: "timeout" });
  t.match(await ask("txn", [steps[1]]), { type: "ok" });
  t.same(
    seen.map((one) => one.split(" ", 2).join(" ")).join(),
    "1 BEGIN,1 UPDATE,1 ROLLBACK,1 BEGIN,1 UPDATE,2 BEGIN,2 UPDATE,2 COMMIT",
  );
});

t.test(
  "a transaction whose connection breaks in a pause does not go on in a new one",
  async (t) => {
    const { port, seen } = await scriptedPostgres(t, (statement, socket) => {
      if (statement.startsWith("SELECT")) setImmediate(() => socket.end());
      return undefined;
    });

    t.match(await requestClient(t, keys, [port])("txn", steps, { pauseMs: 50 }), { type: "fail" });
    t.notMatch(seen.join(), /2 [A-Z]|COMMIT/);
  },
);

t.test("only an error without effect can reject, and a procedure may have committed", async (t) => {
  let code = "23505";
  const { port } = await scriptedPostgres(t, (statement) =>
    /^(INSERT|UPDATE|CALL p\(\$)/.test(statement) ? [said.error(code)] : undefined,
  );
  const ask = requestClient(t, keys, [port]);

  t.match(await ask("insert", "v"), { type: "fail", error: "exists" });
  t.match(await ask("call"), { type: "info", error: "23505 no" });
  t.match(await ask("both"), { type: "info", error: "23505 no" });
  code = "40003";
  t.match(await ask("insert", "v"), { type: "info", error: "40003 no" });
});

t.test("an error can be impossible", async (t) => {
  for (const [code, malformed] of [
    ["42P01", true],
    ["40001", undefined],
  ] as const) {
    const { port } = await scriptedPostgres(t, () => [said.error(code)]);
    t.equal((await requestClient(t, keys, [port])("find")).malformed, malformed, code);
  }
});

t.test("a result on which an expression throws is marked", async (t) => {
  const { port } = await scriptedPostgres(t, () => undefined);
  const read = `{ sql: SELECT 1, value: "\${JSON.parse(rows[0].doc)}" }`;
  const file = `connection: { protocol: postgres }\nmodel: set\noperations: { add: { sql: INSERT }, read: ${read} }`;

  t.equal((await requestClient(t, file, [port])("read")).unparsed, true);
});

import t from "tap";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { statementsOf } from "../../call-proxy/names/sql-statement.ts";
import { firstWriteFrom, inConflict, startOfTransaction } from "./conflicts.ts";

function callsOf(...calls: [text: string, kind: SeenCall["kind"]][]): SeenCall[] {
  return calls.map(([text, kind]) => ({ name: text, text, kind, connection: 1 }) as SeenCall);
}

t.test("a transaction starts after its BEGIN, and includes its savepoints", async (t) => {
  const calls = callsOf(
    ["SELECT jobs", "read"],
    ["BEGIN", "boundary"],
    ["SAVEPOINT s", "boundary"],
    ["UPDATE jobs", "step"],
    ["ROLLBACK TO SAVEPOINT s", "boundary"],
    ["release savepoint s", "boundary"],
    ["COMMIT", "write"],
  );

  t.equal(startOfTransaction(calls, 6), 3);
  t.equal(firstWriteFrom(calls, 6, []), calls[3]);
});

t.test("a table counts although the text of its call is cut off", async (t) => {
  const sql = `SELECT 1 FROM a WHERE ${"b IS NULL OR ".repeat(20)}EXISTS (SELECT 1 FROM jobs)`;
  const [read] = statementsOf(sql, { isMysql: false, hasEscapes: false });

  t.notMatch(read?.text, "jobs");
  t.ok(inConflict([read as unknown as SeenCall], callsOf(["UPDATE jobs", "write"])));
});

t.test("a routine may conflict with any call to its store", async (t) => {
  const read = callsOf(["SELECT accounts", "read"]);

  for (const routine of ["CALL transfer", "SELECT transfer", "EVAL 1f2e lock"])
    t.ok(inConflict(callsOf([routine, "write"]), read), routine);
  t.notOk(inConflict(callsOf(["UPDATE transfer", "write"], ["SELECT jobs", "read"]), read));
});

t.test("without BEGIN, a transaction starts after the previous one", async (t) => {
  const calls = callsOf(
    ["SELECT jobs", "read"],
    ["ROLLBACK", "boundary"],
    ["SELECT jobs FOR UPDATE", "read"],
    ["UPDATE jobs", "step"],
    ["COMMIT", "write"],
  );

  t.equal(startOfTransaction(calls, 4), 2);
});

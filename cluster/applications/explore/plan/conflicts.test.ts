import t from "tap";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { nameCommand } from "../../call-proxy/names/redis-command.ts";
import { SqlSession } from "../../call-proxy/names/sql-session.ts";
import { statementsOf } from "../../call-proxy/names/sql-statement.ts";
import { firstWriteFrom, inConflict, startOfTransaction } from "./conflicts.ts";

/** The calls of one connection to a database. */
function callsOf(script: string, isAutocommit = true): SeenCall[] {
  const session = new SqlSession({ isMysql: false, hasEscapes: false });
  session.isAutocommit = isAutocommit;
  return statementsOf(script, session.dialect).map(
    (statement) => session.callOf([statement], [], 0)?.named as SeenCall,
  );
}

function redis(command: string): SeenCall[] {
  return [nameCommand(command.split(" ")) as SeenCall];
}

t.test("a transaction starts after its BEGIN, and includes its savepoints", async (t) => {
  const calls = callsOf(
    "SELECT a FROM jobs; BEGIN; SAVEPOINT s; UPDATE jobs SET a = 1; ROLLBACK TO SAVEPOINT s; release savepoint s; COMMIT",
  );

  t.equal(startOfTransaction(calls, 6), 3);
  t.equal(firstWriteFrom(calls, 6, []), calls[3]);
});

t.test("a table counts although the text of its call is cut off", async (t) => {
  const read = callsOf(
    `SELECT 1 FROM a WHERE ${"b IS NULL OR ".repeat(20)}EXISTS (SELECT 1 FROM jobs)`,
  );

  t.notMatch(read[0]?.text, "jobs");
  t.ok(inConflict(read, callsOf("UPDATE jobs SET a = 1")));
});

t.test("a key counts although its name looks like a hash, or is cut off", async (t) => {
  for (const key of ["feed", `${"section:".repeat(10)}list`])
    t.ok(inConflict(redis(`LPUSH ${key}`), redis(`LRANGE ${key}`)), key);
  t.notOk(inConflict(redis("LPUSH feed"), redis("LRANGE jobs")));
});

t.test("a routine may conflict with any call to its store", async (t) => {
  const read = callsOf("SELECT a FROM accounts");

  t.ok(inConflict(callsOf("CALL transfer(1)"), read));
  t.ok(inConflict(callsOf("SELECT transfer(1)"), read));
  t.ok(inConflict(redis("EVAL script 1 lock"), read));
  t.notOk(inConflict(callsOf("UPDATE transfer SET a = 1; SELECT a FROM jobs"), read));
});

t.test("without BEGIN, a transaction starts after the previous one", async (t) => {
  const calls = callsOf(
    "SELECT a FROM jobs; ROLLBACK; SELECT a FROM jobs FOR UPDATE; UPDATE jobs SET a = 1; COMMIT",
    false,
  );

  t.equal(startOfTransaction(calls, 4), 2);
});

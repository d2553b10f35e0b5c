import t from "tap";
import { writtenWordsOf } from "./names.ts";

t.test("the words of a write leave out the clauses that only read", async (t) => {
  const cases = {
    'UPDATE t SET "a-b" = ? WHERE (c < ? OR d IN (?)) AND e RETURNING f': "UPDATE t SET a-b",
    "update t set a = (select b from u where c), d = ? returning e": "update t set a d",
    "WITH n AS (SELECT a FROM t FOR UPDATE) UPDATE t SET c = ?": "WITH n AS UPDATE t SET c",
    "INSERT t SELECT a WHERE b ON CONFLICT (c) DO UPDATE SET d = ?": "INSERT t SET d",
    "INSERT t SELECT a WHERE b ON DUPLICATE KEY UPDATE c = ?": "INSERT t UPDATE c",
    "DELETE FROM t WHERE a; INSERT INTO u (b) VALUES (?, …": "DELETE FROM t INSERT INTO u b VALUES",
    'UPDATE t SET "where" = ?, a = ? RETURNING duplicate, `set`, b': "UPDATE t SET where a",
    "update t {where: ?} {$currentDate: {a: ?}}": "update t where currentDate a",
  };
  for (const [text, words] of Object.entries(cases)) t.equal(writtenWordsOf(text).join(" "), words);
});

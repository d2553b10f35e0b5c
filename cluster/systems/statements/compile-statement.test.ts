import t from "tap";
import { compileStatement } from "./compile-statement.ts";

t.test("only a statement that cannot write counts as a read", async (t) => {
  const compiler = { protocol: "postgres", text: () => () => 1, report: () => t.fail() } as const;
  const isRead = (sql: string) => compileStatement(sql, [], [], compiler).isRead;

  t.ok(isRead(`SELECT count(*) FROM "items" WHERE a IN ('f(')`));
  for (const call of ["add(1)", '"addItem"(1)', "`add`(1)", "NEXT VALUE FOR ids"])
    t.notOk(isRead(`SELECT ${call}`), call);
});

import t from "tap";
import { compileTemplate } from "../compile-template.ts";
import { headersUsedBy } from "./http-messages.ts";

t.test("only the headers that decide `errorIf` belong to an error", async (t) => {
  const errorIf = compileTemplate("${body.error || headers['x-error']}", ["headers", "body"]);
  const headers = { date: "today", "x-error": "not found" };
  const usedFor = (body: object) => headersUsedBy(errorIf, { status: 200, headers, body });

  t.same(usedFor({}), { "x-error": "not found" });
  t.equal(usedFor({ error: "busy" }), undefined);
});

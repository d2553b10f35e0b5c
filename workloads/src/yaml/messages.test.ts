import t from "tap";
import type { Schema } from "./schema.ts";
import { findSchemaProblems } from "./schema-problems.ts";
import { parseYamlSource } from "./yaml-source.ts";

function problemsOf(text: string, ofKey: Schema = {}): string[] {
  const source = parseYamlSource("f", text);
  const schema = { type: "object", properties: { a: ofKey } };
  const problems = source.problems[0]
    ? source.problems
    : findSchemaProblems(source.value, schema).map(source.locate);
  return problems.map(({ line, column, message }) => `${line}:${column} ${message}`);
}

t.test("a repeated entry is reported at the repetition", async (t) => {
  const list = { title: "a list", type: "array", uniqueItems: true };
  t.same(problemsOf("a: [x, y, x]", list), ['1:11 a[2]: "x" is listed twice; remove one']);
  t.same(problemsOf("a: [4, 4]", { anyOf: [{ type: "string" }, list] }), [
    "1:8 a[1]: 4 is listed twice; remove one",
  ]);
  t.same(problemsOf("a: [{ b: 1 }, { b: 1 }]", list), [
    '1:15 a[1]: {"b":1} is listed twice; remove one',
  ]);
});

t.test("text with a colon gets the advice to quote it", async (t) => {
  for (const text of ["a: note: b", "a: note:\nb: 1", "a: { b: note: c }", "a: [b: note: c]"])
    t.match(problemsOf(text), [/^1:\d+ .*put the text in quotes/], text);
  const texts = { type: "array", items: { type: "string" } };
  t.match(problemsOf("a:\n  - note: b", texts), [/^2:5 .*put the text in quotes/]);
  t.notMatch(problemsOf("a: 1\n  b: 2").join(), "quotes", "wrong indentation is no text");
});

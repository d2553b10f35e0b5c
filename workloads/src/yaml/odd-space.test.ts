import t from "tap";
import { parseYamlSource } from "./yaml-source.ts";

const problemsOf = (text: string): string[] =>
  parseYamlSource("f", text).problems.map(
    ({ line, column, message }) => `${line}:${column} ${message}`,
  );

t.test("a no-break space is the only error, and is reported at its position", async (t) => {
  const told = "expected a space, got a no-break space (U+00A0); replace it with a normal space";
  t.same(problemsOf("name:\u00a0 orders\nsummary: three\nsystem: x\n"), [`1:6 ${told}`]);
  t.same(problemsOf("a: 1\nkeys: { count:\u00a02 }\n"), [`2:15 ${told}`]);
  t.same(problemsOf("a: 1\n\u00a0\u00a0b: 2\n"), [`2:1 ${told}`]);
  t.same(problemsOf("ops:\n  -\u00a0{ f: get }\n  - { f: put }\n"), [`2:4 ${told}`]);
  t.same(
    problemsOf('summary: 5\u00a0s of "cuts"\n"a\u00a0b": 1\n'),
    [],
    "in a text it is a letter",
  );
});

t.test("a file that was copied with its Markdown fences gets a specific error", async (t) => {
  t.same(problemsOf("```yaml\nname: x\nkeys: { count: 2 }\n```\n"), [
    "1:1 expected YAML, got a Markdown code fence; remove the lines that start with ```",
  ]);
  t.same(problemsOf("summary: |\n  x\n  ```\n"), [], "in a text it is a part of it");
});

t.test("a carriage return alone ends a line", async (t) => {
  t.same(parseYamlSource("f", "name: x\rkeys: 2\r").value, { name: "x", keys: 2 });
  t.same(problemsOf("name: x\ra: 1\ra: 2\r"), [
    "3:1 a: duplicate key; a mapping can have each key only once",
  ]);
});

t.test("tabs are reported once", async (t) => {
  t.same(problemsOf("name: x\noperations:\n\t- f: get\n\t- f: put\nkeys:\n\tcount: 2\n"), [
    "3:1 expected spaces for indentation, got a tab here and in 2 more lines",
  ]);
  t.same(problemsOf("keys:\n\tcount: 2\n"), ["2:1 expected spaces for indentation, got a tab"]);
});

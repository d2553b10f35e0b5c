import t from "tap";
import { parseYamlSource } from "./yaml-source.ts";

const problemsOf = (text: string) => parseYamlSource("f.yaml", text, "compose").problems;
const lists = (levels: number) => `${"[".repeat(levels)}1${"]".repeat(levels)}`;
const lines = (count: number, line: (at: number) => string) =>
  Array.from({ length: count }, (_, at) => line(at)).join("\n");

t.test("an alias inside its own anchor is refused with its line", async (t) => {
  for (const text of ["a: 1\nb: &b {x: *b}", "a: &b\n  - [*b]", "a: &b\n  <<: *b"]) {
    t.match(problemsOf(text), [{ line: 2, message: /\*b is inside its own anchor/ }], text);
  }
  t.same(problemsOf("a: &a [&a 1, *a]\nb: *a"), [], "an anchor may be redefined inside itself");
});

t.test("more than 100 levels are refused with the line and the limit", async (t) => {
  const message = /at most 100 levels/;
  t.same(problemsOf(lists(100)), []);
  t.match(problemsOf(lists(101)), [{ line: 1, message }]);
  t.match(problemsOf(`a: 1\nb: ${lists(100_000)}`), [{ line: 2, message }]);
  t.match(problemsOf(`${"- ".repeat(100_000)}x`), [{ line: 1, message }]);
  t.match(problemsOf(lines(3000, (at) => `${" ".repeat(at)}a:`)), [{ line: 102, message }]);
  const chain = lines(3000, (at) => `a${at}: &a${at} [${at === 0 ? 1 : `*a${at - 1}`}]`);
  t.match(problemsOf(chain), [{ line: 100, message }], "through aliases");
});

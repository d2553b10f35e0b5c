import t from "tap";
import { splitWords } from "./split-words.ts";

t.test("a command is split as Compose does", async (t) => {
  const cases: readonly (readonly [string, readonly string[]])[] = [
    ["  etcd --name  n1\n", ["etcd", "--name", "n1"]],
    [`sh -c 'echo "a  b"' --x="c d"e`, ["sh", "-c", 'echo "a  b"', "--x=c de"]],
    [String.raw`a\ b "say \"hi\" \n" ''`, ["a b", String.raw`say "hi" \n`, ""]],
    ["", []],
  ];
  for (const [text, words] of cases) t.same(splitWords(text), words, text);
});

import t from "tap";
import { verbatimRow } from "../../../reports/summary/blocks.ts";
import { alignRows, verdictRow, wrap } from "./layout.ts";
import { createOutput } from "./output.ts";

t.test("wraps at spaces, and aligns the following lines with the first", async (t) => {
  t.strictSame(wrap("  a  ", "one two three four five six seven\n  eight", 28), [
    "  a  one two three four five",
    "     six seven",
    "       eight",
  ]);
});

t.test("never breaks a long word, a command in backticks or a verbatim row", async (t) => {
  const [path, command] = ["runs/a-very-long-name/report.html", "whitewater run kv --seed 7"];
  t.strictSame(wrap("", `see ${path} or \`${command}\`.`, 20), [
    "see",
    path,
    "or",
    `\`${command}\`.`,
  ]);
  t.strictSame(alignRows([verdictRow("vacuous", 3), verbatimRow("Reproduce", command)], 20), [
    ["  Verdict    VACUOUS (exit code", "             3)"],
    [`  Reproduce  ${command}`],
  ]);
});

t.test("rows are wrapped on a terminal only, and cannot inject a workflow command", async (t) => {
  const print = (stream: { isTTY?: boolean; columns?: number }, text: string): string => {
    let written = "";
    const stdout = { ...stream, write: (part: string) => (written += part) };
    createOutput({ json: false, stdout, stderr: stdout }).rows([{ label: "a", text }]);
    return written;
  };
  const [terminal, start] = [{ isTTY: true, columns: 25 }, "x".repeat(20)];
  t.equal(print({ columns: 25 }, `${start} y\u001b`), `  a  ${start} y\\u001b\n`);
  t.equal(print(terminal, `${start} y`), `  a  ${start}\n     y\n`);
  t.notMatch(print(terminal, `${start} ::error::y`), /^\s*::/m);
});

import t from "tap";
import { InputError } from "../../interfaces/errors.ts";
import { formatError } from "./errors.ts";
import { createOutput, visible, visiblePath } from "./output.ts";

function sink(isTTY: boolean): { isTTY: boolean; text: string; write(text: string): void } {
  return {
    isTTY,
    text: "",
    write(text) {
      this.text += text;
    },
  };
}

t.test("with --json, stdout holds exactly one JSON value", async (t) => {
  const stdout = sink(false);
  const stderr = sink(false);
  const output = createOutput({ json: true, stdout, stderr });

  output.progress("booting");
  output.note("seed 7");
  output.say("valid");
  output.json({ verdict: "valid" });

  t.equal(stdout.text, '{"verdict":"valid"}\n');
  t.equal(stderr.text, "booting\nseed 7\n");
});

t.test("off a terminal there are plain lines and no colours", async (t) => {
  const stdout = sink(false);
  const stderr = sink(false);
  const output = createOutput({ json: false, stdout, stderr });

  output.progress("booting");
  output.progress("booting");
  output.verdict("invalid", "a stale read");
  output.json({ ignored: true });

  t.equal(stdout.text, "invalid: a stale read\n");
  t.equal(stderr.text, "booting\n");
});

t.test("--quiet prints only the verdict line and warnings", async (t) => {
  const stdout = sink(false);
  const stderr = sink(true);
  const output = createOutput({ json: false, quiet: true, stdout, stderr });

  output.progress("booting");
  output.note("seed 7");
  output.verdict("invalid", "a stale read\n  of k1");
  output.say("report  report.html");
  output.warn("environment: the disk is full");

  t.equal(stdout.text, "invalid: a stale read\n");
  t.equal(stderr.text, "environment: the disk is full\n");
});

t.test(
  "on a terminal, progress rewrites one line, and permanent lines do not mix with it",
  async (t) => {
    const stdout = sink(true);
    const stderr = sink(true);
    const output = createOutput({ json: false, stdout, stderr });

    output.progress("one");
    output.progress("two");
    output.note("stays");

    t.equal(stderr.text, "\r\u001b[Kone\r\u001b[Ktwo\r\u001b[Kstays\n");
  },
);

t.test("text from a history cannot control the terminal", async (t) => {
  t.equal(
    visible("a\u001b[2J\u0007\r\u009b31m\u202eb\u007f"),
    "a\\u001b[2J\\u0007\\u000d\\u009b31m\\u202eb\\u007f",
  );
  t.equal(visible("é 漢 \n"), "é 漢 \n");
  t.equal(visiblePath("a\nb/c"), "a\\u000ab/c");
  const stderr = sink(true);
  const output = createOutput({ json: false, stdout: sink(true), stderr });
  output.note("\u001b[2J");
  t.equal(stderr.text, "\\u001b[2J\n");
});

t.test("no printed line becomes a GitHub workflow command", async (t) => {
  const text = "a\n::error::b\n \r ::warning::c\n##[error]d\n  because: e";
  const shown =
    /^a\\u000a::error::b\\u000a \\u000d ::warning::c\\u000a##\[error\]d\n {2}because: e$/;
  t.match(visible(text), shown);
  t.match(formatError(new InputError(text)), /^error: a\\u000a::error::b/);
  const stdout = sink(false);
  createOutput({ json: false, stdout, stderr: sink(false) }).say("::error::a\n::error::b");
  t.equal(stdout.text, "\\u000a::error::a\\u000a::error::b\n");
});

t.test("no way of printing passes an escape code to the terminal", async (t) => {
  const hostile = "a\u001b]0;title\u0007\u009b2J\u202e";
  for (const json of [false, true]) {
    const stream = sink(false);
    const output = createOutput({ json, stdout: stream, stderr: stream });

    for (const print of [output.say, output.paragraph, output.note, output.warn, output.progress])
      print(hostile);
    output.verdict("valid", hostile);
    output.json(hostile);

    t.notMatch(stream.text.replaceAll("\n", ""), /[\p{Cc}\u202e]/u);
    if (json) t.equal(JSON.parse(stream.text.trimEnd().split("\n").at(-1) ?? ""), hostile);
  }
});

import { spawnSync } from "node:child_process";
import { gzipSync } from "node:zlib";
import t from "tap";
import { outputSummary } from "./output-summary.ts";
import { unlessBinary } from "./plain-text.ts";

const failed = (script: string) =>
  outputSummary(spawnSync(process.execPath, ["-e", script], { encoding: "utf8" }).stderr);

t.test("an error of Node.js is its message, without frames and properties", async (t) => {
  const properties = "{ code: '42P01', detail: 1, hint: 2, line: 3, routine: { name: 'parse' } }";
  t.equal(
    failed(`throw Object.assign(new Error("no table jobs"), ${properties})`),
    "Error: no table jobs",
  );
  t.equal(
    failed(`throw new TypeError("fetch failed", { cause: new Error("ECONNREFUSED") })`),
    "TypeError: fetch failed | [cause]: Error: ECONNREFUSED",
  );
  t.match(failed(`require("absent")`), /^Error: Cannot find module 'absent'/);
});

t.test("the stack traces of other runtimes give way to their messages", async (t) => {
  const frames = (frame: string) => Array(30).fill(frame).join("\n");
  const cases = {
    "java.lang.IllegalStateException: no schema | Caused by: java.io.IOException: refused": `Starting\n\njava.lang.IllegalStateException: no schema\n${frames("\tat a.B.c(B.java:7)")}\nCaused by: java.io.IOException: refused\n\tat a.D.e(Native Method)\n\t... 30 more\n`,
    "KeyError: 'HOST'": `Traceback (most recent call last):\n${frames('  File "/a.py", line 3, in f\n    g()\n    ^^^')}\nKeyError: 'HOST'\n`,
    "panic: no seeds": `panic: no seeds\n\ngoroutine 1 [running]:\n${frames("main.f()\n\t/a.go:5 +0x27")}`,
    "a.rb:1:in 'f': no role (RuntimeError)": `a.rb:1:in 'f': no role (RuntimeError)\n${frames("\tfrom a.rb:2:in 'g'")}`,
    "Error: Cannot find module 'pg'": `Error: Cannot find module 'pg'\nRequire stack:\n${frames("- /app/knex.js")}\n${frames("    at f (/a.js:1:2)")}`,
    "Error: slow disk | retrying | giving up": `Error: slow disk\n${frames("    at f (/a.js:1:2)")}\nretrying\nretrying\ngiving up`,
  };
  for (const [summary, output] of Object.entries(cases)) t.equal(outputSummary(output), summary);
});

t.test("output without a stack trace keeps its last five lines", async (t) => {
  t.equal(outputSummary("1\n2\n\n3\n  at noon\n5\n6\n"), "2 | 3 | at noon | 5 | 6");
  t.equal(outputSummary("x".repeat(9000)).length, 301);
});

t.test("binary data is not quoted, but text in any encoding is", async (t) => {
  t.equal(unlessBinary(gzipSync("a response".repeat(9)).toString()), "(binary data)");
  for (const text of [Buffer.from("Größe übersteigt das zulässige Maximum", "latin1"), "a\tb\r\n"])
    t.equal(unlessBinary(`${text}`), `${text}`);
});

t.test("a password that no file declares is not quoted", async (t) => {
  t.equal(outputSummary("no postgres://shop:Kx81mmQpz7@db"), "no postgres://shop:***@db");
});

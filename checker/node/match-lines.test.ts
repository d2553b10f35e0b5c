import t from "tap";
import { checker } from "../checkers/logs.ts";
import { checkSafely } from "./check-safely.ts";
import { matchLines } from "./match-lines.ts";

const text = `panic: ${"a".repeat(80)}`;

t.test("every batch of a long log is matched", async (t) => {
  const lines = Array.from({ length: 2001 }, (_, at) => String(at));
  t.same(matchLines(/000|999/, lines), ["999", "1000", "1999", "2000"]);
});

t.test("a pattern that backtracks is stopped and named", async (t) => {
  t.throws(() => matchLines(/(a+)+b/, [text], { timeoutMs: 10 }), {
    message: "the log pattern /(a+)+b/ took more than 0.01 s",
  });
  const check = (options: object) => {
    const all = { ...options, logs: [{ node: "n1", lines: [{ text }] }] };
    const limits = { timeoutMs: 10, configurationsMax: 1 };
    return checkSafely((budget) => checker.check([], all, budget), limits).result;
  };
  const patterns = ["(a+)+b"];
  for (const options of [{ patterns, defaults: false }, { allow: patterns }])
    t.match(check(options), { verdict: "unknown", summary: "the log pattern /(a+)+b/" });
  t.match(
    check({ patterns }),
    { verdict: "invalid", summary: "the log pattern /(a+)+b/" },
    "it does not hide a panic",
  );
});

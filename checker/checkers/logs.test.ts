import t from "tap";
import type { CheckOptions } from "../contracts/checker.ts";
import { unlimited } from "../testing/script.ts";
import { type CheckedLog, checker } from "./logs.ts";

function check(lines: readonly string[], options: CheckOptions = {}) {
  const logs = [{ node: "n1", lines: lines.map((text) => ({ text })) }];
  return checker.check([], { logs, ...options }, unlimited);
}

function signatures(lines: readonly string[]): string[] {
  return check(lines).anomalies.map(({ detail }) =>
    detail?.kind === "log" ? detail.signature : "",
  );
}

t.test("the default patterns find crashes, and ignore routine errors", async (t) => {
  const errors = [
    "panic: runtime error: index out of range [3] with length 3",
    "fatal error: concurrent map writes",
    "thread 'main' panicked at src/main.rs:2:5:",
    '{"level":"fatal","ts":"2026-01-02T03:04:05.678Z","msg":"failed to open WAL"}',
    'time=2026-01-02T03:04:05Z level=panic msg="lost the log"',
    "WARNING: DATA RACE",
    "==12==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000010",
    "WARNING: ThreadSanitizer: data race (pid=9)",
    "a.c:3:5: runtime error: signed integer overflow",
    "db: log.c:10: append: Assertion `size > 0' failed.",
    "=== REDIS BUG REPORT START: Cut & paste starting from here ===",
    "[7] PANIC:  could not locate a valid checkpoint record",
    "[7] FATAL:  incorrect checksum in control file",
    "[7] LOG:  server process (PID 9) was terminated by signal 11: Segmentation fault",
    'Exception in thread "main" java.lang.IllegalStateException',
  ];
  const routine = [
    "[7] FATAL:  the database system is starting up",
    "[7] FATAL:  terminating connection due to administrator command",
    "[7] FATAL:  could not receive data from WAL stream: server closed the connection unexpectedly",
    '{"level":"warn","msg":"lost TCP streaming connection with remote peer","error":"EOF"}',
    "# Error condition on socket for SYNC: Connection refused",
    "nonfatal errors: 0, panics: 0",
  ];
  t.same(
    errors.filter((line) => check([line]).verdict !== "invalid"),
    [],
  );
  t.same(
    routine.filter((line) => check([line]).verdict !== "valid"),
    [],
  );
});

t.test("patterns add to the defaults, and allow overrides both", async (t) => {
  const lines = ["panic: known", "slow disk", "FATAL:  the database system is starting up"];
  const matches = (options: CheckOptions) => check(lines, options).stats?.["matches"];
  t.equal(matches({ patterns: ["slow (disk|network)"] }), 2);
  t.equal(matches({ patterns: ["slow"], defaults: false }), 1);
  t.equal(matches({ patterns: ["FATAL"], defaults: false }), 1, "also a routine line");
  t.match(check(lines, { patterns: ["slow"], allow: ["known$", "disk"] }), {
    verdict: /^valid$/,
    summary: "no errors in 3 log lines of 1 node; 3 matching lines allowed",
  });
});

t.test("an error is reported once, at its earliest line on any node", async (t) => {
  const logs: CheckedLog[] = [
    { node: "n1", lines: [{ text: "panic: index 7", time: 9e9 }] },
    {
      node: "n2",
      lines: [{ text: "up", time: 2e9 }, { text: "panic: index 8" }, { text: "main.go:1" }],
    },
  ];
  const { anomalies } = checker.check([], { logs }, unlimited);
  t.match(anomalies, [{ nodes: ["n2"], time: 2e9, observed: "n2 logged: panic: index 8" }]);
  t.same(
    anomalies.map(({ detail }) => detail),
    [
      {
        kind: "log",
        line: 2,
        lines: ["panic: index 8", "main.go:1"],
        isTimed: false,
        signature: "panic: index N",
        count: 2,
      },
    ],
  );
});

t.test("a signature has no timestamps, addresses or commas", async (t) => {
  t.same(
    signatures([
      "2026-01-02 03:04:05 [7] PANIC:  bad page 0x7f3a, from 10.0.0.2:5432 at Fri Jan  2 03:04:05 2026",
      "2027-11-12 13:14:15 [91] PANIC:  bad page 0xdeadbeef, from 172.18.0.11:80 at Sat Nov 13 13:14:15 2027",
      '{"level":"panic","ts":"2026-01-02T03:04:05Z","caller":"a.go:1","msg":"tocommit(7) is out of range"}',
    ]),
    ["PANIC: bad page N from N at N", "tocommit(N) is out of range"],
  );
});

t.test("without log lines nothing is claimed, and gaps are named", async (t) => {
  t.equal(checker.check([], {}, unlimited).verdict, "vacuous");
  t.equal(check([]).verdict, "vacuous");
  const logs: CheckedLog[] = [
    { node: "n1", lines: [{ text: "up" }], gap: "the log of n1 is truncated" },
    { node: "n2", lines: [] },
  ];
  t.match(
    checker.check([], { logs }, unlimited).summary,
    /no log of n2; the log of n1 is truncated$/,
  );
});

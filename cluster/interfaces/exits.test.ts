import t from "tap";
import { exitsResult } from "../run/verdict/checks/node-exits.ts";
import { endingOf, processExit } from "./exits.ts";

const byItself = { node: "n3", atNs: 5e9, ending: { code: 1, signal: null } };

t.test("the message passed to `fatal` is the exit reason", async (t) => {
  const log = "4.100000 leads term 3\n5.000000 fatal: the log has a hole at index 7\n";
  t.match(processExit({ ...byItself, log }), {
    reason: "the log has a hole at index 7 (exit status 1)",
    isFatal: true,
    lastLines: ["4.100000 leads term 3", "5.000000 fatal: the log has a hole at index 7"],
  });
});

t.test("the reason for an uncaught error is its message, not its stack", async (t) => {
  const stack = [
    "4.100000 leads term 3",
    "/whitewater/node.cjs:120",
    "    throw new RangeError('x');",
    "    ^",
    "",
    "AssertionError [ERR_ASSERTION]: commitIndex 9 is past the log's end 8",
    "    at Raft.commit (/whitewater/node.cjs:120:11) {",
    "  code: 'ERR_ASSERTION'",
    "}",
    "",
    "Node.js v18.20.4",
  ];
  t.match(processExit({ ...byItself, log: stack.join("\n") }), {
    reason: "AssertionError [ERR_ASSERTION]: commitIndex 9 is past the log's end 8 (exit status 1)",
    isFatal: false,
  });
});

t.test("a Go crash reports its cause and location, however many goroutines follow", async (t) => {
  const others = Array.from(
    { length: 300 },
    (_, at) => `goroutine ${at} [sleep]:\ntime.Sleep(0x1)`,
  );
  const why = "fatal error: concurrent map writes";
  const log = ["ready", why, "", "goroutine 7 [running]:", "kv.Put()", "", ...others].join("\n");
  const { reason, lastLines } = processExit({ ...byItself, ending: endingOf(2), log });
  t.equal(reason, `${why} (exit status 2)`);
  t.same(lastLines.slice(0, 3), [why, "goroutine 7 [running]:", "kv.Put()"]);
  t.equal(lastLines.length, 40);
});

t.test("the message of Go's `log.Fatal` is the exit reason", async (t) => {
  const log = "panic: of a life before\n2026/12/23 10:00:07.123456 the log has a hole at index 7\n";
  const { reason } = processExit({ ...byItself, log });
  t.equal(reason, "the log has a hole at index 7 (exit status 1)");
});

t.test("a Go data race is reported from its first line, without tabs", async (t) => {
  const race = ["WARNING: DATA RACE", "Write at 0x1 by goroutine 7:", "\tserver.go:64"];
  const log = ["ready", "=====", ...race, "====="].join("\n");
  t.match(processExit({ ...byItself, ending: endingOf(66), log }), {
    reason: "WARNING: DATA RACE (exit status 66)",
    lastLines: [race[0], race[1], /^ {2}server\.go:64$/],
  });
});

t.test("a node that logs no error is reported by its exit status or signal", async (t) => {
  const crashed = processExit({ ...byItself, ending: endingOf(139), log: "" });
  t.match(crashed, { reason: "killed by SIGSEGV", lastLines: [] });
  const left = processExit({ ...byItself, ending: endingOf(0), log: "5.0 leads term 3" });
  t.match(left, { reason: "exit status 0" });
});

t.test("long logs and long lines are truncated", async (t) => {
  const log = Array.from({ length: 100 }, (_, index) => `${index} ${"x".repeat(2000)}`).join("\n");
  const { lastLines } = processExit({ ...byItself, log });
  t.equal(lastLines.length, 20);
  t.match(lastLines.at(-1), /^99 /);
  t.ok(lastLines.every((line) => line.length <= 500));
});

t.test("a node that fails at every start is reported once, with its first exit", async (t) => {
  const log = "5.0 fatal: the log has a hole";
  const exits = [5e9, 7e9].map((atNs) => processExit({ ...byItself, atNs, log }));
  const { verdict, anomalies, stats } = exitsResult(exits);
  t.equal(verdict, "invalid");
  t.match(anomalies, [{ kind: "gave-up", time: 5e9, nodes: ["n3"] }]);
  t.equal(anomalies.length, 1);
  t.match(anomalies[0]?.detail, {
    kind: "exit",
    reason: /^the log has a hole/,
    isCorrupt: false,
    count: 2,
  });
  t.match(anomalies[0]?.observed, /^n3 crashed: the log has a hole/);
  t.same(stats, { lastLines: { n3: ["5.0 fatal: the log has a hole"] } });
});

t.test("an error keeps its message, however long its stack is", async (t) => {
  const exitAfter = (count: number, line: string) =>
    processExit({ ...byItself, log: `ready\nAbortError: lost\n${line.repeat(count)}Node.js` });
  for (const count of [18, 19, 30, 300]) {
    const { reason, lastLines } = exitAfter(count, "  at f\n");
    t.equal(reason, "AbortError: lost (exit status 1)");
    t.same([lastLines.length, lastLines.at(-1)], [Math.min(count + 2, 41), "Node.js"]);
  }
  t.equal(exitAfter(1, `${"  at f\n".repeat(30)}served\n`).reason, "exit status 1");
  t.equal(exitAfter(30, "served\n").reason, "exit status 1", "an error that the node survived");
});

t.test("an exit does not quote a key that no file declares", async (t) => {
  const exit = processExit({ ...byItself, log: 'Error: bad config {"apiKey":"ak93jdkeP02ls"}' });
  t.same(exit.lastLines, ['Error: bad config {"apiKey":"***"}']);
  t.notMatch(exit.reason, "ak93");
});

t.test("a long race report, or a panic without a trace, is still a panic", async (t) => {
  const after = (line: string) => Array<string>(30).fill(line).join("\n");
  const isPanic = (status: number, log: string) =>
    processExit({ ...byItself, ending: endingOf(status), log }).isPanic;

  t.ok(isPanic(66, `WARNING: DATA RACE\n${after("  main.f()\n    /a/b.go:12 +0x44")}`));
  t.ok(isPanic(101, `thread 'a' panicked at src/log.rs:3:5:\nno entry\n${after("INFO stopping")}`));
});

import t from "tap";
import { signatureOfExit } from "../run/verdict/checks/node-exits.ts";
import { crashDespite, endingOf, hitBug, processExit } from "./exits.ts";

const exitOf = (status: number, log: string) =>
  processExit({ node: "n1", atNs: 0, ending: endingOf(status), log });
const dump = "*** register 7f00 = 12\n".repeat(3000);
const backtrace = (n: number, top: string): string => `
store 0.0.0.0:1(logStackTrace+0x29) [0x56${n}]
store 0.0.0.0:1(sigsegvHandler+0xb2) [0x56${n}]
/lib/libc.so.6(+0x3fd70) [0x7f${n}]
/opt/kv.so(${top}+0x21b) [0x7f${n}]
/opt/kv.so(+0x41ef3) [0x7f${n}]
/opt/kv.so(runLoop+0x49) [0x7f${n}]
/opt/kv.so(main+0x49) [0x7f${n}]
${dump}`;
const segfault = (n: number): string =>
  `${n}:M 10:00:0${n}.1 # store crashed by signal: 11\nFailed assertion: <no assertion failed>${backtrace(n, "freeLink")}`;

/** Each log has a number where runs differ. */
const reports: readonly [status: number, log: (n: number) => string, signature: string][] = [
  [
    134,
    (n) => `store: raft.c:78${n}: tick: Assertion \`isOpen' failed.`,
    "tick: Assertion `isOpen' failed.",
  ],
  [
    139,
    (n) => `crashed by signal: 11\n# Failed assertion: isNew (db.c:${n})${backtrace(n, "dbAdd")}`,
    "Failed assertion: isNew (db.c:N) in dbAdd",
  ],
  [
    1,
    (n) => `ERROR Severe unrecoverable error, from thread : Sync:${n}\nERROR Exiting with code 1`,
    "unrecoverable error from thread : Sync:N",
  ],
  [139, segfault, "signal: 11 in freeLink < runLoop"],
  [139, (n) => `leads term ${n}`, "killed by SIGSEGV"],
  [
    1,
    (n) => `\n!!!!\nSTORE PANIC\n!!!!\n\nLog index (${n}) is not the snapshot's, aborting.\n`,
    "PANIC: Log index (N) is not the snapshot's aborting.",
  ],
  [
    1,
    (n) =>
      `==${n}==ERROR: AddressSanitizer: heap-use-after-free on address 0x${n}\n  #0 0x${n} in drop a.c:1\n  #1 0x${n} in close a.c:2\n${dump}`,
    "AddressSanitizer: heap-use-after-free in drop < close",
  ],
  [
    2,
    (n) =>
      `panic: tocommit(${n}) is out of range\n\ngoroutine ${n} [running]:\ngo.uber.org/zap.(*SugaredLogger).Panicf(...)\n\t/z.go:1\nexample.org/raft/v3.(*raftLog).commitTo(0xc0${n}, {0x1, 0x2})\n\t/log.go:2\n${dump}`,
    "panic: tocommit(N) is out of range in v3.(*raftLog).commitTo",
  ],
  [
    101,
    (n) =>
      `thread 'apply-${n}' panicked at src/log.rs:${n}:9:\nno entry ${n}\nstack backtrace:\n   0: rust_begin_unwind\n   1: core::panicking::panic_fmt\n   2: kv::log::term::h0123456789abcde${n}`,
    "panicked at src/log.rs:N: no entry N in kv::log::term",
  ],
  [
    1,
    (n) =>
      `Exception in thread "pool-${n}" java.lang.IllegalStateException: epoch ${n}\n\tat java.base/java.util.Objects.check(O.java:1)\n${"\tat kv.Peer.load(Peer.java:7)\n".repeat(50)}`,
    "java.lang.IllegalStateException: epoch N in kv.Peer.load",
  ],
  [
    1,
    (n) =>
      `Traceback (most recent call last):\n  File "kv.py", line 1, in main\n    apply()\n  File "kv.py", line ${n}, in apply\n    log[at]\nKeyError: ${n}`,
    "KeyError: N in apply",
  ],
  [
    1,
    (n) => `TypeError: entry ${n} is undefined\n    at Log.term (/kv.js:${n}:1)\n\nNode.js v22`,
    "TypeError: entry N is undefined in Log.term",
  ],
  [
    1,
    (n) => `{"level":"fatal","ts":"10:00:0${n}","msg":"failed to open the WAL of n${n}"}`,
    "failed to open the WAL of N",
  ],
  [1, (n) => `2027/01/05 10:00:0${n} a hole at ${n}`, "a hole at N"],
  [3, (n) => `FATAL: session ${n} ended\n${dump}`, "exit status 3"],
];

t.test("a crash has the same signature in every run", async (t) => {
  for (const [status, log, signature] of reports)
    for (const n of [1, 7]) t.equal(signatureOfExit(exitOf(status, log(n))), signature);
});

t.test("the quoted lines start at a cause that is far above the end", async (t) => {
  const { reason, lastLines } = exitOf(139, segfault(1));
  t.equal(reason, "signal: 11 in freeLink < runLoop (killed by SIGSEGV)");
  t.match(lastLines[0], "crashed by signal");
});

t.test("an error that follows a panic is not the reason", async (t) => {
  const { reason } = exitOf(1, "PANIC: no log\nError: the server closed the connection");
  t.equal(reason, "PANIC: no log (exit status 1)");
});

t.test("a signature has no secret", async (t) => {
  const exit = exitOf(2, 'panic: bad config {"apiKey":"akjdkePlsQwerty"}');
  t.equal(exit.report?.signature, 'panic: bad config {"apiKey":"***"}');
});

t.test("a program that refuses to run has hit no bug", async (t) => {
  t.notOk(hitBug(exitOf(1, '{"level":"fatal","msg":"this member was removed"}')));
  t.notOk(hitBug(exitOf(1, "ConnectionError: no peers")));
  t.notOk(hitBug(exitOf(1, "health check failed: no leader")));
  t.notOk(hitBug(exitOf(0, "PANIC is handled")));
  t.ok(hitBug(exitOf(134, "")));
  t.ok(hitBug(exitOf(1, "STORE PANIC\nno log")));
});

t.test("a kill hides no crash whose report has begun", async (t) => {
  t.ok(crashDespite("kill", exitOf(137, segfault(1))));
  t.notOk(crashDespite("kill", exitOf(137, "installed a handler for SIGSEGV")));
  t.notOk(
    crashDespite("kill", exitOf(137, "java.io.EOFException\n\tat kv.Peer.read(Peer.java:7)")),
  );
  t.notOk(
    crashDespite(
      "kill",
      exitOf(137, "SAML assertion check failed\n\tat kv.Login.run(Login.java:7)"),
    ),
  );
  t.notOk(crashDespite("kill", exitOf(137, "http: panic serving 1.2.3.4\nkv.handle(0x1)")));
});

t.test("an error that the process survived is not its crash", async (t) => {
  const assertion = "java.lang.AssertionError: assertion failed: x\n\tat kv.Log.add(Log.scala:1)\n";
  const mention =
    "dumps core on SIGSEGV\njava.net.ConnectException\n\tat kv.Peer.dial(Peer.java:1)\n";
  const panic = "thread 'w' panicked at a.rs:1:2:\nclosed\n   0: kv::net::send\n";
  for (const log of [assertion, mention, panic]) {
    for (const status of [1, 143]) t.equal(exitOf(status, log + dump).report, undefined);
    for (const status of [130, 137, 143]) t.equal(crashDespite("stop", exitOf(status, log)), null);
  }
  t.ok(hitBug(exitOf(101, panic + dump)));
  t.ok(hitBug(exitOf(1, panic + "   1: kv::run\n".repeat(50))), "its trace ends the log");
  t.match(crashDespite("stop", exitOf(139, segfault(1))), { signal: "SIGSEGV" });
  t.equal(crashDespite("stop", exitOf(137, segfault(1)))?.signal, null);
});

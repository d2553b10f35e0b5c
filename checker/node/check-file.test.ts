import { execFileSync } from "node:child_process";
import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import t from "tap";
import type { Model } from "../contracts/model.ts";
import type { HistoryHeader, Op } from "../history/history.ts";
import { formatHeader, formatOp } from "../history/op-codec.ts";
import { models } from "../models.ts";
import { checkFile } from "./check-file.ts";
import type { CheckFileInput } from "./check-file-messages.ts";
import { largeBytes } from "./check-large.ts";
import { streamHistory } from "./stream-history.ts";

const header: HistoryHeader = { whitewater: 1, run: "r", seed: 1, subject: "s", model: "register" };
const limits = { timeoutMs: 60_000, memoryBytes: 2 ** 29 };
const inNewThread = { ...limits, format: "auto", checker: "linearizable", options: {} };
const input = { ...inNewThread, reuseThread: true };

type Line = Omit<Op, "index" | "time">;

function textOf(lines: readonly Line[], model = header.model): string {
  const ops = lines.map((line, index) => formatOp({ index, time: index * 10, ...line }));
  return [formatHeader({ ...header, model }), ...ops, ""].join("\n");
}

const write = { process: 0, f: "write", value: "a" } as const;
const read = { process: 1, f: "read" } as const;
const stale: Line[] = [
  { type: "invoke", ...write },
  { type: "ok", ...write },
  { type: "invoke", ...read },
  { type: "ok", ...read, value: null },
];

t.test("a reused thread carries nothing over from one file to the next", async (t) => {
  const named = '{"process":"ann","type":"invoke","f":"write","value":1}\n';
  const dir = t.testdir({
    named,
    bad: textOf(stale),
    broken: "{:type",
    good: textOf(stale.slice(0, 2)),
  });
  let started = 0;
  const count = (): number => started++;
  process.on("worker", count);
  t.teardown(() => process.off("worker", count));
  const check = (name: string) =>
    checkFile({
      ...input,
      options: { model: "register" },
      file: join(dir, name),
    });

  t.same((await check("named")).facts?.clientNames, { 1000001: "ann" });
  t.equal((await check("bad")).result.verdict, "invalid");
  await t.rejects(check("broken"), { code: "E_HISTORY" });
  const good = await check("good");
  t.equal(good.result.verdict, "vacuous");
  t.same(good.facts?.clientNames ?? {}, {});
  t.ok(started < 4, `${started} threads for four files`);
});

t.test("a file is read and checked in one thread, with figures", async (t) => {
  const dir = t.testdir({
    bad: textOf(stale),
    cut: textOf(stale).slice(0, -9),
    none: textOf([]),
    zero: "",
  });

  const invalid = await checkFile({ ...inNewThread, file: join(dir, "bad") });
  t.equal(invalid.result.verdict, "invalid");
  t.match(invalid.facts, { format: "jsonl", model: "register", operationCount: 2, lines: 5 });
  t.match(invalid.core, [
    { index: 0, f: "write", input: "a", return: 1, callTime: 0, returnTime: 10 },
    { index: 2, f: "read", output: null, return: 3, callTime: 20, returnTime: 30 },
  ]);
  t.ok(invalid.checkMs > 0 && invalid.peakRssBytes < limits.memoryBytes);

  const cut = await checkFile({ ...input, file: join(dir, "cut") });
  t.match(cut, { result: { verdict: "vacuous" }, facts: { truncatedAtLine: 5 } });
  const none = await checkFile({ ...input, file: join(dir, "none") });
  t.match(none.result, { verdict: "vacuous", summary: "no operations to check" });
  const zero = await checkFile({ ...input, file: join(dir, "zero") });
  t.match(zero, {
    result: { verdict: "vacuous", summary: "no operations to check" },
    facts: { lines: 0 },
  });
  const stats = { ...input, checker: "stats", options: { okAtLeast: 1 } };
  const counted = await checkFile({ ...stats, file: join(dir, "bad") });
  t.equal(counted.result.verdict, "valid", "a checker of lines reads our own format");
});

t.test("the example in histories.md is invalid, as that page states", async (t) => {
  const page = readFileSync(
    new URL("../../cluster/docs/workloads/histories.md", import.meta.url),
    "utf8",
  );
  const [, example = ""] = /```jsonl.*\n([\s\S]*?)```/.exec(page) ?? [];
  const dir = t.testdir({ example });
  const { result, facts } = await checkFile({ ...input, file: join(dir, "example") });
  t.match(
    { result, facts },
    { result: { verdict: "invalid" }, facts: { format: "jsonl", lines: 5 } },
  );
});

t.test("a function that the checker does not support is rejected, mapped or ignored", async (t) => {
  const broadcast = { process: 0, f: "broadcast", value: 7 } as const;
  const reset = { process: 2, f: "reset" } as const;
  const lines: Line[] = [
    { type: "info", process: "nemesis", f: "partition" },
    { type: "invoke", ...broadcast },
    { type: "invoke", ...reset },
    { type: "ok", ...broadcast },
    { type: "ok", ...reset },
    { type: "invoke", ...read },
    { type: "ok", ...read, value: [7] },
  ];
  const file = join(t.testdir({ own: textOf(lines) }), "own");
  const toAdd = new Map([["broadcast", "add"]]);
  const both = new Map([...toAdd, ["reset", null] as const]);
  const message =
    /^line 3: op 1: .* has no function "broadcast", .*--map broadcast=add, .*--ignore broadcast/;
  const found = { result: { verdict: "valid" }, skipped: 1 };
  for (const checker of ["set", "set-full", "linearizable"]) {
    const options = checker === "linearizable" ? { model: "set" } : {};
    const asked = { ...input, file, checker, options };
    await t.rejects(checkFile(asked), { name: "HistoryError", message });
    await t.rejects(checkFile({ ...asked, functions: toAdd }), {
      message: /has no function "reset"/,
    });
    const { result, facts } = await checkFile({ ...asked, functions: both });
    t.match({ result, ...facts }, { ...found, operationCount: 2 });
  }
  const chooseModel = (): Model => models["set"] as Model;
  t.match(await streamHistory({ file, functions: both, chooseModel }), found);
});

t.test("input that cannot be checked is rejected", async (t) => {
  const dir = t.testdir({
    bad: textOf(stale),
    orphan: textOf(stale.slice(1)),
    log: "jepsen.util - 0 :invoke :read nil\n",
    "none.edn": "[]\n",
    gzip: gzipSync(textOf(stale)).subarray(0, 40),
    zstd: Buffer.of(0x28, 0xb5, 0x2f, 0xfd),
    gaps: textOf(stale).replace("\n", "\n\n\n"),
    "foreign.edn":
      "; by hand\n{:type :invoke :f :read :process 0\n :value nil}\n" +
      "{:type :invoke :f :write :process 1 :value 1}\n{:type :invoke :f :get :process 2}\n",
    hist1: '#{"format":"hist1","model":"cas"}\n\n0\t3\t0\t2\t0\t1\t2\t0\t0\t0\n',
    "foreign.log": "test starts\njepsen.util - 0 :invoke :pop nil\n",
  });
  execFileSync("mkfifo", [join(dir, "pipe")]);
  const register = { options: { model: "register" } };
  const cases: [Partial<CheckFileInput> & { file: string }, RegExp | object][] = [
    [{ file: "orphan" }, /line 2: process 0 completes an operation that it never invoked/],
    [{ file: "bad", options: { model: "kv" } }, /line 2: op 0: model kv has no function "write"/],
    [{ file: "bad", options: { model: "nope" } }, /unknown model "nope", expected one of: /],
    [{ file: "bad", checker: "nope" }, /unknown checker "nope", expected one of: /],
    [{ file: "bad", format: "nope" }, /unknown format "nope", expected one of: auto, /],
    [{ file: "log" }, /jepsen-log file does not name a model: choose one of: /],
    [
      { file: "log", checker: "answers", format: "edn" },
      /answers supports only jsonl and json, got edn/,
    ],
    [{ file: "log", checker: "stats" }, /stats supports only jsonl and json, got jepsen-log/],
    [{ file: "." }, /expected a file, got a directory$/],
    [{ file: "pipe" }, /expected a file, got a pipe: save its output to a file first$/],
    [{ file: "gzip" }, /cannot decompress .*gzip: the gzip file is truncated/],
    [
      { file: "zstd", format: "edn" },
      /zstd is compressed \(zstd\): decompress it first\. The supported/,
    ],
    [{ file: "gaps", options: { model: "kv" } }, /^line 4: op 0: model kv has no function "write"/],
    [{ file: "orphan", checker: "stats" }, /^line 2: process 0 completes/],
    [{ file: "foreign.edn", ...register }, /^line 5: op 2: model register has no function "get"/],
    [{ file: "hist1", ...register }, /^line 3: op 0: model register has no function "cas"/],
    [{ file: "foreign.log", ...register }, /^line 2: op 0: model register has no function "pop"/],
  ];
  for (const [{ file, ...more }, message] of cases) {
    const refused = checkFile({ ...input, ...more, file: join(dir, file) });
    await t.rejects(refused, { name: "HistoryError", message });
  }
  await t.rejects(checkFile({ ...input, file: join(dir, "absent") }), { code: "ENOENT" });
  const empty = { ...input, file: join(dir, "none.edn"), options: { model: "register" } };
  t.match((await checkFile(empty)).result, {
    verdict: "vacuous",
    summary: "no operations to check",
  });
});

t.test("a large file that times out while being read is unknown, with its progress", async (t) => {
  const file = join(t.testdir({}), "large");
  const rows = Array.from({ length: 50_000 }, (_, row) =>
    [row * 2, row * 2 + 1, 0, 1, row % 9, row + 1, 0, 0, 0, 0].join("\t"),
  );
  writeFileSync(file, ['#{"format":"hist1","model":"reg"}', ...rows, ""].join("\n"));
  // Everything after the first chunk is a sparse hole that is never read.
  truncateSync(file, largeBytes + 1);
  // On a busy machine, the supervisor's timer would end the thread before it reports.
  t.capture(globalThis, "setTimeout");
  const { result, facts } = await checkFile({ ...inNewThread, file, timeoutMs: 0 });
  t.match(result, {
    verdict: "unknown",
    summary: /^time ran out after [\d,]+ operations \(0% of/,
  });
  t.ok(Number(facts?.operationCount) > 1_000, `${facts?.operationCount} operations`);
});

t.test("the time limit holds", async (t) => {
  // Forty concurrent appends of two elements, and a read that ends with a third element.
  const processes = Array.from({ length: 40 }, (_, process) => process);
  const appends = processes.map((process) => ({ process, f: "append", value: `v${process % 2}` }));
  const hard: Line[] = [
    ...appends.map((append) => ({ type: "invoke" as const, ...append })),
    ...appends.map((append) => ({ type: "ok" as const, ...append })),
    { type: "invoke", process: 0, f: "read" },
    {
      type: "ok",
      process: 0,
      f: "read",
      value: [...appends.slice(1).map(({ value }) => value), "x"],
    },
  ];
  const dir = t.testdir({ hard: textOf(hard, "append-list") });

  const timeoutMs = 200;
  const slow = await checkFile({ ...input, file: join(dir, "hard"), timeoutMs });
  if (slow.result.verdict === "unknown") {
    t.match(slow.result.summary, /time ran out|timed out after 200 ms/);
    if (slow.result.summary.startsWith("time ran out"))
      t.match(slow.result.progress, { of: Number, due: { index: Number } });
    t.ok(slow.checkMs >= timeoutMs * 0.9, `${slow.checkMs} ms`);
  } else t.equal(slow.result.verdict, "invalid", "whoever finds it sooner is right");
});

t.test("functions are mapped for checkers of whole lines too", async (t) => {
  const own = { process: 0, f: "store" } as const;
  const other = { process: 1, f: "heartbeat" } as const;
  const lines: Line[] = [own, other].flatMap((call) => [
    { type: "invoke", ...call },
    { type: "ok", ...call },
  ]);
  const file = join(t.testdir({ own: textOf(lines) }), "own");
  const functions = new Map([
    ["store", "write"],
    ["heartbeat", null],
  ]);
  const options = { okAtLeast: 1 };

  const { result } = await checkFile({ ...input, file, checker: "stats", options, functions });

  t.match(result, { verdict: /^valid$/, stats: { byFunction: { write: { ok: 1 } } } });
  t.notMatch(JSON.stringify(result.stats), /heartbeat|store|ignored/);
});

t.test("a nil result of a function mapped to read is ignored, like that of a read", async (t) => {
  const lines = ["invoke", "ok"].map(
    (type) => `{:type :${type}, :f :get-x, :value nil, :process 0}\n`,
  );
  const file = join(t.testdir({ own: lines.join("") }), "own");
  const options = { model: "register" };
  const { facts } = await checkFile({
    ...input,
    file,
    options,
    functions: new Map([["get-x", "read"]]),
  });
  t.match(facts, { nilReads: 1, operationCount: 0 });
});

t.test("a history begins with the given initial value", async (t) => {
  const file = join(
    t.testdir({
      own: textOf([
        { type: "invoke", ...read },
        { type: "ok", ...read, value: 42 },
      ]),
    }),
    "own",
  );

  const begun = await checkFile({ ...input, file, initial: 42 });
  t.equal(begun.result.verdict, "valid");
  const empty = await checkFile({ ...input, file });
  t.equal(empty.result.verdict, "invalid");
  await t.rejects(checkFile({ ...input, file, initial: 42, checker: "set" }), {
    message: /checker set does not accept an initial value/,
  });
});

t.test("a certain invalid verdict survives a timeout during the explanation", async (t) => {
  // The verdict is immediate, but examining each operation of the key again takes ten times as long.
  const count = 80_000;
  const rows = Array.from({ length: count }, (_, row) =>
    [row * 2, row * 2 + 1, 0, 1, 0, row % 5, 0, 0, 0, 0].join("\t"),
  );
  const read = [2 * count, 2 * count + 1, 0, 0, 0, 0, 0, 0, 7, 0].join("\t");
  const text = ['#{"format":"hist1","model":"reg"}', ...rows, read, ""].join("\n");
  const file = join(t.testdir({ long: text }), "long");

  // Longer than Node's maximum timer.
  const whole = await checkFile({ ...inNewThread, file, timeoutMs: 800 * 3_600_000 });
  t.match(whole.result.anomalies, [{ operation: count, isMinimal: true }]);

  // Both durations depend on the machine, which may stall, so bisect for a limit between the two.
  let [tooShort, tooLong] = [0, whole.checkMs];
  for (let attempt = 0; attempt < 20; attempt += 1) {
    const timeoutMs = Math.round((tooShort + tooLong) / 2);
    const { result } = await checkFile({ ...inNewThread, file, timeoutMs });
    const reason = result.anomalies[0]?.reason ?? "";
    if (result.verdict === "unknown") tooShort = timeoutMs;
    else if (result.anomalies[0]?.isMinimal === true) tooLong = timeoutMs;
    else {
      t.equal(result.verdict, "invalid");
      t.match(reason, /; the explanation is incomplete: /);
      return;
    }
  }
  t.fail("no limit ended the explanation alone");
});

t.test("a checker of nemesis lines needs no operation", async (t) => {
  const value = { boot: 2, isKilled: false, problem: "api exited" };
  const line = { index: 0, time: 0, process: "nemesis", type: "info", f: "start-trial", value };
  const file = join(t.testdir({ boots: `${JSON.stringify(line)}\n` }), "boots");
  const { result } = await checkFile({ ...input, file, checker: "starts", options: {} });
  t.match(result, { verdict: "unknown", summary: "api exited" });
});

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { checkFile } from "../node/check-file.ts";
import type { CheckFileInput } from "../node/check-file-messages.ts";

const file = join(t.testdir(), "history");

/** One acknowledged operation in EDN, without times. */
function done(f: string, input: string, output = input): string {
  const line = (type: string, value: string) => `{:process 0 :type :${type} :f :${f} ${value}}\n`;
  const field = (value: string) => (value === "" ? "" : `:value ${value}`);
  return line("invoke", field(input)) + line("ok", field(output));
}

const read = (result: string): string => done("read", "nil", result);

async function verdictOf(history: string, check: Partial<CheckFileInput>): Promise<string> {
  writeFileSync(file, history);
  const limits = { timeoutMs: 60_000, memoryBytes: 2 ** 31, reuseThread: true };
  const defaults = { file, format: "auto", checker: "linearizable", options: {} };
  return (await checkFile({ ...defaults, ...limits, ...check })).result.verdict;
}

t.test("a read of nil after an add or an append saw an empty object", async (t) => {
  for (const [f, result, check] of [
    ["add", "[1]", { checker: "set-full" }],
    ["add", "[1]", { checker: "set" }],
    ["add", "[1]", { checker: "session-guarantees" }],
    ["add", "1", { checker: "counter" }],
    ["append", "[1]", { options: { model: "append-list" } }],
  ] as const) {
    const history = done(f, "1") + read(result) + read("nil");
    t.equal(await verdictOf(history, check), "invalid", JSON.stringify(check));
    t.equal(await verdictOf(history, { ...check, nil: "unknown" }), "valid");
  }
});

t.test("a read without a result is not taken for an empty one", async (t) => {
  const check = { checker: "set-full" };
  t.equal(await verdictOf(done("add", "1") + read("[1]") + read(""), check), "valid");
  const keyed = (result: string) => done("add", "[5 1]") + done("read", "[5 nil]", result);
  t.equal(await verdictOf(keyed("nil"), check), "vacuous");
  t.equal(await verdictOf(keyed("[5 nil]"), check), "invalid");
});

t.test("a clock that steps back does not hide a stale read", async (t) => {
  const history = [
    done("write", "[0 1]") + done("write", "[0 2]") + done("write", "[1 1]"),
    done("read", "[1 nil]", "[1 1]") + done("read", "[0 nil]", "[0 1]"),
  ].join("");
  const check = { checker: "staleness", options: { settledMs: 5000, versionsMax: 0 } };
  for (const [line, seconds] of [
    ["the acknowledgement", [1, 2, 4, 3, 5, 6, 90, 91, 92, 93]],
    ["the read", [1, 2, 3, 4, 5, 6, 90, 92, 91, 93]],
  ] as const) {
    const times = seconds.values();
    const timed = history.replaceAll("{", () => `{:time ${times.next().value}000000000 `);
    t.equal(await verdictOf(timed, check), "invalid", line);
  }
});

t.test("without times, a read that lags is not known to be settled", async (t) => {
  const options = { settledMs: 5000, versionsMax: 0 };
  for (const [checker, f, results] of [
    ["counter", "add", { valid: "3", unknown: "1", invalid: "9" }],
    ["set", "add", { valid: "[1 2]", unknown: "[1]", invalid: "[9]" }],
    ["staleness", "write", { valid: "2", unknown: "1", invalid: "9" }],
  ] as const) {
    for (const [verdict, result] of Object.entries(results)) {
      const history = done(f, "1") + done(f, "2") + read(result);
      t.equal(await verdictOf(history, { checker, options }), verdict, `${checker}: ${result}`);
    }
  }
});

t.test("a write without its argument is refused, but a register may store nil", async (t) => {
  const message = /^line 3: op 2: expected a value in the invocation of/;
  for (const [f, argument, check] of [
    ["write", "", { options: { model: "cas-register" } }],
    ["write", "", { checker: "causal" }],
    ["add", "nil", { options: { model: "set" } }],
    ["add", "nil", { checker: "set" }],
    ["append", "", { options: { model: "append-list" } }],
    ["enqueue", "nil", { options: { model: "queue" } }],
    ["enqueue", "", { checker: "queue" }],
  ] as const)
    await t.rejects(verdictOf(done(f, "1") + done(f, argument, "2"), check), { message }, f);
  const register = { options: { model: "register" }, nil: "absent" } as const;
  t.equal(
    await verdictOf(done("write", "1") + done("write", "nil") + read("nil"), register),
    "valid",
  );
  t.equal(await verdictOf("op,value,start,end\nwrite,,1,2\nread,,3,4\n", register), "valid");
});

t.test("a committed transaction must repeat its writes", async (t) => {
  const history = done("txn", "[[:w 1 1] [:w 2 1]]", "[[:w 1 1]]");
  await t.rejects(verdictOf(history, { checker: "transactions" }), /repeat the writes/);
});

t.test("a missing time gives neither a short latency nor a high rate", async (t) => {
  const json = (time: string) =>
    `{"process":0,"type":"invoke","f":"write"${time}}\n{"process":0,"type":"ok","f":"write"}\n`;
  for (const history of [json(',"time":5'), read("1").replace(":f", ":time 5 :f")]) {
    const latency = { checker: "service", options: { p99BelowMs: 1 } };
    await t.rejects(verdictOf(history, latency), { message: /^line 2: expected a time/ });
    const errors = { checker: "service", options: { errorsBelow: "99%" } };
    t.equal(await verdictOf(history, errors), "vacuous");
  }
  const options = { okAtLeast: 1, rateAtLeastPerSecond: 100 };
  t.equal(await verdictOf(json(""), { checker: "stats", options }), "vacuous");
});

import { join } from "node:path";
import type { Op } from "porcupine-ts";
import t from "tap";
import { lookupOf } from "../explanation/anomaly-analysis.ts";
import { describeCall, describeResult, resultOf } from "../wording/describe.ts";
import { packTable, unpackTable } from "./packed-table.ts";
import { readTable } from "./read-table.ts";
import { tableOf } from "./table-builder.ts";

const ops = [
  { f: "write", value: "v1" },
  { f: "release", value: { version: 3 }, custom: "write" as const },
].flatMap((call, at): Op[] => [
  { index: 2 * at, time: at, process: 0, type: "invoke", key: "k", ...call },
  { index: 2 * at + 1, time: at, process: 0, type: "ok", key: "k", ...call },
]);
const header = { whitewater: 1, run: "r", seed: 1, subject: "s", model: "register" };

t.test("a custom operation is shown as it is, and explains no built-in operation", async (t) => {
  const lines = [{ ...header, customOperations: ["release"] }, ...ops];
  const folder = t.testdir({ history: lines.map((line) => `${JSON.stringify(line)}\n`).join("") });
  const stored = await readTable(join(folder, "history"));
  for (const table of [tableOf(ops), unpackTable(packTable(stored))]) {
    const custom = table.at(1);
    t.same([describeCall(custom), describeResult(custom)], ['release k {"version":3}', "ok"]);
    t.same(
      lookupOf(table)
        .onKey("k")
        .map(({ f }) => f),
      ["write"],
    );
  }
});

t.test("only a call that the system served is shown as rejected", async (t) => {
  const shown = (error: string) =>
    describeResult({ ...tableOf(ops).at(0), outcome: "fail", error });
  t.same(["not sent", "ErrVersion"].map(shown), ["failed: not sent", "rejected: ErrVersion"]);
});

t.test("a stored custom operation keeps the difference between rejected and failed", async (t) => {
  const ends = [{ error: "taken", rejected: true }, { error: "not sent" }].flatMap((end, at) => [
    { index: 2 * at, time: at, process: 0, type: "invoke", f: "book", custom: "write" },
    { index: 2 * at + 1, time: at, process: 0, type: "fail", f: "book", ...end },
  ]);
  const lines = [{ ...header, customOperations: ["book"] }, ...ends];
  const folder = t.testdir({ history: lines.map((line) => `${JSON.stringify(line)}\n`).join("") });
  const table = unpackTable(packTable(await readTable(join(folder, "history"))));
  t.same(
    [0, 1].map((row) => describeResult(table.at(row))),
    ["rejected: taken", "failed: not sent"],
  );
});

t.test("a completion that repeats its argument has no result", async (t) => {
  const input = { value: "v1", version: 17 };
  const put = { ...tableOf(ops).at(0), f: "put", input, output: { ...input } };
  t.strictSame([describeResult(put), resultOf(put)], ["ok: version 18", undefined]);
  t.equal(describeResult({ ...put, f: "append", input: "v1", output: "v1" }), "ok");
  t.equal(resultOf({ ...put, f: "add", input: 1, output: 1 }), 1, "a counter's value stays");
  t.equal(
    resultOf({ ...put, f: "read", input: null, output: null }),
    null,
    "so does an empty read",
  );
});

import { join } from "node:path";
import { gzipSync } from "node:zlib";
import t from "tap";
import { checkers } from "../checkers.ts";
import { unlimited } from "../testing/script.ts";
import { checkFile } from "./check-file.ts";
import { readHistory } from "./read-history.ts";

const events = [
  { process: 0, type: "invoke", f: "write", value: 1 },
  { process: 0, type: "ok", f: "write", value: 1 },
  { process: 1, type: "invoke", f: "read", value: null },
  { process: 1, type: "ok", f: "read", value: 2 },
];
const linesOf = (write: (event: (typeof events)[number]) => string): string =>
  events.map((event) => `${write(event)}\n`).join("");
const csv = "client,op,value,a,b\n1,read,2,3,4\n0,write,1,1,2\n";
const columns = { call: "a", return: "b" };

t.test("the library reads the same history from every format, also compressed", async (t) => {
  const files = {
    jsonl: linesOf((event) => JSON.stringify(event)),
    json: JSON.stringify(events, null, 2),
    edn: linesOf(
      (e) => `{:process ${e.process} :type :${e.type} :f :${e.f} :value ${e.value ?? "nil"}}`,
    ),
    "jepsen-log": linesOf((e) => `${e.process}\t:${e.type}\t:${e.f}\t${e.value ?? "nil"}`),
    hist1:
      '#{"format":"hist1","model":"reg"}\n0\t1\t0\t1\t0\t1\t0\t0\t0\t0\n2\t3\t1\t0\t0\t0\t0\t0\t2\t0\n',
    csv: gzipSync(csv),
  };
  const dir = t.testdir(files);
  for (const format of Object.keys(files)) {
    const { ops, source } = await readHistory(join(dir, format), { columns });
    t.equal(source?.format, format);
    t.match(ops, [events[0], { type: "ok" }, { type: "invoke", f: "read" }, events[3]], format);
    const result = checkers["linearizable"]?.check(ops, { model: "register" }, unlimited);
    t.equal(result?.verdict, "invalid", format);
  }
});

t.test("an error in a compressed file of records names the record's line", async (t) => {
  const file = join(t.testdir({ packed: gzipSync(csv) }), "packed");
  const limits = { timeoutMs: 60_000, memoryBytes: 2 ** 29 };
  const input = { ...limits, file, columns, format: "auto", checker: "linearizable" };
  await t.rejects(checkFile({ ...input, options: { model: "kv" } }), {
    message: /^line 3: op 0: model kv has no function "write"/,
  });
});

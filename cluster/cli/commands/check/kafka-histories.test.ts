import { join } from "node:path";
import { checkFile } from "porcupine-ts/node";
import t from "tap";
import { callCli } from "../../testing/call-cli.ts";
import { checkerFor } from "./choose-checker.ts";

const op = (f: string, call: string, result = call, type = "ok"): string =>
  `{:type :invoke, :process 0, :f :${f}, :value ${call}}\n{:type :${type}, :process 0, :f :${f}, :value ${result}}\n`;

const historyOn = (key: string): string =>
  op("assign", `[${key} 8]`) +
  op("send", `[[:send ${key} 1]]`, `[[:send ${key} [0 1]]]`) +
  op("debug-topic-partitions", `(${key} 8)`, "{}") +
  op("assign", `[${key} 8], :seek-to-beginning? true`) +
  op("poll", "[[:poll]]", `[[:poll {${key} [[0 1]]}]]`);

t.test("Kafka histories of Jepsen and Maelstrom need no flags", async (t) => {
  const folder = t.testdir({
    jepsen: historyOn("7"),
    maelstrom: historyOn('"7"') + op("crash", "nil", "nil", "info"),
    aborted: historyOn(":x") + op("txn", "[[:poll]]", "[[:poll {:x [[5 1]]}]]", "fail"),
    malformed: historyOn("7") + op("poll", "[[:poll]]", "[[:poll {7 [1]}]]"),
  });
  const check = async (name: string) => {
    const file = join(folder, name);
    const limits = { timeoutMs: 60_000, memoryBytes: 2 ** 31, reuseThread: true };
    return (await checkFile({ file, format: "auto", ...checkerFor(file, null), ...limits })).result;
  };

  t.equal((await check("jepsen")).verdict, "valid");
  t.equal((await check("maelstrom")).verdict, "valid");
  t.match((await check("aborted")).summary, "1 duplicate message");
  await t.rejects(check("malformed"), { message: "line 11: op 10 (poll): expected {key:" });
});

t.test("a partitioned log is recognized in any order of the fields", async (t) => {
  const folder = t.testdir({ log: '{"value":{"k":[[0,"a"]]},"type":"ok","f":"poll"}\n' });

  t.equal(checkerFor(join(folder, "log"), null).checker, "partitioned-log");
});

t.test("a folder is checked by its history.txt if only that has the final polls", async (t) => {
  const start = historyOn('"7"') + op("assign", '["7"]');
  const complete = start + op("poll", "[[:poll]]", '[[:poll {"7" [[0 2]]}]]');
  const text = complete.replace(
    /^\{:type (\S+), :process 0, :f (\S+), :value (.*?)(, :seek.*)?\}$/gm,
    "0\t$1\t$2\t$3",
  );
  const folder = t.testdir({
    lacking: { "history.edn": start + op("poll", "[[:poll]]"), "history.txt": text },
    complete: { "history.edn": complete, "history.txt": text },
  });

  for (const [name, format] of [
    ["lacking", "jepsen-log"],
    ["complete", "edn"],
  ] as const) {
    const { stdout } = await callCli("check", join(folder, name), "--json");
    t.match(JSON.parse(stdout), { verdict: "invalid", format });
  }
});

t.test("a log is recognized even if every poll is empty", async (t) => {
  const log = ["send", "assign", "poll"].map((f) => JSON.stringify({ type: "ok", f, value: {} }));
  const folder = t.testdir({ log: log.join("\n"), other: '{"f":"write","value":"send poll"}' });

  t.equal(checkerFor(join(folder, "log"), null).checker, "partitioned-log");
  t.equal(checkerFor(join(folder, "other"), null).checker, "linearizable");
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { countFromLoad } from "./count-from-load.ts";

t.test(
  "timestamps in the nodes' files are rebased to the start of the load, and nothing else changes",
  async (t) => {
    const trace = (mono: number): string =>
      `{"mono":${mono},"wall":17,"node":"n1","inc":1,"seq":0,"kind":"start"}\n`;
    const message = (mono: number): string =>
      `{"mono":${mono},"kind":"send","peer":"n2","id":"1","value":{"mono":5,"kind":"x"}}\n`;
    const run = t.testdir({
      trace: { "n1.jsonl": `${trace(2e9)}{"mo${trace(7_500_000_000)}` },
      messages: { "n1.jsonl": message(7_500_000_000) },
      "kubernetes.jsonl": '{"time":2000000000,"kind":"pod"}\n',
      logs: { "n1.log": "2.000001 starts\n  12.5 apples\n7.250000 caf\u00e9 2.000\n" },
    });

    await countFromLoad(run, 5e9, "trace", "messages", "logs", "kubernetes.jsonl");

    const read = (file: string): string => readFileSync(join(run, file), "utf8");
    t.equal(read("trace/n1.jsonl"), `${trace(-3e9)}{"mo${trace(2_500_000_000)}`, "a torn line too");
    t.equal(read("messages/n1.jsonl"), message(2_500_000_000));
    t.equal(read("kubernetes.jsonl"), '{"time":-3000000000,"kind":"pod"}\n');
    t.equal(read("logs/n1.log"), "-2.999999 starts\n  12.5 apples\n2.250000 caf\u00e9 2.000\n");
  },
);

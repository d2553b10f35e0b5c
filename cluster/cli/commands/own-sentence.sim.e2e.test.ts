import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { callCliIn } from "../testing/call-cli.ts";

t.test("a new finding has its own sentence, although a known one leads its run", async (t) => {
  const folder = t.testdir({
    "logs.yaml": `name: logs
system: raft-kv
nodes: 3
rate: 20/s
duration: 2s
operations: [{ f: put }, { f: get }]
check: [{ checker: linearizable, model: versioned-kv }, { checker: logs, patterns: [starting in term, became leader] }]`,
    "night.yaml": "name: night\nworkloads: [./logs.yaml]\nseeds: [3]\nshrink: off",
    "known.yaml":
      "raft-kv, logged error (logs), starting in term N with N entries after index N: harmless",
  });
  const flags = ["night.yaml", "--driver", "sim", "--baseline", "known.yaml"];
  const campaign = (...more: string[]) => callCliIn(folder, "campaign", ...flags, ...more);
  const read = (file: string) => readFileSync(join(folder, "a", "out", file), "utf8");
  const own = /logged: became leader/;

  t.match((await campaign("--out", "a/out")).stdout, /New .*Example.*became\s+leader.*Known/s);
  t.match(read("report.md"), /## New findings\n\n.*\n\n- \*\*Example.*logged: became leader/);
  t.match(read("junit.xml"), /<failure message="[^"]*logged: became leader/);
  t.match(JSON.parse((await campaign("--out", "b/out", "--json")).stdout).findings, [
    { finding: /became leader/, isInBaseline: false, sentence: own },
    { finding: /starting in/, isInBaseline: true, sentence: /logged: starting in/ },
  ]);
});

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { callCli } from "../testing/call-cli.ts";

const lines = [
  { whitewater: 1, run: "r", seed: 1, subject: "raft-kv", model: "register" },
  { index: 0, time: 1, process: 0, type: "invoke", f: "write", key: "k", value: "a" },
  { index: 1, time: 2, process: "nemesis", type: "info", f: "inject", value: { id: "p1" } },
  { index: 2, time: 3, process: 0, type: "ok", f: "write", key: "k" },
];
const history = lines.map((line) => `${JSON.stringify(line)}\n`).join("");

t.test("a history is exported as EDN, and check reads it", async (t) => {
  const folder = t.testdir({ "history.jsonl": `${history}{"index":3,"ti`, bad: "no history\n" });
  const at = (file: string): string => join(folder, file);

  const exported = await callCli("export", at("history.jsonl"), "--out", at("h.edn"));
  t.equal(exported.code, 0, exported.stderr);
  t.match(exported.stderr, /3 history lines to .*h\.edn/);
  t.match(readFileSync(at("h.edn"), "utf8"), /:f :write, :value \["k" "a"\]\}\n.*:nemesis/);
  const checked = await callCli("check", at("h.edn"), "--model", "register", "--json");
  t.match(JSON.parse(checked.stdout), { verdict: "vacuous", operationCount: 1, format: "edn" });

  const again = await callCli("export", at("history.jsonl"), "--out", at("h.edn"));
  t.match(again, { code: 64, stderr: /h\.edn already exists/ });
  const refused = await callCli("export", at("bad"), "--out", at("b.edn"));
  t.match(refused, { code: 64, stderr: /line 1 is not JSON/ });
  t.notOk(existsSync(at("b.edn")), "no half of a file is left");
});

t.test("a run is exported as a trace, from its folder or its history", async (t) => {
  const folder = t.testdir();
  const run = join(folder, "run");
  const args = [
    "sim-default",
    "--nemesis",
    "none",
    "--duration",
    "500ms",
    "--driver",
    "sim",
    "--seed",
    "3",
    "--out",
    run,
  ];
  await callCli("run", ...args);

  const exported = await callCli(
    "export",
    run,
    "--format",
    "trace",
    "--out",
    join(folder, "t.json"),
  );
  t.equal(exported.code, 0, exported.stderr);
  const { traceEvents } = JSON.parse(readFileSync(join(folder, "t.json"), "utf8"));
  t.ok(traceEvents.some((event: { cat?: string }) => event.cat === "role"));
  const same = await callCli(
    "export",
    join(run, "history.jsonl"),
    "--format",
    "trace",
    "--out",
    "-",
  );
  t.same(JSON.parse(same.stdout).traceEvents, traceEvents);

  const missing = join(folder, "missing");
  const refused = await callCli("export", missing, "--format", "trace", "--out", join(folder, "x"));
  t.match(refused, { code: 64, stderr: /cannot export/ });
  t.notOk(existsSync(join(folder, "x")), "no empty file is left");

  const toTrace = (out: string) => callCli("export", run, "--format", "trace", "--out", out);
  t.match(await toTrace(join(folder, "t.json")), { code: 64, stderr: /t\.json already exists/ });
  t.match(await toTrace(join(missing, "t.json")), { code: 64, stderr: /cannot export/ });
});

t.test(
  "the meaning of a nil read is an option for other tools' files, and is recorded in exported ones",
  async (t) => {
    const read = [
      { index: 3, time: 4, process: 1, type: "invoke", f: "read", key: "k" },
      { index: 4, time: 5, process: 1, type: "ok", f: "read", key: "k" },
    ].map((line) => `${JSON.stringify(line)}\n`);
    const folder = t.testdir({ "history.jsonl": history + read.join("") });
    const at = (file: string): string => join(folder, file);
    await callCli("export", at("history.jsonl"), "--out", at("own.edn"));
    const [first = "", ...rest] = readFileSync(at("own.edn"), "utf8").split("\n");
    t.match(first, /^; .*--nil absent/);
    writeFileSync(at("other.edn"), rest.join("\n"));

    const check = async (file: string, ...flags: string[]) => {
      const { stdout, stderr } = await callCli(
        ...["check", at(file), "--model", "register", "--json", ...flags],
      );
      return { verdict: JSON.parse(stdout).verdict, stderr };
    };
    t.match(await check("history.jsonl"), { verdict: "invalid" });
    t.match(await check("own.edn"), { verdict: "invalid" });
    t.match(await check("other.edn", "--nil", "absent"), { verdict: "invalid" });
    t.match(await check("other.edn"), { verdict: "vacuous", stderr: /ignored 1 read of nil/ });
  },
);

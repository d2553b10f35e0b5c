import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { formatOp } from "porcupine-ts/internal";
import t from "tap";
import { startCli } from "../../../tools/testing/cli.ts";
import { callCli } from "../../testing/call-cli.ts";

const header = '{"whitewater":1,"run":"r","seed":1,"subject":"kvsrv","model":"versioned-kv"}\n';

/** A get that overlaps no other operation and returns `version`. */
function get(index: number, version: number): string {
  const common = { process: 0, f: "get", key: "k" };
  const value = { value: version === 0 ? null : "x", version };
  const call: Op = { index, time: index, type: "invoke", ...common };
  const answer: Op = { index: index + 1, time: index + 1, type: "ok", ...common, value };
  return `${formatOp(call)}\n${formatOp(answer)}\n`;
}

t.test("--follow reports a violation immediately and exits when the run ends", async (t) => {
  const dir = t.testdir({ "history.jsonl": `${header}${get(0, 0)}` });
  const file = join(dir, "history.jsonl");
  const { child, until, ended } = startCli(["check", file, "--follow", "--json"]);

  await until(/1 operation so far/);
  appendFileSync(file, get(2, 1));
  await until(/ on k at op 2/);
  t.equal(child.exitCode, null, "it goes on until the run is over");
  appendFileSync(file, get(4, 0));
  writeFileSync(join(dir, "result.json"), "{}");
  const { code, stdout } = await ended;

  t.equal(code, 1);
  const followed = JSON.parse(stdout);
  t.match(followed, { verdict: "invalid", operationCount: 3, lines: 7, model: "versioned-kv" });
  const checked = await callCli("check", file, "--json");
  t.same(
    Object.keys(followed),
    Object.keys(JSON.parse(checked.stdout)),
    "the keys of a plain check",
  );
});

t.test("--follow exits with 130 on Ctrl-C", async (t) => {
  const file = join(t.testdir({ "h.jsonl": `${header}${get(0, 0)}` }), "h.jsonl");
  const { child, until, ended } = startCli(["check", file, "--follow", "--json"]);
  await until(/1 operation so far/);
  child.kill("SIGINT");
  const { code, stdout } = await ended;

  t.equal(code, 130);
  t.match(JSON.parse(stdout), { verdict: /^valid$/, operationCount: 1 });
});

t.test("--follow rejects what it cannot check", async (t) => {
  const file = join(t.testdir({ "h.jsonl": `${header}${get(0, 0)}` }), "h.jsonl");
  const stats = await callCli("check", file, "--follow", "--checker", "stats");
  t.equal(stats.code, 64);
  t.match(stats.stderr, /--follow supports only the linearizable checker/);
  const absent = await callCli("check", `${file}.absent`, "--follow");
  t.equal(absent.code, 64);
  t.match(absent.stderr, /cannot read .*absent/);
});

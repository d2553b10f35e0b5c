import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import t from "tap";
import { readResult } from "../../../reports/store/run-folder.ts";
import { runCli } from "../../testing/cli.ts";
import { callCli } from "../testing/call-cli.ts";
import { announceRun } from "./announce-run.ts";
import { verdictRow } from "./layout.ts";
import { createOutput } from "./output.ts";

const folder = t.testdir();

function simulate(out: string, ...args: string[]): ReturnType<typeof runCli> {
  return runCli(
    "run",
    "quickstart",
    "--driver",
    "sim",
    "--seed",
    "56",
    "--out",
    join(folder, out),
    ...args,
  );
}

/** The summary of a stored run on a terminal of 60 columns, without colours. */
async function onTerminal(runDir: string): Promise<string> {
  let text = "";
  const stdout = { isTTY: true, columns: 60, write: (part: string) => (text += part) };
  const result = await readResult(runDir);
  await announceRun(
    createOutput({ json: false, stdout, stderr: stdout }),
    runDir,
    result,
    verdictRow(result.verdict, 1),
  );
  return stripVTControlCharacters(text);
}

t.test("an invalid run prints its checks, then its anomaly once, then the totals", async (t) => {
  const { code, stdout, stderr } = await simulate("invalid", "--bug", "M28");
  t.equal(code, 1, stderr);
  t.match(stdout.split("\n\n"), [
    /^quickstart · raft-kv with planted bug M28 · 5 nodes · sim driver · seed 56$/,
    /^ {2}✗ linearizable +Stale read on k2(\n {2}✓ .*){6}$/,
    /^ {2}Stale read on k2 .*5 keys.*(\n {4}8\.\d+ s {2}client \d+ {2}get k2 → .*){2}\n {4}Expected /,
    /^ {2}Verdict +INVALID \(exit code 1\)\n {2}Operations +3,190 .*\n {2}Faults +9 of 9 took effect: 3 /,
  ]);
  t.match(stderr, /^\[10\.9s\] kill n1$.*^\[12\.2s\] restart n1$/ms);
  t.notMatch(stderr, /[{}]|stale/i);

  const runDir = join(folder, "invalid");
  t.match(await callCli("report", runDir), {
    code: 0,
    stdout: /Stale read on k2.*Verdict +INVALID\n/s,
  });
  const wide = (await onTerminal(runDir)).split("\n").filter(({ length }) => length > 60);
  t.same(
    wide.filter((line) => !/^ {2}(Logs|Report|Reproduce) /.test(line)),
    [],
  );
  t.match(wide.at(-1), (await readResult(runDir)).repeat);

  rmSync(join(runDir, "history.jsonl"));
  t.match(
    await onTerminal(runDir),
    /✗ linearizable.*client\s+154.*Verdict +INVALID/s,
    "without its files",
  );
});

t.test("a pass says how many failures were expected rejections", async (t) => {
  const { stdout } = await simulate("valid");
  const lines = readFileSync(join(folder, "valid", "history.jsonl"), "utf8")
    .trim()
    .split("\n");
  const failed = lines.map((line) => JSON.parse(line)).filter(({ type }) => type === "fail");
  const conflicts = failed.filter(({ error }) => error === "ErrVersion").length;
  t.ok(conflicts < failed.length, "some operations failed for another reason");
  t.match(stdout, `${failed.length} failed (${conflicts} expected rejections: ErrVersion)`);
  t.match(stdout, "VALID (exit code 0)");
});

t.test("a vacuous run has its own mark, and says what to change", async (t) => {
  const { stdout } = await simulate("vacuous", "--duration", "1s", "--nemesis", "none");
  t.match(
    stdout,
    /\n {2}○ stats .*\n {4}○ Too few writes .*workload\.yaml.*VACUOUS \(exit code 3\)/s,
  );
});

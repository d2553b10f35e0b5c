import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import t from "tap";
import { readResult, readRun, writeResult } from "../../../reports/store/run-folder.ts";
import { withWrongLookup } from "../../../reports/testing/lookup-run.ts";
import { nextSteps } from "../../../reports/wording/next-steps.ts";
import { callCli } from "../testing/call-cli.ts";
import { announceRun } from "./announce-run.ts";
import { verdictRow } from "./layout.ts";
import { createOutput } from "./output.ts";

/** Puts conflict with each other, and fail for another reason while the nodes are down. */
const folder = t.testdir({
  "puts.yaml": `name: puts
system: raft-kv
nodes: 3
duration: 4s
rate: 200/s
timeout: 100ms
keys: { count: 1 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis:
  script:
    - { at: 500ms, action: inject, id: kill-1, fault: kill, instance: { targets: [n1, n2, n3] } }
    - { at: 1200ms, action: heal, id: kill-1 }
after: { settle: 100ms }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 5 }]
`,
});

const puts = join(folder, "puts.yaml");

function simulate(out: string, ...args: string[]): ReturnType<typeof callCli> {
  return callCli("run", "--driver", "sim", "--seed", "1", "--out", join(folder, out), ...args);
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
    verdictRow(result.verdict, 1).text,
  );
  return stripVTControlCharacters(text);
}

t.test("an invalid run prints its checks, then its anomaly once, then the totals", async (t) => {
  const { code, stdout, stderr } = await simulate(
    "invalid",
    "kvsrv-unreliable",
    "--bug",
    "K1",
    "--duration",
    "1s",
  );
  t.equal(code, 1, stderr);
  t.match(stdout, /^ {2}✗ linearizable .*→.*Verdict +INVALID \(exit code 1\)/ms);
  t.notMatch(stderr, /[{}]|anomaly/, "the log has no JSON, and does not repeat the anomaly");

  const runDir = join(folder, "invalid");
  t.match(await callCli("report", runDir), {
    code: 0,
    stdout: /→.*Verdict +INVALID\n/s,
  });
  const wide = (await onTerminal(runDir)).split("\n").filter(({ length }) => length > 60);
  t.same(
    wide.filter((line) => !/^ {2}(Logs|Report|Reproduce) | whitewater /.test(line)),
    [],
  );
  t.match(wide.join("\n"), (await readResult(runDir)).repeat);
  t.match(stdout, /Next steps\n.* repro (\S+invalid)\n.* shrink \1\n.* bundle \1\n$/);

  const tally = { same: 6, other: 1, clean: 3, undecided: 2 };
  writeFileSync(join(runDir, "repro.json"), JSON.stringify(tally));
  const [before, after] = [{ faults: 9 }, { faults: 1, nodes: 3, clients: 2 }];
  const record = { before, after, verified: true, stopped: "done" };
  writeFileSync(join(runDir, "shrink.json"), JSON.stringify(record));
  cpSync(join(runDir, "result.json"), join(runDir, "shrunk", "result.json"));
  const diagnosed = /recurred in 6 of 10 runs .*3 nodes, 2 clients and 1 fault \(down from 9\)/s;
  t.match((await callCli("report", runDir)).stdout, diagnosed);
  const markdown = readFileSync(join(runDir, "report.md"), "utf8");
  t.match(markdown, diagnosed);
  t.match(markdown, /\(shrunk\/report\.html\).* bundle \S+invalid\n```\n$/s);
  t.notMatch(markdown, /whitewater\S* (repro|shrink) /, "finished steps are not listed");
  const target = { launcher: ["ww"], runDir: "my run", hasImage: true, shrunk: "smaller" };
  t.match(nextSteps({ ...target, done: { repro: true } }), [
    { label: "Continue to minimize", command: "ww shrink 'my run'" },
    { command: "ww bisect 'my run/shrunk' --images " },
  ]);

  rmSync(join(runDir, "history.jsonl"));
  t.match(
    await onTerminal(runDir),
    /✗ linearizable.*client\s+\d+.*Verdict +INVALID/s,
    "without its files",
  );
});

t.test("a pass logs its faults with times, and counts the expected rejections", async (t) => {
  const { stdout, stderr } = await simulate("valid", puts);
  const [kill] = (await readResult(join(folder, "valid"))).faults;
  const stamp = (ns?: number | null): string => `[${(Number(ns) / 1e9).toFixed(1)}s]`;
  t.match(
    stderr,
    `${stamp(kill?.injectedAt)} kill n1, n2, n3\n${stamp(kill?.healedAt)} restart n1, n2, n3\n`,
  );
  const lines = readFileSync(join(folder, "valid", "history.jsonl"), "utf8")
    .trim()
    .split("\n");
  const failed = lines.map((line) => JSON.parse(line)).filter(({ type }) => type === "fail");
  const conflicts = failed.filter(({ error }) => error === "ErrVersion").length;
  t.ok(conflicts < failed.length, "some operations failed for another reason");
  t.match(stdout, `${conflicts} rejected, ${failed.length - conflicts} failed`);
  t.match(stdout, "VALID (exit code 0)");
  t.notMatch(stdout, "Next steps");
});

t.test("a vacuous run has its own mark, and says what to change", async (t) => {
  const { stdout } = await simulate("vacuous", puts, "--duration", "10ms", "--nemesis", "none");
  t.match(
    stdout,
    /\n {2}○ check +stats: .*\n {2}○ load +too few writes .*VACUOUS \(exit code 3\): \d+ of .*workload\.yaml/s,
  );
});

t.test("a lookup prints its wrong value, the errors and the unchecked calls", async (t) => {
  const runDir = join(folder, "lookup");
  await simulate("lookup", puts);
  await writeResult(runDir, withWrongLookup(await readRun(runDir)).result);

  const text = await onTerminal(runDir);

  t.match(text, "Observed: body.categories was [1] (GET /posts/7).");
  t.match(text, "Expected: body.categories[0] === 2 (after publish).");
  t.match(text, /Likely cause: kill on db.*api \(2 times\) \| Error/s);
  t.match(text, /INVALID .* 537 operations\s+unchecked\n +Unchecked +their ids are unknown/);
  t.notMatch(text, /raw text|title/);
});

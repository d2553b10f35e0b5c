// Runs in its own process, because it adds secrets to those that the process knows.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { trialResults } from "../../../reports/explanation/by-checker/trial-view.ts";
import { readResult } from "../../../reports/store/run-folder.ts";
import { findingCommands } from "../../../reports/wording/finding-commands.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { callCliIn } from "../testing/call-cli.ts";
import { blogFiles } from "../testing/racy-blog.ts";

const secret = "Zq7-never-shown";
process.env["BLOG_KEY"] = secret;
const files = blogFiles(true);
const sources = t.testdir({
  ...files,
  "blind.yaml": files["system.yaml"].replace(/^explore:.*/m, ""),
  "night.yaml":
    "{ name: night, workloads: [system.yaml], seeds: [1], explore: true, exploreParts: 1, shrink: 5m }",
  empty: {},
});
// Inside the checkout, `repro` would leave its run in reports/runs.
const folder = mkdtempSync(join(tmpdir(), "whitewater-explore-"));
cpSync(sources, folder, { recursive: true });
t.teardown(() => rmSync(folder, { recursive: true }));
const local = ["--driver", "process"];
const [lostEdit, wrongCount] = ["blog, lost effect, retitle+tag", "blog, wrong number, like+like"];
const run = "out/night/runs/explore-blog-none-1";
const read = (...path: string[]) => readFileSync(resolve(folder, ...path), "utf8");
const pairsOf = ({ checks }: { checks: readonly { stats?: unknown }[] }): string[] =>
  checks.flatMap(({ stats }) => Object(stats).pairs ?? []).map(({ name }) => name);

async function command(code: number, ...args: string[]) {
  const end = await callCliIn(folder, ...args);
  assert.equal(end.code, code, end.stdout + end.stderr);
  return end;
}

t.test("a campaign explores, and a baseline accepts one pair at a time", async (t) => {
  // The first shard has only the exploration.
  const campaign = ["campaign", "night.yaml", ...local, "--shard", "1/2", "--out", "out/night"];
  const { stdout, stderr } = await command(1, ...campaign, "--budget", "15m");
  t.match(stdout, "2 new findings");
  t.match(read(run, "workload.yaml"), /duration: (8\d\d|900)s/, "it gets the rest of the budget");
  t.notMatch(stdout + stderr, /shrink/);
  t.match(stdout, "explore system.yaml --driver process --only retitle+tag,like+like --seed 1\n");

  const again = [...campaign, "--resume", "--baseline", "known.yaml"];
  writeFileSync(join(folder, "known.yaml"), `${lostEdit}: known`);
  t.match(
    (await command(1, ...again)).stdout,
    /New +blog, wrong number, like\+like \(1 run\)\s+Example .*likes was 2/,
  );
  writeFileSync(join(folder, "known.yaml"), `${lostEdit}: known\n${wrongCount}: known`);
  // A finished campaign that passed exits with 3, because nothing ran.
  t.match(
    JSON.parse((await command(3, ...again, "--json")).stdout).findings,
    [lostEdit, wrongCount].map((finding) => ({ finding, isInBaseline: true })),
  );
});

t.test("the stored run is checked and reported offline, and has no secret", async (t) => {
  t.match((await command(1, "check", run)).stdout, /retitle and tag ran at once/);
  rmSync(join(folder, run, "report.md"));
  await command(0, "report", run);
  t.match(read(run, "report.md"), /\| body\.likes +\| 2 +\| 1 +\|/);
  t.match(read(run, "junit.xml"), /<failure.*retitle and tag ran at once/);
  t.match(read(run, "history.jsonl"), /"session":"\*{3}#\w{16}","mailer":"\*{3}#\w{16}"/);
  t.notOk(read(run, "history.jsonl").includes(secret));
});

t.test("a finding that is not the first is replayed from another folder", async (t) => {
  const runDir = join(folder, run);
  const [, second] = trialResults(await readResult(runDir))[0]?.[1] ?? [];
  const [replay] = findingCommands(
    { ...second },
    { launcher: [], runDir, hasImage: false, done: {} },
  );
  const words = execFileSync("sh", ["-c", `printf '%s\\n' ${replay?.command}`], {
    encoding: "utf8",
  });
  const { stdout, stderr } = await callCliIn(t.testdir(), ...words.trim().split("\n"));
  t.match(stdout + stderr, /1\. Wrong number.*Save: .* save \S+ 1\n.*1 of 1 pair tested/s);
});

t.test("the printed line accepts its result", async (t) => {
  const args = ["explore", "system.yaml", ...local, "--only", "like+like"];
  const { stdout: first } = await command(1, ...args, "--out", "out/first");
  const [line = ""] = first.match(/blog, wrong-number.*: accepted/) ?? [];
  t.match(first, /Verdict +INVALID.*1 of 1 pair tested/);
  t.ok(read("out/first/report.md").includes(line));
  t.ok((await command(1, "check", "out/first")).stdout.includes(line));
  t.match(read("out/first/junit.xml"), 'name="finding wrong-number, race');

  writeFileSync(join(folder, "accepted.yaml"), line);
  const { stdout } = await command(
    0,
    ...args,
    "--baseline",
    "accepted.yaml",
    "--out",
    "out/second",
  );
  t.match(stdout, /Accepted\s+\[\S+\] body.likes was.*--baseline accepted.yaml/s);
});

t.test("`repro` and a bundle repeat only the worst pair, and `shrink` refuses", async (t) => {
  t.match((await command(64, "shrink", run)).stderr, /cannot be shrunk.*--only/s);
  await command(1, "repro", run, "--runs", "1");
  t.match(JSON.parse(read(run, "repro.json")), { same: 1 });

  t.notMatch(
    (await command(0, "bundle", run, "--context-limit", "20", "--out", "empty")).stdout,
    "shrink",
  );
  const name = "blog-lost-effect-retitle-tag";
  t.match(read("empty", `${name}.md`), "Send the two marked requests at once");
  execFileSync("tar", ["-xzf", `${name}.tar.gz`], { cwd: join(folder, "empty") });
  // From here on, only the bundle has the bugs.
  writeFileSync(join(folder, "blog.mjs"), blogFiles(false)["blog.mjs"]);
  const flags = ["--trust", "--json", "--out", "out/unpacked"];
  const { stdout } = await command(1, "run", `empty/${name}/run`, ...flags);
  t.same(pairsOf(JSON.parse(stdout)), ["retitle+tag"]);
});

t.test("the printed command and the API pass after the fix", async (t) => {
  const words = JSON.parse(read(run, "result.json")).repeat.split(" ");
  await command(0, ...words.slice(words.indexOf("explore")), "--out", "out/fixed");
  t.match(
    JSON.parse(read("out/fixed/result.json")).sentence,
    /^No anomalies: 2 of 2 pairs passed in 24 trials with \d+ controls\b.*could not read the calls/,
  );
  t.notMatch(read("out/fixed/report.md"), /## Faults|never read/i);

  const library = pathToFileURL(join(projectRoot, "dist/cluster/cli/library.js")).href;
  const { explore }: typeof import("../library.ts") = await import(library);
  const options = { driver: "process", only: ["like+like"], out: join(folder, "out/api") } as const;
  const outcome = await explore(join(folder, "system.yaml"), options);
  t.same([outcome.verdict, pairsOf(outcome)], ["valid", ["like+like"]]);
});

t.test("an interrupted exploration is no pass", async (t) => {
  writeFileSync(join(folder, "slow.yaml"), files["system.yaml"].replace("100ms", "5m"));
  const cli = startCli(["explore", "slow.yaml", ...local, "--out", "out/stopped"], folder);
  await cli.until(/ [1-9]\d* trials done/);
  cli.child.kill("SIGINT");
  t.equal((await cli.ended).code, 130);
  t.match(JSON.parse(read("out/stopped/result.json")), { verdict: "unknown", interrupted: true });
});

t.test("a file with nothing to observe is refused before the boot", async (t) => {
  const { stderr } = await command(64, "explore", "blind.yaml", ...local);
  t.match(stderr, /nothing to observe.*reads:/s);
  t.notMatch(stderr, "running with seed");
});

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { inflateRawSync } from "node:zlib";
import t from "tap";
import { readCampaignLog } from "../../reports/campaign/files/campaign-log.ts";
import { readCampaign } from "../../reports/campaign/files/read-campaign.ts";
import { readRunLog } from "../../reports/campaign/files/run-log.ts";
import { serveStore } from "../../reports/server/server.ts";
import { readRate, readShrunk } from "../../reports/store/diagnosis.ts";
import { readRun } from "../../reports/store/run-folder.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { callCli } from "./testing/call-cli.ts";

// `testdata/README.md` says what each release wrote.
const testdata = join(projectRoot, "cluster/cli/testdata");
const store = t.testdir();
for (const name of readdirSync(testdata).filter((one) => one.endsWith(".tar.gz")))
  execFileSync("tar", ["-xzf", join(testdata, name), "-C", store]);
const releases = readdirSync(store);
const files = readdirSync(store, { recursive: true, encoding: "utf8" });
const runs = files.filter((file) => file.endsWith("result.json")).map(dirname);
const campaignRun = "nightly/runs/tiny-raft-kv-own-M20-1";

const at = (...path: string[]): string => join(store, ...path);
const read = (...path: string[]): string => readFileSync(at(...path), "utf8");
const linesOf = (...path: string[]): string[] =>
  read(...path)
    .trimEnd()
    .split("\n");

async function json(...args: string[]) {
  const { stdout, stderr } = await callCli(...args, "--json");
  return stdout === "" ? stderr : JSON.parse(stdout);
}

t.equal(runs.length, 14, "the archives have all their runs");

for (const run of runs.filter((one) => !/(program|application)-run/.test(one))) {
  t.test(`${run} opens whole, and is checked, exported and reported`, async (t) => {
    const stored = JSON.parse(read(run, "result.json"));
    const [, ...ops] = linesOf(run, "history.jsonl").map((line) => JSON.parse(line));
    const operationCount = ops.filter(({ type }) => type === "invoke").length;
    const { verdict } = stored.checks.find(
      (one: { checker: string }) => one.checker === "linearizable",
    );

    const { result, trace } = await readRun(at(run));
    t.has(result, stored);
    for (const node of result.nodes.filter((one) => existsSync(at(run, `trace/${one}.jsonl`))))
      t.ok(trace?.[node]?.length, `the events of ${node}`);
    t.match(await json("check", at(run, "history.jsonl")), { verdict, operationCount });
    await callCli("export", at(run, "history.jsonl"), "--out", at(run, "history.edn"));
    t.equal(read(run, "history.edn").match(/:type/g)?.length, ops.length);
    t.match(await callCli("export", at(run), "--format=trace", "--out", at(run, "t.json")), {
      code: 0,
    });
    t.match(await callCli("report", at(run)), { code: 0 });
    t.ok(read(run, "report.html").includes(stored.run));
  });
}

for (const release of releases) {
  t.test(`the campaign of ${release} opens, and its YAML is accepted`, async (t) => {
    const expected = [{ seed: 1, bug: "M20", subject: "raft-kv", verdict: "invalid" }];
    t.match(await readCampaign(at(release, "nightly")), { name: "nightly", runs: expected });
    t.match(await readRunLog(at(release, "nightly")), expected);

    const written = readdirSync(at(release)).filter((name) => name.endsWith(".yaml"));
    const inputs = [...written, `${campaignRun}/workload.yaml`, `${campaignRun}/schedule.yaml`];
    t.match(await callCli("validate", ...inputs.map((name) => at(release, name))), { code: 0 });
  });
}

t.test("a stored program is reported, and runs again from its copy", async (t) => {
  for (const run of runs.filter((one) => one.endsWith("program-run"))) {
    t.match(await callCli("report", at(run)), { code: 0 });
    t.match(await json("run", at(run), "--trust", "--out", at("programs", run)), {
      verdict: /^valid/,
      seed: 1,
    });
  }
});

t.test("a stored run of an application is reported, and has the same anomalies", async (t) => {
  t.match(await callCli("report", at("486f8ba8/application-run")), { code: 0 });
  t.match(await json("check", at("486f8ba8/application-run")), {
    verdict: "invalid",
    anomalies: [{ class: "wrong-final-state", count: 6 }],
  });
});

t.test("serve lists the campaign of each release", async (t) => {
  for (const release of releases) {
    const server = await serveStore({
      store: at(release),
      host: "127.0.0.1",
      port: 0,
      onError: t.error,
    });
    t.teardown(() => server.close());
    const home = await (await fetch(server.url)).text();
    const [, packed = ""] = /"packed":"(.*?)"/.exec(home) ?? [];
    t.match(inflateRawSync(Buffer.from(packed, "base64")).toString(), /"bug":"M20"/);
  }
});

t.test("a finding in a stored baseline is still known", async (t) => {
  for (const file of files.filter((one) => one.endsWith("findings.yaml"))) {
    const flags = ["--baseline", at(file), "--out", at("merged", dirname(file))];
    t.match(await json("merge", at("024f3794/nightly"), ...flags), {
      findings: [{ isInBaseline: true }],
    });
  }
});

t.test("a stored diagnosis and the log of earlier campaigns open", async (t) => {
  const { before, after } = JSON.parse(read("024f3794", campaignRun, "shrink.json"));
  t.match(await readShrunk(at("024f3794", campaignRun)), { before, after });
  t.match(await readRate(at("024f3794", campaignRun)), { same: 1 });
  t.equal((await readCampaignLog(at("024f3794"))).size, 1);
});

t.test("the shrunk test in a bundle fails again", async (t) => {
  const outcome = await json("run", at("024f3794/bundle/run"), "--trust", "--out", at("again"));
  t.match(outcome, { verdict: "invalid", seed: 1 });
});

t.test("a stored system is read, and bundled again", async (t) => {
  const workload = at("024f3794/system-bundle/run/workload.yaml");
  t.match(await callCli("validate", workload), { code: 0, stdout: "store with 1 node" });
  for (const run of runs.filter((one) => one.endsWith("system-run")))
    t.match(await json("bundle", at(run)), { archive: /\.tar\.gz$/ });
});

t.test("a run's copies of a custom check run without the originals", async (t) => {
  for (const name of ["few.mjs", "limit.mjs"]) rmSync(at("024f3794", name));
  t.match(await callCli("check", at("024f3794/custom-run"), "--trust"), {
    code: 0,
    stdout: "few.mjs",
  });
});

t.test("released flags and names still exist, unless the changelog renames them", async (t) => {
  const { flags, names } = JSON.parse(read("024f3794/interface.json"));
  const renamed = ["--subject", "--times", "late-answers"];
  const keeps = (what: string, released: string[], current: string[]) =>
    t.same(
      released.filter((one) => ![...current, ...renamed].includes(one)),
      [],
      what,
    );
  for (const command of Object.keys(flags))
    keeps(command, flags[command], (await callCli(command, "--help")).stdout.split(/\s/));
  const { subjects: systems, ...others } = names;
  for (const [list, released] of Object.entries<string[]>({ systems, ...others }))
    keeps(
      list,
      released,
      (await json("list", list)).map(({ name }: { name: string }) => name),
    );
});

t.test("the report of an old run prints a command with the current flags", async (t) => {
  const run = "024f3794/nightly/runs/tiny-raft-kv-own-M20-1";
  await callCli("report", at(run));
  t.match(read(`${run}/report.md`), "--driver sim --system raft-kv");
});

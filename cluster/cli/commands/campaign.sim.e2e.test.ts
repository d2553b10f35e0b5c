import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import t from "tap";
import { parse, stringify } from "yaml";
import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { putsWorkload } from "../../tools/testing/puts-workload.ts";
import { callCliIn } from "../testing/call-cli.ts";
import { runCampaignCommand } from "./testing/run-campaign-command.ts";

// Runs whole campaigns in the simulator as users do, from a folder outside the checkout.

/** The planted bug M28 shows only after the end of this short load. */
const workload = putsWorkload("5s");

/** Run outside the checkout, because its own folders would otherwise be found. */
const folder = mkdtempSync(join(tmpdir(), "whitewater campaign "));
t.teardown(() => rmSync(folder, { recursive: true }));

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}

async function campaign(file: string, flags: Parameters<typeof runCampaignCommand>[2]) {
  const { code, stdout, stderr } = await runCampaignCommand(folder, file, { ...flags, json: true });
  return { code, stderr, result: JSON.parse(stdout || "{}") };
}

t.test("a run's reproduce command repeats it, whatever the campaign set", async (t) => {
  mkdirSync(join(folder, "mine"));
  write({
    "mine/puts.yaml": workload,
    // This has the same name as the built-in schedule that the workloads use.
    "partitions.yaml": "faults: [{ fault: pause, nodes: leader, every: 2s, for: 1s }]\n",
    "matrix.yaml": `name: matrix
workloads: [mine/puts.yaml]
schedules: [own, partitions]
bugs: [m28]
seeds: [15]
duration: 10s
`,
  });

  const flags = ["--driver", "sim", "--jobs", "1", "--out", "out", "--json"];
  const { stdout, stderr } = await callCliIn(folder, "campaign", "matrix.yaml", ...flags);
  const result = JSON.parse(stdout);

  const runs: CampaignRun[] = result.runs;
  t.equal(runs.length, 2, stderr);
  for (const [at, { sentence, digest }] of runs.entries()) {
    const command = `${digest?.repeat} --out again-${at}`;
    const env = { NODE_OPTIONS: "" };
    const again = await execa("sh", ["-c", command], { cwd: folder, env, reject: false });
    const second = JSON.parse(readFileSync(join(folder, `again-${at}`, "result.json"), "utf8"));
    // A simulated run's id identifies its inputs.
    t.equal(second.run, digest?.run, `${command}\n${again.stderr}`);
    t.equal(second.sentence, sentence);
  }
  t.match(result.coverage, [{ subject: "raft-kv", runs: 2 }], "runs with a folder count too");
  const own = runs.find(({ schedule }) => schedule === "own");
  t.match(result.findings, [
    {
      run: "matrix.mine/puts.yaml, raft-kv with M28, own, seed 15",
      sentence: own?.sentence,
      repeat: own?.digest?.repeat,
    },
  ]);
  t.match(result.counts, { planned: 2, played: 2, notRun: 0, invalid: 1 });
});

t.test("with a baseline, a campaign fails only for new findings and regressions", async (t) => {
  const finding = "raft-kv with M28, stale read";
  const mended = { [finding]: "mended in v2.3" };
  write({
    "puts.yaml": workload,
    "known.yaml": "{ name: known, workloads: [puts], bugs: [M28], seeds: [15], duration: 10s }",
    "old.yaml": "raft-kv with M28, contradiction between clients, old answers: ticket 7\n",
  });

  const first = await runCampaignCommand(folder, "known.yaml", {
    out: "nights/1",
    baseline: "old.yaml",
  });
  t.equal(first.code, 0, first.stderr);
  t.match(first.stderr, /✗ \[1\/1\] puts .* seed=15 +bug=M28 +stale read on k\d\n/);
  t.match(
    first.stdout,
    /^\s*No new findings.*\s+Known +raft-kv with M28, stale read \(1 run\): ticket 7\n/,
  );
  t.match(first.stdout, /Reproduce .* --seed 15.*Baseline .*Verdict +INVALID \(exit code 0\)/s);
  const found = join("nights", "1", "findings.yaml");
  t.same(parse(readFileSync(join(folder, found), "utf8")), { [finding]: "ticket 7" });

  // Resuming a finished campaign applies another baseline to the stored runs.
  const stored = { out: "nights/1", resume: true };
  const isKnown = { result: { findings: [{ finding, isInBaseline: true }] } };
  t.match(await campaign("known.yaml", { ...stored, baseline: found }), isKnown);
  write({ "other.yaml": "raft-kv with M28, contradiction between clients, done twice: known\n" });
  t.match(await campaign("known.yaml", { ...stored, baseline: "other.yaml" }), { code: 1 });

  const notes = "whitewater-findings.yaml";
  write({ [notes]: stringify(mended) });
  const second = await campaign("known.yaml", { out: "nights/2", baseline: notes });
  t.equal(second.code, 1, second.stderr);
  t.match(second.result.findings, [{ finding, state: "back", isInBaseline: false }]);
  const page = readFileSync(join(folder, "nights", "2", "campaign.json"), "utf8");
  t.match(JSON.parse(page).notes, mended);
});

t.test("an invalid baseline is rejected before anything runs", async (t) => {
  write({
    "puts.yaml": workload,
    "one.yaml": "{ name: one, workloads: [puts], seeds: [1], duration: 20s }",
    "odd.yaml": "raft-kv, liveness: [known]\n",
  });
  for (const [file, says] of [
    ["odd.yaml", /odd\.yaml:1:\d+.*expected a note/],
    ["none.yaml", /cannot read none\.yaml/],
  ] as const) {
    const { code, stderr } = await campaign("one.yaml", { out: "refused", baseline: file });
    t.equal(code, 64);
    t.match(stderr, says);
    t.notOk(existsSync(join(folder, "refused")));
  }
});

t.test("a dry run prints the matrix and its estimated time, and writes nothing", async (t) => {
  write({
    "puts.yaml": workload,
    "dry.yaml": "{ name: dry, workloads: [puts], seeds: [1], duration: 20s }",
  });
  const before = readdirSync(folder);

  const { code, result } = await campaign("dry.yaml", { seeds: "4..9", dryRun: true });
  const { stdout } = await runCampaignCommand(folder, "dry.yaml", {
    seeds: "4..9",
    dryRun: true,
    budget: "5h",
  });

  t.equal(code, 0);
  t.match(result, { planned: 6, played: 6, estimatedMs: Number });
  t.match(result.cells, [{ workload: "puts", schedule: "own", runs: 6, loadMs: 20_000 }]);
  t.match(
    stdout,
    /^All 6 runs fit the 5 h budget\. Estimated time: .* \(sim driver, 1 job, a guess .*\)\.\n/,
  );
  t.same(readdirSync(folder), before);
});

t.test(
  "a campaign sends notifications, and none of its files contains their addresses",
  async (t) => {
    write({
      "puts.yaml": workload,
      "told.yaml": `name: told
workloads: [puts]
bugs: [none, m28]
seeds: [15]
duration: 10s
expect: { m28: invalid }
ping: \${secret.BASE}/ping-secret
notify: { json: "\${secret.BASE}/json-secret" }
`,
    });
    const heard = new Map<string | undefined, unknown>();
    const server = createServer(async (request, response) => {
      let text = "";
      for await (const chunk of request) text += chunk;
      heard.set(request.url, JSON.parse(text));
      response.end();
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    t.teardown(() => server.close());
    process.env["BASE"] = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

    const { code, result, stderr } = await campaign("told.yaml", { out: "told" });

    t.equal(code, 0, stderr);
    t.match(stderr, "✓ canary m28 was detected");
    t.match(result.canaries, [{ name: "m28", runs: [{ verdict: "invalid" }] }]);
    t.match(heard.get("/ping-secret"), { campaign: "told", verdict: /^valid$/ });
    t.match(heard.get("/json-secret"), { sentence: "1 of 1 run valid", findings: [] });
    const files = readdirSync(join(folder, "told"), { recursive: true, withFileTypes: true });
    for (const file of files.filter((entry) => entry.isFile())) {
      const text = readFileSync(join(file.parentPath, file.name), "utf8");
      t.notOk(/(ping|json)-secret/.test(text), file.name);
    }

    heard.clear();
    await campaign("told.yaml", { out: "part", shard: "1/1", noNotify: true });
    t.equal(heard.size, 0);
    await callCliIn(folder, "merge", "part", "--notify", "told.yaml");
    t.same([...heard.keys()].sort(), ["/json-secret", "/ping-secret"], "`merge` notifies instead");
  },
);

t.test("a campaign that misses its canary proves nothing", async (t) => {
  const system = join(projectRoot, "workloads/systems/etcd/system.yaml");
  write({
    "calm.yaml": workload.replace("nemesis: partitions\n", ""),
    // This system needs containers, so the simulator cannot catch it.
    "weak.yaml": `extends: ${system}\n`,
    "blind.yaml": "{ name: blind, workloads: [calm, weak], seeds: [1], expect: { weak: invalid } }",
  });

  const { code, result, stderr } = await campaign("blind.yaml", { out: "blind" });

  t.match(result, { verdict: "vacuous", runs: [{ verdict: /^valid$/ }] }, stderr);
  t.equal(code, 3);
  const markdown = readFileSync(join(folder, "blind/report.md"), "utf8");
  t.match(markdown, /^# ✕ Action needed: the canary weak was missed.*it was not run/s);
});

t.test("each workload runs on each system, including the system's default workload", async (t) => {
  const system = join(projectRoot, "workloads/systems/etcd/system.yaml");
  const onKeys = "name: on-keys\nsystem: ./strong.yaml\nduration: 5s\noperations: [{ f: get }]\n";
  write({
    "strong.yaml": `extends: ${system}\n`,
    "stale.yaml": `extends: ${system}\n`,
    "also-stale.yaml": `extends: ${system}\nsystem: stale\n`,
    "on-keys.yaml": `${onKeys}check: [{ checker: linearizable, model: versioned-kv }]\n`,
    "systems.yaml":
      "name: systems\nsystems: [./strong.yaml, ./stale.yaml]\nworkloads: [default, on-keys]\n" +
      "seeds: [1]\nexpect: { ./stale.yaml: invalid }\n",
    "twins.yaml":
      "{ name: twins, systems: [./stale.yaml, ./also-stale.yaml], workloads: [default], seeds: [1] }",
    "lost.yaml": "{ name: lost, systems: [./none.yaml], workloads: [default], seeds: [1] }",
  });

  const { result, stderr } = await campaign("systems.yaml", { dryRun: true });

  t.match(
    result.cells,
    [
      { workload: "strong", subject: "strong", schedule: "own" },
      { workload: "strong", subject: "strong", schedule: "delayed-messages" },
      { workload: "strong", subject: "strong", schedule: "durability" },
      { workload: "on-keys", subject: "strong", schedule: "own", loadMs: 5_000 },
    ],
    stderr,
  );
  t.match(result.canaries, [{ name: "./stale.yaml" }]);
  const refused = (file: string) => campaign(file, { dryRun: true });
  t.match(await refused("twins.yaml"), { code: 64, stderr: /are both named stale/ });
  const lost = /lost\.yaml:1:\d+: systems: expected .* the path of a system file, got/;
  t.match(await refused("lost.yaml"), { code: 64, stderr: lost });
});

t.test("a system file next to a campaign acts as a workload that suits its model", async (t) => {
  const system = join(projectRoot, "workloads/systems/etcd/system.yaml");
  const own = `extends: ${system}\n`;
  const onKeys = "name: on-keys\nsystem: ./own.yaml\nduration: 5s\noperations: [{ f: get }]\n";
  const checked = "check: [{ checker: linearizable, model: versioned-kv }]\n";
  write({
    "own.yaml": own,
    "on-keys.yaml": `${onKeys}${checked}`,
    "both.yaml": "name: both\nworkloads: [./own.yaml, on-keys]\nseeds: [1]\n",
  });

  const { result } = await campaign("both.yaml", { dryRun: true });

  const skipped = /^own .*Docker/;
  t.match(result.cells, [
    { workload: "own", subject: "own", skipped },
    { workload: "own", subject: "own", schedule: "delayed-messages", skipped },
    { workload: "own", subject: "own", schedule: "durability", skipped },
    { workload: "on-keys", subject: "own", loadMs: 5_000, skipped },
  ]);
});

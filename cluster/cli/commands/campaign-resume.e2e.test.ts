import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { putsWorkload } from "../../tools/testing/puts-workload.ts";
import { runCampaignCommand } from "./testing/run-campaign-command.ts";

// Tests for simulated campaigns that are killed and resumed.

/** Some tests draw random seeds, so every seed must have time for enough writes. */
const calm = putsWorkload("6s").replace("nemesis: partitions\n", "");

type Flags = Parameters<typeof runCampaignCommand>[2];

async function start(folder: string, flags: Flags) {
  const { code, stdout, stderr } = await runCampaignCommand(folder, "night.yaml", {
    ...flags,
    json: true,
  });
  return { code, stderr, ...JSON.parse(stdout || "{}") };
}

function folderOf(t: Test, campaign: string, workload = calm): string {
  const folder = mkdtempSync(join(tmpdir(), "whitewater resume "));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, "puts.yaml"), workload);
  writeFileSync(join(folder, "night.yaml"), campaign);
  return folder;
}

const twelve = "{ name: night, workloads: [puts], seeds: 1..12 }\n";
const typed = ["campaign", "night.yaml", "--driver", "sim", "--jobs", "1"];

function ledgerIn(folder: string): CampaignRun[] {
  const text = readFileSync(join(folder, "out/progress.jsonl"), "utf8");
  return text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

const seedsOf = (runs: readonly CampaignRun[]): number[] =>
  runs.map(({ seed }) => seed).sort((a, b) => a - b);
const all = Array.from({ length: 12 }, (_, at) => at + 1);

t.test("a campaign that is killed twice and resumed ends with each run exactly once", async (t) => {
  const folder = folderOf(t, twelve, putsWorkload("10s"));
  const flags = ["--out", "out", "--resume", "--budget", "10m"];
  for (const until of [/ 2\/12\]/, / 6\/12\]/]) {
    const { child, ended, until: seen } = startCli([...typed, ...flags], folder);
    // The campaign may finish while this test is stalled, which leaves less to resume.
    await seen(until).catch(() => undefined);
    child.kill("SIGKILL");
    await ended;
  }
  const killed = ledgerIn(folder);
  t.ok(killed.length >= 6, "only the run in progress is lost");

  const { code, stderr, counts, runs, nothingRan } = await start(folder, {
    out: "out",
    resume: true,
    budget: "10m",
  });

  t.equal(code, nothingRan === "finished" ? 3 : 0, stderr);
  t.match(counts, { planned: 12, played: 12, notRun: 0, valid: 12 });
  t.same(seedsOf(runs), all);
  t.same(seedsOf(ledgerIn(folder)), all);
  t.same(runs.slice(0, killed.length), killed, "what was played stays as it was");
  const junit = readFileSync(join(folder, "out/junit.xml"), "utf8");
  t.equal(junit.match(/<testcase /g)?.length, 12);
  t.match(readFileSync(join(folder, "out/index.html"), "utf8"), "12 of 12 runs valid");
  t.notOk(existsSync(join(folder, "out/now.json")));
});

t.test(
  "runs beyond the budget are reported as not run, and run with a larger budget",
  async (t) => {
    const folder = folderOf(t, twelve);

    const first = await start(folder, { out: "out", budget: "1ms" });
    const again = await start(folder, { out: "out", budget: "1ms", resume: true });
    const rest = await start(folder, { out: "out", budget: "1h", resume: true });

    t.match(first, { code: 3, counts: { planned: 12, played: 0, notRun: 12 } });
    t.match(again.counts, { played: 0, notRun: 12 }, "all starts count together");
    t.equal(again.nothingRan, "finished", "a spent budget ends a campaign");
    t.match(rest, { code: 0, counts: { planned: 12, played: 12, notRun: 0 } });
  },
);

t.test("nothing is overwritten if a campaign cannot start or resume", async (t) => {
  const folder = folderOf(t, "{ name: night, workloads: [puts], seeds: [1] }\n");
  const quiet = await runCampaignCommand(folder, "night.yaml", { out: "out", quiet: true });
  t.match(quiet, { code: 0, stdout: /^valid: .* 1 of 1 run valid\..*\n$/, stderr: /^$/ });
  const file = join(folder, "out/campaign.json");
  const before = readFileSync(file, "utf8");
  const refused = async (stderr: RegExp, flags: Flags): Promise<void> => {
    t.match(await start(folder, flags), { code: 64, stderr });
  };

  await refused(/must be new or empty/, { out: "out" });
  await refused(/different matrix/, { out: "out", resume: true, seeds: "1..2" });
  await refused(/--budget must be greater than zero/, { out: "new", budget: "0s" });
  t.equal(readFileSync(file, "utf8"), before);
  t.notOk(existsSync(join(folder, "new")));

  const newer = before.replace('"whitewater": 1', '"whitewater": 2');
  writeFileSync(file, newer);
  await refused(/newer version/, { out: "out", resume: true });
  t.equal(readFileSync(file, "utf8"), newer);
  const nights = join(folder, "nights.jsonl");
  writeFileSync(nights, '{ "whitewater": 9 }\n');
  await refused(/newer version/, { out: "beside" });
  t.equal(readFileSync(nights, "utf8"), '{ "whitewater": 9 }\n');
  rmSync(nights);

  writeFileSync(file, before);
  const who = { pid: process.pid, host: hostname() };
  const at = new Date().toISOString();
  const now = {
    whitewater: 1,
    kind: "campaign",
    name: "night",
    ...who,
    startedAt: at,
    updatedAt: at,
  };
  writeFileSync(
    join(folder, "out/now.json"),
    JSON.stringify({ ...now, done: 0, total: 1, runs: [] }),
  );
  await refused(/is in use: process \d+/, { out: "out", resume: true });
  t.equal(readFileSync(file, "utf8"), before);
});

t.test("--resume finds a campaign that began in the same second as another one", async (t) => {
  const folder = folderOf(t, "{ name: night, workloads: [puts], seeds: 1..1 }\n");
  const out = "whitewater-runs/night-20260101-000000-2";
  await start(folder, { out, budget: "1ms" });

  const { code, stderr } = await start(folder, { resume: true, budget: "1h" });

  t.equal(code, 0, stderr);
  t.match(readFileSync(join(folder, out, "progress.jsonl"), "utf8"), '"seed":1');
});

/** The `ping` and `notify` keys of a campaign, and the requests that arrive there. */
async function webhooks(t: Test) {
  const heard: { path: string | undefined; body: unknown }[] = [];
  const server = createServer(async (request, response) => {
    let text = "";
    for await (const chunk of request) text += chunk;
    heard.push({ path: request.url, body: JSON.parse(text) });
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close());
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const take = () => heard.splice(0).sort((a, b) => `${a.path}`.localeCompare(`${b.path}`));
  return { keys: `ping: "${base}/ping", notify: { json: "${base}/json" }`, take };
}

const resume = (folder: string, flags: Flags = {}) => start(folder, { ...flags, resume: true });

t.test("--resume never presents a finished campaign as a new pass", async (t) => {
  const { keys, take } = await webhooks(t);
  const folder = folderOf(t, `{ name: night, workloads: [puts], seeds: { count: 2 }, ${keys} }`);

  const first = await resume(folder);
  t.match(first, { code: 0, counts: { valid: 2 } }, "with nothing to resume, a campaign starts");
  t.equal(first.seeds, seedsOf(first.runs).join(".."));
  t.equal(take().length, 2);

  const out = join(folder, first.index, "..");
  t.match(await resume(folder, { out }), {
    code: 3,
    verdict: "vacuous",
    nothingRan: "finished",
  });

  truncateSync(join(out, "campaign.json"), 20);
  rmSync(join(out, "index.html"));
  const rebuilt = await resume(folder);
  t.match(rebuilt, { code: 0, nothingRan: "rebuilt", index: first.index, seeds: first.seeds });
  t.same(JSON.parse(readFileSync(join(out, "campaign.json"), "utf8")).runs, first.runs);
  t.same(take(), [], "nothing ran, so nothing is sent");

  const next = await resume(folder);
  t.match(next, { code: 0, counts: { valid: 2 } });
  t.not(next.index, first.index);
  t.not(next.seeds, first.seeds);
  t.equal(take().length, 2);
});

t.test("a finding wins over files that cannot be written, and --resume writes them", async (t) => {
  const { keys, take } = await webhooks(t);
  const folder = folderOf(
    t,
    `{ name: night, workloads: [puts], bugs: [M16], seeds: [2], ${keys} }`,
    putsWorkload("10s"),
  );
  // A directory in the place of the temporary file makes every write fail, as a full disk does.
  const obstacle = join(folder, "out/campaign.json.part");
  for (const path of [obstacle, join(folder, "out/runs")]) mkdirSync(path, { recursive: true });

  const full = await resume(folder, { out: "out" });

  t.match(full, { code: 1, counts: { invalid: 1 }, index: null });
  const body = {
    verdict: "invalid",
    news: [/^Error/, /--resume/],
    findings: [{ repeat: /--seed 2/ }],
  };
  t.match(take()[0], { path: "/json", body });

  rmSync(obstacle, { recursive: true });
  const { report } = full.findings?.[0] ?? {};
  rmSync(join(folder, report));
  const rebuilt = await resume(folder, { out: "out" });
  t.match(rebuilt, {
    code: 1,
    nothingRan: "rebuilt",
    index: "out/index.html",
    findings: [{ report }],
  });
  t.same(take(), []);
});

t.test("an interrupted campaign does not pass or ping", async (t) => {
  const { keys, take } = await webhooks(t);
  const folder = folderOf(t, `{ name: night, workloads: [puts], seeds: 1..300, ${keys} }`);
  const { child, ended, until } = startCli(typed, folder);
  await until(/ 1\/300\]/);
  child.kill("SIGINT");

  t.equal((await ended).code, 130);
  const heard = take();
  t.equal(heard.length, 1);
  t.match(heard, [
    { path: "/json", body: { verdict: /vacuous|unknown/, news: [/stopped early/] } },
  ]);
});

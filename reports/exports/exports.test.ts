import { readdirSync } from "node:fs";
import { validateStrict } from "ctrf";
import { execa } from "execa";
import t from "tap";
import type { CampaignResult, CampaignRun } from "../campaign/campaign.ts";
import { claimDigest } from "../campaign/files/claim-digest.ts";
import { digestOf, type RunDigest } from "../campaign/files/digest.ts";
import type { SettledClaim } from "../claims/claim.ts";
import { commands, kept, paragraph, present, section } from "../summary/blocks.ts";
import { hostileRun, hostileText } from "../testing/hostile-run.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import { viewModel } from "../view-model.ts";
import { formatCtrf } from "./ctrf.ts";
import { annotations } from "./github-annotations.ts";
import { formatJUnit } from "./junit.ts";
import { formatMarkdown } from "./markdown.ts";
import { formatCampaignMarkdown, formatRunMarkdown } from "./markdown-reports.ts";
import { suiteOfCampaign, suiteOfRun } from "./suite.ts";

const run: CampaignRun = {
  workload: "kv-contended",
  schedule: "storm",
  seed: 7,
  verdict: "invalid",
  sentence: "client 7 read a stale value.",
  runDir: "runs/kv-contended-storm-7",
  durationMs: 61_500,
  operations: { ok: 4000, fail: 200, info: 12 },
};

function campaign(runs: readonly CampaignRun[]): CampaignResult {
  const startedAt = "2026-11-22T01:00:00.000Z";
  return { whitewater: 1, name: "nightly", startedAt, durationMs: 3_600_000, runs };
}

function markdownOf(files: ReturnType<typeof syntheticRun>): string {
  return formatRunMarkdown(viewModel(files));
}

t.test("report.md has the verdict, the two operations, the faults and the command", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 200 });
  const markdown = markdownOf(files);
  const culprit = files.result.checks[0]?.anomalies[0]?.operation;
  t.match(markdown, /^# ✕ invalid: /);
  t.ok(markdown.includes(files.result.repeat));
  t.match(markdown, ` ◆ ${culprit} |`);
  for (const { id } of files.result.faults) t.match(markdown, `| ${id} |`);
  const table = markdown.split("\n").filter((line) => line.startsWith("|"));
  t.ok(table.length > 10);
});

t.test("report.md ends with the log of a node that exited unexpectedly", async (t) => {
  const files = syntheticRun({ verdict: "valid", operations: 200 });
  const { result } = files;
  const lastLines = { n3: ["4.1 leads term 3", "```", "5.0 fatal: \u001b[31mthe log has a hole"] };
  const anomaly = { kind: "gave-up", related: [], time: 5e9, nodes: ["n3"] } as const;
  const exits = { checker: "exits", verdict: "invalid", summary: "n3 ended", tookMs: 0 } as const;
  const check = { ...exits, anomalies: [anomaly], stats: { lastLines } };
  const markdown = formatRunMarkdown({
    ...viewModel(files),
    result: { ...result, checks: [check] },
  });
  t.match(
    markdown,
    "## Last log lines of n3\n\n````\n4.1 leads term 3\n```\n5.0 fatal:  [31mthe log",
  );
});

t.test("report.md lists missing evidence, as the page does", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 200 });
  t.notMatch(markdownOf(files), "Missing evidence");
  const { operations } = files.result;
  const longer = { ...files.result, operations: { ...operations, ok: operations.ok + 500 } };
  const { n2: _, ...logs } = files.logs;
  const markdown = markdownOf({ ...files, result: longer, logs });
  t.match(markdown, "Missing evidence");
  t.match(markdown, "is truncated: result.json counts 700 operations");
  t.match(markdown, "The log is missing for n2.");
});

t.test("report.md stays under 60 kB, and says what it left out", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 200 });
  const long = "|`<".repeat(1000);
  const faults = Array.from({ length: 50 }, () => files.result.faults)
    .flat()
    .map((fault, at) => ({ ...fault, id: `cut-${at}`, evidence: long }));
  const checks = Array.from({ length: 100 }, () => files.result.checks)
    .flat()
    .map((check, at) => ({ ...check, checker: `checker-${at}`, summary: long }));
  const markdown = markdownOf({
    ...files,
    result: { ...files.result, sentence: long, repeat: long, workload: long, faults, checks },
  });
  t.ok(Buffer.byteLength(markdown) < 60_000);
  t.match(markdown, "This report is truncated");
});

t.test("a truncated summary keeps its verdict and its commands, within the limit", async (t) => {
  const filler = section("Checks", paragraph("ü".repeat(3000)));
  const steps = Array.from({ length: 5 }, () => ({ label: "Run", command: "x".repeat(1900) }));
  const sections = present([
    kept(section("Verdict", paragraph("invalid"))),
    ...Array.from({ length: 20 }, () => filler),
    section("Environment", paragraph("small")),
    kept(section("Next steps", commands(steps))),
  ]);

  const markdown = formatMarkdown(sections, "report.html");

  t.ok(Buffer.byteLength(markdown) <= 60_000);
  t.match(markdown, /^## Verdict.*ü\n\nThis report is truncated\.[^#]*## Next steps/s);
  t.equal(markdown.match(/^x{1900}$/gm)?.length, steps.length);
});

t.test("Markdown from a history neither formats, nor links, nor notifies", async (t) => {
  const markdown = markdownOf(hostileRun());
  const outsideCode = markdown.replace(/^```.*?^```/gms, "").replace(/`[^`\n]*`/g, "");
  t.notMatch(outsideCode, /(?<!\\)<(img|script)/);
  const sentence = "**bold** [link](http://x) @octocat #12 | cell\nnext\u001b[31m";
  const one = formatCampaignMarkdown(campaign([{ ...run, sentence }]));
  t.notMatch(one, /\*\*bold/);
  t.notMatch(one, /[^\\]\[link\]\(/);
  t.notMatch(one, /@octocat|#12/);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: that there is none is what is asserted.
  t.notMatch(one, /\u001b/);
  t.equal(one.split("\n").filter((line) => line.includes("bold")).length, 1, "one line a row");
});

t.test("a pasted reproduce command has its original arguments and runs nothing else", async (t) => {
  const cwd = t.testdir();
  const name = "a`$(touch X)`b\\|c\n\u001b[31m\u202e";
  const repeat = `printf %s '${name}'`;
  const files = syntheticRun({ operations: 20, verdict: "valid" });
  const digest = {
    ...syntheticCampaign({ startedAt: "2026-11-22T01:00:00.000Z", seeds: 1 }).runs[0]?.digest,
    repeat,
  } as RunDigest;
  const ofRun = markdownOf({ ...files, result: { ...files.result, repeat } });
  const ofCampaign = formatCampaignMarkdown(campaign([{ ...run, digest }]));

  const fenced = /^```sh\n(.*)\n```$/m.exec(ofRun)?.[1];
  const inCell = /\| ``([^|]*)`` \|$/m.exec(ofCampaign)?.[1];

  for (const command of [fenced, inCell]) {
    t.equal((await execa("bash", ["-c", String(command)], { cwd })).stdout, name);
    await execa("sh", ["-c", String(command)], { cwd });
  }
  t.same(readdirSync(cwd), []);
});

t.test("a campaign's summary lists the worst runs first and respects its size limit", async (t) => {
  const runs = Array.from({ length: 1000 }, (_, seed) => ({ ...run, seed }));
  const all = formatCampaignMarkdown(
    campaign([{ ...run, verdict: "vacuous" }, ...runs.slice(0, 60)]),
  );
  t.ok(all.indexOf("✕ invalid\n") < all.indexOf("vacuous\n"));
  const short = formatCampaignMarkdown(campaign(runs));
  t.ok(Buffer.byteLength(short) <= 60_000);
  t.match(short, "This report is truncated");
  t.match(short, "1,000 of 1,000 runs invalid");
});

t.test(
  "runs of a planted bug and of the correct build are distinguishable and reproducible",
  async (t) => {
    const mixed = syntheticCampaign({ startedAt: "2026-11-22T01:00:00.000Z", seeds: 1 });
    const { cases } = suiteOfCampaign(mixed);
    t.equal(new Set(cases.map(({ group, name }) => `${group} ${name}`)).size, mixed.runs.length);
    const markdown = formatCampaignMarkdown(mixed);
    t.match(markdown, "| kv on raft-kv with M28 (workload's faults, seed 1) | Stale read |");
    t.match(markdown, "| `npx whitewater run workloads/kv.yaml --driver sim --seed 1` |");
    const correct = { ...mixed, runs: mixed.runs.filter(({ bug }) => bug === null) };
    t.equal(suiteOfCampaign(correct).cases[0]?.name, "own, seed 1");
  },
);

t.test("CTRF output passes its validator, and inconclusive runs never pass", async (t) => {
  const outcomes = ["valid", "invalid", "unknown", "vacuous"] as const;
  const mixed = campaign([
    ...outcomes.map((verdict) => ({ ...run, verdict })),
    { ...run, verdict: "unknown", environment: "no Docker" },
    { ...run, verdict: "vacuous", skipped: "no clock faults here" },
  ]);
  for (const suite of [
    suiteOfCampaign(mixed),
    suiteOfCampaign(campaign([])),
    suiteOfRun(hostileRun().result),
  ]) {
    t.doesNotThrow(() => validateStrict(JSON.parse(formatCtrf(suite))));
  }
  const { summary } = JSON.parse(formatCtrf(suiteOfCampaign(mixed))).results;
  t.match(summary, { tests: 6, passed: 1, failed: 1, skipped: 1, other: 3, pending: 0 });
  t.match(JSON.parse(formatCtrf(suiteOfCampaign(campaign([])))).results.summary, { other: 1 });
});

t.test(
  "a finding has the same name as on the page, even if the result lacks its class",
  async (t) => {
    const { result } = syntheticRun({ verdict: "invalid", operations: 200 });
    const named = (name: "lost-write") => ({
      ...result,
      checks: result.checks.map((check) => ({ ...check, class: name })),
    });
    const [check] = result.checks;
    t.match(check, { anomalies: [{ kind: "stale-read" }] });

    for (const suite of [suiteOfRun(named("lost-write")), suiteOfRun(result, "lost-write")]) {
      t.match(
        formatJUnit(suite),
        /<failure message="[^"]+" type="lost-write">Lost write: A made-up/,
      );
      t.match(JSON.parse(formatCtrf(suite)).results.tests, [{ tags: ["lost-write"] }]);
      t.match(annotations(suite)[0], "::error title=Lost write%3A ");
      t.doesNotThrow(() => validateStrict(JSON.parse(formatCtrf(suite))));
    }
    t.match(formatJUnit(suiteOfRun(result)), 'type="stale-read"');
    const { symptoms } = digestOf({
      result: named("lost-write"),
      turns: {},
      figures: { latencyMs: null, okPerSecond: null },
    });
    const digest = { ...syntheticCampaign({ startedAt: "2026", seeds: 1 }).runs[0]?.digest };
    const found = { ...run, digest: { ...digest, symptoms } as RunDigest };
    t.match(formatCampaignMarkdown(campaign([found])), "(storm schedule, seed 7) | Lost write |");
    t.match(formatJUnit(suiteOfCampaign(campaign([found]))), 'type="lost-write"');
  },
);

t.test("a single run is a suite of one case", async (t) => {
  const { result } = syntheticRun({ verdict: "valid", operations: 200 });
  const skipping = { ...result, skippedFaults: ["clock"] };
  t.match(formatJUnit(suiteOfRun(skipping)), 'tests="1" failures="0" errors="0"');
  t.match(formatJUnit(suiteOfRun(skipping)), '<property name="skipped faults" value="clock"/>');
  const failed = { ...result, environment: ["n2 stayed cut"] };
  t.match(formatJUnit(suiteOfRun(failed)), '<error message="n2 stayed cut" type="environment">');
  const both = { ...failed, verdict: "invalid" as const };
  t.match(formatJUnit(suiteOfRun(both)), 'failures="1"', "an anomaly is never hidden");
});

t.test("every export of a run lists its untested claims", async (t) => {
  const files = syntheticRun({ verdict: "valid", operations: 200 });
  const lacking = { status: "untested", code: "none", reason: "no <b> had an effect" } as const;
  const claims: SettledClaim[] = [
    {
      id: "load",
      text: "load",
      need: "required",
      source: "",
      status: "held",
      witnesses: 9,
      evidence: "9 writes",
    },
    { id: "fault/kill", text: "kills", need: "required", source: "", ...lacking },
    {
      id: "fault/pause",
      text: "pauses",
      need: "optional",
      source: "",
      ...lacking,
      reason: "not chosen",
    },
    {
      id: "durability",
      text: "durability",
      need: "excluded",
      source: "`survives`",
      ...lacking,
    },
  ];
  const result = { ...files.result, verdict: "vacuous" as const, claims, vacuous: ["stale text"] };
  const properties = {
    "untested fault/kill": "required: no <b> had an effect",
    "untested fault/pause": "optional: not chosen",
    "untested durability": "excluded: `survives`",
  };

  const ofCampaign = suiteOfCampaign(campaign([{ ...run, claims: claimDigest(claims) }]));
  for (const suite of [suiteOfRun(result), ofCampaign]) {
    const [{ extra }] = JSON.parse(formatCtrf(suite)).results.tests;
    t.same(
      Object.entries(extra).filter(([name]) => name.startsWith("untested")),
      Object.entries(properties),
    );
    t.match(formatJUnit(suite), 'name="untested fault/kill" value="required: no &lt;b&gt; had');
  }
  const markdown = formatRunMarkdown(viewModel({ ...files, result }));
  t.match(
    markdown,
    `## Claims: 1 of 2 required claims held

- ✓ **load:** 9 writes
- ○ **faults:** no \\<b> had an effect
`,
  );
  t.match(markdown, "**Excluded:** durability (`survives`)");
  t.notMatch(markdown, "stale text");
  const failed = syntheticRun({ verdict: "invalid", operations: 200 });
  t.match(formatRunMarkdown(viewModel(failed)), /## Stale read.*## Claims/s);
});

t.test("annotations are limited to ten per kind, and values cannot inject commands", async (t) => {
  const runs = Array.from({ length: 25 }, (_, seed) => ({
    ...run,
    seed,
    workload: "a,b:c",
    sentence: `${hostileText}\n::error::forged %`,
  }));
  const lines = annotations(suiteOfCampaign(campaign(runs)));
  t.equal(lines.length, 10);
  t.match(lines.at(-1), "16 more");
  for (const line of lines) t.notMatch(line, /[\r\n]/);
  t.match(lines[0], /title=invalid%3A a%2Cb%3Ac on \S+ \(storm schedule%2C seed 0\)::/);
  t.match(lines[0], "%0A::error::forged %25");
  t.same(annotations(suiteOfCampaign(campaign([{ ...run, verdict: "valid" }]))), []);
});

t.test("repeated violations of one invariant form one section with a count", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 200 });
  const broken = (at: number, expected: string) => ({
    kind: "broken-invariant" as const,
    related: [],
    time: at * 1e9,
    expected,
    observed: `n3 executed up to index ${at} while its commit index was 0`,
  });
  const order = "apply-order: in the order of the log";
  const anomalies = [1, 2, 3, 4].map((at) => broken(at, order));
  const other = broken(5, "election-safety: at most one leader in a term");
  const [check] = files.result.checks;
  if (check === undefined) throw new Error("expected a check");
  const inside = { ...check, checker: "raft-invariants", anomalies: [...anomalies, other] };
  const markdown = markdownOf({ ...files, result: { ...files.result, checks: [inside] } });
  t.equal(markdown.match(/^## Invariant violation/gm)?.length, 2, "one per invariant");
  t.match(markdown, "3 more of this kind in report.html, the last at 4.000 s.");
});

t.test("tildes in a text do not strike out what is between them", async (t) => {
  const files = syntheticRun({ verdict: "valid", operations: 200 });
  const result = { ...files.result, sentence: "redis 7.0.15-1~deb12 and etcd 3.4.23-4~deb12" };
  const markdown = formatRunMarkdown({ ...viewModel(files), result });
  t.match(markdown, "7.0.15-1\\~deb12 and etcd 3.4.23-4\\~deb12");
});

import { join } from "node:path";
import t from "tap";
import { readSibling } from "../../../cluster/cli/terminal/read-sibling.ts";
import { loadRegistries } from "../../../cluster/simulation/registry/registry.ts";
import { type Campaign, loadCampaign } from "./load-campaign.ts";

const registries = await loadRegistries();
const workload = (name: string, more = ""): string => `name: ${name}
system: raft-kv
duration: 20s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
${more}`;
const workloads = new Map([
  ["one", workload("one")],
  ["two", workload("two")],
  ["short", workload("short").replace("20s", "5s")],
]);

function load(text: string): Campaign {
  return loadCampaign({ file: "c.yaml", text, registries, workloads });
}

t.test("everything runs once with a seed before the next seed begins", async (t) => {
  const campaign = load(`name: c
budget: 8h
workloads: [one, two]
schedules: [own, partitions]
seeds: 4..5
`);

  t.equal(campaign.budgetMs, 8 * 3_600_000);
  t.same(
    campaign.runs.map(({ workload, schedule, seed }) => `${workload.name} ${schedule} ${seed}`),
    [
      "one own 4",
      "one partitions 4",
      "two own 4",
      "two partitions 4",
      "one own 5",
      "one partitions 5",
      "two own 5",
      "two partitions 5",
    ],
  );
  t.equal(campaign.runs[0]?.workload.nemesis.faults.length, 0);
  t.equal(campaign.runs[1]?.workload.nemesis.faults[0]?.fault, "partition");
});

t.test("each combination runs on the correct build and with each planted bug", async (t) => {
  const { runs } = load("{ name: c, workloads: [one, two], bugs: [none, m28], seeds: [1] }");

  t.same(
    runs.map(({ workload, bug }) => [workload.name, bug]),
    [
      ["one", null],
      ["one", "M28"],
      ["two", null],
      ["two", "M28"],
    ],
  );
  t.throws(() => load("{ name: c, workloads: [one], bugs: [all], seeds: [1] }"), /M28/);
});

t.test("a canary is separated from the tested runs, and has five seeds", async (t) => {
  const text = (expect: string): string =>
    `{ name: c, workloads: [one, two], bugs: [none, m28], seeds: 8..9, expect: ${expect} }`;

  const { runs, canaries } = load(text("{ M28: invalid, two: invalid }"));

  const names = (those: Campaign["runs"]): string[] =>
    those.map(({ name, bug, seed }) => `${name} ${bug} ${seed}`);
  t.same(names(runs), ["one null 8", "one null 9"]);
  t.same(
    canaries.map((canary) => [canary.name, ...names(canary.runs)]),
    [
      ["M28", ...[8, 9, 10, 11, 12].map((seed) => `one M28 ${seed}`)],
      ["two", ...[8, 9, 10, 11, 12].map((seed) => `two null ${seed}`)],
    ],
  );
  t.throws(
    () => load(text("{ M2: invalid }")),
    /one, two, none, m28\), got "M2"; did you mean m28/,
  );
  t.throws(() => load(text("{ one: valid }")), /expect\.one: expected invalid, got "valid"/);
  t.throws(() => load(text("{ one: invalid, two: invalid }")), /one run that is not a canary/);
});

t.test("systems and duration replace the workloads' own", async (t) => {
  const { runs, budgetMs } = load(
    "{ name: c, workloads: [one], systems: [kvsrv, raft-kv], duration: 9s, seeds: [1, 8] }",
  );

  t.equal(budgetMs, undefined);
  t.same(
    runs.map(({ workload, seed }) => [workload.subject, workload.nodes, workload.durationMs, seed]),
    [
      ["kvsrv", 1, 9000, 1],
      ["raft-kv", 5, 9000, 1],
      ["kvsrv", 1, 9000, 8],
      ["raft-kv", 5, 9000, 8],
    ],
  );
});

t.test("files next to a campaign take precedence over built-in files", async (t) => {
  const storm = (every: string): string =>
    `faults: [{ fault: kill, nodes: leader, every: ${every}, for: 1s }]\n`;
  const folder = t.testdir({
    "one.yaml": workload("one", "nemesis: crashes").replace("20s", "33s"),
    "crashes.yaml": storm("7s"),
    more: { "mine.yaml": workload("mine"), "storm.yaml": storm("4s") },
    "broken.yaml": "faults: [{ fault: kil }]\n",
  });
  const loadBeside = async (text: string): Promise<Campaign> => {
    const named = { file: join(folder, "c.yaml"), text };
    return loadCampaign({ ...named, ...(await readSibling(named, { registries, workloads })) });
  };
  const { runs } = await loadBeside(`name: c
workloads: [one, two, more/mine.yaml]
schedules: [crashes, partitions, more/storm.yaml]
seeds: [1]
`);

  t.same(
    runs.map(({ workload: { name, durationMs, nemesis }, schedule }) =>
      [name, durationMs / 1000, schedule, nemesis.faults[0]?.fault].join(" "),
    ),
    ["one 33", "two 20", "mine 20"].flatMap((played) => [
      `${played} crashes kill`,
      `${played} partitions partition`,
      `${played} more/storm.yaml kill`,
    ]),
  );
  t.same(
    runs.slice(0, 4).map(({ source, overrides: { nemesis } }) => [source, nemesis]),
    [
      [join(folder, "one.yaml"), join(folder, "crashes.yaml")],
      [join(folder, "one.yaml"), "partitions"],
      [join(folder, "one.yaml"), join(folder, "more/storm.yaml")],
      ["two", join(folder, "crashes.yaml")],
    ],
    "as `whitewater run` takes them",
  );
  const own = await loadBeside(
    "{ name: c, workloads: [one], schedules: [own, crashes], seeds: [1] }",
  );
  t.not(
    own.runs[0]?.workload.nemesis.faults.length,
    1,
    "a workload that names a schedule has the one that comes with Whitewater",
  );
  await t.rejects(
    loadBeside("{ name: c, workloads: [one], schedules: [broken], seeds: [1] }"),
    { message: new RegExp(`${join(folder, "broken.yaml")}:1:\\d+: .*kil`) },
    "a problem names the file that was read",
  );
  await t.rejects(
    loadBeside("{ name: c, workloads: [one], schedules: [crashs], seeds: [1] }"),
    /schedules\[0\]: .*crashs.*did you mean crashes/,
  );
});

const mistakes: readonly { text: string; says: RegExp }[] = [
  {
    text: "name: c\nworkloads: [onne]\nseeds: [1]\n",
    says: /^c.yaml:2:13: workloads\[0\]: expected one of one, two, short, got "onne"; did you mean one/,
  },
  {
    text: "name: c\nworkloads: [one]\nschedule: [own]\nseeds: [1]\n",
    says: /^c.yaml:3:1: unknown key schedule: .*; did you mean schedules/,
  },
  {
    text: "name: c\nworkloads: [one]\nseeds: 9..3\n",
    says: /^c.yaml:3:8: seeds: expected an ascending range that gives at most 100000 runs, got "9..3"/,
  },
  {
    text: "name: c\nworkloads: []\nseeds: [1]\n",
    says: /^c.yaml:2:12: workloads: expected a list of workloads, got an empty list$/,
  },
  {
    text: "name: c\nworkloads: [one]\nseeds: [1]\nbudget: 0s\n",
    says: /^c.yaml:4:9: budget: expected more than 0s, got "0s"$/,
  },
  { text: "name: c\nworkloads: [one]\nseeds: 20\n", says: /^c.yaml:3:8: seeds: .*, got 20$/ },
  { text: "name: c\nworkloads: [one]\nseeds: 1..900000\n", says: /^c.yaml:3:8: seeds: / },
  {
    text: "name: c\nworkloads: [one, short]\nschedules: [crashes]\nseeds: [1]\n",
    says: /^c.yaml:2:18: .*short with schedule crashes.*\n.*crashes.yaml:3:8: quiet: expected/,
  },
];

for (const { text, says } of mistakes) {
  t.test(`refused before anything boots: ${says.source.slice(0, 60)}`, async (t) => {
    t.throws(() => load(text), { code: "E_WORKLOAD", message: says });
  });
}

t.test("seeds take a count, and maxVacuous takes a percentage", async (t) => {
  const text = (keys: string): string => `{ name: c, workloads: [one, two], ${keys} }`;

  const campaign = load(text("seeds: { count: 3 }, maxVacuous: 2.5%"));

  t.match(campaign, { freshSeeds: 3, maxVacuousPercent: 2.5, runs: { length: 6 } });
  t.throws(() => load(text("seeds: { count: 0 }")), /c\.yaml:1:\d+: seeds/);
  t.throws(() => load(text("seeds: { count: 60000 }")), /a count that gives at most 100000 runs/);
  t.throws(() => load(text("seeds: [1], maxVacuous: 0.2")), /maxVacuous: expected a percentage/);
});

t.test("keep.valid counts campaigns, and still accepts nights", async (t) => {
  for (const valid of ["14 campaigns", "14 nights"]) {
    const text = `name: c\nworkloads: [one]\nseeds: [1]\nkeep: { valid: ${valid} }\n`;
    t.equal(load(text).keep?.nights, 14, valid);
  }
});

t.test("a third-party system in systems suggests its template", async (t) => {
  const text = "name: c\nworkloads: [one]\nseeds: [1]\nsystems: [etcd]\n";
  t.throws(() => load(text), /init system --from etcd`.*list that file in systems/);
});

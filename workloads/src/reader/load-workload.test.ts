import t from "tap";
import { load, problemsOf, registries, small } from "../testing/small-workload.ts";
import { modelOf } from "../workload-model.ts";
import { parseCheck } from "./check-entries.ts";
import { formatWorkload } from "./convert-workload.ts";
import { loadSchedule } from "./load-schedule.ts";

const optionsDefault = Object.fromEntries(
  Object.entries(registries.systems.get("raft-kv")?.options ?? {}).map(([name, schema]) => [
    name,
    schema.default,
  ]),
);

t.test("a workload of five lines gets every default", async (t) => {
  t.same(load(small), {
    name: "small",
    summary: "",
    subject: "raft-kv",
    nodes: 5,
    options: optionsDefault,
    clients: 10,
    clientsMax: 100,
    route: "pinned",
    durationMs: 10_000,
    timeoutMs: 1000,
    keys: { count: 6, choose: "uniform" },
    operations: [
      { f: "get", weight: 1 },
      { f: "put", weight: 2, value: "unique" },
    ],
    nemesis: { quiet: { firstMs: 0, lastMs: 0 }, overlap: false, faults: [] },
    after: { heal: true, settleMs: 5000, readEveryKey: true },
    check: [{ checker: "linearizable", options: { model: "versioned-kv" } }],
  });
});

t.test(
  "units become numbers: milliseconds, operations a second, thousandths, ranges",
  async (t) => {
    const workload = load(`${small}rate: 400/s
timeout: 500ms
nemesis:
  quiet: { first: 1s, last: 500ms }
  faults:
    - { fault: kill, nodes: [[n1, n2]], every: 10s..20s, for: 0s..5s }
    - { fault: clock, nodes: minority, for: 5s, offset: -90s..90s, rate: 0.5..2 }
    - { fault: lose-messages, for: 60s, requests: 10%, replies: 0.5% }
`);

    t.equal(workload.ratePerSecond, 400);
    t.equal(workload.timeoutMs, 500);
    t.same(workload.nemesis.quiet, { firstMs: 1000, lastMs: 500 });
    t.same(workload.nemesis.faults, [
      {
        fault: "kill",
        everyMs: { from: 10_000, to: 20_000 },
        forMs: { from: 0, to: 5000 },
        parameters: { nodes: [["n1", "n2"]] },
      },
      {
        fault: "clock",
        forMs: { from: 5000, to: 5000 },
        parameters: {
          nodes: "minority",
          offset: { from: -90_000, to: 90_000 },
          rate: { from: 0.5, to: 2 },
        },
      },
      {
        fault: "lose-messages",
        forMs: { from: 60_000, to: 60_000 },
        parameters: { requests: 100, replies: 5 },
      },
    ]);
  },
);

t.test("a required rate is measured over the duration of the load", async (t) => {
  const rated = small.replace(
    "versioned-kv }",
    "versioned-kv }, { checker: stats, rateAtLeast: 90/s }",
  );
  const workload = load(`${rated}rate: 100/s\n`);
  t.same(workload.check[1]?.options, { rateAtLeastPerSecond: 90, overMs: 10_000 });
  t.same(load(formatWorkload(workload, registries)), workload);
  t.match(
    problemsOf(`${rated}rate: 80/s\n`)[0],
    'w.yaml:5:88: rateAtLeast: expected at most the workload\'s rate (80/s), got "90/s"',
  );
});

t.test("clients use the workload's model, or that of the first check that has one", async (t) => {
  const lists = small.replace(
    /operations(.*\n)*/,
    "operations: [{ f: append }]\ncheck: [{ checker: set }]\n",
  );
  const workload = load(`${lists}model: append-list\n`);

  t.same([modelOf(workload), modelOf(load(small))], ["append-list", "versioned-kv"]);
  t.same(load(formatWorkload(workload, registries)), workload);
  t.match(problemsOf(lists).join(), /the workload has no model/);
});

t.test("options combine the given values with the system's defaults", async (t) => {
  const workload = load(`${small}options: { heartbeatMs: 50 }\n`);

  t.same(workload.options, { ...optionsDefault, heartbeatMs: 50 });
  t.ok(Object.keys(workload.options).length > 2);
  t.same(load(formatWorkload(workload, registries)), workload);
  t.same(load(small.replace("raft-kv", "kvsrv")).options, {});
});

t.test("old key names load as the same workload, and are stored under the new names", async (t) => {
  const text = (outage: string, limits: string): string =>
    `${small.replace("check: [", `check: [{ checker: service, ${outage}: 3s }, `)}nemesis: { ${limits}: beyond, faults: [] }\n`;
  const workload = load(text("goneAtMost", "atlas"));
  const stored = formatWorkload(workload, registries);

  t.match(workload, { nemesis: { atlas: "beyond" }, check: [{ options: { goneAtMostMs: 3000 } }] });
  // A run's id is a digest of this JSON, so the order of the fields matters too.
  t.equal(JSON.stringify(load(text("maxOutage", "faultLimits"))), JSON.stringify(workload));
  t.match(stored, /faultLimits: beyond.*maxOutage: 3s/s);
  t.same(load(stored), workload);
});

t.test("a stored check and a schedule file can use old key names", async (t) => {
  const known = registries.checkers.get("service")?.options ?? {};
  const { options } = parseCheck(
    { checker: "service", goneAtMost: "3s" },
    { known, durationMs: 1 },
  );
  const schedule = (text: string) => loadSchedule({ file: "s.yaml", text }, registries);

  t.same(options, { goneAtMostMs: 3000 });
  t.equal(schedule("atlas: beyond\nfaults: []").atlas, "beyond");
  t.throws(
    () => schedule("faultLimits: beyond\natlas: beyond\nfaults: []"),
    /s\.yaml:2:1: unknown key atlas/,
  );
});

t.test("a flag replaces a key, and a mistake in it names the flag", async (t) => {
  const workload = load(small, { nodes: 3, duration: "20s", nemesis: "partitions" });

  t.equal(workload.nodes, 3);
  t.equal(workload.durationMs, 20_000);
  t.equal(workload.nemesis.faults[0]?.fault, "partition");
  t.same(problemsOf(small, { nodes: 8 }), [
    "--nodes: nodes: expected 1 to 7 for system raft-kv, got 8",
  ]);
  t.match(problemsOf(small, { nemesis: "partition" })[0], /^--nemesis: .*did you mean partitions/);
});

t.test("a script in place of faults survives formatting and reloading", async (t) => {
  const instance = { targets: ["n1"], detail: { shape: "halves" }, effect: { down: ["n1"] } };
  const workload = load(`${small}nemesis:
  script:
    - at: 4s
      action: inject
      id: p1
      fault: partition
      instance: ${JSON.stringify(instance)}
    - { at: 9500ms, action: heal, id: p1 }
`);

  t.same(workload.nemesis.script, [
    { atMs: 4000, action: "inject", id: "p1", fault: "partition", instance },
    { atMs: 9500, action: "heal", id: "p1" },
  ]);
  t.same(load(formatWorkload(workload, registries)), workload);
});

import t, { type Test } from "tap";
import { formatWorkload } from "../../../workloads/src/reader/convert-workload.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { load, problemsOf } from "../../../workloads/src/testing/small-workload.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { sampleEvents } from "../../run/lifecycle/watch/sample-events.ts";
import { checkTriggers } from "../../run/planning/triggers.ts";
import { system } from "../built-in/raft-kv/system.ts";
import { judgeSimulated } from "./check-simulated.ts";
import { createPlan, drawSimulation } from "./sim-plan.ts";
import { simulate } from "./simulate.ts";
import { firstDifference } from "./sweep/testing/replay.ts";
import { registries } from "./testing/shipped-workload.ts";

const head = `name: w
system: raft-kv
nodes: 3
options: { snapshotEntriesMax: 10 }
clients: 3
rate: 40/s
operations: [{ f: get }, { f: put, value: unique, version: latest }]
after: { settle: 100ms }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 1 }]
`;
const lasting = (duration: string, nemesis: string): string =>
  `duration: ${duration}\nnemesis: { ${nemesis} }`;

function simulated(text: string, schedule?: string) {
  const schedules = new Map([...registries.schedules, ["given", schedule ?? ""]]);
  const workload = loadWorkload({
    file: "w.yaml",
    text: head + text,
    registries: { ...registries, schedules },
    overrides: { nemesis: schedule && "given" },
  });
  const plan = createPlan({ workload, bug: null }, registries);
  const progress: string[] = [];
  const onProgress = (line: string) => progress.push(line);
  // A replay records no messages, which must make no difference.
  const output = {
    trace: () => undefined,
    ...(schedule === undefined && { message: () => undefined }),
  };
  const run = simulate(drawSimulation(plan, 1, { output, onProgress }));
  const injected = run.load.records.filter(({ injectedAt }) => injectedAt !== null);
  return { ...run, workload, progress, injected, judged: judgeSimulated(plan, run) };
}

/** Also asserts that the run is valid, and that its stored workload and schedule repeat it. */
function repeatable(test: Test, text: string) {
  const run = simulated(text);
  test.same([run.judged.verdict, run.judged.vacuous], ["valid", []]);
  test.equal(firstDifference(run, simulated(text, run.load.schedule)), null, "the replay is exact");
  test.strictSame(load(formatWorkload(run.workload, registries)), run.workload);
  return run;
}

t.test("a log line triggers a verified fault on its node at once", async (t) => {
  const entry = "fault: kill, when: { log: taking snap }, nodes: event-node, for: 200ms";
  const { injected, progress, load } = repeatable(
    t,
    lasting("5s", `quiet: { first: 1s }, faults: [{ ${entry}, every: 2s }]`),
  );
  t.equal(injected.length, 2, "`every` is the minimum gap");
  for (const { targets, trigger, effective, injectedAt } of injected) {
    t.strictSame([targets, trigger?.delayMs, effective], [[trigger?.node], 0, true]);
    t.match(trigger?.line, /taking snapshot at index/);
    t.ok(Number(injectedAt) - Number(load.ops[0]?.time) > 0.9e9, "after the quiet period");
  }
  t.match(progress[0], /kill (n\d) \(0 ms after log \/taking snap\/ on \1\)$/);
});

t.test(
  "a fault can isolate a new leader after a delay, while another fault is active",
  async (t) => {
    const faults = `{ fault: pause, nodes: leader, for: 2s },
    { fault: partition, shape: isolate, nodes: event-node, when: new leader, after: 30ms, for: 300ms, every: 1h }`;
    const [pause, cut] = repeatable(t, lasting("4s", `faults: [${faults}]`)).injected;
    t.match(cut, { targets: [cut?.trigger?.node], trigger: { event: "new leader", delayMs: 30 } });
    t.equal(cut?.effect.cut?.length, 4);
    t.notSame(cut?.targets, pause?.targets);
    t.ok(Number(cut?.injectedAt) < Number(pause?.healedAt));
  },
);

t.test("a script sees the events that its previous step caused", async (t) => {
  const script = `{ fault: kill, nodes: n2 }, { after: 300ms, heal: kill },
    { until: restart, fault: kill, nodes: event-node, id: again }, { after: 300ms, heal: again },
    { until: ready }, { until: { writes: 5 }, fault: pause, nodes: n3 }`;
  t.match(repeatable(t, lasting("3s", `script: [${script}]`)).injected, [
    { id: "kill-1" },
    { id: "again-1", targets: ["n2"], effective: true, trigger: { event: "restart", delayMs: 0 } },
    { id: "pause-1", trigger: { event: "5 writes" } },
  ]);
});

t.test("faults of a few milliseconds follow protocol events, and are proven", async (t) => {
  const when = "when: { event: any, oncePer: 3s }, after: 0ms..2ms";
  const faults = [
    "fault: kill, nodes: event-node, for: 3ms",
    "fault: power-loss, nodes: event-node, for: 3ms",
    "fault: pause, nodes: event-node, for: 3ms",
    "fault: clog, nodes: event-node, for: 3ms",
    "fault: partition, shape: isolate, nodes: event-node, for: 3ms",
  ].map((entry) => `{ ${entry}, ${when} }`);
  const { injected } = repeatable(t, lasting("4s", `overlap: true, faults: [${faults}]`));
  const proven = injected.filter(({ effective }) => effective);
  t.equal(new Set(proven.map(({ fault }) => fault)).size, 5);
  t.ok(
    proven.some(({ trigger }) => trigger?.kind === "send appendEntries"),
    "also when messages are recorded",
  );
  const isOff = ({ targets, trigger, injectedAt, healedAt }: (typeof injected)[number]): boolean =>
    targets[0] !== trigger?.node ||
    Number(trigger?.delayMs) > 2 ||
    Number(healedAt) - Number(injectedAt) > 3e6;
  t.same(injected.filter(isOff), []);
});

t.test("a triggered fault that changed nothing is not effective", async (t) => {
  // Followers send nothing to each other.
  const script = `{ fault: transfer, to: n1 }, { until: { event: commit } },
    { after: 500ms, fault: clog, from: n2, to: n3 }, { after: 200ms, heal: clog }`;
  const { injected, judged } = simulated(lasting("2s", `script: [${script}]`));
  t.match(injected.at(-1), { fault: "clog", effective: null, evidence: /cut links: 0$/ });
  t.ok(judged.vacuousCodes?.includes("no-effect:clog"));
});

t.test("only a swarm may leave out an entry, and only if another took effect", async (t) => {
  const kill = (event: string) => `{ fault: kill, when: { event: ${event} }, for: 1ms, every: 1h }`;
  const idle = "{ fault: pause, when: { event: truncate }, for: 1ms }";
  const verdicts = [
    `swarm: true, faults: [${kill("commit")}, ${idle}]`,
    `faults: [${kill("commit")}, ${idle}]`,
    `swarm: true, faults: [${kill("truncate")}, ${idle}]`,
  ].map((nemesis) => simulated(lasting("900ms", nemesis)).judged.verdict);
  t.same(verdicts, ["valid", "vacuous", "vacuous"]);
});

t.test("a leader can lose and regain its role within one election timeout", async (t) => {
  const faults = `{ fault: transfer, for: 1ms, when: { event: commit }, every: 1h },
    { fault: transfer, for: 1ms, when: { event: deposed }, after: 20ms, to: event-node, every: 1h }`;
  const { injected, turns } = repeatable(t, lasting("1s", `faults: [${faults}]`));
  t.match(injected, [{ effective: true }, { effective: true, trigger: { kind: "deposed" } }]);
  const own = turns[String(injected[0]?.detail["from"])] ?? [];
  const regained = own.findLast(({ role }) => role === "leader");
  const afterNs = Number(regained?.at) - Number(injected[0]?.injectedAt);
  t.ok(afterNs > 0 && afterNs < 100e6);
});

t.test("a rare kind of event gets about as many turns as a common one", async (t) => {
  let nowNs = 0;
  const trigger = { kind: "event", events: ["rare", "common"], oncePerMs: 1000 } as const;
  const fires = sampleEvents(trigger, { now: () => nowNs }, createRng(1));
  const turns = { rare: 0, common: 0, other: 0 };
  for (let ms = 1; ms <= 300_000; ms += 1, nowNs += 1e6) {
    const kind = ms % 300 === 0 ? "rare" : ms % 2 === 0 ? "common" : "other";
    if (fires(kind)) turns[kind] += 1;
  }
  t.same(
    [turns.rare, turns.common, turns.other].map((count) => Math.round(count / 100)),
    [3, 3, 0],
  );
});

t.test("only the simulator accepts protocol events", async (t) => {
  const workload = load(`${head}nemesis: { script: [{ until: { event: any } }] }`);
  t.doesNotThrow(() => checkTriggers(workload, system, "w.yaml", { isSimulated: true }));
  t.throws(() => checkTriggers(workload, system, "w.yaml", {}), /Use --driver sim/);
});

const rolling = "faults: [{ fault: kill, nodes: each, for: 500ms }]";
for (const [kind, nemesis, duration] of [
  ["timed schedule", rolling, "3s"],
  ["sequential schedule", `sequential: true, ${rolling}`, "7s"],
  ["script", "script: [{ fault: kill, nodes: each }, { after: 500ms, heal: kill }]", "3s"],
] as const) {
  t.test(`each visits every node in a ${kind}, or the run is vacuous`, async (t) => {
    const { injected, load } = repeatable(t, lasting(duration, nemesis));
    t.same(
      injected.map(({ targets }) => targets.join()),
      ["n1", "n2", "n3"],
    );
    const order = load.ops.map(({ f }) => f).filter((f) => f === "inject" || f === "judge");
    t.same(order.join(), "inject,judge,inject,judge,inject,judge", "each node has recovered first");
    const { judged } = simulated(lasting("900ms", nemesis));
    t.match(judged.vacuous.join(), /`each` never reached .*n3: the time ran out/);
  });
}

t.test("a trigger that never fires makes the run vacuous despite other kills", async (t) => {
  const kill = "fault: kill, for: 200ms";
  for (const nemesis of [
    `faults: [{ ${kill} }, { ${kill}, when: { log: no such line } }]`,
    "script: [{ fault: kill }, { until: { log: no such line } }, { fault: kill, id: second }]",
  ]) {
    const { judged, injected } = simulated(lasting("900ms", nemesis));
    t.match(injected, [{ fault: "kill", effective: true }]);
    t.equal(judged.verdict, "vacuous");
    t.match(judged.vacuous[0], "the trigger `log /no such line/` never fired");
  }
});

t.test("a fault that the load leaves out is not made up for by another of its type", async (t) => {
  const nemesis =
    "script: [{ fault: pause }, { after: 300ms, heal: pause }, { after: 1h, fault: pause, id: b }]";
  t.match(simulated(lasting("2s", nemesis)).judged.vacuous, [/the load ended first/]);
});

t.test("a script that waits in vain is vacuous, unless its step is optional", async (t) => {
  const cut = "fault: partition, shape: isolate, nodes: follower";
  for (const [duration, nemesis] of [
    ["2s", `script: [{ ${cut} }, { until: new leader, MAY }, { heal: partition }]`],
    ["2s", `script: [{ ${cut} }, { until: { log: no such line }, MAY, fault: kill }]`],
    ["4s", `sequential: true, faults: [{ ${cut}, for: 1s, script: [{ until: new leader, MAY }] }]`],
    [
      "12s",
      `sequential: true, faults: [{ ${cut}, for: 1s, script: [{ until: new leader, MAY }] }]`,
    ],
  ] as const) {
    const [owed, excused] = ["false", "true"].map(
      (may) => simulated(lasting(duration, nemesis.replace("MAY", `optional: ${may}`))).judged,
    );
    t.match(owed, { verdict: "vacuous", vacuous: [/never fired/] }, nemesis);
    t.same(excused?.vacuous, [], nemesis);
  }
});

t.test("the faults of a phase stay within it, next to those of the whole load", async (t) => {
  const text = `nemesis: { faults: [{ fault: clock, nodes: n1, offset: 5s, for: 1h }] }
phases:
  - { name: load, until: { writes: 5 } }
  - { name: timed, duration: 900ms, faults: [{ fault: kill, nodes: follower, for: 1h }] }
  - { name: scripted, until: { writes: 20 }, script: [{ fault: kill, nodes: follower }] }
  - { name: named, duration: 4s, faults: crashes }`;
  const { injected, load: run } = repeatable(t, text);
  const [, timed, scripted, named] = run.ops
    .filter(({ f }) => f === "phase")
    .map(({ time }) => time);
  const clock = injected.find(({ fault }) => fault === "clock");
  const [first, second, third] = injected.filter((record) => record !== clock);
  t.same([first?.id, second?.id], ["kill-1", "kill-2"]);
  t.ok(Number(clock?.injectedAt) < Number(scripted) && Number(clock?.healedAt) > Number(named));
  t.ok(Number(first?.injectedAt) > Number(timed) && Number(third?.injectedAt) > Number(named));
  t.ok(Number(first?.healDueAt) <= Number(scripted));
  t.equal(second?.healDueAt, named);
  t.equal(load(head + text, { nemesis: "none" }).nemesis.phases, undefined, "a flag replaces them");
});

t.test("a phase that ends before its fault makes the run vacuous", async (t) => {
  const { judged } = simulated(`phases:
  - { name: one, duration: 900ms, script: [{ fault: kill, nodes: follower }] }
  - { name: two, duration: 900ms, faults: { quiet: { first: 890ms }, script: [{ after: 1s, fault: kill }] } }`);
  t.same(judged.vacuousCodes, ["unmet-phase:kill"]);
  t.match(judged.vacuous[0], "the phase two ended without any kill fault");
});

t.test("one entry or step of a phase does not stand in for another", async (t) => {
  const kill = "fault: kill, nodes: follower, for: 100ms";
  for (const keys of [
    `until: { writes: 15 }, duration: 1h, faults: [{ ${kill}, every: 300ms }, { ${kill} }]`,
    "duration: 900ms, script: [{ fault: kill }, { after: 9s, fault: kill, id: late }]",
  ]) {
    const { judged } = simulated(`phases: [{ name: a, ${keys} }]`);
    t.match(judged.vacuous[0], "the phase a ended before it began", keys);
  }
});

t.test("mistakes are refused at their position", async (t) => {
  const kill = "fault: kill, for: 1s";
  const phase = (keys: string): string => `phases: [{ name: a, duration: 5s, ${keys} }]`;
  for (const [text, says] of [
    [`nemesis: { faults: [{ ${kill}, when: { log: "(" } }] }`, /^w.yaml:10:58: log: Invalid reg/],
    [`nemesis: { faults: [{ ${kill}, nodes: event-node }] }`, /10:52: nodes: event-node needs a/],
    [`nemesis: { faults: [{ ${kill}, after: 1s }] }`, /10:45: after: needs a trigger/],
    [`nemesis: { faults: [{ ${kill}, nodes: [each, n1] }] }`, /10:53: .*got "?each/],
    [`nemesis: { sequential: true, faults: [{ ${kill}, when: ready }] }`, /10:63: when: cannot/],
    [
      "nemesis: { script: [{ fault: kill, nodes: event-node }] }",
      /10:43: .*after a step with until/,
    ],
    [
      "nemesis: { script: [{ fault: partition, shape: halves, nodes: n1 }] }",
      /10:56: nodes: needs/,
    ],
    [phase('script: [{ until: { log: "[" } }]'), /10:60: log: Invalid/],
    [phase(`faults: [{ ${kill}, nodes: n9 }]`), /10:75: nodes: expected/],
    [phase("faults: [{ fault: kill }]"), /10:44: missing key for/],
    [phase("faults: partition"), /10:43: .*partitions/],
    [`nemesis: { faults: [{ ${kill}, when: { event: [vote, leadr] } }] }`, /10:67: .*mean leader/],
    ["nemesis: { script: [{ until: { event: preVote } }] }", /10:39: .*mean send preVote\?/],
    [phase("until: { event: votes }"), /10:51: event: .*mean vote\?/],
    [
      phase("until: { writes: 1, event: vote }"),
      /expected one of log, writes, operations and event/,
    ],
    [phase("until: { oncePer: 1s }"), /10:44: oncePer: needs event/],
    [phase("faults: [], script: []"), /expected faults or script, got both/],
  ] as const) {
    const problems = problemsOf(head + text);
    t.match(problems.join("\n"), says, text);
    t.equal(problems.length, 1);
  }
});

t.test("an entry with `at` is injected once, and can target the old leader", async (t) => {
  const faults = [
    "{ at: 500ms, fault: partition, shape: isolate-leader, for: 1500ms }",
    "{ at: 2500ms, when: { event: apply }, fault: kill, nodes: old-leader, for: 100ms }",
  ];
  const { injected, load } = repeatable(t, lasting("4s", `swarm: true, faults: [${faults}]`));
  const tenths = injected.map(({ injectedAt }) =>
    Math.floor((Number(injectedAt) - Number(load.ops[0]?.time)) / 1e8 + 0.5),
  );
  t.same(tenths, [5, 25]);
  t.same(injected[1]?.targets, injected[0]?.targets);
  const kill = "fault: kill, nodes: old-leader, for: 1s";
  const problems = (nemesis: string) => String(problemsOf(head + lasting("4s", nemesis)));
  t.match(problems(`faults: [{ at: 4s, ${kill} }]`), "expected a time before the end of the load");
  t.match(problems(`faults: [{ ${kill} }]`), /nodes: expected one of .*old-leader/);
  t.match(problems(`sequential: true, faults: [{ at: 1s, ${kill} }]`), "at: cannot be combined");
});

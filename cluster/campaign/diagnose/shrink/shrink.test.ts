import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { parse } from "yaml";
import type { FaultResult, RunResult } from "../../../../reports/result.ts";
import { parseDurationMs } from "../../../../workloads/src/yaml/units.ts";
import { type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import type { Failure } from "../failure.ts";
import { onlyCompleteRuns, type RunCandidate } from "../trial.ts";
import { dockerPolicy } from "./docker-policy.ts";
import { entriesIn } from "./failing-run.ts";
import { journaled } from "./journal.ts";
import { simulatorPolicy } from "./policy.ts";
import { shrink } from "./shrink.ts";
import { shrinkAndStore } from "./store-shrunk.ts";

const fault = (name: string, atMs: number, node: string, leader: string, more = {}) =>
  ({
    ...{ id: `${name}-${atMs}`, fault: name, targets: [node], leader, detail: {}, effective: true },
    ...{ injectedAt: atMs * 1e6, healedAt: (atMs + 1000) * 1e6, ...more },
  }) as unknown as FaultResult;
const resultWith = (faults: FaultResult[], seed = 1) =>
  ({
    ...{ run: "r", driver: "docker", seed, faults, checks: [], durationMs: 60 },
    nodes: ["n1", "n2", "n3", "n4", "n5"],
  }) as unknown as RunResult;

const faults = [
  fault("pause", 2000, "n4", "n1"),
  fault("partition", 10_000, "n2", "n2", { detail: { shape: "isolate" } }),
  fault("pause", 12_000, "n5", "n3"),
  fault("kill", 14_000, "n2", "n3"),
  fault("kill", 25_000, "n3", "n3"),
];
const failure = {
  ...{
    runDir: "",
    resultsDir: "",
    seed: 1,
    driver: "docker",
    bug: null,
    image: null,
    kind: "store, lost write",
  },
  result: resultWith(faults),
  anomalyNs: 15e9,
  firstNs: null,
  schedule: {},
  workload: {
    ...{ name: "w", summary: "many faults", nodes: 5, clients: 10, keys: { count: 8 } },
    duration: "30s",
    nemesis: { faults: [{ fault: "kill", nodes: "random", every: "5s", for: "1s" }] },
    check: [{ checker: "stats" }],
  },
} satisfies Failure;

/** A system that fails if its old leader is killed after a partition, with three nodes and two clients. */
const trial: RunCandidate = async ({ workload, seed, keepIn }) => {
  if (keepIn !== undefined) mkdirSync(keepIn);
  const entries = entriesIn(workload);
  const cut = entries.findIndex(({ shape }) => shape === "isolate-leader");
  const kill = entries.findIndex(({ nodes }) => nodes === "old-leader");
  const isLarge = Number(workload["nodes"]) >= 3 && Number(workload["clients"]) >= 2;
  if (cut < 0 || kill < cut || !isLarge) return { outcome: "clean", reason: "" };
  const injected = entries.map(({ at, fault: name, shape }, index) => {
    const [node, leader] = index === cut ? ["n1", "n1"] : [index === kill ? "n1" : "n3", "n2"];
    return fault(String(name), parseDurationMs(String(at)), node, leader, { detail: { shape } });
  });
  return { outcome: "same", reason: "", result: resultWith(injected, seed) };
};
const options = { failure, trial, policy: simulatorPolicy, budgetMs: 1000, now: () => 0 };
const noSearch = { ...simulatorPolicy, stillFails: () => Promise.reject("budget") };
const described = (workload: Mapping) =>
  entriesIn(workload).map(({ fault: name, shape, nodes }) => `${name} ${shape ?? nodes}`);

t.test("keeps only the faults that matter, by role, with the smallest load", async (t) => {
  const { workload, before, after, stopped } = await shrink(options);
  t.same(described(workload), ["partition isolate-leader", "kill old-leader"]);
  t.match(before, { faults: 5, durationMs: 30_000, nodes: 5, clients: 10, keys: 8 });
  t.match(after, { faults: 2, nodes: 3, clients: 2, keys: 1 });
  t.ok(after.durationMs <= 10_000);
  t.same([workload["check"], stopped], [[{ checker: "stats", okAtLeast: 1 }], "done"]);
});

t.test("replaces phases with the load of one phase, and then shortens the run", async (t) => {
  const { duration: _, ...rest } = failure.workload;
  const phases = [
    { name: "fill", duration: "10s", operations: [{ f: "put" }] },
    { name: "read", duration: "20s", rate: "1/s..9/s", operations: [{ f: "get" }] },
  ];
  const check = [{ checker: "service", phase: "read" }];
  const needsGet: RunCandidate = async (one) =>
    JSON.stringify(one.workload).includes('"get"') ? trial(one) : { outcome: "clean", reason: "" };
  const phased = { ...failure, phasesMs: 30_000, workload: { ...rest, phases, check } };
  const { workload, before, after } = await shrink({
    ...options,
    failure: phased,
    trial: needsGet,
  });
  t.match(workload, { phases: undefined, rate: "9/s", operations: [{ f: "get" }] });
  t.same(workload["check"], [{ checker: "stats", okAtLeast: 1 }]);
  t.same([before.clientsMax, after.clients, after.clientsMax], [100, 2, 20]);
  t.ok(after.durationMs <= 10_000);
});

t.test("never raises the limit on clients", async (t) => {
  const workload = { ...failure.workload, rate: "5/s", clients: 3, clientsMax: 3 };
  const { after } = await shrink({ ...options, failure: { ...failure, workload } });
  t.same([after.clients, after.clientsMax], [2, 3]);
});

t.test("an interrupt keeps the best result, and the budget ends the search", async (t) => {
  const stop = new AbortController();
  const interrupted = await shrink({
    ...options,
    signal: stop.signal,
    onProgress: ({ outcome }) => outcome === "same" && stop.abort(),
  });
  t.match(interrupted, { stopped: "interrupted", after: { faults: 2, nodes: 5 } });
  let nowMs = 0;
  const slow: RunCandidate = async () => {
    nowMs += 100;
    return { outcome: "undecided", reason: "" };
  };
  const late = await shrink({ ...options, trial: slow, now: () => nowMs });
  t.match(late, { stopped: "budget", tally: { undecided: 8 }, after: { faults: 5 } });
});

t.test("a fruitless search leaves time for the rate of the original, and reports it", async (t) => {
  let nowMs = 0;
  const brief: RunCandidate = async () => {
    nowMs += 10;
    return { outcome: "clean", reason: "" };
  };
  const stop = new AbortController();
  let runs = 0;
  const storedTrial: RunCandidate = async () => {
    if (++runs < 3) return { outcome: "clean", reason: "" };
    stop.abort();
    return { outcome: "undecided", reason: "", error: new Error("stopped while booting") };
  };
  const search = { ...options, policy: dockerPolicy(null), trial: brief, now: () => nowMs };
  const stored = {
    failure: { ...failure, resultsDir: t.testdir() },
    storedTrial,
    signal: stop.signal,
  };

  await t.rejects(shrinkAndStore({ ...search, ...stored }), { message: /did not recur: 0 of 2/ });

  t.equal(options.budgetMs - nowMs, 5 * failure.result.durationMs);
});

t.test("a killed search continues without repeating or reusing a run", async (t) => {
  const folder = t.testdir();
  const search = async (name: string, runsMax = Number.POSITIVE_INFINITY) => {
    let runs = 0;
    const mortal: RunCandidate = ({ workload, seed }) =>
      ++runs > runsMax ? Promise.reject(new Error("killed")) : trial({ workload, seed });
    const recorded = journaled(mortal, join(folder, name));
    return { ...(await shrink({ ...options, policy: dockerPolicy(null), trial: recorded })), runs };
  };
  const whole = await search("whole");
  t.equal(whole.runs, whole.tally.same + whole.tally.clean);

  await t.rejects(search("killed", whole.runs - 3), /killed/);

  t.same(await search("killed"), { ...whole, runs: 3 });
});

t.test("the failure of an interrupted run does not count towards a rate", async (t) => {
  for (const interrupted of [true, false]) {
    const result = { ...failure.result, interrupted };
    const failing = onlyCompleteRuns(async () => ({ outcome: "same", reason: "", result }));
    const { outcome } = await failing({ workload: {}, seed: 1 });
    t.equal(outcome, interrupted ? "undecided" : "same");
  }
});

t.test("falls back to the recorded faults if no role reproduces the failure", async (t) => {
  const script = faults.flatMap(({ id, injectedAt }) => [
    { at: `${Number(injectedAt) / 1e6}ms`, action: "inject", id },
    { at: `${Number(injectedAt) / 1e6 + 1000}ms`, action: "heal", id },
  ]);
  const pinned: RunCandidate = async ({ workload }) => {
    const text = JSON.stringify(workload["nemesis"]);
    const kept = faults.filter(({ id }) => text.includes(`"${id}"`));
    const outcome = text.includes('"pause-2000"') ? "same" : "clean";
    return { outcome, reason: "", result: resultWith(kept) };
  };
  const policy = { ...simulatorPolicy, rounds: 1 };
  const recorded = { ...failure, schedule: { script } };
  const { workload } = await shrink({ ...options, failure: recorded, trial: pinned, policy });
  t.same(mappingIn(workload["nemesis"])["script"], script.slice(0, 2));
});

t.test("stores a result only if the failure recurred, and says if it is unconfirmed", async (t) => {
  const runDir = t.testdir();
  const clean: RunCandidate = async () => ({ outcome: "clean", reason: "" });
  const policy = { ...simulatorPolicy, rounds: 1, finalRuns: 30 };
  const stored = {
    ...options,
    failure: { ...failure, resultsDir: runDir },
    policy,
    storedTrial: clean,
  };
  await t.rejects(shrinkAndStore({ ...stored, trial: clean }), {
    message: /did not recur: 0 of 30 runs, so the rate is below 10%/,
  });
  t.same(readdirSync(runDir), []);
  const record = await shrinkAndStore(stored);
  t.match(record, { verified: false, report: null, workload: "shrunk.yaml", rate: { clean: 30 } });
  t.same(readdirSync(runDir), ["shrink.json", "shrunk.yaml"]);
  const text = readFileSync(join(runDir, "shrunk.yaml"), "utf8");
  t.match(text, /^# No run of this file has confirmed the failure:\n# .* --seed \d+$/m);
  t.same([parse(text).name, parse(text).summary], ["w-shrunk", undefined]);
  t.ok(record.schedule.every((line) => text.includes(`    - ${line}\n`)));

  const stop = new AbortController();
  const brief = { ...stored, storedTrial: trial, policy: simulatorPolicy, signal: stop.signal };
  const resumed = await shrinkAndStore({ ...brief, onProgress: () => stop.abort() });
  t.match(resumed, { runs: 1, after: record.after }, "the unconfirmed file is tried first");
});

t.test(
  "a test that cannot be reduced loses its minimum of writes, and a broken one fails at once",
  async (t) => {
    const runDir = t.testdir();
    const stored = { ...options, failure: { ...failure, resultsDir: runDir }, policy: noSearch };
    const same: RunCandidate = async ({ keepIn = "" }) => {
      mkdirSync(keepIn);
      return { outcome: "same", reason: "" };
    };
    t.match(await shrinkAndStore({ ...stored, storedTrial: same }), { isSmaller: false });
    t.match(readFileSync(join(runDir, "shrunk/workload.yaml"), "utf8"), "okAtLeast: 1 ");

    const broken: RunCandidate = async () => ({
      outcome: "undecided",
      reason: "",
      error: new Error("bad"),
    });
    const policy = { ...simulatorPolicy, rounds: 1 };
    const simulated = { ...options, failure: { ...failure, driver: "sim" as const }, policy };
    await t.rejects(shrink({ ...simulated, trial: broken }), { message: "bad" });
  },
);

t.test("only a smaller result that failed again replaces an earlier one", async (t) => {
  const runDir = t.testdir({ shrunk: { "report.html": "earlier" }, "shrink.json": "earlier" });
  const smallest = await shrink(options);
  const earlierWith = async (change: Mapping) => {
    const workload = { ...smallest.workload, ...change };
    const { result = failure.result } = await trial({ workload, seed: 1 });
    return { ...smallest, run: { ...failure, anomalyNs: null, workload, result } };
  };
  const workload = { ...failure.workload, check: [{ checker: "service", phase: "gone" }] };
  const stored = {
    ...options,
    failure: { ...failure, resultsDir: runDir, workload },
    storedTrial: trial,
  };
  const read = (name: string) => readFileSync(join(runDir, name), "utf8");
  const clean: RunCandidate = async ({ keepIn = "" }) => {
    mkdirSync(keepIn);
    writeFileSync(join(keepIn, "report.html"), "passed");
    return { outcome: "clean", reason: "" };
  };
  const larger = await earlierWith({ clients: 10 });
  const unconfirmed = await shrinkAndStore({ ...stored, earlier: larger, storedTrial: clean });
  t.match(unconfirmed, { isSmaller: true, verified: false });
  t.same([read("shrunk/report.html"), read("shrink.json")], ["earlier", "earlier"]);

  const kept = await shrinkAndStore({
    ...stored,
    earlier: await earlierWith({}),
    policy: noSearch,
  });
  t.match(kept, { isSmaller: false, stopped: "done", before: { faults: 5 }, after: { faults: 2 } });
  t.equal(read("shrunk/report.html"), "earlier");
  t.notMatch(read("shrunk/workload.yaml"), "phase: gone");

  const smaller = await shrinkAndStore({ ...stored, earlier: larger });
  t.match(smaller, { isSmaller: true, verified: true, after: { clients: 2 } });
  t.same(readdirSync(runDir), ["shrink.json", "shrunk"]);
  t.same(readdirSync(join(runDir, "shrunk")), ["repro.json", "workload.yaml"]);
});

t.test("the regression test has a relative path, and names its variables", async (t) => {
  const text = `system: store\nenv: { A: "\${secret.STORE_LOGIN}" }`;
  const folder = t.testdir({ "store.yaml": text, run: { "system.yaml": text } });
  const workload = { ...failure.workload, system: join(folder, "store.yaml") };
  const result = { ...failure.result, subject: "store" };
  const own = {
    ...failure,
    runDir: join(folder, "run"),
    resultsDir: join(folder, "run"),
    workload,
    result,
  };

  const { command } = await shrinkAndStore({ ...options, failure: own, storedTrial: trial });

  const written = readFileSync(join(folder, "run/shrunk/workload.yaml"), "utf8");
  t.equal(parse(written).system, "../../store.yaml");
  t.notMatch(written, folder);
  for (const one of [written, command])
    t.match(one, /STORE_LOGIN="\$\{STORE_LOGIN\?export [a-z ]+\}" /);
});

t.test("the budget also limits the runs of the finished file", async (t) => {
  for (const [budgetMs, made, tookMs] of [
    [1000, 2, 900],
    [400, 1, 600],
    [200, 0, 300],
  ] as const) {
    let nowMs = 0;
    const slow: RunCandidate = async ({ keepIn }) => {
      if (keepIn !== undefined) mkdirSync(keepIn);
      nowMs += 300;
      return { outcome: "same", reason: "", result: resultWith(faults.slice(0, 1)) };
    };
    const stored = {
      failure: { ...failure, resultsDir: t.testdir() },
      trial: slow,
      storedTrial: slow,
    };

    const record = await shrinkAndStore({
      ...stored,
      policy: dockerPolicy(null),
      budgetMs,
      now: () => nowMs,
    });

    t.match(record, { tookMs, finalRuns: { made, skipped: 5 - made }, verified: made > 0 });
  }
});

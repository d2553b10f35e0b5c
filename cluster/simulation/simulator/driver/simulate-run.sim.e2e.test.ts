import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { formatOp } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import type { NodeProgram } from "../../../interfaces/program.ts";
import type { DriverResult } from "../../../run/run-request.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { NodeObserver } from "../observe-nodes.ts";
import type { SimPlan } from "../sim-plan.ts";
import { createPlan, drawSimulation } from "../sim-plan.ts";
import { simulate } from "../simulate.ts";
import { RunFiles } from "./run-files.ts";
import { simulateRun } from "./simulate-run.ts";

const text = `name: short
system: raft-kv
duration: 5s
rate: 50/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: { faults: [{ fault: partition, shape: isolate-leader, every: 3s, for: 2s }] }
after: { settle: 200ms }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: liveness }
`;

const registries = await loadRegistries();
const workload = loadWorkload({ file: "short.yaml", text, registries });
const plan = createPlan({ workload, bug: null }, registries);
const header = {
  whitewater: 1,
  run: "r",
  seed: 3,
  subject: "raft-kv",
  model: "versioned-kv",
} as const;

type Ended = {
  readonly driven: DriverResult;
  readonly ops: Op[];
  readonly lines: readonly string[];
};

/** Runs a simulation that `when` interrupts, based on the number of polls and the latest progress line. */
function play(
  t: Test,
  { of = plan, when }: { of?: SimPlan; when: (asked: number, line: string) => boolean },
): Ended {
  const lines: string[] = [];
  let asked = 0;
  const driven = simulateRun(of, {
    seed: 3,
    runDir: t.testdir({}),
    header,
    isInterrupted: () => when(++asked, lines.at(-1) ?? ""),
    onProgress: (line) => lines.push(line),
  });
  const [, ...written] = readFileSync(join(t.testdirName, "history.jsonl"), "utf8")
    .trim()
    .split("\n");
  return { driven, lines, ops: written.map((line) => JSON.parse(line)) };
}

const verdictsOf = ({ checks = [] }: DriverResult): Record<string, string> =>
  Object.fromEntries(checks.map(({ checker, verdict }) => [checker, verdict]));
const isHealing = (line: string): boolean => line.includes("healing");
const never = (): boolean => false;

t.test("a violation is reported during the run", async (t) => {
  const broken = createPlan({ workload, bug: "M28" }, registries);
  const told: string[] = [];
  const seeds = [6, 7];
  const found = seeds.filter((seed) => {
    const before = told.length;
    const { checks = [] } = simulateRun(broken, {
      seed,
      runDir: t.testdir({}),
      header,
      isInterrupted: never,
      onProgress: (line) => told.push(line),
      onAnomaly: ({ kind }) => told.push(kind),
    });
    const kinds = told.slice(before).filter((line) => line === "stale-read");
    const isFound = checks.some(
      ({ checker, verdict }) => checker === "linearizable" && verdict === "invalid",
    );
    t.equal(kinds.length > 0, isFound, `seed ${seed}`);
    if (isFound)
      t.ok(told.indexOf("stale-read", before) < told.indexOf("verifying determinism", before));
    return isFound;
  });
  t.ok(found.length > 0 && found.length < seeds.length, "both runs with and without one");
});

/** The uninterrupted run, which other tests compare with. */
const whole = simulate(drawSimulation(plan, 3, { onProgress: null }));

t.test("a run is simulated twice, written and checked", async (t) => {
  const { driven, lines } = play(t, { when: never });
  t.ok(lines.includes("verifying determinism"));
  t.match(verdictsOf(driven), { linearizable: "valid", liveness: "valid" });
  const [first, ...written] = (await readFile(join(t.testdirName, "history.jsonl"), "utf8"))
    .trim()
    .split("\n");
  t.match(JSON.parse(first ?? ""), header);
  t.same(written, whole.load.ops.map(formatOp));
});

t.test("an interrupted run ends gracefully and keeps its results so far", async (t) => {
  const { driven, lines, ops } = play(t, { when: (asked) => asked > 1500 });

  t.same(
    ops.slice(0, 50).map(formatOp),
    whole.load.ops.slice(0, 50).map(formatOp),
    "a beginning of the same run",
  );
  t.ok(ops.length < whole.load.ops.length / 2);
  const open = new Set<unknown>();
  for (const { type, process } of ops) {
    if (process === "nemesis") continue;
    if (type === "invoke") open.add(process);
    else open.delete(process);
  }
  t.equal(open.size, 0, "what was in flight has ended");
  t.ok(lines.some(isHealing));
  t.notOk(lines.includes("verifying determinism"));
  t.match(verdictsOf(driven), { linearizable: "valid", liveness: "unknown" });
});

t.test("an interrupted liveness check reports no violation", async (t) => {
  const { driven } = play(t, { when: (_, line) => line.endsWith("checking liveness") });
  t.match(verdictsOf(driven), { linearizable: "valid", liveness: "unknown" });
});

t.test("interrupting the repetition leaves the original run complete", async (t) => {
  const { driven, ops } = play(t, { when: (_, line) => line === "verifying determinism" });
  t.same(ops.map(formatOp), whole.load.ops.map(formatOp));
  t.match(verdictsOf(driven), { liveness: "valid" });
});

t.test("a run that differs when it is repeated is an error of the simulator", async (t) => {
  const correct = plan.program as NodeProgram<unknown>;
  let starts = 0;
  const program: NodeProgram<unknown> = {
    ...correct,
    start: (env, config, rules) => {
      env.trace({ kind: "status", starts: starts++ });
      correct.start(env, config, rules);
    },
  };
  t.throws(() => play(t, { of: { ...plan, program }, when: never }), {
    name: "DivergenceError",
    message: /two runs of seed 3 diverge at line 1 of the trace of n1/,
  });
});

t.test("history and traces go to disk while the run is simulated", async (t) => {
  const runDir = t.testdir({});
  let sizes: number[] = [];
  simulateRun(
    { ...plan, workload: { ...workload, ratePerSecond: 400 } },
    {
      seed: 3,
      runDir,
      header,
      isInterrupted: () => sizes.length > 0,
      onProgress: (line) => {
        if (!isHealing(line)) return;
        sizes = ["history.jsonl", "trace/n1.jsonl"].map(
          (file) => statSync(join(runDir, file)).size,
        );
      },
    },
  );
  t.equal(sizes.filter((size) => size > 0).length, 2);
});

t.test("a long run that is interrupted stops without checks, and keeps its history", async (t) => {
  const long = { ...plan, workload: { ...workload, ratePerSecond: 1500 } };
  t.throws(() => play(t, { of: long, when: (_, line) => isHealing(line) }), {
    code: "E_INTERRUPTED",
    message: /whitewater check .*history\.jsonl/,
  });
  const lines = readFileSync(join(t.testdirName, "history.jsonl"), "utf8").split("\n");
  t.ok(lines.length > 10_000);
  t.equal(lines.at(-1), "", "the last line is complete");
});

t.test("a load that exceeds the limit of operations is bad input", async (t) => {
  const simulation = drawSimulation(plan, 3, { onProgress: null });
  t.doesNotThrow(() => simulate({ ...simulation, operationsLimit: 250 }));
  t.throws(() => simulate({ ...simulation, operationsLimit: 100 }), { code: "E_INPUT" });
});

t.test("only the latest messages of a node are kept", async (t) => {
  const runDir = t.testdir({});
  const files = new RunFiles(runDir, 3);
  for (let line = 1; line <= 10; line++) files.message("n1", String(line));
  files.close();
  t.same(readdirSync(join(runDir, "messages")), ["n1.jsonl"]);
  t.equal(readFileSync(join(runDir, "messages/n1.jsonl"), "utf8"), "7\n8\n9\n10\n");
});

t.test("only the last 8 MiB of a log are kept, on disk and in memory", async (t) => {
  const runDir = t.testdir({});
  const files = new RunFiles(runDir);
  const observer = new NodeObserver(["n1"], files);
  for (let line = 1; line <= 300; line++) observer.onLog("n1", `${"x".repeat(1e5)} ${line}`);
  t.ok(statSync(join(runDir, "logs/n1.log")).size < 9 * 2 ** 20, "also during the run");
  files.close();

  const saved = readFileSync(join(runDir, "logs/n1.log"), "utf8").split("\n");
  t.same(readdirSync(join(runDir, "logs")), ["n1.log"]);
  t.match(saved[0], "only its last 8 MiB were saved");
  t.same([saved[1]?.slice(-3), saved.at(-2)?.slice(-3)], ["218", "300"]);
  t.ok(String(observer.logs["n1"]).length <= 16 * 2 ** 20);
});

t.test(
  "a file that cannot be written is an environment error, not a crash of a node",
  async (t) => {
    const when = (asked: number): boolean => {
      if (asked === 1) rmSync(join(t.testdirName, "messages"), { recursive: true });
      return false;
    };
    t.throws(() => play(t, { when }), { code: "E_DISK" });
  },
);

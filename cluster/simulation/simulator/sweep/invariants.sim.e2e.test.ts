import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import t from "tap";
import type { NodeProgram } from "../../../interfaces/program.ts";
import type { RaftRules } from "../../built-in/raft/core/raft-state.ts";
import type { Invariant, Violation } from "../../built-in/raft/invariants.ts";
import { checkTraces } from "../../built-in/raft/trace-check/check-traces.ts";
import type { Rules } from "../../built-in/raft-kv/program.ts";
import { createPlan, drawSimulation } from "../sim-plan.ts";
import { simulate } from "../simulate.ts";
import { memoryOutput } from "../testing/memory-output.ts";
import { loadBuiltIn, registries } from "../testing/shipped-workload.ts";

// Tests shortened runs of the default workload with all its faults. Raft's invariants must hold in each run, and a broken rule
// must be reported as the invariant that it violates.

const cleanRuns = 2;
const brokenRunsMax = 150;

const workload = { ...loadBuiltIn("sim-default"), durationMs: 10_000 };

function runner(
  bug: string | null,
  broken: Partial<RaftRules> = {},
): (seed: number) => readonly Violation[] {
  const plan = createPlan({ workload, bug }, registries);
  const correct = plan.program as NodeProgram<Rules>;
  const rules: Rules = { ...correct.rules, raft: { ...correct.rules.raft, ...broken } };
  const program = { ...correct, rules } as NodeProgram<unknown>;
  const how = { onProgress: () => undefined };
  return (seed) =>
    simulate(drawSimulation({ ...plan, program }, seed, how)).invariants.violations();
}

t.test("the correct build violates no invariant", async (t) => {
  const play = runner(null);
  for (let seed = 0; seed < cleanRuns; seed++) t.same(play(seed), [], `seed ${seed}`);
});

t.test("checking a run's traces from files gives the same result", async (t) => {
  const plan = createPlan({ workload, bug: null }, registries);
  const output = memoryOutput();
  const how = { output, onProgress: () => undefined };
  const { invariants, load } = simulate(drawSimulation(plan, 1, how));
  const runDir = t.testdir({ trace: {} });
  for (const [node, lines] of output.traces) {
    await writeFile(join(runDir, "trace", `${node}.jsonl`), `${lines.join("\n")}\n`);
  }
  const result = await checkTraces({ runDir, nodes: load.nodes, untilNs: 1e15 });
  t.match(result, { verdict: /^valid$/, stats: { records: invariants.observedCount() } });
});

t.test("M28 violates no invariant, and only clients see its stale read", async (t) => {
  const play = runner("M28");
  for (let seed = 0; seed < cleanRuns; seed++) t.same(play(seed), [], `seed ${seed}`);
});

const shown: readonly (readonly [name: string, broken: Partial<RaftRules>, as: Invariant[]])[] = [
  ["any vote is free", { isVoteFree: () => true }, ["one-vote", "election-safety"]],
  ["any log is up to date", { isUpToDate: () => true }, ["vote-up-to-date"]],
  [
    "the previous term is not compared",
    { matchesLog: (log, { prevLogIndex }) => prevLogIndex <= log.lastIndex },
    ["log-matching", "state-machine-safety"],
  ],
  ["a request always truncates", { heldCount: () => 0 }, ["committed-kept", "commit-majority"]],
];

for (const [name, broken, as] of shown) {
  t.test(`${name}: ${as.join(" or ")}`, async (t) => {
    const play = runner(null, broken);
    let [seed, found] = [0, play(0)];
    while (found.length === 0 && ++seed < brokenRunsMax) found = play(seed);
    const [first] = found;
    const isExpected = as.some((invariant) => invariant === first?.invariant);
    t.ok(isExpected, `seed ${seed}: ${first?.sentence}`);
    t.ok((first?.context.length ?? 0) > 0, "with what led to it");
  });
}

t.test("a disk that would not survive a power loss is found without one", async (t) => {
  const { nemesis } = loadBuiltIn("sim-default", {}, (text) =>
    text.replace(/^nemesis: .*$/m, "nemesis: none"),
  );
  const plan = createPlan(
    { workload: { ...workload, nemesis, durationMs: 2000 }, bug: null },
    registries,
  );
  const correct = plan.program as NodeProgram<Rules>;
  const firstWith = (broken: Partial<RaftRules>): Violation | undefined => {
    const rules: Rules = { ...correct.rules, raft: { ...correct.rules.raft, ...broken } };
    const program = { ...correct, rules } as NodeProgram<unknown>;
    const simulation = drawSimulation({ ...plan, program }, 1, { onProgress: null });
    return simulate(simulation).invariants.violations()[0];
  };
  t.match(firstWith({ savedHardState: (state) => ({ ...state, votedFor: null }) }), {
    sentence: /would restart after a power loss and forget that it had voted/,
  });
  t.match(
    firstWith({
      compactionOrder: () => ["log", "snapshot"],
      isSnapshotDue: (raft) => raft.lastApplied > raft.log.snapshotIndex,
    }),
    {
      sentence: /could not restart after a power loss at this moment .*but the snapshot ends at 0/,
    },
  );
});

t.test("M20: a leader applies uncommitted entries", async (t) => {
  t.match(runner("M20")(0)[0], { invariant: "apply-order" });
});

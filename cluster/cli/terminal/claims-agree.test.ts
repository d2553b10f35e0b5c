import t from "tap";
import { tallyClaims } from "../../../reports/campaign/claim-tallies.ts";
import { formatCtrf } from "../../../reports/exports/ctrf.ts";
import { formatJUnit } from "../../../reports/exports/junit.ts";
import { suiteOfRun } from "../../../reports/exports/suite.ts";
import { syntheticRun } from "../../../reports/testing/synthetic-run.ts";
import { viewModel } from "../../../reports/view-model.ts";
import { finishedRun } from "../../campaign/campaign-records.ts";
import { type Behavior, runVirtualSystem } from "../../run/testing/virtual-system.ts";
import { evaluateRunNow } from "../../run/verdict/evaluate-run.ts";
import { explainRun } from "../../run/verdict/explain/explain-run.ts";
import type { RunEvidence } from "../../run/verdict/run-evidence.ts";
import { announceRun } from "./announce-run.ts";
import { verdictRow } from "./layout.ts";
import { createOutput } from "./output.ts";

type Change = (evidence: RunEvidence) => Partial<RunEvidence>;

function runOf(behavior: Behavior, keys: object = {}, change: Change = () => ({})) {
  const { evidence } = runVirtualSystem(
    behavior,
    {},
    { duration: "20s", nemesis: { faults: [] }, ...keys },
  );
  const evaluation = evaluateRunNow({ ...evidence, ...change(evidence) });
  return { judged: explainRun(evaluation, { durationMs: 20_000 }), workload: evidence.workload };
}

const sharded: Behavior = {
  shards: { a: ["n1", "n2"], b: ["n3", "n4", "n5"] },
  names: ["shards", "shard"],
};
const hangs: Behavior["hangs"] = ({ f, key = "" }, ms) =>
  f === "write" && /^k[13]/.test(key) && ms > 2000 && ms < 17_000;
const killAll = { faults: [{ fault: "kill", nodes: "all", at: "10s", for: "1s" }] };
const without =
  (drops: (op: RunEvidence["load"]["ops"][number]) => boolean): Change =>
  ({ load }) => ({ load: { ...load, ops: load.ops.filter((op) => !drops(op)) } });
const onEdge = {
  fault: "drop-requests",
  parameters: { caller: "a", callee: "b" },
  forMs: { from: 1, to: 1 },
};
const withFault =
  (entry: object): Change =>
  ({ workload }) => ({
    workload: { ...workload, nemesis: { ...workload.nemesis, faults: [entry as typeof onEdge] } },
  });

const cases = [
  [
    "an outage over the limit",
    "recovery/shard:b",
    "required",
    runOf({ ...sharded, hangs }, { keys: { count: 5 }, check: [{ checker: "recovery" }] }),
  ],
  [
    "keys that were not read back",
    "read-back",
    "required",
    runOf(
      {},
      {},
      without(({ f, time }) => f === "read" && time > 19e9),
    ),
  ],
  ["no final reads", "read-back", "excluded", runOf({}, { after: { readEveryKey: false } })],
  ["a shard without requests", "load/shard:b", "optional", runOf({ ...sharded, busy: ["a"] })],
  [
    "an edge without a fault",
    "fault/drop-requests/edge:a → b",
    "required",
    runOf({}, {}, withFault(onEdge)),
  ],
  [
    "a named call without a fault",
    "fault/fail-call/call:conflict at COMMIT 91bc on a → b",
    "required",
    runOf(
      {},
      {},
      withFault({
        ...onEdge,
        fault: "fail-call",
        parameters: { ...onEdge.parameters, call: "COMMIT 91bc", how: "conflict" },
      }),
    ),
  ],
  ["an interruption", "complete", "required", runOf({}, {}, () => ({ isInterrupted: true }))],
  [
    "an unmeasured recovery",
    "recovery",
    "required",
    runOf(
      {},
      { nemesis: killAll },
      without(({ time }) => time > 11e9),
    ),
  ],
  [
    "replicas that were not compared",
    "check/convergence/replicas-agree",
    "required",
    runOf({}, { check: [{ checker: "convergence", model: "register" }] }),
  ],
  [
    "no power loss",
    "durability",
    "excluded",
    runOf({}, {}, () => ({ whyNoPowerLoss: "none was planned" })),
  ],
  [
    "a power loss that never came",
    "durability",
    "required",
    runOf({}, {}, withFault({ ...onEdge, fault: "power-loss", parameters: {} })),
  ],
] as const;

const files = syntheticRun({ verdict: "valid", operations: 20 });

for (const [name, id, need, { judged, workload }] of cases) {
  t.test(`all outputs agree on ${name}`, async (t) => {
    const result = { ...files.result, ...judged };
    const claim = result.claims?.find((one) => one.id === id);
    t.match(claim, { need, status: "untested" });
    if (claim?.status !== "untested") return;
    t.equal(result.verdict, need === "required" ? "vacuous" : "valid", result.sentence);

    let terminal = "";
    const stdout = { write: (text: string) => (terminal += text) } as never;
    await announceRun(
      createOutput({ stdout }),
      t.testdir(),
      result,
      verdictRow(result.verdict, 0).text,
    );
    t.match(terminal, claim.reason);

    const page = viewModel({ ...files, result }).claims;
    t.match([page.excluded, ...page.lines.map(({ text }) => text)].join("\n"), claim.reason);

    const suite = suiteOfRun(result);
    const [test] = JSON.parse(formatCtrf(suite)).results.tests;
    t.equal(test.status === "passed", need !== "required");
    t.match(test.extra[`untested ${id}`], `${need}: `);
    t.match(formatJUnit(suite), `name="untested ${id}" value="${need}: `);
    t.equal(formatJUnit(suite).includes("<error"), need === "required");

    const cell = { name: "w", workload, schedule: "own", bug: null, seed: 1 };
    const tallies = tallyClaims({ runs: [finishedRun(cell as never, "docker", result)] });
    t.same(tallies.find((one) => one.id === id)?.runs, { [need]: 1 });
  });
}

import assert from "node:assert/strict";
import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import { partitionedLog } from "../models/log-model.ts";
import { logStore, type Tamper } from "../testing/log-store.ts";
import { createGenerator } from "./generator.ts";
import { createInterpreter } from "./interpreter.ts";
import { createRecorder } from "./recorder.ts";
import type { FinalReadsOutcome } from "./run-lines.ts";

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
const honest: Tamper = () => false;

/** The default load of a log and its final reads, in virtual time. */
function run({ without = [] as string[], inLoad = honest, atEnd = honest, stopAfterMs = 50_000 }) {
  const [clock, rng, ops] = [createVirtualClock(), createRng(1), [] as Op[]];
  const journal = { append: (op: Op) => ops.push(op) };
  const { record } = createRecorder({ clock, originNs: 0, journal, onFailure: assert.ifError });
  const operations = partitionedLog.load.operations.filter(({ f }) => !without.includes(f));
  const load = { ...partitionedLog.load, operations };
  let loadLength = 0;
  let outcome: FinalReadsOutcome | undefined;
  const serve = logStore((invocation) => (loadLength === 0 ? inLoad : atEnd)(invocation));
  const interpreter = createInterpreter({
    workload: {
      ...load,
      clients: 3,
      clientsMax: 3,
      durationMs: 100,
      timeoutMs: 100,
      route: "pinned",
    },
    generator: createGenerator(load, "partitioned-log", rng),
    ...{ clock, originNs: 0, rng, record },
    openClient: (process) => ({
      invoke: (invocation, done) => clock.setTimer(1, () => done(serve(invocation, process))),
      close: () => undefined,
    }),
  });
  interpreter.start(() => {
    loadLength = ops.length;
    clock.setTimer(stopAfterMs, interpreter.stop);
    interpreter.runFinalReads(500, (ended) => {
      outcome = ended;
    });
  });
  clock.run(10_000);
  const verdict = checkers["partitioned-log"]?.check(ops, {}, budget).verdict;
  return { verdict, outcome, ops, final: ops.slice(loadLength) };
}

t.test("a run is valid without any optional operation, and never sends it", async (t) => {
  for (const f of ["subscribe", "commit", "committed", "txn", "crash"]) {
    const { verdict, ops } = run({ without: [f] });
    t.same([verdict, ops.some((op) => op.f === f)], ["valid", false], f);
  }
});

t.test("a poll whose response is lost does not make messages look lost", async (t) => {
  let polls = 0;
  const drop: Tamper = ({ f }) =>
    f === "poll" && ++polls % 25 === 0 && { type: "fail", value: undefined };
  t.match(run({ inLoad: drop, atEnd: drop }), { verdict: /^valid/, outcome: { failed: 0 } });
});

t.test(
  "polls that stay empty give unknown, and polls that fail count as failed reads",
  async (t) => {
    const empty = run({ atEnd: ({ f }) => f === "poll" && { value: {} } });
    t.match(empty, { verdict: "unknown", outcome: { failed: 0, undrained: 4 } });
    const failing = run({ atEnd: ({ f }) => f === "poll" && { type: "fail", value: undefined } });
    t.match(failing, { verdict: "unknown", outcome: { failed: 4 } });
  },
);

t.test(
  "each partition is read twice before and after the drain if a transaction is unknown",
  async (t) => {
    const readsWith = (inLoad: Tamper) =>
      run({ inLoad }).final.filter(({ f, type }) => f === "assign" && type === "ok").length;
    t.equal(readsWith(honest), 4);
    t.equal(
      readsWith(({ f }) => f === "txn" && { type: "info", value: undefined }),
      16,
    );
  },
);

t.test("stopping ends the scripts in flight, and starts no later stage", async (t) => {
  const { outcome, final } = run({ stopAfterMs: 1 });
  t.ok(outcome);
  t.same([...new Set(final.map(({ f }) => f))], ["assign"]);
});

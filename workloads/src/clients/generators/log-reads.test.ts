import assert from "node:assert/strict";
import type { Op } from "porcupine-ts";
import { checkers } from "porcupine-ts";
import t from "tap";
import type { Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import { ReplicatedStore } from "../../testing/matrix/replicated-store.ts";
import { LogConsumers } from "./log-consumers.ts";
import { finalLogReads } from "./log-reads.ts";

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
const send = (key: string, value: string): Invocation => ({ f: "send", key, value });
const commit = { f: "commit", value: { group: "g", offsets: { a: 1 } } };

/** A member's transaction times out. `effects` reach the store right before the final reads call `f` for the `nth` time. */
function resultOf(effects: readonly Invocation[], f = "subscribe", nth = 1) {
  const guarantees = { processing: "exactly-once" };
  const store = new ReplicatedStore("partitioned-log", { processes: true });
  const [consumers, ops] = [new LogConsumers(), [] as Op[]];
  const serve = (process: number, call: Invocation) =>
    store.serve({ process, node: "n1", nowMs: 0, ...call });
  const perform = (process: number, call: Invocation, end: Completion = serve(process, call)) => {
    assert(ops.length < 500, "the final reads end");
    for (const part of [{ type: "invoke" as const }, { type: end.type, value: end.value }])
      ops.push({ index: ops.length, time: ops.length, process, ...call, ...part });
    consumers.observe(process, call, end);
    return end.value;
  };
  perform(0, send("a", "v0"));
  perform(1, { f: "subscribe", value: { keys: ["a"], group: "g" } });
  perform(1, { f: "txn", value: [["poll"]] });
  perform(0, send("a", "v1"));
  perform(0, send("a", "v2"));
  const sends = [
    ["send", "a", "x"],
    ["send", "b", "y"],
  ];
  const steps = [["poll", { a: [[1, "v1"]] }], ...sends];
  perform(1, { f: "txn", value: [["poll"], ...sends] }, { type: "info", value: steps });
  let calls = 0;
  for (const script of finalLogReads(
    ["a", "b"],
    consumers,
    ["commit", "committed"],
    guarantees,
  ).flat()) {
    const reads = script.steps(2);
    for (let step = reads.next(); !step.done; step = reads.next(perform(2, step.value)))
      if (step.value.f === f && ++calls === nth) for (const one of effects) serve(3, one);
  }
  return checkers["partitioned-log"]?.check(ops, guarantees, budget);
}

t.test("a transaction that ends while the groups drain is decided", async (t) => {
  t.equal(resultOf([])?.verdict, "valid");
  t.equal(resultOf([commit, send("a", "x"), send("b", "y")])?.verdict, "valid");
  t.match(resultOf([commit])?.summary, /^1 missed message/);
  t.match(resultOf([commit, send("a", "x")])?.summary, /^1 partial transaction/);
});

t.test("half of a transaction does not pass in a partition that no group reads", async (t) => {
  t.match(resultOf([send("b", "y")])?.summary, /^1 partial transaction/);
});

t.test("a group receives the messages that only the last read found", async (t) => {
  t.equal(resultOf([send("a", "x"), send("b", "y"), commit], "assign", 5)?.verdict, "valid");
});

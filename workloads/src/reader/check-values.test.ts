import t from "tap";
import { simulateAndCheck } from "../../../cluster/simulation/simulator/check-simulated.ts";
import { createPlan, type SimPlan } from "../../../cluster/simulation/simulator/sim-plan.ts";
import { registries } from "../../../cluster/simulation/simulator/testing/shipped-workload.ts";
import { load, problemsOf } from "../testing/small-workload.ts";
import { formatWorkload } from "./convert-workload.ts";
import { loadWorkload } from "./load-workload.ts";

/** The operations are on line 1, and `more` starts on line 2. */
function workload(
  operations: string,
  more = "",
  model = "versioned-kv",
  subject = "raft-kv",
): string {
  const checker = model === "list-append" ? "transactions" : `linearizable, model: ${model}`;
  return `operations: [${operations}]\n${more}\nname: w\nsystem: ${subject}\nmodel: ${model}\ncheck: [{ checker: ${checker} }]`;
}

t.test("sizes and distributions that cannot work are refused with their position", async (t) => {
  const put = "{ f: put, size: 1MB }";
  const cases: [string, RegExp][] = [
    [workload("{ f: get, size: 1kB }"), /^w.yaml:1:24: size: applies only to .*\(put\)/],
    [workload("{ f: put, size: 2MB }"), /^w.yaml:1:30: size: expected 1B to 1MB/],
    [workload("{ f: put, size: 0 }"), /expected 1B to 1MB/],
    [workload("{ f: put, size: 2kB..1kB }"), /smaller size first/],
    [workload("{ f: put, size: large }"), /^w.yaml:1:30: .*a size such as/],
    [workload("{ f: acquire, size: 1kB }", "", "mutex"), /mutex does not support sizes/],
    [
      workload("{ f: txn, shape: read, size: 1kB }", "", "list-append", "two-phase-commit"),
      /this txn writes none/,
    ],
    [
      workload("{ f: append, size: 1MB }", "", "append-list"),
      /rotateAfterOps \(one read would return about 5000MB/,
    ],
    [workload(put, "keys: { count: 100 }"), /raft-kv would store about 100MB/],
    [workload(put), /snapshotEntriesMax \(each node's log would hold about 1000MB/],
    [workload("{ f: get }", "keys: { exponent: 2 }"), /^w.yaml:2:9: keys: exponent applies only/],
    [workload("{ f: get }", "keys: { choose: zipf, hotKeys: 5% }"), /only to choose: hotspot/],
    [workload("{ f: get }", "keys: { choose: hotspot, hotKeys: 100% }"), /0.1% to 99.9%/],
  ];
  for (const [text, expected] of cases) t.match(problemsOf(text), [expected]);
  const phase = (rate: number) =>
    `phases: [{ name: a, duration: 10s, rate: ${rate}/s, operations: [${put}] }, { name: b, duration: 1s }]`;
  t.match(problemsOf(workload("{ f: get }", phase(50))), [/^w.yaml:2:\d+: size: .* about 500MB/]);
  t.same(problemsOf(workload("{ f: get }", phase(5))), []);

  const limited = [...registries.systems].map(
    ([name, one]) => [name, { ...one, valueBytesMax: 50 }] as const,
  );
  const options = {
    file: "w.yaml",
    text: workload(put),
    registries: { ...registries, systems: new Map(limited) },
  };
  t.throws(() => loadWorkload(options), { message: /at most 50B, the maxValueSize of raft-kv/ });
});

t.test("a run's workload.yaml keeps sizes and distributions", async (t) => {
  for (const keys of ["choose: zipf, exponent: 1.2", "choose: hotspot, hotOperations: 99.5%"]) {
    const loaded = load(workload("{ f: put, size: 100..1.5kB }", `keys: { ${keys} }`));
    t.same(load(formatWorkload(loaded, registries)), loaded);
  }
});

t.test("simulated runs verify large values, and trace none of them", async (t) => {
  const short = "duration: 1s\nrate: 60/s\nafter: { settle: 0s }";
  const text = workload(
    "{ f: get }, { f: put, size: 10kB }",
    short,
    "versioned-kv",
    "primary-backup",
  );
  const plan = createPlan({ workload: load(text), bug: null }, registries);
  const lengths: number[] = [];
  const observe = (_node: string, record: unknown) => lengths.push(JSON.stringify(record).length);
  const judge = () => ({ verdict: "valid", summary: "", anomalies: [] }) as const;
  const protocol = { checker: "lengths", steps: [], watch: () => ({ observe, judge }) };
  const { judged } = simulateAndCheck({ ...plan, system: { ...plan.system, protocol } }, 1);
  t.has(judged.checks.at(-1), { checker: "integrity", verdict: "valid" });
  t.ok(lengths.length > 50 && Math.max(...lengths) < 300);

  const openClient: SimPlan["system"]["openClient"] = (...args) => {
    const { invoke, close } = plan.system.openClient(...args);
    const cut = (value: unknown) =>
      JSON.parse(JSON.stringify(value).replace(/(_\w{99})[\w-]+/, "$1"));
    return {
      invoke: (call, done) =>
        invoke(call, (got) =>
          done(call.f === "get" && got.type === "ok" ? { ...got, value: cut(got.value) } : got),
        ),
      close,
    };
  };
  const damaged = simulateAndCheck({ ...plan, system: { ...plan.system, openClient } }, 1).judged;
  t.equal(damaged.verdict, "invalid");
  t.match(damaged.sentence, /^Corrupt data on k\d: .* truncated \(expected 10,240 bytes, got 100,/);
});

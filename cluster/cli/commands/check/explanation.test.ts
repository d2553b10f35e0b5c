import { type CheckResult, checkers, type Op } from "porcupine-ts";
import t from "tap";
import { explanationOf } from "./explanation.ts";

const unbounded = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

function check(ops: readonly Partial<Op>[], isStopped = false): CheckResult {
  const lines = ops.map((op, index) => ({ index, time: index, key: "k", ...op }) as Op);
  const result = checkers["linearizable"]?.check(
    lines,
    { model: "register" },
    { ...unbounded, shouldStop: () => isStopped },
  );
  if (result === undefined) throw new Error("linearizable is a checker");
  return result;
}

t.test("an invalid history shows the reason, then each operation of the core", async (t) => {
  const lines = explanationOf(
    check([
      { process: 0, type: "invoke", f: "write", value: "a" },
      { process: 0, type: "ok", f: "write" },
      { process: 1, type: "invoke", f: "read" },
      { process: 1, type: "ok", f: "read", value: null },
    ]),
    true,
  );
  t.match(lines, [
    /^$/,
    /^ {2}Stale read on k /,
    /^ {4}read .* null, but "a" /,
    /^ {4}Operations that show the anomaly \(a minimal set\): 2 operations .* at any time after it is invoked, or never\.$/,
    "    op 0, from position 0 to 1",
    /^ {6}observed .* 0: write "a" -> ok$/,
    /^ {6}expected .*null/,
    "    op 2, from position 2 to 3",
    /^ {6}observed .* 1: read -> null$/,
    /^ {6}expected .* 0: write "a" -> ok/,
  ]);
});

t.test(
  "an unknown history shows what was due and what was open where the search stopped",
  async (t) => {
    // Values that are written twice, so that only the search can decide.
    const writers = [0, 1, 2].map((process) => {
      return { process, type: "invoke" as const, f: "write", value: process % 2 };
    });
    const ops = [
      ...writers,
      { process: 3, type: "invoke" as const, f: "read" },
      { process: 3, type: "ok" as const, f: "read", value: 0 },
      { process: 0, type: "ok" as const, f: "write" },
      { process: 2, type: "ok" as const, f: "write" },
    ];
    const result = check(ops, true);
    t.equal(result.verdict, "unknown");
    t.match(explanationOf(result, true), [
      /^$/,
      /stopped at op 3 \(\w+ 3: read -> 0\)$/,
      /in flight: op 0 \(\w+ 0: write 0 -> ok\)$/,
      /in flight: op 1 \(\w+ 1: write 1 -> /,
      /in flight: op 2 \(\w+ 2: write 0 -> ok\)$/,
    ]);
    t.same(explanationOf(result, false), []);
  },
);

t.test("a valid history has no explanation", async (t) => {
  t.same(explanationOf(check([]), true), []);
});

t.test(
  "without --explain, an anomaly on several keys is shown once, with its operations",
  async (t) => {
    const stale = (key: string): Partial<Op>[] => [
      { key, process: 0, type: "invoke", f: "write", value: "a" },
      { key, process: 0, type: "ok", f: "write" },
      { key, process: 1, type: "invoke", f: "read" },
      { key, process: 1, type: "ok", f: "read", value: null },
    ];
    const one = check(stale("k"));
    const two = { ...one, anomalies: [...one.anomalies, ...check(stale("j")).anomalies] };
    const text = explanationOf(two, false).join("\n");
    t.match(text, /^\n {2}Stale read on k .*\n {4}op 0 .*\n {4}op 2 .*\n.*\n\n.*1 more anomaly\.$/);
  },
);

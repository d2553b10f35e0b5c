import t from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { findingIn } from "./finding.ts";
import { classifyTrial } from "./trial.ts";

const lostWrites = { totals: { lostWrites: { count: 3, keys: 1 } } };
const check = (checker: string, anomalies: object[], stats = {}) => ({
  checker,
  verdict: "invalid",
  anomalies: anomalies.map((one) => ({ related: [], ...one })),
  stats,
});
const stale = check("linearizable", [{ kind: "stale-read", operation: 1 }]);
const lost = check("linearizable", [{ kind: "lost-write", operation: 2 }], lostWrites);
const staleThenLost = { ...lost, anomalies: [...stale.anomalies, ...lost.anomalies] };
const invariant = check("invariants", [{ kind: "broken-invariant" }]);
const crashes = (...signatures: string[]) =>
  check(
    "exits",
    signatures.map((signature) => ({ kind: "gave-up", detail: { kind: "exit", signature } })),
  );
const runOf = (checks: object[], bug: string | null = null) =>
  ({ subject: "kv", bug, verdict: "invalid", checks }) as unknown as RunResult;
const outcomeOf = (result: RunResult, again: RunResult, name?: string) =>
  classifyTrial({ kind: "", ...findingIn(result, name), result }, again).outcome;

t.test("a run with only the milder anomaly is a different failure", async (t) => {
  const original = runOf([staleThenLost]);

  t.same(findingIn(original), { kind: "kv, lost write" });
  t.equal(outcomeOf(original, runOf([lost])), "same");
  t.equal(outcomeOf(original, runOf([stale])), "other");
  t.equal(outcomeOf(original, runOf([{ ...stale, stats: lostWrites }])), "other");
});

t.test("a rollback is a lost write, and a lagging read is not", async (t) => {
  const rollback = runOf([{ ...stale, class: "rollback", stats: lostWrites }]);
  const lagging = runOf([{ ...lost, class: "lagging-read", stats: {} }]);

  t.equal(outcomeOf(rollback, runOf([stale])), "other");
  t.equal(outcomeOf(rollback, runOf([lost])), "same");
  t.equal(outcomeOf(runOf([lost]), rollback), "same");
  t.equal(outcomeOf(runOf([lost]), lagging), "other");
});

t.test("a cause counts only together with its harm", async (t) => {
  const original = runOf([lost, invariant], "M1");

  t.match(findingIn(original), { kind: /invariant violation/, harm: /lost write/ });
  t.equal(outcomeOf(original, original), "same");
  t.equal(outcomeOf(original, runOf([invariant], "M1")), "other");
  t.equal(outcomeOf(original, runOf([lost], "M1")), "other");
});

t.test("a name selects any finding of the run", async (t) => {
  const original = runOf([stale, crashes("a", "b")]);
  const name = "node crash (exits), b";

  t.same(findingIn(original, name), { kind: `kv, ${name}` });
  t.same(findingIn(original, `kv, ${name}`), { kind: `kv, ${name}` });
  t.equal(findingIn(original, "lost write"), undefined);
  t.equal(outcomeOf(original, runOf([crashes("b")]), name), "same");
  t.equal(outcomeOf(original, runOf([stale, crashes("a")]), name), "other");
});

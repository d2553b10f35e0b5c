import t from "tap";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";
import { findingsIn } from "../cells.ts";
import { parseRun } from "./parse-run.ts";

const { runs } = syntheticCampaign({ startedAt: "2026-11-22T01:00:00.000Z", seeds: 1 });
const found = runs.find(({ verdict }) => verdict === "invalid");
const [symptom] = found?.digest?.symptoms ?? [];

t.test("a written run is read back unchanged", async (t) => {
  for (const run of runs) t.same(parseRun(JSON.parse(JSON.stringify(run))), run);
});

t.test("an invalid run is rejected, and damaged optional fields are dropped", async (t) => {
  const without = (name: string) => ({ ...found, [name]: undefined });
  for (const value of [null, 1, "run", [], {}, ...["seed", "operations", "verdict"].map(without)]) {
    t.equal(parseRun(value), null, JSON.stringify(value));
  }
  for (const digest of [null, 7, [], {}, { ...found?.digest, coverage: [null] }]) {
    const run = parseRun({ ...found, digest, bug: { id: "M28" }, startedAt: 5 });
    t.match(run, { workload: "kv" });
    t.notOk(run !== null && ("digest" in run || "bug" in run || "startedAt" in run));
  }
  const digest = { ...found?.digest, symptoms: [null, { text: "x" }, symptom] };
  t.equal(parseRun({ ...found, digest })?.digest?.symptoms.length, 1);
});

t.test("findings from the first version keep their names", async (t) => {
  const nameIn = (signature: object, checks: readonly object[] = []) => {
    const { symptoms: _, ...digest } = { ...found?.digest, signatures: [signature], checks };
    const run = parseRun({ ...found, bug: null, digest });
    return run === null ? null : (findingsIn(run)[0] ?? null);
  };
  const old = { text: "t", id: "0", general: "g", isRefined: true, faults: ["pause", "clog"] };
  const stale = { ...old, checker: "linearizable", class: "stale-read", rule: null };
  const broken = { checker: "raft-invariants", class: "broken-invariant", rule: "one-vote" };

  t.equal(nameIn(stale), "raft-kv, stale read");
  t.equal(nameIn({ ...stale, faults: [] }), nameIn(stale));
  t.equal(nameIn({ ...old, ...broken }), "raft-kv, invariant violation, one-vote");
  const { class: ___, ...older } = stale;
  t.equal(nameIn({ ...older, kind: "stale-read" }), nameIn(stale));
  t.equal(
    nameIn({ ...older, kind: "wrong-answer", checker: "answers" }),
    "raft-kv, misreported outcome (answers)",
  );
  const damaged = { ...older, kind: "constructor" };
  t.equal(nameIn(damaged), null);
  const checks = [{ checker: "liveness", verdict: "invalid", summary: "no leader in time" }];
  t.equal(
    nameIn(damaged, checks),
    "raft-kv, liveness failure (liveness)",
    "a check that failed without an anomaly",
  );
});

t.test(
  "a run of an earlier release gets the current names of its flags and schedule",
  async (t) => {
    const repeat = "whitewater run a.yaml --subject etcd.yaml --nemesis late-answers --seed 1";
    const run = parseRun({
      ...found,
      schedule: "late-answers",
      digest: { ...found?.digest, repeat },
    });
    t.equal(run?.schedule, "delayed-messages");
    t.equal(
      run?.digest?.repeat,
      "whitewater run a.yaml --system etcd.yaml --nemesis delayed-messages --seed 1",
    );
  },
);

import t from "tap";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";
import type { CampaignRun } from "../campaign.ts";
import { summaryOf } from "../campaign-summary.ts";
import type { RunDigest } from "../files/digest.ts";
import { type Finding, findingsOver, rateOf } from "./findings-over.ts";
import { findingTitle } from "./list-findings.ts";
import type { Symptom } from "./name-finding.ts";
import { withNotes } from "./notes.ts";

const stale: Symptom = { checker: "linearizable", class: "stale-read", rule: null };
const twice: Symptom = { checker: "linearizable", class: "duplicate", rule: null };
const stuck: Symptom = { checker: "liveness", class: "stuck", rule: null };
const staleName = "raft-kv, stale read";

/** A campaign with `valid` clean runs in one cell, plus one run for each entry of `found`. */
function summary(day: number, valid: number, ...found: Symptom[][]) {
  const runOf = (symptoms: readonly Symptom[], seed: number): CampaignRun => ({
    workload: "kv",
    schedule: "own",
    subject: "raft-kv",
    bug: null,
    seed,
    runDir: null,
    verdict: symptoms.length > 0 ? "invalid" : "valid",
    sentence: "s",
    durationMs: 1,
    operations: { ok: 1, fail: 0, info: 0 },
    digest: { symptoms, provenance: { commit: `v${day}` } } as unknown as RunDigest,
  });
  const runs = [...found, ...Array.from({ length: valid }, () => [])].map(runOf);
  const startedAt = `2026-11-${String(day).padStart(2, "0")}T01:00:00.000Z`;
  return summaryOf({ whitewater: 1, name: "nightly", startedAt, durationMs: 1, runs }, "");
}

const states = (findings: readonly Finding[]) => findings.map(({ name, state }) => [name, state]);

t.test("a finding that no earlier campaign had is new, except in the first campaign", async (t) => {
  const first = summary(1, 3, [stale]);
  t.same(states(findingsOver([first])), [[staleName, "known"]]);
  const [fresh, known] = findingsOver([first, summary(2, 3, [stale], [twice])]);
  t.match([fresh, known].map((one) => one?.state).sort(), ["known", "new"]);
});

t.test("first seen, last seen, rate and version cover all campaigns", async (t) => {
  const [finding] = findingsOver([
    summary(1, 5),
    summary(2, 3, [stale]),
    summary(3, 2, [stale], [stale]),
    summary(4, 1),
  ]);
  t.match(finding, {
    name: staleName,
    nights: 2,
    runs: 3,
    runsNow: 0,
    state: "missing",
    first: { startedAt: /11-02/, version: "Whitewater v2" },
    last: { startedAt: /11-03/, version: "Whitewater v3" },
  });
  t.same(finding && rateOf(finding), { seen: 3, runs: 9 }, "nights before it came do not count");
});

t.test("first seen names the version and image of the run that showed the finding", async (t) => {
  const campaign = syntheticCampaign({ startedAt: "2026-11-01T01:00:00.000Z", seeds: 1 });
  const versionWith = (provenance: Record<string, string>, driver = "docker") => {
    const runs = campaign.runs.map((run) =>
      run.verdict === "invalid" && run.digest
        ? { ...run, driver, digest: { ...run.digest, provenance } }
        : run,
    );
    return findingsOver([summaryOf({ ...campaign, runs }, "")])[0]?.first.version;
  };
  const system = `redis:7 sha256:${"ab".repeat(32)}`;
  t.equal(versionWith({ version: "7.0.15\nmore", system }), "7.0.15, redis:7 sha256:abababababab");
  t.equal(versionWith({ whitewater: "1.2.0", commit: "not a git checkout" }), "Whitewater 1.2.0");
  t.equal(versionWith({ commit: "abc" }, "running"), null);
});

t.test("a finding is gone only when its absence is statistically significant", async (t) => {
  const seen = [summary(1, 2), summary(2, 6, [stale], [stale], [stale])];
  const stateAfter = (...nights: (typeof seen)[number][]) =>
    findingsOver([...seen, ...nights])[0]?.state;

  t.equal(stateAfter(summary(3, 1)), "missing");
  t.equal(stateAfter(summary(3, 20)), "gone");
  t.equal(stateAfter(summary(3, 5), summary(4, 5), summary(5, 5)), "gone", "nights add up");
  t.equal(stateAfter(summary(3, 20), summary(4, 5, [stale])), "back");
  t.equal(stateAfter(summary(3, 1), summary(4, 5, [stale])), "known", "it had never been gone");
});

t.test("a known finding is worse only if its rate rose significantly", async (t) => {
  const once = [stale];
  const before = [summary(1, 30, once), summary(2, 29, once)];
  const stateAfter = (now: ReturnType<typeof summary>) => findingsOver([...before, now])[0]?.state;

  t.equal(stateAfter(summary(3, 28, once, once)), "known");
  t.equal(stateAfter(summary(3, 20, ...Array.from({ length: 10 }, () => once))), "worse");
});

t.test("undecided runs and runs with other findings do not count toward gone", async (t) => {
  const others = Array.from({ length: 50 }, () => [twice]);
  const findings = findingsOver([summary(1, 0, [stale], [stale]), summary(2, 0, ...others)]);
  t.equal(findings.find(({ name }) => name === staleName)?.state, "missing");
});

t.test("a secondary finding is not new when it later appears alone", async (t) => {
  const nights = [summary(1, 3, [stale, stuck]), summary(2, 3, [stuck])];
  const [alone, named] = findingsOver(nights);
  t.match(alone, { name: "raft-kv, liveness failure (liveness)", state: "known", runs: 1 });
  t.match(named, { name: staleName, beside: { "raft-kv, liveness failure (liveness)": 1 } });
});

t.test("a run counts once for a finding, also if that is a secondary symptom", async (t) => {
  const titlesOf = (...found: Symptom[][]) =>
    findingsOver([summary(1, 1, ...found)]).map(findingTitle);
  const further = (name: Symptom["class"]): Symptom => ({ ...stale, class: name, further: name });

  t.same(titlesOf([stale, further("lost-write"), further("phantom")]), [
    `${staleName} (1 run)`,
    "raft-kv, lost write (1 run)",
  ]);
  t.same(titlesOf([{ ...stale, class: "unordered" }, further("stale-read")]), [
    `${staleName} (1 run)`,
  ]);
  t.match(titlesOf([stale, stuck], [stuck])[1], "(liveness) (2 runs)");
});

t.test("an unexplained missing order is merged with the more specific finding", async (t) => {
  const unordered: Symptom = { checker: "linearizable", class: "unordered", rule: null };
  for (const nights of [
    [summary(1, 3, [stale]), summary(2, 3, [unordered])],
    [summary(1, 3, [unordered], [stale])],
  ]) {
    t.match(findingsOver(nights), [{ name: staleName, state: "known", runs: 2 }]);
  }
  t.match(
    findingsOver([summary(1, 3, [unordered]), summary(2, 3, [stale])]),
    [{ name: staleName, state: "new", runs: 1 }],
    "but it does not make a later finding known",
  );
  t.match(findingsOver([summary(1, 3, [unordered])]), [{ name: "raft-kv, consistency violation" }]);
});

t.test("a finding that recurs after being noted as fixed is a regression", async (t) => {
  const findings = findingsOver([summary(1, 3, [stale]), summary(2, 3, [stale])]);
  const stateWith = (note: string) => withNotes(findings, { [staleName]: note })[0]?.state;
  t.equal(stateWith("mended in v2.3"), "back");
  t.equal(stateWith("Fixed by #12"), "back");
  t.equal(stateWith("known, ticket 123"), "known");
  t.match(withNotes(findings, {}), [{ note: null, state: "known" }]);
});

t.test("shortened runs do not show that a finding is gone", async (t) => {
  const first = syntheticCampaign({ startedAt: "2026-11-01T01:00:00.000Z", seeds: 1 });
  const found = first.runs.find(({ verdict }) => verdict === "invalid") as CampaignRun;
  const stateAfter = (more: Partial<CampaignRun>) => {
    const later = Array<CampaignRun>(50).fill({ ...found, verdict: "valid", ...more });
    return findingsOver([[found], later].map((runs) => summaryOf({ ...first, runs }, "")))[0]
      ?.state;
  };

  t.equal(stateAfter({}), "gone");
  t.equal(stateAfter({ interrupted: true }), "missing");
});

import t from "tap";
import { parse } from "yaml";
import { formatFindings } from "../../exports/findings-yaml.ts";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";
import { summaryOf } from "../campaign-summary.ts";
import { campaignFindings } from "./campaign-findings.ts";
import { hasOwnCause, nameFinding, type Symptom } from "./name-finding.ts";
import { isKnown } from "./notes.ts";

const symptom = (checker: string, found: Symptom["class"], rule: string | null = null) => ({
  checker,
  class: found,
  rule,
});
const inside = symptom("raft-invariants", "broken-invariant", "election-safety");
const lost = symptom("linearizable", "lost-write");

t.test("a run is named after the evidence that is closest to the cause", async (t) => {
  const ranked = [
    inside,
    lost,
    symptom("answers", "wrong-error"),
    symptom("exits", "gave-up"),
    symptom("liveness", "stuck"),
    symptom("recovery", "stuck"),
  ];
  const names = [
    "raft-kv, invariant violation, election-safety",
    "raft-kv, lost write",
    "raft-kv, misreported outcome (answers)",
    "raft-kv, node crash (exits)",
    "raft-kv, liveness failure (liveness)",
    "raft-kv, liveness failure (recovery)",
  ];
  for (let from = 0; from < ranked.length; from++) {
    t.same(nameFinding("raft-kv", ranked.slice(from).reverse()), names.slice(from));
  }
  t.same(nameFinding("raft-kv", []), []);
});

const contradiction = (shape: string): string => `contradiction between clients, ${shape}`;
const mixedUp = contradiction("lost or mixed-up writes");

/** Users' baselines contain these names. If an anomaly gets a new title, `findingId` must still accept the one here. */
const released: Record<
  Exclude<Symptom["class"], "custom" | "failed-assertion">,
  readonly [name: string, oldName: string]
> = {
  "stale-read": ["stale read", contradiction("old answers")],
  "non-monotonic-read": ["non-monotonic read", contradiction("old answers")],
  "empty-read": ["empty read", contradiction("old answers")],
  rollback: ["rollback", contradiction("old answers")],
  "lost-write": ["lost write", mixedUp],
  "stale-write": ["stale write", mixedUp],
  "duplicate-version": ["duplicate version", mixedUp],
  duplicate: ["duplicate write", contradiction("done twice")],
  phantom: ["phantom read", mixedUp],
  "torn-read": ["torn read", mixedUp],
  "dirty-read": ["dirty read", mixedUp],
  "split-brain": ["split brain", mixedUp],
  "incompatible-order": ["incompatible orders", mixedUp],
  "broken-lock": ["lock violation", contradiction("broken lock")],
  "wrong-error": ["misreported outcome", mixedUp],
  "wrong-count": ["wrong count", contradiction("wrong count")],
  "wrong-total": ["wrong total", contradiction("wrong total")],
  "negative-balance": ["negative balance", contradiction("negative-balance")],
  "lost-update": ["lost update", contradiction("lost update")],
  "read-skew": ["read skew", contradiction("read skew")],
  "write-skew": ["write skew", contradiction("write skew")],
  "long-fork": ["long fork", contradiction("long fork")],
  "dirty-write": ["dirty write", mixedUp],
  "circular-flow": ["circular information flow", mixedUp],
  "unrepeatable-read": ["non-repeatable read", contradiction("read skew")],
  "broken-watch": ["watch violation", contradiction("broken watch")],
  "wrong-ephemeral": ["ephemeral znode violation", contradiction("wrong ephemeral")],
  "reused-name": ["out-of-order sequential znode", contradiction("reused name")],
  "torn-record": ["torn record", contradiction("torn record")],
  "corrupt-data": ["corrupt data", contradiction("corrupt data")],
  stuck: ["liveness failure", mixedUp],
  "broken-invariant": ["invariant violation", "broken invariant"],
  "gave-up": ["node crash", mixedUp],
  "failed-restart": ["failed restart", contradiction("failed-restart")],
  "logged-error": ["logged error", contradiction("logged-error")],
  unordered: ["consistency violation", "contradiction between clients"],
};

t.test(
  "a baseline with old or new names accepts exactly the findings that it used to",
  async (t) => {
    const cases = [
      ...Object.entries(released).map(([found, [name, old]]) => {
        return { found: symptom("linearizable", found as Symptom["class"]), name, old };
      }),
      ...["answers", "exits", "liveness", "recovery", "service", "availability"].map((old) => {
        return { found: symptom(old, "stuck"), name: `liveness failure (${old})`, old };
      }),
      ...["election-safety", "apply-order"].map((rule) => ({
        found: symptom("raft-invariants", "broken-invariant", rule),
        name: `invariant violation, ${rule}`,
        old: `broken invariant, ${rule}`,
      })),
    ];
    const wrong: string[] = [];
    for (const run of cases) {
      const [name] = nameFinding("kv", [run.found]);
      // It is a loss, so it has left the group of stale reads.
      if (name === "kv, rollback") continue;
      for (const entry of cases) {
        const wasKnown = entry.old === run.old || entry.old.startsWith(`${run.old}, `);
        for (const noted of [entry.old, entry.name]) {
          if (isKnown(name, { [`kv, ${noted}`]: "" }) !== wasKnown)
            wrong.push(`${name} / ${noted}`);
        }
      }
      if (isKnown(name, { [`kv with M1, ${run.old}`]: "" })) wrong.push(`${name} / another build`);
    }
    t.same(wrong, []);
  },
);

t.test("a rollback is a finding of its own next to a stale read", async (t) => {
  const found = (["stale-read", "rollback"] as const).map((one) => ({
    checker: "linearizable",
    class: one,
    rule: null,
  }));

  t.same(nameFinding("kv", found), ["kv, stale read", "kv, rollback"]);
});

t.test("a finding keeps its name and its note when its symptom varies", async (t) => {
  const first = syntheticCampaign({ startedAt: "2026-11-01T01:00:00.000Z", seeds: 2 });
  const symptoms = [symptom("session-guarantees", "non-monotonic-read")];
  const runs = first.runs.map((run) =>
    run.verdict === "invalid" && run.digest ? { ...run, digest: { ...run.digest, symptoms } } : run,
  );
  const old = `raft-kv with M28, ${contradiction("old answers")}`;
  const name = "raft-kv with M28, stale read";
  const second = { ...first, startedAt: "2026-11-02T01:00:00.000Z", runs };
  const earlier = [summaryOf(first, "../1/")];

  for (const [note, state] of [
    ["ticket 123", "known"],
    ["mended in v2", "back"],
  ] as const) {
    const result = { ...second, notes: { [old]: note, "kv, exits": "elsewhere" } };
    const findings = campaignFindings(result, earlier);
    t.same(
      findings.map((finding) => [finding.name, finding.note, finding.state]),
      [[name, note, state]],
    );
    t.same(parse(formatFindings(result, earlier)), { [name]: note, "kv, exits": "elsewhere" });
  }
});

t.test("each crash needs its own entry, unless the entry has no signature", async (t) => {
  const [first, second] = ["kv, node crash (exits), panic: a", "kv, node crash (exits), panic: b"];
  const [atRestart] = nameFinding("kv", [symptom("restarts", "failed-restart", "panic: a")]);

  t.equal(atRestart, "kv, failed restart, panic: a");
  t.same(
    [first, atRestart, second].map((name) => isKnown(name, { [first]: "" })),
    [true, true, false],
  );
  t.ok(isKnown(second, { "kv, node crash (exits)": "" }));
  t.ok(isKnown(second, { "kv, exits": "" }));
  t.ok(isKnown(atRestart, { "kv, failed restart": "" }));
  t.notOk(isKnown(first, { "kv, failed restart": "" }));
});

t.test(
  "a node that does not recover is a further finding, unless a crash or an outage explains it",
  async (t) => {
    const stale = symptom("linearizable", "stale-read");
    const unrecovered = symptom("node-recovery", "no-recovery");
    const impossible = symptom("responses", "impossible-response");

    t.ok(hasOwnCause(unrecovered, [stale, unrecovered]));
    for (const cause of [
      symptom("exits", "crash", "panic: a hole"),
      symptom("liveness", "stuck"),
    ]) {
      t.notOk(hasOwnCause(unrecovered, [stale, cause, unrecovered]));
      t.ok(hasOwnCause(impossible, [stale, cause, impossible]));
    }
  },
);

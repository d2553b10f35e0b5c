import type { Anomaly } from "porcupine-ts";
import t from "tap";
import type { FaultResult } from "../result.ts";
import { check, isolated, ops, pieces, second, twoValues } from "../testing/sentence-pieces.ts";
import { worstCheck } from "./ranking.ts";
import { type SentencePieces, sentenceFor } from "./run-sentence.ts";

t.test("a stale read names client, node, key, values, times and fault", async (t) => {
  t.equal(
    sentenceFor(pieces),
    "Stale read on k3: client 7 read k3 = v41 (version 5) from n2 at 12.41 s, but version 6 had been acknowledged " +
      "to client 3 at 11.98 s; n2 was isolated from 9.2 s to 12.3 s.",
  );
});

t.test("a pass gives the time of the load, without building and booting", async (t) => {
  t.match(sentenceFor({ ...pieces, verdict: "valid", loadMs: 25_000 }), /operations over 25\.0 s/);
});

t.test("the old leader is identified if a script knows the leaders before and after", async (t) => {
  const sleep = {
    ...isolated,
    id: "sleep-1",
    fault: "pause",
    targets: ["n1"],
    effect: { paused: ["n1"] },
    leader: "n3",
    injectedAt: 11.5 * second,
  };
  t.match(
    sentenceFor({ ...pieces, faults: [{ ...isolated, leader: "n2" }, sleep] }),
    /; n2, the old leader \(n3 led by 11\.5 s\), was isolated from 9\.2 s to 12\.3 s\.$/,
  );
});

t.test("a long key is shortened", async (t) => {
  const key = "k".repeat(80_000);
  const told = sentenceFor({ ...pieces, ops: ops.map((op) => ({ ...op, key })) });
  t.match(told, /^Stale read on k3: client 7 read k{59}… = v41 \(version 5\) from n2/);
  t.ok(told.length < 300);
});

t.test("a fault on other nodes is labelled as such, and no fault adds no clause", async (t) => {
  const clock = { ...isolated, fault: "clock", targets: ["n1"], effect: {}, detail: {} };
  t.match(sentenceFor({ ...pieces, faults: [clock] }), /; clock n1 was active from 9.2 s/);
  t.match(sentenceFor({ ...pieces, faults: [] }), /at 11\.98 s\.$/);
});

t.test("without a newer fact, the expected value is reported", async (t) => {
  const expected = "one put at most succeeds at version 5";
  const anomaly: Anomaly = { kind: "lost-write", operation: 0, related: [], expected };
  t.equal(
    sentenceFor({ ...pieces, checks: [check(anomaly)], faults: [] }),
    "Lost write on k3: client 3's put k3 = v42 at version 5 was acknowledged by n1 at 11.98 s, which no order of the " +
      "operations explains; expected: one put at most succeeds at version 5.",
  );
});

t.test("if no class fits, the core's reason is reported", async (t) => {
  const reason = "1 must be set twice, but only one write of it had been called by then";
  const anomaly: Anomaly = { kind: "unordered", operation: 0, related: [], expected: "-", reason };
  t.match(sentenceFor({ ...pieces, checks: [check(anomaly)] }), `, but ${reason}`);
});

t.test("a core of one operation is not described twice", async (t) => {
  const reason = "put was acknowledged at version 5, but no puts can have come to that version";
  const core = [{ index: 0 }] as unknown as NonNullable<Anomaly["core"]>;
  const anomaly: Anomaly = { kind: "unordered", operation: 0, related: [], reason, core };
  const told = sentenceFor({ ...pieces, checks: [check(anomaly)] });
  t.match(told, /11\.98 s, but no puts can have come to that version/);
});

t.test("a client report that its own responses refute comes before a missing order", async (t) => {
  const unordered = check({ kind: "unordered", operation: 0, related: [] });
  const stale = check({ kind: "stale-read", operation: 0, related: [] });
  const wrong = {
    ...check({ kind: "wrong-answer", operation: 0, related: [] }),
    checker: "answers",
  };
  t.equal(worstCheck([unordered, wrong]), wrong);
  t.equal(worstCheck([wrong, stale]), stale);
});

t.test("an anomaly without an operation uses the check's summary", async (t) => {
  const checks = [check({ kind: "stuck", related: [] })];
  t.equal(sentenceFor({ ...pieces, checks }), "Liveness failure: No order explains op 2.");
});

t.test("the other verdicts give their figures or their reason", async (t) => {
  t.equal(
    sentenceFor({ ...pieces, verdict: "valid" }),
    "No anomalies in 4,212 operations over 60.0 s (3,900 ok, 300 rejected or failed, 12 unknown). " +
      "1 fault took effect (partition).",
  );
  t.match(
    sentenceFor({
      ...pieces,
      verdict: "valid",
      claims: [
        {
          id: "fault/pause",
          text: "pause faults",
          need: "excluded",
          source: "",
          status: "untested",
          code: "",
          reason: "",
        },
      ],
    }),
    "(partition). Not tested: pause faults.",
  );
  const undecided = check({ kind: "unordered", related: [] });
  t.equal(
    sentenceFor({
      ...pieces,
      verdict: "unknown",
      checks: [{ ...undecided, verdict: "unknown", summary: "time ran out after 9 steps" }],
    }),
    "Inconclusive: linearizable: time ran out after 9 steps.",
  );
  t.equal(
    sentenceFor({ ...pieces, verdict: "vacuous", vacuous: ["too few reads", "no fault"] }),
    "Not a pass: too few reads (and 1 more reason).",
  );
});

t.test("the role of the node that answered comes from the traces", async (t) => {
  const traces = {
    n2: [{ mono: second, kind: "role", role: "leader", term: 4 }],
    n3: [{ mono: 11.2 * second, kind: "role", role: "leader", term: 5 }],
  };
  t.match(
    sentenceFor({ ...pieces, traces }),
    /; n2 was a deposed leader \(term 4, n3 led term 5 since 11\.20 s\), isolated from 9\.2 s to 12\.3 s\.$/,
  );
  const vague = sentenceFor({ ...pieces, traces, clockErrorNs: 2 * second });
  t.notMatch(vague, "deposed", "the clocks do not tell whether n3 led when n2 answered");
  const { n2 } = traces;
  t.match(
    sentenceFor({ ...pieces, traces: { n2 } }),
    /; n2, the leader of term 4, was isolated from 9\.2 s to 12\.3 s\.$/,
  );
  const since = { n2: [{ mono: 12.35 * second, kind: "role", role: "leader", term: 6 }] };
  t.match(
    sentenceFor({ ...pieces, traces: since }),
    /; n2, leader of term 6 since 12\.35 s, had been isolated from 9\.2 s to 12\.3 s\.$/,
  );
});

t.test("a wrong client report is described, with a note that the data was correct", async (t) => {
  const refused = ops.map((op) =>
    op.index === 1 ? { ...op, type: "fail" as const, error: "ErrVersion" } : op,
  );
  const expected = "info: a copy may have taken effect";
  const wrong = check({ kind: "wrong-answer", key: "k3", operation: 0, related: [], expected });
  const sound = { ...wrong, verdict: "valid" as const, anomalies: [] };
  const checks = [sound, { ...wrong, checker: "answers" }];
  t.match(
    sentenceFor({ ...pieces, ops: refused, checks, faults: [] }),
    /^Misreported outcome on k3: client 3 reported its put k3 = v42 at version 5 as rejected \(ErrVersion\) at 11\.98 s, but .*; the data was correct, and only the client's report was wrong/,
  );
});

t.test("of two nodes that disagree, the isolated one is named", async (t) => {
  const cut = (node: string, from: readonly string[]) =>
    from.flatMap((other) => [
      { from: node, to: other },
      { from: other, to: node },
    ]);
  const faults: FaultResult[] = [
    { ...isolated, targets: ["n1"], effect: { cut: cut("n1", ["n2", "n3", "n4", "n5"]) } },
    {
      ...isolated,
      id: "partition-2",
      effect: { cut: [...cut("n2", ["n4", "n5"]), ...cut("n3", ["n4", "n5"])] },
    },
  ].map((fault) => ({ ...fault, healedAt: 13 * second }));
  t.match(
    sentenceFor({ ...pieces, ops: twoValues, faults }),
    "; n1 was isolated from 9.2 s to 13.0 s",
  );
});

t.test("a missing trace is mentioned, unless other traces identify the leader", async (t) => {
  const line = (at: number, name: string, term: number, leader: string | null) => {
    return { mono: at * second, kind: "role", role: name, term, leader };
  };
  const n2 = [line(11, "leader", 4, "n2")];
  const n3 = [line(11, "follower", 4, "n2")];
  const nodes = ["n1", "n2", "n3"];
  const said = (traces: NonNullable<SentencePieces["traces"]>) =>
    sentenceFor({ ...pieces, traces, nodes });
  t.match(said({ n2, n3 }), /; n1 may have led a later term, but the trace of n1 is missing\.$/);
  t.match(said({ n1: n3, n3 }), /the role of n2 is unknown because the trace of n2 is missing\.$/);
  const told = said({ n2, n3: [...n3, line(12, "follower", 5, "n1")] });
  t.match(told, /n2 was a deposed leader \(term 4, n1 led term 5 since 12\.00 s\)/);
  t.notMatch(told, /missing/);
});

t.test("bidi controls and line breaks in a key or value are escaped", async (t) => {
  const turned = "k\u202e3\n\u2066";
  const told = sentenceFor({
    ...pieces,
    checks: [check({ kind: "stale-read", key: turned, operation: 2, related: [0] })],
    ops: ops.map((op) => ({ ...op, key: turned })),
  });
  t.ok(
    told.startsWith("Stale read on k\\u202e3\\n\\u2066: client 7 read k\\u202e3\\n\\u2066 = v41"),
    told,
  );
  const summary = "the key a\u202eb was lost";
  const checks = [{ ...check({ kind: "unordered", related: [] }), summary, anomalies: [] }];
  t.equal(sentenceFor({ ...pieces, checks }), "the key a\\u202eb was lost.");
});

t.test(
  "resource faults and upgrades are described, and a memory limit is no downtime",
  async (t) => {
    const on = ["n2"];
    const cases = [
      ["throttle-cpu", { cpus: 0.1 }, { throttled: on }, "was limited to 0.1 CPUs"],
      ["limit-memory", {}, { down: on, memoryLimited: on }, "was under a memory limit"],
      ["upgrade", { to: "next" }, { upgraded: on }, "was upgraded to next"],
      ["disk", { kind: "stall" }, { disks: on, down: on, stalled: on }, "had a stalled disk"],
    ] as const;
    for (const [fault, detail, effect, clause] of cases) {
      const faults = [{ ...isolated, fault, detail, effect }];
      t.match(sentenceFor({ ...pieces, faults }), `; n2 ${clause} from 9.2 s to 12.3 s.`);
    }
  },
);

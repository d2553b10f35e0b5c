import type { Anomaly, AnomalyDetail } from "porcupine-ts";
import t from "tap";
import { detailOf } from "./older-results.ts";

// Sentences from results of format 1 that were written before anomalies had `detail`.

const within = "an acknowledged operation within 10000 ms of the return of a majority at 19.90 s";
const served = "a leader, an acknowledged write and every live node caught up within 10000 ms";
const log = "the write-ahead log is corrupt, refusing to start: ";
const cases: readonly (readonly [Anomaly["kind"], string, string, AnomalyDetail | null])[] = [
  ["stuck", within, "no operation was acknowledged after 6.82 s", { kind: "silence" }],
  [
    "stuck",
    `${served} while n1 was permanently down, n4 was cut off from them`,
    "n2 had applied 7 of 12 committed entries",
    { kind: "late", away: "n1 was permanently down, n4 was cut off from them" },
  ],
  [
    "stuck",
    "the leader that all of n1, n2, n5 heard leads on while n3 was cut off from them",
    "n1, which had led term 3, was follower in term 5",
    { kind: "deposed", core: ["n1", "n2", "n5"], leader: "n1", term: 3 },
  ],
  [
    "wrong-answer",
    "no ok: no copy was acknowledged",
    'process 0: put -> ok, its copies: {"lost":"timeout"}, {"status":409,"error":"ErrVersion","version":5}',
    {
      kind: "answer",
      due: "no ok",
      why: "no copy was acknowledged",
      copies: [{}, { status: 409, error: "ErrVersion" }],
    },
  ],
  [
    "wrong-answer",
    "fail: every copy certainly did nothing",
    'process 0: put -> ErrMaybe, its copies: {"sta',
    { kind: "answer", due: "fail", why: "every copy certainly did nothing", copies: [] },
  ],
  ["wrong-answer", "a refusal", "", null],
  [
    "broken-invariant",
    "term-monotone: the term of a node never decreases (fig. 2)",
    "n1 started in term 0.",
    {
      kind: "promise",
      name: "term-monotone",
      promise: "the term of a node never decreases (fig. 2)",
    },
  ],
  [
    "gave-up",
    "",
    `n2 ended by itself: ${log}record 3 is damaged`,
    { kind: "exit", reason: `${log}record 3 is damaged`, isCorrupt: true },
  ],
  [
    "gave-up",
    "",
    `n2 ended by itself before the cluster was up: ${log}it begins after index 123, but the snapshot ends at 82`,
    {
      kind: "exit",
      reason: `${log}it begins after index 123, but the snapshot ends at 82`,
      isCorrupt: true,
      gap: { from: 83, to: 123 },
    },
  ],
  ["stale-read", "version 6 or later", "version 5", null],
];

t.test("the fields of an old anomaly are derived from its sentences", async (t) => {
  for (const [kind, expected, observed, detail] of cases) {
    const anomaly: Anomaly = { kind, related: [], expected, observed };
    t.match(detailOf(anomaly), detail, `${kind}: ${observed}`);
    if (detail !== null) t.equal(detailOf({ ...anomaly, detail }), detail, "its fields go first");
  }
});

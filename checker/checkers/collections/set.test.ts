import t from "tap";
import { operationsOf } from "../../history/operations-of.ts";
import { done, failed, lost, script, unlimited } from "../../testing/script.ts";
import { checker, checkSet } from "./set.ts";

t.test("an acknowledged element that the final read lacks is lost", async (t) => {
  const ops = script(
    ...done(0, "add", 1),
    ...done(1, "add", 2),
    ...done(0, "read", undefined, [2]),
  );

  const { verdict, anomalies, stats } = checker.check(ops, {}, unlimited);

  t.equal(verdict, "invalid");
  t.match(stats, { acknowledged: 2, lost: 1, stale: 0 });
  t.match(anomalies, [{ kind: "lost-write", key: "k1", operation: 4, related: [0] }]);
});

t.test("a final read may lack an element that a later one has: stale", async (t) => {
  const ops = script(
    ...done(0, "add", 1),
    ...done(0, "read", undefined, []),
    ...done(1, "read", undefined, [1]),
  );

  const { verdict, anomalies, stats } = checker.check(ops, {}, unlimited);

  t.equal(verdict, "invalid");
  t.match(stats, { lost: 0, stale: 1, finalReads: 2 });
  t.match(anomalies, [{ kind: "stale-read", operation: 2, related: [0, 4] }]);
});

t.test("an element that one read lists twice is duplicated", async (t) => {
  const ops = script(
    ...done(0, "add", "x"),
    ...done(0, "add", "y"),
    ...done(0, "read", undefined, ["x", "y", "x", "x"]),
  );

  const { verdict, anomalies, stats } = checker.check(ops, {}, unlimited);

  t.equal(verdict, "invalid");
  t.match(stats, { duplicated: 1 });
  t.match(anomalies, [{ kind: "duplicate", operation: 4, related: [0] }]);
});

t.test("an element appended twice may appear twice, but one added twice may not", async (t) => {
  const reads = (f: string) =>
    script(...done(0, f, 1), ...done(0, f, 1), ...done(0, "read", undefined, [1, 1]));

  t.equal(checker.check(reads("append"), {}, unlimited).verdict, "valid");
  t.equal(checker.check(reads("add"), {}, unlimited).verdict, "invalid");
});

t.test("an element is a phantom if its add is missing, failed or too late", async (t) => {
  const read = done(1, "read", undefined, [1, 7]);
  const cases = {
    "never added": script(...done(0, "add", 1), ...read),
    failed: script(...done(0, "add", 1), ...failed(0, "add", 7, "refused"), ...read),
    "added later": script(...done(0, "add", 1), ...read, ...lost(0, "add", 7)),
    "other type": script(...done(0, "add", 1), ...done(0, "add", "7"), ...read),
  };
  for (const [name, ops] of Object.entries(cases)) {
    const { verdict, anomalies, stats } = checker.check(ops, {}, unlimited);
    t.equal(verdict, "invalid", name);
    t.match(stats, { phantom: 1 }, name);
    t.equal(anomalies[0]?.kind, "phantom", name);
  }
});

t.test("an add of unknown outcome may be present or absent", async (t) => {
  const ops = script(
    ...lost(0, "add", 1),
    ...lost(1, "add", 2),
    ...done(2, "add", 3),
    ...done(3, "read", undefined, [3, 2]),
  );

  const { verdict, stats } = checker.check(ops, {}, unlimited);

  t.equal(verdict, "valid");
  t.match(stats, { attempts: 3, acknowledged: 1, recovered: 1, judged: 1 });
});

t.test(
  "without a read after all adds, the last read counts, but only for elements known by then",
  async (t) => {
    const concurrent = script(
      [0, "invoke", "add", 1],
      [1, "invoke", "read"],
      [0, "ok", "add"],
      [1, "ok", "read", []],
    );
    const before = script(
      ...done(0, "add", 1),
      ...done(1, "read", undefined, []),
      ...done(0, "add", 2),
    );

    t.match(checker.check(concurrent, {}, unlimited).verdict, "vacuous");
    t.match(checker.check(before, {}, unlimited), { verdict: "invalid", stats: { lost: 1 } });
  },
);

t.test("vacuous: no read, or no acknowledged add", async (t) => {
  const cases = {
    "no read": script(...done(0, "add", 1)),
    "no add": script(...done(0, "read", undefined, [])),
    "no acknowledged add": script(...lost(0, "add", 1), ...done(1, "read", undefined, [])),
  };
  for (const [name, ops] of Object.entries(cases)) {
    t.equal(checker.check(ops, {}, unlimited).verdict, "vacuous", name);
  }
});

t.test("each key is a separate set", async (t) => {
  const ops = script(
    ...done(0, "add", 1),
    ...done(0, "add", 1),
    ...done(0, "read", undefined, [1]),
  );
  const other = ops.map((op) => (op.index < 2 ? { ...op, key: "k2" } : op));

  t.match(checker.check(other, {}, unlimited), { verdict: /^valid$/, stats: { judged: 1 } });
});

t.test(
  "the caller can select the settled reads, and a result that is no list is listed first",
  async (t) => {
    const reads = [[], [], "1"].flatMap((value) => done(0, "read", undefined, value));
    const operations = operationsOf(script(...done(0, "add", 1), ...reads));
    t.match(checkSet(operations, { settledMs: 0 }, unlimited, (row) => row === 1).anomalies, [
      { kind: "phantom", operation: 6, expected: "a list" },
      { kind: "lost-write", operation: 2 },
    ]);
  },
);

t.test("one unknown time does not make every read settled", async (t) => {
  const operations = operationsOf(script(...done(0, "add", 1), ...done(0, "read", undefined, [])));
  const verdict = () => checkSet(operations, { settledMs: 1000 }, unlimited).verdict;
  operations.returnTime.fill(NaN);
  t.equal(verdict(), "vacuous");
  operations.callTime.fill(NaN);
  t.equal(verdict(), "vacuous", "without any times, no read is settled");
});

t.test("the accounting says why an operation was skipped", async (t) => {
  const ops = script(
    ...done(0, "add", 1),
    ...done(0, "read", undefined, [1]),
    ...done(0, "add", 2),
    ...failed(0, "add", 3, "refused"),
    ...lost(0, "read"),
  );
  t.same(checker.check(ops, {}, unlimited).accounting, {
    examined: 2,
    skipped: { failed: 1, "never-read": 1, "without-a-response": 1 },
  });
});

t.test("a lost element that was only read does not count among the acknowledged", async (t) => {
  const ops = script(
    ...done(0, "add", 1),
    ...lost(1, "add", 2),
    ...done(0, "read", undefined, [1, 2]),
    ...done(0, "read", undefined, []),
  );

  t.match(
    checker.check(ops, {}, unlimited).summary,
    /^1 lost among 1 acknowledged element; 1 unacknowledged element read and then lost; op /,
  );
});

t.test("a pass names the keys without a settled read, and a read shows its nil", async (t) => {
  const ops = script(
    ...done(0, "add", 1),
    ...done(0, "read", undefined, null),
    ...done(0, "add", 2),
    ...done(0, "read", undefined, [2]),
  ).map((op) => (op.index < 4 ? op : { ...op, key: "b" }));

  const { verdict, summary } = checker.check(ops, { settledMs: 0 }, unlimited);

  t.equal(verdict, "valid");
  t.match(summary, /; 1 key had no read at least `settled` after the last write, .* \(k1\)$/);
  t.match(checker.check(ops, {}, unlimited).anomalies[0]?.observed, /read -> null$/);
});

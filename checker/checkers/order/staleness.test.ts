import t from "tap";
import { operationsOf } from "../../history/operations-of.ts";
import { done, lost, script, unlimited } from "../../testing/script.ts";
import { checker, checkStaleness } from "./staleness.ts";

const get = (process: number, value: unknown, version: number) =>
  done(process, "get", undefined, { value, version });
const put = (process: number, value: unknown, version?: number) =>
  done(process, "put", version === undefined ? value : { value, version });
const read = (process: number, value: unknown) => done(process, "read", undefined, value);
const write = (process: number, value: unknown) => done(process, "write", value);

const behind = {
  versions: {
    // Version 2 is known from 30 ms on, version 3 from 50 ms, the read of 1 is called at 60 ms.
    ops: script(...put(0, "a", 0), ...put(0, "b", 1), ...put(0, "c", 2), ...get(1, "a", 1)),
    worst: { operation: 6, versions: 2, ms: 30 },
    since: 2,
  },
  "versions that only a read showed": {
    ops: script(
      ...lost(0, "put", { value: "a", version: 0 }),
      ...lost(3, "put", { value: "b", version: 1 }),
      ...lost(4, "put", { value: "x", version: 2 }),
      ...get(1, "x", 3),
      ...get(2, "a", 1),
    ),
    worst: { operation: 8, versions: 2, ms: 10 },
    since: 6,
  },
  "an absent key": {
    ops: script(...put(0, "a", 0), ...get(1, null, 0)),
    worst: { operation: 2, versions: 1, ms: 10 },
    since: 0,
  },
  registers: {
    ops: script(...write(0, "a"), ...write(0, "b"), ...write(1, "c"), ...read(2, "a")),
    worst: { operation: 6, versions: 2, ms: 30 },
    since: 2,
  },
  "registers, null": {
    ops: script(...write(0, "a"), ...write(0, "b"), ...read(2, null)),
    worst: { operation: 4, versions: 2, ms: 30 },
    since: 0,
  },
  "texts, the empty one": {
    ops: script(...put(0, "a"), ...put(0, "b"), ...done(2, "get", undefined, "")),
    worst: { operation: 4, versions: 2, ms: 30 },
    since: 0,
  },
  lists: {
    ops: script(
      ...done(0, "append", 1),
      ...done(0, "append", 2),
      ...done(0, "append", 3),
      ...read(1, [1]),
      ...read(1, [1, 2, 3]),
    ),
    worst: { operation: 6, versions: 2, ms: 30 },
    since: 2,
  },
};

for (const [name, { ops, worst, since }] of Object.entries(behind)) {
  t.test(`${name}: staleness is measured in versions and in time`, async (t) => {
    const open = checker.check(ops, {}, unlimited);
    const strict = checker.check(ops, { versionsMax: worst.versions - 1 }, unlimited);
    const late = checker.check(ops, { withinMs: worst.ms - 1 }, unlimited);
    const within = checker.check(
      ops,
      { versionsMax: worst.versions, withinMs: worst.ms },
      unlimited,
    );

    t.equal(open.verdict, "unknown", "no bound says whether that may be");
    t.match(open.stats, { stale: 1, worst: [worst], ms: { max: worst.ms } });
    t.match(strict, {
      verdict: "invalid",
      anomalies: [{ kind: "stale-read", operation: worst.operation }],
    });
    t.equal(strict.anomalies[0]?.related.at(-1), since);
    t.equal(late.verdict, "invalid");
    t.equal(within.verdict, "valid");
  });
}

t.test("a read is not stale if it overlaps the newer write or has no known order", async (t) => {
  const cases = {
    overlap: script(
      ...put(0, "a", 0),
      [0, "invoke", "put", { value: "b", version: 1 }],
      [1, "invoke", "get"],
      [0, "ok", "put"],
      [1, "ok", "get", { value: "a", version: 1 }],
    ),
    "writes that overlap": script(
      [0, "invoke", "write", "a"],
      [1, "invoke", "write", "b"],
      [0, "ok", "write"],
      [1, "ok", "write"],
      ...read(2, "a"),
      ...read(2, "b"),
    ),
    "a write of unknown outcome": script(
      ...write(0, "a"),
      ...lost(1, "write", "b"),
      ...read(2, "a"),
    ),
  };
  for (const [name, ops] of Object.entries(cases)) {
    const options = { versionsMax: 0 };
    t.match(
      checker.check(ops, options, unlimited),
      { verdict: /^valid$/, stats: { stale: 0 } },
      name,
    );
    t.equal(checker.check(ops, {}, unlimited).verdict, "valid", name);
  }
});

t.test("a stale read does not lower the newest known version", async (t) => {
  const puts = [...put(0, "a", 0), ...put(0, "b", 1), ...put(0, "c", 2)];
  const ops = script(...puts, ...get(1, "b", 2), ...get(1, "a", 1));
  const { stats } = checker.check(ops, {}, unlimited);
  t.match(stats, { reads: 2, stale: 2, worst: [{ operation: 8, versions: 2 }, { versions: 1 }] });
});

t.test("null is not known to be old if it may have been written", async (t) => {
  const ops = script(
    [0, "invoke", "write", null],
    ...read(1, null),
    ...write(1, "a"),
    ...read(2, null),
  );
  t.match(checker.check(ops, {}, unlimited), { verdict: /^valid$/, stats: { reads: 2 } });
});

t.test("a list lags by the elements that it lacks, wherever they belong", async (t) => {
  const appends = [1, 2, 3].flatMap((element) => done(0, "append", element));
  const ops = script(...appends, ...read(1, [1, 2, 3]), ...read(1, [3]));
  t.match(checker.check(ops, {}, unlimited), { stats: { reads: 2, worst: [{ versions: 2 }] } });
});

t.test("a time bound cannot be checked on a history without times", async (t) => {
  const ops = script(...put(0, "a", 0), ...get(1, null, 0)).map((op) => ({ ...op, time: NaN }));
  const { verdict, stats } = checker.check(ops, { withinMs: 5 }, unlimited);
  t.equal(verdict, "unknown");
  t.match(stats, { stale: 1, ms: null, worst: [{ ms: null }] });
});

t.test("vacuous where no read could have been stale", async (t) => {
  const cases = {
    "no read": script(...put(0, "a", 0)),
    "no read after a write": script(...read(1, null), ...write(0, "a")),
    counters: script(...done(0, "add", 2), ...read(1, 2)),
    locks: script(...done(0, "acquire"), ...done(0, "release")),
  };
  for (const [name, ops] of Object.entries(cases)) {
    t.equal(checker.check(ops, {}, unlimited).verdict, "vacuous", name);
  }
});

t.test("a read settledMs after the last write must have caught up", async (t) => {
  const behind = [...put(0, "a", 0), ...put(0, "b", 1), ...get(1, "a", 1), ...put(0, "c", 2)];
  const evaluate = (settledMs: number, ...last: ReturnType<typeof get>) =>
    checker.check(script(...behind, ...last), { versionsMax: 0, settledMs }, unlimited);

  t.match(evaluate(10, ...get(1, "c", 3)), { verdict: /^valid$/, stats: { reads: 1, stale: 0 } });
  t.match(evaluate(10, ...get(1, "b", 2)), { verdict: "invalid", stats: { reads: 1, stale: 1 } });
  t.equal(evaluate(11, ...get(1, "b", 2)).verdict, "vacuous", "nobody read so late");
  t.equal(evaluate(0).verdict, "vacuous");
});

const settled = { versionsMax: 0, settledMs: 0, order: "causal" };

t.test("in causal order, a write supersedes only what its client had seen", async (t) => {
  const blind = script(...write(0, "a"), ...write(1, "b"), ...read(2, "a"));
  const informed = script(...write(0, "a"), ...read(1, "a"), ...write(1, "b"), ...read(2, "a"));

  t.equal(checker.check(blind, settled, unlimited).verdict, "valid");
  t.equal(checker.check(blind, { versionsMax: 0 }, unlimited).verdict, "invalid");
  t.match(checker.check(informed, settled, unlimited).anomalies, [
    { operation: 6, related: [0, 4] },
  ]);
});

t.test("settled reads agree, unless an unknown write takes effect between them", async (t) => {
  const reads = [...read(2, "a"), ...read(3, "b")];
  const late = [...write(0, "a"), ...lost(1, "write", "b"), ...reads];
  const verdictOf = (...lines: typeof late) =>
    checker.check(script(...lines), settled, unlimited).verdict;

  t.equal(verdictOf(...write(0, "a"), ...write(1, "b"), ...reads), "invalid");
  t.equal(verdictOf(...late), "valid");
  t.equal(verdictOf(...late, ...read(2, "a")), "invalid");
});

t.test(
  "a read that need not be fresh must still be explainable, and is listed first",
  async (t) => {
    const ops = script(...write(0, "a"), ...read(1, null), ...read(1, null), ...read(1, "x"));
    const { anomalies } = checkStaleness(operationsOf(ops), settled, unlimited, (row) => row === 2);
    t.same(
      anomalies.map(({ kind, operation }) => `${kind} ${operation}`),
      ["phantom 6", "stale-read 4"],
    );
  },
);

t.test("a key that is undecided or not understood does not pass", async (t) => {
  const ops = script(...write(0, "a"), ...write(0, "a"), ...read(1, "a"));
  const mixed = script(...write(0, "a"), ...read(1, "a"), ...done(0, "acquire")).map((op) =>
    op.f === "acquire" ? { ...op, key: "lock" } : op,
  );

  t.match(checker.check(ops, settled, { ...unlimited, stepsMax: 1 }), {
    verdict: "unknown",
    accounting: { examined: 0, skipped: { undecided: 3 } },
  });
  t.match(checker.check(mixed, settled, unlimited), {
    verdict: "unknown",
    accounting: { examined: 2, skipped: { unsupported: 1 } },
  });
});

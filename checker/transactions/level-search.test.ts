import t from "tap";
import type { CheckOptions } from "../contracts/checker.ts";
import type { Op } from "../history/history.ts";
import { createRandom } from "../testing/random.ts";
import { begin, commit, inTurn, numbered, together } from "../testing/transactions/histories.ts";
import { checkTransactions } from "./check-transactions.ts";
import type { IsolationAnomaly } from "./explanation/isolation-anomaly.ts";
import { transactionsOf } from "./history/transactions-of.ts";
import { parseOptions } from "./parse-options.ts";
import { replayWitness } from "./search/replay-witness.ts";

type Accesses = Parameters<typeof begin>[0];

/** `w x1 r y0` writes 1 to x and reads the initial state of y. */
function txn(text: string): Accesses {
  return [...text.matchAll(/([wr]) (\w)(\d+)/g)].map(([, f, key = "", value]) => [
    f as "w" | "r",
    key,
    Number(value) || null,
  ]);
}

function check(ops: readonly Op[], options: CheckOptions = {}, stepsMax = Infinity) {
  const budget = { stepsMax, configurationsMax: Infinity, shouldStop: () => false };
  const result = checkTransactions(transactionsOf(ops), parseOptions(options), budget);
  return { ...result, isolation: result.anomalies[0]?.isolation as IsolationAnomaly };
}

const concurrent = (...texts: string[]) => together(...texts.map(txn));
const sequential = (...texts: string[]) => inTurn(...texts.map(txn));
const writers = ["w x1", "w x2", "w y1", "w y2"];
const fourReaders = ["r x1 r y1", "r x1 r y2", "r x2 r y1", "r x2 r y2"];

t.test("a stale read of a register is explained by a forced order and a cycle", async (t) => {
  const ops = sequential("w y5", "w x31", "r y5", "w x32", "w y6", "r x31");
  const { verdict, isolation, anomalies, stats } = check(ops);
  t.equal(verdict, "invalid");
  t.same(
    isolation.transactions.map(({ index }) => index),
    [10, 6, 2],
  );
  t.match(isolation, { name: "G-single-realtime", excludes: ["strong-snapshot-isolation"] });
  t.equal(
    anomalies[0]?.reason,
    'T2 wrote key "x" = 31, before T6 wrote 32 (the opposite order would close a cycle: T6 wrote key "x" = 32, before T2 wrote 31; T2 completed before T6 started). ' +
      'This closes a cycle: T10 read key "x" = 31, without seeing that T6 wrote 32; T6 completed before T10 started',
  );
  t.same(stats?.["strongest"], ["strong-session-serializable", "strong-read-committed"]);
});

t.test("a violation without a forced order shows both cases", async (t) => {
  const { isolation } = check(concurrent(...writers, "w z1", ...fourReaders, "r z1 r x1"), {
    consistency: "serializable",
  });
  t.equal(isolation.transactions.length, 8);
  t.same(isolation.cycle, []);
  const [one, other] = isolation.cases ?? [];
  t.same([one?.assumed.from, one?.assumed.to], [other?.assumed.to, other?.assumed.from]);
  for (const { cycle, forced } of isolation.cases ?? []) {
    for (const edges of [cycle, ...forced.map(({ otherwise }) => otherwise)]) {
      t.ok(edges.length > 1 && edges.every(({ from }, at) => from === edges.at(at - 1)?.to));
    }
  }
});

t.test("a search that runs out of steps is unknown, and proves nothing", async (t) => {
  const result = check(concurrent(...writers, ...fourReaders), { consistency: "serializable" }, 1);
  t.match(result, { verdict: "unknown", stats: { levels: { serializable: "unknown" } } });
});

/** Whether some order of the writers has, for each reader, a moment at which it reads what it did. */
function isSerializable(
  left: Accesses[],
  readers: Accesses[],
  state: Record<string, unknown> = {},
): boolean {
  const waiting = readers.filter((reads) => reads.some(([, key, value]) => state[key] !== value));
  return (
    waiting.length === 0 ||
    left.some((next) => {
      const after = { ...state, ...Object.fromEntries(next.map(([, key, value]) => [key, value])) };
      return isSerializable(
        left.filter((other) => other !== next),
        waiting,
        after,
      );
    })
  );
}

t.test(
  "histories that need guesses agree with an exhaustive search, and their cores are minimal",
  async (t) => {
    const counts = { valid: 0, invalid: 0, split: 0 };
    const wrong: number[] = [];
    const keys = ["a", "b", "c"];
    for (let seed = 1; seed <= 150; seed++) {
      const random = createRandom(seed);
      const writes = keys.flatMap((key) => [txn(`w ${key}1`), txn(`w ${key}2`)]);
      const reads = Array.from({ length: 4 + random.below(5) }, () => {
        const skipped = random.pick(keys);
        return txn(
          keys.map((key) => (key === skipped ? "" : `r ${key}${1 + random.below(2)}`)).join(" "),
        );
      });
      const { verdict, isolation } = check(together(...reads, ...writes), {
        consistency: "serializable",
      });
      if ((verdict === "valid") !== isSerializable(writes, reads)) wrong.push(seed);
      counts[verdict as "valid" | "invalid"] += 1;
      if (verdict === "valid") continue;
      if (isolation.cases !== undefined) counts.split += 1;
      const core = isolation.transactions.flatMap(({ index }) =>
        index < reads.length ? [reads[index] as Accesses] : [],
      );
      const isMinimal = core.every((one) =>
        isSerializable(
          writes,
          core.filter((other) => other !== one),
        ),
      );
      if (isSerializable(writes, core) || !isMinimal) wrong.push(seed);
    }
    t.same(wrong, []);
    t.ok(
      Object.values(counts).every((count) => count > 5),
      JSON.stringify(counts),
    );
  },
);

t.test("a valid result lists its witness on request", async (t) => {
  const ops = concurrent("r x2", "r x1 w x2", "w x1");
  t.notOk(check(ops).stats?.["witness"]);
  t.same(check(ops, { witness: true }).stats?.["witness"], {
    level: "strict-serializable",
    events: [2, 1, 0].map((index) => ({ index, event: "run" })),
  });
  const skew = check(concurrent("r x0 w y1", "r y0 w x1"), {
    witness: true,
    consistency: "snapshot-isolation",
  });
  t.match(skew.stats?.["witness"], {
    events: ["begin", "begin", "commit", "commit"].map((event) => ({ event })),
  });
});

t.test("the verifier refuses each kind of wrong witness", async (t) => {
  const replay = (
    ops: readonly Op[],
    events: number[],
    hasSnapshots = false,
    follows = "nothing",
  ) =>
    replayWitness(
      transactionsOf(ops),
      { hasSnapshots, follows: follows as "nothing" },
      Int32Array.from(events),
    );
  const readsWrite = concurrent("w x1", "r x1");
  t.equal(replay(readsWrite, [0, 1, 2, 3]), null);
  t.match(replay(readsWrite, [2, 3, 0, 1]), /other values/);
  t.match(replay(readsWrite, [0, 1]), /another outcome/);
  t.match(replay(readsWrite, [0, 1, 2, 3, 2, 3]), /twice/);
  t.match(replay(concurrent("w x1", "w y1"), [0, 2, 1, 3]), /right after/);
  t.match(replay(concurrent("w x1", "w x2"), [0, 2, 1, 3], true), /conflict/);
  t.equal(replay(sequential("w x1", "w y1"), [2, 3, 0, 1], false, "session"), null);
  t.match(replay(sequential("w x1", "w y1"), [2, 3, 0, 1], false, "real-time"), /begins before/);
  const oneClient = numbered(
    [txn("w x1"), txn("w y1")].flatMap((one) => [begin(one, 0), commit(one, 0)]),
  );
  t.match(replay(oneClient, [2, 3, 0, 1], false, "session"), /begins before/);
  const lists = together([["append", "x", 1]], [["append", "x", 2]], [["r", "x", [1, 2]]]);
  t.match(replay(lists, [2, 3, 0, 1, 4, 5]), /other values/);
});

for (const [name, consistency, allowedBy, ops] of [
  [
    "non-repeatable-read",
    "repeatable-read",
    "monotonic-atomic-view",
    concurrent("w x1", "w x2", "r x1 r x2"),
  ],
  [
    "fractured-read",
    "read-atomic",
    "monotonic-atomic-view",
    concurrent("w x1 w y1", "r x1 w x2 w y2", "r y1 r x2"),
  ],
  [
    "non-monotonic-view",
    "monotonic-atomic-view",
    "read-committed",
    concurrent("w x1 w y1", "r x1 r y0"),
  ],
  ["causality-violation", "causal", "read-atomic", concurrent("w x1", "r x1 w y1", "r y1 r x0")],
  [
    "torn-append",
    "read-atomic",
    "read-committed",
    together(
      [
        ["append", "x", 1],
        ["append", "x", 2],
      ],
      [["append", "x", 3]],
      [["r", "x", [2, 3]]],
    ),
  ],
] as const) {
  t.test(`${name} violates ${consistency}, but not ${allowedBy}`, async (t) => {
    t.match(check(ops, { consistency }), { verdict: "invalid", isolation: { name } });
    t.equal(check(ops, { consistency: allowedBy }).verdict, "valid");
  });
}

t.test("a level without a complete check says so, and is not among the strongest", async (t) => {
  const longFork = concurrent("w x1", "w y1", "r x1 r y0", "r x0 r y1");
  const { verdict, summary, stats } = check(longFork, {
    consistency: "parallel-snapshot-isolation",
  });
  t.equal(verdict, "valid");
  t.match(summary, /^no violation found .* is not proven: /);
  t.same(stats?.["strongest"], ["read-atomic", "strong-read-committed"]);
  t.match(stats, { limitation: String, levels: { causal: "proven", "update-atomic": "unknown" } });
});

t.test("parallel snapshot isolation makes the causes of a visible write visible", async (t) => {
  const options = { consistency: "parallel-snapshot-isolation" };
  const missed = concurrent("w x1", "r x1 w y1", "r y1 r x0");
  const overwritten = concurrent("w x1 w u1", "r u1 w x2 w z1", "r z1 w y1", "r y1 r x1");

  t.match(check(missed, options), { verdict: "invalid", accounting: { examined: 3 } });
  t.match(check(overwritten, options), { isolation: { name: "causality-violation" } });
  t.equal(check(sequential("w x1", "r x0"), options).verdict, "valid");
});

t.test("an allowed anomaly is not a violation, but the level is not proven", async (t) => {
  const skew = concurrent("r x0 w y1", "r y0 w x1");
  t.match(check(skew, { allow: "G2-item" }), {
    verdict: /^valid$/,
    stats: { limitation: /G2-item/ },
  });
  t.equal(check(skew, { allow: ["G1a"] }).verdict, "invalid");
  const alsoStale = [...sequential("w z1", "w z2", "r z1"), ...skew].map((op, index) => ({
    ...op,
    index,
    time: index,
  }));
  t.match(check(alsoStale, { allow: "G2-item" }), {
    verdict: "invalid",
    isolation: { name: "G-single-realtime" },
  });
});

t.test("registers can start with a value", async (t) => {
  const ops = sequential("r x7", "w x1", "r x1 r y7");
  t.match(check(ops).isolation, { name: "garbage-read" });
  t.equal(check(ops, { initial: 7 }).verdict, "valid");
  t.match(
    check(sequential("w x1", "r x7"), { initial: 7 }).anomalies[0]?.reason,
    /read key "x" = 7, without seeing/,
  );
  t.match(
    check(sequential("r x0"), { initial: 7 }).anomalies[0]?.reason,
    /= null, but no transaction wrote null/,
  );
  t.throws(() => check(ops, { initial: 1 }), { code: "E_HISTORY", details: { index: 2 } });
});

t.test("without real time, only the levels that do not need it are checked", async (t) => {
  const stale = sequential("w x1", "r x0", "r x1");
  t.match(check(stale, { knownOrder: "session" }), {
    verdict: /^valid$/,
    stats: {
      consistency: "strong-session-serializable",
      levels: { "strict-serializable": "unknown" },
    },
  });
  t.match(check(concurrent("r x0 w x1", "r x0 w x2"), { knownOrder: "session" }), {
    summary: /at most causal$/,
    stats: { levels: { "strict-serializable": "violated" } },
  });
  t.same(check(stale, { knownOrder: "none" }).stats?.["strongest"], ["serializable"]);
  t.throws(
    () => check(stale, { knownOrder: "session", consistency: "strong-serializable" }),
    RangeError,
  );
  t.match(check(stale, { consistency: "strong-serializable" }), {
    stats: { consistency: "strict-serializable" },
  });
});

import t from "tap";
import { checkers } from "../checkers.ts";
import type { CheckOptions, CheckResult } from "../contracts/checker.ts";
import { countedAs, worstFirst } from "../contracts/ranking.ts";
import type { Totals } from "../contracts/totals.ts";
import type { Op } from "../history/history.ts";
import { divergedAndLost, range, replicated, wrongOrders } from "../testing/floods.ts";
import { inTurn, type Turn } from "../testing/in-turn.ts";
import { createRandom } from "../testing/random.ts";
import { type Case, type Reference, referenced } from "../testing/reference.ts";
import { unlimited } from "../testing/script.ts";
import { simulateTransactions } from "../testing/transactions/simulated-database.ts";

type Counts = Record<string, number>;

const check = (name: string, ops: readonly Op[], options: CheckOptions = {}) =>
  checkers[name]?.check(ops, options, unlimited) as CheckResult;
const totalsOf = ({ stats }: CheckResult) => stats?.["totals"] as Totals | undefined;

/** The size of each class, as the result states it. */
function countsOf({ anomalies }: CheckResult): Counts {
  const classes = [...Map.groupBy(anomalies, countedAs)];
  return Object.fromEntries(
    classes.map(([name, all]) => [name, all.find(({ count }) => count)?.count ?? 1]),
  );
}

/** What holds for every `invalid` result. Returns the broken promises. */
function breaches(result: CheckResult): string[] {
  const { anomalies, accounting } = result;
  const counts = countsOf(result);
  const lost = totalsOf(result)?.lostWrites?.count ?? 0;
  const examined = accounting?.examined ?? Infinity;
  const promises = {
    "counts at least what it lists": [...Map.groupBy(anomalies, countedAs)].every(
      ([name, { length }]) => length <= Math.min(20, counts[name] ?? 0),
    ),
    "leads with a loss":
      anomalies.every(({ kind }) => kind !== "lost-write") ||
      worstFirst(anomalies)[0]?.kind === "lost-write",
    "has an example of the writes that it counts as lost":
      lost === 0 || anomalies.some(({ kind }) => kind === "lost-write"),
    "examined the operations that it blames":
      new Set(anomalies.flatMap(({ operation }) => operation ?? [])).size <= examined,
    // One operation of a log may send several messages.
    "examined the writes that it counts as lost":
      lost <= examined || "partitions" in Object(result.stats),
  };
  return Object.entries(promises).flatMap(([promise, holds]) => (holds ? [] : promise));
}

async function invalidCases(name: string, tries: number): Promise<(Case & CheckResult)[]> {
  const reference: Reference = (await import(`../testing/references/${name}.ts`)).reference;
  const random = createRandom(3);
  return range(tries)
    .map(() => reference.generate(random))
    .map((one) => ({ ...one, ...check(name, one.ops, one.options) }))
    .filter(({ verdict }) => verdict === "invalid");
}

/** One history in which each case has its own keys and clients. */
function joined(cases: readonly Case[]): Op[] {
  return cases
    .flatMap(({ ops }, at) =>
      ops.map((op) => ({
        ...op,
        key: `${at}/${op.key}`,
        process: 1000 * at + Number(op.process),
        time: 1e12 * at + op.time,
      })),
    )
    .map((op, index) => ({ ...op, index }));
}

/** These check each key alone, so the counts of joined histories add up. */
const byKey = [
  ...["monotonic", "removable-set", "semaphore"],
  ...["bank", "conditional-writes", "counter", "predicate", "queue", "records"],
  ...["session-guarantees", "set", "set-full", "staleness", "unique-ids"],
];
/** These stop at their first anomaly, or list all that they find. */
const withoutLimit = [
  "trials",
  "starts",
  "causal",
  "linearizable",
  "liveness",
  "recovery",
  "service",
  "stats",
];

const many = (count: number, turn: (n: number) => Turn) => inTurn(...range(count).map(turn));
const lines = range(30).map((n) => ({ text: `panic: ${"x".repeat(n + 1)}` }));
const shape = { unknown: 0, transactions: 1500, processes: 4, keys: 3, length: 3 };

/** A history with more anomalies than any limit, and their number by class. */
const floods: Record<string, () => [CheckResult, Counts]> = {
  answers: () => {
    const wire = [{ to: "n1", status: 200, version: 1 }];
    const put = { f: "put", given: { value: "a", version: 0 }, error: "ErrVersion", wire };
    const ops = many(30, () => ({ ...put, type: "fail" }));
    return [check("answers", ops), { "wrong-answer": 30 }];
  },
  "change-feed": () => {
    const value = range(30).map((n) => ({ key: "k", value: n }));
    const turns = inTurn({ f: "put", given: "a" }, { f: "watch" }, { f: "poll", value });
    const ops = turns.map((op) => ({ ...op, process: 0 }));
    return [check("change-feed", ops), { "phantom-event": 30 }];
  },
  convergence: () => [
    check("convergence", divergedAndLost(), { model: "set" }),
    { diverged: 25, "lost-write": 60 },
  ],
  eventually: () => [
    check("eventually", wrongOrders(1)),
    { "half-done-call": 1, "wrong-final-state": 72, "lost-call": 1 },
  ],
  logs: () => [
    check("logs", [], { logs: [{ node: "n1", lines: [...lines, ...lines] }] }),
    { "logged-error": 60 },
  ],
  "partitioned-log": () => {
    const poll = (n: number): Turn => ({ f: "poll", value: [["poll", { [n]: [[0, n]] }]] });
    const ops = many(30, (n) => ({ ...poll(n), given: [["poll"]] }));
    return [check("partitioned-log", ops), { "phantom-message": 30 }];
  },
  transactions: () => {
    const database = { ...shape, kind: "list-append", isolation: "read-committed" } as const;
    const result = check("transactions", simulateTransactions(database, createRandom(1)));
    return [result, result.stats?.["found"] as Counts];
  },
  znodes: () => {
    const value = { zxid: 1, session: "s", version: 0 };
    const ops = many(31, (n) => ({ f: "create", key: `/z${n}`, given: { data: "a" }, value }));
    // Each later create repeats the zxid, which breaks two rules of order and one of its session.
    return [check("znodes", ops), { unordered: 60, "broken-session": 30 }];
  },
};

for (const name of Object.keys(checkers)) {
  t.test(`${name} counts every class, and what it examined covers the finding`, async (t) => {
    const isCovered = name in floods || [...byKey, ...withoutLimit].includes(name);
    t.ok(isCovered, "a checker needs an entry in one of the lists of this test");
    const tries = name === "partitioned-log" ? 25 : 200;
    const cases = referenced.includes(name) ? await invalidCases(name, tries) : [];
    const broken = cases.filter((one) => breaches(one).length > 0);
    t.same(broken.slice(0, 1).flatMap(breaches), [], JSON.stringify(broken[0]?.summary));

    const [result, counts] = byKey.includes(name) ? flood(name, cases) : (floods[name]?.() ?? []);
    if (result === undefined) return;
    t.same(breaches(result), []);
    t.same(countsOf(result), counts);
    const all = Object.values(countsOf(result)).reduce((sum, count) => sum + count, 0);
    t.ok(all > result.anomalies.length, "the limit was reached");
  });
}

/** Joins many copies of three cases, which reach the limit, with other cases after them. Also returns the sum of their counts. */
function flood(name: string, cases: readonly (Case & CheckResult)[]): [CheckResult, Counts] {
  // A final read is one that follows the last write to any key, which joining would change.
  const options = { ...cases[0]?.options, settledMs: undefined };
  // The search for an order runs only if nothing else is wrong, and it stops at its first anomaly.
  const own = cases.filter(({ ops }) =>
    check(name, ops, options).anomalies.some(({ core }) => !core),
  );
  const all = [...range(25).flatMap(() => own.slice(0, 3)), ...own.slice(0, 60)];
  const counts: Counts = {};
  for (const { ops } of all) {
    for (const [one, count] of Object.entries(countsOf(check(name, ops, options))))
      counts[one] = (counts[one] ?? 0) + count;
  }
  return [check(name, joined(all), options), counts];
}

t.test("convergence finds what every replica lost on a key that also diverged", async (t) => {
  const adds = range(62).map((given) => ({ f: "add", given }));
  const set = check("convergence", replicated(adds, { k: [[0], [1], [1]] }), { model: "set" });
  t.same(countsOf(set), { diverged: 1, "lost-write": 60 }, "0 and 1 are still on some replica");
  t.same(totalsOf(set), {
    keys: { count: 1, isExact: true, names: ["k"] },
    lostWrites: { count: 60, keys: 1, isExact: true },
  });
  t.match(set.summary, /^data was still missing.*: 60 lost.*; the replicas of 1 of 1 key/);

  const writes = range(10).map((given) => ({ f: "write", given }));
  const register = (...values: number[]) =>
    check("convergence", replicated(writes, { k: values }), {
      model: "register",
      order: "real-time",
    });
  t.same(totalsOf(register(2, 2, 6))?.lostWrites, { count: 3, keys: 1, isExact: false });
  t.same(countsOf(register(2, 2, 9)), { diverged: 1 }, "one replica has the last write");

  const ones = range(2).map(() => ({ f: "add", given: 1 }));
  const counter = check("convergence", replicated(ones, { k: [0, 1] }), { model: "counter" });
  t.same(countsOf(counter), { diverged: 1 }, "a sum does not say which adds it has");
  const agreed = check("convergence", replicated(ones, { k: [1, 1, 1] }), { model: "counter" });
  t.match(agreed.summary, ": 3 of 3 reads returned");
});

t.test("an impossible read hides a loss only while the replicas may still lag", async (t) => {
  const adds = range(5).map((given) => ({ f: "add", given }));
  const within = (ms: number) =>
    check("convergence", replicated(adds, { k: [[77], [77]] }, ms), { model: "set" });
  t.same(countsOf(within(1000)), { phantom: 1, "lost-write": 5 });
  t.same(countsOf(within(60_000)), { phantom: 1 });
  t.equal(totalsOf(within(60_000))?.lostWrites, undefined);
  t.notMatch(within(60_000).summary, "lost");
});

t.test("linearizable adds an example of a loss on another key", async (t) => {
  const ops = inTurn(
    { f: "read", key: "a", value: 7 },
    { f: "write", key: "b", given: 1 },
    { f: "read", key: "b", value: null },
  );
  const { anomalies } = check("linearizable", ops, { model: "register" });
  t.match(anomalies, [{ key: "a" }, { kind: "lost-write", key: "b", operation: 4, related: [2] }]);
});

t.test("a loss on the first anomaly's key hides no loss on another key", async (t) => {
  const ops = inTurn(
    { f: "write", key: "a", given: 1 },
    { f: "read", key: "a", value: null },
    { f: "write", key: "b", given: 1 },
    { f: "read", key: "a", value: null },
    { f: "read", key: "b", value: null },
  );
  const { anomalies } = check("linearizable", ops, { model: "register" });
  t.match(anomalies, [{ key: "a" }, { kind: "lost-write", key: "b" }]);
});

t.test("eventually suggests a longer wait only if work may be pending", async (t) => {
  const advice = (drained: object[]) => check("eventually", wrongOrders(0, { drained })).summary;
  t.notMatch(advice([{ expect: "0", output: "0" }]), "timeouts.drain");
  t.match(advice([{ expect: "0", output: "3" }]), "raise `timeouts.drain`");
  t.match(advice([]), "raise `timeouts.drain`", "nothing shows the queue");
});

t.test("a pass says if an earlier write won, which may hide a lost write", async (t) => {
  const writes = range(2).map((given) => ({ f: "write", given }));
  const endingAt = (value: number) => {
    const ops = replicated(writes, { k: [value, value] }).map((op) =>
      op.f === "write" ? { ...op, process: 100 + Math.floor(op.index / 2) } : op,
    );
    return check("convergence", ops, { model: "register" });
  };
  t.match(endingAt(0), { verdict: /^valid$/, summary: "`order: real-time`" });
  t.notMatch(endingAt(1).summary, "`order: real-time`");
});

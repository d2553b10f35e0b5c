import t from "tap";
import { checkers } from "../checkers.ts";
import type { Totals } from "../contracts/totals.ts";
import { inTurn, type Turn } from "../testing/in-turn.ts";
import { unlimited } from "../testing/script.ts";

function totals(checker: string, model: string, turns: readonly Turn[]): Totals {
  const result = checkers[checker]?.check(inTurn(...turns), { model }, unlimited);
  return result?.stats?.["totals"] as Totals;
}

const lost = (model: string, ...turns: Turn[]) => totals("linearizable", model, turns).lostWrites;
const range = (count: number) => Array.from({ length: count }, (_, n) => n);
const atLeast = (count: number) => ({ count, keys: 1, isExact: false });

t.test("lost elements are counted beyond the cap on anomalies", async (t) => {
  for (const [checker, model, f] of [
    ["linearizable", "append-list", "append"],
    ["linearizable", "set", "add"],
    ["set", "", "add"],
    ["set-full", "", "add"],
  ] as const) {
    const turns: Turn[] = [
      ...["a", "b", "c", "d"].flatMap((key) => range(30).map((given) => ({ f, key, given }))),
      { f, key: "a", given: 98, type: "info" },
      { f, key: "a", given: 99, type: "fail" },
      { f: "read", key: "a", value: range(5) },
      { f: "read", key: "b", value: range(30) },
      { f: "read", key: "c", type: "fail", error: "ErrNoKey" },
      { f: "read", key: "d", value: [...range(30), 77] },
    ];
    const { keys, lostWrites } = totals(checker, model, turns);
    t.same(
      { keys: { ...keys, names: keys.names?.toSorted() }, lostWrites },
      {
        keys: { count: 3, isExact: true, names: ["a", "c", "d"] },
        lostWrites: { count: 55, keys: 2, isExact: true },
      },
      `${checker} ${model}`,
    );
  }
});

t.test("only a final read proves a loss", async (t) => {
  const append = (key: string): Turn => ({ f: "append", key, given: 1 });
  const read = (key: string, ...value: number[]): Turn => ({ f: "read", key, value });
  t.equal(lost("append-list", append("a"), read("a"), read("a", 1)), undefined, "it was stale");
  t.equal(
    lost("append-list", append("a"), read("a", 1), { ...read("a"), overlaps: true }),
    undefined,
    "a concurrent read has it",
  );
  t.same(lost("append-list", append("a"), read("a"), append("b"), read("b")), atLeast(1));
});

t.test("the final version limits how many puts survived", async (t) => {
  const put = (value: string, version: number): Turn => ({ f: "put", given: { value, version } });
  const get = (value: string, version: number): Turn => ({ f: "get", value: { value, version } });
  const three = [put("a", 0), put("b", 1), put("c", 2)];
  t.same(lost("versioned-kv", ...three, get("a", 1)), atLeast(2));
  t.same(lost("versioned-kv", ...three, put("x", 1), put("y", 2), get("y", 3)), atLeast(2));
  t.same(
    lost("versioned-kv", ...three, put("x", 2), { ...put("y", 3), type: "info" }, get("y", 4)),
    atLeast(1),
    "a put with an unknown outcome made the last version",
  );
  t.equal(lost("versioned-kv", ...three, put("x", 1), get("x", 4)), undefined, "applied late");
  t.equal(lost("versioned-kv", put("a", 0), get("a", 0)), undefined, "only the version is wrong");
  t.same(lost("versioned-kv", ...three, { f: "get", type: "fail", error: "ErrNoKey" }), atLeast(3));
});

t.test("a register lost the writes that started after its final value was written", async (t) => {
  const write = (given: number): Turn => ({ f: "write", given });
  const read = (value: number | null): Turn => ({ f: "read", value });
  t.same(lost("register", write(1), write(2), write(3), write(4), read(2)), atLeast(2));
  t.same(lost("register", write(1), write(2), read(null)), atLeast(2));
  t.same(
    lost("register", write(1), { ...write(2), overlaps: true }, write(3), read(1)),
    atLeast(1),
    "the concurrent write may have been overwritten",
  );
  t.equal(lost("register", write(1), read(7)), undefined, "nobody wrote that value");
  t.same(
    lost("cas-register", write(1), { f: "cas", given: [1, 2] }, write(3), read(2)),
    atLeast(1),
  );
  const text = (f: string, given: string): Turn => ({ f, given });
  t.same(lost("kv", text("put", "a"), text("put", "b"), { f: "get", value: "a" }), atLeast(1));
  const texts = [text("append", "a"), text("put", "b"), text("append", "c"), text("append", "d")];
  t.same(lost("kv", ...texts, { f: "get", value: "bd" }), atLeast(1));
});

t.test("a record is lost if no replica holds it", async (t) => {
  const appends = ["<a>", "<b>", "<c>", "<d>"].map((given, n) => ({
    f: "append",
    given,
    value: { offset: 3 * n },
  }));
  const read = { f: "read", value: [{ data: "<a><b>" }, { data: "<a>" }] };
  t.same(totals("records", "", [...appends, read]).lostWrites, atLeast(2));
});

t.test("checkers of other anomalies count the keys", async (t) => {
  const onKeys = (...turns: Turn[]) =>
    range(25).flatMap((n) => turns.map((turn) => ({ ...turn, key: `k${n}` })));
  const reads = (...values: number[]) => values.map((value) => ({ f: "read", value }));
  const put: Turn = { f: "put", given: { value: "a", version: 0 } };
  for (const [checker, turns] of [
    ["linearizable", onKeys({ f: "write", given: 1 }, ...reads(7, 1))],
    ["counter", onKeys({ f: "add", given: 1 }, ...reads(5, 5))],
    ["conditional-writes", onKeys(put, put, put)],
    ["session-guarantees", onKeys(put, { f: "get", value: { value: null, version: 0 } })],
  ] as const) {
    const ops = inTurn(...turns).map((op) => ({ ...op, process: 0 }));
    const result = checkers[checker]?.check(ops, { model: "register" }, unlimited);
    t.match(
      result?.stats?.["totals"],
      { keys: { count: 25, isExact: true, names: { length: 25 } }, lostWrites: undefined },
      checker,
    );
  }
});

t.test("a stopped check gives a lower bound", async (t) => {
  let isInvalid = false;
  const budget = { ...unlimited, shouldStop: () => isInvalid, onInvalid: () => (isInvalid = true) };
  const ops = inTurn(...["a", "b"].map((key) => ({ f: "read", key, value: 7 })));
  const result = checkers["linearizable"]?.check(ops, { model: "register" }, budget);
  t.same(result?.stats?.["totals"], { keys: { count: 1, isExact: false, names: ["a"] } });
});

t.test(
  "a key that fails during the load is explained, rather than one that fails at the end",
  async (t) => {
    for (const [model, f, empty] of [
      ["append-list", "append", []],
      ["set", "add", []],
      ["register", "write", null],
    ] as const) {
      const write = (key: string): Turn => ({ f, key, given: 1 });
      const miss = (key: string): Turn => ({ f: "read", key, value: empty });
      const explained = (...turns: Turn[]) =>
        checkers["linearizable"]?.check(inTurn(...turns), { model }, unlimited).anomalies[0]?.key;
      const writes = ["a", "b", "c", "d"].map(write);
      const during = [miss("c"), miss("b"), miss("d")];
      t.equal(explained(...writes, ...during, write("e"), miss("a")), "c", model);
      t.equal(explained(...writes, ...during, miss("a")), "a", `${model}: all reads are final`);
    }
  },
);

t.test("a write is not lost while another replica may still have it", async (t) => {
  const add = (given: number): Turn => ({ f: "add", given, node: "n1" });
  const read = (node: string, ...value: number[]): Turn => ({ f: "read", value, node });
  const soon = (...turns: Turn[]) => {
    const ops = inTurn(...turns).map((op) => ({ ...op, time: op.index * 14e6 }));
    const result = checkers["linearizable"]?.check(ops, { model: "set" }, unlimited);
    return (result?.stats?.["totals"] as Totals | undefined)?.lostWrites?.count;
  };

  t.equal(soon(add(1), read("n2")), undefined, "n1 was not asked");
  t.equal(soon(add(1), read("n1")), 1);
  t.equal(lost("set", add(1), read("n2"))?.count, 1, "n2 had a second");
  t.equal(lost("set", add(1), add(2), read("n1", 1), read("n2", 2)), undefined);
  t.equal(lost("set", add(1), add(2), read("n1", 1), read("n2"))?.count, 1);
  const put: Turn = { f: "put", given: { value: "a", version: 0 }, node: "n1" };
  const get = (node: string, value: unknown, version: number): Turn => {
    return { f: "get", node, value: { value, version } };
  };
  t.equal(lost("versioned-kv", put, get("n1", "a", 1), get("n2", null, 0)), undefined);
});

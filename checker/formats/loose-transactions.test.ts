import t from "tap";
import { readOps } from "../testing/read-ops.ts";

const edn = (...maps: readonly string[]): string => maps.map((map) => `{${map}}\n`).join("");

t.test("a transaction needs no function, and a read no placeholder", async (t) => {
  const read = readOps(
    edn(":process 0 :type :invoke :value [[:r :x]]", ":process 0 :type :ok :value [[:r :x 1]]"),
  );
  t.same(read.events, ['0 invoke txn [[":r",":x",null]]', '0 ok txn [[":r",":x",1]]']);
  t.equal(read.knownOrder, undefined);
  t.throws(() => readOps(edn(":process 0 :type :invoke :value 1")), { message: /as :f/ });
});

t.test("completions alone record no real time, and without processes no sessions", async (t) => {
  const [first, second] = [":type :ok :value [[:w 1 1]]", ":type :fail :value [[:w 1 2]]"];
  const sessions = readOps(edn(`:process 3 ${first}`, `:process 3 ${second}`));
  t.equal(sessions.knownOrder, "session");
  t.same(
    sessions.ops.map(({ type }) => type),
    ["invoke", "ok", "invoke", "fail"],
  );
  t.equal(readOps(edn(first, second)).knownOrder, "none");
  t.throws(() => readOps(edn(first, ":type :invoke :value [[:w 1 2]]")), {
    message: /^line 2: .* Restore the start of the file/,
  });
});

t.test("without processes, a completion belongs to the invocation with its writes", async (t) => {
  const lines = (a: string, b: string): string =>
    edn(
      ...[`:invoke :value ${a}`, `:invoke :value ${b}`, `:ok :value ${b}`, `:ok :value ${a}`].map(
        (rest) => `:type ${rest}`,
      ),
    );
  const distinct = readOps(lines("[[:w 1 1]]", "[[:w 1 2]]"));
  t.same(
    distinct.ops.map(({ process }) => process),
    [0, 1, 1, 0],
  );
  t.equal(distinct.knownOrder, undefined);
  t.equal(readOps(lines("[[:r 1 nil]]", "[[:r 1 nil]]")).knownOrder, "none", "either may be first");
});

t.test("an index may repeat, but only in transactions", async (t) => {
  const lines = (f: string): string =>
    edn(
      ...["invoke", "ok", "invoke", "ok"].map(
        (type, at) => `:index 7 :process 0 :type :${type} :f :${f} :value [[:w 1 ${at >> 1}]]`,
      ),
    );
  t.match(readOps(lines("txn")), { ops: { length: 4 }, notes: [/some indexes repeat/] });
  t.throws(() => readOps(lines("write")), { message: /^line 2: expected an index from 8/ });
});

t.test("the plume format groups lines into transactions, on keys that start as 0", async (t) => {
  const read = readOps("w(1,0,0,0)\nr(1,0,1,1)\nw(2,9,0,-1)\nr(2,0,1,1)\n");
  t.same(
    read.events.filter((event) => !event.includes("invoke")),
    ['0 ok txn [["w",1,0]]', '1 ok txn [["r",1,0],["r",2,null]]', '0 fail txn [["w",2,9]]'],
  );
  t.match(read, { format: "plume", knownOrder: "session", sourceLines: [1, 1, 2, 2, 3, 3] });
  t.throws(() => readOps("w(1,1,0,0)\nr(1,"), { message: /^line 2: the file ends in the middle/ });
});

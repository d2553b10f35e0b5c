import t from "tap";
import { inTurn, type Turn } from "../../testing/in-turn.ts";
import { unlimited } from "../../testing/script.ts";
import { checker } from "./records.ts";

const check = (...turns: Turn[]) => checker.check(inTurn(...turns), {}, unlimited);
function found(...turns: Turn[]): string {
  const { verdict, anomalies } = check(...turns);
  return anomalies[0]?.kind ?? verdict;
}

const append = (given: string, offset: number): Turn => ({ f: "append", given, value: { offset } });
const write = (value: string, offset = 0): Turn => ({ f: "write", given: { offset, value } });
const read = (...replicas: unknown[]): Turn => ({
  f: "read",
  value: replicas.map((data, at) => ({ replica: `n${at + 1}`, data })),
});

t.test("an acknowledged record is intact at its offset, and may be duplicated", async (t) => {
  const done = [append("<one>", 0), append("<two>", 10)];
  t.match(check(...done, read("<one><two><two>", "<one>.....<two>")), {
    verdict: /^valid$/,
    stats: { duplicates: 1 },
  });
  t.equal(found(...done, read("<one><two>")), "lost-write");
  t.equal(found(...done, read("<one>.....<tw")), "torn-record");
  t.equal(found(...done, read("<one><tw..<two>")), "torn-record");
  t.equal(found(...done, read("<one>.....<twn>")), "corrupt-data");
  t.equal(found(...done, { ...read("<one>"), overlaps: true }), "valid");
  t.equal(found(...done, { f: "read-tail", value: [{ from: 10, data: "<two>" }] }), "valid");
  t.equal(found(read(""), ...done), "vacuous");
});

t.test("a record of unknown outcome may appear anywhere, but a failed one nowhere", async (t) => {
  const seen = read("<one><two>", "<one>");
  t.equal(found(append("<one>", 0), { ...append("<two>", 0), type: "info" }, seen), "valid");
  t.equal(found(append("<one>", 0), { ...append("<two>", 0), type: "fail" }, seen), "corrupt-data");
});

t.test("a record whose append was recorded as failed is named with that append", async (t) => {
  const failed: Turn = { ...append("<two>", 0), type: "fail" };
  t.match(check(append("<one>", 0), failed, read("<one><two>")).anomalies, [
    { related: [2], reason: /"<two>" at offset 5 .* client 1 was recorded as failed/ },
  ]);
});

t.test("records need no separators, and a range may cut them", async (t) => {
  const done = [append("ab", 0), append("cd", 2), append("abc", 4)];
  t.match(check(...done, read("abcdabc")), { verdict: /^valid$/, stats: { duplicates: 0 } });
  t.equal(found(...done, read("abcdabcabcd")), "valid");
  t.equal(found(...done, read("abcdabcabd")), "corrupt-data");
  const range = (data: string, ...more: object[]): Turn => ({
    f: "read",
    value: [{ from: 1, to: 6, data }, ...more],
  });
  t.equal(found(...done, range("bcdab")), "valid");
  t.equal(found(...done, range("xcdab")), "lost-write");
  t.equal(found(...done, range("bcda")), "torn-record");
  t.not(found(...done, range("bcdab", { from: 6, data: "" })), "valid");
});

t.test("in a list, a record occupies one position", async (t) => {
  const done = [append("v1", 0), append("v12", 1)];
  t.equal(found(...done, read(["v1", "v12"])), "valid");
  t.equal(found(...done, read(["v1", "v1", "v12"])), "lost-write");
});

t.test("the replicas are shown side by side, with the wrong one marked", async (t) => {
  const { story } = check(append("<one>", 0), read("<one>", "<on")).anomalies[0] ?? {};
  t.same(story?.columns, ["acknowledged", "n1", "n2"]);
  t.same(story?.rows, [
    {
      at: "offset 0",
      cells: [{ text: "<one>" }, { text: "<one>" }, { text: "<on..", mark: "wrong" }],
    },
  ]);
});

t.test(
  "sequential writes define a region, concurrent writes may mix, and a failed write lets replicas differ",
  async (t) => {
    const [first, second] = [write("aaaa"), write("bbbb", 1)];
    t.equal(found(first, second, read("abbbb", "abbbb")), "valid");
    t.equal(found(first, second, read("aabbb")), "lost-write");
    const atOnce = [first, { ...second, overlaps: true } as const];
    t.equal(found(...atOnce, read("aabbb", "aabbb")), "valid");
    t.equal(found(...atOnce, read("aabbb", "abbbb")), "split-brain");
    t.equal(found(...atOnce, read("aacbb")), "corrupt-data");
    t.equal(found(first, { ...second, type: "info" }, read("aaaa", "abbbb")), "valid");
  },
);

t.test("names are linearizable", async (t) => {
  const [create, absent] = [{ f: "create" }, { f: "stat", value: false }];
  t.equal(check(create, absent).verdict, "invalid");
  t.equal(check({ ...create, type: "fail", error: "exists" }).verdict, "invalid");
  t.not(check(create, { f: "delete", type: "info" }, absent).verdict, "invalid");
});

t.test("a loss can show without a read of the data", async (t) => {
  const one = append("<one>", 0);
  t.match(check(one, append("<two>", 0)).anomalies, [{ operation: 2, related: [0] }]);
  t.equal(found(one, { f: "read", type: "fail", error: "ErrNoKey" }), "lost-write");
  t.equal(check(one, { f: "stat", value: false }).verdict, "invalid");
  t.equal(found(one, { f: "read", value: [{ from: 5, data: "" }] }), "vacuous");
});

t.test("a result of the wrong form is an anomaly, and such an argument is bad input", async (t) => {
  t.match(check(append("<one>", -1)), { verdict: "invalid", summary: /must be an offset/ });
  t.match(check({ f: "read", value: ["<one>"] }), {
    verdict: "invalid",
    summary: /must be a list/,
  });
  t.throws(() => check(write("a", -1)), { message: /op 0: expected an offset/ });
  t.throws(() => check(append("<one>", 0), { f: "delete" }), { message: /never deleted/ });
});

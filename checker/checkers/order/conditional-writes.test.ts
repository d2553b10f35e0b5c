import t from "tap";
import { done, failed, lost, script, unlimited } from "../../testing/script.ts";
import { checker } from "./conditional-writes.ts";

const put = (process: number, value: string, version: number) =>
  done(process, "put", { value, version });
const cas = (process: number, from: string | null, to: string) => done(process, "cas", [from, to]);

t.test("if two acknowledged writes replaced the same version, one is lost", async (t) => {
  const histories = {
    versions: script(...put(0, "a", 0), ...put(1, "b", 1), ...put(2, "c", 1)),
    values: script(...cas(0, null, "a"), ...cas(1, "a", "b"), ...cas(2, "a", "c")),
  };
  for (const [name, ops] of Object.entries(histories)) {
    t.match(
      checker.check(ops, {}, unlimited),
      {
        verdict: "invalid",
        stats: { judged: 3, twice: 1 },
        anomalies: [{ kind: "duplicate-version", operation: 4, related: [2] }],
      },
      name,
    );
  }
});

t.test("a rejected or unacknowledged write is not known to have replaced anything", async (t) => {
  const ops = script(
    ...put(0, "a", 0),
    ...failed(1, "put", { value: "b", version: 0 }, "ErrVersion"),
    ...lost(2, "put", { value: "c", version: 0 }),
  );
  t.match(checker.check(ops, {}, unlimited), { verdict: /^valid$/, stats: { judged: 1 } });
});

t.test("a value that was written twice may be replaced twice", async (t) => {
  const again = script(
    ...cas(0, null, "a"),
    ...cas(0, "a", "b"),
    ...cas(0, "b", "a"),
    ...cas(0, "a", "c"),
  );
  const nothing = script(...done(0, "write", "a"), ...done(0, "read", undefined, "a"));

  const pair = ["x", "y"];
  const pairs = script(
    ...[...done(0, "write", pair), ...done(0, "cas", [pair, "a"])],
    ...[...done(0, "write", pair), ...done(0, "cas", [pair, "b"])],
  );

  t.equal(checker.check(again, {}, unlimited).verdict, "valid");
  t.not(checker.check(pairs, {}, unlimited).verdict, "invalid");
  t.equal(checker.check(nothing, {}, unlimited).verdict, "vacuous");
});

t.test("a condition needs a state that existed, which may be the initial one", async (t) => {
  const ops = script(...cas(0, "a", "b"), ...cas(0, "b", "a"), ...cas(1, "a", "c"));
  t.match(checker.check(ops, {}, unlimited).anomalies, [{ kind: "phantom", operation: 0 }]);
  t.equal(checker.check(ops, { initial: "a" }, unlimited).verdict, "valid");
});

t.test("a value that was replaced more often than written needs no search", async (t) => {
  const rounds = Array.from({ length: 30 }, () => [...done(0, "write", "a"), ...cas(0, "a", "b")]);
  const ops = script(...rounds.flat(), ...cas(0, "a", "c"));
  t.equal(checker.check(ops, {}, { ...unlimited, stepsMax: 0 }).verdict, "invalid");
});

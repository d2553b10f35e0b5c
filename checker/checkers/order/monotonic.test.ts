import t from "tap";
import type { CheckOptions } from "../../contracts/checker.ts";
import { inTurn, type Turn } from "../../testing/in-turn.ts";
import { unlimited } from "../../testing/script.ts";
import { checker } from "./monotonic.ts";

const check = (turns: Turn[], options: CheckOptions = {}) =>
  checker.check(inTurn(...turns), options, unlimited);
const increment = (value: unknown): Turn => ({ f: "increment", given: "a", value });

t.test("names the values of each violation", async (t) => {
  t.equal(
    check([increment(5), { f: "read", value: { a: 4 } }]).summary,
    "the read of client 1 (op 2) returned a = 4, although the increment of client 0 (op 0) had returned a = 5 before it began",
  );
  t.match(check([increment(5), { f: "read", value: {} }]).summary, "(op 2) returned no a,");
  t.equal(
    check([increment(5), increment("5")]).summary,
    "the increment of client 0 (op 0) and the increment of client 1 (op 2) both returned a = 5",
  );
  const fork = check([
    { f: "read", value: { a: 1, b: 0 } },
    { f: "read", value: { a: 0, b: 1 }, overlaps: true },
  ]);
  t.match(fork.summary, "op 1 (a = 0) must precede op 0 (a = 1)");
  t.match(fork.summary, "op 0 (b = 0) must precede op 1 (b = 1)");
});

t.test("compares 64-bit integers exactly", async (t) => {
  const [low, high] = [increment("9007199254740992"), increment("9007199254740993")];
  t.equal(check([low, high]).verdict, "valid");
  t.equal(check([high, low]).verdict, "invalid");
});

t.test("does not accuse or pass a system whose results it cannot use", async (t) => {
  t.throws(() => check([increment("a")]), { code: "E_HISTORY", message: /expected a number/ });
  t.throws(() => check([increment(1), { f: "read", value: 1 }]), { code: "E_HISTORY" });
  t.equal(check([increment(1), { f: "read", value: { a: 1 } }]).verdict, "vacuous");
});

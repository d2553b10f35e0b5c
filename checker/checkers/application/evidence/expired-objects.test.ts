import t from "tap";
import { findExpiring } from "./expired-objects.ts";

/** Creates and pays one order for each character. An `x` is no longer paid, and `|` is a kill before that order. */
function expiring(orders: string, ...later: object[]) {
  const call = (f: string, index: number) => ({
    invocation: { f, index },
    completion: { type: "ok", index: index + 1 },
  });
  const objects = [...orders].map((state, at) => ({
    calls: [call("order", 10 * at + 1), call("pay", 10 * at + 3)],
    lookup: { holds: [10 * at + (state === "x" ? 1 : 3)] },
    rules: { order: { isInferred: true }, pay: { isInferred: true } },
  }));
  const kill = {
    process: "nemesis",
    type: "info",
    f: "inject",
    value: { effect: { down: ["n1"] } },
  };
  const kills = [...orders].flatMap((state, at) =>
    state === "|" ? { ...kill, index: 10 * at } : [],
  );
  return [...findExpiring(objects as never, [...kills, ...later] as never)];
}

t.strictSame(expiring("xxxx......"), ["pay"], "the oldest states have moved on");
t.strictSame(expiring("xxxx|..|.."), ["pay"], "a later kill lost nothing");
t.strictSame(expiring("xxxx|....."), [], "the last kill explains the loss");
t.strictSame(expiring("x.xx......"), [], "an old state has lasted");
t.strictSame(expiring("xxxxxxxxxx"), [], "the action never showed");

const line = (f: string, value: object) => ({
  process: "nemesis",
  type: "info",
  index: 0,
  f,
  value,
});
const seenPaid = [line("healed", { id: "other" }), line("lookups", { lookups: [{ holds: [33] }] })];
for (const orders of ["xxxxxxxxxx", "xxxx|....."])
  t.strictSame(
    expiring(orders, ...seenPaid),
    ["pay"],
    "an order was still paid after the last fault",
  );

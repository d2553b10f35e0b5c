import type { Anomaly } from "porcupine-ts";
import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import { struckOrders } from "./core-orders.ts";

function read(index: number, call: number, returned: number): PairedOperation {
  const versioned = { value: `v${index}`, version: index };
  const who = { index, process: index, node: "n1", key: "k1", f: "get", input: null };
  const rest = { output: versioned, error: null, outcome: "ok", call, return: returned };
  return { ...who, ...rest } as unknown as PairedOperation;
}

const dead = { states: ['"v1" at version 1'], moreStates: 0, orders: 1 };

t.test("an order includes every operation shown and states the real-time order", async (t) => {
  const named = [read(1, 0, 1), read(2, 2, 3), read(3, 4, 5)];
  const deadEnds = [{ ...dead, kind: "impossible", order: [2] }] as const;
  const told = struckOrders({ orders: { orders: 1, deadEnds, more: 0 } }, named);
  t.match(told?.struck, [{ letters: ["A", "B"], rest: ["C"] }]);
  t.equal(told?.realTime, "A ended before B began, B before C.");
  t.match(told?.struck[0]?.why, /^B saw v2 \(version 2\), but no order reaches that state$/);
  const alone = struckOrders({ orders: { orders: 1, deadEnds, more: 0 } }, [read(2, 2, 3)]);
  t.match(alone?.struck[0]?.why, /^A saw v2 \(version 2\), but initially the state is v1/);
});

t.test("an operation that is impossible by itself rules out every order", async (t) => {
  const named = [read(1, 0, 9), read(2, 1, 8), { ...read(3, 2, 3), outcome: "info" } as const];
  const deadEnds = [{ ...dead, kind: "impossible", order: [2] }] as const;
  const alone = {
    orders: { orders: 1, deadEnds, more: 0 },
    core: [{ index: 2 }] as unknown as NonNullable<Anomaly["core"]>,
    reason: 'get at index 2 saw "v2" at version 2, but nothing that puts "v2" had been called',
  };
  t.match(struckOrders(alone, named), {
    orders: 6,
    struck: [
      {
        letters: ["B"],
        rest: ["A", "C"],
        why: "B saw v2 at version 2, but nothing that puts v2 had been called",
        orders: 6,
      },
    ],
  });
  const later = [{ ...read(1, 0, 1), outcome: "info" } as const, read(2, 2, 3)];
  t.match(
    struckOrders(alone, later)?.realTime,
    /^Real time does not order them, because a request/,
  );
});

t.test("an overlap is stated, and a long list of states is replaced by a count", async (t) => {
  const named = [read(1, 0, 9), read(2, 1, 8)];
  const deadEnds = [
    { ...dead, kind: "impossible", order: [1, 2], moreStates: 20 },
    { ...dead, kind: "twice", order: [2, 1] },
  ] as const;
  const told = struckOrders({ orders: { orders: 2, deadEnds, more: 0 } }, named);
  t.equal(told?.realTime, "All of them overlap in time.");
  t.match(told?.struck[0]?.why, /after A none of the 21 possible states/);
  t.match(told?.struck[1]?.why, /^A is possible only if a write took effect twice, or /);
});

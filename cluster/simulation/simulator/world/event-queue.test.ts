import t from "tap";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { EventQueue, type SimEvent } from "./event-queue.ts";

const event = (fire: () => void): SimEvent => ({ fire });

t.test("events fire by their time, then in the order they were added", async (t) => {
  const queue = new EventQueue();
  const rng = createRng(1);
  const fired: [number, number][] = [];
  const expected: [number, number][] = [];
  for (let order = 0; order < 5000; order++) {
    const at = rng.int(0, 500);
    const one = event(() => {
      t.equal(queue.nowNs, at);
      fired.push([at, order]);
    });
    queue.add(at, one);
    if (rng.chance(2, 3)) queue.cancel(one);
    else expected.push([at, order]);
  }
  queue.runUntil(1000);
  expected.sort(([atOne, orderOne], [atTwo, orderTwo]) => atOne - atTwo || orderOne - orderTwo);
  t.same(fired, expected);
  t.equal(queue.fired, expected.length);
  t.equal(queue.nowNs, 1000);
});

t.test(
  "near and distant events fire in order, even if events add or cancel other events",
  async (t) => {
    const queue = new EventQueue();
    const rng = createRng(2);
    const fired: [number, number][] = [];
    const expected: [number, number][] = [];
    let order = 0;
    const add = (): void => {
      if (order === 3000) return;
      const mine = order++;
      // Whole milliseconds cause many ties between events that were added long before and just before.
      const delayNs = rng.int(0, 20) * 1e6;
      const at = queue.nowNs + delayNs;
      const one = event(() => {
        fired.push([at, mine]);
        add();
        add();
      });
      queue.add(delayNs, one);
      if (rng.chance(1, 3)) queue.cancel(one);
      else expected.push([at, mine]);
    };
    for (let count = 0; count < 100; count++) add();
    queue.runUntil(1e12);
    expected.sort(([atOne, orderOne], [atTwo, orderTwo]) => atOne - atTwo || orderOne - orderTwo);
    t.same(fired, expected);
    t.ok(fired.length > 1500);
  },
);

t.test("a run stops at the requested point, and continues from there", async (t) => {
  const queue = new EventQueue();
  const fired: number[] = [];
  for (const at of [10, 20, 30, 40])
    queue.add(
      at,
      event(() => fired.push(at)),
    );
  queue.runUntil(20);
  t.same([fired, queue.nowNs], [[10, 20], 20]);
  queue.runUntil(100, () => fired.length === 3);
  t.same([fired, queue.nowNs], [[10, 20, 30], 30]);
  queue.runUntil(100);
  t.same([fired, queue.nowNs], [[10, 20, 30, 40], 100]);
});

t.test("an event that has fired may be added again, and cancelling it does nothing", async (t) => {
  const queue = new EventQueue();
  let count = 0;
  const one = event(() => {
    count += 1;
  });
  queue.add(1, one);
  queue.runUntil(5);
  queue.cancel(one);
  queue.add(1, one);
  queue.runUntil(10);
  t.equal(count, 2);
  t.throws(() => queue.add(-1, one), RangeError);
});

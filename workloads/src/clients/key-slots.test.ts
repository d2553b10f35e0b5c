import t from "tap";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { createGenerator } from "./generator.ts";
import { KeySlots } from "./key-slots.ts";

const write = { f: "write", weight: 1 };

function slotsOf(shortLived: string, count = 5) {
  const keys = { count, choose: "uniform", rotateAfterOps: 300, shortLived } as const;
  const slots = new KeySlots({ keys, operations: [write] }, createRng(1), () => undefined);
  const draw = (length: number) =>
    Array.from({ length }, () => {
      slots.beginOperation();
      return slots.draw(write);
    });
  return { slots, draw };
}

const slotOf = (key: string) => Number.parseInt(key.slice(1), 10);
const isShortLived = (key: string) => slotOf(key) >= 5;

t.test("short-lived keys alternate with the others, are skewed, and soon replaced", async (t) => {
  const drawn = slotsOf("30%").draw(10_000);
  const short = drawn.filter(isShortLived);
  const usesOf = (keys: string[]) =>
    [...new Set(keys)].map((key) => keys.filter((one) => one === key).length);
  const switches = drawn.filter(
    (key, at) => isShortLived(key) !== isShortLived(drawn[at - 1] ?? key),
  );
  const inSlot = (index: number) => short.filter((key) => slotOf(key) === index).length;

  t.equal(short.length, 3000);
  t.equal(switches.length, 99);
  t.equal(Math.max(...usesOf(short)), 24);
  t.equal(Math.max(...usesOf(drawn.filter((key) => !isShortLived(key)))), 300);
  t.ok(inSlot(5) > 3 * inSlot(9));
});

t.test("a load with many keys still has only five short-lived ones", async (t) => {
  const slots = new Set(slotsOf("70%", 10).draw(2000).map(slotOf));
  t.equal(slots.size, 10 + 5);
});

t.test("an outage uses no short-lived keys", async (t) => {
  const { slots, draw } = slotsOf("70%");
  for (let count = 0; count < 10; count++) slots.observe(undefined, { type: "fail" });
  t.notOk(draw(400).some(isShortLived));
  slots.observe(undefined, { type: "ok" });
  t.ok(draw(400).some(isShortLived));
});

t.test("the main keys are the long-lived ones and the current short-lived ones", async (t) => {
  const { slots, draw } = slotsOf("30%");
  const drawn = draw(4000);
  const main = slots.mainKeys();

  t.same(new Set(slots.touched), new Set(drawn));
  t.ok(drawn.every((key) => isShortLived(key) || main.includes(key)));
  t.equal(main.filter(isShortLived).length, 5);
});

t.test("a reserved key is read back, and never drawn", async (t) => {
  const { slots, draw } = slotsOf("30%");
  const reserved = [slots.reserve(), slots.reserve()];

  t.same(slots.touched, [...new Set(reserved)]);
  t.ok(reserved.every((key) => slots.isReserved(key)));
  t.notOk(draw(1000).some((key) => slots.isReserved(key)));
});

t.test("reads return to short-lived keys that have been replaced", async (t) => {
  const keys = { count: 5, choose: "uniform", rotateAfterOps: 300, shortLived: "30%" } as const;
  const operations = [write, { f: "read", weight: 1 }];
  const generator = createGenerator({ keys, operations }, "register", createRng(1));
  const calls = Array.from({ length: 2000 }, () => generator.next({ process: 0, thread: 0 }));
  const lateReads = calls.slice(1000).filter(({ key }) => /^k[5-9]$/.test(String(key)));

  t.same(new Set(lateReads.map(({ f }) => f)), new Set(["read"]));
});

import t from "tap";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { EventQueue, type SimEvent } from "./event-queue.ts";
import { HeapQueue } from "./heap-queue.ts";

function firings(queue: EventQueue): string {
  const rng = createRng(1);
  const fired: string[] = [];
  const events: SimEvent[] = [];
  for (let id = 0; id < 2000; id++) {
    const event = { fire: () => fired.push(`${id}@${queue.nowNs}`) };
    events.push(event);
    queue.add(rng.int(0, 50), event);
    if (rng.chance(1, 4)) queue.cancel(rng.pick(events.slice(-30)));
    if (rng.chance(1, 100)) queue.halt();
    if (rng.chance(1, 10)) queue.runUntil(queue.nowNs + rng.int(0, 9));
  }
  return fired.join();
}

t.test("fires the same events at the same times as the sorted list", async (t) => {
  t.equal(firings(new HeapQueue()), firings(new EventQueue()));
});

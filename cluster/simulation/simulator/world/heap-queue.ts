import { EventQueue, type SimEvent } from "./event-queue.ts";

type Entry = { readonly time: number; readonly order: number; event: SimEvent | null };

/** Fires events in the same order as `EventQueue`, and stays fast with the thousands of timers that a user's program may set. */
export class HeapQueue extends EventQueue {
  readonly #heap: Entry[] = [];
  readonly #entries = new Map<SimEvent, Entry>();
  #added = 0;

  override add(delayNs: number, event: SimEvent): void {
    if (!(delayNs >= 0))
      throw new RangeError(`an event's delay must be at least 0, got ${delayNs} ns`);
    const entry = { time: this.nowNs + Math.ceil(delayNs), order: this.#added++, event };
    this.#entries.set(event, entry);
    const heap = this.#heap;
    let place = heap.length;
    for (; place > 0 && isBefore(entry, heap[(place - 1) >> 1]); place = (place - 1) >> 1)
      heap[place] = heap[(place - 1) >> 1] as Entry;
    heap[place] = entry;
  }

  /** The entry stays in the heap until it reaches the top. */
  override cancel(event: SimEvent): void {
    const entry = this.#entries.get(event);
    if (entry !== undefined) entry.event = null;
    this.#entries.delete(event);
  }

  override runUntil(untilNs: number, stop?: () => boolean): void {
    while (!this.isHalted && (this.nextNs() ?? Number.NaN) <= untilNs) {
      const { time, event } = this.#pop() as Entry & { event: SimEvent };
      this.#entries.delete(event);
      this.nowNs = time;
      this.fired += 1;
      event.fire();
      if (stop?.() === true) return;
    }
    // The list is empty, so this only ends a halt or moves the time.
    super.runUntil(untilNs);
  }

  protected override nextNs(): number | undefined {
    while (this.#heap[0]?.event === null) this.#pop();
    return this.#heap[0]?.time;
  }

  #pop(): Entry {
    const heap = this.#heap;
    const first = heap[0] as Entry;
    const last = heap.pop() as Entry;
    if (last === first) return first;
    let place = 0;
    for (let left = 1; left < heap.length; left = 2 * place + 1) {
      const child = isBefore(heap[left] as Entry, heap[left + 1]) ? left : left + 1;
      if (isBefore(last, heap[child])) break;
      heap[place] = heap[child] as Entry;
      place = child;
    }
    heap[place] = last;
    return first;
  }
}

function isBefore(one: Entry, other: Entry | undefined): boolean {
  if (other === undefined) return true;
  return one.time === other.time ? one.order < other.order : one.time < other.time;
}

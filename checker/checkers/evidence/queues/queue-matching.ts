import type { Allowance } from "../allowance.ts";
import { type Guarantee, QueueRules } from "./queue-rules.ts";
import type { Delivery, Message, QueueTimeline } from "./queues.ts";

/**
 * Applies the rules of the `queue` checker. A message is one enqueue, and a delivery is an element that a dequeue returned. If an
 * element was enqueued repeatedly, this searches for a message for each of its deliveries, such that no rule is broken. The
 * result has suspects (messages that break a rule) only if there is no such matching. Without suspects, it proves nothing if the
 * allowance of search steps is spent.
 */
export function matchDeliveries(
  queue: QueueTimeline,
  guarantee: Guarantee,
  allowance: Allowance,
): QueueRules {
  const doubtful = queue.deliveries.filter(({ message }) => message === null);
  const byElement = Map.groupBy(doubtful, ({ element }) => element);
  const steps = queue.messages.length + queue.deliveries.length + queue.empties.length;
  const apply = (): QueueRules => new QueueRules(queue, guarantee);

  /** The element's messages that no delivery names, the likeliest last. */
  const freeOf = (element: number): Message[] => {
    const [all = [], own = []] = [queue.messagesOf[element], byElement.get(element)];
    const named = new Set(own.map(({ message }) => message));
    const free = all.filter((message) => !named.has(message));
    if (guarantee.isFifo && own.length >= all.length) return free.reverse();
    return free.sort((a, b) => Number(a.isAcknowledged) - Number(b.isAcknowledged) || b.id - a.id);
  };

  const guess = (open: readonly Delivery[]): QueueRules => {
    for (const [element, own] of Map.groupBy(open, (delivery) => delivery.element)) {
      const free = freeOf(element);
      for (const delivery of own) {
        const place = free.findLastIndex(({ call }) => call < delivery.return);
        delivery.message =
          (place < 0 ? queue.messagesOf[element] : free.splice(place, 1))?.[0] ?? null;
      }
    }
    return apply();
  };

  const search = (open: readonly Delivery[]): QueueRules | null => {
    const guessed = guess(open);
    if (guessed.suspects.length === 0) return guessed;
    for (const delivery of open) delivery.message = null;
    // The deliveries of one element are fixed in order, so that each finds a message that was enqueued in time.
    const suspected = new Set(guessed.suspects.map(({ element }) => element));
    const next = open.find(({ element }) => suspected.has(element)) ?? open[0];
    if (next === undefined) return null;
    const rest = open.filter((delivery) => delivery !== next);
    const again = guarantee.isExact ? [] : (queue.messagesOf[next.element] ?? []);
    for (const message of new Set([...freeOf(next.element).reverse(), ...again])) {
      if (message.call > next.return || !allowance.spend(steps)) continue;
      next.message = message;
      const found = apply().suspects.length === 0 ? search(rest) : null;
      if (found !== null) return found;
    }
    next.message = null;
    return null;
  };

  const lenient = apply();
  if (doubtful.length === 0 || lenient.suspects.length > 0) return lenient;
  return search(doubtful) ?? (allowance.isSpent ? lenient : guess(doubtful));
}

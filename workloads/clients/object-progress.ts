import type { Lookup } from "porcupine-ts";

/**
 * Counts the changes of objects that a worker with a backlog can explain. A worker applies each call once, so each call explains
 * one change. A stale cache that alternates between states runs out of calls.
 */
export class ObjectProgress {
  readonly #shown = new Map<string, readonly number[]>();
  readonly #spent = new Set<number>();
  advances = 0;

  note({ request, holds }: Lookup, wasSettled: boolean): void {
    if (holds.length === 0) return;
    const before = this.#shown.get(request) ?? [];
    this.#shown.set(request, holds);
    const known = new Set(before);
    const added = holds.filter((call) => !known.has(call));
    const hasGrown = before.length > 0 && holds.length === before.length + added.length;
    const unspent = added.filter((call) => !this.#spent.has(call));
    // Calls with equal values hold together, although the worker has applied only one of them.
    for (const call of hasGrown ? unspent : unspent.slice(0, 1)) this.#spent.add(call);
    // An object also looks settled while it shows an earlier call with the same value as the last one.
    const mayFollow = (call: number): boolean => before.some((other) => other < call);
    if (unspent.some((call) => !wasSettled || hasGrown || before.length === 0 || mayFollow(call)))
      this.advances += 1;
  }
}

// While a run waits for background work, these counts tell an application that is only slow from one that is stuck. An object is
// settled if its lookup shows what `eventually` demands. `holds` lists the calls whose `expect` is true.
import { type Lookup, type LookupRule, namedFields } from "porcupine-ts/internal";
import type { LookupResponse } from "../../../../cluster/interfaces/custom-operations.ts";
import type { CalledObject } from "./called-objects.ts";

/** Counts the changes of objects that a worker with a backlog can explain. */
export class ObjectProgress {
  readonly #shown = new Map<string, readonly number[]>();
  readonly #spent = new Set<number>();
  readonly #amounts = new Set<string>();
  /** How often an object showed a call for the first time. */
  advances = 0;
  /** Changes that a stale cache or a failing job could also cause. */
  hints = 0;

  /** A worker applies each call once, so each call explains one change. A cache that alternates between states runs out of calls. */
  noteCalls({ request, holds }: Lookup, wasSettled: boolean): void {
    if (holds.length === 0) return;
    const before = this.#shown.get(request) ?? [];
    this.#shown.set(request, holds);
    const known = new Set(before);
    const added = holds.filter((call) => !known.has(call));
    const hasGrown = holds.length === before.length + added.length;
    const unspent = added.filter((call) => !this.#spent.has(call));
    if (unspent.length === 0) return;
    // Calls with equal values hold together, although the worker has applied only one of them.
    for (const call of hasGrown && before.length > 0 ? unspent : unspent.slice(0, 1))
      this.#spent.add(call);
    const isForward = !wasSettled || hasGrown;
    if (isForward && unspent.length === added.length) this.advances += 1;
    else if (isForward || followsAny(unspent, before)) this.hints += 1;
  }

  /** The work of a single call can take many steps, as when it sends a message to each of its recipients. */
  noteAmounts({ request, calls }: CalledObject, { values }: LookupResponse): void {
    const state = `${amountsIn(values, calls.at(-1)?.eventually.reads)} ${request}`;
    if (!this.#amounts.has(state)) this.hints += 1;
    this.#amounts.add(state);
  }
}

/** An object also looks settled while it shows an earlier call with the same value as the last one. */
export function mayBeMidway({ calls }: CalledObject, { holds, parts = {} }: Lookup): boolean {
  const held = new Set(holds);
  const byPart = Map.groupBy(calls, ({ invocation }) => parts[invocation.index]);
  return [...byPart.values()].some((own) => {
    const lastMissing = own.findLastIndex(({ invocation }) => !held.has(invocation.index));
    return own.some(
      ({ f, invocation }, at) =>
        at < lastMissing && f === own.at(-1)?.f && held.has(invocation.index),
    );
  });
}

/** Both lists are in the order of the history. */
function followsAny(calls: readonly number[], others: readonly number[]): boolean {
  return (calls.at(-1) ?? -1) > (others[0] ?? Infinity);
}

/** The numbers and sizes that `expect` may read. The rest of a response may contain the time. */
function amountsIn(value: unknown, reads: LookupRule["reads"]): number[] {
  if (typeof value === "number") return [value];
  if (typeof value !== "object" || value === null) return [];
  const inner = Array.isArray(value) ? value : namedFields(value, reads).map(([, one]) => one);
  return [Object.keys(value).length, ...inner.flatMap((one) => amountsIn(one, reads)).sort()];
}

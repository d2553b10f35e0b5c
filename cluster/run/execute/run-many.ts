import { setTimeout as sleep } from "node:timers/promises";

/** When no further run may start. A run that has started is always awaited. */
type Limits = {
  /** The caller's policy: whether the runs so far are enough. */
  readonly until?: () => boolean;
  /** Delays the next run while it returns false. */
  readonly hasRoom?: (() => boolean) | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The caller counts the time, because a resumed campaign has already spent some. */
  readonly budget?: { readonly limitMs: number; readonly spentMs: () => number };
};

/** Why the next run must not start, or null if it may. */
export function stopReason({ signal, budget }: Limits): "interrupted" | "budget" | null {
  if (signal?.aborted) return "interrupted";
  return budget !== undefined && budget.spentMs() >= budget.limitMs ? "budget" : null;
}

/**
 * Calls `run` for the items in order, `jobs` at a time, until a limit is reached. Items that did not start stay in their iterator.
 * After an error no run starts. The error is rethrown once the other runs have ended, because each may have a cluster to remove.
 */
export async function runMany<Item>(
  items: Iterable<Item>,
  { jobs = 1, ...limits }: Limits & { readonly jobs?: number },
  run: (item: Item) => Promise<void>,
): Promise<void> {
  const queue = items[Symbol.iterator]();
  const errors: unknown[] = [];
  const work = async (): Promise<void> => {
    for (;;) {
      while (limits.hasRoom?.() === false) await sleep(250);
      if (errors.length > 0 || stopReason(limits) !== null || limits.until?.()) return;
      const next = queue.next();
      if (next.done) return;
      await run(next.value);
    }
  };
  await Promise.all(
    Array.from({ length: jobs }, () => work().catch((error) => errors.push(error))),
  );
  if (errors.length > 0) throw errors[0];
}

/** The integers from `first` to `last`, including both. */
export function* range(first: number, last: number = Number.POSITIVE_INFINITY): Generator<number> {
  for (let value = first; value <= last; value++) yield value;
}

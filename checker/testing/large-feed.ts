import type { Op } from "../history/history.ts";

const [watchers, batch] = [3, 10];

/**
 * A valid history of a change feed with about this many events. Three watchers poll every change, ten at a time, and one of them
 * resumes before each poll. Every fifth write is a deletion, a read follows each batch, and a key lasts for 100 writes.
 */
export function* largeFeed(events: number): Generator<Op> {
  let index = 0;
  const done = (process: number, f: string, key: string | null, ...values: unknown[]): Op[] =>
    (["invoke", "ok"] as const).map((type, i) => ({
      ...{ index, time: 1e5 * index++, process, type, f },
      ...(key !== null && { key }),
      value: values[i],
    }));
  for (let process = 0; process < watchers; process++)
    yield* done(process, "watch", null, { after: null });
  for (let after = 0; after * watchers < events; after += batch) {
    const key = `k${Math.floor(after / 100)}`;
    const changes = Array.from({ length: batch }, (_, i) => after + i + 1).map((revision) => ({
      key,
      value: revision % 5 === 3 ? null : `v${revision}`,
      revision,
    }));
    for (const { value, revision } of changes) {
      const f = value === null ? "delete" : "put";
      yield* done(watchers + (revision % 7), f, key, value ?? undefined, {
        changed: true,
        revision,
      });
    }
    const { value, revision } = changes[batch - 1] ?? {};
    yield* done(watchers, "get", key, undefined, { value, revision });
    if (after > 0) yield* done(0, "watch", null, { after });
    for (let process = 0; process < watchers; process++)
      yield* done(process, "poll", null, undefined, changes);
  }
}

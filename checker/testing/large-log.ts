import type { Op } from "../history/history.ts";

const [partitions, batch] = [10, 10];

/** A valid history of a partitioned log. An assigned consumer, a group and a final read each poll every message, ten at a time. */
export function* largeLog(sends: number): Generator<Op> {
  const keys = Array.from({ length: partitions }, (_, i) => `k${i}`);
  const length = sends / partitions;
  let index = 0;
  const done = (process: number, f: string, key: string | null, ...values: unknown[]): Op[] =>
    (["invoke", "ok"] as const).map((type, i) => ({
      index,
      time: 1e5 * index++,
      process,
      type,
      f,
      ...(key !== null && { key }),
      value: values[i],
    }));
  const pairs = (key: string, from: number) =>
    Array.from({ length: batch }, (_, i) => [from + i, `${key}v${from + i}`] as const);
  const poll = (process: number, key: string, from: number) =>
    done(process, "poll", null, undefined, { [key]: pairs(key, from) });

  yield* done(0, "assign", null, { keys });
  yield* done(1, "subscribe", null, { keys, group: "g" });
  for (let from = 0; from < length; from += batch) {
    for (const key of keys) {
      for (const [offset, value] of pairs(key, from))
        yield* done(offset % 7, "send", key, value, offset);
      yield* [...poll(0, key, from), ...poll(1, key, from)];
    }
  }
  for (const key of keys) {
    yield* done(2, "assign", null, { keys: [key], seek: "beginning" });
    yield* done(2, "offsets", key, undefined, { first: 0, last: length - 1 });
    for (let from = 0; from < length; from += batch) yield* poll(2, key, from);
  }
}

import { type Change, type Entry, type Feed, isOwed, type Watch } from "./feed.ts";

// A watch that resumes from an event continues the events that led to it, so the watches of a change feed form trees. A path is
// the entries (events and progress notifications) from a root to one point. The checker's rules examine each path as one stream.

/** Writes to arrays, and undoes the writes when the walk leaves a watch. The arrays thus always describe one path. */
class Trail {
  readonly #log: unknown[] = [];

  get length(): number {
    return this.#log.length;
  }

  set(list: (Entry | undefined)[], at: number, entry: Entry | undefined): void {
    // A watch is undone as a whole, so only its first write to a place needs a record.
    if (entry === undefined || list[at]?.watch !== entry.watch) this.#log.push(list, at, list[at]);
    list[at] = entry;
  }

  undoTo(length: number): void {
    const log = this.#log;
    for (let at = log.length - 3; at >= length; at -= 3)
      (log[at] as unknown[])[log[at + 1] as number] = log[at + 2];
    log.length = length;
  }
}

export function slots(count: number): (Entry | undefined)[] {
  return new Array(count).fill(undefined);
}

/** What the current path has received. */
export type Path = {
  readonly trail: Trail;
  /** The first entry with this change. */
  readonly receiptOf: (change: Change) => Entry | undefined;
  /** By the id of a key: the last change that was new to the path. Undefined if that was not owed, and so may be an old one. */
  readonly lastByKey: readonly (Entry | undefined)[];
};

export type Rule = {
  /** Called before the entry joins the path. */
  visit?(entry: Entry, path: Path): void;
  /** Called when the path ends with the last entry of this watch. */
  leave?(watch: Watch, path: Path): void;
};

/** Follows every path. Each entry is visited once, however many watches resume after it. */
export function walkPaths({ watches, changes, keys }: Feed, rules: readonly Rule[]): void {
  const [trail, receipts, lastByKey] = [new Trail(), slots(changes.length), slots(keys.size)];
  const path: Path = { trail, lastByKey, receiptOf: ({ id }) => receipts[id] };
  const frameOf = (watch: Watch) => ({
    watch,
    visited: 0,
    children: watch.children.toSorted((a, b) => Number(b.parent?.at) - Number(a.parent?.at)),
    undoTo: trail.length,
  });
  // A watcher may resume thousands of times, which is too deep for recursion.
  const frames = watches.filter(({ parent }) => parent === undefined).map(frameOf);
  frames.reverse();
  for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
    const { watch, children } = frame;
    const child = children.pop();
    for (const end = (child?.parent?.at ?? watch.entries.length - 1) + 1; frame.visited < end;) {
      const entry = watch.entries[frame.visited++] as Entry;
      for (const rule of rules) rule.visit?.(entry, path);
      if (entry.change === undefined || receipts[entry.change.id] !== undefined) continue;
      trail.set(receipts, entry.change.id, entry);
      trail.set(lastByKey, entry.change.key.id, isOwed(entry.change, watch) ? entry : undefined);
    }
    if (child !== undefined) {
      frames.push(frameOf(child));
      continue;
    }
    for (const rule of rules) rule.leave?.(watch, path);
    trail.undoTo(frame.undoTo);
    frames.pop();
  }
}

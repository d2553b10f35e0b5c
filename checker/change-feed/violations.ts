import type { Op } from "../history/history.ts";
import type { Change, Entry, Key, Watch } from "./feed.ts";

/** In the order of reports. Lost data comes first, because it causes many of the other anomalies. */
export const feedClasses = {
  "lost-change": {
    kind: "lost-write",
    title: "Lost change",
    meaning:
      "A watcher received a change, or the store acknowledged it, but a final read of its key returned an older value.",
  },
  "skipped-event": {
    kind: "broken-watch",
    title: "Skipped event",
    meaning: "A watcher never received an acknowledged change, although it received a later one.",
  },
  "phantom-event": {
    kind: "phantom",
    title: "Phantom event",
    meaning: "A watcher received a change that no write can have made.",
  },
  "phantom-value": {
    kind: "phantom",
    title: "Phantom value",
    meaning: "A read returned a value that no write can have stored.",
  },
  "shared-revision": {
    kind: "duplicate-version",
    title: "Shared revision",
    meaning: "Two writes got the same revision. A watcher that resumes there can miss one of them.",
  },
  "backward-revision": {
    kind: "unordered",
    title: "Backward revision",
    meaning: "The store reported a revision that is too low for one that it had reported before.",
  },
  "conflicting-events": {
    kind: "broken-watch",
    title: "Conflicting events",
    meaning: "Watchers disagree on whether a change happened, on its revision, or on its order.",
  },
  "reordered-event": {
    kind: "broken-watch",
    title: "Reordered event",
    meaning: "A watcher received a change after a later one.",
  },
  "diverged-watch": {
    kind: "broken-watch",
    title: "Diverged watch",
    meaning:
      "The feed and the store ordered two writes of a key differently. A cache that follows the feed stays wrong.",
  },
  "repeated-event": {
    kind: "duplicate",
    title: "Repeated event",
    meaning:
      "A watcher received a change twice, or one from before the position that it asked for.",
  },
  "early-progress": {
    kind: "broken-watch",
    title: "Early progress",
    meaning:
      "A progress notification overtook an event. A watcher that resumes from it would miss the event.",
  },
  "stalled-watch": {
    kind: "broken-watch",
    title: "Stalled watch",
    meaning: "A watch stayed open after the faults had healed, but never caught up.",
  },
} as const;

export type Violation = {
  readonly name: keyof typeof feedClasses;
  readonly key: Key | undefined;
  readonly reason: string;
  /** These two are invocations. */
  readonly blamed: Op;
  readonly related: readonly Op[];
  /** The entries that a report draws with their neighbours. The last is the wrong one, unless changes are `missing`. */
  readonly entries?: readonly Pick<Entry, "watch" | "at">[];
  /** The changes that belong before the last of these entries. */
  readonly missing?: readonly Change[];
};

/** `client 3's watch after revision 17`. */
export function watcherOf({ call, after }: Watch): string {
  const start = typeof after === "number" ? ` after revision ${after}` : "";
  return `client ${call.process}'s ${typeof after === "string" ? "resumed " : ""}watch${start}`;
}

/** `k1 = v7 (revision 18)`, or `the deletion of k1`. */
export function changeText({
  key,
  value,
  revision,
}: Pick<Change, "key" | "value" | "revision">): string {
  const what = value === null ? `the deletion of ${key.name}` : `${key.name} = ${shorten(value)}`;
  return Number.isNaN(revision) ? what : `${what} (revision ${revision})`;
}

export function entryText({ change, revision }: Entry): string {
  if (change !== undefined) return changeText({ ...change, revision });
  return `a progress notification${Number.isNaN(revision) ? "" : ` (revision ${revision})`}`;
}

export function shorten(value: string | number): string {
  const text = String(value);
  return text.length > 40 ? `${text.slice(0, 39)}…` : text;
}

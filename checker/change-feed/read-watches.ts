import { refuseOp } from "../base/errors.ts";
import { fieldsOf, isObject } from "../base/json.ts";
import type { Op } from "../history/history.ts";
import {
  type Change,
  type Entry,
  type Feed,
  type Key,
  type Poll,
  refuseLine,
  revisionIn,
  valueIn,
  type Watch,
} from "./feed.ts";
import { settle } from "./read-writes.ts";
import { changeText, type Violation, watcherOf } from "./violations.ts";

// A position is a revision or a token from which a watch can resume. Such a watch continues the path of events (entries) that led
// to its `parent` entry. It is owed the writes that began after the history index `since`, and the revisions above `floor`.

type Fields = Readonly<Record<string, unknown>>;

/** Adds the watches to a feed, and finds the write of each event. Returns the events that contradict their writes. */
export function readWatches(ops: readonly Op[], feed: Feed): Violation[] {
  const calls = ops.filter(({ f, type }) => f === "watch" && type === "invoke");
  const reader = new WatchReader(feed, new Set(calls.map(({ value }) => fieldsOf(value)["after"])));
  // Any unknown outcome ends a process, and with it its watch.
  for (const op of ops)
    if (op.f === "watch" || op.f === "poll" || op.type === "info") reader.read(op);
  return reader.found;
}

/** Any other field might move the start of the watch or narrow it, so it must not be ignored. */
function requestOf(call: Op) {
  const value = call.value ?? {};
  const { after = null, key = null, prefix = null, ...others } = fieldsOf(value);
  if (!isObject(value) || Object.keys(others).length > 0)
    refuseLine(call, 'only the fields "after", "key" and "prefix"', value);
  if (after !== null && typeof after !== "string" && typeof after !== "number")
    refuseLine(call, 'a revision or a token as "after"', after);
  const [name, start] = [key ?? call.key, prefix ?? ""];
  if (typeof start !== "string" || (name !== undefined && (typeof name !== "string" || start)))
    refuseLine(call, 'either a "key" or a "prefix", which is a string', value);
  return { after: after ?? undefined, key: name, prefix: start };
}

class WatchReader {
  readonly found: Violation[] = [];
  readonly #feed: Feed;
  /** The positions that some watch of the history resumes from. */
  readonly #resumed: ReadonlySet<unknown>;
  /** These two are by process. */
  readonly #calls = new Map<Op["process"], Op>();
  readonly #open = new Map<Op["process"], Watch>();
  /** By the keys that are watched. */
  readonly #positions = new Map<string, Watch["positions"]>();
  /** The deletions of a key by the revisions in their responses, before events fill in the others. */
  readonly #deletions = new Map<Key, Map<number, Change[]>>();

  constructor(feed: Feed, resumed: ReadonlySet<unknown>) {
    this.#feed = feed;
    this.#resumed = resumed;
  }

  read(op: Op): void {
    if (op.process === "nemesis") return;
    if (op.type === "invoke") {
      this.#calls.set(op.process, op);
      return;
    }
    const call = this.#calls.get(op.process) as Op;
    const watch = this.#open.get(op.process);
    if (op.f === "poll" && op.type === "ok") {
      this.#addPoll(watch, { call, end: op });
      return;
    }
    if (watch !== undefined) watch.final = undefined;
    this.#open.delete(op.process);
    if (op.type === "ok") this.#addWatch(call, op);
  }

  #addWatch(call: Op, end: Op): void {
    const { after, key, prefix } = requestOf(call);
    const scope = JSON.stringify([key, prefix]);
    const positions = this.#positions.getOrInsertComputed(scope, () => new Map());
    const parent = positions.get(after);
    // A position that a watch on other keys has received is in the past.
    const isPast =
      after === undefined || [...this.#positions.values()].some((all) => all.has(after));
    const floor = typeof after === "number" ? after : (parent?.watch.floor ?? NaN);
    const watch: Watch = {
      call,
      end,
      after,
      covers: ({ name }) => name === (key ?? name) && name.startsWith(prefix),
      positions,
      parent,
      since: parent?.watch.since ?? (isPast ? end.index : Infinity),
      floor,
      entries: [],
      children: [],
      highest: typeof after === "number" ? after : (parent?.watch.highest ?? -Infinity),
      final: undefined,
    };
    parent?.watch.children.push(watch);
    this.#feed.watches.push(watch);
    this.#open.set(call.process, watch);
  }

  #addPoll(watch: Watch | undefined, poll: Poll): void {
    const { call, end } = poll;
    if (watch === undefined) refuseLine(call, "a successful watch of this client first", undefined);
    if (call.key !== undefined && call.key !== requestOf(watch.call).key)
      refuseLine(call, "the key of this client's latest watch, which closed the others", call.key);
    if (!Array.isArray(end.value)) refuseLine(end, "a list of events", end.value);
    if (fieldsOf(call.value)["final"] === true)
      watch.final = { first: watch.final?.first ?? poll, last: poll };
    for (const event of end.value) {
      if (!isObject(event)) refuseLine(end, "an object as each event", event);
      this.#addEntry(watch, poll, event);
    }
  }

  #addEntry(watch: Watch, poll: Poll, event: Fields): void {
    const { key: name, token = null, progress } = event;
    const revision = revisionIn(poll.end, event["revision"]);
    if (token !== null && typeof token !== "string")
      refuseLine(poll.end, 'a string as "token"', event);
    if ((progress === true) === (typeof name === "string"))
      refuseLine(poll.end, 'an event with either a "key" or "progress": true', event);
    const key = this.#feed.keys.get(name as string);
    const change =
      key && this.#changeOf({ key, value: valueIn(poll.end, event), revision }, watch, poll);
    // An event of another key says nothing about the run's changes, but a watch may resume from it.
    const stated = progress === true || change !== undefined ? revision : NaN;
    const entry = { watch, at: watch.entries.length, change, revision: stated, poll };
    watch.entries.push(entry);
    if (change !== undefined) this.#receive(change, entry);
    // After an entry that goes back, the path holds more than its position says.
    const known = change ? undefined : watch.positions.get(token);
    const isOld = known && (known.change !== undefined || known.watch.since <= watch.since);
    const goesBack = token === null ? !(revision >= watch.highest) : isOld;
    // Every token is kept, because a later entry may repeat it.
    if (!goesBack && (token !== null || this.#resumed.has(revision)))
      this.#offer(token ?? revision, entry);
    if (revision > watch.highest) watch.highest = revision;
  }

  /** The store does not know who resumes, so it owes what it owes to the oldest path with that position. */
  #offer(position: string | number, entry: Entry): void {
    const { positions, since } = entry.watch;
    const known = positions.get(position);
    if (known === undefined || since <= known.watch.since) positions.set(position, entry);
  }

  #changeOf(
    event: Pick<Change, "key" | "value" | "revision">,
    watch: Watch,
    poll: Poll,
  ): Change | undefined {
    const { key, value, revision } = event;
    const change = value === null ? this.#deletionOf(key, revision, poll) : key.puts.get(value);
    const write = change?.write.call;
    const isWritten = write && write.index < poll.end.index && change?.outcome !== "none";
    if (isWritten && watch.covers(key)) return change;
    const what = changeText(event);
    const why =
      write === undefined
        ? "no write may have done that"
        : `op ${write.index} ${change?.outcome === "none" ? "failed" : "began only later"}`;
    const reason = `${watcherOf(watch)} received ${what}, but ${isWritten ? "it does not watch that key" : why}`;
    const related = write ? [write] : [];
    this.found.push({ name: "phantom-event", key, reason, blamed: poll.call, related });
    return undefined;
  }

  /** A deletion has no value, so only its revision or the lack of an alternative identifies it. */
  #deletionOf(key: Key, revision: number, { end }: Poll): Change | undefined {
    const known = this.#deletions.get(key) ?? Map.groupBy(key.deletions, (one) => one.revision);
    this.#deletions.set(key, known);
    const [one, other] = Number.isNaN(revision)
      ? key.deletions
      : (known.get(revision)?.slice(0, 1) ?? known.get(NaN) ?? []);
    if (one === undefined || other === undefined) return one;
    const message = `the deletion of ${key.name} may be op ${one.write.call.index} or op ${other.write.call.index}. Delete a key only once, unless the responses and the events have revisions.`;
    refuseOp(end.index, message);
  }

  #receive(change: Change, entry: Entry): void {
    const { revision, watch, poll } = entry;
    const { first, write, key } = change;
    change.first ??= entry;
    settle(write, poll.end);
    if (Number.isNaN(change.revision)) change.revision = revision;
    if (Number.isNaN(revision) || revision === change.revision) return;
    const source = first?.revision === change.revision ? first : undefined;
    const other = source ? watcherOf(source.watch) : `the response to op ${write.call.index}`;
    this.found.push({
      name: "conflicting-events",
      key,
      reason: `${watcherOf(watch)} received ${changeText({ ...change, revision })}, but ${other} had revision ${change.revision} for it`,
      blamed: poll.call,
      related: [write.call],
      entries: source ? [source, entry] : [entry],
    });
  }
}

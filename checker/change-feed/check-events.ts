import { countWhile } from "../base/numbers.ts";
import { plural } from "../base/plural.ts";
import {
  byRevision,
  byTime,
  type Change,
  type Entry,
  type Feed,
  hasHappened,
  isOwed,
  type Order,
  type Watch,
} from "./feed.ts";
import { type Path, type Rule, slots } from "./paths.ts";
import { Peers } from "./peers.ts";
import { changeText, entryText, type Violation, watcherOf } from "./violations.ts";

// Rules of the `change-feed` checker for order. An entry is an event or a progress notification. A watch's path is its entries,
// after those of the watches that it resumed from. A change is owed to a watch if it came after the start of that path. A lane is
// the changes that must arrive in order: those of all keys, or of one key with `order: per-key`.

/** The changes of a lane by their end in an order, with the running maxima that show where a watch's share begins. */
type Lane = {
  readonly changes: readonly Change[];
  readonly ends: Float64Array;
  readonly calls: Float64Array;
  readonly revisions: Float64Array;
};

/** `latest` holds the entry of each lane of the path that starts last in the order. */
type Evidence = {
  readonly order: Order;
  readonly lanes: ReadonlyMap<number, Lane>;
  readonly latest: (Entry | undefined)[];
};

/** Finds the events that are repeated, out of order or skipped. */
export class EventRules implements Rule {
  /** The changes that a path has passed without receiving them, with the first entry that did so. */
  readonly skipped: Map<Change, Entry> = new Map();
  readonly #feed: Feed;
  readonly #found: Violation[] = [];
  readonly #evidence: readonly Evidence[];
  readonly #peers: Peers | undefined;
  /** The progress notification with the highest revision on the path. */
  readonly #progress = slots(1);

  constructor(feed: Feed) {
    const all = feed.changes.filter(hasHappened);
    const numbered = all.filter(({ revision }) => !Number.isNaN(revision));
    const evidenceOf = (order: Order, changes: readonly Change[]): Evidence => ({
      order,
      lanes: lanesOf(order, feed.promises.hasEveryChange ? changes : []),
      latest: slots(feed.keys.size),
    });
    // Revisions that contradict the times are an anomaly of their own, so they suffice if every change has one.
    const needsTimes = numbered.length < all.length;
    this.#feed = feed;
    this.#evidence = [
      evidenceOf(byRevision, numbered),
      ...(needsTimes ? [evidenceOf(byTime, all)] : []),
    ];
    this.#peers = needsTimes ? new Peers(feed) : undefined;
  }

  visit(entry: Entry, path: Path): void {
    const { change, watch } = entry;
    if (change === undefined) {
      this.#visitProgress(entry, path);
      return;
    }
    const { isExactlyOnce } = this.#feed.promises;
    const receipt = path.receiptOf(change);
    if (receipt !== undefined || change.revision <= watch.floor) {
      const again =
        receipt?.watch === watch ? "a second time" : "again, after a resume from a later position";
      const when = receipt ? again : "although it had asked for later changes";
      if (isExactlyOnce) this.#add("repeated-event", entry, when, receipt);
      return;
    }
    // Such an event may repeat one from before the start of the path.
    if (!isExactlyOnce && !isOwed(change, watch)) return;
    if (this.#isLate(entry, change)) return;
    this.#peers?.visit(entry, change, path);
    for (const evidence of this.#evidence) this.#advance(evidence, entry, path);
  }

  finish(): Violation[] {
    const gaps = Map.groupBy(this.skipped, ([, entry]) => entry);
    const skips = [...gaps].map(([entry, all]) =>
      gapBefore(
        entry,
        all.map(([change]) => change),
      ),
    );
    return [...this.#found, ...skips, ...(this.#peers?.finish() ?? [])];
  }

  #isLate(entry: Entry, change: Change): boolean {
    const [progress] = this.#progress;
    let later = change.revision <= Number(progress?.revision) ? progress : undefined;
    for (const { order, latest } of this.#evidence) {
      const last = latest[change.key.lane];
      if (order.end(change) < startOf(order, last)) later ??= last;
    }
    if (later === undefined) return false;
    if (this.skipped.get(change)?.watch === entry.watch) this.skipped.delete(change);
    const name = later.change ? "reordered-event" : "early-progress";
    this.#add(name, entry, `only after ${entryText(later)}`, later);
    return true;
  }

  #visitProgress(entry: Entry, path: Path): void {
    const { revision, watch } = entry;
    const { isOrderedPerKey, isExactlyOnce } = this.#feed.promises;
    if (revision > (this.#progress[0]?.revision ?? -Infinity))
      path.trail.set(this.#progress, 0, entry);
    if (isOrderedPerKey) return;
    // A node that lags may report less progress than the position of a resumed watch, so only its own entries count.
    const last = watch.entries[entry.at - 1];
    if (isExactlyOnce && last !== undefined && revision < last.revision)
      this.#add("backward-revision", entry, `after ${entryText(last)}`, last);
    this.#advance(this.#evidence[0] as Evidence, entry, path);
  }

  /** Makes the entry the latest of its lane if it is, and looks for the changes that it is the first to pass. */
  #advance({ order, lanes, latest }: Evidence, entry: Entry, path: Path): void {
    const number = entry.change?.key.lane ?? 0;
    const [from, to] = [startOf(order, latest[number]), startOf(order, entry)];
    if (!(to > from)) return;
    path.trail.set(latest, number, entry);
    const lane = lanes.get(number);
    if (lane === undefined) return;
    for (let at = firstDue(lane, from, entry.watch); Number(lane.ends[at]) < to; at++) {
      const change = lane.changes[at] as Change;
      if (path.receiptOf(change) || !isOwed(change, entry.watch)) continue;
      if (!this.skipped.has(change)) this.skipped.set(change, entry);
    }
  }

  #add(name: Violation["name"], entry: Entry, when: string, earlier: Entry | undefined): void {
    const { change, watch, poll } = entry;
    const writes = [change, earlier?.change].flatMap((one) => one?.write.call ?? []);
    this.#found.push({
      name,
      key: change?.key,
      reason: `${watcherOf(watch)} received ${entryText(entry)} ${when}`,
      blamed: poll.call,
      related: [watch.call, ...writes, ...(earlier ? [earlier.poll.call] : [])],
      entries: earlier ? [earlier, entry] : [entry],
    });
  }
}

/** A progress notification comes after the changes of its own revision. */
function startOf(order: Order, entry: Entry | undefined): number {
  if (entry === undefined) return -Infinity;
  return entry.change === undefined ? entry.revision + 0.5 : order.start(entry.change);
}

function lanesOf({ end }: Order, all: readonly Change[]): Map<number, Lane> {
  const lanes = new Map<number, Lane>();
  const ending = all.filter((change) => end(change) < Infinity);
  for (const [number, changes] of Map.groupBy(ending, ({ key }) => key.lane)) {
    changes.sort((a, b) => end(a) - end(b));
    const [ends, calls, revisions] = [0, 0, 0].map(() => new Float64Array(changes.length));
    const lane = { changes, ends, calls, revisions } as Lane;
    let [call, revision] = [-Infinity, -Infinity];
    changes.forEach((change, at) => {
      call = Math.max(call, change.write.call.index);
      if (change.revision > revision) revision = change.revision;
      lane.ends[at] = end(change);
      lane.calls[at] = call;
      lane.revisions[at] = revision;
    });
    lanes.set(number, lane);
  }
  return lanes;
}

/** The first place that the path has not passed yet, and that may be owed to the watch. */
function firstDue({ ends, calls, revisions }: Lane, from: number, { since, floor }: Watch): number {
  return countWhile(
    ends.length,
    (at) =>
      Number(ends[at]) < from || !(Number(calls[at]) > since || Number(revisions[at]) > floor),
  );
}

function gapBefore(entry: Entry, missing: readonly Change[]): Violation {
  const { watch, poll } = entry;
  const change = missing.find(({ outcome }) => outcome === "changed") ?? (missing[0] as Change);
  const { outcome, first, write, key } = change;
  const isDisputed = outcome !== "changed" && first !== undefined;
  const proof = isDisputed ? `, which ${watcherOf(first.watch)} received` : "";
  const more = missing.length > 1 ? `, and ${plural(missing.length - 1, "other change")}` : "";
  return {
    name: isDisputed ? "conflicting-events" : "skipped-event",
    key,
    reason: `${watcherOf(watch)} received ${entryText(entry)}, but skipped ${changeText(change)}${proof}${more}`,
    blamed: poll.call,
    related: [watch.call, write.call, ...(isDisputed ? [first.poll.call] : [])],
    entries: [entry],
    missing,
  };
}

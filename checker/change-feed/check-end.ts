import { formatLimit } from "../base/plural.ts";
import { quorumLossesIn } from "../checkers/evidence/excuses.ts";
import { Stalls } from "../checkers/evidence/stalls.ts";
import type { Op } from "../history/history.ts";
import { checkedLines } from "../history/nemesis-lines.ts";
import {
  type Change,
  type Entry,
  type Feed,
  hasHappened,
  isOwed,
  type Key,
  precedes,
  type Read,
  sourcesOf,
  type Watch,
} from "./feed.ts";
import type { Path, Rule } from "./paths.ts";
import { changeText, type Violation, watcherOf } from "./violations.ts";

// Rules of the `change-feed` checker for the end of a run. A final watch is one that is still polled after the load. Its path is
// all events that it received, including those of the watches that it resumed from. A change is owed to a watch if it came after
// the start of that path, and a write is `settled` from the moment after which every new write comes later.

/** The moments at which a fault began and was healed. */
export type FaultSpan = { readonly from: number; readonly to: number };

export function faultsIn(ops: readonly Op[]): FaultSpan[] {
  const healed = checkedLines.named(ops, "healed").filter(({ value }) => !value.error);
  const ends = new Map(healed.map(({ value, index }) => [value.id, index]));
  const spanOf = (id: string, from: number) => ({ from, to: ends.get(id) ?? Infinity });
  return checkedLines.named(ops, "inject").map(({ value, index }) => spanOf(value.id, index));
}

/** Says whether the system had the whole time limit between two lines, without a fault or a stall of the machine. */
export type HadTime = (from: Op, to: Op) => boolean;

export function timeLimitOf(ops: readonly Op[], limitMs: number): HadTime {
  const calm = faultsIn(ops).reduce((last, { to }) => Math.max(last, to), -1);
  const hasQuorum = quorumLossesIn(ops).every(({ toNs }) => toNs < Infinity);
  const stalls = new Stalls(ops);
  return ({ index, time: fromNs }, { time: toNs }) =>
    hasQuorum &&
    index > calm &&
    toNs - fromNs >= limitMs * 1e6 &&
    stalls.excuse({ fromNs, toNs }, limitMs, false) === undefined;
}

/** What a final watch lacks. `read` is the proof if the feed owes only the latest changes. */
type Lack = { readonly key: Key; readonly change: Change | undefined; readonly read?: Read };

/** Checks that the watches that are open after the load catch up. */
export class CatchUp implements Rule {
  readonly found: Violation[] = [];
  /** The final watches that have everything, and did not just start. */
  count: number = 0;
  /** Set if a watch was behind, but had too little time. */
  doubt: string | undefined;
  /** The first final poll of the history. */
  readonly start: Op | undefined;
  readonly #feed: Feed;
  readonly #hadTime: HadTime;
  readonly #skipped: ReadonlyMap<Change, unknown>;

  constructor(feed: Feed, hadTime: HadTime, skipped: ReadonlyMap<Change, unknown>) {
    const polls = feed.watches.flatMap(({ final }) => final?.first.call ?? []);
    [this.start] = polls.sort((a, b) => a.index - b.index);
    this.#feed = feed;
    this.#hadTime = hadTime;
    this.#skipped = skipped;
  }

  leave(watch: Watch, path: Path): void {
    if (watch.final === undefined) return;
    const { hasEveryChange, withinMs } = this.#feed.promises;
    for (const key of this.#feed.keys.values()) this.#compareWithRead(key, path);
    const lacks = hasEveryChange ? this.#owedChanges(watch, path) : this.#staleKeys(watch, path);
    if (lacks.length === 0) {
      if (this.#feed.changes.some(path.receiptOf)) this.count++;
      return;
    }
    const { first, last } = watch.final;
    const isNews = (entry: Entry) => entry.change && path.receiptOf(entry.change) === entry;
    const news = watch.entries.findLast(isNews)?.poll.end;
    const since = news && news.index > first.call.index ? news : first.call;
    const proven = lacks.find(({ read }) => !read || read.call.index > since.index);
    const { key, change, read } = proven ?? (lacks[0] as Lack);
    const what = changeText(change ?? { key, value: null, revision: NaN });
    if (proven === undefined || !this.#hadTime(since, last.end)) {
      this.doubt ??= `${watcherOf(watch)} still lacked ${what}`;
      return;
    }
    this.found.push({
      name: "stalled-watch",
      key,
      reason: `${watcherOf(watch)} never received ${what}, although it stayed open for ${formatLimit(withinMs)} without faults`,
      blamed: last.call,
      related: [watch.call, change?.write.call ?? [], read?.call ?? []].flat(),
      entries: [{ watch, at: watch.entries.length }],
      missing: lacks.flatMap((one) => one.change ?? []),
    });
  }

  /** Real time cannot order two concurrent writes, but the feed and the reads must still agree on the later one. */
  #compareWithRead({ id, lastRead: read }: Key, path: Path): void {
    const entry = path.lastByKey[id];
    const last = entry?.change;
    if (!read || !last || last.value === read.value || last.write.settled > read.call.index) return;
    const sources = sourcesOf(read).filter(({ outcome }) => outcome !== "none");
    // The checks of the reads find a value that time alone shows to be old.
    if (sources.every(({ write }) => write.settled < last.write.call.index)) return;
    if (!sources.every((one) => path.receiptOf(one) || precedes(one, last))) return;
    const kept = sources.findLast(path.receiptOf) ?? (sources.at(-1) as Change);
    const reason = `${watcherOf(entry.watch)} ended with ${changeText(last)}, but the store kept ${changeText(kept)}, which the feed has before that`;
    const [start, known] = [this.start as Op, (last.first as Entry).poll.end];
    const isDue = this.#hadTime(known.index > start.index ? known : start, read.call);
    if (!this.#feed.promises.isLinearizable && !isDue) this.doubt ??= reason;
    else
      this.found.push({
        name: "diverged-watch",
        key: last.key,
        reason,
        blamed: read.call,
        related: [kept.write.call, last.write.call, entry.poll.call],
        entries: [path.receiptOf(kept) ?? [], entry].flat(),
      });
  }

  /** A write with an unknown outcome may take effect even later, when a watch has stopped polling. */
  readonly #isCertain = ({ outcome, write }: Change): boolean =>
    outcome === "changed" || write.settled < Number(this.start?.index);

  #owedChanges(watch: Watch, path: Path): Lack[] {
    return this.#feed.changes
      .filter((one) => !path.receiptOf(one) && isOwed(one, watch) && !this.#skipped.has(one))
      .filter((one) => hasHappened(one) && this.#isCertain(one))
      .map((change) => ({ key: change.key, change }));
  }

  #staleKeys(watch: Watch, path: Path): Lack[] {
    return [...this.#feed.keys.values()].flatMap((key): Lack[] => {
      const read = key.lastRead;
      if (read === undefined || read.call.index < key.lastWrite || !watch.covers(key)) return [];
      const last = path.lastByKey[key.id]?.change;
      if (read.value === null) {
        const isStale = last && last.value !== null && key.deletions.every(this.#isCertain);
        return isStale ? [{ key, change: undefined, read }] : [];
      }
      const change = key.puts.get(read.value);
      if (change === undefined || path.receiptOf(change) || !this.#isCertain(change)) return [];
      const isDue = change.write.call.index > watch.since || isOwed(change, watch);
      return isDue && !(last && precedes(change, last)) ? [{ key, change, read }] : [];
    });
  }
}

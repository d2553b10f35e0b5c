// The definition in change-feed/README.md, evaluated for every pair of changes and every path.
import type { Op } from "../../history/history.ts";
import type { Operation } from "../../history/operation.ts";
import { model as register } from "../../models/register.ts";
import { isLinearizable } from "../brute-force.ts";
import type { Case, Reference } from "../reference.ts";
import { feedPromises, generateFeed } from "./feed-store.ts";

type Call = { readonly call: Op; readonly end: Op | undefined };
type Change = Call & { key: string; value: unknown; says: string; revision: number };
type Event = { key?: string; value?: unknown; revision?: number; token?: string };
type Entry = { change: Change | undefined; event: Event; poll: Op; watch: Watch; path: Entry[] };
type Watch = { since: number; floor: number; path: Entry[]; own: Entry[]; finals: Call[] };

export const reference: Reference = {
  generate: (random) => generateFeed(random, random.pick(feedPromises)),
  holds: (one) => new Definition(one).holds(),
  isUndecided: (one) => {
    const definition = new Definition(one);
    return definition.holds() && definition.isBehind();
  },
};

const withinNs = 30e9;

class Definition {
  readonly #is: Record<"perKey" | "once" | "complete" | "linearizable", boolean>;
  readonly #calls: Call[];
  readonly #changes: Change[];
  readonly #reads: Call[];
  readonly #entries: Entry[] = [];
  readonly #watches = new Map<unknown, Watch>();
  #hasWrongEvent = false;

  constructor({ ops, options }: Case) {
    this.#is = {
      perKey: options["order"] === "per-key",
      once: options["delivery"] !== "at-least-once",
      complete: options["changes"] !== "latest",
      linearizable: options["consistency"] === undefined,
    };
    this.#calls = ops
      .filter(({ type }) => type === "invoke")
      .map((call) => ({
        call,
        end: ops.slice(call.index + 1).find((op) => op.process === call.process),
      }));
    this.#reads = this.#calls.filter(({ call, end }) => call.f === "get" && end?.type === "ok");
    this.#changes = this.#calls.flatMap(changesOf);
    const stated = new Map(this.#changes.map((one) => [one, one.revision]));
    for (const one of this.#calls.toSorted((a, b) => Number(a.end?.index) - Number(b.end?.index)))
      if (one.call.f === "watch" || one.call.f === "poll") this.#follow(one, stated);
  }

  holds(): boolean {
    return (
      !this.#hasWrongEvent &&
      this.#entries.every((entry) => this.#isInPlace(entry)) &&
      this.#doWatchersAgree() &&
      this.#areRevisionsRight() &&
      this.#areReadsRight() &&
      !this.#finalWatches().some((watch) => this.#hasStalled(watch) || this.#diverges(watch, true))
    );
  }

  isBehind(): boolean {
    const isStale = (key: string) => {
      const read = this.#reads.findLast(({ call }) => call.key === key);
      const isDue = (one: Change) => one.says === "changed" && read && this.#isAfter(one, read);
      return !this.#is.linearizable && this.#changes.some(isDue);
    };
    const watches = this.#finalWatches();
    return (
      watches.some((watch) => this.#lacks(watch, -1) || this.#diverges(watch, false)) ||
      (watches.length > 0 && ["a", "b"].some(isStale))
    );
  }

  #follow({ call, end }: Call, stated: ReadonlyMap<Change, number>): void {
    if (call.f === "watch" || end?.type !== "ok") this.#watches.delete(call.process);
    if (end?.type !== "ok") return;
    if (call.f === "watch")
      this.#watches.set(call.process, this.#open(Object(call.value).after, end));
    const watch = this.#watches.get(call.process) as Watch;
    if (Object(call.value).final) watch.finals.push({ call, end });
    for (const event of (end.value ?? []) as Event[]) {
      const { key, value, revision = NaN } = event;
      if (key !== undefined && !this.#calls.some((one) => keysOf(one.call).includes(key))) continue;
      const alike = this.#changes.filter(
        (one) => one.key === key && one.value === value && one.says !== "none",
      );
      const change =
        alike.find((one) => stated.get(one) === revision) ??
        alike.find((one) => value !== null || Number.isNaN(revision + Number(stated.get(one))));
      if (change && Number.isNaN(change.revision)) change.revision = revision;
      const isWrong =
        !change || change.call.index > end.index || Math.abs(change.revision - revision) > 0;
      this.#hasWrongEvent ||= key !== undefined && isWrong;
      const entry = { change, event, poll: end, watch, path: [...watch.path, ...watch.own] };
      watch.own.push(entry);
      this.#entries.push(entry);
    }
  }

  #open(after: string | number | null, end: Op): Watch {
    const isHighest = ({ event, path, watch }: Entry) =>
      [watch.floor, ...path.map((one) => one.event.revision)].every(
        (one) => !(Number(one) > Number(event.revision)),
      );
    const sources = this.#entries.filter((one) =>
      one.event.token === undefined
        ? one.event.revision === after && isHighest(one)
        : one.event.token === after,
    );
    let parent: Entry | undefined;
    for (const one of sources) {
      const isOlder = !parent || one.watch.since < parent.watch.since;
      const isAsOld = isOlder || one.watch.since === parent?.watch.since;
      if (one.change || !one.event.token ? isAsOld : isOlder && !parent?.change) parent = one;
    }
    return {
      since: after === null ? end.index : (parent?.watch.since ?? Infinity),
      floor: typeof after === "number" ? after : (parent?.watch.floor ?? NaN),
      path: parent ? [...parent.path, parent] : [],
      own: [],
      finals: [],
    };
  }

  #receiptOf(change: Change): Op | undefined {
    return this.#entries.find((one) => one.change === change)?.poll;
  }

  #settled({ call, end }: Change): number {
    const own = this.#changes.filter((one) => one.call === call);
    const isRead = (read: Call) =>
      own.some(
        (one) => one.says === "unknown" && one.value !== null && one.value === resultOf(read),
      );
    const responses = [
      end?.type === "ok" ? end : undefined,
      ...this.#reads.filter(isRead).map((one) => one.end),
    ];
    const lines = [
      ...own.map((one) => this.#receiptOf(one)),
      ...(this.#is.linearizable ? responses : []),
    ];
    return Math.min(...lines.map((line) => line?.index ?? Infinity));
  }

  #happened(): Change[] {
    const isProven = (one: Change) =>
      this.#receiptOf(one) || (one.value !== null && this.#settled(one) < Infinity);
    return this.#changes.filter(
      (one) => one.says === "changed" || (one.says === "unknown" && isProven(one)),
    );
  }

  #shareLane(a: { key: string }, b: { key: string }): boolean {
    return !this.#is.perKey || a.key === b.key;
  }

  #precedes(a: Change, b: Change): boolean {
    return this.#shareLane(a, b) && (a.revision < b.revision || this.#settled(a) < b.call.index);
  }

  /** Whether an event is the first on its path with its change, and counts for the order. */
  #counts({ change, path, watch }: Entry): boolean {
    if (!change || path.some((one) => one.change === change) || change.revision <= watch.floor)
      return false;
    return this.#is.once || isOwed(change, watch);
  }

  #passes(entry: Entry, change: Change): boolean {
    if (entry.change === undefined) return change.revision <= Number(entry.event.revision);
    return this.#counts(entry) && this.#precedes(change, entry.change);
  }

  #isInPlace(entry: Entry): boolean {
    const { change, path, watch, event } = entry;
    const { once, perKey, complete } = this.#is;
    if (change && !this.#counts(entry)) return !once;
    if (change && path.some((earlier) => this.#passes(earlier, change))) return false;
    const previous = watch.own[watch.own.indexOf(entry) - 1];
    if (!change && once && !perKey && Number(event.revision) < Number(previous?.event.revision))
      return false;
    if (!complete || (!change && perKey)) return true;
    return this.#happened().every(
      (one) =>
        !isOwed(one, watch) || !this.#passes(entry, one) || path.some((it) => it.change === one),
    );
  }

  #doWatchersAgree(): boolean {
    const steps = this.#entries.flatMap((entry) => {
      const later = entry.change;
      if (!later || !this.#counts(entry)) return [];
      const earlier = entry.path.findLast(
        (one) => this.#counts(one) && this.#shareLane(one.change as Change, later),
      )?.change;
      return earlier && earlier.call !== later.call ? [[earlier, later] as const] : [];
    });
    return this.#changes.every((start) => {
      const reached = new Set(steps.filter(([from]) => from === start).map(([, to]) => to));
      for (const one of reached) for (const [from, to] of steps) if (from === one) reached.add(to);
      return !reached.has(start);
    });
  }

  #areRevisionsRight(): boolean {
    const writes = this.#happened().map((one) => ({
      ...one,
      settled: this.#settled(one),
      isWrite: true,
    }));
    const others = this.#calls
      .filter(
        ({ call, end }) => end?.type === "ok" && keysOf(call).length > 0 && this.#is.linearizable,
      )
      .filter(({ call }) => writes.every((one) => one.call !== call))
      .map(({ call, end }) => ({
        call,
        end,
        key: String(keysOf(call)[0]),
        settled: Number(end?.index),
        isWrite: false,
        revision: Object(end?.value).revision,
      }));
    const all = [...writes, ...others];
    return all.every((a) =>
      all.every((b) => {
        if (a.call === b.call || !this.#shareLane(a, b)) return true;
        if (!b.isWrite)
          return !(a.end?.type === "ok" && a.end.index < b.call.index && b.revision < a.revision);
        return (
          !(a.isWrite && a.revision === b.revision) &&
          !(a.settled < b.call.index && b.revision <= a.revision)
        );
      }),
    );
  }

  #sourcesOf(read: Call): Change[] {
    const alike = this.#changes.filter(
      (one) => one.key === read.call.key && one.value === resultOf(read),
    );
    return alike.filter((one) => one.says !== "none" && one.call.index < Number(read.end?.index));
  }

  #isAfter(change: Change, read: Call): boolean {
    const sources = this.#sourcesOf(read);
    return (
      change.key === read.call.key &&
      change.value !== resultOf(read) &&
      (sources.every((one) => one.revision < change.revision) ||
        sources.every((one) => this.#settled(one) < change.call.index))
    );
  }

  #areReadsRight(): boolean {
    const { linearizable } = this.#is;
    if (this.#reads.some((read) => resultOf(read) !== null && this.#sourcesOf(read).length === 0))
      return false;
    const start = this.#start();
    const binds = (one: Change, { call }: Call) => {
      const known = one.says === "changed" ? one.end : this.#receiptOf(one);
      if (linearizable) return one.says === "unknown" && Number(known?.index) < call.index;
      return call.time - Math.max(Number(known?.time), Number(start?.time)) >= withinNs;
    };
    const isLost = (one: Change, read: Call) => this.#isAfter(one, read) && binds(one, read);
    return ["a", "b"].every((key) => {
      const reads = this.#reads.filter(({ call }) => call.key === key).slice(linearizable ? -1 : 0);
      const hasLoss = this.#happened().some((one) => reads.some((read) => isLost(one, read)));
      return !hasLoss && (!linearizable || isLinearizable(register, this.#registerOf(key)));
    });
  }

  #registerOf(key: string): Operation[] {
    const as = ({ call, end }: Call, f: string, value: unknown): Operation => ({
      ...{ index: call.index, process: 0, f, input: value, output: value, call: call.index },
      ...(end?.type === "ok"
        ? { outcome: "ok", return: end.index }
        : { outcome: "open", return: Infinity }),
    });
    const changes = this.#changes.filter((one) => one.key === key && one.end?.type !== "fail");
    // Of equal reads in a row, the first stands for all.
    const reads = this.#reads.filter(({ call }) => call.key === key);
    const distinct = reads.filter(
      (one, at) =>
        !(
          one.call.process === 99 &&
          reads[at - 1]?.call.process === 99 &&
          resultOf(reads[at - 1] as Call) === resultOf(one)
        ),
    );
    return [
      ...changes.map((one) => as(one, one.says === "none" ? "read" : "write", one.value)),
      ...distinct.map((one) => as(one, "read", resultOf(one))),
    ];
  }

  #finalWatches(): Watch[] {
    return [...this.#watches.values()].filter(({ finals }) => finals.length > 0);
  }

  #start(): Op | undefined {
    return this.#calls.find(({ call }) => Object(call.value).final)?.call;
  }

  #hasStalled(watch: Watch): boolean {
    const news = watch.own.filter(
      ({ change, path }) => change && path.every((one) => one.change !== change),
    );
    const lines = [watch.finals[0]?.call as Op, ...news.map(({ poll }) => poll)];
    const since = lines.reduce((a, b) => (a.index > b.index ? a : b));
    return (
      this.#lacks(watch, since.index) &&
      Number(watch.finals.at(-1)?.end?.time) - since.time >= withinNs
    );
  }

  #lastChange(watch: Watch, key: string): Change | undefined {
    const news = [...watch.path, ...watch.own].filter(
      (one) => one.change?.key === key && one.path.every((it) => it.change !== one.change),
    );
    return news.slice(-1).find((one) => isOwed(one.change as Change, one.watch))?.change;
  }

  #diverges(watch: Watch, needsTime: boolean): boolean {
    const received = [...watch.path, ...watch.own].map(({ change }) => change);
    return ["a", "b"].some((key) => {
      const read = this.#reads.findLast(({ call }) => call.key === key);
      const last = this.#lastChange(watch, key);
      if (!read || !last || last.value === resultOf(read)) return false;
      const sources = this.#sourcesOf(read);
      const waitedNs =
        read.call.time - Math.max(Number(this.#start()?.time), Number(this.#receiptOf(last)?.time));
      return (
        this.#settled(last) < read.call.index &&
        sources.some((one) => !(this.#settled(one) < last.call.index)) &&
        sources.every((one) => received.includes(one) || this.#precedes(one, last)) &&
        (this.#is.linearizable || !needsTime || waitedNs >= withinNs)
      );
    });
  }

  /** Only reads that began after `from` count. */
  #lacks(watch: Watch, from: number): boolean {
    const path = [...watch.path, ...watch.own];
    const has = (change: Change) => path.some((one) => one.change === change);
    const isDue = (one: Change) =>
      one.says !== "unknown" || this.#settled(one) < Number(this.#start()?.index);
    if (this.#is.complete)
      return this.#happened().some((one) => isOwed(one, watch) && isDue(one) && !has(one));
    return ["a", "b"].some((key) => {
      const read = this.#reads.findLast(({ call }) => call.key === key);
      if (read === undefined || read.call.index < from) return false;
      const last = this.#lastChange(watch, key);
      const put = this.#changes.find((one) => one.value !== null && one.value === resultOf(read));
      const deletions = this.#changes.filter((one) => one.key === key && one.value === null);
      if (put === undefined)
        return last !== undefined && last.value !== null && deletions.every(isDue);
      return (
        !has(put) &&
        isDue(put) &&
        (put.call.index > watch.since || isOwed(put, watch)) &&
        !(last && this.#precedes(put, last))
      );
    });
  }
}

function isOwed({ revision, call }: Change, { floor, since }: Watch): boolean {
  return Number.isNaN(revision + floor) ? call.index > since : revision > floor;
}

function resultOf({ end }: Call): unknown {
  return Object(end?.value).value;
}

function keysOf({ f, key, value }: Op): string[] {
  return f === "txn" ? (value as string[][]).map(([, name]) => String(name)) : key ? [key] : [];
}

function changesOf({ call, end }: Call): Change[] {
  if (!["put", "delete", "txn"].includes(call.f)) return [];
  const steps = (call.f === "txn" ? call.value : [[call.f, call.key, call.value]]) as string[][];
  const { changed, revision = NaN } = Object(end?.value);
  return steps.map(([f, key = "", value = null], at) => {
    const hasChanged = end?.type === "ok" && (f === "put" || [changed].flat()[at]);
    const says = hasChanged ? "changed" : end?.type === "info" ? "unknown" : "none";
    return { call, end, key, value, says, revision: hasChanged ? revision : NaN };
  });
}

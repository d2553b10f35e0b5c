import type { CheckOptions } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import type { Random } from "../random.ts";
import type { Case } from "../reference.ts";

const feedDefects = [
  "skips",
  "skips-deletions",
  "repeats",
  "swaps",
  "garbles",
  "renumbers",
  "resumes-late",
  "resumes-early",
  "hurries",
  "freezes",
  "forgets",
  "reuses",
  "denies",
  "reads-stale",
  "tears",
  "misorders",
] as const;

type Defect = (typeof feedDefects)[number];
type Logged = { readonly key: string; readonly value: string | null; readonly revision: number };
type Result = Pick<Op, "type" | "value" | "error">;
type Call = Pick<Op, "f" | "key" | "value">;
/** The number of changes of each lane that a watcher has passed. */
type Cursor = Record<string, number>;

const keys = ["a", "b"];
const [writers, watchers] = [
  [0, 1],
  [2, 3],
];

export const feedPromises: readonly Record<string, string>[] = ["total", "per-key"].flatMap(
  (order) =>
    ["exactly-once", "at-least-once"].flatMap((delivery) =>
      ["all", "latest"].map((changes) => ({ order, delivery, changes })),
    ),
);

export function generateFeed(random: Random, promises: object): Case {
  const options = { ...promises, ...(random.chance(0.3) && { consistency: "eventual" }) };
  const defect = random.chance(0.95) ? random.pick(feedDefects) : null;
  return { ops: simulateFeed(random, options, defect), options };
}

/** A short history of a store that keeps the promises in `options`, unless it has a defect. */
export function simulateFeed(random: Random, options: CheckOptions, defect: Defect | null): Op[] {
  return new FeedStore(random, options, defect).run();
}

class FeedStore {
  readonly #random: Random;
  readonly #options: CheckOptions;
  readonly #defect: Defect | null;
  readonly #has: Record<"tokens" | "eventRevisions" | "responseRevisions", boolean>;
  readonly #ops: Op[] = [];
  readonly #log: Logged[] = [];
  /** The changes that a later one has replaced in the feed. */
  readonly #merged = new Set<Logged>();
  readonly #data = new Map<string, string | null>();
  readonly #cursors = new Map<number, Cursor>();
  readonly #positions: (string | number)[] = [];
  readonly #undeletable = new Set<string>();
  /** The keys that were written since the last response to a write. */
  readonly #overlaps = new Set<string>();
  /** Writes whose clients have given up. */
  readonly #late: (() => void)[] = [];
  #revision = 1;
  #values = 0;
  #timeNs = 0;
  #isFrozen = false;

  constructor(random: Random, options: CheckOptions, defect: Defect | null) {
    this.#random = random;
    this.#options = options;
    this.#defect = defect;
    const tokens = options["order"] === "per-key" || random.chance(0.5);
    const eventRevisions = !tokens || random.chance(0.3);
    this.#has = { tokens, eventRevisions, responseRevisions: random.chance(0.6) };
  }

  run(): Op[] {
    const random = this.#random;
    const threads = [...writers, ...watchers].map((thread) => this.#thread(thread));
    while (threads.length > 0) {
      const thread = random.pick(threads);
      if (thread.next().done) threads.splice(threads.indexOf(thread), 1);
      if (random.chance(0.05)) this.#late.shift()?.();
    }
    if (random.chance(0.15)) return this.#ops;
    for (let round = 0; round < (random.chance(0.85) ? 4 : 1); round++) {
      for (const process of this.#cursors.keys())
        this.#atOnce(process, { f: "poll", value: { final: true } }, () =>
          this.#poll(process, true),
        );
      this.#timeNs += 20e9;
      for (const key of keys) this.#atOnce(99, { f: "get", key }, () => this.#get(key, true));
    }
    return this.#ops;
  }

  *#thread(thread: number): Generator<void> {
    const random = this.#random;
    let process = thread;
    for (let left = writers.includes(thread) ? 2 + random.below(3) : 7; left > 0; left--) {
      const call = writers.includes(thread) ? this.#drawCall() : this.#drawWatch(process);
      this.#line(process, call, { type: "invoke", value: call.value });
      yield;
      const fate = random.chance(0.15) ? random.pick(["info", "late", "fail"]) : "ok";
      let result: Result = { type: fate === "fail" ? "fail" : "info" };
      if (fate === "late" && writers.includes(thread)) this.#late.push(() => this.#serve(0, call));
      else if (fate === "ok") result = this.#serve(process, call);
      else if (fate === "info" || this.#strikes("denies")) this.#serve(process, call);
      yield;
      this.#line(process, call, result);
      this.#observe(call, result);
      if (writers.includes(thread)) this.#overlaps.clear();
      if (result.type !== "ok") this.#cursors.delete(process);
      if (result.type === "info") process += 4;
      yield;
    }
  }

  #drawCall(): Call {
    const random = this.#random;
    const step = (key: string) => {
      if (this.#undeletable.has(key) || random.chance(0.6))
        return ["put", key, `v${++this.#values}`];
      this.#undeletable.add(key);
      return ["delete", key];
    };
    if (random.chance(0.15)) return { f: "get", key: random.pick(keys) };
    if (random.chance(0.2)) return { f: "txn", value: keys.map(step) };
    const [f = "", key = "", value] = step(random.pick(keys));
    return { f, key, ...(value && { value }) };
  }

  #drawWatch(process: number): Call {
    if (this.#cursors.has(process) && this.#random.chance(0.7)) return { f: "poll" };
    const isResume = this.#positions.length > 0 && this.#random.chance(0.85);
    return { f: "watch", value: { after: isResume ? this.#random.pick(this.#positions) : null } };
  }

  #observe(call: Call, { type, value }: Result): void {
    if (call.f === "poll" && type === "ok")
      for (const one of value as { token?: string; revision: number }[])
        this.#positions.push(one.token ?? one.revision);
    if (
      call.f === "delete" &&
      type === "ok" &&
      this.#has.eventRevisions &&
      this.#has.responseRevisions
    )
      this.#undeletable.delete(String(call.key));
  }

  #serve(process: number, { f, key = "", value }: Call): Result {
    if (f === "get") return this.#get(key, false);
    if (f === "poll") return this.#poll(process, false);
    if (f === "watch") return this.#watch(process, Object(value).after);
    const steps = (f === "txn" ? value : [[f, key, value]]) as [string, string, string?][];
    const changed = steps.map(([step, name]) => step === "put" || !!this.#data.get(name));
    if (changed.includes(true) && !this.#strikes("reuses"))
      this.#revision += 1 + this.#random.below(2);
    const revision = this.#revision;
    const order = this.#random.chance(0.5) ? [...steps.entries()] : [...steps.entries()].reverse();
    for (const [at, [, name, written = null]] of order) {
      if (!changed[at] || (at > 0 && this.#strikes("tears"))) continue;
      this.#log.push({ key: name, value: written, revision });
      // Of two concurrent writes, the data may keep the one that the feed has first.
      const isOvertaken = this.#defect === "misorders" && this.#overlaps.has(name);
      if (!this.#strikes("forgets") && !isOvertaken) this.#data.set(name, written);
      this.#overlaps.add(name);
    }
    const numbered = this.#has.responseRevisions && { revision };
    return { type: "ok", value: { changed: f === "txn" ? changed : changed[0], ...numbered } };
  }

  #get(key: string, isFinal: boolean): Result {
    const mayLag = this.#options["consistency"] === "eventual" && !isFinal;
    const older = [null, ...this.#log.filter((one) => one.key === key).map(({ value }) => value)];
    const isStale = mayLag || this.#strikes("reads-stale");
    const value = isStale ? this.#random.pick(older) : (this.#data.get(key) ?? null);
    const revision = this.#revision - (isStale ? this.#random.below(3) : 0);
    return { type: "ok", value: { value, ...(this.#has.responseRevisions && { revision }) } };
  }

  #laneOf(lane: string): Logged[] {
    return this.#log.filter(({ key }) => lane === "all" || key === lane);
  }

  #watch(process: number, after: string | number | null): Result {
    const lanes = this.#options["order"] === "per-key" ? keys : ["all"];
    // A watch from now may begin on a replica that lags.
    const from = Number(after ?? this.#revision - this.#random.below(3));
    const passed = (lane: string) =>
      this.#laneOf(lane).filter((one) => one.revision <= from).length;
    const cursor: Cursor =
      typeof after === "string"
        ? JSON.parse(after)
        : Object.fromEntries(lanes.map((lane) => [lane, passed(lane)]));
    const lane = this.#random.pick(lanes);
    const drift = Number(this.#strikes("resumes-late")) - Number(this.#strikes("resumes-early"));
    cursor[lane] = Math.max(0, Number(cursor[lane]) + drift);
    this.#cursors.set(process, cursor);
    return { type: "ok" };
  }

  #poll(process: number, isFinal: boolean): Result {
    const random = this.#random;
    const cursor = this.#cursors.get(process) as Cursor;
    const events: object[] = [];
    const positionOf = (revision: number) => ({
      ...(this.#has.tokens && { token: JSON.stringify(cursor) }),
      ...(this.#has.eventRevisions && { revision }),
    });
    const owed = () => Object.keys(cursor).filter((one) => this.#laneOf(one)[Number(cursor[one])]);
    this.#isFrozen ||= this.#strikes("freezes");
    for (let last = 0; owed().length > 0 && !this.#isFrozen;) {
      const lane = random.pick(owed());
      const [all, at] = [this.#laneOf(lane), Number(cursor[lane])];
      const { key, value, revision } = all[at] as Logged;
      if (!isFinal && revision !== last && random.chance(0.2)) break;
      last = revision;
      cursor[lane] = at + 1;
      const isReplaced = all.slice(at + 1).some((one) => one.key === key);
      if (this.#options["changes"] === "latest" && isReplaced && random.chance(0.7))
        this.#merged.add(all[at] as Logged);
      if (this.#merged.has(all[at] as Logged)) continue;
      if (this.#strikes("skips") || (value === null && this.#strikes("skips-deletions"))) continue;
      const own = revision + Number(this.#strikes("renumbers"));
      events.push({ key, value: this.#strikes("garbles") ? "v0" : value, ...positionOf(own) });
      const mayRepeat = this.#options["delivery"] === "at-least-once" && random.chance(0.2);
      if (!mayRepeat && !this.#strikes("repeats")) continue;
      const old = random.pick(all.slice(0, at + 1).filter((one) => !this.#merged.has(one)));
      events.push({ key: old.key, value: old.value, ...positionOf(old.revision) });
      events.push({ key, value, ...positionOf(revision) });
    }
    if (this.#strikes("swaps")) events.push(...events.splice(-2).reverse());
    if ((owed().length === 0 && random.chance(0.3)) || this.#strikes("hurries"))
      events.push({ progress: true, ...positionOf(this.#revision) });
    return { type: "ok", value: events };
  }

  #strikes(defect: Defect): boolean {
    return this.#defect === defect && this.#random.chance(0.4);
  }

  #atOnce(process: number, call: Call, serve: () => Result): void {
    this.#line(process, call, { type: "invoke", value: call.value });
    this.#line(process, call, serve());
  }

  #line(process: number, { f, key }: Call, { type, value }: Result): void {
    this.#timeNs += 1e6;
    const line = { index: this.#ops.length, time: this.#timeNs, process, type, f };
    this.#ops.push({ ...line, ...(key && { key }), ...(value !== undefined && { value }) });
  }
}

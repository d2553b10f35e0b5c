import assert from "node:assert/strict";
import { isReadOnly } from "porcupine-ts/internal";
import type { Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import { type ModelName, models } from "../../models/models.ts";
import { dataTypes } from "./data-types.ts";

export const nodes: readonly string[] = ["n1", "n2", "n3"];

/** How the store deviates from a linearizable store. */
export type Switches = {
  /** Reads come from lagging replicas. A session may carry its position in the log, for all keys or for each key. */
  readonly lag?: "sticky" | "sticky-per-key" | "no-sessions";
  /** Every node accepts writes, and orders them by skewed hybrid clocks or by their arrival, or never receives the others'. */
  readonly leaders?: "clocks" | "arrival" | "isolated";
  /** What happens to a single write. `unreplicated`: it never reaches n3. `denied`: the response says that it failed. */
  readonly oneWrite?: "lost" | "duplicated" | "unreplicated" | "denied";
  /** Which message of each key a log keeps. */
  readonly compacts?: "to-last" | "to-first";
  /** A member's transaction commits what it polled, from the start of the run. */
  readonly processes?: true;
  /** Which of two concurrent writes to an element wins, from the start of the run. Default: the later one in the log. */
  readonly wins?: "add" | "remove";
  readonly defect?:
    | "loses-all"
    | "denies-all"
    | "garbles"
    | "resurrects"
    | "frozen"
    | "reorders"
    | "redelivers"
    | "skips"
    | "rewinds"
    | "forgets-commits"
    | "commits-ahead"
    | "tears"
    | "compacts-deletion"
    | "hides-compaction"
    | "stalls"
    | "unfenced"
    | "commits-aborted"
    | "ignores-removes"
    | "ignores-conditions";
};

export type Request = Invocation & {
  readonly process: number;
  readonly node: string;
  readonly nowMs: number;
};

type Entry = {
  readonly change: unknown;
  /** Its place among the changes of all keys, from 1. */
  readonly position: number;
  readonly origin: string;
  readonly atMs: number;
  readonly stamp: number;
  readonly isUnreplicated: boolean;
};

/** The store is correct for this many requests, so that it passes a preflight check and has data to damage. */
const healthyRequests = 100;
const lagMs = 60;
const skewMs = 500;
export const resurrectsAfterMs = 10;

/** Three replicas of one model. All changes are in one log, and a replica is a view of that log. */
export class ReplicatedStore {
  readonly #model: ModelName;
  readonly #planned: Switches;
  #switches: Switches = {};
  readonly #log: Entry[] = [];
  readonly #byKey = new Map<string | undefined, Entry[]>();
  /** The position that each session has reached. */
  readonly #sessions = new Map<string, number>();
  readonly #clients: object[] = [];
  #requests = 0;
  /** Every replica has the log up to this position. */
  #healthy = 0;
  #hasStruck = false;

  constructor(model: ModelName, switches: Switches) {
    this.#model = model;
    this.#planned = switches;
  }

  serve(given: Request): Completion {
    // Polls and transactions span partitions, so all partitions share one log.
    const request = models[this.#model].hasConsumers ? { ...given, key: "" } : given;
    if (this.#requests++ === healthyRequests) {
      this.#switches = this.#planned;
      this.#healthy = this.#log.length;
    }
    const { f, key, value, process, node } = request;
    const { defect, lag, oneWrite } = this.#switches;
    const rule = dataTypes[this.#model][f];
    assert(rule !== undefined, `the store implements ${f}`);
    if (!this.#byKey.has(key)) this.#byKey.set(key, []);
    const session = lag === "sticky-per-key" ? `${process} ${key}` : `${process}`;
    const position = this.#positionFor(request, session);
    const log = this.#viewOf(request, position).map(({ change }) => change as never);
    this.#clients[process] ??= {};
    const { change, ...response } = rule(log, value as never, {
      key: given.key ?? "",
      defect,
      switches: this.#planned,
      client: this.#clients[process],
      process,
      position,
      rejects: (should) => should && defect !== "ignores-conditions",
      show: (stored) => (defect === "garbles" && this.#strikesOnce() ? garbled(stored) : stored),
    });
    this.#sessions.set(session, position + Number(change !== undefined));
    if (change === undefined) return { node, ...response };

    const isAdded = ["add", "append", "enqueue", "send", "transfer", "txn"].includes(f);
    const fate = oneWrite !== undefined && isAdded && this.#strikesOnce() ? oneWrite : null;
    const isLost =
      f === "dequeue"
        ? defect === "redelivers" && this.#requests % 5 === 0
        : defect === "loses-all" || fate === "lost";
    if (!isLost) this.#append(request, change, fate === "unreplicated");
    if (fate === "duplicated") this.#append(request, change, false);
    const isDenied = fate === "denied" || defect === "denies-all";
    return isDenied ? { type: "fail", error: "unavailable", node } : { node, ...response };
  }

  #strikesOnce(): boolean {
    const isFirst = !this.#hasStruck;
    this.#hasStruck = true;
    return isFirst;
  }

  /** How much of the log the request sees. Writes go to the primary, which has all of it. */
  #positionFor(request: Request, session: string): number {
    const { f, key, node, nowMs } = request;
    const { lag, defect } = this.#switches;
    if (!isReadOnly(request)) return this.#log.length;
    if (defect === "frozen" && node === "n3") return this.#healthy;
    const isFresh =
      lag === "sticky-per-key" ? [...this.#byKey.keys()].indexOf(key) % 2 === 0 : node === "n1";
    if (lag === undefined || isFresh || f === "sync-get") return this.#log.length;
    const applied = this.#log.findLast(({ atMs }) => atMs + lagMs <= nowMs)?.position ?? 0;
    return Math.max(
      this.#healthy,
      applied,
      lag === "no-sessions" ? 0 : (this.#sessions.get(session) ?? 0),
    );
  }

  #viewOf(request: Request, position: number): readonly Entry[] {
    const { key, node, nowMs } = request;
    const { leaders, defect } = this.#switches;
    const entries = (this.#byKey.get(key) ?? []).filter(
      (entry) => entry.position <= position && this.#arrivalMs(entry, node) <= nowMs,
    );
    if (leaders === "clocks") return entries.sort((a, b) => a.stamp - b.stamp);
    if (leaders === "arrival")
      return entries.sort((a, b) => this.#arrivalMs(a, node) - this.#arrivalMs(b, node));
    if (defect === "reorders") return entries.reverse();
    if (defect !== "resurrects") return entries;
    const isQuiet = (entries.at(-1)?.atMs ?? 0) + resurrectsAfterMs <= nowMs;
    return isQuiet
      ? [...entries, ...entries.filter((entry) => entry.position <= this.#healthy / 2)]
      : entries;
  }

  /** All links between leaders have the same delay, so no change overtakes its cause. */
  #arrivalMs({ atMs, origin, position, isUnreplicated }: Entry, node: string): number {
    const { leaders } = this.#switches;
    if (isUnreplicated && node === "n3") return Infinity;
    if (leaders === undefined || origin === node || position <= this.#healthy) return atMs;
    return leaders === "isolated" ? Infinity : atMs + lagMs;
  }

  #append({ key, node, nowMs }: Request, change: unknown, isUnreplicated: boolean): void {
    let stamp = nowMs;
    if (this.#switches.leaders === "clocks") {
      const known = this.#log.filter((entry) => this.#arrivalMs(entry, node) <= nowMs);
      stamp = known.reduce(
        (latest, entry) => Math.max(latest, entry.stamp),
        nowMs + skewMs * nodes.indexOf(node),
      );
    }
    const entry = {
      change,
      position: this.#log.length + 1,
      origin: node,
      atMs: nowMs,
      stamp,
      isUnreplicated,
    };
    this.#log.push(entry);
    this.#byKey.get(key)?.push(entry);
  }
}

function garbled<T>(value: T): T {
  return (typeof value === "number" ? value + 2 ** 20 : `#${String(value).slice(1)}`) as T;
}

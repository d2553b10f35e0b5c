// For the `change-feed` model. A position is a revision or a resume token, and a compaction discards the events before one.
import type { Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { mappingIn } from "../../yaml/yaml-source.ts";
import { eventsIn, isGone, type Position } from "./feed-events.ts";

/** The position of an event, and the one from which a watch receives that event first. */
type Point = {
  readonly position: Position;
  readonly previous: Position;
  readonly isDeletion: boolean;
};

/** A watch from an old position repeats all later events in the history. */
const recentMax = 200;
/** A compaction leaves this many events, so that it does not overtake the watchers that keep up. */
const keptMin = 50;
const emptyPollsMax = 10;
/** Only a watcher that lags by more than this can make an old position look new. */
const seenMax = 100_000;

/** Follows the watch of each process, and chooses the positions of new watches and of compactions. */
export class FeedPositions {
  /** Whether some event had a revision. */
  hasRevisions = false;
  readonly #rng: Rng;
  /** The latest position of each open watch, by process. Null until a watch from now receives one. */
  readonly #open = new Map<number, Position | null>();
  readonly #pollsLeft = new Map<number, number>();
  readonly #seen = new Set<Position>();
  /** The points since the last compaction, oldest first. */
  #recent: Point[] = [];
  /** The points of the last two compactions, latest first. */
  #compacted: Point[] = [];
  /** Where the last watch ended. Another client, and so usually another node, continues from there. */
  #left: Position | null = null;

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  isWatching(process: number): boolean {
    return this.#open.has(process);
  }

  /** Whether its watch has had too few polls to show anything. A store may need a while to load old events. */
  isWaiting(process: number): boolean {
    return this.isWatching(process) && Number(this.#pollsLeft.get(process)) > 0;
  }

  /** Null means that the watch starts now. */
  drawStart(): Position | null {
    const [last, earlier] = this.#compacted;
    const old = this.#recent.length > 0 ? this.#rng.pick(this.#recent).position : undefined;
    const atCompaction = [last?.previous, last?.previous, last?.position, earlier?.position];
    const choices = [null, this.#left, this.#left, old, old, ...atCompaction];
    return this.#rng.pick(choices.filter((one) => one !== undefined));
  }

  /** Undefined if too few events have arrived since the last compaction. */
  drawCompaction(): Position | undefined {
    const old = this.#recent.slice(0, -keptMin);
    if (old.length === 0) return undefined;
    // A compaction keeps the last put of a key, but not its deletion, so their boundaries take different code.
    const deletions = this.#rng.chance(1, 2) ? old.filter(({ isDeletion }) => isDeletion) : [];
    const point = this.#rng.pick(deletions.length > 0 ? deletions : old);
    this.#recent.splice(0, old.indexOf(point) + 1);
    this.#compacted = [point, ...this.#compacted.slice(0, 1)];
    return point.position;
  }

  observe(process: number, { f, value }: Invocation, completion: Completion): void {
    const isOk = completion.type === "ok";
    if (f === "poll" && isOk) {
      this.#receive(process, completion.value);
      return;
    }
    if (f !== "watch" && f !== "poll" && completion.type !== "info") return;
    if (!isGone(completion)) this.#left = this.#open.get(process) ?? this.#left;
    if (isOk) {
      this.#open.set(process, mappingIn(value)["after"] as Position | null);
      this.#pollsLeft.set(process, emptyPollsMax);
    } else for (const byProcess of [this.#open, this.#pollsLeft]) byProcess.delete(process);
  }

  #receive(process: number, polled: unknown): void {
    let previous = this.#open.get(process) ?? null;
    let pollsLeft = Number(this.#pollsLeft.get(process)) - 1;
    for (const { key, value, position, hasRevision } of eventsIn(polled)) {
      this.hasRevisions ||= hasRevision && key !== undefined;
      if (key !== undefined) pollsLeft = 0;
      if (position === undefined || position === previous) continue;
      if (key !== undefined && previous !== null && !this.#seen.has(position)) {
        this.#seen.add(position);
        this.#recent.push({ position, previous, isDeletion: value === null });
      }
      previous = position;
    }
    this.#open.set(process, previous);
    this.#pollsLeft.set(process, pollsLeft);
    this.#recent = this.#recent.slice(-recentMax);
    for (const position of this.#seen) {
      if (this.#seen.size <= seenMax) break;
      this.#seen.delete(position);
    }
  }
}

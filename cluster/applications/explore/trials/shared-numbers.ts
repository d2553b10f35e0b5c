// A number that all trials share, such as a global total, is the same in all final snapshots. Only its change during a trial says
// what that trial did.
import {
  changeOf,
  hasFailed,
  hasTime,
  type Obstacle,
  type PlannedPair,
} from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import type { ExplorerOptions } from "../explorer-options.ts";
import type { Snapshot } from "./responses.ts";
import type { SentTrial } from "./send-trials.ts";
import type { Snapshots } from "./snapshots.ts";
import { TrialObjects } from "./trial-objects.ts";
import { readsOf } from "./trial-reads.ts";

/** By read, and then by the path in its response. */
type Numbers = Map<string, Map<string, number>>;

/** No trial has this number, so its user has no data, and all marked items are those of others. */
const bystander = 0;
const counters = "the commands and the stand-ins";

export class SharedNumbers {
  readonly #options: ExplorerOptions;
  readonly #snapshots: Snapshots;
  /** Each is a pair and a source that had no number after a control of that pair. */
  readonly #empty = new Set<string>();

  constructor(options: ExplorerOptions, snapshots: Snapshots) {
    this.#options = options;
    this.#snapshots = snapshots;
  }

  /** Adds the changes to the responses of the trial. */
  *around(
    pair: PlannedPair,
    sending: Routine<SentTrial | Obstacle>,
  ): Routine<SentTrial | Obstacle> {
    const before = yield* this.#read(pair, false);
    const sent = yield* sending;
    if ("cause" in sent) return sent;
    if ([...before.values()].some(({ size }) => size > 0)) yield* this.#options.drain?.() ?? [];
    const isWhole = sent.action.isControl && sent.line.calls.length > 0;
    for (const [read, after] of yield* this.#read(pair, isWhole)) {
      const old = before.get(read);
      if (old === undefined || after.size === 0) continue;
      const changes = [...after].flatMap(([path, value]) => {
        const change = Number((value - (old.get(path) ?? 0)).toFixed(6));
        // A list may have gained or lost other items.
        return path.includes("[") && !(old.has(path) && change) ? [] : [[path, change]];
      });
      const body = Object.fromEntries(changes);
      sent.responses[changeOf(read)] = { body, isChange: true };
    }
    return sent;
  }

  *#read(pair: PlannedPair, mayDrop: boolean): Routine<Numbers> {
    const options = this.#options;
    const objects = new TrialObjects(bystander, pair, options);
    const sources = new Map<string, Routine<Snapshot>>([[counters, options.readCounters()]]);
    for (const [name, read] of readsOf(objects, options))
      if (!read.isOwn) sources.set(name, this.#snapshots.firstPage(name, read, objects));
    const all: Numbers = new Map();
    for (const [source, reading] of sources) {
      if (this.#empty.has(`${pair.name} ${source}`)) continue;
      const found = Object.entries(yield* reading)
        .filter(([, seen]) => !hasFailed(seen))
        .map(
          ([read, { body }]) => [read, numbersIn(options.values.reduce(body, bystander))] as const,
        );
      for (const [read, numbers] of found) all.set(read, numbers);
      if (mayDrop && found.every(([, { size }]) => size === 0))
        this.#empty.add(`${pair.name} ${source}`);
    }
    return all;
  }
}

/** The strings of a list item identify it, and the numbers of equal items add up. */
function numbersIn(value: unknown, path = "", found = new Map<string, number>()) {
  if (Array.isArray(value))
    for (const item of value) {
      const words = typeof item === "object" ? Object.values(item ?? {}).filter(isWord) : [];
      numbersIn(item, `${path}[${words.join(" ").slice(0, 60)}]`, found);
    }
  else if (typeof value === "object")
    for (const [name, field] of Object.entries(value ?? {}))
      numbersIn(field, path ? `${path}.${name}` : name, found);
  else if (isNumber(value)) found.set(path || "value", (found.get(path) ?? 0) + Number(value));
  return found;
}

/** Decimals often come as strings. */
function isNumber(value: unknown): boolean {
  return /^-?\d+(\.\d+)?$/.test(String(value)) && !hasTime(String(value));
}

function isWord(value: unknown): boolean {
  return typeof value === "string" && !isNumber(value) && !hasTime(value);
}

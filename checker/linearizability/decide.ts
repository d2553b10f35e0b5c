import type { Budget } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import {
  asOnePart,
  type Operations,
  operationAt,
  type Parts,
  splitByKey,
} from "../history/operations.ts";
import type { Decision, Effort, Undecided } from "./decision.ts";
import { notBegun } from "./progress.ts";
import { replay } from "./replay.ts";
import type { SearchResult } from "./search/search-progress.ts";
import { WingGongSearch } from "./search/wing-gong-search.ts";

// Decides linearizability. A partition is the operations (rows) of one key, or of the whole history if the model does not
// separate keys. A witness is a valid order of a partition, and a configuration is one state that the search has stored.

/** A partition's step quota in the first round: enough to pass through it without backtracking. */
const firstRoundSteps = 300;
const firstRoundStepsPerRow = 4;
/** The factor by which the quota grows in each round. */
const roundFactor = 8;
/** The fast paths poll `shouldStop` after about this many operations. */
const sliceRows = 65_536;

/** A partition whose search is in progress. */
type Task = { readonly rows: Int32Array; readonly search: WingGongSearch };

/**
 * Decides each partition by the model's fast path if its precondition holds, by replay if only one order is possible, and
 * otherwise by search. Searches run in rounds with growing budgets, so that an easily refuted partition is found before a hard
 * one finishes.
 */
export function decide(model: Model, operations: Operations, budget: Budget): Decision {
  return new Deciding(model, operations, budget).run();
}

class Deciding {
  readonly #model: Model;
  readonly #operations: Operations;
  readonly #budget: Budget;
  readonly #parts: Parts;
  #repeater: WingGongSearch | null = null;
  readonly #valid: { witness(): Int32Array }[] = [];
  /** How many partitions were replayed. */
  #replayed = 0;
  /** Rows of the partitions that are left to the search. */
  readonly #slow: Int32Array[] = [];
  #pending: Task[] = [];
  #undecided = 0;
  /** A search for the next partition. Its buffers are reused as long as partitions are decided immediately. */
  #spare: WingGongSearch | null = null;
  #steps = 0;
  /** The memory of the searches in progress, in configurations. */
  #held = 0;

  constructor(model: Model, operations: Operations, budget: Budget) {
    this.#model = model;
    this.#operations = operations;
    this.#budget = budget;
    this.#parts = partsOf(model, operations);
  }

  run(): Decision {
    const ended = this.#goFast() ?? this.#search();
    if (ended !== null) return ended;
    return { verdict: "valid", witnesses: () => this.#witnesses(), ...this.#common() };
  }

  #search(): Decision | null {
    if (this.#slow.length === 0) return null;
    this.#spare = takeSpare(this.#model, this.#operations);
    const ended = this.#firstRound() ?? this.#laterRounds();
    if (this.#spare !== null) spares.set(this.#model, this.#spare);
    return ended;
  }

  #goFast(): Decision | null {
    const { from, rows } = this.#parts;
    const decideFast = this.#model.fastPath?.prepare(this.#operations);
    const rowsMin = this.#model.fastPath?.rowsMin ?? 0;
    let asked = 0;
    for (let part = 0; part + 1 < from.length; part++) {
      const own = rows.subarray(from[part], from[part + 1]);
      const decision = own.length < rowsMin ? null : (decideFast?.(own) ?? null);
      if (decision?.verdict === "invalid") {
        return this.#refuted(own, this.#model.fastPath?.name ?? "", decision.core(), 0);
      }
      const ended = decision === null ? this.#replay(own) : null;
      if (ended !== null) return ended;
      if (decision !== null) this.#valid.push(decision);
      const done = from[part + 1] ?? 0;
      if (done - asked < sliceRows || part + 2 === from.length) continue;
      asked = done;
      if (!this.#budget.shouldStop()) continue;
      this.#undecided = from.length - 1 - this.#valid.length;
      return this.#unknown(rows.subarray(from[part + 1], from[part + 2]), null, "time");
    }
    return null;
  }

  /** Decides a partition that has only one possible order, and leaves others to the search. */
  #replay(rows: Int32Array): Decision | null {
    const passed = replay(this.#model, this.#operations, rows, this.#budget.shouldStop);
    if (passed === null) {
      this.#slow.push(rows);
      return null;
    }
    this.#replayed++;
    this.#steps += passed;
    if (passed < rows.length) return this.#refuted(rows, "replay", null, passed);
    this.#valid.push({ witness: () => rows });
    return null;
  }

  #firstRound(): Decision | null {
    this.#undecided = this.#slow.length;
    for (const rows of this.#slow) {
      const ended = this.#begin(rows);
      if (ended !== null) return ended;
    }
    return null;
  }

  #begin(rows: Int32Array): Decision | null {
    const search = this.#spare ?? new WingGongSearch(this.#model, this.#operations);
    this.#spare = null;
    const task = { rows, search };
    const { shouldStop } = this.#budget;
    if (shouldStop() || !search.load(rows, shouldStop)) return this.#unknown(rows, null, "time");
    const quota = firstRoundSteps + firstRoundStepsPerRow * rows.length;
    const result = this.#advance(task, quota);
    if (result === "valid") {
      this.#undecided--;
      this.#valid.push({ witness: () => this.#repeat(rows) });
      this.#spare = search;
      return null;
    }
    this.#held += search.size;
    this.#pending.push(task);
    return result === "exhausted" ? null : this.#end(task, result);
  }

  #laterRounds(): Decision | null {
    for (
      let quota = firstRoundSteps * roundFactor;
      this.#pending.length > 0;
      quota *= roundFactor
    ) {
      const round = this.#pending;
      this.#pending = [];
      for (const task of round) {
        this.#held -= task.search.size;
        const result = this.#advance(task, quota);
        if (result === "valid") {
          this.#undecided--;
          // The order is kept, the memo is not.
          const order = orderOf(task);
          this.#valid.push({ witness: () => order });
          this.#spare = task.search;
          continue;
        }
        if (result !== "exhausted") return this.#end(task, result);
        this.#held += task.search.size;
        this.#pending.push(task);
      }
    }
    return null;
  }

  /** `exhausted` means that the search used up its quota; `steps` means that the whole budget is used up. */
  #advance({ search }: Task, quota: number): SearchResult | "steps" {
    const { stepsMax, configurationsMax, shouldStop } = this.#budget;
    const left = stepsMax - this.#steps;
    const before = search.steps;
    const sizeMax = configurationsMax - this.#held;
    const result = search.advance(Math.min(quota, left), sizeMax, shouldStop);
    this.#steps += search.steps - before;
    return result === "exhausted" && this.#steps >= stepsMax ? "steps" : result;
  }

  #end(task: Task, result: SearchResult | "steps"): Decision {
    this.#spare = task.search;
    if (result === "invalid") {
      return this.#refuted(task.rows, "search", null, task.search.ordered);
    }
    const reason = result === "full" ? "memory" : result === "stopped" ? "time" : "steps";
    return this.#unknown(task.rows, task.search, reason);
  }

  #refuted(rows: Int32Array, engine: string, core: Int32Array | null, passed: number): Decision {
    return { verdict: "invalid", rows, core, passed, ...this.#common(), engine };
  }

  /** If `search` is null, not even the first operation was examined. */
  #unknown(rows: Int32Array, search: WingGongSearch | null, reason: Undecided["reason"]): Decision {
    const undecided = this.#undecided;
    const progress = search?.progress ?? notBegun(this.#model, this.#operations, rows);
    return { ...this.#common(), verdict: "unknown", reason, rows, progress, undecided };
  }

  #common(): Effort {
    const { name } = this.#model.fastPath ?? {};
    const isSearched = this.#slow.length > 0;
    const isReplayed = this.#replayed > 0;
    const isFast = this.#slow.length + this.#replayed < this.#parts.from.length - 1;
    const engines = [
      isFast ? name : undefined,
      isReplayed ? "replay" : undefined,
      isSearched ? "search" : undefined,
    ];
    const engine = engines.filter((each) => each !== undefined).join("+");
    return { engine, partitions: this.#parts.from.length - 1, steps: this.#steps };
  }

  *#witnesses(): Iterable<Int32Array> {
    for (const partition of this.#valid) yield partition.witness();
  }

  /** Repeats a short, deterministic search to get its order, which saves storing the order until it is needed. */
  #repeat(rows: Int32Array): Int32Array {
    // The spare search may be in use for another history by now.
    this.#repeater ??= new WingGongSearch(this.#model, this.#operations);
    const search = this.#repeater;
    search.load(rows);
    search.advance(Infinity, Infinity);
    return orderOf({ rows, search });
  }
}

function orderOf({ rows, search }: Task): Int32Array {
  return search.witness.map((place) => rows[place] ?? 0);
}

/** A search left from an earlier history, so that small histories need no new buffers. */
const spares = new WeakMap<Model, WingGongSearch>();
/** A spare search larger than this (in configurations) is discarded. */
const spareSizeMax = 16_384;

function takeSpare(model: Model, operations: Operations): WingGongSearch | null {
  const spare = spares.get(model);
  spares.delete(model);
  if (spare === undefined || spare.size > spareSizeMax) return null;
  return spare.turnTo(operations) ? spare : null;
}

function partsOf(model: Model, operations: Operations): Parts {
  return model.partitionByKey ? splitByKey(operations) : asOnePart(operations);
}

/** The operations of the rows as objects. */
export function toList(operations: Operations, rows: Int32Array): readonly Operation[] {
  return [...rows].map((row) => operationAt(operations, row));
}

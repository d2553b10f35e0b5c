import type { Op, OpType } from "../../history/history.ts";
import type { Random } from "../random.ts";

/** The isolation level that the database claims. Each is implemented the way real databases do it. */
export type Isolation = "strict-serializable" | "strong-snapshot-isolation" | "read-committed";

/** The bugs that the database can have. */
export const weaknesses = [
  "reads-not-validated",
  "writes-not-validated",
  "old-snapshots",
  "torn-commits",
  "forgotten-keys",
  "dirty-reads",
  "aborts-kept",
  "commits-retried",
  "own-writes-unseen",
  "commits-lost",
] as const;

export type Weakness = (typeof weaknesses)[number];

export type DatabaseShape = {
  readonly kind: "list-append" | "rw-register";
  readonly isolation: Isolation;
  readonly weakness?: Weakness;
  readonly transactions: number;
  readonly processes: number;
  readonly keys: number;
  /** The maximum number of micro-operations per transaction. */
  readonly length: number;
  /** Share of transactions with an unknown outcome. Half of these take effect, possibly later. */
  readonly unknown: number;
};

type Value = readonly number[] | number | null;
type Access = readonly [f: "r" | "append" | "w", key: number, value: Value];

/** A transaction in flight. */
type Actor = {
  process: number;
  readonly accesses: readonly Access[];
  /** The accesses performed so far, with the values read. */
  readonly done: Access[];
  /** The number of commits that it sees. */
  snapshot: number;
  isBegun: boolean;
  /** The number of keys whose new value is visible to others. */
  installed: number;
  /** Null until it is decided. */
  outcome: "ok" | "fail" | null;
  /** Its client got no response and continued as another process. */
  isAbandoned: boolean;
};

type Version = { readonly commit: number; readonly value: Value };

/** Runs clients against a database, step by step in an order chosen by `random`, and returns their history. */
export function simulateTransactions(shape: DatabaseShape, random: Random): Op[] {
  const database = new Database(shape, random);
  const ops: Op[] = [];
  const actors: Actor[] = [];
  let begun = 0;
  let processes = shape.processes;
  const idle = Array.from({ length: shape.processes }, (_, process) => process);
  const record = (process: number, type: OpType, value: readonly Access[]): void => {
    const index = ops.length;
    ops.push({ index, time: index * 1_000_000, process, type, f: "txn", value });
  };
  while (actors.length > 0 || begun < shape.transactions) {
    const isNew = begun < shape.transactions && idle.length > 0;
    if (actors.length === 0 || (isNew && random.chance(0.3))) {
      const [process = 0] = idle.splice(random.below(idle.length), 1);
      const actor = database.draw(process);
      record(process, "invoke", actor.accesses);
      actors.push(actor);
      begun++;
      continue;
    }
    const actor = random.pick(actors);
    if (!actor.isAbandoned && random.chance(shape.unknown / (shape.length + 3))) {
      record(actor.process, "info", actor.accesses);
      actor.isAbandoned = true;
      idle.push(processes++);
      // Half of them die with their client.
      if (random.chance(0.5)) {
        database.release(actor);
        actors.splice(actors.indexOf(actor), 1);
      }
      continue;
    }
    if (actor.outcome === null) {
      database.advance(actor);
      continue;
    }
    actors.splice(actors.indexOf(actor), 1);
    if (actor.isAbandoned) continue;
    record(actor.process, actor.outcome, actor.outcome === "ok" ? actor.done : actor.accesses);
    idle.push(actor.process);
  }
  return ops;
}

class Database {
  readonly #shape: DatabaseShape;
  readonly #random: Random;
  readonly #versions: Version[][];
  /** The number of values written to each key. */
  readonly #written: number[];
  /** The transaction that holds each key's write lock until it commits. Read committed needs nothing more. */
  readonly #locks = new Map<number, Actor>();
  #commits = 0;

  constructor(shape: DatabaseShape, random: Random) {
    this.#shape = shape;
    this.#random = random;
    this.#versions = Array.from({ length: shape.keys }, () => []);
    this.#written = new Array(shape.keys).fill(0);
  }

  draw(process: number): Actor {
    const { kind, keys, length } = this.#shape;
    const accesses = Array.from({ length: 1 + this.#random.below(length) }, (): Access => {
      const key = this.#random.below(keys);
      if (this.#random.chance(0.5)) return ["r", key, null];
      this.#written[key] = (this.#written[key] ?? 0) + 1;
      return [kind === "list-append" ? "append" : "w", key, this.#written[key] ?? 0];
    });
    const state = { snapshot: 0, isBegun: false, installed: 0, outcome: null, isAbandoned: false };
    return { process, accesses, done: [], ...state };
  }

  /** Performs one step: begin, one access, or commit. */
  advance(actor: Actor): void {
    if (!actor.isBegun) {
      const isOld = this.#has("old-snapshots") && this.#random.chance(0.5);
      actor.snapshot = Math.max(0, this.#commits - (isOld ? 1 + this.#random.below(3) : 0));
      actor.isBegun = true;
      return;
    }
    const next = actor.accesses[actor.done.length];
    if (next === undefined) this.#commit(actor);
    else if (next[0] === "r") actor.done.push(["r", next[1], this.#read(actor, next[1])]);
    else if (this.#lock(actor, next[1])) actor.done.push(next);
    else this.#abort(actor);
  }

  #has(weakness: Weakness): boolean {
    return this.#shape.weakness === weakness;
  }

  #read(actor: Actor, key: number): Value {
    const isCommitted = this.#shape.isolation === "read-committed";
    let value = this.#valueAt(key, isCommitted ? this.#commits : actor.snapshot);
    if (this.#has("dirty-reads")) {
      const other = this.#locks.get(key);
      if (other !== undefined && other !== actor) value = apply(value, key, other.done);
    }
    return this.#has("own-writes-unseen") ? value : apply(value, key, actor.done);
  }

  #valueAt(key: number, commits: number): Value {
    return this.#versions[key]?.findLast(({ commit }) => commit <= commits)?.value ?? null;
  }

  #lock(actor: Actor, key: number): boolean {
    const holder = this.#locks.get(key);
    const isFree = holder === undefined || holder === actor;
    if (isFree || this.#shape.isolation !== "read-committed") {
      this.#locks.set(key, actor);
      return true;
    }
    return false;
  }

  #commit(actor: Actor): void {
    if (actor.installed === 0 && !this.#isValid(actor)) {
      this.#abort(actor);
      return;
    }
    if (!this.#install(actor)) return;
    if (this.#has("commits-retried") && this.#random.chance(0.2)) {
      actor.installed = 0;
      this.#install(actor);
    }
    if (this.#has("commits-lost") && this.#random.chance(0.1)) {
      for (const versions of this.#versions) {
        while (versions.length > 0 && (versions.at(-1)?.commit ?? 0) > this.#commits - 2) {
          versions.pop();
        }
      }
    }
    this.#end(actor, "ok");
  }

  /** Whether nothing that it relied on has changed since its snapshot. */
  #isValid({ snapshot, done }: Actor): boolean {
    const { isolation } = this.#shape;
    if (isolation === "read-committed") return true;
    const readsCount = isolation === "strict-serializable" && !this.#has("reads-not-validated");
    const writesCount = !this.#has("writes-not-validated");
    return done.every(([f, key]) => {
      if (!(f === "r" ? readsCount : writesCount)) return true;
      return (this.#versions[key]?.at(-1)?.commit ?? 0) <= snapshot;
    });
  }

  /** Returns whether all keys are installed. */
  #install(actor: Actor): boolean {
    const { done } = actor;
    const keys = [...new Set(done.filter(([f]) => f !== "r").map(([, key]) => key))];
    if (keys.length > 1 && this.#has("forgotten-keys") && this.#random.chance(0.5)) keys.pop();
    // With torn commits, other transactions may begin between the first key and the last.
    const count = this.#has("torn-commits") ? 1 : keys.length;
    this.#commits++;
    for (const key of keys.slice(actor.installed, actor.installed + count)) {
      const value = apply(this.#valueAt(key, this.#commits), key, done);
      this.#versions[key]?.push({ commit: this.#commits, value });
    }
    actor.installed += count;
    return actor.installed >= keys.length;
  }

  #abort(actor: Actor): void {
    if (this.#has("aborts-kept")) this.#install(actor);
    this.#end(actor, "fail");
  }

  #end(actor: Actor, outcome: "ok" | "fail"): void {
    this.release(actor);
    actor.outcome = outcome;
  }

  release(actor: Actor): void {
    for (const [key, holder] of this.#locks) if (holder === actor) this.#locks.delete(key);
  }
}

/** A value after the writes of a transaction to its key. */
function apply(value: Value, key: number, accesses: readonly Access[]): Value {
  let next = value;
  for (const [f, own, written] of accesses) {
    if (own !== key || f === "r") continue;
    next = f === "w" ? written : [...((next ?? []) as readonly number[]), written as number];
  }
  return next;
}

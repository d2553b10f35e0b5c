import type { Json } from "../../../interfaces/node-env.ts";
import { copyEntries } from "../copy-entries.ts";
import type { StateMachine } from "../raft/raft-node.ts";
import { EndedTransactions, type SavedEnded } from "./ended-transactions.ts";
import type { Site, Step, ToCoordinator, ToSite, TransactionRecord } from "./messages.ts";
import type { SiteRules } from "./rules.ts";

/** A site's part of a transaction. Its steps define its locks, which it holds once it has results. */
type Part = {
  readonly id: number;
  readonly steps: readonly Step[];
  results: readonly Json[] | null;
  waitsFor: number | null;
};

/** Omits results, which are recomputed from the locked keys. `gap` is the distance to the awaited ID, or 0 for none. */
type Saved = [
  ended: SavedEnded,
  open: [id: number, steps: Part["steps"], gap: number][],
  values: [string, Json][],
];

/**
 * The keys and locks of one site, identical on each of its replicas. Its replies are messages for the coordinator.
 *
 * A transaction takes all its locks at a site at once, and holds them until it ends. It waits only for earlier transactions,
 * and is rejected if it would wait for a later one. This prevents deadlocks across sites.
 */
export class SiteMachine implements StateMachine<ToCoordinator[]> {
  /** Sorted by ID. */
  open: Part[] = [];
  #values = new Map<string, Json>();
  #ended = new EndedTransactions();
  readonly #site: Site;
  readonly #rules: SiteRules;
  readonly #trace: (record: TransactionRecord) => void;

  constructor(site: Site, rules: SiteRules, trace: (record: TransactionRecord) => void) {
    this.#site = site;
    this.#rules = rules;
    this.#trace = trace;
  }

  apply(command: Json): ToCoordinator[] {
    const message = command as ToSite;
    const { id } = message;
    const part = this.partOf(id);
    if (message.type === "prepare") {
      if (part !== undefined) return part.results === null ? [] : [this.#vote(id, part.results)];
      if (this.#rules.isLate(id, this.#ended)) return [this.#vote(id, null)];
      const added: Part = { id, steps: message.steps, results: null, waitsFor: null };
      this.open.splice(this.#placeOf(id), 0, added);
      return this.#tryLocks(added);
    }
    if (message.type === "abort") {
      return this.#end(id, "aborted", []);
    }
    for (const step of part?.steps ?? []) {
      if (step[0] !== "r")
        this.#values.set(step[1], after(this.#values.get(step[1]) ?? null, step));
    }
    const event = part === undefined ? "unknown" : "committed";
    return this.#end(id, event, [{ type: "committed", id, site: this.#site }]);
  }

  /** Returns this site's part of a transaction, if the transaction is open. */
  partOf(id: number): Part | undefined {
    const part = this.open[this.#placeOf(id)];
    return part?.id === id ? part : undefined;
  }

  /** Returns the number of open transactions with a lower ID. */
  #placeOf(id: number): number {
    let place = this.open.length;
    while (place > 0 && (this.open[place - 1] as Part).id >= id) place -= 1;
    return place;
  }

  #tryLocks(part: Part): ToCoordinator[] {
    const { id, steps } = part;
    const rival = this.#latestRival(part);
    part.waitsFor = rival?.id ?? null;
    if (rival === undefined) {
      part.results = this.#resultsOf(steps);
      this.#trace({ kind: "transaction", id, group: this.#site, event: "prepared" });
      return [this.#vote(id, part.results)];
    }
    if (rival.id < id) return [];
    return this.#end(id, "refused", [this.#vote(id, null)]);
  }

  /** Returns the latest conflicting transaction among those that are earlier or already hold their locks. */
  #latestRival({ id, steps }: Part): Part | undefined {
    for (let at = this.open.length - 1; at >= 0; at--) {
      const other = this.open[at] as Part;
      if (other.id >= id && other.results === null) continue;
      for (const held of other.steps) {
        for (const wanted of steps) if (this.#rules.conflicts(held, wanted)) return other;
      }
    }
    return undefined;
  }

  /** Returns each step's result: for a read, the value after the preceding steps, and otherwise the step's argument. */
  #resultsOf(steps: readonly Step[]): Json[] {
    return steps.map((step, at) => {
      if (step[0] !== "r") return step[2];
      let value = this.#values.get(step[1]) ?? null;
      for (let before = 0; before < at; before++) {
        const earlier = steps[before] as Step;
        if (earlier[1] === step[1]) value = after(value, earlier);
      }
      return value;
    });
  }

  /** Ends a transaction, passes its locks to the transactions that wait for it, and adds their votes to `replies`. */
  #end(id: number, event: TransactionRecord["event"], replies: ToCoordinator[]): ToCoordinator[] {
    const place = this.#placeOf(id);
    if (this.open[place]?.id === id) this.open.splice(place, 1);
    if (!this.#ended.has(id)) {
      this.#trace({ kind: "transaction", id, group: this.#site, event });
      this.#ended.add(id);
    }
    // Only later transactions wait for it. A rejected transaction is removed, so the next one moves to its index.
    for (let at = place; at < this.open.length;) {
      const part = this.open[at] as Part;
      if (part.waitsFor === id) replies.push(...this.#tryLocks(part));
      if (this.open[at] === part) at += 1;
    }
    return replies;
  }

  #vote(id: number, results: Part["results"]): ToCoordinator {
    return { type: "vote", id, site: this.#site, results };
  }

  digest(replies: ToCoordinator[]): number {
    return replies.length;
  }

  snapshot(): () => string {
    const ended = this.#ended.copy();
    const open: Saved[1] = this.#rules
      .saved(this.open)
      .map(({ id, steps, waitsFor }) => [id, steps, id - (waitsFor ?? id)]);
    const values = copyEntries(this.#values);
    return () => JSON.stringify([ended(), open, values()] satisfies Saved);
  }

  restore(snapshot: string): void {
    const [ended, open, values] = JSON.parse(snapshot) as Saved;
    this.#ended = new EndedTransactions(ended);
    this.#values = new Map(values);
    this.open = open.map(([id, steps, gap]) => {
      const results = gap === 0 ? this.#resultsOf(steps) : null;
      return { id, steps, results, waitsFor: gap === 0 ? null : id - gap };
    });
  }
}

/** Returns the value of a key after a step, without modifying the old value. */
function after(old: Json, [f, , value]: Step): Json {
  if (f === "append") return [...(Array.isArray(old) ? old : []), value];
  if (f === "add") return Number(old) + Number(value);
  return f === "w" ? value : old;
}

import type { Json } from "../../interfaces/node-env.ts";
import type { StateMachine } from "../../raft/raft-node.ts";
import { copyEntries } from "../copy-entries.ts";
import { EndedTransactions, type SavedEnded } from "./ended-transactions.ts";
import type { Site, Step, ToCoordinator, ToSite, TransactionRecord } from "./messages.ts";
import type { SiteRules } from "./rules.ts";

/** A site's part of a transaction. Its steps are its locks, which it has once it has results. */
type Part = {
  readonly id: number;
  readonly steps: readonly Step[];
  results: readonly Json[] | null;
  waitsFor: number | null;
};

/** Parts are without results: what those were read from is locked. `gap`: to the id that it waits for; 0: it has its locks. */
type Saved = [
  ended: SavedEnded,
  open: [id: number, steps: Part["steps"], gap: number][],
  values: [string, Json][],
];

/**
 * The keys of one site and the locks on them, the same on each of its replicas. What it replies is for the coordinator.
 *
 * A transaction takes all its locks here at once, and keeps them to its end. It waits for earlier transactions only, and is
 * refused where it would wait for a later one: so no circle of waits can close over several sites.
 */
export class SiteMachine implements StateMachine<ToCoordinator[]> {
  /** By id. */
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

  /** Of a transaction that is open here. */
  partOf(id: number): Part | undefined {
    const part = this.open[this.#placeOf(id)];
    return part?.id === id ? part : undefined;
  }

  /** How many of the open ones are earlier. */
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

  /** Of those that came before it, or have their locks. */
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

  /** What each step reads, after those before it, or is given. */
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

  /** Passes its locks on to those that waited for it, and adds their votes to `replies`. */
  #end(id: number, event: TransactionRecord["event"], replies: ToCoordinator[]): ToCoordinator[] {
    const place = this.#placeOf(id);
    if (this.open[place]?.id === id) this.open.splice(place, 1);
    if (!this.#ended.has(id)) {
      this.#trace({ kind: "transaction", id, group: this.#site, event });
      this.#ended.add(id);
    }
    // Only later ones wait for it; one that is refused leaves its place to the next.
    for (let at = place; at < this.open.length; ) {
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

/** The value of a key after a step; the old one stays as it is. */
function after(old: Json, [f, , value]: Step): Json {
  if (f === "append") return [...(Array.isArray(old) ? old : []), value];
  if (f === "add") return Number(old) + Number(value);
  return f === "w" ? value : old;
}

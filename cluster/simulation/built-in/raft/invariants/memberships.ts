import type { NodeName } from "../../../../interfaces/node-env.ts";
import type { Index, Term } from "../core/persistent-state.ts";
import type { EntryTable } from "./entry-table.ts";
import { type TermLog, unknownTerm } from "./term-log.ts";

/** The members that the entry at `index` lists. Index 0 is the initial configuration. */
export type Membership = {
  readonly index: Index;
  readonly voters: readonly NodeName[];
  readonly learners: readonly NodeName[];
};

type Change = { readonly membership: Membership; readonly term: Term; isCommitted: boolean };

/** The membership entries of all logs. They are few, and are kept after compaction because a snapshot stands for them. */
export class Memberships {
  /** Null for the traces of earlier versions, which do not show the members in an entry. */
  initial: Membership | null = null;
  readonly #changes: Change[] = [];
  readonly #entries: EntryTable;

  constructor(entries: EntryTable) {
    this.#entries = entries;
  }

  /** Records a membership entry of this term. Returns whether it is new. */
  note(membership: Membership, term: Term): boolean {
    const isSame = (one: Change): boolean =>
      one.membership.index === membership.index && one.term === term;
    if (this.#changes.some(isSame)) return false;
    this.#changes.push({ membership, term, isCommitted: false });
    return true;
  }

  /** Copies from the entry table which changes are committed. Call it before the table discards entries. */
  settle(): void {
    for (const change of this.#changes)
      change.isCommitted ||= this.#entries.committedTerm(change.membership.index) === change.term;
  }

  /** Returns the latest membership in a log, or null if the traces do not show it. A snapshot has the committed entries. */
  latestIn(log: TermLog): Membership | null {
    if (this.initial === null) return null;
    this.settle();
    let latest = this.initial;
    for (const { membership, term, isCommitted } of this.#changes) {
      const { index } = membership;
      const isHeld = index <= log.base ? isCommitted : log.termAt(index) === term;
      if (isHeld && index > latest.index) latest = membership;
    }
    return latest.index <= log.base && log.termAt(log.base) === unknownTerm ? null : latest;
  }
}

import type { Index, Term } from "../core/persistent-state.ts";

/** A leader of a term, with the last entry that it had when it was elected. */
export type Elected = {
  readonly term: Term;
  readonly leader: number;
  readonly lastIndex: Index;
  readonly lastTerm: Term;
};

/** A lower bound on what the leaders of a term have committed. */
type Committed = { readonly term: Term; index: Index; entryTerm: Term };

/** The last entry of a log. */
export type LogEnd = { readonly index: Index; readonly term: Term };

const noneElected: readonly Elected[] = [];

/** The durable votes, leaders and commits of each term. Terms that all nodes have left are discarded. */
export class Elections {
  readonly #nodeCount: number;
  /** For each term and voter: the candidate's node number plus 1, or 0 for no vote. */
  readonly #votes = new Map<Term, Uint8Array>();
  readonly #elected = new Map<Term, Elected>();
  /** For each term and candidate: where its log ended when it asked for votes. */
  readonly #candidates = new Map<Term, LogEnd[]>();
  #latestTerm: Term = 0;
  #committed: Committed[] = [];
  #forgottenBelow: Term = 0;

  constructor(nodeCount: number) {
    this.#nodeCount = nodeCount;
  }

  /** Records a node's first vote in a term. Returns its earlier vote in that term, or null. */
  vote(term: Term, voter: number, candidate: number): number | null {
    let votes = this.#votes.get(term);
    if (votes === undefined) {
      votes = new Uint8Array(this.#nodeCount);
      this.#votes.set(term, votes);
    }
    const before = votes[voter] ?? 0;
    if (before === 0) votes[voter] = candidate + 1;
    return before === 0 ? null : before - 1;
  }

  voteOf(term: Term, voter: number): number | null {
    const vote = this.#votes.get(term)?.[voter] ?? 0;
    return vote === 0 ? null : vote - 1;
  }

  run(term: Term, candidate: number, end: LogEnd): void {
    const ends = this.#candidates.get(term) ?? [];
    ends[candidate] = end;
    this.#candidates.set(term, ends);
  }

  logEndOf(term: Term, candidate: number): LogEnd | undefined {
    return this.#candidates.get(term)?.[candidate];
  }

  leaderOf(term: Term): number | null {
    return this.#elected.get(term)?.leader ?? null;
  }

  elect(elected: Elected): void {
    if (!this.#elected.has(elected.term)) this.#elected.set(elected.term, elected);
    this.#latestTerm = Math.max(this.#latestTerm, elected.term);
  }

  /** Returns the leaders of later terms, earliest first. */
  electedAfter(term: Term): readonly Elected[] {
    // Fast path: the caller is nearly always checking the latest leader.
    if (term >= this.#latestTerm) return noneElected;
    const later: Elected[] = [];
    for (const elected of this.#elected.values()) if (elected.term > term) later.push(elected);
    return later.sort((one, other) => one.term - other.term);
  }

  commit(term: Term, index: Index, entryTerm: Term): void {
    const last = this.#committed.at(-1);
    if (last?.term === term) {
      last.index = index;
      last.entryTerm = entryTerm;
      return;
    }
    this.#committed.push({ term, index, entryTerm });
  }

  /** Returns the highest entry that leaders of earlier terms have committed. */
  committedBefore(term: Term): Committed | null {
    let furthest: Committed | null = null;
    for (const committed of this.#committed) {
      if (committed.term < term && committed.index > (furthest?.index ?? 0)) furthest = committed;
    }
    return furthest;
  }

  /** Discards the terms before this term, in which no node acts any more. */
  forgetBelow(term: Term): void {
    if (term <= this.#forgottenBelow) return;
    this.#forgottenBelow = term;
    for (const old of this.#votes.keys()) if (old < term) this.#votes.delete(old);
    for (const old of this.#elected.keys()) if (old < term) this.#elected.delete(old);
    for (const old of this.#candidates.keys()) if (old < term) this.#candidates.delete(old);
    const furthest = this.committedBefore(term);
    this.#committed = this.#committed.filter((one) => one.term >= term || one === furthest);
  }
}

/** At least one of these literals is true. Literals `2v` and `2v + 1` are the two values of variable `v`. */
export type Clause = number[];

const unset = -1;

/**
 * The guesses of a search and their consequences, with conflict-driven clause learning (Marques-Silva & Sakallah 1999). A
 * conflict undoes the guesses back to the latest one that contributed to it, and is never repeated.
 */
export class Choices {
  /** The true literals, oldest first. */
  readonly trail: number[] = [];
  /** The work done so far. */
  steps = 0;
  /** By variable: its true literal, the number of guesses in force when it was set, and the clause that forced it. */
  readonly #value: number[] = [];
  readonly #depth: number[] = [];
  readonly #reason: (Clause | null)[] = [];
  /** By literal: the learned clauses that have it in one of their first two places. */
  readonly #watchers: (Clause[] | undefined)[] = [];
  /** By guess: its place in the trail. */
  readonly #guessedAt: number[] = [];

  /** The number of guesses in force. */
  get depth(): number {
    return this.#guessedAt.length;
  }

  /** Returns the first literal of the new variable. */
  addVariable(): number {
    this.#depth.push(0);
    this.#reason.push(null);
    this.#watchers.push(undefined, undefined);
    return 2 * (this.#value.push(unset) - 1);
  }

  guess(literal: number): void {
    this.#guessedAt.push(this.trail.length);
    this.force(literal, null);
  }

  /** All other literals of `reason` must be false. */
  force(literal: number, reason: Clause | null): void {
    this.#value[literal >> 1] = literal;
    this.#depth[literal >> 1] = this.depth;
    this.#reason[literal >> 1] = reason;
    this.trail.push(literal);
  }

  /** Forces what the learned clauses imply now that `literal` is true. Returns a clause that has become false, if any. */
  propagate(literal: number): Clause | null {
    const wrong = literal ^ 1;
    const watchers = this.#watchers[wrong] ?? [];
    for (let at = watchers.length - 1; at >= 0; at--) {
      this.steps++;
      const clause = watchers[at] as Clause;
      if (clause[0] === wrong) swap(clause, 0, 1);
      const other = clause[0] as number;
      if (this.#value[other >> 1] === other) continue;
      const open = clause.findIndex(
        (one, place) => place > 1 && this.#value[one >> 1] !== (one ^ 1),
      );
      if (open !== -1) {
        swap(clause, 1, open);
        this.#watch(clause, 1);
        swap(watchers, at, watchers.length - 1);
        watchers.pop();
      } else if (this.#value[other >> 1] === unset) this.force(other, clause);
      else return clause;
    }
    return null;
  }

  /** Learns from a false clause, undoes guesses, and forces one new literal. At least one guess must be in force. */
  backtrack(conflict: Clause): void {
    const learned = this.#analyze(conflict);
    const depthOf = (place: number): number =>
      this.#depth[(learned[place] as number) >> 1] as number;
    for (let place = 2; place < learned.length; place++)
      if (depthOf(place) > depthOf(1)) swap(learned, 1, place);
    const depth = learned.length === 1 ? 0 : depthOf(1);
    const undone = this.trail.splice(this.#guessedAt[depth] as number);
    for (const literal of undone) this.#value[literal >> 1] = unset;
    this.steps += undone.length;
    this.#guessedAt.length = depth;
    if (learned.length > 1) for (const place of [0, 1]) this.#watch(learned, place);
    this.force(learned[0] as number, learned);
  }

  /** Replaces literals by their reasons until only one depends on the latest guess. That one comes first. */
  #analyze(conflict: Clause): Clause {
    const older: number[] = [];
    const seen = new Set<number>();
    let clause = conflict;
    let open = 0;
    for (let at = this.trail.length; ;) {
      for (const literal of clause) {
        const depth = this.#depth[literal >> 1];
        if (depth === 0 || seen.has(literal >> 1)) continue;
        seen.add(literal >> 1);
        if (depth === this.depth) open++;
        else older.push(literal);
      }
      do at--;
      while (!seen.has((this.trail[at] as number) >> 1));
      const literal = this.trail[at] as number;
      if (--open === 0) return [literal ^ 1, ...older];
      clause = this.#reason[literal >> 1] as Clause;
    }
  }

  #watch(clause: Clause, place: number): void {
    const literal = clause[place] as number;
    this.#watchers[literal] ??= [];
    this.#watchers[literal].push(clause);
  }
}

function swap<Item>(items: Item[], one: number, other: number): void {
  [items[one], items[other]] = [items[other] as Item, items[one] as Item];
}

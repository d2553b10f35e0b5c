import type { NodeName } from "../../../../interfaces/node-env.ts";
import type { Index, Term } from "../core/persistent-state.ts";
import { Elections } from "./elections.ts";
import { EntryTable } from "./entry-table.ts";
import { Memberships } from "./memberships.ts";
import { NodeView } from "./node-view.ts";
import { Book } from "./violation-log.ts";

/** Everything that the traces have shown so far, for the checks of Raft's invariants. `book` collects the violations. */
export class ClusterView {
  readonly book: Book = new Book();
  readonly entries: EntryTable = new EntryTable();
  readonly memberships: Memberships = new Memberships(this.entries);
  readonly elections: Elections;
  readonly nodes: readonly NodeView[];
  /** The highest index that any node is known to have committed. */
  commitIndex: Index = 0;
  /** Whether any trace has a gap. If so, the absence of a record proves nothing. */
  isPartial = false;

  constructor(names: readonly NodeName[]) {
    this.nodes = names.map((name, id) => new NodeView(name, id, names));
    this.elections = new Elections(names.length);
  }

  node(name: NodeName): NodeView | undefined {
    // There are so few nodes that a linear search is faster than a map.
    for (const node of this.nodes) if (node.name === name) return node;
    return undefined;
  }

  nameOf(id: number): NodeName {
    return this.nodes[id]?.name ?? "?";
  }

  /** Returns the nodes with these names, skipping unknown names. */
  named(names: readonly NodeName[]): NodeView[] {
    return this.nodes.filter(({ name }) => names.includes(name));
  }

  /**
   * Returns the term at `index` in the log that ends with entry `last`, based on all logs seen so far. Returns null if no
   * trace has shown such a log.
   */
  termInLog(last: { readonly index: Index; readonly term: Term }, index: Index): Term | null {
    let { index: at, term } = last;
    if (index > at) return null;
    while (at > index) {
      const previous = this.entries.previousOf(at, term);
      if (previous === null || previous < 0) return previous;
      term = previous;
      at -= 1;
    }
    return term;
  }

  /** Discards the state that no node can refer to any more. */
  forget(): void {
    let [base, term] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
    for (const node of this.nodes) {
      base = Math.min(base, node.log.base, node.lastApplied);
      term = Math.min(term, node.term, node.durableTerm);
    }
    this.memberships.settle();
    this.entries.forget(base);
    this.elections.forgetBelow(term);
  }
}

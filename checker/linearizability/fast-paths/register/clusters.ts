import { forms, never, type Operations, outcomes } from "../../../history/operations.ts";

/** The setter of cluster 0, which no operation set. */
export const initially = -2;
export const nobody = -1;

/**
 * Groups a register's operations by value. A cluster is the operation that set a value plus all that saw it.
 *
 * Cluster 0 is the initial null. A value that was set twice has one cluster per setter. Its readers go into the first cluster,
 * which is marked because it is unknown which setter they saw.
 */
export class Clusters {
  count: number = 0;
  /** Row of the write or the cas, `nobody` or `initially`. */
  setter: Int32Array = new Int32Array(0);
  /** The cluster that the cas found, or -1 for a write. */
  parent: Int32Array = new Int32Array(0);
  isRepeated: Uint8Array = new Uint8Array(0);
  /** The earliest return and latest call among the value's readers, and their rows; `never` and -1 if it has none. */
  first: Int32Array = new Int32Array(0);
  last: Int32Array = new Int32Array(0);
  firstRow: Int32Array = new Int32Array(0);
  lastRow: Int32Array = new Int32Array(0);
  /** The rows of rejected cas operations. Each found a value other than its `from`. */
  refused: number[] = [];
  readonly #operations: Operations;
  readonly #read: number;
  readonly #cas: number;
  readonly #noKey: number;
  /** By value: its cluster plus `#base`. Entries below `#base` belong to an earlier partition. */
  readonly #clusterOf: Int32Array;
  #base = 1;

  constructor(operations: Operations) {
    const { functions, errors, values } = operations;
    this.#operations = operations;
    this.#read = functions.indexOf("read");
    this.#cas = functions.indexOf("cas");
    this.#noKey = errors.indexOf("ErrNoKey");
    this.#clusterOf = new Int32Array(values.count);
  }

  /** The cluster of a value, or -1. */
  find(value: number): number {
    return Math.max(-1, (this.#clusterOf[value] ?? 0) - this.#base);
  }

  /** Groups the rows; false when there is an argument or a result of another form. */
  read(rows: Int32Array): boolean {
    this.#begin(rows.length);
    const { f, outcome, input, output, error } = this.#operations;
    for (let place = 0; place < rows.length; place++) {
      const row = rows[place] ?? 0;
      const ending = outcome[row] ?? 0;
      const name = f[row];
      if (name === this.#read) {
        if (ending === outcomes.ok) {
          if ((output.form[row] ?? 0) > forms.plain) return false;
          this.#see(output.a[row] ?? 0, row);
        } else if (ending === outcomes.refused) this.#see(0, row);
      } else if (name === this.#cas) {
        if (input.form[row] !== forms.pair) return false;
        if (ending !== outcomes.refused) this.#swap(row, input.a[row] ?? 0, input.b[row] ?? 0);
        else if (error[row] === this.#noKey) this.#see(0, row);
        else this.refused.push(row);
      } else if (ending !== outcomes.refused) {
        if ((input.form[row] ?? 0) > forms.plain) return false;
        this.#set(row, input.a[row] ?? 0, -1);
      }
    }
    return true;
  }

  /** The value that an `ok` or rejected operation saw (null if the key was absent). Not for a cas in `refused`. */
  seenBy(row: number): number {
    const { f, outcome, input, output } = this.#operations;
    if (outcome[row] !== outcomes.ok) return 0;
    return (f[row] === this.#read ? output.a[row] : input.a[row]) ?? 0;
  }

  #begin(rows: number): void {
    this.#base += this.count;
    if (this.#base > 2 ** 30) {
      this.#base = 1;
      this.#clusterOf.fill(0);
    }
    this.count = 0;
    this.refused = [];
    // Each operation creates up to two clusters: a cas has one for the value found and one for the value set.
    const needed = 2 * rows + 1;
    if (needed > this.setter.length) {
      const length = Math.max(needed, 2 * this.setter.length);
      this.setter = new Int32Array(length);
      this.parent = new Int32Array(length);
      this.isRepeated = new Uint8Array(length);
      this.first = new Int32Array(length);
      this.last = new Int32Array(length);
      this.firstRow = new Int32Array(length);
      this.lastRow = new Int32Array(length);
    }
    this.setter[this.#clusterFor(0)] = initially;
  }

  #clusterFor(value: number): number {
    const known = (this.#clusterOf[value] ?? 0) - this.#base;
    if (known >= 0) return known;
    this.#clusterOf[value] = this.count + this.#base;
    return this.#add();
  }

  #add(): number {
    const cluster = this.count++;
    this.setter[cluster] = nobody;
    this.parent[cluster] = -1;
    this.isRepeated[cluster] = 0;
    this.first[cluster] = never;
    this.last[cluster] = -1;
    return cluster;
  }

  #see(value: number, row: number): void {
    const cluster = this.#clusterFor(value);
    const from = this.#operations.call[row] ?? 0;
    const end = this.#operations.return[row] ?? 0;
    if (end < (this.first[cluster] ?? 0)) {
      this.first[cluster] = end;
      this.firstRow[cluster] = row;
    }
    if (from > (this.last[cluster] ?? 0)) {
      this.last[cluster] = from;
      this.lastRow[cluster] = row;
    }
  }

  #set(row: number, value: number, parent: number): void {
    let cluster = this.#clusterFor(value);
    if (this.setter[cluster] !== nobody) {
      this.isRepeated[cluster] = 1;
      cluster = this.#add();
    }
    this.setter[cluster] = row;
    this.parent[cluster] = parent;
  }

  #swap(row: number, from: number, to: number): void {
    if (from !== to) this.#set(row, to, this.#clusterFor(from));
    // It changes nothing, so it is a read, if it is known to have happened.
    else if (this.#operations.outcome[row] === outcomes.ok) this.#see(from, row);
  }
}

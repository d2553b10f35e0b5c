import { access, endings, nothing, type Transactions } from "../history/transactions.ts";
import type { Rules } from "./rules.ts";

/** The state of a list that no read has shown. */
const unseenList = -2;

/**
 * Runs a witness of `findOrder` on a plain store. Returns why it does not explain the history, or null if it does. It shares no
 * code with the search, so that a bug there cannot produce a pass.
 */
export function replayWitness(
  transactions: Transactions,
  rules: Rules,
  witness: Int32Array,
): string | null {
  const store = new Store(transactions);
  /** By row: 1 + the place of its event in the witness. */
  const began = new Int32Array(transactions.count);
  const committed = new Int32Array(transactions.count);
  for (let time = 1; time <= witness.length; time++) {
    const event = witness[time - 1] as number;
    const row = event >> 1;
    const times = event % 2 === 0 ? began : committed;
    if (times[row] !== 0) return `row ${row} occurs twice`;
    times[row] = time;
    if (times === began) {
      if (!store.areReadsRight(row)) return `row ${row} would read other values`;
    } else if (began[row] === 0 || (!rules.hasSnapshots && began[row] !== time - 1)) {
      return `row ${row} does not commit right after it begins`;
    } else if (!store.commit(row, began[row] as number, time))
      return `row ${row} has a write conflict`;
  }
  for (let row = 0; row < transactions.count; row++) {
    const ending = transactions.ending[row];
    const isRequired = ending === endings.committed || began[row] !== 0;
    if (committed[row] === 0 ? isRequired : ending === endings.aborted)
      return `row ${row} has another outcome`;
  }
  const early = rules.follows === "nothing" ? -1 : findEarly(transactions, rules, began, committed);
  return early === -1 ? null : `row ${early} begins before an earlier transaction commits`;
}

/** A row that begins before one of the transactions that it must follow has committed; -1 if there is none. */
function findEarly(
  { count, process, ending, call, return: returns }: Transactions,
  { follows }: Rules,
  began: Int32Array,
  committed: Int32Array,
): number {
  const isWrong = (row: number, latest: number): boolean =>
    began[row] !== 0 && (began[row] as number) < latest;
  if (follows === "session") {
    const latest = new Map<number, number>();
    for (let row = 0; row < count; row++) {
      if (isWrong(row, latest.get(process[row] as number) ?? 0)) return row;
      if (ending[row] === endings.committed)
        latest.set(process[row] as number, committed[row] as number);
    }
    return -1;
  }
  /** By position in the history: the commit of the transaction that returns there. */
  const commitAt = new Int32Array((call[count - 1] as number) + 1);
  for (let row = 0; row < count; row++)
    if (ending[row] === endings.committed)
      commitAt[returns[row] as number] = committed[row] as number;
  for (let row = 0, position = 0, latest = 0; row < count; row++) {
    for (; position < (call[row] as number); position++)
      latest = Math.max(latest, commitAt[position] as number);
    if (isWrong(row, latest)) return row;
  }
  return -1;
}

/** A register holds a version. A list holds its length for as long as it is a prefix of the longest read, as reads do. */
class Store {
  readonly #transactions: Transactions;
  readonly #state: Int32Array;
  readonly #writtenAt: Int32Array;
  /** By key: the uncommitted state of the row in `#pendingOf`. */
  readonly #pending: Int32Array;
  readonly #pendingOf: Int32Array;

  constructor(transactions: Transactions) {
    const { keyCount, keyKind } = transactions;
    this.#transactions = transactions;
    this.#state = new Int32Array(keyCount).fill(keyKind === "list-append" ? 0 : nothing);
    this.#writtenAt = new Int32Array(keyCount);
    this.#pending = new Int32Array(keyCount);
    this.#pendingOf = new Int32Array(keyCount).fill(-1);
  }

  /** Nobody saw the reads of a transaction with an unknown outcome. */
  areReadsRight(row: number): boolean {
    const { ending, from, to, kind, key, value, strays } = this.#transactions;
    if (ending[row] !== endings.committed) return true;
    for (let at = from[row] as number; at < (to[row] as number); at++) {
      const own = key[at] as number;
      const state = (
        this.#pendingOf[own] === row ? this.#pending[own] : this.#state[own]
      ) as number;
      if (kind[at] === access.write) {
        this.#pending[own] = this.#after(state, at);
        this.#pendingOf[own] = row;
      } else if (value[at] !== state || (strays.size > 0 && strays.has(at))) return false;
    }
    return true;
  }

  /** False if another transaction has written one of its keys since it began. */
  commit(row: number, beganAt: number, time: number): boolean {
    const { from, to, kind, key } = this.#transactions;
    for (let at = from[row] as number; at < (to[row] as number); at++) {
      if (kind[at] !== access.write) continue;
      const own = key[at] as number;
      const writtenAt = this.#writtenAt[own] as number;
      if (writtenAt > beganAt && writtenAt !== time) return false;
      this.#writtenAt[own] = time;
      this.#state[own] = this.#after(this.#state[own] as number, at);
    }
    return true;
  }

  #after(state: number, write: number): number {
    const { keyKind, key, value, trunks } = this.#transactions;
    if (keyKind !== "list-append") return value[write] as number;
    const trunk = trunks[key[write] as number];
    const isNext =
      state >= 0 && state < (trunk?.length ?? 0) && trunk?.elements[state] === value[write];
    return isNext ? state + 1 : unseenList;
  }
}

import { access, elementAt, endings, nothing, type Transactions } from "../history/transactions.ts";
import type { IsolationFinding } from "./finding.ts";

/**
 * Finds committed transactions that contradict themselves: a read that does not reflect their earlier reads and writes of the
 * key (`internal`), or that shows a value they write only later (`future-read`). After an append with no earlier read, only
 * the end of the list is known.
 */
export function* findInternal(transactions: Transactions): Generator<IsolationFinding> {
  const { count, keyKind, ending, from, to, kind, key, keyCount } = transactions;
  const isRight = keyKind === "list-append" ? isListRight : isRegisterRight;
  /** By key: its last access, valid for the transaction in `by`. */
  const last = new Int32Array(keyCount);
  const by = new Int32Array(keyCount).fill(-1);
  /** For each access of one transaction: the previous access of the same key, or -1. */
  let before: number[] = [];
  for (let t = 0; t < count; t++) {
    const start = from[t] as number;
    const end = to[t] as number;
    if (ending[t] !== endings.committed || end - start < 2) continue;
    before = [];
    for (let at = start; at < end; at++) {
      const own = key[at] as number;
      before.push(by[own] === t ? (last[own] as number) : -1);
      by[own] = t;
      last[own] = at;
    }
    const previous = (at: number): number => before[at - start] as number;
    for (let at = start; at < end; at++) {
      if (previous(at) === -1) continue;
      const where = { key: key[at] as number, transactions: [t] };
      if (kind[at] === access.read) {
        if (!isRight(transactions, at, previous)) yield { ...where, name: "internal", access: at };
        continue;
      }
      const version = transactions.value[at] as number;
      const read = readOfLater(transactions, at, previous);
      if (read !== -1) {
        yield { ...where, name: "future-read", access: read, version };
      }
    }
  }
}

type Previous = (at: number) => number;

function isRegisterRight({ value }: Transactions, at: number, previous: Previous): boolean {
  return value[at] === value[previous(at)];
}

/**
 * Walks back over the transaction's own appends to the preceding read, comparing the list from its end. A read's `value` is its
 * length. That identifies the list, unless the read is in `strays` because it contradicts the other reads of its key.
 */
function isListRight(transactions: Transactions, at: number, previous: Previous): boolean {
  const { kind, value } = transactions;
  let length = value[at] as number;
  let earlier = previous(at);
  while (earlier !== -1 && kind[earlier] === access.write) {
    if (length === 0 || elementAt(transactions, at, --length) !== value[earlier]) return false;
    earlier = previous(earlier);
  }
  if (earlier === -1) return true;
  if (length !== value[earlier]) return false;
  const { strays } = transactions;
  if (!strays.has(at) && !strays.has(earlier)) return true;
  for (let place = 0; place < length; place++) {
    if (elementAt(transactions, at, place) !== elementAt(transactions, earlier, place))
      return false;
  }
  return true;
}

/** The latest earlier read that showed the value of this write, or -1. */
function readOfLater(transactions: Transactions, write: number, previous: Previous): number {
  const { kind, value } = transactions;
  let at = previous(write);
  while (
    at !== -1 &&
    !(kind[at] === access.read && shows(transactions, at, value[write] as number))
  )
    at = previous(at);
  return at;
}

function shows(transactions: Transactions, read: number, version: number): boolean {
  const { keyKind, value, place, strays } = transactions;
  const seen = value[read] as number;
  if (keyKind === "rw-register") return seen !== nothing && seen === version;
  const stray = strays.get(read);
  if (stray !== undefined) return stray.includes(version);
  const at = place[version] as number;
  return at !== -1 && at < seen;
}

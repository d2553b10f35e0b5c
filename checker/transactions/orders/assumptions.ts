import type { Roles } from "../history/roles.ts";
import { access, endings, nothing, type Transactions } from "../history/transactions.ts";

/** Records that one version of a key precedes another. */
type OnVersionOrder = (key: number, before: number, after: number) => void;

export type AssumptionName = "wfr-keys" | "sequential-keys" | "linearizable-keys";

type Assumption = {
  readonly summary: string;
  emitOrders(transactions: Transactions, roles: Roles, emit: OnVersionOrder): void;
};

/** Guarantees that users may assume for their database's registers, and the version order that each implies. */
export const assumptions: Readonly<Record<AssumptionName, Assumption>> = {
  "wfr-keys": {
    summary: "a transaction that reads a key and then writes it overwrites the value it read",
    emitOrders: emitReplacedOrder,
  },
  "sequential-keys": {
    summary: "each key is sequentially consistent",
    emitOrders: emitSessionOrder,
  },
  "linearizable-keys": {
    summary: "each key is linearizable",
    emitOrders: emitRealTimeOrder,
  },
};

function emitReplacedOrder(transactions: Transactions, roles: Roles, emit: OnVersionOrder): void {
  for (let t = 0; t < transactions.count; t++) {
    if (transactions.ending[t] !== endings.committed) continue;
    for (const { key, first, last, isRead } of visitsOf(transactions, roles, t)) {
      if (isRead) emit(key, first, last);
    }
  }
}

function emitSessionOrder(transactions: Transactions, roles: Roles, emit: OnVersionOrder): void {
  const { count, process, ending } = transactions;
  const lastOf = new Map<number, Map<number, number>>();
  for (let t = 0; t < count; t++) {
    if (ending[t] === endings.aborted) continue;
    const left = lastOf.getOrInsertComputed(process[t] as number, () => new Map());
    for (const { key, first, last } of visitsOf(transactions, roles, t)) {
      const before = left.get(key);
      if (before !== undefined) emit(key, before, first);
      if (ending[t] === endings.committed) left.set(key, last);
    }
  }
}

/** A finished visit is kept until a later visit finishes, so a key never has more of them than there are clients. */
function emitRealTimeOrder(transactions: Transactions, roles: Roles, emit: OnVersionOrder): void {
  const latest = new Map<number, readonly KeyVisit[]>();
  const open = new Map<number, readonly { visit: KeyVisit; before: readonly KeyVisit[] }[]>();
  for (const { transaction, isReturn } of eventsOf(transactions)) {
    if (!isReturn) {
      const visits = visitsOf(transactions, roles, transaction).map((visit) => {
        return { visit, before: latest.get(visit.key) ?? [] };
      });
      for (const { visit, before } of visits) {
        for (const { last } of before) emit(visit.key, last, visit.first);
      }
      open.set(transaction, visits);
      continue;
    }
    for (const { visit, before } of open.get(transaction) ?? []) {
      const left = (latest.get(visit.key) ?? []).filter((one) => !before.includes(one));
      latest.set(visit.key, [...left, visit]);
    }
    open.delete(transaction);
  }
}

/** Calls, and the returns of committed transactions, in their order. */
function* eventsOf({
  count,
  call,
  return: returns,
  ending,
}: Transactions): Generator<{ transaction: number; isReturn: boolean }> {
  const known = Array.from({ length: count }, (_, t) => t).filter(
    (t) => ending[t] !== endings.aborted,
  );
  const ended = known
    .filter((t) => ending[t] === endings.committed)
    .sort((a, b) => (returns[a] as number) - (returns[b] as number));
  let next = 0;
  for (const transaction of known) {
    for (; next < ended.length; next++) {
      const earlier = ended[next] as number;
      if ((returns[earlier] as number) > (call[transaction] as number)) break;
      yield { transaction: earlier, isReturn: true };
    }
    yield { transaction, isReturn: false };
  }
}

/** A key's state when a transaction first accessed it and after its last access: versions, or `nothing`. */
type KeyVisit = {
  readonly key: number;
  /** The first value read, or the value written if there was no earlier read. */
  readonly first: number;
  /** The last value written, or the value read if there was no write. */
  readonly last: number;
  /** Whether `first` was read. */
  readonly isRead: boolean;
};

/** One visit per key on which the transaction gives information. The reads of an unknown outcome give none. */
function visitsOf(transactions: Transactions, roles: Roles, t: number): KeyVisit[] {
  const { from, to, kind, key, value, ending } = transactions;
  const isCommitted = ending[t] === endings.committed;
  const visits = new Map<number, { -readonly [field in keyof KeyVisit]: KeyVisit[field] }>();
  for (let at = from[t] as number; at < (to[t] as number); at++) {
    const own = key[at] as number;
    const version = value[at] as number;
    const known = visits.get(own);
    if (kind[at] === access.read) {
      if (!isCommitted || known !== undefined) continue;
      visits.set(own, { key: own, first: version, last: version, isRead: true });
    } else if (roles.isFinal[version] === 1) {
      if (known !== undefined) known.last = version;
      else visits.set(own, { key: own, first: version, last: version, isRead: false });
    }
  }
  return [...visits.values()].filter(
    ({ first, last }) => first !== nothing || last !== nothing || isCommitted,
  );
}

import type { Roles } from "../history/roles.ts";
import { endings, type Transactions } from "../history/transactions.ts";
import { type KeyVisit, visitsOf } from "./key-visits.ts";

/** Records that one version of a key precedes another. */
export type TellOrder = (key: number, before: number, after: number) => void;

export type AssumptionName = "wfr-keys" | "sequential-keys" | "linearizable-keys";

type Assumption = {
  readonly summary: string;
  tell(transactions: Transactions, roles: Roles, tell: TellOrder): void;
};

/** Guarantees that users may assume for their database's registers, and the version order that each implies. */
export const assumptions: Readonly<Record<AssumptionName, Assumption>> = {
  "wfr-keys": {
    summary: "a transaction that reads a key and then writes it overwrites the value it read",
    tell: tellReplaced,
  },
  "sequential-keys": {
    summary: "each key is sequentially consistent",
    tell: tellSessions,
  },
  "linearizable-keys": {
    summary: "each key is linearizable",
    tell: tellRealTime,
  },
};

function tellReplaced(transactions: Transactions, roles: Roles, tell: TellOrder): void {
  for (let t = 0; t < transactions.count; t++) {
    if (transactions.ending[t] !== endings.committed) continue;
    for (const { key, first, last, isRead } of visitsOf(transactions, roles, t)) {
      if (isRead) tell(key, first, last);
    }
  }
}

function tellSessions(transactions: Transactions, roles: Roles, tell: TellOrder): void {
  const { count, process, ending } = transactions;
  const lastOf = new Map<number, Map<number, number>>();
  for (let t = 0; t < count; t++) {
    if (ending[t] === endings.aborted) continue;
    const own = process[t] as number;
    const left = lastOf.get(own) ?? new Map<number, number>();
    lastOf.set(own, left);
    for (const { key, first, last } of visitsOf(transactions, roles, t)) {
      const before = left.get(key);
      if (before !== undefined) tell(key, before, first);
      if (ending[t] === endings.committed) left.set(key, last);
    }
  }
}

/** A finished visit is kept until a later visit finishes, so a key never has more of them than there are clients. */
function tellRealTime(transactions: Transactions, roles: Roles, tell: TellOrder): void {
  const latest = new Map<number, readonly KeyVisit[]>();
  const open = new Map<number, readonly { visit: KeyVisit; before: readonly KeyVisit[] }[]>();
  for (const { transaction, isReturn } of eventsOf(transactions)) {
    if (!isReturn) {
      const visits = visitsOf(transactions, roles, transaction).map((visit) => {
        return { visit, before: latest.get(visit.key) ?? [] };
      });
      for (const { visit, before } of visits) {
        for (const { last } of before) tell(visit.key, last, visit.first);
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

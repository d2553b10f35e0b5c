import type { Roles } from "../history/roles.ts";
import { access, endings, nothing, type Transactions } from "../history/transactions.ts";

/** A key's state when a transaction first accessed it and after its last access: versions, or `nothing`. */
export type KeyVisit = {
  readonly transaction: number;
  readonly key: number;
  /** The first value read, or the value written if there was no earlier read. */
  readonly first: number;
  /** The last value written, or the value read if there was no write. */
  readonly last: number;
  /** Whether `first` was read. */
  readonly isRead: boolean;
};

/** One visit per key on which the transaction gives information. The reads of an unknown outcome give none. */
export function visitsOf(transactions: Transactions, roles: Roles, t: number): KeyVisit[] {
  const { from, to, kind, key, value, ending } = transactions;
  const isCommitted = ending[t] === endings.committed;
  const visits = new Map<number, { -readonly [field in keyof KeyVisit]: KeyVisit[field] }>();
  for (let at = from[t] as number; at < (to[t] as number); at++) {
    const own = key[at] as number;
    const version = value[at] as number;
    const known = visits.get(own);
    if (kind[at] === access.read) {
      if (!isCommitted || known !== undefined) continue;
      visits.set(own, { transaction: t, key: own, first: version, last: version, isRead: true });
    } else if (roles.isFinal[version] === 1) {
      if (known !== undefined) known.last = version;
      else {
        const visit = { transaction: t, key: own, first: version, last: version, isRead: false };
        visits.set(own, visit);
      }
    }
  }
  return [...visits.values()].filter(
    ({ first, last }) => first !== nothing || last !== nothing || isCommitted,
  );
}

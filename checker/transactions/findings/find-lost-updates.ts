import { PairTable } from "../history/pair-table.ts";
import type { Roles } from "../history/roles.ts";
import { access, endings, type Transactions } from "../history/transactions.ts";
import type { IsolationFinding } from "./finding.ts";

/**
 * Finds two committed transactions that read the same version of a key and then both wrote the key, so the second did not see
 * the first (`lost-update`). This needs no version order.
 */
export function* findLostUpdates(
  transactions: Transactions,
  roles: Roles,
): Generator<IsolationFinding> {
  const { count, ending, from, to, kind, key, value, strays } = transactions;
  /**
   * Each read of a key, and who then wrote the key. A list is identified by its length, because the reads that contradict the
   * other reads of their key (`strays`) are skipped. An external read is a transaction's first access of the key.
   */
  const seen = new PairTable();
  const updatedBy: number[] = [];
  for (let t = 0; t < count; t++) {
    if (ending[t] !== endings.committed) continue;
    const end = to[t] as number;
    for (let at = from[t] as number; at < end; at++) {
      if (roles.isExternal[at] === 0 || strays.has(at)) continue;
      const own = key[at] as number;
      let write = at + 1;
      while (write < end && !(key[write] === own && kind[write] === access.write)) write++;
      if (write >= end) continue;
      const id = seen.intern(own, value[at] as number);
      const before = updatedBy[id];
      if (before === undefined) updatedBy[id] = t;
      else yield { name: "lost-update", key: own, transactions: [t, before], access: at };
    }
  }
}

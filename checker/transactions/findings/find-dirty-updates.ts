import { endings, type Transactions } from "../history/transactions.ts";
import type { Finding } from "./finding.ts";

/** Finds lists in which a committed element follows an aborted one, so that an aborted write became permanent. */
export function* findDirtyUpdates({ trunks, writer, ending }: Transactions): Generator<Finding> {
  for (const [key, { elements, length }] of trunks.entries()) {
    let aborted = -1;
    for (let place = 0; place < length; place++) {
      const version = elements[place] as number;
      const by = writer[version] as number;
      if (by === -1) continue;
      if (ending[by] === endings.aborted) aborted = version;
      if (ending[by] !== endings.committed || aborted === -1) continue;
      const before = writer[aborted] as number;
      yield { name: "dirty-update", key, transactions: [by, before], version: aborted };
      aborted = -1;
    }
  }
}

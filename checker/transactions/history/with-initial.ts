import { HistoryError, refuseOp } from "../../base/errors.ts";
import { grown } from "../../base/grown.ts";
import { canonicalJson } from "../../base/json.ts";
import { access, endings, nothing, type Transactions } from "./transactions.ts";

/** The value id of a missing row, which no recorded value has. */
const missing = -1;

/**
 * The same history for registers that start with a value. A read of that value becomes a read of the initial state, and a read
 * of `null` becomes a value that nobody wrote. Throws `HistoryError` if that would be ambiguous.
 */
export function withInitial(transactions: Transactions, initial: unknown): Transactions {
  const { count, keyKind, index, ending, from, to, kind, key, versions, valueText } = transactions;
  const initialText = canonicalJson(initial);
  if (initial === null || (keyKind === "list-append" && initialText === "[]")) return transactions;
  if (keyKind === "list-append")
    throw new HistoryError("lists must start empty. Remove the option `initial`.", {});
  const value = transactions.value.slice();
  for (let row = 0; row < count; row++) {
    for (let at = from[row] as number; at < (to[row] as number); at++) {
      const version = value[at] as number;
      if (version === nothing) {
        if (ending[row] === endings.committed)
          value[at] = versions.intern(key[at] as number, missing);
      } else if (valueText(version) === initialText) {
        if (kind[at] === access.write) {
          const message = `the initial value ${initialText} is written to key ${transactions.keyText(key[at] as number)}. Write other values, so that a read identifies its writer.`;
          refuseOp(index[row] as number, message);
        }
        value[at] = nothing;
      }
    }
  }
  return {
    ...transactions,
    value,
    initialText,
    valueText: (version) => (versions.second[version] === missing ? "null" : valueText(version)),
    writer: grown(transactions.writer, versions.count, -1),
    place: grown(transactions.place, versions.count, -1),
  };
}

import { access, endings, nothing, type Transactions } from "../history/transactions.ts";
import type { MicroOperation, NamedTransaction } from "./isolation-anomaly.ts";

/** By code of `endings`. */
const outcomes = ["ok", "fail", "info"] as const;

/** A transaction's name in explanations, based on the index of its invocation. */
export function nameOf({ index }: Transactions, t: number): string {
  return `T${index[t]}`;
}

export function describeTransaction(transactions: Transactions, t: number): NamedTransaction {
  const { index, process, ending, from, to, kind, key, value, keyKind } = transactions;
  const write = keyKind === "list-append" ? "append" : "w";
  const isCommitted = ending[t] === endings.committed;
  const operations: MicroOperation[] = [];
  for (let at = from[t] as number; at < (to[t] as number); at++) {
    const own: unknown = JSON.parse(transactions.keyText(key[at] as number));
    if (kind[at] === access.write) {
      operations.push([write, own, versionValue(transactions, value[at] as number)]);
    } else operations.push(["r", own, isCommitted ? readAt(transactions, at) : null]);
  }
  return {
    index: index[t] as number,
    process: process[t] as number,
    outcome: outcomes[ending[t] as number] ?? "info",
    operations,
  };
}

/** The value of a version, or the initial value for `nothing`. */
export function versionValue(
  { valueText, initialText = "null" }: Transactions,
  version: number,
): unknown {
  return JSON.parse(version === nothing ? initialText : valueText(version));
}

/** What the read `at` returned: a list, or a register's value. A list is a prefix of its key's trunk, unless it is in `strays`. */
export function readAt(transactions: Transactions, at: number): unknown {
  const { keyKind, key, value, strays, trunks } = transactions;
  const seen = value[at] as number;
  if (keyKind !== "list-append") return versionValue(transactions, seen);
  const elements = strays.get(at) ?? trunks[key[at] as number]?.elements.subarray(0, seen) ?? [];
  return Array.from(elements, (version) => versionValue(transactions, version));
}

const elementsMax = 6;

/** Shortens a value for an explanation. For a long list, shows the end. */
export function shorten(value: unknown): string {
  if (!Array.isArray(value) || value.length <= elementsMax) return JSON.stringify(value);
  const end = value.slice(-elementsMax).map((element) => JSON.stringify(element));
  return `[... ${end.join(",")}] (${value.length} elements)`;
}

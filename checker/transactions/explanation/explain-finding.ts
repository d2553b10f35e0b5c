import type { AnomalyName } from "../anomalies.ts";
import type { IsolationFinding } from "../findings/finding.ts";
import type { Transactions } from "../history/transactions.ts";
import { nameOf, readAt, shorten, versionValue } from "./describe-transaction.ts";

type Words = {
  /** The transaction that shows the anomaly, and the first one that it contradicts. */
  readonly first: string;
  readonly second: string;
  readonly key: string;
  /** What was read. */
  readonly seen: string;
  /** The value that is wrong there. */
  readonly value: string;
};

const sentences: Partial<Record<AnomalyName, (words: Words) => string>> = {
  "garbage-read": ({ first, key, seen, value }) =>
    `${first} read ${key} = ${seen}, but no transaction wrote ${value}`,
  "duplicate-elements": ({ first, key, seen, value }) =>
    `${first} read ${key} = ${seen}, which contains ${value} twice, but it was appended once`,
  G1a: ({ first, second, key, seen, value }) =>
    `${first} read ${key} = ${seen}, but ${second}, which wrote ${value}, was aborted (or its client recorded a timeout as a failure)`,
  G1b: ({ first, second, key, seen, value }) =>
    `${first} read ${key} = ${seen}, but ${value} was an intermediate value that ${second} overwrote before it committed`,
  "dirty-update": ({ first, second, key, value }) =>
    `${first} appended to ${key} after ${value}, but ${second}, which appended ${value}, was aborted`,
  "incompatible-order": ({ first, second, key, seen }) =>
    `${first} read ${key} = ${seen}, and ${second} read a different list; neither is a prefix of the other`,
  "future-read": ({ first, key, seen, value }) =>
    `${first} read ${key} = ${seen} before it wrote ${value} itself`,
  internal: ({ first, key, seen }) =>
    `${first} read ${key} = ${seen}, which contradicts its own earlier reads and writes`,
  "torn-append": ({ first, second, key, seen, value }) =>
    `${first} read ${key} = ${seen}, which does not show the appends of ${second} around ${value} together and in order`,
  "non-repeatable-read": ({ first, second, key, seen }) =>
    `${first} read ${key} twice without writing it, and got two values; ${second} wrote one of them, and the second was ${seen}`,
  "lost-update": ({ first, second, key, seen }) =>
    `${second} and ${first} both read ${key} = ${seen} and then wrote it, so one missed the other's write`,
};

/** Explains an anomaly without a cycle in one sentence. */
export function explainFinding(transactions: Transactions, finding: IsolationFinding): string {
  const { name, key, access, version } = finding;
  const [first = 0, second = first] = finding.transactions;
  const sentence = sentences[name];
  if (sentence === undefined) throw new Error(`no explanation for ${name}`);
  return sentence({
    first: nameOf(transactions, first),
    second: nameOf(transactions, second),
    key: `key ${transactions.keyText(key)}`,
    seen: access === undefined ? "" : shorten(readAt(transactions, access)),
    value: version === undefined ? "" : shorten(versionValue(transactions, version)),
  });
}

import { isSameJson } from "../../base/json.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import { countedAs } from "../../contracts/ranking.ts";
import { type Totals, totalOfKeys } from "../../contracts/totals.ts";
import { type Operations, operationAt } from "../../history/operations.ts";
import { isReadFunction } from "./reads.ts";

/** The name of a key, or its id in `Operations.keys`. A checker uses one of the two throughout. */
type Key = string | number | undefined;

/** An anomaly whose `related` are rows. */
type RowAnomaly = Omit<Anomaly, "operation" | "key">;

/** The anomalies of one class: how many there are, and how many of them are listed. */
type Tally = { count: number; listed: number };

/** Collects a checker's anomalies. Counts each class, and keeps the first few examples of each in the order of their addition. */
export class Findings {
  count: number = 0;
  readonly #examplesMax: number;
  readonly #examples: { readonly name: string; readonly anomaly: Anomaly }[] = [];
  readonly #classes = new Map<string, Tally>();
  readonly #keys = new Set<Key>();
  readonly #keysWithLoss = new Set<Key>();
  #lostWrites = 0;

  constructor(examplesMax = 20) {
    this.#examplesMax = examplesMax;
  }

  /** The examples. The first of each class has the `count`. */
  get anomalies(): Anomaly[] {
    const unmarked = new Map(this.count > 1 ? this.#classes : []);
    return this.#examples.map(({ name, anomaly }) => {
      const count = unmarked.get(name)?.count;
      unmarked.delete(name);
      return count === undefined ? anomaly : { ...anomaly, count };
    });
  }

  /**
   * Counts an anomaly, or `count` anomalies that share an example. `name` is its class, as `countedAs` gives it. Calls `describe`
   * only while that class has space. `key` is needed for `totals`.
   */
  add(name: string, describe: () => Anomaly, key?: Key, count = 1): void {
    this.#keys.add(key);
    this.#count(name, describe, count);
  }

  /** Like `add`, for an anomaly in which the operation at `row` is what was observed. */
  addAt(
    operations: Operations,
    row: number,
    kind: Anomaly["kind"],
    describe: () => Omit<RowAnomaly, "kind">,
  ): void {
    const observe = () => ({ kind, ...describe(), observed: describeRow(operations, row) });
    this.add(kind, () => anomalyAt(operations, row, observe()), operations.key[row]);
  }

  /** Adds anomalies that are already described, with their `count` if another check has counted them. Ignores their keys. */
  include(anomalies: readonly Anomaly[]): void {
    const counted = new Set(anomalies.filter(({ count }) => count !== undefined).map(countedAs));
    for (const { count, ...anomaly } of anomalies) {
      const name = countedAs(anomaly);
      this.#count(name, () => anomaly, count ?? (counted.has(name) ? 0 : 1));
    }
  }

  /** Takes over the findings of `other`, and lists them after its own. */
  append(other: Findings): void {
    this.include(other.anomalies);
    this.#lostWrites += other.#lostWrites;
    for (const key of other.#keys) this.#keys.add(key);
    for (const key of other.#keysWithLoss) this.#keysWithLoss.add(key);
  }

  #count(name: string, describe: () => Anomaly, count: number): void {
    const tally = this.#classes.get(name) ?? { count: 0, listed: 0 };
    this.#classes.set(name, tally);
    this.count += count;
    tally.count += count;
    if (tally.listed === this.#examplesMax) return;
    tally.listed++;
    this.#examples.push({ name, anomaly: describe() });
  }

  addLostWrites(count: number, key: Key): void {
    this.#lostWrites += count;
    if (count > 0) this.#keysWithLoss.add(key);
  }

  /** Fields to spread into `stats`; empty without an anomaly. `isLossExact`: every acknowledged write was verified. */
  totals(operations: Operations, isLossExact = false): { readonly totals?: Totals } {
    if (this.count === 0) return {};
    const nameOf = (key: Key) => (typeof key === "number" ? operations.keys[key] : key);
    const keys = totalOfKeys([...this.#keys].map(nameOf), true);
    const count = this.#lostWrites;
    const lostWrites = { count, keys: this.#keysWithLoss.size, isExact: isLossExact };
    return { totals: count === 0 ? { keys } : { keys, lostWrites } };
  }
}

/** Builds an anomaly from rows, with `related` in call order. */
export function anomalyAt(
  { index, key, keys }: Operations,
  row: number,
  rest: RowAnomaly,
): Anomaly {
  const related = [...new Set(rest.related)].filter((other) => other >= 0 && other !== row);
  const name = keys[key[row] ?? -1];
  return {
    ...rest,
    ...(name === undefined ? {} : { key: name }),
    operation: index[row] ?? 0,
    related: related.sort((a, b) => a - b).map((other) => index[other] ?? 0),
  };
}

/** A short description of one operation, for an anomaly's text. */
export function describeRow(operations: Operations, row: number): string {
  const { process, f, input, output, outcome, error } = operationAt(operations, row);
  const argument = input === undefined || input === null ? "" : ` ${shorten(input)}`;
  // Jepsen's clients echo the argument in the completion.
  const hasResult = outcome === "ok" && output !== undefined && !isSameJson(output, input);
  const isRead = outcome === "ok" && isReadFunction(f);
  const result = hasResult || isRead ? shorten(output ?? null) : (error ?? outcome);
  return `client ${process}: ${f}${argument} -> ${result}`;
}

/** A list may have thousands of elements, so only its end is shown. */
function shorten(value: unknown): string {
  if (!Array.isArray(value) || value.length <= 8) return JSON.stringify(value);
  const tail = value.slice(-8).map((element) => JSON.stringify(element));
  return `[... ${tail.join(", ")}] (${value.length} elements)`;
}

import { isSameJson } from "../../base/json.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Totals } from "../../contracts/totals.ts";
import { type Operations, operationAt } from "../../history/operations.ts";

/** The maximum number of anomalies that a result lists. All are counted. */
export const anomaliesMax = 20;

/** The name of a key, or its id in `Operations.keys`. A checker uses one of the two throughout. */
type Key = string | number | undefined;

/** An anomaly whose `related` are rows. */
type RowAnomaly = Omit<Anomaly, "operation" | "key">;

/** Collects a checker's anomalies. Counts all of them and keeps the first few in full. */
export class Findings {
  readonly anomalies: Anomaly[] = [];
  count: number = 0;
  readonly #keys = new Set<Key>();
  readonly #keysWithLoss = new Set<Key>();
  #lostWrites = 0;

  /** Counts an anomaly. Calls `describe` only while the list has space. `key` is needed for `totals`. */
  add(describe: () => Anomaly, key?: Key): void {
    this.count++;
    this.#keys.add(key);
    if (this.anomalies.length < anomaliesMax) this.anomalies.push(describe());
  }

  /** Like `add`, for an anomaly in which the operation at `row` is what was observed. */
  addAt(operations: Operations, row: number, describe: () => RowAnomaly): void {
    const observe = (): RowAnomaly => ({ ...describe(), observed: describeRow(operations, row) });
    this.add(() => anomalyAt(operations, row, observe()), operations.key[row]);
  }

  /** Takes over the findings of `other`, and lists them after its own. */
  append(other: Findings): void {
    this.count += other.count;
    this.#lostWrites += other.#lostWrites;
    this.anomalies.push(...other.anomalies.slice(0, anomaliesMax - this.anomalies.length));
    for (const key of other.#keys) this.#keys.add(key);
    for (const key of other.#keysWithLoss) this.#keysWithLoss.add(key);
  }

  addLostWrites(count: number, key: Key): void {
    this.#lostWrites += count;
    if (count > 0) this.#keysWithLoss.add(key);
  }

  /** Fields to spread into `stats`; empty without an anomaly. `isLossExact`: every acknowledged write was verified. */
  totals(isLossExact = false): { readonly totals?: Totals } {
    if (this.count === 0) return {};
    const keys = { count: this.#keys.size, isExact: true };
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
  const result = hasResult ? shorten(output) : (error ?? outcome);
  return `client ${process}: ${f}${argument} -> ${result}`;
}

/** A list may have thousands of elements, so only its end is shown. */
function shorten(value: unknown): string {
  if (!Array.isArray(value) || value.length <= 8) return JSON.stringify(value);
  const tail = value.slice(-8).map((element) => JSON.stringify(element));
  return `[... ${tail.join(", ")}] (${value.length} elements)`;
}

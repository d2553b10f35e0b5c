import { plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes } from "../../history/operations.ts";
import { Allowance } from "../evidence/allowance.ts";
import {
  type CausalViolation,
  checkCausalOrder,
  type Event,
} from "../evidence/causal/causal-order.ts";
import {
  type Item,
  type Observation,
  observationsOf,
  unsupported,
} from "../evidence/causal/observations.ts";
import { anomalyAt, describeRow } from "../evidence/findings.ts";
import { expectedOfPhantom } from "../evidence/phantoms.ts";

/**
 * Checks causal consistency across keys, as ../README.md defines it. Unique values attribute each read to its writes. If
 * values repeat, the checker searches the attributions.
 */
export const checker: Checker = columnChecker({
  name: "causal",
  summary: "every read reflects the writes that causally precede it, across all keys",
  options: {
    initial: {
      type: ["string", "number", "boolean"],
      description: "The value that every register holds before its first write. Default: no value.",
    },
  },
  separatesReads: true,
  needsClients: true,
  anomalyClasses: {
    "causality-violation": {
      title: "Causality violation",
      meaning:
        "A client missed a write that precedes something it had seen or done, or clients saw writes in contradictory orders.",
    },
  },
  functions: ["read", "write", "cas", "get", "put", "add", "append"],
  checkOperations,
});

/** Built-in limits, for callers that set none: steps on vector clocks, and rows and candidates in the search. */
const clockStepsMax = 2e9;
const searchStepsMax = 1e6;

type Decision = Anomaly | "valid" | "unknown";

function checkOperations(
  operations: Operations,
  options: CheckOptions,
  budget: Budget,
): CheckResult {
  const all = observationsOf(operations, options["initial"] ?? null);
  const accounting = accountFor(operations, (row) =>
    typeof all[row] === "string" ? all[row] : null,
  );
  const observations = all.map((one) => (typeof one === "string" ? undefined : one));
  const decision = new Attribution(operations, observations, budget).decide();
  if (typeof decision === "object") {
    const summary = `op ${decision.operation}: expected ${decision.expected}; ${decision.observed}`;
    return { verdict: "invalid", summary, anomalies: [decision], accounting };
  }
  const rest = { anomalies: [], accounting };
  if (decision === "unknown") {
    const summary =
      "the check reached its limit. Write each value only once per key, or check a shorter history";
    return { verdict: "unknown", summary, ...rest };
  }
  if (unsupported in accounting.skipped) {
    const summary =
      "cannot check counters, strings with appends, versions of unconditional puts, or lists, sets and versioned keys with an initial value";
    return { verdict: "unknown", summary, ...rest };
  }
  const clients = new Set(operations.process.filter((_, row) => observations[row]));
  const hasRead = observations.some((one) => one && (!one.wrote || one.saw.length > 0));
  if (!hasRead || !observations.some((one) => one?.wrote) || clients.size === accounting.examined) {
    const summary = "a causal dependency needs a write, a read and a client with two operations";
    return { verdict: "vacuous", summary, ...rest };
  }
  const summary = `no causality violations in ${plural(accounting.examined, "operation")}`;
  return { verdict: "valid", summary, ...rest };
}

/** Searches for an attribution of reads to writes that is causally consistent. */
class Attribution {
  readonly #operations: Operations;
  readonly #observations: readonly (Observation | undefined)[];
  readonly #budget: Budget;
  readonly #allowance: Allowance;

  constructor(
    operations: Operations,
    observations: readonly (Observation | undefined)[],
    budget: Budget,
  ) {
    this.#operations = operations;
    this.#observations = observations;
    this.#budget = { ...budget, stepsMax: Math.min(budget.stepsMax, clockStepsMax) };
    this.#allowance = new Allowance(budget, searchStepsMax + 10 * operations.count);
  }

  decide(): Decision {
    let hasGuessed = false;
    // The latest write that certainly happened is usually the right one.
    const guess = this.#attempt((writers) => {
      hasGuessed = true;
      const isRead = (row: number): boolean => this.#observations[row]?.wrote?.isRead === true;
      return (
        writers.findLast((row) => this.#isCertain(row)) ?? writers.findLast(isRead) ?? writers[0]
      );
    });
    return guess === "valid" || !hasGuessed ? guess : this.#search([]);
  }

  /** Ignores the ambiguous reads after the `chosen` ones. A violation without them remains with any choice for them. */
  #search(chosen: readonly number[]): Decision {
    let place = 0;
    let next: readonly number[] = [];
    let decision = this.#attempt((writers) => {
      if (place === chosen.length) next = writers;
      return chosen[place++];
    });
    if (decision !== "valid") return decision;
    for (const writer of next.toReversed()) {
      const branch = this.#search([...chosen, writer]);
      if (typeof branch === "string") return branch;
      const reason =
        "several writes have the same value, and every choice among them violates causality";
      if (decision === "valid") decision = { ...branch, reason };
    }
    return decision;
  }

  #attempt(choose: (writers: readonly number[]) => number | undefined): Decision {
    const operations = this.#operations;
    const { count, call, return: returned, functions, f } = operations;
    // Even a short history has a fixed cost.
    this.#allowance.spend(count + 100);
    const events = new Array<Event | undefined>(count).fill(undefined);
    const usedBy = new Int32Array(count).fill(-1);
    const rows = [...events.keys()].filter((row) => this.#isCertain(row));
    for (const row of rows) {
      const observation = this.#observations[row];
      if (observation === undefined || events[row] !== undefined) continue;
      if (this.#allowance.isSpent) return "unknown";
      const { isCollection, saw, wrote } = observation;
      const sources: number[] = [];
      for (const item of saw) {
        const writers = item.writers.filter(
          (one) => one !== row && usedBy[one] !== row && (call[one] ?? 0) < (returned[row] ?? 0),
        );
        if (writers.length === 0) return this.#explainImpossible(row, item);
        this.#allowance.spend(item.writers.length >> 4);
        const source = writers.length === 1 ? writers[0] : choose(writers);
        if (source === undefined) continue;
        sources.push(source);
        if (source < 0) continue;
        // A set lists an element once, however often it was added.
        if (functions[f[source] ?? 0] === "add") for (const add of writers) usedBy[add] = row;
        usedBy[source] = row;
        // A write with an unknown outcome took effect if another operation saw it.
        if (!this.#isCertain(source)) rows.push(source);
      }
      events[row] = { isCollection, saw, wrote, sources };
    }
    const found = checkCausalOrder(operations, events, this.#budget);
    return typeof found === "string" ? found : explain(operations, found);
  }

  #isCertain(row: number): boolean {
    const outcome = this.#operations.outcome[row];
    return outcome === outcomes.ok || outcome === outcomes.refused;
  }

  #explainImpossible(row: number, item: Item): Anomaly {
    const operations = this.#operations;
    const { value, writers } = item;
    const copies = this.#observations[row]?.saw.filter((one) => one === item).length ?? 0;
    const isDuplicate = copies > 1 && writers.length > 0;
    const expected = isDuplicate
      ? `${JSON.stringify(value)} no more often than it was added`
      : (expectedOfPhantom(operations, row, value) ??
        `a result that earlier writes explain, but none explains ${JSON.stringify(value)}`);
    const kind = isDuplicate ? "duplicate" : "phantom";
    const observed = describeRow(operations, row);
    return anomalyAt(operations, row, { kind, related: writers.slice(0, 3), expected, observed });
  }
}

function explain(operations: Operations, { missed, cycle }: CausalViolation): Anomaly {
  const describe = (row: number): string => {
    const key = operations.keys[operations.key[row] ?? -1];
    return `${describeRow(operations, row)}${key === undefined ? "" : ` on ${key}`}`;
  };
  const chains = missed.length === 0 ? [cycle] : missed;
  const row = Math.max(...chains.map((chain) => chain.at(-1) ?? 0));
  const evidence = chains.map((chain) => chain.map(describe).join(", then ")).join("; but ");
  const demand =
    [
      "no operation to depend on itself",
      "a result that reflects a write which causally precedes it",
    ][missed.length] ?? "all clients to see the writes in one order";
  return anomalyAt(operations, row, {
    kind: missed.length === 1 ? "stale-read" : "unordered",
    class: "causality-violation",
    reason:
      missed.length === 1
        ? `a read by client ${operations.process[row]} missed a write that causally precedes it (${describe(missed[0]?.[0] ?? row)})`
        : `causal consistency requires ${demand}`,
    related: [...cycle, ...missed.flat()],
    expected: `${demand} (${evidence})`,
    observed: describeRow(operations, row),
  });
}

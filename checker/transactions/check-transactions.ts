import { formatCount, plural } from "../base/plural.ts";
import { type Accounting, accountFor } from "../contracts/accounting.ts";
import type { Budget, CheckPart, CheckResult } from "../contracts/checker.ts";
import { nothingToCheck } from "../contracts/nothing-to-check.ts";
import { part, type ShownResult, withParts } from "../contracts/parts.ts";
import { decidingLevel, LevelDecision } from "./decide-levels.ts";
import { dependencies, type Graph } from "./graph/graph.ts";
import { access, endings, type Transactions } from "./history/transactions.ts";
import { withInitial } from "./history/with-initial.ts";
import { has, impliedBy, type Level, levels, strongestOf, weakestOf } from "./levels.ts";
import type { TransactionOptions } from "./parse-options.ts";
import { searchedRules } from "./search/rules.ts";
import { visibilityAnomalies } from "./weak/check-visibility.ts";

// A level is proven if it certainly holds, and has fallen if an anomaly excludes it. A witness is an order of the transactions
// that explains the history at some level. Sets of levels are bit masks.

export type { TransactionOptions };

/** One event of an order that explains a history. `run` is a begin and a commit at once. */
export type WitnessEvent = { readonly index: number; readonly event: "begin" | "commit" | "run" };

export const transactionParts: readonly CheckPart[] = [
  part("level-proven", "a proof of the isolation level"),
];

const defaultBudget: Budget = {
  stepsMax: 1e9,
  configurationsMax: Infinity,
  shouldStop: () => false,
};

/**
 * Determines which isolation levels a history of transactions satisfies and violates, and why (Adya 1999). The verdict is about
 * `consistency`. It is `vacuous` if no transaction depends on another, because no anomaly could then have appeared.
 */
export function checkTransactions(
  recorded: Transactions,
  options: TransactionOptions,
  budget: Budget = defaultBudget,
): CheckResult {
  if (recorded.count === 0) return withParts(nothingToCheck, transactionParts);
  const result = withParts(evaluate(recorded, options, budget), transactionParts);
  return { ...result, accounting: accountingOf(recorded) };
}

/** A transaction that did not commit matters only through its writes, which others may have read. */
function accountingOf({ count, ending, kind, from, to }: Transactions): Accounting {
  return accountFor({ count }, (t) => {
    if (ending[t] === endings.committed || kind.subarray(from[t], to[t]).includes(access.write))
      return null;
    return ending[t] === endings.aborted ? "failed" : "without-a-response";
  });
}

function evaluate(
  recorded: Transactions,
  options: TransactionOptions,
  budget: Budget,
): ShownResult {
  const transactions = withInitial(recorded, options.initial ?? null);
  const decision = new LevelDecision(transactions, options, budget);
  const { tally } = decision;
  const { consistency } = options;
  const [committed = 0, open = 0] = [endings.committed, endings.unknown].map(
    (ending) => recorded.ending.subarray(0, recorded.count).filter((one) => one === ending).length,
  );
  // A failed transaction may never have reached the system, so it is no evidence.
  const unknown = open === 0 ? "" : ` (and ${formatCount(open)} with an unknown outcome)`;
  const checked = plural(committed, "committed transaction") + unknown;
  const invalid = (): CheckResult => {
    const { anomalies } = tally.findings;
    const names = [...new Set(anomalies.map(({ isolation }) => isolation?.name))];
    const possible = strongestOf(~tally.fallen & ~tally.unchecked, levels);
    const left = possible.length === 0 ? "no isolation level" : `at most ${possible.join(" or ")}`;
    const violated = weakestOf(tally.fallen);
    const isNamed = violated.some((level) => has(impliedBy(consistency), level));
    const listed = (isNamed ? violated : [consistency, ...violated]).join(", ");
    const summary = `${names.join(", ") || "no valid order"} in ${checked}: violates ${listed}; satisfies ${left}`;
    return {
      verdict: "invalid",
      summary,
      anomalies,
      stats: statsOf(transactions, options, decision),
    };
  };
  decision.run(() => budget.onInvalid?.(invalid()));
  if (tally.findings.count > 0) return invalid();

  const stats = statsOf(transactions, options, decision);
  const isProven = has(decision.proven, consistency);
  if (!isProven && tally.allowed.size === 0 && decision.undecided.has(decidingLevel(consistency))) {
    const summary = `no violation found in ${checked}, but the check of ${consistency} reached its limit. Raise the time limit, or check a shorter history`;
    return { verdict: "unknown", summary, anomalies: [], stats };
  }
  if (
    tally.fallen === 0 &&
    !hasForeignRead(transactions) &&
    !hasDependency(transactions, decision.graph)
  ) {
    const summary = `no dependencies among ${checked}, so no anomaly could appear`;
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  if (!isProven) {
    const limitation = limitationOf(consistency, [...tally.allowed]);
    const summary = `no violation found in ${checked}`;
    const shown = { "level-proven": `${consistency} is not proven: ${limitation}` };
    return { verdict: "valid", summary, anomalies: [], stats: { ...stats, limitation }, shown };
  }
  const witness = options.witness === true ? witnessOf(transactions, decision, consistency) : {};
  const summary = `no violations of ${consistency} in ${checked}`;
  const shown = { "level-proven": committed };
  return { verdict: "valid", summary, anomalies: [], stats: { ...stats, ...witness }, shown };
}

function statsOf(
  { count, keyCount, unusedKeys, keyKind }: Transactions,
  { consistency, assume }: TransactionOptions,
  { tally, proven }: LevelDecision,
): Readonly<Record<string, unknown>> {
  const stateOf = (level: Level): string => {
    if ((impliedBy(level) & tally.fallen) !== 0) return "violated";
    return has(proven, level) ? "proven" : "unknown";
  };
  return {
    transactions: count,
    keys: keyCount - unusedKeys,
    kind: keyKind,
    consistency,
    assume,
    excluded: weakestOf(tally.fallen),
    strongest: strongestOf(proven),
    levels: Object.fromEntries(levels.map((level) => [level, stateOf(level)])),
    found: Object.fromEntries(tally.counts),
  };
}

/** Why a level without a known violation is not proven. */
function limitationOf(level: Level, allowed: readonly string[]): string {
  if (allowed.length > 0)
    return `the history has ${allowed.join(", ")}, which is allowed and can hide other anomalies`;
  if (visibilityAnomalies.has(level))
    return "on lists, only the last element of each read counts as seen";
  return "this level is checked only for known anomalies, and no stronger level could be proven";
}

/** The witness of the weakest searched level that implies this one. Weak levels may be proven without one. */
function witnessOf({ index }: Transactions, { search }: LevelDecision, wanted: Level): object {
  const [level, witness] =
    [...search.witnesses].findLast(([one]) => has(impliedBy(one), wanted)) ?? [];
  if (level === undefined || witness === undefined) return {};
  const hasSnapshots = searchedRules.get(level)?.hasSnapshots;
  const events = [...witness].flatMap((code): WitnessEvent[] => {
    const event = code % 2 === 0 ? "begin" : "commit";
    if (!hasSnapshots && event === "begin") return [];
    return [{ index: index[code >> 1] as number, event: hasSnapshots ? event : "run" }];
  });
  return { witness: { level, events } };
}

/** Whether one committed transaction read the write of another. That is a dependency, and needs no graph. */
function hasForeignRead(transactions: Transactions): boolean {
  const { count, keyKind, ending, from, to, kind, key, value, writer, trunks } = transactions;
  for (let t = 0; t < count; t++) {
    for (
      let at = from[t] as number;
      ending[t] === endings.committed && at < (to[t] as number);
      at++
    ) {
      const seen = value[at] as number;
      const version =
        keyKind === "list-append" ? trunks[key[at] as number]?.elements[seen - 1] : seen;
      const by = writer[version ?? -1] ?? t;
      if (kind[at] === access.read && by !== t && ending[by] === endings.committed) return true;
    }
  }
  return false;
}

/**
 * Whether any transaction depends on another. For registers both must be committed, because a transaction of unknown outcome
 * has no place in their order.
 */
function hasDependency({ keyKind, ending }: Transactions, graph: Graph): boolean {
  const { junctions, offsets, kinds, targets } = graph;
  const isKnown = (t: number): boolean =>
    keyKind === "list-append" || t >= junctions || ending[t] === endings.committed;
  const data = dependencies.ww | dependencies.wr | dependencies.rw;
  for (let t = 0; t < junctions; t++) {
    if (!isKnown(t)) continue;
    for (let edge = offsets[t] as number; edge < (offsets[t + 1] as number); edge++) {
      if (((kinds[edge] as number) & data) !== 0 && isKnown(targets[edge] as number)) return true;
    }
  }
  return false;
}

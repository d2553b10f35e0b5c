import { formatCount, plural } from "../base/plural.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import type { CheckResult } from "../contracts/checker.ts";
import { nothingToJudge } from "../contracts/nothing-to-judge.ts";
import { type AnomalyName, describeName, excludedBy } from "./anomalies.ts";
import { describeTransaction } from "./explanation/describe-transaction.ts";
import { explainFinding } from "./explanation/explain-finding.ts";
import { explainStep } from "./explanation/explain-step.ts";
import { findInternal } from "./findings/find-internal.ts";
import { findLostUpdates } from "./findings/find-lost-updates.ts";
import { findDirtyUpdates, findWrongValues } from "./findings/find-wrong-values.ts";
import type { IsolationFinding } from "./findings/finding.ts";
import { type Cycle, findCycles } from "./graph/find-cycles.ts";
import { dependencies, type Graph, GraphBuilder } from "./graph/graph.ts";
import { type Roles, rolesOf } from "./history/roles.ts";
import { endings, type Transactions } from "./history/transactions.ts";
import { fallWith, has, type Level, strongestLeft, weakestOf } from "./levels.ts";
import { addListOrder } from "./orders/add-list-order.ts";
import { addRealTime } from "./orders/add-real-time.ts";
import { addRegisterOrder, type CyclicVersions } from "./orders/add-register-order.ts";
import type { AssumptionName } from "./orders/assumptions.ts";

export type TransactionOptions = {
  /** The level that the database claims. Anything that this level allows is not an anomaly. */
  readonly consistency: Level;
  /** What may be assumed about its registers. */
  readonly assume: readonly AssumptionName[];
};

/** The maximum number of anomalies explained per name. */
const explainedMax = 10;

/**
 * Determines which isolation levels a history of transactions excludes, and why (Adya 1999). The verdict is `invalid` iff
 * `consistency` is one of them. It is `vacuous` if no transaction depends on another, because no anomaly could then have
 * appeared.
 */
export function checkTransactions(
  transactions: Transactions,
  { consistency, assume }: TransactionOptions,
): CheckResult {
  const { count, keyKind } = transactions;
  if (count === 0) return nothingToJudge;
  const roles = rolesOf(transactions);
  const builder = new GraphBuilder(count);
  const isList = keyKind === "list-append";
  if (isList) addListOrder(transactions, roles, builder);
  const cyclic = isList ? [] : addRegisterOrder(transactions, roles, builder, assume);
  addRealTime(transactions, builder);
  const graph = builder.finish();

  const counts = new Map<AnomalyName, number>();
  const anomalies: Anomaly[] = [];
  const add = (name: AnomalyName, explain: () => Anomaly): void => {
    const times = counts.get(name) ?? 0;
    counts.set(name, times + 1);
    const isWrong = has(fallWith(excludedBy[name]), consistency);
    if (isWrong && times < explainedMax) anomalies.push(explain());
  };
  for (const one of cyclic) add("cyclic-versions", () => ofVersions(transactions, one));
  for (const finding of findingsOf(transactions, roles)) {
    add(finding.name, () => ofFinding(transactions, finding));
  }
  for (const cycle of findCycles(graph)) {
    add(cycle.name, () => ofCycle(transactions, roles, cycle));
  }

  const names = [...counts.keys()];
  const fallen = fallWith(names.flatMap((name) => excludedBy[name]));
  const [excluded, strongest] = [weakestOf(fallen), strongestLeft(fallen)];
  const stats = {
    transactions: count,
    keys: transactions.keyCount,
    kind: keyKind,
    consistency,
    assume,
    excluded,
    strongest,
    found: Object.fromEntries(counts),
  };
  const read = plural(count, "transaction");
  if (has(fallen, consistency)) {
    const told = anomalies.map(({ isolation }) => isolation?.name ?? "");
    const left =
      strongest.length === 0
        ? "satisfies no isolation level"
        : `satisfies at most ${strongest.join(" or ")}`;
    const summary = `${[...new Set(told)].join(", ")} in ${read}: violates ${excluded.join(", ")}; ${left}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  if (names.length === 0 && !isTelling(transactions, graph)) {
    const summary = `no dependencies among ${read}, so no anomaly could appear`;
    return { verdict: "vacuous", summary, anomalies, stats };
  }
  const isLoose = keyKind !== "list-append" && assume.length === 0;
  const hint = isLoose ? "; set `assume` to detect more anomalies in registers" : "";
  const open = transactions.ending
    .subarray(0, count)
    .filter((one) => one === endings.unknown).length;
  const unknown = open === 0 ? "" : ` (${formatCount(open)} with an unknown outcome)`;
  const summary = `no violations of ${consistency} in ${read}${unknown}${hint}`;
  return { verdict: "valid", summary, anomalies, stats };
}

function* findingsOf(transactions: Transactions, roles: Roles): Generator<IsolationFinding> {
  yield* findWrongValues(transactions, roles);
  yield* findInternal(transactions);
  yield* findDirtyUpdates(transactions);
  yield* findLostUpdates(transactions, roles);
}

/**
 * Whether any transaction depends on another. For registers both must be committed, because a transaction of unknown outcome
 * has no place in their order.
 */
function isTelling({ keyKind, ending }: Transactions, graph: Graph): boolean {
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

function ofFinding(transactions: Transactions, finding: IsolationFinding): Anomaly {
  const reason = explainFinding(transactions, finding);
  return anomalyOf(transactions, finding.name, finding.transactions, { reason, key: finding.key });
}

function ofCycle(transactions: Transactions, roles: Roles, { name, steps }: Cycle): Anomaly {
  const cycle = steps.map((step) => explainStep(transactions, roles, step));
  const reason = cycle.map((one) => one.reason).join("; ");
  const involved = steps.map(({ from }) => from);
  return anomalyOf(transactions, name, involved, { reason, cycle });
}

function ofVersions(
  transactions: Transactions,
  { key, versions, assumed }: CyclicVersions,
): Anomaly {
  const { valueText, keyText, writer } = transactions;
  const values = versions.map((version) => (version === -1 ? "nothing" : valueText(version)));
  const order = [...values, values[0]].join(" before ");
  const reason = `assuming ${assumed.join(" and ")}, key ${keyText(key)} would have had ${order}`;
  const writers = versions.map((version) => writer[version] ?? -1).filter((t) => t !== -1);
  return anomalyOf(transactions, "cyclic-versions", writers, { reason, key });
}

function anomalyOf(
  transactions: Transactions,
  name: AnomalyName,
  involved: readonly number[],
  {
    reason,
    key,
    cycle = [],
  }: { reason: string; key?: number; cycle?: NonNullable<Anomaly["isolation"]>["cycle"] },
): Anomaly {
  const distinct = [...new Set(involved)];
  const [operation, ...related] = distinct.map((t) => transactions.index[t] as number);
  return {
    kind: "unordered",
    ...(key === undefined ? {} : { key: transactions.keyText(key) }),
    ...(operation === undefined ? {} : { operation }),
    related: related.sort((a, b) => a - b),
    reason,
    isolation: {
      name,
      ...describeName(name),
      excludes: excludedBy[name],
      transactions: distinct.map((t) => describeTransaction(transactions, t)),
      cycle,
    },
  };
}

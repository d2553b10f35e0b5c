import type { Anomaly } from "../../contracts/anomaly.ts";
import { type AnomalyName, describeName, excludedBy } from "../anomalies.ts";
import type { IsolationFinding } from "../findings/finding.ts";
import type { Cycle } from "../graph/find-cycles.ts";
import type { Roles } from "../history/roles.ts";
import type { Transactions } from "../history/transactions.ts";
import type { CyclicVersions } from "../orders/add-register-order.ts";
import { describeTransaction } from "./describe-transaction.ts";
import { explainFinding } from "./explain-finding.ts";
import { explainStep } from "./explain-step.ts";
import type { IsolationAnomaly } from "./isolation-anomaly.ts";

// Turns what the `transactions` checker found into the anomalies of a result: a finding (which needs no cycle), a cycle of
// dependencies, or a cycle in the order of one key's versions. Transactions are given as rows of `Transactions`.

export function ofFinding(transactions: Transactions, finding: IsolationFinding): Anomaly {
  const reason = explainFinding(transactions, finding);
  return anomalyOf(transactions, finding.name, finding.transactions, { reason, key: finding.key });
}

export function ofCycle(transactions: Transactions, roles: Roles, { name, steps }: Cycle): Anomaly {
  const cycle = steps.map((step) => explainStep(transactions, roles, step));
  const reason = cycle.map((one) => one.reason).join("; ");
  const involved = steps.map(({ from }) => from);
  return anomalyOf(transactions, name, involved, { reason, cycle });
}

export function ofVersions(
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

type Details = Partial<
  Pick<IsolationAnomaly, "excludes" | "transactions" | "cycle" | "forced" | "cases">
> & {
  readonly reason: string;
  readonly key?: number;
};

/** The first of `involved` is the anomaly's operation. */
export function anomalyOf(
  transactions: Transactions,
  name: AnomalyName,
  involved: readonly number[],
  { reason, key, ...details }: Details,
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
      cycle: [],
      ...details,
    },
  };
}

import { HistoryError } from "../../base/errors.ts";
import { formatCount, plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes, valueAt } from "../../history/operations.ts";
import { anomalyAt, Findings } from "../evidence/findings.ts";

/**
 * Transfers move money between accounts, so every `read` of all balances must have the same total. Each key is one bank.
 *
 * `invalid`: a read saw half of a transfer, or a transfer was partly lost. `vacuous`: no transfer was acknowledged, or no read
 * saw any money. This checker cannot detect a transfer that is lost entirely; `transactions` can.
 */
export const checker: Checker = columnChecker({
  name: "bank",
  summary: "transfers preserve the total of all accounts",
  options: {
    total: {
      type: "integer",
      description:
        "The expected sum of all balances. In a Whitewater run, the sum is 0. Default: the sum in the first read.",
    },
    negativeBalances: {
      type: "boolean",
      description:
        "Whether a balance may be negative. In a Whitewater run, accounts start at 0, so some are. Default: `true`.",
    },
  },
  required: [],
  functions: ["transfer", "read"],
  checkOperations,
});

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const { total, negativeBalances } = options;
  const { count, functions, f, key, outcome, process } = operations;
  const findings = new Findings();
  /** By key: the expected total, and the last read that saw it. */
  const banks = new Map<number | undefined, { readonly due: number; right: number }>();
  const stats = { transfers: 0, reads: 0 };
  let hasSeenMoney = false;
  for (let row = 0; row < count; row++) {
    if (outcome[row] !== outcomes.ok) continue;
    if (functions[f[row] as number] === "transfer") {
      stats.transfers++;
      continue;
    }
    stats.reads++;
    const balances = balancesAt(operations, row);
    hasSeenMoney ||= balances.some((balance) => balance !== 0);
    const sum = balances.reduce((a, b) => a + b, 0);
    const bank = banks.get(key[row]) ?? { due: typeof total === "number" ? total : sum, right: -1 };
    banks.set(key[row], bank);
    if (sum === bank.due && negativeBalances === false && balances.some((one) => one < 0)) {
      findings.add(() => overdraft(operations, row, balances));
      continue;
    }
    if (sum === bank.due) {
      bank.right = row;
      continue;
    }
    findings.add(() =>
      anomalyAt(operations, row, {
        kind: "wrong-total",
        related: [bank.right],
        expected: `a total of ${bank.due}`,
        observed: `a total of ${sum}`,
        reason: `client ${process[row]} read ${plural(balances.length, "balance")} with a total of ${sum}, but the total must be ${bank.due}`,
      }),
    );
  }
  const { anomalies } = findings;
  const reads = plural(stats.reads, "read");
  if (findings.count > 0) {
    const summary = `${formatCount(findings.count)} of ${reads} had a wrong ${negativeBalances === false ? "total or a negative balance" : "total"}: ${anomalies[0]?.reason}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  if (stats.transfers === 0 || !hasSeenMoney) {
    return { verdict: "vacuous", summary: "no read saw a transfer's effect", anomalies, stats };
  }
  const summary = `${reads} had the correct total (${plural(stats.transfers, "transfer")})`;
  return { verdict: "valid", summary, anomalies, stats };
}

function overdraft(operations: Operations, row: number, balances: readonly number[]): Anomaly {
  const lowest = balances.reduce((a, b) => Math.min(a, b));
  return anomalyAt(operations, row, {
    kind: "negative-balance",
    related: [],
    expected: "no negative balance",
    observed: `a balance of ${lowest}`,
    reason: `client ${operations.process[row]} read a balance of ${lowest}, but no balance may be negative`,
  });
}

/** Reads a list of balances or a map from accounts to balances. Integers only, because fractional sums are inexact. */
function balancesAt({ values, output, index }: Operations, row: number): number[] {
  const read = valueAt(values, output, row);
  const balances = typeof read === "object" && read !== null ? Object.values(read) : null;
  if (balances?.every(Number.isSafeInteger)) return balances;
  const got = JSON.stringify(read)?.slice(0, 80) ?? "nothing";
  const message = `op ${index[row]}: expected integer balances, such as {"a":5,"b":-5}, got ${got}`;
  throw new HistoryError(message, { index: index[row] as number });
}

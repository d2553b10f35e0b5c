import { refuseOp } from "../../base/errors.ts";
import { fieldsOf } from "../../base/json.ts";
import { formatCount, plural } from "../../base/plural.ts";
import { accountFor, whyNoResult } from "../../contracts/accounting.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes, passingValueAt, valueAt } from "../../history/operations.ts";
import { anomalyAt, Findings } from "../evidence/findings.ts";
import { Ledger, type Transfer } from "../evidence/ledger.ts";
import { hasAnswer } from "../evidence/reads.ts";
import { sweep, type Timeline, timelines } from "../evidence/timelines.ts";

/**
 * Transfers move money between accounts, so every `read` of all balances must have the same total. Each key is one bank.
 *
 * `invalid`: a read saw half of a transfer, or money that no transfer can have moved (see `Ledger`). `vacuous`: no read with
 * money followed an acknowledged transfer. This checker cannot detect a transfer that is lost entirely; `transactions` can.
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
  separatesReads: true,
  functions: ["transfer", "read"],
  checkOperations,
});

type Tally = { readonly findings: Findings; transfers: number; reads: number; isTested: boolean };
/** An anomaly whose `related` are rows. `what` describes the result of the read. */
type Flaw = Pick<Anomaly, "kind" | "class" | "related" | "expected" | "observed"> & {
  readonly what: string;
};

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const { functions, f, outcome } = operations;
  const tally: Tally = { findings: new Findings(), transfers: 0, reads: 0, isTested: false };
  for (const timeline of timelines(operations)) checkBank(operations, timeline, options, tally);
  const accounting = accountFor(operations, (row) => {
    if (functions[f[row] as number] === "read")
      return hasAnswer(operations, row) ? null : whyNoResult(operations, row);
    if (outcome[row] === outcomes.refused) return "failed";
    return transferAt(operations, row) === null ? "without-accounts-or-an-amount" : null;
  });
  const { findings, isTested, ...stats } = tally;
  // The earliest of the first 20 names the finding in baselines.
  const anomalies = findings.anomalies;
  anomalies.unshift(
    ...anomalies.splice(0, 20).sort((a, b) => (a.operation ?? 0) - (b.operation ?? 0)),
  );
  const common = { anomalies, stats, accounting };
  const reads = plural(stats.reads, "read");
  if (findings.count > 0) {
    const summary = `${formatCount(findings.count)} of ${reads} had wrong balances: ${anomalies[0]?.reason}`;
    return { verdict: "invalid", summary, ...common };
  }
  if (!isTested) {
    const summary = "no read saw a transfer's effect on a bank with a known total";
    return { verdict: "vacuous", summary, ...common };
  }
  const summary = `${reads} had the correct total (${plural(stats.transfers, "transfer")})`;
  return { verdict: "valid", summary, ...common };
}

function checkBank(
  operations: Operations,
  timeline: Timeline,
  options: CheckOptions,
  tally: Tally,
): void {
  const { functions, f, outcome, process, values, output } = operations;
  const read = functions.indexOf("read");
  const forbidsDebt = options["negativeBalances"] === false;
  let total = typeof options["total"] === "number" ? options["total"] : undefined;
  /** Null after a transfer that may have moved anything. */
  let ledger: Ledger | null = new Ledger();
  let lastRight = -1;
  let hasTransfer = false;
  /** A read of nil must not set the total, or it would blame the reads that are right. */
  const earlyNils: number[] = [];

  function findFlaw(row: number): Flaw | null {
    const result = passingValueAt(values, output, row) ?? {};
    if (typeof result !== "object") return rubbish(result, "the balances");
    const balances = result as Readonly<Record<string, number>>;
    let [sum, lowest] = [0, 0];
    for (const account in balances) {
      const balance = balances[account] as number;
      if (!Number.isSafeInteger(balance))
        return rubbish(balance, `the balance of account ${account}`);
      sum += balance;
      lowest = Math.min(lowest, balance);
    }
    tally.isTested ||=
      hasTransfer && (sum > 0 || lowest < 0) && (total !== undefined || forbidsDebt);
    total ??= sum;
    if (sum !== total) {
      const [expected, observed] = [`a total of ${total}`, `a total of ${sum}`];
      const what = `${plural(Object.keys(result).length, "balance")} with ${observed}, but the total must be ${total}`;
      return { kind: "wrong-total", related: [lastRight], expected, observed, what };
    }
    if (forbidsDebt && lowest < 0) {
      const [expected, observed] = ["no negative balance", `a balance of ${lowest}`];
      const what = `${observed}, but no balance may be negative`;
      return { kind: "negative-balance", related: [], expected, observed, what };
    }
    lastRight = row;
    // A list does not say which balance belongs to which account.
    const mismatch = Array.isArray(result) ? null : ledger?.read(row, balances);
    return mismatch ? { kind: "phantom", class: "phantom", ...mismatch } : null;
  }

  function examine(row: number): void {
    const flaw = findFlaw(row);
    if (flaw === null) return;
    const { what, ...rest } = flaw;
    const reason = `client ${process[row]} read ${what}`;
    tally.findings.add(flaw.kind, () => anomalyAt(operations, row, { ...rest, reason }));
  }

  sweep(operations, timeline, {
    onCall(row) {
      if (f[row] === read || outcome[row] === outcomes.refused) return;
      const transfer = transferAt(operations, row);
      if (transfer === null) ledger = null;
      else ledger?.transfer(row, transfer);
      if (outcome[row] !== outcomes.ok) return;
      hasTransfer = true;
      tally.transfers++;
    },
    onReturn(row) {
      if (f[row] !== read || !hasAnswer(operations, row)) return;
      tally.reads++;
      const isNil = (passingValueAt(values, output, row) ?? null) === null;
      if (isNil && total === undefined) earlyNils.push(row);
      else examine(row);
    },
  });
  if (total) for (const row of earlyNils) examine(row);
}

function rubbish(value: unknown, role: string): Flaw {
  const what = `${JSON.stringify(value).slice(0, 80)} as ${role}, but a bank has integer balances, such as {"a":5,"b":-5}`;
  return { kind: "phantom", class: "phantom", related: [], what };
}

/** Null for an argument of another form. Throws `HistoryError` for a fraction, because sums of fractions are inexact. */
function transferAt(operations: Operations, row: number): Transfer | null {
  const { from, to, amount } = fieldsOf(valueAt(operations.values, operations.input, row));
  const isName = (one: unknown) => typeof one === "string" || typeof one === "number";
  if (!isName(from) || !isName(to) || typeof amount !== "number") return null;
  if (Number.isSafeInteger(amount)) return { from: String(from), to: String(to), amount };
  refuseOp(operations.index[row] as number, `expected an integer amount, got ${amount}`);
}

import { plural } from "../../base/plural.ts";
import type { Checker, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes } from "../../history/operations.ts";
import { anomalyAt, Findings } from "../evidence/findings.ts";

/**
 * An `insert` is a transaction that looks for rows with its key and adds one if there is none. In any serial order only the
 * first insert of a key succeeds. A violation is G2 (Adya 1999), which locks on existing rows do not prevent.
 *
 * `invalid`: two inserts of one key were acknowledged. `vacuous`: no successful insert had a competitor on its key.
 */
export const checker: Checker = columnChecker({
  name: "predicate",
  summary: "at most one conditional insert succeeds for each key",
  options: {},
  required: [],
  functions: ["insert"],
  checkOperations,
});

function checkOperations(operations: Operations): CheckResult {
  const { count, key, keys, outcome, process, failed } = operations;
  const findings = new Findings();
  const winners = new Map<number, number>();
  const refused = new Set(failed?.key.subarray(0, failed.count));
  for (let row = 0; row < count; row++) {
    const own = key[row] as number;
    if (outcome[row] === outcomes.refused) refused.add(own);
    if (outcome[row] !== outcomes.ok) continue;
    const first = winners.get(own);
    if (first === undefined) {
      winners.set(own, row);
      continue;
    }
    const reason = `client ${process[first]} and client ${process[row]} each found no row for ${keys[own] ?? "the key"}, and both inserted one`;
    findings.add(
      () => anomalyAt(operations, row, { kind: "write-skew", related: [first], reason }),
      own,
    );
  }
  const { anomalies } = findings;
  const contested = [...winners.keys()].filter((won) => refused.has(won)).length;
  const stats = { keys: winners.size, contested, surplus: findings.count, ...findings.totals() };
  if (findings.count > 0) {
    const summary = `${plural(findings.count, "duplicate insert")}: ${anomalies[0]?.reason}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  if (contested === 0) {
    return { verdict: "vacuous", summary: "no two inserts competed for a key", anomalies, stats };
  }
  const summary = `${plural(contested, "contested key")}, one row each`;
  return { verdict: "valid", summary, anomalies, stats };
}

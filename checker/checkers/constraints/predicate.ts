import { plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Checker, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { failedOf, type Operations, outcomes } from "../../history/operations.ts";
import { anomalyAt, Findings } from "../evidence/findings.ts";

/**
 * An `insert` is a transaction that looks for rows with its key and adds one if there is none. In any serial order only the
 * first insert of a key succeeds. A violation is G2 (Adya 1999), which locks on existing rows do not prevent.
 *
 * `invalid`: two inserts of one key were acknowledged, or an insert found a row that no insert can have created yet.
 * `vacuous`: no successful insert had a competitor on its key.
 */
export const checker: Checker = columnChecker({
  name: "predicate",
  summary: "at most one conditional insert succeeds for each key",
  options: {},
  functions: ["insert"],
  checkOperations,
});

function checkOperations(operations: Operations): CheckResult {
  const { count, key, keys, outcome, process, call, index } = operations;
  const findings = new Findings();
  /** By key, plus 1: the acknowledged insert, or otherwise the first with an unknown outcome. */
  const creators = new Int32Array(keys.length + 1).fill(-1);
  const hasLoser = new Uint8Array(keys.length + 1);
  for (let row = 0; row < count; row++) {
    const own = key[row] as number;
    const first = creators[own + 1] as number;
    const isOk = outcome[row] === outcomes.ok;
    if (outcome[row] === outcomes.refused) hasLoser[own + 1] = 1;
    else if (isOk && outcome[first] === outcomes.ok) {
      const reason = `client ${process[first]} and client ${process[row]} each found no row for ${keys[own] ?? "the key"}, and both inserted one`;
      findings.add(
        "write-skew",
        () => anomalyAt(operations, row, { kind: "write-skew", related: [first], reason }),
        own,
      );
    } else if (isOk || first < 0) creators[own + 1] = row;
  }
  const surplus = findings.count;

  const failed = failedOf(operations);
  let rejections = 0;
  for (let row = 0; row < failed.count; row++) {
    const own = failed.key[row] as number;
    const creator = creators[own + 1] as number;
    hasLoser[own + 1] = 1;
    if (failed.errors[failed.error[row] as number] !== "exists") continue;
    rejections++;
    if ((call[creator] ?? Infinity) < (failed.return[row] as number)) continue;
    const why =
      creator < 0
        ? "but every insert of it failed"
        : `before client ${process[creator]} began to insert it`;
    const reason = `client ${failed.process[row]} found a row for ${keys[own] ?? "the key"}, ${why}`;
    const related = creator < 0 ? [] : [index[creator] as number];
    findings.add(
      "phantom",
      () => ({
        ...anomalyAt(failed, row, { kind: "phantom", class: "phantom", related: [], reason }),
        related,
      }),
      own,
    );
  }

  const isWon = (row: number): boolean => outcome[row] === outcomes.ok;
  const contested = creators.filter((row, own) => isWon(row) && hasLoser[own] === 1).length;
  const whySkipped = (row: number) => (outcome[row] === outcomes.refused ? "failed" : null);
  const common = {
    anomalies: findings.anomalies,
    stats: {
      keys: creators.filter(isWon).length,
      contested,
      surplus,
      ...findings.totals(operations),
    },
    accounting: accountFor(operations, whySkipped, rejections),
  };
  if (findings.count > 0) {
    const counted =
      surplus > 0 ? plural(surplus, "duplicate insert") : plural(findings.count, "wrong rejection");
    return { verdict: "invalid", summary: `${counted}: ${common.anomalies[0]?.reason}`, ...common };
  }
  if (contested === 0) {
    return { verdict: "vacuous", summary: "no two inserts competed for a key", ...common };
  }
  const summary = `${plural(contested, "contested key")}, one row each`;
  return { verdict: "valid", summary, ...common };
}

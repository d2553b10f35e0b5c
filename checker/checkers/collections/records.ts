import { formatCount, plural } from "../../base/plural.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { refuseForeignLines } from "../../contracts/refuse-foreign.ts";
import { exchangesOf } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import { operationsOf } from "../../history/operations-of.ts";
import { checkAppends, countLostRecords } from "../../records/appends.ts";
import { anomalyOf, type Damage } from "../../records/damage.ts";
import { filesOf, type Mutation } from "../../records/files.ts";
import { namesIn, namespace } from "../../records/namespace.ts";
import { checkWrites } from "../../records/writes.ts";
import { Findings } from "../evidence/findings.ts";
import { checkLinearizable } from "../order/linearizable.ts";

/**
 * Checks any log or file store against the guarantees of the Google File System (Ghemawat et al. 2003). An acknowledged record
 * is intact at its offset on every replica, and may also appear elsewhere. Names are linearizable. `vacuous`: no read followed
 * an acknowledged mutation of its file.
 */
export const checker: Checker = {
  name: "records",
  summary: "each record is appended whole, at least once, and at the same offset on every replica",
  options: {},
  required: [],
  functions: ["append", "write", "read", "read-tail", ...namespace.functions],
  check,
};

function check(ops: readonly Op[], _: CheckOptions, budget: Budget): CheckResult {
  const exchanges = exchangesOf(ops);
  refuseForeignLines(checker, ops);
  const duplicates = new Set<Mutation>();
  const damages: Damage[] = [];
  const findings = new Findings();
  const lastMutation = ops.findLast(({ f }) => f === "append" || f === "write")?.index ?? -1;
  let mutations = 0;
  for (const file of filesOf(exchanges)) {
    const found = [
      ...(file.writes.length > 0 ? checkWrites(file) : checkAppends(file, duplicates)),
    ];
    // Every later read shows the same damage. Prefer a read that includes the other replicas.
    const best = found.find(({ read }) => read.regions.length > 1) ?? found[0];
    if (best !== undefined) {
      damages.push(best);
      findings.addLostWrites(countLostRecords(file, lastMutation), best.read.call.key);
    }
    const lastRead = file.reads.findLast(({ regions }) => regions.length > 0)?.call.index ?? -1;
    mutations += [...file.appends, ...file.writes].filter(({ done }) => done < lastRead).length;
  }
  for (const damage of damages.sort((a, b) => a.read.end.index - b.read.end.index))
    findings.add(() => anomalyOf(damage), damage.read.call.key);
  const { count, anomalies } = findings;
  const stats = { mutations, duplicates: duplicates.size, ...findings.totals() };
  if (count > 0) {
    const summary = `${plural(count, "damaged file")}: ${anomalies[0]?.reason}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  const names = checkLinearizable(namespace, operationsOf(namesIn(ops)), budget);
  if (names.verdict === "invalid" || names.verdict === "unknown") return names;
  if (mutations === 0) {
    const summary = "no acknowledged write was read back";
    return { verdict: "vacuous", summary, anomalies, stats };
  }
  const summary = `${plural(mutations, "acknowledged write")} intact on every replica that was read (${formatCount(duplicates.size)} duplicated)`;
  return { verdict: "valid", summary, anomalies, stats };
}

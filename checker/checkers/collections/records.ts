import { formatCount, plural } from "../../base/plural.ts";
import { type Accounting, accountFor, whyNoResult } from "../../contracts/accounting.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Budget, Checker, CheckOptions } from "../../contracts/checker.ts";
import { part, type ShownResult } from "../../contracts/parts.ts";
import { worstFirst } from "../../contracts/ranking.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { failedOf, type Operations, outcomes, splitByKey } from "../../history/operations.ts";
import { checkAppends, countLostRecords, findCollision } from "../../records/appends.ts";
import { anomalyOf } from "../../records/damage.ts";
import { covers, type FileHistory, fileOf, type Mutation } from "../../records/files.ts";
import { namesIn, namespace, revealsName } from "../../records/namespace.ts";
import { checkWrites } from "../../records/writes.ts";
import { anomalyAt, describeRow, Findings } from "../evidence/findings.ts";
import { checkLinearizable } from "../order/linearizable.ts";

/**
 * Checks any log or file store against the guarantees of the Google File System (Ghemawat et al. 2003). An acknowledged record
 * is intact at its offset on every replica, and may also appear elsewhere. Names are linearizable. `vacuous`: no read covered
 * a mutation that had been acknowledged.
 */
export const checker: Checker = columnChecker({
  name: "records",
  summary: "each record is appended whole, at least once, and at the same offset on every replica",
  options: {},
  reads: ["read", "read-tail", "stat"],
  functions: namespace.functions,
  parts: () => [
    part("replicas-agree", "agreement of the replicas", "no read returned more than one replica"),
  ],
  checkOperations,
});

/** The anomaly of one file, and the position at which it showed. */
type Flaw = { readonly at: number; readonly kind: string; readonly describe: () => Anomaly };

function checkOperations(operations: Operations, _: CheckOptions, budget: Budget): ShownResult {
  const { functions, f, call, keys } = operations;
  const flaws: (Flaw & { readonly key: string | undefined })[] = [];
  const duplicates = new Set<Mutation>();
  const findings = new Findings();
  const lastMutation =
    call[f.findLastIndex((id) => ["append", "write"].includes(functions[id] ?? ""))] ?? -1;
  const { from, rows } = splitByKey(operations);
  let [mutations, compared] = [0, 0];
  for (let at = 1; at < from.length; at++) {
    const own = rows.subarray(from[at - 1], from[at]);
    const key = keys[operations.key[own[0] as number] as number];
    const file = fileOf(operations, own);
    mutations += countReadBack(file);
    compared += file.reads.filter(({ regions }) => regions.length > 1).length;
    const flaw = findFlaw(operations, file, key, duplicates);
    if (flaw === undefined) continue;
    flaws.push({ ...flaw, key });
    findings.addLostWrites(countLostRecords(file, lastMutation), key);
  }
  for (const { kind, describe, key } of flaws.sort((a, b) => a.at - b.at))
    findings.add(kind, describe, key);
  const { count, anomalies } = findings;
  const stats = { mutations, duplicates: duplicates.size, ...findings.totals(operations) };
  const accounting = accountingOf(operations);
  if (count > 0) {
    const summary = `${plural(count, "damaged file")}: ${worstFirst(anomalies)[0]?.reason}`;
    return { verdict: "invalid", summary, anomalies, stats, accounting };
  }
  const names = checkLinearizable(namespace, namesIn(operations), budget);
  if (names.verdict === "invalid" || names.verdict === "unknown") return { ...names, accounting };
  if (mutations === 0) {
    const summary = "no acknowledged write was read back";
    return { verdict: "vacuous", summary, anomalies, stats, accounting };
  }
  const summary = `${plural(mutations, "acknowledged write")} intact on every replica that was read (${formatCount(duplicates.size)} duplicated)`;
  const shown = { "replicas-agree": compared };
  return { verdict: "valid", summary, anomalies, stats, accounting, shown };
}

function findFlaw(
  operations: Operations,
  file: FileHistory,
  key: string | undefined,
  duplicates: Set<Mutation>,
): Flaw | undefined {
  if (file.malformed[0] !== undefined) {
    const { row, expected } = file.malformed[0];
    const reason = `${describeRow(operations, row).slice(0, 160)}, but the result must be ${expected}`;
    const describe = () =>
      anomalyAt(operations, row, {
        kind: "corrupt-data",
        class: "corrupt-data",
        related: [],
        reason,
      });
    return { at: operations.return[row] as number, kind: "corrupt-data", describe };
  }
  const found = file.writes.length > 0 ? checkWrites(file) : [...checkAppends(file, duplicates)];
  // Every later read shows the same damage. Prefer a read that includes the other replicas.
  const compared = found.filter(({ read }) => read.regions.length > 1);
  // Only a record's start shows whether it is torn or lost.
  const fromStart = compared.find(
    ({ read, due, offset }) => read === compared[0]?.read && due?.offset === offset,
  );
  const best = fromStart ?? compared[0] ?? found[0];
  if (best !== undefined)
    return { at: best.read.end, kind: best.kind, describe: () => anomalyOf(operations, best) };
  const pair = findCollision(file);
  if (pair === undefined) return undefined;
  const [first, second] = pair;
  const both = pair.map(
    ({ text, offset }) => `${JSON.stringify(text.slice(0, 60))} at offset ${offset}`,
  );
  const anomaly: Anomaly = {
    kind: "lost-write",
    class: "lost-write",
    ...(key !== undefined && { key }),
    operation: second.index,
    related: [first.index],
    reason: `${both.join(" and ")} were both acknowledged, but ${key ?? "the file"} can hold only one of them there`,
  };
  return { at: second.done, kind: anomaly.kind, describe: () => anomaly };
}

function countReadBack({ placed, writes, reads }: FileHistory): number {
  return [...placed, ...writes].filter(({ done, offset }) =>
    reads.findLast(
      ({ call, distinct }) => done < call && distinct.some((one) => covers(one, offset)),
    ),
  ).length;
}

function accountingOf(operations: Operations): Accounting {
  const { functions, f, outcome } = operations;
  const failed = failedOf(operations);
  const revealing = failed.f.subarray(0, failed.count).filter((_, row) => revealsName(failed, row));
  const onlyObserves = functions.map((name) => name === "stat" || name.startsWith("read"));
  const whySkipped = (row: number): string | null => {
    if (outcome[row] === outcomes.refused) return revealsName(operations, row) ? null : "failed";
    return onlyObserves[f[row] as number] ? whyNoResult(operations, row) : null;
  };
  return accountFor(operations, whySkipped, revealing.length);
}

import { plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { failedOf, type Operations, outcomes } from "../../history/operations.ts";
import { anomalyAt, Findings } from "../evidence/findings.ts";
import { sweep, type Timeline, timelines } from "../evidence/timelines.ts";

/**
 * A client certainly holds a permit from the response to its `acquire` until the call of its `release`. It may hold one from
 * the call of the first until the response to the second.
 *
 * `invalid`: more than `permits` were certainly held, an acquire was rejected although fewer can have been held, a client
 * released a permit that it did not hold, or a holder was told that it held none.
 * `vacuous`: nobody asked for a permit while all were certainly held.
 */
export const checker: Checker = columnChecker({
  name: "semaphore",
  summary: "clients never hold more permits than a semaphore has",
  options: {
    permits: { type: "integer", minimum: 1, description: "The number of permits of each key." },
  },
  required: ["permits"],
  functions: ["acquire", "release"],
  soundOnPrefix: true,
  advice: "Set a `rate`, so that clients keep their permits for a while, and use more `clients`",
  anomalyClasses: {
    "too-many-holders": {
      title: "Too many holders",
      meaning: "Clients held more permits at once than the semaphore has.",
    },
    "lost-permit": {
      title: "Lost permit",
      meaning:
        "The semaphore rejected a client although a permit was free, or forgot a permit that it had granted.",
    },
    "released-unheld-permit": {
      title: "Release without a permit",
      meaning: "The semaphore accepted a release from a client that held no permit.",
    },
  },
  checkOperations,
});

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const permits = Number(options["permits"]);
  if (!(permits >= 1)) throw new RangeError("the checker semaphore needs the option permits");
  const findings = new Findings();
  findForgotten(operations, findings);
  let contested = 0;
  for (const timeline of timelines(operations))
    contested += checkKey(operations, timeline, permits, findings);
  const common = {
    anomalies: findings.anomalies,
    stats: { contested, ...findings.totals(operations) },
    accounting: accountFor(operations, () => null),
  };
  const [first] = common.anomalies;
  if (first !== undefined) {
    const summary = `${plural(findings.count, "wrong response")}: ${first.reason}`;
    return { verdict: "invalid", summary, ...common };
  }
  if (contested === 0)
    return {
      verdict: "vacuous",
      summary: "no acquire began while all permits were held",
      ...common,
    };
  const summary = `never more than ${plural(permits, "holder")}, although ${plural(contested, "acquire")} began while all permits were held`;
  return { verdict: "valid", summary, ...common };
}

/** Finds the releases that were rejected as `not-held`, although their clients certainly held a permit. */
function findForgotten(operations: Operations, findings: Findings): void {
  const failed = failedOf(operations);
  const rowsOf = ({ count }: Operations) => Array.from({ length: count }, (_, row) => row);
  const is = (name: string, of: Operations, row: number) => of.functions[of.f[row] ?? 0] === name;
  const holderOf = ({ key, process }: Operations, row: number) => `${key[row]} ${process[row]}`;
  const denied = rowsOf(failed).filter(
    (row) => is("release", failed, row) && failed.errors[failed.error[row] ?? 0] === "not-held",
  );
  if (denied.length === 0) return;
  const byHolder = Map.groupBy(rowsOf(operations), (row) => holderOf(operations, row));
  for (const row of denied) {
    const own = (byHolder.get(holderOf(failed, row)) ?? []).filter(
      (one) => (operations.call[one] ?? 0) < (failed.call[row] ?? 0),
    );
    const granted = own.filter(
      (one) => is("acquire", operations, one) && operations.outcome[one] === outcomes.ok,
    );
    if (granted.length <= own.filter((one) => is("release", operations, one)).length) continue;
    const reason = `client ${failed.process[row]} was told that it held no permit, but its acquire had been acknowledged`;
    const anomaly = { kind: "broken-lock", class: "lost-permit", related: [], reason } as const;
    const related = granted.slice(-1).map((one) => operations.index[one] ?? 0);
    findings.add(
      "lost-permit",
      () => ({ ...anomalyAt(failed, row, anomaly), related }),
      failed.key[row],
    );
  }
}

/** Returns the number of acquires that began while all permits were certainly held. */
function checkKey(operations: Operations, timeline: Timeline, permits: number, findings: Findings) {
  const { f, functions, outcome, error, errors, process, call, index, key } = operations;
  const isAcquire = (row: number): boolean => functions[f[row] ?? 0] === "acquire";
  const report = (name: string, row: number, related: readonly number[], what: string): void => {
    const reason = `client ${process[row]} ${what}`;
    const anomaly = { kind: "broken-lock", class: name, related, reason } as const;
    findings.add(name, () => anomalyAt(operations, row, anomaly), key[row]);
  };
  /** The acquires whose permits are certainly held. */
  const held: number[] = [];
  const releasing = new Set<number>();
  let mayBeHeld = 0;
  /** The last moment at which all permits may have been held, unless they still may be. */
  let fullUntil = -1;
  let contested = 0;
  sweep(operations, timeline, {
    onCall(row) {
      if (isAcquire(row) && held.length >= permits) contested++;
      if (outcome[row] === outcomes.refused) return;
      const own = held.findIndex((one) => process[one] === process[row]);
      if (isAcquire(row)) mayBeHeld++;
      else if (own >= 0) {
        held.splice(own, 1);
        releasing.add(row);
      }
    },
    onReturn(row) {
      if (mayBeHeld >= permits) fullUntil = operations.return[row] ?? 0;
      if (outcome[row] !== outcomes.ok) {
        const isFull = outcome[row] === outcomes.refused && errors[error[row] ?? 0] === "held";
        if (!isAcquire(row) || !isFull || fullUntil > (call[row] ?? 0)) return;
        const what = `was told that no permit was free, but fewer than ${plural(permits, "permit")} can have been held at any time during its acquire`;
        report("lost-permit", row, held, what);
      } else if (isAcquire(row)) {
        const others = held.slice(0, permits);
        if (held.push(row) <= permits) return;
        const holders = others.map((one) => `client ${process[one]} (op ${index[one]})`);
        const what = `got a permit although the semaphore has only ${permits}, and ${holders.join(" and ")} had not begun to release theirs`;
        report("too-many-holders", row, others, what);
      } else if (releasing.delete(row)) mayBeHeld--;
      else report("released-unheld-permit", row, [], "released a permit that it did not hold");
    },
  });
  return contested;
}

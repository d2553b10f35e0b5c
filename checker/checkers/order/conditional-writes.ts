import { formatCount, plural, times } from "../../base/plural.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import type { Operations } from "../../history/operations.ts";
import { CheckedKeys, initialOption } from "../evidence/registers/check-keys.ts";
import { findReplacedTwice, proofOf, type Violation } from "../evidence/registers/effects.ts";
import type { Access, Register } from "../evidence/registers/register.ts";
import { versionedFunctions } from "../evidence/versions.ts";

/**
 * Checks that each `cas` or `put` with a version that took effect replaced a state that existed, and that no two replaced the
 * same state. Reads only prove that writes took effect, so they may be arbitrarily stale.
 *
 * `vacuous`: no conditional write is known to have taken effect.
 */
export const checker: Checker = columnChecker({
  name: "conditional-writes",
  summary: "no two acknowledged writes replaced the same version",
  options: { initial: initialOption },
  functions: versionedFunctions,
  checkOperations,
});

type Evaluation = {
  readonly judged: number;
  readonly twice: number;
  readonly violations: readonly Violation[];
};

function checkOperations(
  operations: Operations,
  options: CheckOptions,
  budget: Budget,
): CheckResult {
  const keys = new CheckedKeys<Evaluation>(operations, options, budget, {
    onRegister,
    onCollection: () => ({ judged: 0, twice: 0, violations: [] }),
    holds: ({ twice }) => twice === 0,
  });
  let [judged, twice] = [0, 0];
  for (const one of keys.evaluations) {
    judged += one.judged;
    twice += one.twice;
    keys.report(one.violations);
  }
  const writes = plural(judged, "conditional write");
  return keys.result({
    verdict: judged === 0 ? "vacuous" : "valid",
    summary:
      judged === 0
        ? "no conditional write was acknowledged"
        : `${writes}, no version replaced twice`,
    violated:
      twice === 0
        ? null
        : `${formatCount(twice)} of ${writes} replaced a version that was already replaced`,
    stats: { judged, twice },
  });
}

function onRegister(register: Register): Evaluation {
  const writes = register.accesses.filter((one) => one.condition !== null && one.knownBy !== null);
  const judged = writes.length;
  if (register.type === "versioned" || register.type === "numbered") {
    // The shared rule has reported these, because a version must name one state.
    return {
      judged,
      twice: judged - new Set(writes.map(({ version }) => version)).size,
      violations: [],
    };
  }
  const shared = findReplacedTwice(register, ({ shown }) => shown?.[0]);
  const isOpen = shared.length === 0 && writes.some(({ shown }) => shown === null);
  const violations = isOpen ? findShortages(register, writes) : shared;
  return { judged, twice: violations.length, violations };
}

/** Finds values that were replaced more often than they can have been written. The search would try every pairing first. */
function findShortages({ initial, accesses }: Register, writes: readonly Access[]): Violation[] {
  const sources = [initial, ...accesses.filter(({ kind }) => kind === "write")];
  const writers = Map.groupBy(sources, ({ value }): unknown => value);
  return [...Map.groupBy(writes, ({ condition }) => condition)].flatMap(([value, takers]) => {
    takers.sort((a, b) => a.doneBy - b.doneBy);
    const count = takers.findIndex(
      (one, at) => (writers.get(value)?.[at]?.call ?? Infinity) > one.doneBy,
    );
    const extra = takers[count];
    if (extra === undefined || count === 0) return [];
    const related = takers.slice(0, count).slice(-3).map(proofOf);
    const expected = (): string =>
      `${value} to be replaced no more often than it was written (${times(count)})`;
    return { kind: "duplicate-version", row: proofOf(extra), related, expected };
  });
}

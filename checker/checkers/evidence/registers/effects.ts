import type { Anomaly } from "../../../contracts/anomaly.ts";
import { never, valueAt } from "../../../history/operations.ts";
import { describeRow } from "../findings.ts";
import { expectedOfPhantom } from "../phantoms.ts";
import { hasVersion } from "../versions.ts";
import type { Access, Register } from "./register.ts";

// Reads and writes of one register are accesses. `shown` has the writes that explain an access's result or condition. This file
// sets `knownBy`, the operation that first proved a write's effect, and `doneBy`, the position by which it had taken effect.

/** An anomaly in rows. Its text is built on demand, because a search discards most violations. */
export type Violation = {
  readonly kind: Anomaly["kind"];
  readonly row: number;
  readonly related: readonly number[];
  readonly expected: () => string;
  /** Set if no single related operation contradicts `row`, so that a report must show them all. */
  readonly reason?: string | undefined;
};

/**
 * Works out from `shown` which writes took effect and by when, and returns what no store can have done, however stale its
 * reads are. A write took effect if it was acknowledged, or if a read or the condition of such a write shows it.
 */
export function traceEffects(register: Register): Violation[] {
  const { initial, accesses, witnesses } = register;
  for (const access of accesses) {
    access.knownBy = null;
    access.doneBy = never;
  }
  initial.doneBy = -1;
  const violations: Violation[] = [];
  for (const witness of witnesses) {
    if (witness.kind !== "read") prove(witness, witness);
    else if (witness.shown?.length === 0) violations.push(phantom(register, witness, witness));
    else for (const write of witness.shown ?? []) prove(write, witness);
  }
  if (register.type !== "versioned" && register.type !== "numbered") return violations;
  return [...violations, ...findReplacedTwice(register, ({ condition }) => condition ?? undefined)];

  /** Follows a chain of conditions backwards. It must not form a cycle, or need a write that was called too late. */
  function prove(last: Access, witness: Access): void {
    const visit = {};
    let by = witness.end;
    for (let write: Access | undefined = last; write !== undefined; write = write.shown?.[0]) {
      by = Math.min(by, write.end);
      if (by >= write.doneBy) return;
      write.doneBy = by;
      write.knownBy ??= witness;
      write.visit = visit;
      if (write.shown === null) return;
      const source: Access | undefined = write.shown[0];
      if (source !== undefined && source.call < by && source.visit !== visit) continue;
      violations.push(phantom(register, witness, write));
      return;
    }
  }
}

/** `witness` proves that `observer` saw a state that nothing explains. */
function phantom({ operations, type }: Register, witness: Access, observer: Access): Violation {
  const { row } = witness;
  const expected = (): string => {
    if (observer.kind !== "read") {
      const write = observer === witness ? "" : ` (${describeRow(operations, observer.row)})`;
      return `no effect of a write that requires ${conditionOf(observer)}, which the key never had by then${write}`;
    }
    const result = valueAt(operations.values, operations.output, row);
    const value = type !== "register" && hasVersion(result) ? result.value : result;
    return (
      expectedOfPhantom(operations, row, value) ??
      "the initial value, or a value that clients had written"
    );
  };
  return { kind: "phantom", row, related: [observer.row], expected };
}

/** Finds conditional writes that took effect on the same state. `stateOf` identifies that state, or returns undefined. */
export function findReplacedTwice(
  { operations, accesses }: Register,
  stateOf: (write: Access) => unknown,
): Violation[] {
  const violations: Violation[] = [];
  const replacedBy = new Map<unknown, Access>();
  for (const write of accesses) {
    const state = stateOf(write);
    if (write.knownBy === null || state === undefined) continue;
    const first = replacedBy.getOrInsert(state, write);
    if (first === write) continue;
    violations.push({
      kind: "duplicate-version",
      row: proofOf(write),
      related: [first.row, proofOf(first), write.row],
      expected: () =>
        `${conditionOf(write)} to be replaced only once (${describeRow(operations, first.row)})`,
    });
  }
  return violations;
}

/** The row that proves most directly that a write took effect. */
export function proofOf({ isCertain, row, knownBy }: Access): number {
  return isCertain ? row : (knownBy?.row ?? row);
}

function conditionOf({ condition }: Access): string {
  return typeof condition === "number" ? `version ${condition}` : String(condition);
}

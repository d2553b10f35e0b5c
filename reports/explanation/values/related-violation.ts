import type { PairedOperation } from "../../operations/operation.ts";
import { endOf } from "../anomaly-analysis.ts";
import type { Serving } from "../nodes/serving-role.ts";
import {
  type InvariantViolation,
  invariantOf,
  type NearViolation,
} from "../raft/broken-invariant.ts";

/** An operation with the role of the node that served it. */
export type Served = {
  readonly operation: PairedOperation | null;
  readonly serving: Serving | null;
};

/** The operation that a node served from a state that had already diverged. Such a state stays wrong. */
export function answeredFrom(
  violation: InvariantViolation,
  served: readonly Served[],
): PairedOperation | null {
  if (invariantOf(violation)?.name !== "equal-state") return null;
  const { nodes = [], time = 0 } = violation;
  const found = served.find(
    ({ operation }) => operation !== null && operation.node === nodes[0] && time <= operation.call,
  );
  return found?.operation ?? null;
}

/**
 * Picks the violation that is related to an anomaly that clients saw. Candidates concern a node that served one of its
 * operations: its election in that term, a violation on entering that role, or an entry during the operation. The election of
 * the culprit's node wins, then the earliest, then an election over an entry. Without a candidate, it returns the run's first
 * violation, which may be unrelated.
 */
export function bearingOn(
  first: InvariantViolation,
  served: readonly Served[],
): InvariantViolation {
  if (answeredFrom(first, served) !== null) {
    // The other violations follow from this one.
    const { violations: _, ...cause } = first;
    return cause;
  }
  const ends = served.flatMap(({ operation }) => (operation === null ? [] : [endOf(operation)]));
  const until = Math.max(...ends);
  // A node that was wrongly elected when it gave the last response had lost the earlier state.
  const [last] = served;
  const isElected = (violation: NearViolation): boolean =>
    last !== undefined && violation.index === undefined && isOf(violation, last);
  const found = (first.near ?? [])
    .filter((violation) => (violation.time ?? 0) <= until)
    .filter((violation) => served.some((one) => isOf(violation, one)))
    .sort(
      (a, b) =>
        Number(isElected(b)) - Number(isElected(a)) ||
        (a.time ?? 0) - (b.time ?? 0) ||
        rankOf(a) - rankOf(b),
    );
  const [best] = found;
  if (best === undefined) return first;
  return {
    ...best,
    isOne: true,
    ...(first.violations === undefined ? {} : { violations: first.violations }),
  };
}

function isOf(
  { term, index, nodes = [], time = 0 }: NearViolation,
  { operation, serving }: Served,
): boolean {
  if (operation === null || operation.node === null || nodes[0] !== operation.node) return false;
  if (index === undefined) return term !== undefined && serving?.term === term;
  if (serving?.since === time) return true;
  return time >= operation.call && time <= endOf(operation);
}

/** Election violations rank before violations by an elected leader. */
function rankOf({ index, nodes = [] }: NearViolation): number {
  return (index === undefined ? 0 : 10) + nodes.length;
}

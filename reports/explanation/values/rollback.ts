import { lagNsMax } from "porcupine-ts/internal";
import type { PairedOperation } from "../../operations/operation.ts";
import { asVersioned, isRead } from "../../wording/describe.ts";
import { isByPosition } from "../../wording/notation.ts";
import { type AnomalyAnalysis, endOf, isBefore, noKey } from "../anomaly-analysis.ts";
import type { RunFacts } from "../run-facts.ts";
import { valueWritten } from "./value-written.ts";
import { isSame, versionKnown } from "./versions.ts";

// Two contradicting responses look the same whether a node lags, two nodes lead, or the store lost writes. What happens to the
// key afterwards decides: only after a rollback does the newer state never return, while the store continues from the older one.

type Operations = readonly PairedOperation[];
type Facts = Pick<RunFacts, "lookup" | "bands" | "nodes"> & {
  /** Whether the final reads of the check lack acknowledged writes. */
  readonly hasLosses?: boolean;
};
type Pair = { readonly earlier: PairedOperation; readonly later: PairedOperation };

/** Fewer reads may be ordinary replication lag, and so may an old value that lasts for less than `lagNsMax`. */
const readsMin = 2;

/** Whether an apparent stale read or split brain is a loss of writes. False if the history does not show it. */
export function isRollback(
  { class: kind, culprit, rival }: AnomalyAnalysis,
  facts: Facts,
): boolean {
  if (!["stale-read", "non-monotonic-read", "split-brain"].includes(kind)) return false;
  if (culprit === null || rival === null) return false;
  const [earlier, later] = isBefore(rival, culprit) ? [rival, culprit] : [culprit, rival];
  if (!isBefore(earlier, later)) return false;
  const onKey = facts.lookup.onKey(culprit.key ?? noKey);
  // A later read of a list or set shows directly whether an element is lost.
  if (onKey.some(({ f }) => f === "append" || f === "add")) return false;
  if (kind === "split-brain") return isReplaced({ earlier, later }, onKey, facts);
  // The checker may name any of the reads of the old value.
  const first = onKey.find(
    (one) => isServed(one) && isBefore(earlier, one) && isSame(valueAfter(one), valueAfter(later)),
  );
  return later === culprit && isBackForGood({ earlier, later: first ?? later }, onKey, facts);
}

function isServed({ outcome, error }: PairedOperation): boolean {
  return outcome === "ok" || error === "ErrNoKey";
}

/** The value that a register had after the operation. Null if it was absent. */
export function valueAfter(operation: PairedOperation): unknown {
  if (operation.error === "ErrNoKey") return null;
  if (!isRead(operation)) return valueWritten(operation);
  return (asVersioned(operation.output) ?? { value: operation.output }).value ?? null;
}

/** In a split brain, the first node continues to serve its own side. After a rollback, it is silent or follows the other side. */
function isReplaced(pair: Pair, onKey: Operations, facts: Facts): boolean {
  const { earlier, later } = pair;
  const served = onKey.filter(({ outcome }) => outcome === "ok");
  if (served.some((one) => differ(one, earlier) && !isBefore(earlier, one))) return false;
  const after = served.filter((one) => endOf(one) > later.call);
  if (after.length < readsMin && faultOn(earlier.node, ["down"], pair, facts) === undefined)
    return false;
  const next = after.find(({ node }) => node === earlier.node);
  if (next === undefined) return true;
  const others = after.filter(({ node }) => node !== earlier.node);
  const goesBack = (first: PairedOperation, second: PairedOperation): boolean =>
    isBefore(first, second) && versionKnown(first) > versionKnown(second);
  return !others.some((one) => differ(one, next) || goesBack(one, next) || goesBack(next, one));
}

/** Whether the operations have different values for one version. */
function differ(one: PairedOperation, other: PairedOperation): boolean {
  const version = versionKnown(one);
  return (
    version > 0 && version === versionKnown(other) && !isSame(valueAfter(one), valueAfter(other))
  );
}

/** Whether the key returned to the old value that `later` saw, and the newer value of `earlier` was never seen again. */
function isBackForGood(pair: Pair, onKey: Operations, facts: Facts): boolean {
  const { earlier, later } = pair;
  const served = onKey.filter(isServed);
  const after = served.filter((one) => endOf(one) >= later.call);
  const isOld = (one: PairedOperation): boolean => isSame(valueAfter(one), valueAfter(later));
  const reads = after.filter(isRead);
  const old = reads.filter(isOld);
  const last = old.at(-1) ?? later;
  const fresh = onKey.filter(
    (one) => !isRead(one) && (one.outcome === "info" || !isBefore(one, last)),
  );
  const freshValues = new Set(fresh.map((one) => JSON.stringify(valueAfter(one))));
  freshValues.delete(JSON.stringify(valueAfter(earlier)));
  const hasReturned = (read: PairedOperation): boolean =>
    !isOld(read) && (isBefore(read, last) || !freshValues.has(JSON.stringify(valueAfter(read))));
  if (reads.some(hasReturned)) return false;

  // A version, or the condition of a write, shows from which state the store continued.
  const next = after.find((one) => !isOld(one));
  if (next !== undefined && versionKnown(next) > 0) {
    return served.some((one) => isBefore(one, later) && differ(one, next));
  }
  if (next?.f === "cas" && Array.isArray(next.input))
    return isSame(next.input[0], valueAfter(later));

  // A key that is no longer written may get only one more read, the final one.
  const isLate = last.call - endOf(earlier) >= lagNsMax;
  if (facts.hasLosses && next === undefined && isLate && !isByPosition()) {
    // A write that was wrongly recorded as failed would explain the old value too.
    if (
      !onKey.some((one) => !isServed(one) && !isRead(one) && isOld(one) && isBefore(earlier, one))
    )
      return true;
  }

  const restarts = [earlier, later].map(({ node }) => faultOn(node, ["down"], pair, facts));
  if (!restarts.includes(undefined)) return true;
  const failover = faultOn(earlier.node, ["down", "cut", "paused"], pair, facts);
  const isSuccessor = later.node !== earlier.node && (next ?? last).node === later.node;
  if (failover !== undefined && isSuccessor && later.call - failover.from >= lagNsMax) {
    if (faultOn(later.node, ["cut", "paused"], pair, facts) === undefined) return true;
  }
  const oldNodes = new Set(old.map(({ node }) => node));
  const isEverywhere = [earlier, ...reads].every(({ node }) => oldNodes.has(node));
  const isLasting = next === undefined || isLate;
  return old.length >= readsMin && isEverywhere && isLasting;
}

/** A fault that put the node into one of these states between the two operations. If the node is not recorded, it must hit all. */
function faultOn(
  node: string | null,
  states: readonly string[],
  { earlier, later }: Pair,
  { bands, nodes = [] }: Facts,
) {
  const suspects = node === null && nodes.length > 0 ? nodes : [node];
  return bands.find(
    ({ effective, from, to, touched }) =>
      effective === true &&
      earlier.call < to &&
      from < later.call &&
      suspects.every((name) =>
        touched.some((one) => one.node === name && states.includes(one.state)),
      ),
  );
}

import type { PairedOperation } from "../../operations/operation.ts";
import { versionStated } from "../../operations/request-attempts.ts";
import { asVersioned, formatValue, isRead } from "../../wording/describe.ts";
import { type Case, endOf, fromNode, momentOf, who } from "../anomaly-analysis.ts";
import { attemptsOf } from "./resends.ts";

/** The version that certainly existed when the operation returned, because it read or created that version. -1 if unknown. */
export function versionKnown(operation: PairedOperation): number {
  if (operation.outcome !== "ok") return -1;
  if (isRead(operation)) return asVersioned(operation.output)?.version ?? -1;
  const versioned = asVersioned(operation.input);
  return versioned === null ? -1 : versioned.version + 1;
}

export function valueKnown(operation: PairedOperation): unknown {
  return asVersioned(isRead(operation) ? operation.output : operation.input)?.value;
}

/**
 * The version that an acknowledged put really created: the version in its response, or failing that the version at which its
 * unique value was read. Null if unknown.
 */
export function versionMade(put: PairedOperation, { lookup, copies }: Case): number | null {
  const stated = versionStated(attemptsOf(put, copies));
  if (stated !== null) return stated;
  const value = valueKnown(put);
  const same = lookup.onKey(put.key ?? "").filter((other) => isSame(valueKnown(other), value));
  if (same.some((other) => !isRead(other) && other.index !== put.index)) return null;
  const read = same.find((other) => isRead(other) && other.outcome === "ok");
  return read === undefined ? null : versionKnown(read);
}

/** Describes how a client learned that `version` exists, which contradicts the culprit. */
export function knownOf(
  rival: PairedOperation,
  culprit: PairedOperation,
  version: number = versionKnown(rival),
): string {
  const at = momentOf(rival, culprit);
  const isEarlier = endOf(rival) < culprit.call;
  if (!isRead(rival)) {
    return `version ${version} ${isEarlier ? "had been" : "was"} acknowledged to ${who(rival)} at ${at}`;
  }
  const client = rival.process === culprit.process ? "the same client" : who(rival);
  const value = formatValue(valueKnown(rival));
  return `${client} ${isEarlier ? "had already read" : "read"} version ${version} (${value})${fromNode(rival)} at ${at}`;
}

/** Whether different nodes of one shard served the two operations. */
export function areApart(one: PairedOperation, other: PairedOperation): boolean {
  if (one.shard !== other.shard) return false;
  return one.node !== null && other.node !== null && one.node !== other.node;
}

export function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

import type { PairedOperation } from "../../operations/operation.ts";
import { formatKey, formatTook, formatValue } from "../../wording/describe.ts";
import {
  type Case,
  type Diagnosed,
  endOf,
  isBefore,
  momentOf,
  named,
  nodeOf,
  overlapOf,
  type Said,
  who,
} from "../anomaly-analysis.ts";
import { asAcknowledged } from "./resends.ts";
import { areApart, knownOf, valueKnown, versionKnown, versionMade } from "./versions.ts";

// Words the anomalies in which a versioned store accepted a conditional put that it should have rejected. The culprit is the
// operation that cannot be ordered, and the rival contradicts it. `versionKnown` is the version that a put should create, and
// `versionMade` is the one that it really created. Two operations `areApart` if different nodes of one shard served them.

export function twoPuts(one: Diagnosed, rival: PairedOperation): Said {
  const { culprit } = one;
  if (!areApart(rival, culprit))
    return acceptedTwice(one, [rival, culprit], versionKnown(culprit) - 1);
  const had = isBefore(rival, culprit) ? "had acknowledged" : "acknowledged";
  return {
    class: "split-brain",
    text:
      `${createdClaim(culprit, rival)}, but ${nodeOf(rival)} ${had} ${who(rival)}'s put of ` +
      `${formatValue(valueKnown(rival))} as the same version at ${momentOf(rival, culprit)}`,
  };
}

function createdClaim(put: PairedOperation, other: PairedOperation): string {
  return `${nodeOf(put)} acknowledged ${who(put)}'s put ${formatKey(put.key ?? "it")} = ${formatValue(valueKnown(put))} as version ${versionKnown(put)} at ${momentOf(put, other)}`;
}

export function acceptedClaim(put: PairedOperation, other: PairedOperation): string {
  return `${nodeOf(put)} acknowledged ${named(put)} at ${momentOf(put, other)}`;
}

/**
 * Explains two puts at `version` that one node acknowledged. If they overlapped, they raced between check and store. Otherwise
 * the second was stale, or the result of the first had been lost.
 */
export function acceptedTwice(
  one: Case,
  puts: readonly [PairedOperation, PairedOperation],
  version: number,
): Said {
  const [first, second] = puts
    .map((put) => asAcknowledged(put, one.copies))
    .sort((a, b) => endOf(a) - endOf(b)) as [PairedOperation, PairedOperation];
  const isBeyond = (put: PairedOperation): boolean => (versionMade(put, one) ?? 0) > version + 1;
  if (isBeyond(second)) return staleWrite(one, second, first);
  if (isBeyond(first)) return staleWrite(one, first, second);
  const describePut = (put: PairedOperation, other: PairedOperation, was: string): string =>
    `${who(put)}'s put of ${formatValue(valueKnown(put))}${was} at ${momentOf(put, other)}`;
  const overlap = overlapOf(first, second);
  if (overlap === 0) {
    if (versionMade(second, one) === null) return staleWrite(one, second, first);
    const earlier = describePut(first, second, " had been acknowledged as that version");
    return { class: "lost-write", text: `${createdClaim(second, first)}, but ${earlier}` };
  }
  const key = formatKey(second.key ?? "the key");
  const aim = version === 0 ? `create ${key}` : `replace version ${version} of ${key}`;
  return {
    class: "duplicate-version",
    text:
      `${nodeOf(second)} accepted two puts that both ${aim}, in requests that overlapped by ${formatTook(overlap)}; ` +
      `${describePut(first, second, " was acknowledged")} and ${describePut(second, first, "")}`,
  };
}

/**
 * A put that was accepted at a version other than the one it requested, or after that version was known to be gone. `other` is
 * the operation that had seen a later version.
 */
export function staleWrite(one: Case, put: PairedOperation, other: PairedOperation): Said {
  const condition = versionKnown(put) - 1;
  const asked = condition === 0 ? "an absent key" : `version ${condition}`;
  const claim = `${who(put)}'s put ${formatKey(put.key ?? "it")} = ${formatValue(valueKnown(put))} required ${asked}, but ${nodeOf(put)} accepted it`;
  const made = versionMade(put, one);
  const known = knownOf(other, put, versionMade(other, one) ?? versionKnown(other));
  const at = momentOf(put, other);
  const text =
    made === null
      ? `${claim} at ${at}, after ${known}`
      : `${claim} as version ${made} at ${at}; ${known}`;
  return { class: "stale-write", text };
}

/** A put that was accepted after a later version was known. Either the put was stale, or that version had been lost. */
export function overtakenPut(one: Diagnosed, rival: PairedOperation): Said {
  const { culprit } = one;
  const made = versionMade(culprit, one);
  const isStale = made === null ? !areApart(rival, culprit) : made > versionKnown(culprit);
  if (isStale) return staleWrite(one, culprit, rival);
  const text = `${acceptedClaim(culprit, rival)}, but ${knownOf(rival, culprit)}`;
  return { class: "lost-write", text };
}

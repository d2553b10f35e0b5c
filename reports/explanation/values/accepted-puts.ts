import type { PairedOperation } from "../../operations/operation.ts";
import { formatKey, formatTook, formatValue, isRead } from "../../wording/describe.ts";
import {
  type Case,
  type Explanation,
  endOf,
  fromNode,
  isBefore,
  momentOf,
  named,
  nodeOf,
  overlapOf,
  who,
} from "../anomaly-analysis.ts";
import { asAcknowledged } from "./resends.ts";
import {
  areApart,
  isSame,
  knownOf,
  newerThan,
  valueKnown,
  versionKnown,
  versionMade,
} from "./versions.ts";

/** Two puts were acknowledged for one version. */
export function rivalPut(one: Case, version: number): Explanation | null {
  const { culprit, others } = one;
  const rival = others.find(
    (other) => !isRead(other) && other.outcome === "ok" && versionKnown(other) === version + 1,
  );
  if (rival === undefined) return null;
  if (!areApart(rival, culprit)) return { ...acceptedTwice(one, [rival, culprit], version), rival };
  const had = isBefore(rival, culprit) ? "had acknowledged" : "acknowledged";
  return {
    class: "split-brain",
    text:
      `${nodeOf(culprit)} acknowledged ${who(culprit)}'s put ${formatKey(culprit.key ?? "it")} = ${formatValue(valueKnown(culprit))} as version ` +
      `${version + 1} at ${momentOf(culprit, rival)}, but ${nodeOf(rival)} ${had} ${who(rival)}'s put of ` +
      `${formatValue(valueKnown(rival))} as the same version at ${momentOf(rival, culprit)}`,
    rival,
  };
}

/**
 * Explains two puts at `version` that one node acknowledged. If they overlapped, they raced between check and store. Otherwise
 * the second was stale, or the result of the first had been lost.
 */
export function acceptedTwice(
  one: Case,
  puts: readonly [PairedOperation, PairedOperation],
  version: number,
): Pick<Explanation, "class" | "text"> {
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
    return {
      class: "lost-write",
      text:
        `${nodeOf(second)} acknowledged ${who(second)}'s put ${formatKey(second.key ?? "it")} = ${formatValue(valueKnown(second))} as version ` +
        `${version + 1} at ${momentOf(second, first)}, but ${describePut(first, second, " had been acknowledged as that version")}`,
    };
  }
  const key = formatKey(second.key ?? "the key");
  const aim = version === 0 ? `create ${key}` : `replace version ${version} of ${key}`;
  return {
    class: "duplicate-version",
    text:
      `${nodeOf(second)} accepted two puts that both ${aim}, in calls that overlapped by ${formatTook(overlap)}; ` +
      `${describePut(first, second, " was acknowledged")} and ${describePut(second, first, "")}`,
  };
}

/**
 * A put that was accepted at a version other than the one it requested, or after that version was known to be gone. `other` is
 * the operation that had seen a later version.
 */
export function staleWrite(
  one: Case,
  put: PairedOperation,
  other: PairedOperation,
): Pick<Explanation, "class" | "text"> {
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

/** Detects that a later version, or another value for the put's new version, was known before the put was sent. */
export function overtakenPut(one: Case, version: number): Explanation | null {
  const { culprit, others } = one;
  const claim = (rival: PairedOperation): string =>
    `${nodeOf(culprit)} acknowledged ${named(culprit)} at ${momentOf(culprit, rival)}`;
  const newer = newerThan(one, version);
  if (newer !== undefined) {
    const made = versionMade(culprit, one);
    const isStale = made === null ? !areApart(newer, culprit) : made > version + 1;
    if (isStale) return { ...staleWrite(one, culprit, newer), rival: newer };
    const text = `${claim(newer)}, but ${knownOf(newer, culprit)}`;
    return { class: "lost-write", text, rival: newer };
  }
  const reader = others.find(
    (other) =>
      versionKnown(other) === version + 1 && !isSame(valueKnown(other), valueKnown(culprit)),
  );
  if (reader === undefined) return null;
  const value = formatValue(valueKnown(reader));
  return {
    class: areApart(reader, culprit) ? "split-brain" : "duplicate-version",
    text: `${claim(reader)}, but ${who(reader)} read version ${version + 1} as ${value}${fromNode(reader)} at ${momentOf(reader, culprit)}`,
    rival: reader,
  };
}

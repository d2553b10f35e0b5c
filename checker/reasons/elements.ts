import { canonicalJson } from "../base/json.ts";
import { times } from "../base/plural.ts";
import type { Operation } from "../history/operation.ts";
import type { Diagnose, Evidence, Finding } from "./finding.ts";
import { at, isBefore, isDone, isSameClientsRead, orderOf, whom } from "./wording.ts";

// Explains why a read of a list or a set is not linearizable. The `culprit` is that read, `others` are the other operations of
// the anomaly, and the `rival` is the one that contradicts the culprit most directly.

export const diagnoseList: Diagnose = (evidence) =>
  diagnoseElements(evidence, "append") ?? twoOrders(evidence);

export const diagnoseSet: Diagnose = (evidence) => diagnoseElements(evidence, "add");

/** A read can have several flaws. An anomaly that names the write of a missing element is not about an unwritten one. */
function diagnoseElements(evidence: Evidence, add: Add): Finding | undefined {
  const found = excess(evidence, add);
  return found?.kind === "duplicate" ? found : (missing(evidence, add) ?? found);
}

/** The function that adds an element: `append` for a list, and `add` for a set. */
type Add = "append" | "add";

/** The elements that a read saw, as canonical JSON; `undefined` for any other operation. */
export function seenBy({ f, outcome, output, error }: Operation): readonly string[] | undefined {
  if (f !== "read" || (outcome !== "ok" && error !== "ErrNoKey")) return undefined;
  return Array.isArray(output) ? output.map(canonicalJson) : [];
}

/** How often each element is there. */
export function countsOf(elements: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const element of elements) counts.set(element, (counts.get(element) ?? 0) + 1);
  return counts;
}

export function elementOf({ input }: Operation): string {
  return canonicalJson(input);
}

/** A read that has an element more often than the calls so far allow. */
function excess({ culprit, history }: Evidence, add: Add): Finding | undefined {
  const adds = Map.groupBy(
    history.filter((one) => one.f === add && one.outcome !== "refused" && !isBefore(culprit, one)),
    elementOf,
  );
  const counts = countsOf(seenBy(culprit) ?? []);
  for (const [element, count] of counts) {
    const own = adds.get(element) ?? [];
    const allowed = add === "add" ? 1 : own.length;
    if (own.length === 0 || count <= allowed) continue;
    const why =
      add === "add"
        ? "more than once, but a set has no duplicates"
        : `${count} times, but it had been appended ${times(allowed)} at most`;
    return {
      kind: "duplicate",
      pattern: "repeated-element",
      rival: own[0],
      element,
      expected: `${element} ${times(allowed)} at most`,
      reason: `${at(culprit)} saw ${element} ${why}`,
    };
  }
  const element = [...counts.keys()].find((one) => !adds.has(one));
  if (element === undefined) return undefined;
  const why = `no client had tried to ${add}`;
  return {
    kind: "phantom",
    pattern: "unwritten-element",
    element,
    expected: `no ${element}, because ${why} it`,
    reason: `${at(culprit)} saw ${element}, but ${why} it by then`,
  };
}

/** A read that lacks an element that was acknowledged or read earlier. */
function missing({ culprit, others, history }: Evidence, add: Add): Finding | undefined {
  const list = seenBy(culprit);
  if (list === undefined) return undefined;
  const seen = new Set(list);
  for (const rival of others.filter((one) => isDone(one) && isBefore(one, culprit))) {
    const isAdd = rival.f === add;
    const element = (isAdd ? [elementOf(rival)] : seenBy(rival))?.find((one) => !seen.has(one));
    if (element === undefined) continue;
    const adds = history.filter((one) => one.f === add && elementOf(one) === element);
    const which = adds.length > 1 ? ` (one of several such ${add}s)` : "";
    const did = isAdd ? `its ${add}${which} had been acknowledged to` : "it had been read by";
    return {
      kind: isAdd ? "lost-write" : add === "add" ? "stale-read" : "unordered",
      pattern: "missing-element",
      class: isSameClientsRead(rival, culprit) ? "non-monotonic-read" : "stale-read",
      rival,
      source: adds.find((one) => !isBefore(culprit, one)),
      element,
      expected: `a result with ${element}, which was already there`,
      reason: `${at(culprit)} did not see ${element}, but ${did} ${whom(rival)} before the read was called (${orderOf(rival, culprit)})`,
    };
  }
  return undefined;
}

/** Two reads where neither is a prefix of the other. */
function twoOrders({ culprit, others }: Evidence): Finding | undefined {
  const seen = seenBy(culprit) ?? [];
  for (const rival of others) {
    const known = seenBy(rival) ?? [];
    const place = known.findIndex((element, i) => i < seen.length && element !== seen[i]);
    if (place === -1) continue;
    return {
      kind: "unordered",
      pattern: "two-orders",
      class: "lost-write",
      rival,
      expected: "a list that extends every other read or is a prefix of it",
      reason:
        `a list only grows at its end, but element ${place + 1} is ${known[place]} for ${at(rival)} ` +
        `and ${seen[place]} for ${at(culprit)}`,
    };
  }
  return undefined;
}

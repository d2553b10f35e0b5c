import { fieldsOf, isSameJson } from "../base/json.ts";
import type { Operation } from "../history/operation.ts";
import type { Diagnose, Evidence, Finding } from "./finding.ts";
import { at, isBefore, isDone, isSameClientsRead, orderOf, whom } from "./wording.ts";

// Explains why a history of `versioned-kv` is not linearizable. The `culprit` is the operation whose result no order explains,
// and its `rival` contradicts it most directly. The first pattern that matches names the anomaly.

export const diagnoseVersions: Diagnose = (evidence) =>
  twoPuts(evidence) ??
  olderVersion(evidence) ??
  unwrittenValue(evidence) ??
  twoValues(evidence) ??
  leftVersion(evidence) ??
  wrongRejection(evidence);

/** Two acknowledged puts that replaced the same version. The version that they created need not be the next one. */
function twoPuts({ culprit, others }: Evidence): Finding | undefined {
  const version = versionOf(culprit.input);
  const isIt = (put: Operation): boolean =>
    put.f === "put" && isDone(put) && versionOf(put.input) === version;
  const rival = others.find(isIt);
  if (rival === undefined || !isIt(culprit)) return undefined;
  const describe = (put: Operation): string =>
    `${at(put)} (${shownValue(put.input)}, client ${put.process})`;
  return {
    kind: "duplicate-version",
    pattern: "two-puts",
    rival,
    expected: `version ${version + 1} to be created only once`,
    reason:
      `${describe(rival)} and ${describe(culprit)} were both acknowledged at version ${version}, ` +
      "but only one put can have replaced it",
  };
}

/** The rival is the client's own earlier read, or else the operation that shows the newest version. */
function olderVersion({ culprit, others, history }: Evidence): Finding | undefined {
  const newer = others
    .filter((one) => isDone(one) && isBefore(one, culprit) && atLeast(one) > atMost(culprit))
    .sort((a, b) => atLeast(a) - atLeast(b));
  const own = newer.find((one) => one.f === "get" && isSameClientsRead(one, culprit));
  const rival = own ?? newer.at(-1);
  // No state has a value at version 0, so such a result is not merely old.
  const isImpossible = atLeast(culprit) === 0 && isDone(culprit) && contentOf(culprit) != null;
  if (rival === undefined || isImpossible) return undefined;
  const found = { rival, reason: reasonOfOlder(rival, culprit) };
  if (culprit.f === "put" && isDone(culprit)) {
    const kind = atLeast(rival) === atLeast(culprit) ? "duplicate-version" : "lost-write";
    const expected = `a rejection, because version ${atLeast(rival)} already existed`;
    return { ...found, kind, pattern: "overtaken-put", class: "stale-write", expected };
  }
  return {
    ...found,
    kind: culprit.f === "get" ? "stale-read" : "unordered",
    pattern: "older-version",
    class: own ? "non-monotonic-read" : "stale-read",
    source: writerOf(culprit, history),
    expected: `version ${atLeast(rival)} or later, which already existed`,
  };
}

export function reasonOfOlder(first: Operation, second: Operation): string {
  return (
    `${at(second)} ${resultOf(second)}, but version ${atLeast(first)} had been ${known(first)} ` +
    `${whom(first)} before the ${second.f} was called (${orderOf(first, second)})`
  );
}

function unwrittenValue({ culprit, history }: Evidence): Finding | undefined {
  if (culprit.f !== "get" || !isDone(culprit) || writerOf(culprit, history)) return undefined;
  const [version, value] = [atLeast(culprit), shownValue(culprit.output)];
  if (version === 0 && (contentOf(culprit) ?? null) === null) return undefined;
  const why =
    version === 0
      ? "which has no value"
      : `but no operation that puts ${value} at version ${version - 1} had been called by then`;
  return {
    kind: "phantom",
    pattern: "unwritten-value",
    expected: `no client had put ${value} at version ${version} by then`,
    reason: `${at(culprit)} saw ${value} at version ${version}, ${why}`,
  };
}

/** Two operations that report the same version with different values. An acknowledged put is the better rival. */
function twoValues({ culprit, others, history }: Evidence): Finding | undefined {
  const version = atLeast(culprit);
  const rivals = others.filter(
    (one) =>
      isDone(one) && atLeast(one) === version && !isSameJson(contentOf(one), contentOf(culprit)),
  );
  const rival = rivals.find(({ f }) => f === "put") ?? rivals[0];
  if (rival === undefined || !isDone(culprit)) return undefined;
  const describe = (one: Operation): string => {
    const put = writerOf(one, history);
    const origin = put ? ` (from the put at index ${put.index}, client ${put.process})` : "";
    return `${at(one)} ${one.f === "put" ? "created" : "saw"} it with ${JSON.stringify(contentOf(one))}${origin}`;
  };
  return {
    kind: "duplicate-version",
    pattern: "two-values",
    rival,
    source: writerOf(culprit, history),
    expected: `version ${version} to be created only once`,
    reason: `version ${version} can have only one value, but ${describe(rival)} and ${describe(culprit)}`,
  };
}

/** An earlier put at the version that was read ended with an error that means that the key had left that version. */
function leftVersion({ culprit, others }: Evidence): Finding | undefined {
  const version = atMost(culprit);
  const rival = others.findLast(
    (put) =>
      isBefore(put, culprit) &&
      versionOf(put.input) === version &&
      (put.error === "ErrVersion" || put.error === "ErrMaybe"),
  );
  if (rival === undefined || culprit.f !== "get") return undefined;
  const expected = `a version after ${version}`;
  return { kind: "unordered", pattern: "left-version", class: "stale-read", rival, expected };
}

/** A put that was rejected at a version that the key had reached. */
function wrongRejection({ culprit, others }: Evidence): Finding | undefined {
  if (culprit.f !== "put" || isDone(culprit) || culprit.error === "ErrNoKey") return undefined;
  const version = versionOf(culprit.input);
  const rival = others.findLast(
    (one) => isDone(one) && isBefore(one, culprit) && atLeast(one) === version,
  );
  if (rival === undefined) return undefined;
  const expected = `success, because the key had version ${version}`;
  return { kind: "unordered", pattern: "wrong-rejection", class: "wrong-error", rival, expected };
}

/** The put that can have written what an operation read. */
function writerOf(read: Operation, history: Evidence["history"]): Operation | undefined {
  if (read.f !== "get") return undefined;
  return history.find(
    (put) =>
      put.f === "put" &&
      put.outcome !== "refused" &&
      versionOf(put.input) === versionOf(read.output) - 1 &&
      isSameJson(contentOf(put), contentOf(read)) &&
      !isBefore(read, put),
  );
}

/** The value that was read or put. */
function contentOf({ f, input, output }: Operation): unknown {
  return fieldsOf(f === "get" ? output : input)["value"];
}

/** The version was this or a later one when the operation returned. */
export function atLeast({ f, outcome, error, input, output }: Operation): number {
  if (f === "get") return outcome === "ok" ? versionOf(output) : 0;
  if (outcome === "ok") return versionOf(input) + 1;
  if (error !== "ErrVersion") return 0;
  // The key existed, with a version other than the one that the put named.
  return versionOf(input) === 1 ? 2 : 1;
}

/** The version was this or an earlier one when the operation was called. */
export function atMost(operation: Operation): number {
  const { f, outcome, error, input, output } = operation;
  if (outcome === "refused") return f === "get" || error === "ErrNoKey" ? 0 : Infinity;
  if (outcome !== "ok") return Infinity;
  return versionOf(f === "get" ? output : input);
}

export function versionOf(value: unknown): number {
  return Number(fieldsOf(value)["version"]);
}

export function shownValue(value: unknown): string {
  return JSON.stringify(fieldsOf(value)["value"]);
}

export function resultOf({ f, outcome, error, input, output }: Operation): string {
  if (outcome === "refused") {
    return f === "get" || error === "ErrNoKey"
      ? "found no value"
      : `was rejected at version ${versionOf(input)}`;
  }
  if (f === "put") return `took effect at version ${versionOf(input)}`;
  return versionOf(output) === 0 ? "saw no value" : `saw version ${versionOf(output)}`;
}

export function known({ f, outcome }: Operation): string {
  if (f === "get") return "read by";
  return outcome === "ok" ? "acknowledged to" : "found to exist by";
}

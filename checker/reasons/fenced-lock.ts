import { fieldsOf } from "../base/json.ts";
import type { Operation } from "../history/operation.ts";
import type { Diagnose } from "./finding.ts";
import type { OperationList, Reason } from "./reason.ts";
import { at, isBefore, isDone, orderOf, pairs, pairsInTime, whom } from "./wording.ts";

// Explains why a history of a lock with fencing tokens is not linearizable. The core is the operations that contradict each
// other, and the `culprit` returned last among them. `relaxed` also has the other writes, which may have taken effect or not.

/** What a read shows before any write. */
const untouched = "null with token 0";

/** A token that is older than an earlier one. Only a grant or a write with such a token breaks the lock itself. */
export const diagnoseTokens: Diagnose = ({ culprit, others }) => {
  if (!isDone(culprit)) return undefined;
  const { f } = culprit;
  const token = tokenOf(culprit);
  const isOfLock = f === "acquire" || f === "release";
  const rival = others.find(
    (one) =>
      isDone(one) &&
      isBefore(one, culprit) &&
      (isOfLock ? one.f === "acquire" : shownBy(one) !== undefined) &&
      (tokenOf(one) > token || (f === "acquire" && tokenOf(one) === token)),
  );
  if (rival === undefined) return undefined;
  const old = tokenOf(rival);
  const earlier = isOfLock
    ? `token ${old} had been granted to ${whom(rival)}`
    : `a write with the newer token ${old} had been ${knownTo(rival)}`;
  const isBroken = f === rival.f && f !== "read";
  return {
    kind: isBroken ? "broken-lock" : "unordered",
    pattern: isBroken ? "old-token" : undefined,
    rival,
    expected: f === "write" ? "fenced, because of an earlier write" : `a token above ${old}`,
    reason: `${at(culprit)} ${didWithToken(culprit)}, but ${earlier} before (${orderOf(rival, culprit)})`,
  };
};

function didWithToken(operation: Operation): string {
  const { f } = operation;
  const token = `token ${tokenOf(operation)}`;
  if (f === "write") return `with ${token} was accepted`;
  return `${f === "read" ? "saw" : f === "acquire" ? "was granted" : "used"} ${token}`;
}

/** Explains any other core of a fenced lock. */
export function reasonOfTokens(core: OperationList, relaxed: OperationList): Reason {
  const twice = pairs(core).find(
    ([first, second]) =>
      [first, second].every((one) => one.f === "acquire" && isDone(one)) &&
      tokenOf(first) === tokenOf(second),
  );
  if (twice !== undefined) {
    const [first, second] = twice;
    return `${at(first)} and ${at(second)} were both granted token ${tokenOf(first)}, but tokens must increase`;
  }
  const known =
    reasonOfReplaced(core, relaxed) ?? reasonOfFirst(core, relaxed) ?? reasonOfFenced(core);
  if (known !== undefined) return known;
  const [only] = core;
  if (core.length === 1 && only !== undefined && isFenced(only)) {
    return (
      `${at(only)} with token ${tokenOf(only)} was fenced, but no client had called a write with a newer token ` +
      "by then"
    );
  }
  if (core.length !== 1 || only?.f !== "read" || !isDone(only)) return undefined;
  const { value, token } = fieldsOf(only.output);
  const shown = `${JSON.stringify(value)} with token ${token}`;
  const isWritten = relaxed.some(
    ({ f, input }) => f === "write" && JSON.stringify(input) === JSON.stringify(only.output),
  );
  if (isWritten) return undefined;
  return `${at(only)} saw ${shown}, but no client had tried to write it by then`;
}

function isFenced({ f, outcome, error }: Operation): boolean {
  return f === "write" && outcome === "refused" && error === "fenced";
}

function tokenOf({ f, input, output }: Operation): number {
  return Number(fieldsOf(f === "acquire" || f === "read" ? output : input)["token"]);
}

/** What a read or a write shows for certain: the value and its token. */
function shownBy({ f, input, output }: Operation): string | undefined {
  if (f !== "read" && f !== "write") return undefined;
  const { value, token } = fieldsOf(f === "read" ? output : input);
  return `${JSON.stringify(value ?? null)} with token ${token}`;
}

/** A read of a value that another write with the same token had replaced, and that was not written again. */
function reasonOfReplaced(core: OperationList, relaxed: OperationList): Reason {
  for (const [between, read] of pairsInTime(core)) {
    const [newer, seen] = [shownBy(between), shownBy(read)];
    if (read.f !== "read" || ![between, read].every(isDone)) continue;
    if (newer === undefined || newer === seen || tokenOf(between) !== tokenOf(read)) continue;
    const writes = relaxed.filter((one) => one.f === "write" && shownBy(one) === seen);
    const [only] = writes;
    const first = core.find(
      (one) => shownBy(one) === seen && (isDone(one) || one === only) && isBefore(one, between),
    );
    if (first === undefined || writes.length > 1) continue;
    return (
      `${at(read)} saw ${seen}, but ${newer} had been ${knownTo(between)} before ` +
      `(${orderOf(between, read)}), ${isDone(first) ? `${seen} was there` : `the only write of ${seen} ended`} ` +
      `earlier (${orderOf(first, between)}), and no client wrote it again`
    );
  }
  return undefined;
}

/** A read of the initial state after a write with token 0 that certainly took effect. */
function reasonOfFirst(core: OperationList, relaxed: OperationList): Reason {
  const read = core.find((one) => one.f === "read" && isDone(one) && shownBy(one) === untouched);
  const writes = relaxed.filter(({ f }) => f === "write");
  if (read === undefined || writes.some((one) => shownBy(one) === untouched)) return undefined;
  const before = core.filter((one) => shownBy(one) !== undefined && isBefore(one, read));
  const sawInitial = `${at(read)} saw the initial state (${untouched}), but`;
  const known = before.find((one) => isDone(one) && shownBy(one) !== untouched);
  if (known !== undefined) {
    return `${sawInitial} ${shownBy(known)} had been ${knownTo(known)} before (${orderOf(known, read)})`;
  }
  for (const write of before) {
    const shown = shownBy(write);
    const reader = core.find(
      (one) => one.f === "read" && isDone(one) && shownBy(one) === shown && one !== read,
    );
    const isOnly = writes.filter((one) => shownBy(one) === shown).length === 1;
    if (reader === undefined || !isOnly) continue;
    return (
      `${sawInitial} ${shown} was read by ${whom(reader)}, and the only write of it had completed before ` +
      `(${orderOf(write, read)})`
    );
  }
  return undefined;
}

/** What a fenced write implies about the tokens seen later. */
function reasonOfFenced(core: OperationList): Reason {
  for (const [fenced, later] of pairsInTime(core)) {
    if (!isFenced(fenced)) continue;
    const [old, token] = [tokenOf(fenced), tokenOf(later)];
    if (!isDone(later) || shownBy(later) === undefined || token > old) continue;
    return (
      `${at(later)} ${didWithToken(later)}, but a write with token ${old} had been fenced for ${whom(fenced)} before ` +
      `(${orderOf(fenced, later)}), so a newer one had been written by then`
    );
  }
  return undefined;
}

function knownTo(operation: Operation): string {
  return `${operation.f === "read" ? "read by" : "acknowledged to"} ${whom(operation)}`;
}

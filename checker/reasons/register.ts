import { canonicalJson, isSameJson } from "../base/json.ts";
import { times } from "../base/plural.ts";
import type { Operation } from "../history/operation.ts";
import type { OperationList, Reason } from "./reason.ts";
import { casFrom, type Values } from "./supply-orders.ts";
import { reasonOfSupply } from "./value-counting.ts";
import { at, isBefore, isDone, orderOf, pairsInTime, whom } from "./wording.ts";

// A core is a few operations that are not linearizable. `relaxed` also has the other writes, which may take effect at any time
// after their calls, or never. If they are timely, they cannot do so after their returns. `words` says what an operation set or
// saw.

/** Explains why a core of reads, writes and cas has no order. */
export function reasonOfRegister(
  core: OperationList,
  relaxed: OperationList,
  words: Values,
): Reason {
  const [only] = core;
  if (only === undefined) return undefined;
  if (core.length === 1) {
    const seen = words.valueSeen(only);
    if (seen === undefined || seen === null) return undefined;
    const isSet = relaxed.some((other) => other !== only && sets(other, seen, words));
    return isSet
      ? undefined
      : `${at(only)} ${saw(only, seen)}, but no operation that sets it had been called by then`;
  }
  return (
    reasonOfCertainty(core, relaxed, words) ??
    reasonOfReturn(core, relaxed, words) ??
    reasonOfRefusal(core, relaxed, words) ??
    reasonOfTwo(core, relaxed, words) ??
    reasonOfCount(core, relaxed, words) ??
    reasonOfSupply(core, relaxed, words)
  );
}

/** Sequential operations show a value appearing more often than there are operations that set it. */
function reasonOfCount(core: OperationList, relaxed: OperationList, words: Values): Reason {
  const inTurn = [...core].sort((a, b) => a.call - b.call);
  const isInTurn = inTurn.every((one, i) => i === 0 || isBefore(inTurn[i - 1] ?? one, one));
  if (!isInTurn) return undefined;
  const shown = inTurn.flatMap((one) => {
    const values = isDone(one)
      ? [words.valueSeen(one), words.valueSet(one)]
      : [words.valueSeen(one)];
    return values.filter((value) => value !== undefined).map((value) => ({ value, by: one }));
  });
  const changes = shown
    .map(({ value, by }, i) => ({ value, by, previous: shown[i - 1] }))
    .filter(({ value, previous }) => !isSameJson(value, previous?.value ?? null));
  const isTimely = areOthersTimely(core, relaxed);
  for (const { value } of changes) {
    const needed = changes.filter((other) => isSameJson(other.value, value));
    const canChange = (one: Operation): boolean =>
      casFrom(one, words) !== canonicalJson(value) &&
      needed.some(
        ({ by, previous }) => !isBefore(by, one) && !(previous && isBefore(one, previous.by)),
      );
    const setters = relaxed.filter(
      (one) => sets(one, value, words) && (!isTimely || canChange(one)),
    );
    if (needed.length <= setters.length) continue;
    const indexes = inTurn.map(({ index }) => index).join(", ");
    const when = isTimely ? "could change the value at those times" : "had been called by then";
    return (
      `the consecutive operations at indexes ${indexes} show ${shown.map((one) => json(one.value)).join(", ")}, so ` +
      `${json(value)} must have been set ${times(needed.length)}, but ${settersCalled(setters.length)} ${when}`
    );
  }
  return undefined;
}

/** Operations outside the core have a return only if they are assumed to be timely. */
function areOthersTimely(core: OperationList, relaxed: OperationList): boolean {
  return outside(core, relaxed).some((other) => Number.isFinite(other.return));
}

function outside(core: OperationList, relaxed: OperationList): OperationList {
  const indexes = new Set(core.map(({ index }) => index));
  return relaxed.filter(({ index }) => !indexes.has(index));
}

function settersCalled(count: number): string {
  if (count === 0) return "no operation that sets it";
  return count === 1 ? "only one operation that sets it" : `only ${count} operations that set it`;
}

/** An operation saw a value other than the current one, although no other setter was in flight. */
function reasonOfCertainty(core: OperationList, relaxed: OperationList, words: Values): Reason {
  if (!areOthersTimely(core, relaxed)) return undefined;
  const others = outside(core, relaxed);
  for (const [newer, reader] of pairsInTime(core)) {
    const seen = words.valueSeen(reader);
    const set = isDone(newer) ? words.valueSet(newer) : undefined;
    if (seen === undefined || set === undefined || isSameJson(seen, set)) continue;
    const rest = [...others, ...core.filter((one) => one !== newer && one !== reader)];
    const isLast = rest.every(
      (other) => words.valueSet(other) === undefined || isBefore(other, newer),
    );
    if (!isLast) continue;
    return (
      `${at(reader)} ${saw(reader, seen)}, but the value was ${json(set)}: ${whom(newer)} had set it before the ` +
      `${reader.f} was called (${orderOf(newer, reader)}), and every other write had returned before ${newer.index} was called`
    );
  }
  return undefined;
}

/** A value is seen after another value replaced it, although nothing can have restored it. */
function reasonOfReturn(core: OperationList, relaxed: OperationList, words: Values): Reason {
  for (const [newer, reader] of pairsInTime(core)) {
    const seen = words.valueSeen(reader);
    const shown = left(newer, words);
    if (seen === undefined || shown === undefined || isSameJson(seen, shown)) continue;
    const setters = relaxed.filter(
      (other) => other !== reader && sets(other, seen, words) && other.call < reader.return,
    );
    const isGone = setters.every((setter) => isBefore(setter, newer));
    // A cas saw the value and replaced it.
    const taken = words.valueSeen(newer);
    const isTaken = taken !== undefined && isSameJson(taken, seen);
    const older = core.find(
      (other) => isBefore(other, newer) && isSameJson(left(other, words), seen),
    );
    // A relaxed setter may take effect late, unless a read of its value shows that it took effect early.
    if (!isGone && ((older === undefined && !isTaken) || setters.length > 1 || seen === null))
      continue;
    const since = isTaken
      ? `, in place of ${json(seen)}`
      : older === undefined
        ? allBefore(setters, newer)
        : `, and ${json(seen)} was there earlier (${orderOf(older, newer)})`;
    const did = words.valueSet(newer) !== undefined && isDone(newer) ? "set by" : "read by";
    return (
      `${at(reader)} ${saw(reader, seen)}, but ${json(shown)} had been ${did} ${whom(newer)} before the ` +
      `${reader.f} was called (${orderOf(newer, reader)})${since}, and no operation sets ${json(seen)} again`
    );
  }
  return undefined;
}

function allBefore(setters: OperationList, newer: Operation): string {
  if (setters.length === 0) return "";
  const indexes = setters.map(({ index }) => index).join(", ");
  return `, every operation that sets it (${indexes}) had returned before ${newer.index} was called`;
}

/** A cas did not find the value that was there before it, although nothing can have set another value. */
function reasonOfRefusal(core: OperationList, relaxed: OperationList, words: Values): Reason {
  for (const [newer, cas] of pairsInTime(core)) {
    const avoided = words.valueSeen({ ...cas, outcome: "ok" });
    const shown = left(newer, words);
    if (cas.f !== "cas" || cas.outcome !== "refused" || cas.error === "ErrNoKey") continue;
    if (shown === undefined || !isSameJson(avoided, shown)) continue;
    const isReplaceable = relaxed.some((other) => {
      const set = words.valueSet(other);
      return other !== newer && set !== undefined && !isSameJson(set, shown);
    });
    if (isReplaceable) continue;
    const did = words.valueSet(newer) !== undefined ? "set by" : "read by";
    return (
      `${at(cas)} found a value other than ${json(avoided)}, but ${json(shown)} had been ${did} ${whom(newer)} before ` +
      `the cas was called (${orderOf(newer, cas)}), and no other write had been called by then`
    );
  }
  return undefined;
}

/** Two values, of which each must have been there before the other. */
function reasonOfTwo(core: OperationList, relaxed: OperationList, words: Values): Reason {
  const shownBy = (operation: Operation): unknown => left(operation, words);
  const isSetOnce = (value: unknown): boolean =>
    value !== undefined &&
    relaxed.filter((other) => sets(other, value, words)).length <= (value === null ? 0 : 1);
  if (!core.every((operation) => isSetOnce(shownBy(operation)))) return undefined;
  const values = new Set(core.map((operation) => canonicalJson(shownBy(operation))));
  if (values.size !== 2 || core.some(({ f }) => f === "cas")) return undefined;
  const differs = pairsInTime(core).filter(([a, b]) => !isSameJson(shownBy(a), shownBy(b)));
  const [one] = differs;
  if (one === undefined) return undefined;
  const [a, b] = one;
  const other = differs.find(([c]) => isSameJson(shownBy(c), shownBy(b)));
  if (other === undefined) return undefined;
  const [c, d] = other;
  return (
    `${json(shownBy(a))} was there before ${json(shownBy(b))} (${at(a)} and ${at(b)}: ${orderOf(a, b)}), but also ` +
    `the reverse (${at(c)} and ${at(d)}: ${orderOf(c, d)}), and each is set only once`
  );
}

function sets(operation: Operation, value: unknown, { valueSet }: Values): boolean {
  const set = valueSet(operation);
  return set !== undefined && isSameJson(set, value);
}

/** The value that the operation set or, failing that, the value that it saw. */
function left(operation: Operation, { valueSet, valueSeen }: Values): unknown {
  const set = isDone(operation) ? valueSet(operation) : undefined;
  return set === undefined ? valueSeen(operation) : set;
}

function saw({ f }: Operation, value: unknown): string {
  return f === "cas" ? `found ${json(value)}` : `saw ${json(value)}`;
}

function json(value: unknown): string {
  return JSON.stringify(value);
}

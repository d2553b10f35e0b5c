import { fieldsOf, isSameJson } from "../base/json.ts";
import type { Operation } from "../history/operation.ts";
import { firstReason, type OperationList, type Reason } from "./reason.ts";
import { at, isBefore, isDone, orderOf, pairs, pairsInTime, whom } from "./wording.ts";

/** Explains why a core of versioned puts and gets has no order. */
export function reasonOfVersions(core: OperationList, relaxed: OperationList): Reason {
  const [only] = core;
  if (core.length === 1 && only !== undefined) return reasonOfOne(only, relaxed);
  return (
    firstReason(pairs(core), (pair) => reasonOfRivalPuts(...pair)) ??
    firstReason(pairsInTime(core), (pair) => reasonOfOlder(...pair)) ??
    firstReason(pairs(core), (pair) => reasonOfRivalValues(...pair, relaxed)) ??
    reasonOfRefusal(core, relaxed) ??
    reasonOfChain(core)
  );
}

function reasonOfOlder(first: Operation, second: Operation): Reason {
  const version = atLeast(first);
  if (version <= atMost(second)) return undefined;
  return (
    `${at(second)} ${resultOf(second)}, but version ${version} had been ${known(first)} ` +
    `${whom(first)} before the ${second.f} was called (${orderOf(first, second)})`
  );
}

/** The version was this or a later one when the operation returned. */
function atLeast({ f, outcome, error, input, output }: Operation): number {
  if (f === "get") return outcome === "ok" ? versionOf(output) : 0;
  if (outcome === "ok") return versionOf(input) + 1;
  if (error !== "ErrVersion") return 0;
  // The key existed, with a version other than the one that the put named.
  return versionOf(input) === 1 ? 2 : 1;
}

/** The version was this or an earlier one when the operation was called. */
function atMost(operation: Operation): number {
  const { f, outcome, error, input, output } = operation;
  if (outcome === "refused") return f === "get" || error === "ErrNoKey" ? 0 : Infinity;
  if (outcome !== "ok") return Infinity;
  return versionOf(f === "get" ? output : input);
}

function versionOf(value: unknown): number {
  return Number(fieldsOf(value)["version"]);
}

function shownValue(value: unknown): string {
  return JSON.stringify(fieldsOf(value)["value"]);
}

function resultOf({ f, outcome, error, input, output }: Operation): string {
  if (outcome === "refused") {
    return f === "get" || error === "ErrNoKey"
      ? "found no value"
      : `was rejected at version ${versionOf(input)}`;
  }
  if (f === "put") return `took effect at version ${versionOf(input)}`;
  return versionOf(output) === 0 ? "saw no value" : `saw version ${versionOf(output)}`;
}

function known({ f, outcome }: Operation): string {
  if (f === "get") return "read by";
  return outcome === "ok" ? "acknowledged to" : "found to exist by";
}

/** The key had reached `version`: it started at the version of `start`, and each rejected put proves one more. */
type Chain = {
  readonly version: number;
  readonly start: Operation;
  readonly refused: OperationList;
};

/** Sequential rejected puts, each at the lowest version that the previous one left possible. */
function reasonOfChain(core: OperationList): Reason {
  const chains = new Map<Operation, Chain>();
  for (const operation of [...core].sort((a, b) => a.call - b.call)) {
    const before = furthest(chains, operation);
    if (before !== undefined && before.version > atMost(operation)) {
      return describeChain(before, operation);
    }
    const isMoved = operation.f === "put" && ["refused", "maybe"].includes(operation.outcome);
    if (
      isMoved &&
      operation.error !== "ErrNoKey" &&
      before?.version === versionOf(operation.input)
    ) {
      const refused = [...before.refused, operation];
      chains.set(operation, { version: before.version + 1, start: before.start, refused });
    } else {
      chains.set(operation, { version: atLeast(operation), start: operation, refused: [] });
    }
  }
  return undefined;
}

function furthest(chains: ReadonlyMap<Operation, Chain>, after: Operation): Chain | undefined {
  let best: Chain | undefined;
  for (const [operation, chain] of chains) {
    if (!isBefore(operation, after) || chain.version <= (best?.version ?? 0)) continue;
    best = chain;
  }
  return best;
}

function describeChain({ version, start, refused }: Chain, second: Operation): string {
  const [first] = refused;
  const last = refused.at(-1);
  if (first === undefined || last === undefined) return "";
  const isOne = first === last;
  const least = versionOf(first.input);
  const puts = isOne
    ? `a put at version ${least} was rejected after that (index ${first.index})`
    : `${refused.length} consecutive puts at versions ${least} to ${version - 1} were rejected after ` +
      `that (indexes ${first.index} to ${last.index}), each because the key had a newer version`;
  return (
    `${at(second)} ${resultOf(second)}, but version ${version} was there before the ${second.f} was called: version ` +
    `${atLeast(start)} had been ${known(start)} ${whom(start)}, and ${puts}`
  );
}

/** Two acknowledged puts that replaced the same version. The version that they created need not be the next one. */
function reasonOfRivalPuts(first: Operation, second: Operation): Reason {
  if (![first, second].every((put) => put.f === "put" && isDone(put))) return undefined;
  const version = versionOf(first.input);
  if (version !== versionOf(second.input)) return undefined;
  const describe = (put: Operation): string =>
    `${at(put)} (${shownValue(put.input)}, client ${put.process})`;
  return (
    `${describe(first)} and ${describe(second)} were both acknowledged at version ${version}, ` +
    "but only one put can have replaced it"
  );
}

/** Two operations that report the same version with different values. */
function reasonOfRivalValues(first: Operation, second: Operation, relaxed: OperationList): Reason {
  if (!isDone(first) || !isDone(second) || atLeast(first) !== atLeast(second)) return undefined;
  const [one, other] = [first, second].map(({ f, input, output }) =>
    f === "get" ? output : input,
  );
  if (isSameJson(fieldsOf(one)["value"], fieldsOf(other)["value"])) return undefined;
  const version = atLeast(first);
  const describe = (operation: Operation, value: unknown): string =>
    operation.f === "put"
      ? `${at(operation)} created it with ${shownValue(value)}`
      : `${at(operation)} saw it with ${shownValue(value)} (${originOf(value, relaxed)})`;
  return `version ${version} can have only one value, but ${describe(first, one)} and ${describe(second, other)}`;
}

/** The put that can have written the value that was read. */
function writerOf(seen: unknown, relaxed: OperationList): Operation | undefined {
  return relaxed.find(
    ({ f, input }) =>
      f === "put" &&
      versionOf(input) === versionOf(seen) - 1 &&
      shownValue(input) === shownValue(seen),
  );
}

function originOf(seen: unknown, relaxed: OperationList): string {
  const put = writerOf(seen, relaxed);
  // Without such a put, the core would consist of the read alone.
  return put === undefined
    ? "which no client wrote"
    : `from the put at index ${put.index}, client ${put.process}`;
}

function reasonOfOne(only: Operation, relaxed: OperationList): Reason {
  const { f, outcome, error, input, output } = only;
  if (outcome === "refused" && error === "ErrVersion") {
    return (
      `${at(only)} was rejected with ErrVersion at version ${versionOf(input)}, but the puts called by then ` +
      "cannot have changed the key's version"
    );
  }
  if (f === "put" && outcome === "refused" && versionOf(input) === 0) {
    return `${at(only)} was rejected with ErrNoKey at version 0, but a put at version 0 creates a missing key`;
  }
  if (outcome !== "ok") return undefined;
  const version = versionOf(f === "get" ? output : input);
  if (f === "put") {
    return (
      `${at(only)} was acknowledged at version ${version}, but the puts called by then ` +
      `cannot have brought the key to that version`
    );
  }
  if (version === 0)
    return `${at(only)} saw ${shownValue(output)} at version 0, which has no value`;
  const seen = `${at(only)} saw ${shownValue(output)} at version ${version}`;
  return writerOf(output, relaxed) !== undefined
    ? `${seen}, but the puts called by then cannot have brought the key to that version`
    : `${seen}, but no operation that puts ${shownValue(output)} at version ${version - 1} had been called by then`;
}

/** A put that was rejected although the key had its version from before the call until after the return. */
function reasonOfRefusal(core: OperationList, relaxed: OperationList): Reason {
  for (const put of core) {
    if (put.f !== "put" || put.outcome === "ok" || put.error === "ErrNoKey") continue;
    const version = versionOf(put.input);
    const before = core.find((other) => isBefore(other, put) && atLeast(other) >= version);
    const after = core.find((other) => isBefore(put, other) && atMost(other) <= version);
    const end = put.outcome === "refused" ? "was rejected" : `ended with ${put.error}`;
    if (after !== undefined && (before !== undefined || version === 0)) {
      const since = before === undefined ? "the beginning" : `index ${before.index}`;
      return (
        `${at(put)} ${end} at version ${version}, but the key had that version the whole time, from ${since} ` +
        `until after the put (${after.f} at index ${after.index} ${resultOf(after)})`
      );
    }
    // ErrMaybe may have taken effect itself.
    const isMoved = put.outcome === "maybe" || relaxed.some((other) => mayRaise(other, put));
    if (before === undefined || atLeast(before) !== version || isMoved) continue;
    return (
      `${at(put)} ${end} at version ${version}, but version ${version} had been ${known(before)} ${whom(before)} ` +
      `before (${orderOf(before, put)}), and no other put at version ${version} had been called by then`
    );
  }
  return undefined;
}

/** Whether `other` can have replaced the version that `put` expected, before `put` returned. */
function mayRaise(other: Operation, put: Operation): boolean {
  const isOther = other.f === "put" && other.outcome !== "refused" && other.index !== put.index;
  return isOther && versionOf(other.input) === versionOf(put.input) && other.call < put.return;
}

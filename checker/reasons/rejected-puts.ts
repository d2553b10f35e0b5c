import type { Operation } from "../history/operation.ts";
import type { OperationList, Reason } from "./reason.ts";
import {
  atLeast,
  atMost,
  known,
  reasonOfOlder,
  resultOf,
  shownValue,
  versionOf,
} from "./versioned-kv.ts";
import { at, isBefore, orderOf, whom } from "./wording.ts";

// For `versioned-kv`. A core is a few operations that are not linearizable, and `relaxed` also has all other possible puts.
// `atLeast` is the lowest version that the key can have had at an operation's return, and `atMost` the highest at its call.

/** Explains a core of versioned puts and gets by what its rejections and the puts outside it allow. */
export function reasonOfRejections(core: OperationList, relaxed: OperationList): Reason {
  const [only] = core;
  if (core.length === 1 && only !== undefined) return reasonOfOne(only);
  return reasonOfRefusal(core, relaxed) ?? reasonOfChain(core);
}

function reasonOfOne(only: Operation): Reason {
  const { f, outcome, error, input, output } = only;
  const version = versionOf(f === "get" ? output : input);
  if (outcome === "refused" && error === "ErrVersion") {
    return (
      `${at(only)} was rejected with ErrVersion at version ${version}, but the puts called by then ` +
      "cannot have changed the key's version"
    );
  }
  if (f === "put" && outcome === "refused" && version === 0) {
    return `${at(only)} was rejected with ErrNoKey at version 0, but a put at version 0 creates a missing key`;
  }
  if (outcome !== "ok") return undefined;
  const did = f === "put" ? "was acknowledged" : `saw ${shownValue(output)}`;
  return `${at(only)} ${did} at version ${version}, but the puts called by then cannot have brought the key to that version`;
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
  if (first === undefined || last === undefined) return reasonOfOlder(start, second);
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

import { times } from "../base/plural.ts";
import type { Operation } from "../history/operation.ts";
import type { OperationList, Reason } from "./reason.ts";
import { at, indexesOf, isBefore, isDone, orderOf, pairs, whom } from "./wording.ts";

/** Explains why a core of acquires and releases has no order. */
export function reasonOfMutex(core: OperationList, relaxed: OperationList): Reason {
  return (
    reasonOfHolders(core, relaxed) ??
    reasonOfReleases(core, relaxed) ??
    reasonOfHeld(core, relaxed) ??
    reasonOfRelease(core, relaxed)
  );
}

/** Two grants, without a release that can have come in between. */
function reasonOfHolders(core: OperationList, relaxed: OperationList): Reason {
  const granted = core.filter((operation) => operation.f === "acquire" && isDone(operation));
  const keeps = (holder: Operation, other: Operation): boolean =>
    releasesOf(holder, other.return, core, relaxed).length === 0;
  for (const pair of pairs(granted)) {
    const isTurned = isBefore(pair[1], pair[0]);
    const [holder, other] = isTurned ? [pair[1], pair[0]] : pair;
    const isAfter = isBefore(holder, other);
    if (!keeps(holder, other) || !(isAfter || keeps(other, holder))) continue;
    if (holder.process === other.process) {
      return (
        `client ${holder.process} was granted the lock twice (${indexesOf([holder, other])}), and had called ` +
        "no release in between"
      );
    }
    const since = isAfter
      ? `(${orderOf(holder, other)}), and no release since can have taken effect`
      : "at the same time, and no release by then can have taken effect";
    return `${at(other)} was granted to client ${other.process}, but ${whom(holder)} had the lock ${since}`;
  }
  return undefined;
}

/** The releases that can have ended a grant before a given moment. */
function releasesOf(
  grant: Operation,
  before: number,
  core: OperationList,
  relaxed: OperationList,
): OperationList {
  return relaxed.filter(
    (one) =>
      one.f === "release" &&
      one.process === grant.process &&
      one.call < before &&
      !(core.includes(one) && isBefore(one, grant)),
  );
}

/** A process that released the lock more often than it can have acquired it. */
function reasonOfReleases(core: OperationList, relaxed: OperationList): Reason {
  const [first, ...others] = core;
  const last = others.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const isOwn = ({ f, process }: Operation, wanted: string): boolean =>
    f === wanted && process === first.process;
  if (!core.every((one) => isOwn(one, "release") && isDone(one))) return undefined;
  const acquires = relaxed.filter((one) => isOwn(one, "acquire") && one.call < last.return);
  if (acquires.length >= core.length) return undefined;
  return (
    `client ${first.process} released the lock ${core.length} times (indexes ` +
    `${core.map(({ index }) => index).join(", ")}), but had requested it only ${times(acquires.length)} by then`
  );
}

/** A `held` rejection although no process can have held the lock, or a later grant although one must still hold it. */
function reasonOfHeld(core: OperationList, relaxed: OperationList): Reason {
  // Other rejections observed nothing.
  const refusals = core.filter(
    ({ f, outcome, error }) => f === "acquire" && outcome === "refused" && error === "held",
  );
  for (const refusal of refusals) {
    const requests = relaxed.filter(
      ({ f, outcome, call }) => f === "acquire" && outcome !== "refused" && call < refusal.return,
    );
    if (requests.length === 0) {
      return `${at(refusal)} was rejected as held, but no client can have held the lock by then`;
    }
    const isOver = ({ process }: Operation): OperationList =>
      core.filter(
        (one) =>
          one.f === "release" && one.process === process && isDone(one) && isBefore(one, refusal),
      );
    const isGone = (acquire: Operation): boolean =>
      isOver(acquire).length >=
      requests.filter(({ process }) => process === acquire.process).length;
    const holders = requests.filter((acquire) => !isGone(acquire));
    if (holders.length === 0) {
      const releases = [...new Set(requests.flatMap(isOver))];
      return (
        `${at(refusal)} was rejected as held, but every client that had requested the lock had released it before ` +
        `${refusal.index} was called (releases at ${indexesOf(releases)})`
      );
    }
    const grant = core.find((one) => one.f === "acquire" && isDone(one) && isBefore(refusal, one));
    if (grant === undefined) continue;
    const isFreed = holders.some(
      (holder) => holder === grant || releasesOf(holder, grant.return, core, relaxed).length > 0,
    );
    if (isFreed) continue;
    return (
      `${at(grant)} was granted to client ${grant.process}, but the lock had been found held before ` +
      `(index ${refusal.index}: ${orderOf(refusal, grant)}), and no possible holder can have released it ` +
      `since (acquired at ${indexesOf(holders)})`
    );
  }
  return undefined;
}

function reasonOfRelease(core: OperationList, relaxed: OperationList): Reason {
  const [only] = core;
  if (core.length !== 1 || only?.f !== "release" || !isDone(only)) return undefined;
  const wasRequested = relaxed.some(
    ({ f, process }) => f === "acquire" && process === only.process,
  );
  if (wasRequested) return undefined;
  return `${at(only)} was acknowledged, but client ${only.process} had never requested the lock`;
}

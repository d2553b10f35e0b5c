import { times } from "../base/plural.ts";
import type { Operation } from "../history/operation.ts";
import type { Diagnose, Evidence, Finding } from "./finding.ts";
import type { OperationList, Reason } from "./reason.ts";
import { at, indexesOf, isBefore, isDone, orderOf, whom } from "./wording.ts";

// Explains why a history of a mutex is not linearizable. The core is the operations that contradict each other, and the `culprit`
// returned last among them. `relaxed` also has the other acquires and releases, which may have taken effect or not.

export const diagnoseMutex: Diagnose = (evidence) => {
  const { culprit } = evidence;
  if (!isDone(culprit)) {
    const pattern = culprit.f === "acquire" ? "held-by-nobody" : undefined;
    const expected = "the lock to be free: no client can have held it";
    return { kind: "broken-lock", pattern, expected };
  }
  const grants = evidence.others.filter((one) => one.f === "acquire" && isDone(one));
  return culprit.f === "acquire" ? twoHolders(evidence, grants) : notHeld(evidence, grants);
};

/** Explains a core of acquires and releases by counting who can have held the lock. */
export function reasonOfMutex(core: OperationList, relaxed: OperationList): Reason {
  return reasonOfReleases(core, relaxed) ?? reasonOfHeld(core, relaxed);
}

/** Two grants. They are proof by themselves if no release can have come in between. */
function twoHolders({ culprit, others, history }: Evidence, grants: OperationList): Finding {
  const keeps = (holder: Operation, other: Operation): boolean =>
    releasesOf(holder, other.return, others, history).length === 0;
  const holder = grants.find(
    (one) => keeps(one, culprit) && (isBefore(one, culprit) || keeps(culprit, one)),
  );
  const rival = holder ?? grants.at(-1);
  return {
    kind: "broken-lock",
    pattern: rival && "two-holders",
    rival,
    expected: "a rejection, because the lock was held",
    reason: holder && reasonOfHolders(holder, culprit),
  };
}

function reasonOfHolders(holder: Operation, other: Operation): string {
  if (holder.process === other.process) {
    return (
      `client ${holder.process} was granted the lock twice (${indexesOf([holder, other])}), and had called ` +
      "no release in between"
    );
  }
  const since = isBefore(holder, other)
    ? `(${orderOf(holder, other)}), and no release since can have taken effect`
    : "at the same time, and no release by then can have taken effect";
  return `${at(other)} was granted to client ${other.process}, but ${whom(holder)} had the lock ${since}`;
}

function notHeld({ culprit, history }: Evidence, grants: OperationList): Finding {
  const { process } = culprit;
  const wasRequested = history.some((one) => one.f === "acquire" && one.process === process);
  return {
    kind: "broken-lock",
    pattern: "not-held",
    rival: grants.findLast((one) => one.process !== process),
    expected: "a release by the client that holds the lock",
    reason: wasRequested
      ? undefined
      : `${at(culprit)} was acknowledged, but client ${process} had never requested the lock`,
  };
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

// Names the mistake behind a race, such as check-then-act, from the calls of a forced order (one actor stops while the other
// runs). The calls only tell which tables were used, and not which rows. So a pattern also needs the kind of damage that it
// causes, and gets no name if its calls are ambiguous. An overlap is an actor's `read`, the other actor's write that it missed
// (`rival`), and the first actor's later `write`. A `slot` identifies an actor.
import type { Damage } from "../compare/differences.ts";
import type { Deviation } from "../decide/compare-trials.ts";
import { type FailureKind, type PlannedPair, roleOf } from "../lines.ts";
import { type Overlap, overlapsIn, type TracedStep, visibleAt } from "./overlaps.ts";

type Evidence = {
  readonly pair: PlannedPair;
  readonly deviation: Deviation;
  readonly damage: Damage;
  readonly steps: readonly TracedStep[];
  readonly overlaps: readonly Overlap[];
};

/** The calls that explain a race, each with its part in a few words. Only a `witness` is not at fault. */
type Parts = readonly (readonly [step: TracedStep, part: string, witness?: "witness"])[];

type Pattern = {
  readonly title: string;
  readonly remedy: string;
  /** The remedy if a call at fault has failed. */
  readonly remedyOfFailure?: string;
  /** The remedy changes the first call at fault, and not the last. */
  readonly changesFirst?: true;
  readonly find: (evidence: Evidence) => Parts | false | undefined;
};

/** By their anchors in the manual. The first that fits names the race. */
export const patterns: Readonly<Record<string, Pattern>> = {
  deadlock: {
    title: "Deadlock",
    remedy: "Take the locks in the same order in both requests, or retry the transaction",
    find: (evidence) => failureOf(["deadlock"], evidence),
  },
  "unhandled-conflict": {
    title: "Unhandled conflict",
    remedy: "Retry the whole transaction after a conflict, or return status 409",
    find: (evidence) => failureOf(["serialization failure", "write conflict"], evidence),
  },
  "job-before-commit": {
    title: "Job before commit",
    remedy: "Queue the job after the commit, or write it to an outbox in the same transaction",
    find: earlyJob,
  },
  "check-then-act": {
    title: "Check-then-act",
    remedy: "Lock or claim the row before the outside call, and send an idempotency key",
    changesFirst: true,
    find: (evidence) => has(evidence.deviation, "repeated-effect") && repeatedCall(evidence),
  },
  "check-then-insert": {
    title: "Check-then-insert",
    remedy: "Add a unique index, and turn its violation into status 409 or use an upsert",
    remedyOfFailure:
      "The unique index has rejected the duplicate. Use an upsert, or catch that error and return the existing row or status 409",
    find: secondInsert,
  },
  "stale-cache-fill": {
    title: "Stale cache fill",
    remedy: "Put a version of the data in the cache key, or fill only if no write came in between",
    find: staleFill,
  },
  "check-then-update": {
    title: "Check-then-update",
    remedy: "Repeat the check in the condition of the write, or lock the row when you read it",
    find: (evidence) =>
      succeedsTwice(evidence.deviation) && partsOf(overwrite(evidence), "unchecked write"),
  },
  "read-modify-write": {
    title: "Read-modify-write",
    remedy:
      "Write only the changed fields, let the database compute the new value, or lock the row when you read it",
    find(evidence) {
      const found = overwrite(evidence);
      // Another write, such as an entry in a log, may have the old value instead.
      if (!found?.namesField || found.write.verb === "DELETE") return undefined;
      // A statement such as `SET n = n + 1` does not write back what the request has read.
      const isCopy = !/[+-] ?\?|\bselect\b|\$inc\b/i.test(found.write.statement);
      const { damage } = evidence;
      const fits = damage === "lost-effect" || (damage === "wrong-number" && isCopy);
      return fits && partsOf(found, "overwriting write");
    },
  },
};

export type Diagnosis = {
  readonly pattern?: { readonly name: string; readonly title: string; readonly remedy: string };
  readonly parts: Parts;
  /** The one call that the pattern's remedy changes. */
  readonly culprit?: TracedStep | undefined;
  /** If no call has a part: the calls that may have one. */
  readonly candidates: readonly TracedStep[];
};

export function diagnose(given: Omit<Evidence, "overlaps">): Diagnosis {
  // The actors of `apart` share tables, but no rows.
  const overlaps = given.pair.scenario === "apart" ? [] : overlapsIn(given.steps, given.deviation);
  const evidence = { ...given, overlaps };
  for (const [name, { find, title, changesFirst, ...remedies }] of Object.entries(patterns)) {
    const parts = find(evidence);
    if (!parts) continue;
    const culprit = blamedIn(parts).at(changesFirst ? 0 : -1);
    const remedy = (culprit?.failure && remedies.remedyOfFailure) || remedies.remedy;
    return { pattern: { name, title, remedy }, parts, culprit, candidates: [] };
  }
  const parts = partsOf(overwrite(evidence), "later write") ?? [];
  const open = parts[0] ? [] : overlaps.filter(isOnOneTarget);
  return { parts, candidates: open.flatMap(({ read, rival, write }) => [read, rival, write]) };
}

export function blamedIn(parts: Parts): TracedStep[] {
  return parts.flatMap(([step, , witness]) => (witness ? [] : step));
}

function partsOf(overlap: Overlap | undefined, ofWrite: string): Parts | undefined {
  return (
    overlap && [
      [overlap.read, "stale read"],
      [overlap.rival, "write that the read missed", "witness"],
      [overlap.write, ofWrite],
    ]
  );
}

function has({ results }: Deviation, wanted: string): boolean {
  return results.some(({ code, outcome }) => code === wanted && outcome === "finding");
}

function succeedsTwice({ differences }: Deviation): boolean {
  return differences.some(({ source = "" }) =>
    ["successes", "repeat", "deletion"].includes(source),
  );
}

/** Whether the call is an HTTP request, whose target is a path. */
function isOutside({ targets }: TracedStep): boolean {
  return targets.some((target) => target.startsWith("/"));
}

/** A request checks the state that it sets right after the outside call, rather than the records that it adds. */
function repeatedCall({ overlaps, steps }: Evidence): Parts | undefined {
  const isAdded = ({ target }: Overlap) =>
    Number(steps.some(({ verb, targets }) => verb === "INSERT" && targets.includes(target)));
  const firstAt = steps.find(isOutside)?.at ?? 0;
  const isEarly = ({ rival }: Overlap) => Number(rival.at < firstAt);
  const [found] = overlaps
    .filter(({ write }) => isOutside(write) && followsTwin(write, steps))
    .sort((a, b) => isAdded(a) - isAdded(b) || isEarly(a) - isEarly(b) || a.rival.at - b.rival.at);
  return partsOf(found, "repeated call");
}

function followsTwin(
  { slot, callee, call, at }: TracedStep,
  steps: readonly TracedStep[],
): boolean {
  return steps.some(
    (one) => one.slot !== slot && one.at < at && one.callee === callee && one.call === call,
  );
}

function isOnOneTarget({ target, write, isLast }: Overlap): boolean {
  return isLast && write.targets.includes(target);
}

function failureOf(
  kinds: readonly FailureKind[],
  { deviation, steps }: Evidence,
): Parts | false | undefined {
  const failed = steps.find(({ failureKind }) => failureKind && kinds.includes(failureKind));
  return has(deviation, "server-error") && failed && [[failed, `failed: ${failed.failure}`]];
}

/** Among several tables, only one whose write names a damaged field counts. */
function overwrite({ overlaps, damage }: Evidence): Overlap | undefined {
  const all = overlaps.filter(
    (one) => isOnOneTarget(one) && one.write.verb !== "INSERT" && !one.write.isEmpty,
  );
  const isClear = all[0]?.namesField || new Set(all.map(({ target }) => target)).size === 1;
  return isClear && damage !== "server-error" ? all[0] : undefined;
}

/** A check that found a row has not led to the insertion. At a limit, or next to a damaged update, each may be of its own row. */
function secondInsert(evidence: Evidence): Parts | undefined {
  const { pair, overlaps, damage, deviation } = evidence;
  const isDouble =
    (succeedsTwice(deviation) || ["extra-effect", "unreadable-data"].includes(damage)) &&
    pair.scenario !== "last" &&
    !overwrite(evidence)?.namesField;
  const found = overlaps.find(
    (one) =>
      isOnOneTarget(one) &&
      one.read.isEmpty &&
      [one.rival, one.write].every(({ verb }) => verb === "INSERT") &&
      (one.write.failure ? one.write.failureKind === "unique violation" : isDouble),
  );
  // The insert that was sent first may have been committed last.
  const { failure } = found?.write ?? {};
  return partsOf(found, `duplicate insert${failure ? `, failed: ${failure}` : ""}`);
}

/** A reader fills a key that it has just found empty. If it writes nothing and still changes later reads, its cache is in memory. */
function staleFill({ pair, steps, overlaps, damage }: Evidence): Parts | undefined {
  const slot = [0, 1].find((one) => roleOf(pair, one) === "read");
  const isOfState = !["server-error", "wrong-response", "unreadable-data"].includes(damage);
  if (pair.scenario !== "read" || !isOfState) return undefined;
  const own = steps.filter((one) => one.slot === slot);
  const followsMiss = ({ targets: [key = ""], at }: TracedStep) =>
    own.some(
      (one) => one.kind === "read" && one.isEmpty && one.at < at && one.targets.includes(key),
    );
  const fill = overlaps.find(
    (one) => own.includes(one.write) && one.isLast && !isOnOneTarget(one) && followsMiss(one.write),
  );
  if (fill || own.some(({ kind }) => kind !== "read")) return partsOf(fill, "stale fill");
  const read = own.findLast((one) =>
    steps.some(
      (other) => other.kind !== "read" && one.at < visibleAt(other, steps) && shares(one, other),
    ),
  );
  return read && [[read, "stale read"]];
}

/** The request tells another service about the job, and the worker then uses a table whose change is not yet committed. */
function earlyJob({ pair, steps }: Evidence): Parts | undefined {
  const writes = steps.filter(
    ({ slot, kind }) => pair.scenario === "early" && slot === 0 && kind !== "read",
  );
  for (const use of steps.filter(({ slot }) => slot === 1)) {
    const late = writes.find((one) => shares(one, use) && use.at < visibleAt(one, steps));
    const push = writes.findLast(
      ({ kind, callee, at }) => kind === "write" && callee !== use.callee && at < use.at,
    );
    if (late && push)
      return [
        [push, "queued the job"],
        [use, "ran before the commit", "witness"],
        [late, "write that the job missed", "witness"],
      ];
  }
  return undefined;
}

function shares(one: TracedStep, other: TracedStep): boolean {
  return one.callee === other.callee && one.targets.some((name) => other.targets.includes(name));
}

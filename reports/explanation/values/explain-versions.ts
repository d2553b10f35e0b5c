import type { PairedOperation } from "../../operations/operation.ts";
import { versionStated } from "../../operations/request-attempts.ts";
import { asVersioned, formatMoment, formatValue, isRead } from "../../wording/describe.ts";
import {
  type Case,
  type Explanation,
  failureOf,
  fromNode,
  isBefore,
  momentOf,
  named,
  nodeOf,
  outcomeOf,
  readClaim,
  who,
} from "../anomaly-analysis.ts";
import { acceptedTwice, overtakenPut, rivalPut, staleWrite } from "./accepted-puts.ts";
import { attemptsOf } from "./resends.ts";
import {
  areApart,
  isSame,
  isSameClientsRead,
  knownOf,
  newerThan,
  valueKnown,
  versionKnown,
} from "./versions.ts";

/** Explains what a get or a conditional put of a versioned value contradicts. */
export function explainVersions(one: Case): Explanation | null {
  const { culprit } = one;
  if (isRead(culprit)) {
    const seen = culprit.outcome === "fail" ? 0 : asVersioned(culprit.output)?.version;
    if (seen === undefined) return null;
    return otherValue(one) ?? phantom(one, seen) ?? staleRead(one, seen) ?? movedOn(one, seen);
  }
  const version = asVersioned(culprit.input)?.version;
  if (version === undefined) return null;
  if (culprit.outcome === "ok") return rivalPut(one, version) ?? overtakenPut(one, version);
  if (culprit.error === "ErrNoKey") return deniedKey(one);
  return refusedPut(one, version);
}

/** Another client saw a different value for the same version. */
function otherValue(one: Case): Explanation | null {
  const { culprit, others } = one;
  const version = versionKnown(culprit);
  if (version < 1) return null;
  const rivals = others.filter(
    (other) => versionKnown(other) === version && !isSame(valueKnown(other), valueKnown(culprit)),
  );
  const rival = rivals.find((other) => !isRead(other)) ?? rivals[0];
  if (rival === undefined) return null;
  const value = formatValue(valueKnown(rival));
  const had = isBefore(rival, culprit) ? "had" : "also";
  const conflict = isRead(rival)
    ? `${who(rival)} ${had} read ${value} as that version${fromNode(rival)} at ${momentOf(rival, culprit)}`
    : `${who(rival)}'s put ${had === "had" ? "had written" : "wrote"} ${value} as that version, acknowledged by ${nodeOf(rival)} at ${momentOf(rival, culprit)}`;
  const writer = writerOf(one, version);
  const source = writer === undefined ? {} : { source: writer };
  if (writer?.outcome === "fail") return refusedValue(culprit, writer, rival);
  const contradiction = `${readClaim(culprit, rival)}, but ${conflict}`;
  if (areApart(rival, culprit))
    return { class: "split-brain", text: contradiction, rival, ...source };
  const foreign = writer === undefined ? phantom(one, version) : null;
  if (foreign !== null) return foreign;
  if (writer?.outcome === "ok" && !isRead(rival) && !areApart(rival, writer)) {
    const { class: kind, text } = acceptedTwice(one, [rival, writer], version - 1);
    const read = `${who(culprit)} read ${formatValue(valueKnown(culprit))} at ${momentOf(culprit)}`;
    return { class: kind, text: `${text}; ${read}`, rival, ...source };
  }
  const origin =
    writer === undefined || isRead(rival)
      ? ""
      : `; ${formatValue(valueKnown(writer))} comes from ${who(writer)}'s put, also at version ${version - 1}, which ${outcomeOf(writer, culprit)}`;
  return { class: "duplicate-version", text: contradiction + origin, rival, ...source };
}

/** The value that was read had been rejected. That is more informative than the conflict over its version. */
function refusedValue(
  culprit: PairedOperation,
  writer: PairedOperation,
  rival: PairedOperation,
): Explanation {
  const value = formatValue(valueKnown(rival));
  const other = isRead(rival)
    ? `${who(rival)} read ${value} as that version${fromNode(rival)}`
    : `${who(rival)}'s put wrote ${value} as that version, acknowledged by ${nodeOf(rival)}`;
  return {
    class: "dirty-read",
    text:
      `${readClaim(culprit, writer)}, but ${named(writer)} ${failureOf(writer, culprit)}; ` +
      `${other} at ${momentOf(rival, culprit)}`,
    rival: writer,
  };
}

/** The only put that can have written the value that was read. */
function writerOf({ culprit, lookup }: Case, version: number): PairedOperation | undefined {
  const value = valueKnown(culprit);
  const writers = lookup
    .onKey(culprit.key ?? "")
    .filter(
      (put) =>
        !isRead(put) &&
        asVersioned(put.input)?.version === version - 1 &&
        isSame(valueKnown(put), value),
    );
  return writers.length === 1 ? writers[0] : undefined;
}

/** No put can have written the value that was read. */
function phantom(one: Case, version: number): Explanation | null {
  const { culprit, lookup, anomaly } = one;
  const value = valueKnown(culprit);
  const isNothing = version < 1 && (value ?? null) === null;
  if (isNothing || anomaly.kind === "stale-read" || culprit.key === null) return null;
  const writers = lookup
    .onKey(culprit.key)
    .filter((put) => !isRead(put) && isSame(valueKnown(put), value));
  const called = writers.filter(({ call }) => culprit.return === null || call <= culprit.return);
  const fitting = called.filter((put) => asVersioned(put.input)?.version === version - 1);
  const claim = readClaim(culprit);
  const [writer] = called;
  if (writer === undefined) {
    const [later] = writers;
    const why =
      later === undefined
        ? `no client ever wrote ${formatValue(value)}`
        : `${who(later)} did not send its write of ${formatValue(value)} until ${formatMoment(later.call, 3)}`;
    return { class: "phantom", text: `${claim}, but ${why}`, rival: later ?? null };
  }
  if (fitting.length > 0) {
    const [put] = fitting;
    if (fitting.length !== 1 || put?.outcome !== "fail") return null;
    return {
      class: "dirty-read",
      text: `${claim}, but ${named(put)} ${failureOf(put, culprit)}`,
      rival: put,
    };
  }
  if (versionStated(attemptsOf(writer, one.copies)) === version) {
    return { ...staleWrite(one, writer, culprit), rival: writer };
  }
  const asked = asVersioned(writer.input)?.version ?? 0;
  const torn = tornRead(one, asked + 1, version);
  if (torn !== null) return { class: "torn-read", text: `${claim}, but ${torn}`, rival: writer };
  const maker = `${who(writer)} put ${formatValue(value)} at version ${asked}, which can only create version ${asked + 1}`;
  return { class: "phantom", text: `${claim}, but ${maker}`, rival: writer };
}

/** Detects a read that mixes two writes: others saw its value at version `own`, and another value at version `seen`. */
function tornRead({ culprit, lookup }: Case, own: number, seen: number): string | null {
  const value = valueKnown(culprit);
  const others = lookup
    .onKey(culprit.key ?? "")
    .filter((other) => other.index !== culprit.index && other.outcome === "ok");
  const isOwn = others.some(
    (other) => isRead(other) && versionKnown(other) === own && isSame(valueKnown(other), value),
  );
  const next = others.find(
    (other) => versionKnown(other) === seen && !isSame(valueKnown(other), value),
  );
  if (!isOwn || next === undefined) return null;
  return `${formatValue(value)} was version ${own}, and version ${seen} was ${formatValue(valueKnown(next))}`;
}

function staleRead(one: Case, version: number): Explanation | null {
  const { culprit } = one;
  const rival = newerThan(one, version);
  if (rival === undefined) return null;
  const isOwn = isSameClientsRead(rival, culprit);
  const kind = isOwn ? "non-monotonic-read" : isLost(rival, one) ? "lost-write" : "stale-read";
  const text = `${readClaim(culprit, rival)}, but ${knownOf(rival, culprit)}`;
  return { class: kind, text, rival };
}

/** Whether an acknowledged put's version was created again with another value, or no later read of the key saw the put. */
function isLost(rival: PairedOperation, { culprit, lookup }: Case): boolean {
  if (isRead(rival) || culprit.key === null) return false;
  const version = versionKnown(rival);
  const known = lookup
    .onKey(culprit.key)
    .filter((other) => other.index !== rival.index && versionKnown(other) >= 0);
  const isMadeAnew = known.some(
    (other) => versionKnown(other) === version && !isSame(valueKnown(other), valueKnown(rival)),
  );
  if (isMadeAnew) return true;
  if (known.some((other) => versionKnown(other) >= version)) return false;
  return known.filter((other) => isBefore(rival, other)).length >= responsesMin;
}

/** This many responses must agree that the write is gone, because one may come from a lagging node. */
const responsesMin = 3;

/** An earlier put at this version ended with an error that means that the key had left that version. */
function movedOn(one: Case, version: number): Explanation | null {
  const { culprit, others } = one;
  const rival = others.findLast(
    (other) =>
      !isRead(other) &&
      isBefore(other, culprit) &&
      asVersioned(other.input)?.version === version &&
      (other.error === "ErrVersion" || other.error === "ErrMaybe"),
  );
  if (rival === undefined) return null;
  const why =
    rival.error === "ErrVersion"
      ? `had been rejected by ${nodeOf(rival)} (ErrVersion) at ${momentOf(rival, culprit)}, so the key already had a newer version`
      : `had returned ErrMaybe at ${momentOf(rival, culprit)}, so the key already had a newer version`;
  return {
    class: "stale-read",
    text: `${readClaim(culprit, rival)}, but ${who(rival)}'s put at version ${version} ${why}`,
    rival,
  };
}

/** Explains `ErrNoKey` for a key that others had already seen. */
function deniedKey(one: Case): Explanation | null {
  const { culprit } = one;
  const rival = newerThan(one, 0);
  if (rival === undefined) return null;
  const text = `${named(culprit)} ${outcomeOf(culprit, rival)}, but ${knownOf(rival, culprit)}`;
  return { class: "stale-read", text, rival };
}

/** Explains `ErrVersion` while the key had the version that the put requested. */
function refusedPut(one: Case, version: number): Explanation | null {
  const { culprit, others, lookup } = one;
  const maker = others.findLast(
    (other) => isBefore(other, culprit) && versionKnown(other) === version,
  );
  if (maker === undefined || culprit.key === null) return null;
  const end = culprit.return ?? Infinity;
  const replaced = lookup
    .onKey(culprit.key)
    .some(
      (put) =>
        put.index !== culprit.index &&
        !isRead(put) &&
        put.call < end &&
        asVersioned(put.input)?.version === version,
    );
  const why = replaced
    ? "and no write that could have replaced it is consistent with the other responses"
    : "and no other client had tried to replace it";
  const known = isRead(maker) ? "had read" : "had created";
  return {
    class: "wrong-error",
    text:
      `${named(culprit)} ${outcomeOf(culprit, maker)}, but that was the version that ${who(maker)} ${known} ` +
      `at ${momentOf(maker, culprit)}, ${why}`,
    rival: maker,
  };
}

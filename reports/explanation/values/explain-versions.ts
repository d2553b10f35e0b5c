import type { PairedOperation } from "../../operations/operation.ts";
import { versionStated } from "../../operations/request-attempts.ts";
import { asVersioned, formatMoment, formatValue, isRead } from "../../wording/describe.ts";
import {
  type Diagnosed,
  endOf,
  failureOf,
  fromNode,
  isBefore,
  momentOf,
  named,
  nodeOf,
  onKeyOf,
  outcomeOf,
  readClaim,
  type Said,
  who,
} from "../anomaly-analysis.ts";
import { acceptedClaim, acceptedTwice, staleWrite } from "./accepted-puts.ts";
import { attemptsOf } from "./resends.ts";
import { areApart, isSame, knownOf, valueKnown, versionKnown } from "./versions.ts";

// Words the anomalies of a versioned store. The culprit is the operation that cannot be ordered, the rival contradicts it, and
// the source wrote the value that was read. `versionKnown` is the version that an operation read or created, or -1.

export function twoValues(one: Diagnosed, rival: PairedOperation): Said {
  const { culprit, source } = one;
  const version = versionKnown(culprit);
  const [value, at] = [formatValue(valueKnown(rival)), momentOf(rival, culprit)];
  const kind = areApart(rival, culprit) ? "split-brain" : one.class;
  if (!isRead(culprit)) {
    const text = `${acceptedClaim(culprit, rival)}, but ${who(rival)} read version ${version} as ${value}${fromNode(rival)} at ${at}`;
    return { class: kind, text };
  }
  const isEarlier = isBefore(rival, culprit);
  const conflict = isRead(rival)
    ? `${who(rival)} ${isEarlier ? "had" : "also"} read ${value} as that version${fromNode(rival)}`
    : `${who(rival)}'s put ${isEarlier ? "had written" : "wrote"} ${value} as that version, acknowledged by ${nodeOf(rival)}`;
  const text = `${readClaim(culprit, rival)}, but ${conflict} at ${at}`;
  if (source === undefined || isRead(rival) || kind === "split-brain")
    return { class: kind, text, ...(source && { source }) };
  const seen = formatValue(valueKnown(culprit));
  if (source.outcome === "ok" && !areApart(rival, source)) {
    const twice = acceptedTwice(one, [rival, source], version - 1);
    const read = `${who(culprit)} read ${seen} at ${momentOf(culprit)}`;
    return { ...twice, text: `${twice.text}; ${read}`, source };
  }
  const origin = `${seen} comes from ${who(source)}'s put, also at version ${version - 1}, which ${outcomeOf(source, culprit)}`;
  return { text: `${text}; ${origin}`, source };
}

/** Says where else the value may come from: a later put, a failed put, or a put at another version. */
export function unwrittenValue(one: Diagnosed): Said {
  const { culprit } = one;
  const [version, value] = [versionKnown(culprit), formatValue(valueKnown(culprit))];
  const writers = onKeyOf(one).filter(
    (put) => !isRead(put) && isSame(valueKnown(put), valueKnown(culprit)),
  );
  const called = writers.filter(({ call }) => call <= endOf(culprit));
  const failed = called.find((put) => asVersioned(put.input)?.version === version - 1);
  const [rival = null] = failed ? [failed] : writers;
  const but = (why: string, kind = one.class): Said => {
    return { class: kind, text: `${readClaim(culprit)}, but ${why}`, rival };
  };
  if (failed) return but(`${named(failed)} ${failureOf(failed, culprit)}`, "dirty-read");
  if (rival === null) return but(`no client ever wrote ${value}`);
  if (called.length === 0) {
    const sent = formatMoment(rival.call, 3);
    return but(`${who(rival)} did not send its write of ${value} until ${sent}`);
  }
  if (versionStated(attemptsOf(rival, one.copies)) === version)
    return { ...staleWrite(one, rival, culprit), rival };
  const asked = asVersioned(rival.input)?.version ?? 0;
  const torn = tornRead(one, asked + 1, version);
  if (torn !== null) return but(torn, "torn-read");
  return but(
    `${who(rival)} put ${value} at version ${asked}, which can only create version ${asked + 1}`,
  );
}

/** Detects a read that mixes two writes: others saw its value at version `own`, and another value at version `seen`. */
function tornRead(one: Diagnosed, own: number, seen: number): string | null {
  const value = valueKnown(one.culprit);
  const others = onKeyOf(one);
  const isOwn = others.some(
    (other) => isRead(other) && versionKnown(other) === own && isSame(valueKnown(other), value),
  );
  const next = others.find(
    (other) => versionKnown(other) === seen && !isSame(valueKnown(other), value),
  );
  if (!isOwn || next === undefined) return null;
  return `${formatValue(value)} was version ${own}, and version ${seen} was ${formatValue(valueKnown(next))}`;
}

/** A read of an older version, or `ErrNoKey` for a key that others had already seen. */
export function olderVersion(one: Diagnosed, rival: PairedOperation): Said {
  const { culprit } = one;
  const claim = isRead(culprit)
    ? readClaim(culprit, rival)
    : `${named(culprit)} ${outcomeOf(culprit, rival)}`;
  const text = `${claim}, but ${knownOf(rival, culprit)}`;
  if (!isRead(culprit) || !isLost(rival, one)) return { text };
  const lacksIt = (read: PairedOperation): boolean =>
    isRead(read) && read.outcome === "ok" && versionKnown(read) < versionKnown(rival);
  const firstMiss = onKeyOf(one).find((read) => isBefore(rival, read) && lacksIt(read));
  return { class: "lost-write", text, firstMiss };
}

/** Whether an acknowledged put's version was created again with another value, or no later read of the key saw the put. */
function isLost(rival: PairedOperation, one: Diagnosed): boolean {
  if (isRead(rival) || rival.key === null) return false;
  const version = versionKnown(rival);
  const known = onKeyOf(one).filter(
    (other) => other.index !== rival.index && versionKnown(other) >= 0,
  );
  const isMadeAnew = known.some(
    (other) => versionKnown(other) === version && !isSame(valueKnown(other), valueKnown(rival)),
  );
  if (isMadeAnew) return true;
  if (known.some((other) => versionKnown(other) >= version)) return false;
  return known.filter((other) => isBefore(rival, other)).length >= responsesMin;
}

/** This many responses must agree that the write is gone, because one may come from a lagging node. */
const responsesMin = 3;

export function leftVersion({ culprit }: Diagnosed, rival: PairedOperation): Said {
  const end = outcomeOf(rival, culprit);
  return {
    text:
      `${readClaim(culprit, rival)}, but ${who(rival)}'s put at version ${asVersioned(rival.input)?.version} ` +
      `${end}, so the key already had a newer version`,
  };
}

export function wrongRejection(one: Diagnosed, rival: PairedOperation): Said {
  const { culprit } = one;
  const isContested = onKeyOf(one).some(
    (put) =>
      put.index !== culprit.index &&
      put.call < (culprit.return ?? Infinity) &&
      asVersioned(put.input)?.version === versionKnown(rival),
  );
  const why = isContested
    ? "no write that could have replaced it is consistent with the other responses"
    : "no other client had tried to replace it";
  return {
    text:
      `${named(culprit)} ${outcomeOf(culprit, rival)}, but that was the version that ${who(rival)} had ` +
      `${isRead(rival) ? "read" : "created"} at ${momentOf(rival, culprit)}, and ${why}`,
  };
}

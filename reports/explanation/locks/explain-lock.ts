import type { PairedOperation } from "../../operations/operation.ts";
import { formatKey, formatValue } from "../../wording/describe.ts";
import {
  type Case,
  type Explanation,
  isBefore,
  momentOf,
  nodeOf,
  outcomeOf,
  who,
} from "../anomaly-analysis.ts";

/** Explains anomalies of locks, with or without fencing tokens. */
export function explainLock(one: Case): Explanation | null {
  const token = tokenOf(one.culprit);
  if (token !== null) return explainToken(one, token);
  const { culprit } = one;
  const place = formatKey(culprit.key ?? "the lock");
  if (culprit.f === "acquire" && culprit.outcome === "ok") return twoHolders(one, place);
  if (culprit.f === "release" && culprit.outcome === "ok") return notItsOwn(one, place);
  if (culprit.f !== "acquire" || culprit.outcome !== "fail") return null;
  return {
    class: "broken-lock",
    text: `${who(culprit)} was denied the lock ${place} by ${nodeOf(culprit)} at ${momentOf(culprit)}, but no response shows that a client held it`,
    rival: null,
  };
}

function twoHolders({ culprit, others, lookup }: Case, place: string): Explanation | null {
  const granted = others.filter(({ f, outcome }) => f === "acquire" && outcome === "ok");
  /** The releases that had been called by the time of the grant. */
  const releasesOf = (holder: PairedOperation): readonly PairedOperation[] =>
    lookup
      .onKey(culprit.key ?? "")
      .filter(
        ({ f, process, call }) =>
          f === "release" &&
          process === holder.process &&
          call > holder.call &&
          call < (culprit.return ?? Infinity),
      );
  const isFree = (holder: PairedOperation): boolean =>
    releasesOf(holder).some(({ outcome }) => outcome !== "fail");
  const rival = granted.find((holder) => !isFree(holder)) ?? granted.at(-1);
  if (rival === undefined) return null;
  const refused = releasesOf(rival).find(({ outcome }) => outcome === "fail");
  const still = isFree(rival)
    ? "and no release explains that"
    : refused === undefined
      ? "and had not released it"
      : `and its release ${outcomeOf(refused, culprit)}`;
  const held = isBefore(rival, culprit)
    ? `${who(rival)} had held it since ${momentOf(rival, culprit)}, ${still}`
    : `${who(rival)} was also granted it at ${momentOf(rival, culprit)}, ${still}`;
  return {
    class: "broken-lock",
    text: `${who(culprit)} was granted the lock ${place} by ${nodeOf(culprit)} at ${momentOf(culprit, rival)}, but ${held}`,
    rival,
  };
}

function notItsOwn({ culprit, others }: Case, place: string): Explanation {
  const rival =
    others.findLast(
      ({ f, outcome, process }) =>
        f === "acquire" && outcome === "ok" && process !== culprit.process,
    ) ?? null;
  const holder =
    rival === null
      ? "the client did not hold the lock"
      : `${who(rival)} had been granted it at ${momentOf(rival, culprit)}`;
  return {
    class: "broken-lock",
    text: `${who(culprit)}'s release of the lock ${place} ${outcomeOf(culprit, rival ?? undefined)}, but ${holder}`,
    rival,
  };
}

/** The token that an operation was granted or presented. */
export function tokenOf({ f, input, output }: PairedOperation): number | null {
  const value = f === "acquire" || f === "read" ? output : input;
  if (typeof value !== "object" || value === null || !("token" in value)) return null;
  return typeof value.token === "number" ? value.token : null;
}

/** Explains an older token that follows a newer token. */
function explainToken({ culprit, others }: Case, token: number): Explanation | null {
  const newer = others.filter(
    (other) =>
      other.outcome === "ok" &&
      other.f === culprit.f &&
      isBefore(other, culprit) &&
      (tokenOf(other) ?? -1) >= token,
  );
  const rival = newer.find((other) => (tokenOf(other) ?? -1) > token) ?? newer[0];
  if (rival === undefined || culprit.outcome !== "ok") return null;
  const place = formatKey(culprit.key ?? "the lock");
  const at = momentOf(culprit, rival);
  if (culprit.f === "write") {
    return {
      class: "broken-lock",
      text:
        `${nodeOf(culprit)} accepted ${who(culprit)}'s write of ${writtenBy(culprit)} to ${place} with token ${token} at ${at}, but ${nodeOf(rival)} had accepted ` +
        `${who(rival)}'s write with the newer token ${tokenOf(rival)} at ${momentOf(rival, culprit)}`,
      rival,
    };
  }
  if (culprit.f !== "acquire") return null;
  return {
    class: "broken-lock",
    text:
      `${who(culprit)} was granted the lock ${place} with token ${token} at ${at}, but ${who(rival)} ` +
      `had been granted token ${tokenOf(rival)} at ${momentOf(rival, culprit)}`,
    rival,
  };
}

function writtenBy({ input }: PairedOperation): string {
  const isObject = typeof input === "object" && input !== null && "value" in input;
  return formatValue(isObject ? input.value : input);
}

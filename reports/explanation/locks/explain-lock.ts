import type { PairedOperation } from "../../operations/operation.ts";
import { formatKey, formatValue } from "../../wording/describe.ts";
import {
  type Diagnosed,
  endOf,
  isBefore,
  momentOf,
  nodeOf,
  onKeyOf,
  outcomeOf,
  type Said,
  who,
} from "../anomaly-analysis.ts";

// One clause for each pattern of lock violation that the checker diagnoses. The culprit is the operation that cannot be ordered,
// and the rival contradicts it, such as the earlier grant of the same lock. A token is a fencing token.

function lockOf({ key }: PairedOperation): string {
  return formatKey(key ?? "the lock");
}

export function heldByNobody({ culprit }: Diagnosed): Said {
  return {
    text: `${who(culprit)} was denied the lock ${lockOf(culprit)} by ${nodeOf(culprit)} at ${momentOf(culprit)}, but no response shows that a client held it`,
  };
}

export function twoHolders(one: Diagnosed, rival: PairedOperation): Said {
  const { culprit } = one;
  const releases = onKeyOf(one).filter(
    ({ f, process, call }) =>
      f === "release" && process === rival.process && call > rival.call && call < endOf(culprit),
  );
  const [first] = releases;
  const still = releases.some(({ outcome }) => outcome !== "fail")
    ? "no release explains that"
    : first === undefined
      ? "had not released it"
      : `its release ${outcomeOf(first, culprit)}`;
  const held = isBefore(rival, culprit) ? "had held it since" : "was also granted it at";
  return {
    text:
      `${who(culprit)} was granted the lock ${lockOf(culprit)} by ${nodeOf(culprit)} at ${momentOf(culprit, rival)}, ` +
      `but ${who(rival)} ${held} ${momentOf(rival, culprit)}, and ${still}`,
  };
}

export function notHeld({ culprit, rival }: Diagnosed): Said {
  const holder =
    rival === null
      ? "the client did not hold the lock"
      : `${who(rival)} had been granted it at ${momentOf(rival, culprit)}`;
  return {
    text: `${who(culprit)}'s release of the lock ${lockOf(culprit)} ${outcomeOf(culprit, rival ?? undefined)}, but ${holder}`,
  };
}

/** The token that an operation was granted or presented. */
export function tokenOf({ f, input, output }: PairedOperation): number | null {
  const value = f === "acquire" || f === "read" ? output : input;
  if (typeof value !== "object" || value === null || !("token" in value)) return null;
  return typeof value.token === "number" ? value.token : null;
}

export function oldToken({ culprit }: Diagnosed, rival: PairedOperation): Said {
  const own = `${lockOf(culprit)} with token ${tokenOf(culprit)} at ${momentOf(culprit, rival)}`;
  const other = `token ${tokenOf(rival)} at ${momentOf(rival, culprit)}`;
  const text =
    culprit.f === "write"
      ? `${nodeOf(culprit)} accepted ${who(culprit)}'s write of ${writtenBy(culprit)} to ${own}, but ${nodeOf(rival)} had accepted ${who(rival)}'s write with the newer ${other}`
      : `${who(culprit)} was granted the lock ${own}, but ${who(rival)} had been granted ${other}`;
  return { text };
}

function writtenBy({ input }: PairedOperation): string {
  const isObject = typeof input === "object" && input !== null && "value" in input;
  return formatValue(isObject ? input.value : input);
}

import type { PairedOperation } from "../operations/operation.ts";
import { isRead } from "../wording/describe.ts";
import {
  type Case,
  type Explanation,
  fromNode,
  isBefore,
  momentOf,
  named,
  outcomeOf,
  readClaim,
  seenBy,
  who,
} from "./anomaly-analysis.ts";
import { classOfKind } from "./anomaly-classes.ts";
import { inWords, partsOfReason } from "./model-texts.ts";

// The core of an anomaly is a small set of operations that shows it. The culprit is the one that cannot be ordered, and the rival
// is the one that the sentence contrasts it with.

/** A longer reason from the checker appears only on the page. */
const reasonMax = 180;

/** The fallback for any model. Contrasts the result with the nearest core operation or the checker's expectation. */
export function explainAny(one: Case): Explanation {
  const { anomaly, culprit, others } = one;
  const rival = rivalOf(one);
  const claim =
    isRead(culprit) && culprit.outcome === "ok"
      ? readClaim(culprit, rival ?? undefined)
      : `${named(culprit)} ${outcomeOf(culprit, rival ?? undefined)}`;
  const ofKind = classOfKind(anomaly.kind);
  const isOwn = rival !== null && isRead(rival) && rival.process === culprit.process;
  const kind = ofKind === "stale-read" && isOwn ? "non-monotonic-read" : ofKind;
  if (rival !== null && kind !== "unordered" && isBefore(rival, culprit) && kind !== "phantom") {
    return { class: kind, text: `${claim}, but ${earlierResult(rival, culprit)}`, rival };
  }
  const { whole, objection, namesIndexes } = partsOfReason(anomaly.reason);
  if (whole !== "" && whole.length <= reasonMax && !namesIndexes) {
    // For a single operation, the start of the reason repeats the claim.
    const why = anomaly.core?.length === 1 ? objection : whole;
    return { class: kind, text: `${claim}, but ${why}`, rival };
  }
  if (anomaly.core === undefined || anomaly.core.length < 2 || rival === null) {
    const expected =
      anomaly.expected === undefined ? "" : `; expected: ${inWords(anomaly.expected)}`;
    const text = `${claim}, which no order of the operations explains${expected}`;
    return { class: kind, text, rival };
  }
  const more = others.length - 1;
  const rest = more === 0 ? "" : ` and ${more} more`;
  const conflict = `the result of ${who(rival)}: ${named(rival, "its")} ${outcomeOf(rival, culprit)}${rest}`;
  return { class: kind, text: `${claim}, which conflicts with ${conflict}`, rival };
}

/** The latest core operation that ended before the culprit was called, or failing that the latest of all. */
function rivalOf({ anomaly, culprit, others }: Case): PairedOperation | null {
  const named = new Set(anomaly.core?.map(({ index }) => index) ?? anomaly.related);
  const known = others.filter((other) => named.has(other.index));
  return (
    known.findLast((other) => isBefore(other, culprit)) ?? known.at(-1) ?? others.at(-1) ?? null
  );
}

function earlierResult(rival: PairedOperation, culprit: PairedOperation): string {
  const at = momentOf(rival, culprit);
  if (!isRead(rival)) return `${named(rival)} had been acknowledged at ${at}`;
  const client = rival.process === culprit.process ? "the same client" : who(rival);
  return `${client} had already read ${seenBy(rival)}${fromNode(rival)} at ${at}`;
}

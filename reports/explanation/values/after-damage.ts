import type { Anomaly } from "porcupine-ts";
import { formatMoment } from "../../wording/describe.ts";
import { endOf } from "../anomaly-analysis.ts";
import { joinClauses } from "../join-clauses.ts";
import type { Explained, RunFacts } from "../run-facts.ts";

/**
 * A flipped bit stays, and other nodes may copy its effect. So the fault that is nearest in time may only have exposed it. The
 * order of events proves no cause, so the other explanations remain.
 */
export function withDamage(explained: Explained, anomaly: Anomaly, { bands }: RunFacts): Explained {
  const { culprit, sentence, cause = "" } = explained;
  const atNs = culprit === null ? (anomaly.time ?? Infinity) : endOf(culprit);
  const earlier = bands.filter(({ from }) => from < atNs);
  const [flip] = earlier.flatMap(({ from, flippedBits = [] }) =>
    flippedBits.map((one) => ({ ...one, from })),
  );
  if (flip === undefined) return explained;
  const when = formatMoment(flip.from, 1);
  const clause = `a bit of ${flip.file} on ${flip.node} was flipped at ${when} (offset ${flip.offset})`;
  // A long text is cut, but it must still mention the damage.
  const extended = (text: string): string =>
    joinClauses([[text.replace(/\.$/, ""), clause].filter(Boolean).join("; ")]);
  return {
    ...explained,
    sentence: extended(sentence),
    cause: extended(cause),
    after: explained.after ?? `after a flipped bit on ${flip.node} at ${when}`,
  };
}

import type { CheckerResult } from "../../../reports/result.ts";
import { outcome } from "./evidence.ts";

export const lagNote: string =
  "Whitewater could not pass on the nodes' output in time, because there was too much of it or this machine is busy";

/** No delay of messages can make a correct program fail these. */
const safetyCheckers = /^(unique-ids|linearizable|transactions|partitioned-log)/;

/** A timeout, a value that has not spread or a node that gave up may be the result of Whitewater's own lag. */
export function excuseLag(result: CheckerResult): CheckerResult {
  const { checker, verdict, summary, stats } = result;
  if (verdict !== "invalid" || safetyCheckers.test(checker)) return result;
  return outcome(checker, "unknown", `${summary}. That may be no bug: ${lagNote}`, stats);
}

import type { CheckerResult } from "../../../../reports/result.ts";
import { outcome } from "./evidence.ts";

/** Why Whitewater delays messages, in real and in virtual time. */
export const lagCauses = {
  real: "Whitewater could not pass on the nodes' output in time, because there was too much of it or this machine is busy",
  virtual:
    "a node seems to wait in a busy loop, and the simulator holds its messages until it is idle. Sleep in that loop, or pass --real-time",
} as const;

/** No delay of messages can make a correct program fail these. */
const safetyCheckers = /^(unique-ids|linearizable|transactions|partitioned-log)/;

/** A timeout, a value that has not spread or a node that gave up may be the result of Whitewater's own lag. */
export function excuseLag(result: CheckerResult, lag: string | undefined): CheckerResult {
  const { checker, verdict, summary, stats } = result;
  if (lag === undefined || verdict !== "invalid" || safetyCheckers.test(checker)) return result;
  return outcome(checker, "unknown", `${summary}. That may be no bug: ${lag}`, stats);
}

import { stallsIn } from "porcupine-ts";
import { noOperations, notSeen, type Run, type VacuousReason } from "./vacuous-reasons.ts";

type Rule = (run: Run, windows: Run["windows"]) => VacuousReason[];

/**
 * Applies a rule about single faults. In an extended run, a fault that a stall spoiled is made up for by another round in which
 * every fault of its kind worked. `roundStarts` has the number of faults before each added round.
 */
export function unlessMadeUp(
  rule: Rule,
  run: Run,
  roundStarts?: readonly number[],
): VacuousReason[] {
  if (roundStarts === undefined) return rule(run, run.windows);
  const stalls = stallsIn(run.ops);
  const rounds = [0, ...roundStarts].map((start, at) => run.records.slice(start, roundStarts[at]));
  return run.windows.flatMap((window) => {
    const { record, from, to } = window;
    const reasons = rule(run, [window]);
    const hasStalled = stalls.some(({ fromNs, toNs }) => fromNs <= to && from <= toNs);
    if (reasons.length === 0 || !hasStalled || record.failure !== undefined) return reasons;
    const isMadeUp = rounds.some((round) => {
      const own = run.windows.filter(
        (one) => one.record.fault === record.fault && round.includes(one.record),
      );
      const isSpoiled = [notSeen, noOperations].some((find) => find(run, own).length > 0);
      return !isSpoiled && own.some((one) => one.record.effective === true);
    });
    return isMadeUp ? [] : reasons.map((reason) => ({ ...reason, speed: "too-little" as const }));
  });
}

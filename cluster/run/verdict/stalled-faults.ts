import { stallsIn } from "porcupine-ts";
import type { Load } from "../run-request.ts";
import { noOperations, notSeen, type Run, type VacuousReason } from "./vacuous-reasons.ts";

type Rule = (run: Run, windows: Run["windows"]) => VacuousReason[];

/**
 * Applies a rule about single faults. In an extended run, a fault that a stall spoiled is made up for by another round in which
 * every fault of the same schedule entry worked.
 */
export function unlessMadeUp(
  rule: Rule,
  run: Run,
  { roundStarts, origins }: Pick<Load, "roundStarts" | "origins">,
): VacuousReason[] {
  if (roundStarts === undefined) return rule(run, run.windows);
  const originOf = (id: string): string => JSON.stringify(origins?.get(id) ?? id);
  const stalls = stallsIn(run.ops);
  const rounds = [0, ...roundStarts].map((start, at) => run.records.slice(start, roundStarts[at]));
  return run.windows.flatMap((window) => {
    const { record, from, to } = window;
    const reasons = rule(run, [window]);
    const hasStalled = stalls.some(({ fromNs, toNs }) => fromNs <= to && from <= toNs);
    if (reasons.length === 0 || !hasStalled || record.failure !== undefined) return reasons;
    const alike = rounds.map((round) =>
      round.filter(({ id }) => originOf(id) === originOf(record.id)),
    );
    if (hasCompleteRound(run, alike)) return [];
    return reasons.map((reason) => ({ ...reason, speed: "too-little" as const }));
  });
}

/** A round with fewer faults than the planned one may lack the very fault that was spoiled. */
function hasCompleteRound(run: Run, rounds: readonly Run["records"][]): boolean {
  const byRound = rounds.map((round) => run.windows.filter(({ record }) => round.includes(record)));
  const planned = byRound[0]?.length ?? 0;
  return byRound.some(
    (own) =>
      own.length >= planned &&
      own.every(({ record }) => record.effective !== null) &&
      own.some(({ record }) => record.effective) &&
      [notSeen, noOperations].every((rule) => rule(run, own).length === 0),
  );
}

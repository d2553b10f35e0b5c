// The part of the coverage that pairs and faults share.
import { plural } from "../base/plural.ts";
import type { Op } from "../history/history.ts";
import type { Comparison } from "./compare-trials.ts";
import type { Exploration } from "./exploration.ts";
import { causeOf, type ExploredLine, type PlannedPair, type Trial } from "./lines.ts";
import { describeDifference } from "./trial-words.ts";

export type Standing = {
  readonly status: "held" | "broken" | "undecided" | "untested";
  /** For the last two: a clause that says why. */
  readonly reason?: string;
};

export type Run = {
  readonly exploration: Exploration;
  readonly comparisons: readonly Comparison[];
  readonly end: ExploredLine | undefined;
  /** The completion of each invocation, by its index. */
  readonly completions: ReadonlyMap<number, Op | null>;
};

/** Undefined if nothing suggests that this pair or fault does damage. */
export function harmOf(
  cause: string,
  of: Comparison,
  { exploration, end }: Run,
): Standing | undefined {
  const isOwn = (trial: Trial) => causeOf(trial) === cause;
  const found = [...of.recurring.flat(), ...exploration.outages.proven()];
  if (found.some(({ trial }) => isOwn(trial))) return { status: "broken" };
  const total = of.tests.filter(isOwn).length;
  const lost =
    exploration.outages.doubt(cause) ??
    (total > 0 && (exploration.lostRead(of.pair) ?? of.learned.loss));
  if (lost) return { status: "undecided", reason: lost };
  const share = (count: number) => `${count} of ${plural(total, "trial")}`;
  const deviations = of.deviations.filter(({ trial }) => isOwn(trial));
  if (deviations[0]) {
    const { differences, doubt = "that did not recur after new controls" } = deviations[0];
    const reason = `${describeDifference(differences[0])} in ${share(deviations.length)}, but ${doubt}`;
    return { status: "undecided", reason };
  }
  const open = total - of.passed.filter(isOwn).length;
  if (end === undefined || open === 0) return undefined;
  const lack =
    of.lacking.length > 0
      ? "had outcomes that no two controls cover"
      : "had a read that failed, either there or in the controls";
  return { status: "undecided", reason: `${share(open)} ${lack}` };
}

export function whyUntried({ name }: PlannedPair, { end }: Run): string {
  return end?.skipped[name] ?? `the ${end && !end.isCutShort ? "budget" : "run"} ended first`;
}

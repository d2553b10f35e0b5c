import { exitCodes, worstExitCode } from "../../../cli/terminal/exit-code.ts";
import type { KnownBug } from "./known-bugs.ts";
import { exitCodeOf, type KnownBugScore } from "./reproduce-known-bug.ts";

/** Stores that lose acknowledged writes in a power loss. Each control differs only in one setting, or in the fault. */
export const durabilityPairs: readonly KnownBug[] = ["redis", "postgres", "etcd", "nats"].map(
  (store) => ({ name: `${store}/power-loss`, control: `${store}/power-loss-control` }),
);

/** Stricter than for known bugs: four fifths of all runs must find the loss, and every control must be `valid`. */
export function exitCodeOfPairs(scores: readonly KnownBugScore[], runs: number): number {
  const isMissed = ({ bug, control }: KnownBugScore): boolean =>
    bug.problem === null && (bug.invalid * 5 < runs * 4 || (control?.valid ?? 0) < runs);
  return worstExitCode([
    exitCodeOf(scores),
    scores.some(isMissed) ? exitCodes.invalid : exitCodes.valid,
  ]);
}

// A difference counts only if it outlasts `timeouts.drain`. This file says which trials must wait for that.
import { causeOf, type Exploration, type PlannedPair, type TrialLine } from "porcupine-ts/internal";
import type { SentTrial } from "./send-trials.ts";

/** The open trials of each race or fault with a difference. Without it, the others would count as evidence that all is well. */
export function differingTrials(
  { pair, open }: { readonly pair: PlannedPair; readonly open: readonly SentTrial[] },
  seen: Exploration,
): number[] {
  const { deviations, unresolved } = seen.compare(pair);
  // A control counts as a test if a late write has undone it, or if a cache may be what hides its value.
  const unread = unresolved.flatMap(({ control, lack }) =>
    lack === "control" || lack === "answer" ? [] : control,
  );
  const differing = [...deviations.map(({ trial }) => trial), ...unread];
  const differs = ({ id }: TrialLine) => differing.some((trial) => trial.id === id);
  const tests = open.flatMap(({ line }) => (line.isControl && !differs(line) ? [] : line));
  const causes = tests.filter(differs).map(causeOf);
  return tests.flatMap((line) => (causes.includes(causeOf(line)) ? line.id : []));
}

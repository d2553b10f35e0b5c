// Chooses the calls between services that a finding of `explore` shows, and says which part each had, and where the code makes
// it. `hit` is the position in the trace of the call that Whitewater failed or held, which is the first call with a `note`.
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Damage } from "../compare/differences.ts";
import type { Deviation } from "../decide/compare-trials.ts";
import type { Exploration } from "../exploration.ts";
import type { CallFacts, CallId, PlannedPair, Trial } from "../lines.ts";
import { stepsOf } from "./overlaps.ts";
import { blamedIn, type Diagnosis, diagnose } from "./patterns.ts";

/** A call at fault, which the actor in `slot` makes. `at` is its position in the trace. */
export type Suspect = CallId & { readonly slot: number; readonly at: number };

export type Explained = Diagnosis & { readonly suspects: readonly Suspect[] };

type ShownCalls = NonNullable<Extract<Anomaly["detail"], { kind: "trial" }>["calls"]>;

/** The calls that explain the finding may exceed this. */
const shownMax = 10;

export function explain(
  pair: PlannedPair,
  deviation: Deviation,
  damage: Damage,
  exploration: Exploration,
): Explained {
  const { trial } = deviation;
  const { trace = [], lateCall } = trial;
  const steps = stepsOf(trace);
  const diagnosis = diagnose({ pair, deviation, damage, steps });
  const hit = trace.findIndex(({ note }) => note);
  const fault = exploration.faultOf(trial);
  if (fault) return { ...diagnosis, suspects: hit < 0 ? [] : [{ ...fault, slot: 0, at: hit }] };
  const blamed = blamedIn(diagnosis.parts);
  const other =
    steps.find(({ failure }) => failure) ??
    steps.findLast(({ isBlocked }) => isBlocked && lateCall) ??
    steps.find(({ at }) => at === hit);
  return { ...diagnosis, suspects: blamed[0] ? blamed : other ? [other] : [] };
}

export function shownCalls(
  { trace = [] }: Trial,
  pair: PlannedPair,
  { parts = [], candidates = [], suspects = [], culprit }: Partial<Explained>,
  exploration: Exploration,
): ShownCalls {
  const hit = trace.findIndex(({ note }) => note);
  const all = trace.map(({ facts, ...call }, at) => {
    const part = parts.find(([step]) => step.at === at)?.[1] ?? troubleOf(facts);
    const suspect = suspects.find((one) => one.at === at);
    const site = suspect && exploration.siteOf(pair.operations[suspect.slot] ?? "", suspect);
    const { frames, location } = site ?? {};
    const code = { ...(frames?.[0] && { frames }), ...(location && { location }) };
    const isKey =
      !facts || part || suspect || call.note || candidates.some((step) => step.at === at);
    const rank = isKey ? 0 : rankOf(facts);
    const blame = at === (culprit ?? suspects.at(-1))?.at && { isCulprit: true };
    return { at, rank, shown: { ...call, ...(part && { part }), ...blame, ...code } };
  });
  return all
    .sort((a, b) => a.rank - b.rank || Math.abs(a.at - hit) - Math.abs(b.at - hit))
    .filter(({ rank }, place) => rank === 0 || place < shownMax)
    .sort((a, b) => a.at - b.at)
    .map(({ shown }) => shown);
}

function troubleOf({ failure, isBlocked }: Partial<CallFacts> = {}): string | undefined {
  if (failure) return `failed: ${failure}`;
  return isBlocked && "blocked";
}

/** Lower ranks are shown first: commits, then writes, then reads. Rank 0 is for the calls that are always shown. */
function rankOf({ verb, kind }: CallFacts): number {
  if (verb === "COMMIT") return 1;
  return kind === "read" ? 3 : 2;
}

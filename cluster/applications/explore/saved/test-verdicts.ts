import type { Verdict } from "porcupine-ts";
import { type ExplorationStats, mergeVerdicts } from "porcupine-ts/internal";
import {
  explorationIn,
  isOfTrials,
} from "../../../../reports/explanation/by-checker/trial-view.ts";
import type { RunResult } from "../../../../reports/result.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import { isChosenBy, pairNameOf } from "../plan/pairs.ts";
import { isOnEdgeOf, isSameFault } from "../plan/plan-faults.ts";

export type TestVerdict = { readonly verdict: Verdict; readonly summary: string };

const verdicts = {
  broken: "invalid",
  undecided: "unknown",
  untested: "vacuous",
  held: "valid",
} as const;

/** The part of an exploration's result that belongs to one entry of `only`. Only trials that could have shown damage make it valid. */
export function verdictOf(only: string, result: RunResult): TestVerdict {
  const stats = explorationIn(result.checks);
  if (stats === undefined) return { verdict: "unknown", summary: result.sentence };
  const pairs = stats.pairs.filter((pair) => isChosenBy(pair, only));
  const faults = faultsOf(only, stats);
  const own = [...pairs, ...faults];
  const verdict = mergeVerdicts(own.map(({ status }) => verdicts[status]));
  const worst = own.find(({ status }) => verdicts[status] === verdict);
  if (worst?.status === "broken") {
    const findings = stats.results?.filter(({ causes }) => causes.includes(worst.name)) ?? [];
    const finding = findings.find((one) => one.only === only) ?? findings[0];
    return { verdict, summary: finding?.text ?? result.sentence };
  }
  const doubt = doubtAboutAll(result, stats);
  if (doubt !== undefined) return { verdict: "unknown", summary: doubt };
  if (worst === undefined)
    return { verdict: "vacuous", summary: `not tested, because ${whyAbsent(only, stats)}` };
  if (worst.status === "untested")
    return { verdict, summary: `not tested, because ${worst.reason}` };
  if (worst.status === "undecided") return { verdict, summary: String(worst.reason) };
  const trials = pairs.reduce((sum, pair) => sum + pair.trials, 0);
  const tested = pairs[0] ? plural(trials, "trial") : plural(faults.length, "fault");
  const others = (stats.results ?? []).filter(({ causes }) =>
    own.some(({ name }) => causes.includes(name)),
  );
  const exceptions = Object.entries({ accepted: "accepted result", warning: "warning" }).flatMap(
    ([wanted, noun]) => {
      const { length } = others.filter(
        ({ outcome, code }) => outcome === wanted && code !== "outdated-setting",
      );
      return length > 0 ? plural(length, noun) : [];
    },
  );
  const apart = exceptions[0] ? `, apart from ${exceptions.join(" and ")}` : "";
  return { verdict, summary: `${tested} did no damage${apart}` };
}

/** The faults at other calls can fail a test. Only its own fault can make it pass, or one on its edge if its call is gone. */
function faultsOf(only: string, { faults = [] }: ExplorationStats) {
  const all = faults.filter(({ name }) => isSameFault(name, only));
  const named = all.filter(({ name }) => name === only);
  const own = named[0] ? named : all.filter((fault) => isOnEdgeOf(fault, only));
  const isTested = own.some(({ status }) => status === "held");
  const counts = ({ status }: (typeof all)[number]) =>
    status === "broken" || status === "undecided" || (isTested && status === "held");
  return all.filter((fault) => counts(fault) || (!isTested && own.includes(fault)));
}

/** A problem of the whole run, which no single pair or fault accounts for. */
function doubtAboutAll(result: RunResult, stats: ExplorationStats) {
  const { doubt, doubtCode, pairs, faults = [] } = stats;
  if (result.interrupted) return "the run was interrupted";
  const other = result.checks.find((check) => !isOfTrials(check) && check.verdict !== "valid");
  const isOfOne =
    doubtCode === "undecided-result" &&
    [...pairs, ...faults].some(({ status }) => status === "undecided");
  return result.environment[0] ?? other?.summary ?? (isOfOne ? undefined : doubt);
}

function whyAbsent(only: string, { leftOut = [] }: ExplorationStats): string {
  const [f] = only.split("@");
  const reason = leftOut.find((clause) => clause.split(" ").includes(f ?? ""));
  const isFault = pairNameOf(only).includes("@");
  const otherwise = isFault
    ? "no call between its two services can be failed"
    : "its kind of race no longer applies";
  return reason ?? otherwise;
}

// An application is its own specification: what it does with one call at a time is right. Two calls at once must therefore leave
// the state of some serial order, which has each acknowledged call, no rejected call, and any call with an error.
//
// For example, `star, unstar` leaves 0 stars and `unstar, star` leaves 1. Both at once may leave 0 or 1, but not -1.
// The same holds for one operation with a fault at one of its calls, with the allowances in `trials/decide/table.ts`.
import { plural } from "../../base/plural.ts";
import type { Checker } from "../../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../../contracts/parts.ts";
import { exchangesOf } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import { damageClasses } from "../../trials/compare/differences.ts";
import { type TestStatus, whyIncomplete } from "../../trials/conclude/coverage.ts";
import { findingsOf } from "../../trials/conclude/findings.ts";
import { type ExplorationRun, resultsOf } from "../../trials/conclude/results.ts";
import { type ExplorationStats, statsOf } from "../../trials/conclude/stats.ts";
import { describeDifference } from "../../trials/conclude/words.ts";
import { Exploration } from "../../trials/exploration.ts";
import type { DoubtCode, RunDoubt } from "../../trials/explored-line.ts";
import { causeOf } from "../../trials/lines.ts";
import { replaysOf } from "../../trials/order-names.ts";
import { doubtsIn } from "../../trials/stored-lines.ts";

const parts = [
  part("all-operations", "the effect of every write"),
  part("all-pairs", "every pair of writes"),
  part("all-calls", "every fault at every call"),
  part("all-reads", "every read"),
];

export const checker: Checker = {
  name: "trials",
  summary: "races and failed calls leave a state that the operations also leave one at a time",
  options: {},
  required: [],
  examinesCustom: true,
  advice: "The report lists each pair of requests and each call, and the fields that were ignored",
  anomalyClasses: damageClasses,
  parts: () => parts,
  check: (ops) => withParts(check(ops), parts),
};

function check(ops: readonly Op[]): ShownResult {
  const completions = new Map(exchangesOf(ops).map(({ call, end }) => [call.index, end]));
  const exploration = new Exploration("settled");
  for (const op of ops) exploration.push(op);
  const end = checkedLines.named(ops, "explored").at(-1)?.value;
  const comparisons = exploration.plan.pairs
    .filter(({ name }) => !end?.unrelated?.includes(name))
    .map((pair) => exploration.compare(pair));
  const run = { ops, exploration, comparisons, end, completions };
  const { anomalies, findings } = findingsOf(run);
  const stats = statsOf(run, resultsOf(run, findings));
  const { pairs, faults = [], leftOut = [] } = stats;
  const all = [...pairs, ...faults];
  const doubt = firstDoubt(run, stats, all);
  const doubted = doubt && { doubt: doubt.text, doubtCode: doubt.code };
  const result = { anomalies, stats: { ...stats, ...doubted } };
  if (anomalies[0]) {
    const isTested = ({ status }: TestStatus) => status !== "untested";
    const tested = {
      "tested pair": pairs.filter(isTested),
      "tested fault": faults.filter(isTested),
    };
    const summary = `${shareOf("broken", tested)} did damage: ${anomalies[0].reason}`;
    return { ...result, verdict: "invalid", summary };
  }
  if (doubt !== undefined) return { ...result, verdict: "unknown", summary: doubt.text };
  const incomplete = whyIncomplete(run);
  if (incomplete) return { ...result, verdict: "vacuous", summary: incomplete };
  if (!all.some(({ status }) => status === "held")) {
    const first = pairs.find(({ trials }) => trials > 0) ?? all[0];
    const why = first?.reason ?? leftOut[0] ?? "the history has no trials";
    return { ...result, verdict: "vacuous", summary: `nothing was tested, because ${why}` };
  }
  const unplayed = pairs.find(
    (pair) => pair.status === "untested" && replaysOf(pair, exploration.plan)[0],
  );
  if (unplayed) {
    const summary = `${unplayed.name} was not replayed, because ${unplayed.reason}`;
    return { ...result, verdict: "vacuous", summary };
  }
  if (end === undefined)
    return { ...result, verdict: "unknown", summary: "the run ended before its last snapshots" };
  const partial = pairs.filter((pair) => pair.status === "held" && pair.isPartial).length;
  const partly = partial
    ? `; ${plural(partial, "of those pairs was", "of those pairs were")} only partly tested`
    : "";
  const summary = `${stats.isSample ? "in a sample, " : ""}${shareOf("held", { pair: pairs, fault: faults })} passed in ${plural(stats.trials, "trial")} with ${plural(stats.controls, "control")}${exceptionsIn(stats)}${partly}`;
  return { ...result, verdict: "valid", summary, shown: witnessesIn(stats, end.unfinished ?? []) };
}

function firstDoubt(
  { ops, exploration, end }: ExplorationRun,
  { results }: ExplorationStats,
  all: readonly TestStatus[],
): RunDoubt | undefined {
  const coded = (code: DoubtCode, text: string | undefined) => (text ? { code, text } : undefined);
  const undecided = all.find(({ status }) => status === "undecided");
  const result = results?.find(({ outcome }) => outcome === "undecided");
  return (
    (end && doubtsIn(end)[0]) ??
    coded("unprovoked-outage", exploration.outages.unprovoked()) ??
    coded(
      "undecided-result",
      undecided ? `${undecided.name}: ${undecided.reason}` : result?.text,
    ) ??
    (end ? undefined : coded("unsettled-difference", unsettledDifference(ops, all)))
  );
}

function shareOf(
  wanted: TestStatus["status"],
  groups: Record<string, readonly TestStatus[]>,
): string {
  return Object.entries(groups)
    .filter(([, some]) => some.length > 0)
    .map(
      ([noun, some]) =>
        `${some.filter(({ status }) => status === wanted).length} of ${plural(some.length, noun)}`,
    )
    .join(" and ");
}

function exceptionsIn({ results = [], ignored }: ExplorationStats): string {
  const counts = {
    warning: results.filter(({ outcome }) => outcome === "warning").length,
    "accepted result": results.filter(({ outcome }) => outcome === "accepted").length,
    "varying field": ignored.varying.length,
  };
  const some = Object.entries(counts).flatMap(([noun, count]) =>
    count ? plural(count, noun) : [],
  );
  return some[0] ? `, apart from ${some.join(" and ")}` : "";
}

/** A recurring difference in snapshots from before the background work ended. After Ctrl-C, the user should still learn of it. */
function unsettledDifference(ops: readonly Op[], all: readonly TestStatus[]): string | undefined {
  const early = new Exploration("all");
  for (const op of ops) early.push(op);
  const broken = all.filter(({ status }) => status === "broken").map(({ name }) => name);
  const open = early.plan.pairs
    .flatMap((pair) => early.compare(pair).recurring.map(([first]) => first))
    .filter(({ trial }) => !broken.includes(causeOf(trial)));
  const names = [...new Set(open.map(({ trial }) => causeOf(trial)))].join();
  return (
    open[0] &&
    `${describeDifference(open[0].differences[0])}, but the run ended before it could see whether that lasts. Try it again with \`--only '${names}'\``
  );
}

/** For each part of the check: how much was tested, or a clause that says what was not. The status `held` means passed. */
function witnessesIn(stats: ExplorationStats, unfinished: readonly string[]) {
  const { operations, pairs, orders = [], lateWriters = [] } = stats;
  const { faults = [], leftOut = [], ignored, trials } = stats;
  const names = Object.keys(operations);
  const lacks = {
    unobserved: "no snapshot showed an effect of",
    untested: "no trial learned the effect of",
  };
  const gaps = Object.entries(lacks).flatMap(([status, lack]) => {
    const some = names.filter((f) => operations[f] === status);
    return some[0] ? `${lack} ${some.join(", ")}` : [];
  });
  const brief = pairs.filter(({ name, status }) => status === "held" && unfinished.includes(name));
  const hasWork = pairs.some((pair) => pair.trials > 0 && pair.roles?.includes("work"));
  const pairGaps = [
    whatIsUntested(pairs, "pair") ?? [],
    whatIsUntested(orders, "forced order") ?? [],
    lateWriters[0]
      ? `no order held the writes after the response of ${lateWriters.join(", ")}`
      : [],
    hasWork || lateWriters[0]
      ? "it was not checked whether a late write undoes a value in every order, or one that both requests set"
      : [],
    brief[0]
      ? `the budget cut short the races of ${plural(brief.length, "tested pair")}, such as ${brief[0].name}`
      : [],
  ].flat();
  return {
    "all-operations": gaps.join("; ") || names.length,
    "all-pairs": pairGaps.join("; ") || pairs.length || "no race was planned",
    "all-calls":
      whatIsUntested(faults, "fault") ?? leftOut[0] ?? (faults.length || "no fault was planned"),
    "all-reads": ignored.unread[0] ?? trials,
  };
}

function whatIsUntested(all: readonly TestStatus[], noun: string): string | undefined {
  const untested = all.filter(({ status }) => status === "untested");
  const [[usual] = []] = [...Map.groupBy(untested, ({ reason }) => reason).values()].sort(
    (a, b) => b.length - a.length,
  );
  return (
    usual &&
    `${plural(untested.length, noun)} not tested, such as ${usual.name}, because ${usual.reason}`
  );
}

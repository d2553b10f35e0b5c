// An application is its own specification: what it does with one call at a time is right. Two calls at once must therefore leave
// the state of some serial order, which has each acknowledged call, no rejected call, and any call with an error.
//
// For example, `star, unstar` leaves 0 stars and `unstar, star` leaves 1. Both at once may leave 0 or 1, but not -1.
import { plural } from "../../base/plural.ts";
import type { Checker } from "../../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../../contracts/parts.ts";
import { exchangesOf } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import { coverageOf, type ExplorationStats } from "./evidence/trials/coverage.ts";
import { damageClasses } from "./evidence/trials/damage.ts";
import { Exploration } from "./evidence/trials/exploration.ts";
import { trialAnomalies } from "./evidence/trials/trial-anomalies.ts";

const parts = [
  part("all-operations", "the effect of every write"),
  part("all-pairs", "every pair of writes"),
  part("all-reads", "every read"),
];

export const checker: Checker = {
  name: "trials",
  summary: "two calls at once leave a state that they also leave one at a time",
  options: {},
  required: [],
  examinesCustom: true,
  advice: "The report lists each pair, and the fields that were ignored",
  anomalyClasses: damageClasses,
  parts: () => parts,
  check: (ops) => withParts(check(ops), parts),
};

function check(ops: readonly Op[]): ShownResult {
  const completions = new Map(exchangesOf(ops).map(({ call, end }) => [call.index, end]));
  const exploration = new Exploration("settled");
  for (const op of ops) exploration.push(op);
  const comparisons = exploration.plan.pairs.map((pair) => exploration.compare(pair));
  const end = checkedLines.named(ops, "explored").at(-1)?.value;
  const stats = coverageOf({ exploration, comparisons, end, completions });
  const anomalies = trialAnomalies(comparisons, ops);
  const [held, broken, undecided] = ["held", "broken", "undecided"].map((status) =>
    stats.pairs.filter((one) => one.status === status),
  );
  const doubt =
    end?.doubts[0] ?? (undecided?.[0] && `${undecided[0].name}: ${undecided[0].reason}`);
  const result = { anomalies, stats: { ...stats, ...(doubt && { doubt }) } };
  const total = plural(stats.pairs.length, "pair");
  if (anomalies[0]) {
    const summary = `${broken?.length} of ${total} did damage: ${anomalies[0].reason}`;
    return { ...result, verdict: "invalid", summary };
  }
  if (doubt !== undefined) return { ...result, verdict: "unknown", summary: doubt };
  if (!held?.length) {
    const why = stats.pairs[0]?.reason ?? "the history has no trials";
    return { ...result, verdict: "vacuous", summary: `no pair was tested, because ${why}` };
  }
  if (end === undefined)
    return { ...result, verdict: "unknown", summary: "the run ended before its last snapshots" };
  const summary = `${held.length} of ${total} held in ${plural(stats.trials, "trial")} with ${plural(stats.controls, "control")}`;
  return { ...result, verdict: "valid", summary, shown: witnessesIn(stats) };
}

function witnessesIn({ operations, pairs, ignored, trials }: ExplorationStats) {
  const names = Object.keys(operations);
  const unseen = names.filter((f) => operations[f] !== "observed");
  const untested = pairs.filter(({ status }) => status === "untested");
  return {
    "all-operations": unseen[0]
      ? `no snapshot showed an effect of ${unseen.join(", ")}`
      : names.length,
    "all-pairs": untested[0]
      ? `${plural(untested.length, "pair")} not tested, such as ${untested[0].name}, because ${untested[0].reason}`
      : pairs.length,
    "all-reads": ignored.unread[0] ?? trials,
  };
}

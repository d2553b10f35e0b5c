import { checkers } from "porcupine-ts";
import { staysImpaired } from "../../../../nemesis/verdict/survivable.ts";
import { trialStats } from "../../../../reports/explanation/by-checker/trial-view.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import type { CheckSpec } from "../../../../workloads/src/workload.ts";
import { classifyExit } from "../exits/classify-exit.ts";
import type { CheckedRange, Results, RunEvidence } from "../run-evidence.ts";
import { checkAvailability } from "./availability.ts";
import { assertionsResult } from "./check-assertions.ts";
import { checkPhases, endedInWarmUp } from "./check-phases.ts";
import { checkTerms } from "./check-terms.ts";
import { checkRestarts, failedRestarts, isPartOf } from "./failed-restarts.ts";
import { checkIntegrity, hasTokens } from "./integrity.ts";
import { namedMoments } from "./named-moments.ts";
import {
  acceptedCrashes,
  checkUnexplainedStarts,
  exitsResult,
  signatureOfExit,
} from "./node-exits.ts";
import { checkPreflight, checkResponses } from "./wrong-responses.ts";

/**
 * `isWhole` is false if checking ends early, at `safeUntilNs`, because nodes lost more data than the system promises to survive.
 */
type Run = RunEvidence & CheckedRange;
type Earlier = readonly CheckerResult[];
type Entry = {
  readonly needs: readonly (keyof Run)[];
  check(run: Run, earlier: Earlier): Results;
};

/** An entry applies if the run has everything in `needs`. */
function entry<Need extends keyof Run>(
  needs: readonly Need[],
  check: (run: Run & Required<Pick<Run, Need>>, earlier: Earlier) => Results,
): Entry {
  return { needs, check };
}

/**
 * Every check of a run, in order. The history comes before the traces, because its anomalies say which parts of a trace to
 * keep. Most checks of the nodes need the whole run, because a node that has lost data may exit or stay away.
 */
const table: readonly Entry[] = [
  entry(["bootFailure"], ({ bootFailure: summary }) => [
    { checker: "liveness", verdict: "invalid", summary, anomalies: [], tookMs: 0 },
  ]),
  entry(["ops"], ({ ops }) => checkPreflight(ops)),
  entry(["checkHistory"], (run) => run.checkHistory(workloadChecks(run), run.ops)),
  // A finding that a baseline accepts must not hide what else an exploration left open.
  entry(["ops"], (_, earlier) => {
    const failed = trialStats(earlier.filter(({ verdict }) => verdict === "invalid"));
    const summary = failed.find(({ doubt }) => doubt)?.doubt;
    return summary
      ? [{ checker: "other-trials", verdict: "unknown", summary, anomalies: [], tookMs: 0 }]
      : [];
  }),
  entry(["checkInvariants"], (run, earlier) =>
    run.checkInvariants(namedMoments(earlier, run.load.ops), run.safeUntilNs),
  ),
  entry(["checkProtocol", "isWhole"], (run, earlier) =>
    run.checkProtocol(namedMoments(earlier, run.ops)),
  ),
  entry(["hasDurableTerms"], ({ workload, ops, records }) =>
    // Nothing asks for the roles before the load, or in an exploration.
    workload.trials || !ops.some(({ process }) => process !== "nemesis")
      ? []
      : [checkTerms(ops, records)],
  ),
  entry(["crashes", "isWhole"], ({ load, crashes, topology }, earlier) => {
    const failed = failedRestarts(load);
    // The `restarts` check reports the first exit of a failed restart. A different crash is a finding of its own.
    const reported = failed.flatMap((one) => load.exits.find((exit) => isPartOf(one, exit)) ?? []);
    const signatures = reported.map(signatureOfExit);
    const own = load.exits.filter(
      (exit) =>
        !failed.some((one) => isPartOf(one, exit)) || !signatures.includes(signatureOfExit(exit)),
    );
    // A fault that could not be healed may have stopped the node itself. A membership change is no such excuse.
    const unhealed = load.records.find((one) => staysImpaired(one) && !one.effect.joined);
    const untilNs = unhealed?.injectedAt ?? Number.POSITIVE_INFINITY;
    const others = crashes.map((exit) => classifyExit(exit));
    const exits = [...own.filter(({ atNs }) => atNs < untilNs), ...others];
    const accepted = acceptedCrashes(earlier).flatMap((one) => topology.roles?.[one] ?? one);
    const all = exits.filter(({ blame, node }) => blame === "system" && !accepted.includes(node));
    return all.length === 0 ? [] : [exitsResult(all, { isUp: load.ops.length > 0 })];
  }),
  entry(["isWhole"], ({ load, topology }) =>
    topology.application ? [] : checkUnexplainedStarts(load),
  ),
  entry(["logTails", "isWhole"], async ({ load, logTails }) =>
    failedRestarts(load).length === 0 || load.records.some(staysImpaired)
      ? []
      : checkRestarts(load, await logTails()),
  ),
  entry(["isWhole"], ({ workload, load }) => checkAvailability(workload, load)),
  entry(["ops"], ({ ops }) => checkPhases(ops)),
  entry(["isRealCluster"], ({ timeline }) => checkResponses(timeline.exchanges)),
  entry(["assertions"], ({ assertions, load: { nodes }, topology, safeUntilNs: untilNs }) => [
    assertionsResult(assertions, {
      ...topology,
      nodes: nodes.filter((node) => !topology.spares?.includes(node)),
      untilNs,
    }),
  ]),
  entry(["ops"], ({ workload, timeline }) =>
    hasTokens(workload.operations) ? [checkIntegrity(timeline.exchanges)] : [],
  ),
];

/** The checks that apply to a run, in order. Each takes the results of the earlier ones. */
export function selectChecks(run: Run): ((earlier: Earlier) => Results)[] {
  const { checks } = run;
  if (checks !== undefined) return [() => checks];
  return table
    .filter(({ needs }) => needs.every((need) => Boolean(run[need])))
    .map((one) => (earlier) => one.check(run, earlier));
}

function workloadChecks(run: Run): CheckSpec[] {
  const { workload, logs, safeUntilNs } = run;
  // A run that ended before its first request shows nothing about service.
  const liveness = run.liveness && run.load.ops.some(({ process }) => process !== "nemesis");
  const isPrefix = run.isPrefix || endedInWarmUp(run);
  return workload.check.flatMap((check) => {
    const { needsLiveness, needsLogs, soundOnPrefix } = checkers[check.checker] ?? {};
    if ((needsLiveness && !liveness) || (isPrefix && !soundOnPrefix)) return [];
    if (!needsLogs) return check;
    return { ...check, options: { ...check.options, logs: logs?.(safeUntilNs) ?? [] } };
  });
}

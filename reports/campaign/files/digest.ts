import { createHash } from "node:crypto";
import type { Anomaly, Verdict } from "porcupine-ts";
import { type AnomalyClass, classNamed } from "../../explanation/anomaly-classes.ts";
import { classByChecker } from "../../explanation/by-checker/explain-by-checker.ts";
import { isOfTrials, trialStats } from "../../explanation/by-checker/trial-view.ts";
import { classOf, leadingAnomaly, worstClass } from "../../explanation/classify.ts";
import { invariantOf } from "../../explanation/raft/broken-invariant.ts";
import { namingCheck, worstAnomaly, worstCheck } from "../../explanation/ranking.ts";
import { groupBy } from "../../group-by.ts";
import type { ReportedRoles } from "../../nodes/reported-roles.ts";
import type { AssertionResult, CheckerResult, ClusterAccess, RunResult } from "../../result.ts";
import { checkName, phaseOf } from "../../wording/check-name.ts";
import { printable } from "../../wording/describe.ts";
import { type CoverageCount, coverageOf, type RoleTurns, reportedTurns } from "../coverage.ts";
import type { EventCoverage } from "../event-coverage.ts";
import { countFaults, type FaultCounts } from "../fault-counts.ts";
import {
  hasOwnCause,
  leadingSymptom,
  type Symptom,
  withoutAnomaly,
} from "../findings/name-finding.ts";
import type { HistoryFigures } from "../history-figures.ts";

/** The summary of a run that multi-run pages use without reading its folder. */
export type RunDigest = HistoryFigures & {
  readonly run: string;
  readonly nodes: readonly string[];
  /** One per kind of anomaly of each check, starting with the check that names the finding. */
  readonly symptoms: readonly Symptom[];
  /** The class that the run's report leads with, if it is not that of the first symptom. */
  readonly worst?: AnomalyClass;
  /** The key of the anomaly that the report leads with. Absent if it has none, and in files of earlier versions. */
  readonly key?: string;
  readonly faults: FaultCounts;
  /** Only for `--json`: the kinds of fault that were still to come when an anomaly stopped the run. */
  readonly faultsNotTested?: readonly string[];
  /** An exploration that did not reach all its trials, apart from those that cannot be tried. */
  readonly isShortened?: true;
  readonly coverage: readonly CoverageCount[];
  /** Set if the roles in `coverage` come from the `leader` request, which shows no candidates. */
  readonly hasReportedRoles?: true;
  /** Present only for simulated runs. */
  readonly events?: EventCoverage;
  readonly checks: readonly {
    readonly checker: string;
    readonly verdict: Verdict;
    readonly summary: string;
  }[];
  /** Absent if the run saw no assertions inside the system. */
  readonly assertions?: AssertionDigest;
  readonly options: RunResult["options"];
  readonly provenance: RunResult["provenance"];
  readonly repeat: string;
  readonly access?: ClusterAccess;
};

/** A run's assertions. A campaign stores this for every run, so the tested ones are reduced to their ids. */
export type AssertionDigest = {
  readonly tested: readonly string[];
  readonly untested: readonly (Omit<AssertionResult, "status"> & { readonly id: string })[];
};

const summaryCharactersMax = 300;

/** Builds a digest from a result and the data read from its history and traces. Pure. */
export function digestOf(of: {
  readonly result: RunResult;
  readonly figures: HistoryFigures;
  readonly turns: RoleTurns;
  /** They count only if the run has no traces. */
  readonly roles?: ReportedRoles;
}): RunDigest {
  const { result, figures, turns, roles = new Map() } = of;
  const isTraced = Object.keys(turns).length > 0;
  const [leading, worst] = [worstCheck(result.checks), worstClass(result.checks)];
  const key = leading && worstAnomaly(leading)?.key;
  const symptoms = withFurtherCauses(result, symptomsOf(result));
  const assertions = result.checks.flatMap((check) => check.assertions ?? []);
  const { stoppedEarly } = result.exercised ?? {};
  return {
    ...figures,
    ...(trialStats(result.checks).some((one) => one.isShortened) && { isShortened: true }),
    ...(stoppedEarly && { faultsNotTested: stoppedEarly.notTested }),
    ...(assertions.length > 0 && { assertions: assertionDigest(assertions) }),
    ...(key !== undefined && { key }),
    run: result.run,
    nodes: result.nodes,
    symptoms,
    ...(worst !== null && worst !== symptoms[0]?.class && { worst }),
    faults: countFaults(result.faults, result.skippedFaults),
    coverage: coverageOf(result.faults, ...(isTraced ? [turns] : reportedTurns(roles))),
    ...(!isTraced && roles.size > 0 && { hasReportedRoles: true }),
    checks: result.checks.map((check) => ({
      checker: checkName(check),
      verdict: check.verdict,
      summary: check.summary.slice(0, summaryCharactersMax),
    })),
    options: result.options,
    provenance: result.provenance,
    repeat: result.repeat,
    ...(result.access && { access: result.access }),
  };
}

/**
 * A symptom is one kind of anomaly that one check found. Finding names are derived from them, so a change here can rename
 * findings in users' baselines.
 */
export function symptomsOf({ checks }: Pick<RunResult, "checks">): Symptom[] {
  const leading = namingCheck(checks);
  const ordered = checks.filter((check) => check !== leading);
  if (leading !== undefined) ordered.unshift(leading);
  return ordered.flatMap((check) => {
    const { checker, verdict } = check;
    if (verdict !== "invalid") return [];
    const [anomaly, found] = [leadingAnomaly(check), classOf(check)];
    const phase = phaseOf(check);
    const inPhase = phase === null ? null : `phase ${phase}`;
    if (anomaly === null || found === null) return [{ ...withoutAnomaly(checker), rule: inPhase }];
    const ofPairs = check.anomalies.flatMap(({ class: own = found, detail }, at) =>
      detail?.kind === "trial"
        ? detail.pairs.map((rule) => ({
            checker,
            class: own,
            rule,
            ...(at > 0 && { further: `${printable(detail.headline)}.` }),
          }))
        : [],
    );
    if (ofPairs.length > 0) return ofPairs;
    // Each logged error, assertion, crash and impossible response is a finding of its own.
    const rules = [...new Set(check.anomalies.flatMap((one) => ruleOf(one) ?? []))];
    if (rules.length > 0) return rules.map((rule) => ({ checker, class: found, rule }));
    // A baseline that lists the first anomaly must not hide another kind. `found` is only the more exact class of the first.
    const all = check.anomalies.map((one): Symptom => {
      const own = classByChecker(one);
      const isLikeFirst = one.isolation === undefined && own === classByChecker(anomaly);
      // That a replica may lag says nothing about the other losses.
      const isShared = isLikeFirst && found !== "lagging-read";
      return {
        checker,
        class: one === anomaly || isShared ? found : own,
        rule: invariantOf(one)?.name ?? inPhase,
      };
    });
    return groupBy(all, (one) => `${one.class} ${one.rule}`).map(([first]) => first);
  });
}

function ruleOf({ detail }: Anomaly): string | undefined {
  if (detail?.kind === "assertion") return detail.message;
  return detail && "signature" in detail ? detail.signature : undefined;
}

/** The check of a symptom, and the first anomaly that has its class or rule. */
export function anomalyOf(
  { checks }: Pick<RunResult, "checks">,
  symptom: Symptom,
): { readonly check?: CheckerResult | undefined; readonly anomaly?: Anomaly | undefined } {
  const check = checks.find(
    ({ checker, verdict }) => checker === symptom.checker && verdict === "invalid",
  );
  const isIt = (one: Anomaly): boolean =>
    symptom.rule === null ? classByChecker(one) === symptom.class : ruleOf(one) === symptom.rule;
  return { check, anomaly: check?.anomalies.find(isIt) };
}

/** The one of a run's `symptoms` that its report leads with. */
export function worstSymptom(
  { checks }: Pick<RunResult, "checks">,
  symptoms: readonly Symptom[],
): Symptom | undefined {
  const own = symptoms.filter(({ checker }) => checker === worstCheck(checks)?.checker);
  return own.find((one) => one.class === worstClass(checks)) ?? own[0];
}

/** One bug must hide no other, so a symptom that may have a cause of its own counts as if another run had found it. */
function withFurtherCauses({ checks, bug }: RunResult, symptoms: readonly Symptom[]): Symptom[] {
  // A planted bug is one cause.
  const isFurther = (one: Symptom): boolean => bug === null && hasOwnCause(one, symptoms);
  const evidenceOf = (one: Symptom) => anomalyOf({ checks }, one);
  // The run's sentence describes its worst anomaly, which may be a further cause.
  const worst = worstAnomaly(worstCheck(checks) ?? { anomalies: [] });
  const isTaken = symptoms.some((one) => isFurther(one) && evidenceOf(one).anomaly === worst);
  const described = isTaken ? undefined : leadingSymptom(symptoms);
  return symptoms.map((one) => {
    if (one === described || isOfTrials(one)) return one;
    const { check, anomaly } = evidenceOf(one);
    const { reason, observed = reason ?? check?.summary } = anomaly ?? {};
    // A list of findings shows only the first clause of a sentence.
    const text = `${classNamed(one.class).title}: ${observed?.replaceAll("; ", ", and ")}`;
    const sentence = printable(text).slice(0, summaryCharactersMax);
    return { ...one, ...(isFurther(one) ? { further: sentence } : { sentence }) };
  });
}

function assertionDigest(all: readonly AssertionResult[]): AssertionDigest {
  const idOf = ({ kind, message }: Omit<AssertionResult, "status">): string =>
    createHash("sha256").update(`${kind} ${message}`).digest("base64url").slice(0, 8);
  return {
    tested: all.filter(({ status }) => status !== "untested").map(idOf),
    untested: all.flatMap(({ status, ...one }) =>
      status === "untested" ? { id: idOf(one), ...one } : [],
    ),
  };
}

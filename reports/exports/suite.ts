import type {
  CampaignResult,
  CampaignRun,
  CanaryResult,
  Notes,
  Outcome,
} from "../campaign/campaign.ts";
import { isCaught, outcomeOf, vacuousRuns } from "../campaign/campaign.ts";
import { canaryInWords } from "../campaign/canary-in-words.ts";
import {
  anomalyClassOf,
  cellName,
  describeFindings,
  findingsIn,
  runInWords,
  systemName,
} from "../campaign/cells.ts";
import { incompleteInWords, undecidedCheck } from "../campaign/evidence-gaps.ts";
import { type ClaimDigest, claimDigest } from "../campaign/files/claim-digest.ts";
import { independentSymptoms } from "../campaign/findings/name-finding.ts";
import { isKnown, isKnownRun } from "../campaign/findings/notes.ts";
import { unreachedInWords } from "../campaign/states.ts";
import { claimsOf } from "../claims/claims-of.ts";
import type { AnomalyClass } from "../explanation/anomaly-classes.ts";
import { explorationIn } from "../explanation/by-checker/trial-view.ts";
import { worstClass } from "../explanation/classify.ts";
import { runOutcome } from "../outcome.ts";
import type { RunResult } from "../result.ts";
import { withVariantName } from "../wording/variant.ts";

/** A run or a campaign as a test suite, with one case per run. */
export type Suite = {
  readonly name: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly durationMs: number;
  readonly cases: readonly Case[];
};

export type Case = {
  /** What the case belongs to: `CAMPAIGN.WORKLOAD`. */
  readonly group: string;
  /** Unique within its group. */
  readonly name: string;
  /** Names a campaign's run for people. `group` and `name` identify it in test histories, so they must not change. */
  readonly title?: string;
  readonly outcome: Outcome;
  /** The first finding of a campaign's run that is not in the baseline, or else its main one. Absent if nothing was found. */
  readonly finding?: string;
  /** The sentences of the run's other findings that are not in the baseline. */
  readonly others?: readonly string[];
  /** The finding is in the baseline, so it does not cause a failure. */
  readonly isKnown?: boolean;
  /** The run was vacuous, and the campaign allows that many vacuous runs. */
  readonly isTolerated?: boolean;
  /** The anomaly class shown on the run's page, or null. */
  readonly anomaly: AnomalyClass | null;
  /** The run's summary, or the reason why it has none. */
  readonly message: string;
  readonly durationMs: number;
  readonly properties: Readonly<Record<string, string>>;
  /** The location of the run's page, or null. */
  readonly report: string | null;
};

/** The suite of a single run. `anomaly` is needed only for results from earlier versions, which lack the class. */
export function suiteOfRun(
  result: RunResult,
  anomaly: AnomalyClass | null = worstClass(result.checks),
): Suite {
  const { workload, subject, driver, seed, bug, startedAt, durationMs, provenance } = result;
  const outcome = runOutcome(result);
  const skipped = result.skippedFaults;
  const planted = bug === null ? "" : ` with ${bug}`;
  return {
    name: workload,
    startedAt,
    durationMs,
    cases: [
      {
        group: workload,
        name: `${withVariantName(subject, result.variant)}${planted} on ${driver}, seed ${seed}`,
        outcome,
        anomaly,
        message: outcome === "environment" ? `${result.environment[0]}` : result.sentence,
        durationMs,
        properties: {
          seed: String(seed),
          repeat: result.repeat,
          ...(skipped.length > 0 && { "skipped faults": skipped.join(", ") }),
          ...untestedProperties(claimDigest(claimsOf(result))),
          ...Object.fromEntries(
            (explorationIn(result.checks)?.results ?? []).map((one) => [
              `${one.outcome} ${one.name}`,
              one.text,
            ]),
          ),
          ...provenance,
        },
        report: "report.html",
      },
    ],
  };
}

/** `untested fault/kill` is `required: REASON`. Most runs of a campaign store no reasons. */
function untestedProperties({ ids, words }: ClaimDigest = { ids: {} }): Record<string, string> {
  const entries = (["required", "optional", "excluded"] as const).flatMap((need) =>
    (ids[need] ?? []).map((id) => {
      const reason = words?.[id]?.reason;
      return [`untested ${id}`, reason === undefined ? need : `${need}: ${reason}`];
    }),
  );
  return Object.fromEntries(entries);
}

/** A campaign's suite: its canaries, then its runs in order. Cases name their system unless it is one correct build. */
export function suiteOfCampaign(campaign: CampaignResult): Suite {
  const { name, startedAt, durationMs, runs, canaries = [], baseline } = campaign;
  const cells = runs.map(cellName);
  const isMixed = new Set(cells.map(systemName)).size > 1 || cells[0]?.bug != null;
  const { isTolerated } = vacuousRuns(campaign);
  const cases = [
    ...casesOfIncomplete(campaign),
    ...canaries.map((canary) => caseOfCanary(name, canary)),
    ...runs.map((run) => {
      const vacuous = outcomeOf(run) === "vacuous" ? { isTolerated } : {};
      return { ...caseOf(name, run, isMixed), ...findingOf(run, baseline), ...vacuous };
    }),
  ];
  return { name, startedAt, durationMs, cases };
}

/** A failed case must describe what made it fail, and not a known finding of the same run. */
function findingOf(run: CampaignRun, baseline: Notes | undefined): Partial<Case> {
  const [main] = findingsIn(run);
  if (main === undefined) return {};
  const all = describeFindings(cellName(run), independentSymptoms(run.digest?.symptoms ?? []));
  const [first, ...rest] = all.filter(({ name }) => !isKnown(name, baseline));
  return {
    finding: first?.name ?? main,
    isKnown: isKnownRun(run, baseline) && !undecidedCheck(run),
    ...(first?.sentence && { message: first.sentence, anomaly: first.class }),
    others: rest.flatMap(({ sentence }) => sentence ?? []),
  };
}

/** Without this case, a campaign that lacks runs or a state would look green in CI. */
function casesOfIncomplete(campaign: CampaignResult): Case[] {
  const unreached = unreachedInWords(campaign);
  const message = [
    ...incompleteInWords(campaign),
    ...(unreached.isAlarm ? unreached.texts : []),
  ].join(" ");
  return message === "" ? [] : [vacuousCase(campaign.name, "is complete", message)];
}

/** A case without a run, which keeps a suite that proved nothing from passing. */
export function vacuousCase(group: string, name: string, message: string): Case {
  const none = { anomaly: null, durationMs: 0, properties: {}, report: null };
  return { ...none, group, name, outcome: "vacuous", message };
}

/** A missed canary does not pass, because the campaign proved nothing. */
function caseOfCanary(campaign: string, canary: CanaryResult): Case {
  const { name, runs } = canary;
  const last = runs.findLast(({ runDir }) => runDir !== null);
  return {
    group: `${campaign}.canaries`,
    name,
    outcome: isCaught(canary) ? "valid" : "vacuous",
    anomaly: null,
    message: canaryInWords(canary),
    durationMs: runs.reduce((sum, { durationMs }) => sum + durationMs, 0),
    properties: {},
    report: last === undefined ? null : `${last.runDir}/report.html`,
  };
}

function caseOf(campaign: string, run: CampaignRun, isMixed: boolean): Case {
  const outcome = outcomeOf(run);
  const messages = { environment: run.environment, skipped: run.skipped };
  const subject = isMixed ? `${systemName(cellName(run))}, ` : "";
  const repeat = run.digest === undefined ? {} : { repeat: run.digest.repeat };
  return {
    group: `${campaign}.${run.workload}`,
    name: `${subject}${run.schedule}, seed ${run.seed}`,
    title: runInWords(run),
    outcome,
    anomaly: anomalyClassOf(run),
    message: (outcome in messages ? messages[outcome as "skipped"] : undefined) ?? run.sentence,
    durationMs: run.durationMs,
    properties: {
      seed: String(run.seed),
      runDir: run.runDir ?? "",
      ...repeat,
      ...untestedProperties(run.claims),
    },
    report: run.runDir === null ? null : `${run.runDir}/report.html`,
  };
}

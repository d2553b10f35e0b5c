import type { Anomaly } from "porcupine-ts";
import type { ExplorationStats } from "porcupine-ts/internal";
import { groupBy } from "../../group-by.ts";
import type { CheckerResult, RunResult } from "../../result.ts";
import { asSentence, plural, printable, truncated } from "../../wording/describe.ts";
import { shellWord } from "../../wording/pasteable.ts";
import { classNamed } from "../anomaly-classes.ts";
import { withoutResponse } from "../older-results.ts";

// Words the results of `whitewater explore`. Each of its trials is one experiment: it races a pair of requests, injects a fault
// at a call, or interrupts the start of a service. The check `starts` covers the last kind, and `trials` covers the others.

type TrialResult = NonNullable<ExplorationStats["results"]>[number];
export type TrialDetail = Extract<Anomaly["detail"], { readonly kind: "trial" }>;

/** The worst comes first. The status `held` is shown as "passed", because in an exploration to "hold" means to pause a call. */
export const statusWords = {
  broken: "broken",
  undecided: "undecided",
  untested: "not tested",
  partial: "partly tested",
  held: "passed",
} as const;

export type ShownStatus = keyof typeof statusWords;

type Standing = Pick<Fault, "status"> & { readonly isPartial?: boolean };

/** Only what was tested in full has passed. */
export function shownStatus({ status, isPartial }: Standing): ShownStatus {
  return status === "held" && isPartial ? "partial" : status;
}

export function isOfTrials({ checker }: { readonly checker: string }): boolean {
  return checker === "trials" || checker === "starts";
}

/** The figures that both checks of an exploration have. */
type TrialStats = Partial<
  Pick<ExplorationStats, "doubt" | "hasOpenOutage" | "isSample" | "isShortened" | "leftOut">
> & {
  readonly faults?: readonly Pick<Fault, "name" | "text" | "status" | "reason">[];
};

export function trialStats(checks: readonly CheckerResult[]): TrialStats[] {
  return checks.filter(isOfTrials).map(({ stats = {} }) => stats);
}

export function startsIn(checks: readonly CheckerResult[]): TrialStats | undefined {
  return checks.find(({ checker }) => checker === "starts")?.stats;
}

/** Undefined unless the run is an exploration whose check has finished. */
export function explorationIn(checks: readonly CheckerResult[]): ExplorationStats | undefined {
  const { stats } = checks.find(isOfTrials) ?? {};
  return stats?.["pairs"] ? (stats as ExplorationStats) : undefined;
}

/** The worst comes first. */
export function trialFindings(checks: readonly CheckerResult[]): TrialDetail[] {
  return checks.flatMap(({ anomalies }) =>
    anomalies.flatMap(({ detail }) => (detail?.kind === "trial" ? detail : [])),
  );
}

/** The name with which `--only` repeats a finding. */
export function repeatedBy({ only, pairs: [first = ""] }: TrialDetail): string {
  return only ?? first;
}

/** One result of an exploration. */
export type ResultView = {
  /** For a finding: its position in `trialFindings`, from 1. */
  readonly number?: number;
  /** A finding has the title of its damage, as in a campaign. Any other result has its code. */
  readonly name: string;
  readonly text: string;
  /** The entry of a baseline that accepts it. */
  readonly line?: string;
  /** For a finding: its pairs and faults, the other scenarios in which it occurs, and its name for `--only`. */
  readonly pairs?: readonly string[];
  readonly elsewhere?: string;
  readonly only?: string;
  /** For a finding: the flags that repeat it. */
  readonly replay?: string;
  /** For a finding: what happened, without the advice, and the title of its pattern. */
  readonly headline?: string;
  readonly pattern?: string;
};

const scenariosMax = 2;

const outcomeTitles = {
  finding: "Findings",
  undecided: "Undecided",
  warning: "Warnings",
  accepted: "Accepted",
};

export const howToAccept =
  "To accept a result, add its line to a file, and pass that file to `--baseline`.";

type Explored = Pick<RunResult, "checks" | "subject"> & { readonly seed?: number | undefined };

/** The results by the titles of their outcomes, the worst first. */
export function trialResults(result: Explored): [title: string, results: ResultView[]][] {
  const { results = [] } = explorationIn(result.checks) ?? {};
  const viewsOf = (wanted: string) =>
    results.filter(({ outcome }) => outcome === wanted).map((one) => viewOf(one, result.subject));
  return Object.entries(outcomeTitles).flatMap(([outcome, title]) => {
    const all = outcome === "finding" ? numbered(viewsOf(outcome), result) : viewsOf(outcome);
    return all[0] ? [[title, all]] : [];
  });
}

export const undecidedFile = "undecided.yaml";

/** The lines with which a baseline accepts all undecided results. */
export function undecidedLines({ checks, subject }: Explored): string[] {
  const { results = [] } = explorationIn(checks) ?? {};
  const undecided = results.filter(({ outcome }) => outcome === "undecided");
  return [...new Set(undecided.flatMap((one) => viewOf(one, subject).line ?? []))];
}

/** The checker lists results and anomalies in the same order. Interrupted starts have no results, and neither have older runs. */
function numbered(views: readonly ResultView[], { checks, seed }: Explored): ResultView[] {
  // The seed chooses the arguments, which a finding may need.
  const withSeed = seed === undefined ? "" : ` --seed ${seed}`;
  return checks
    .flatMap(({ anomalies }) => anomalies)
    .flatMap(({ class: code = "finding", detail }) =>
      detail?.kind === "trial" ? { code, detail } : [],
    )
    .map(({ code, detail }, at) => ({
      ...(views[at] ?? { text: printable(asSentence(detail.headline)) }),
      name: classNamed(code).title,
      pairs: detail.pairs,
      only: repeatedBy(detail),
      number: at + 1,
      headline: printable(asSentence(detail.headline)),
      ...(detail.pattern && { pattern: detail.pattern.title }),
      replay: `--only ${shellWord(printable(repeatedBy(detail)))}${withSeed}`,
    }));
}

function viewOf(
  { code, name, text, advice, causes, scenarios = causes, outcome }: TrialResult,
  subject: string,
): ResultView {
  // The text of a finding has its first scenario.
  const from = outcome === "finding" ? 1 : 0;
  const listed = scenarios.slice(from, from + scenariosMax);
  const more = causes.length - from - listed.length;
  const lead = `${from ? "It also occurred" : "It occurred"} ${scenarios === causes ? "in" : "when"}`;
  const where =
    listed[0] && `${lead} ${listed.join("; ")}${more > 0 ? `; and in ${more} more` : ""}`;
  const only =
    !from && causes[0] && scenarios !== causes ? ` (\`--only ${shellWord(causes[0])}\`)` : "";
  const sentences = [asSentence(text), where && where + only, outcome !== "accepted" && advice];
  const key = `${subject}, ${name}`;
  const isPlain = /^\w((?!: | #).)*[^:]$/.test(key) && printable(key) === key;
  return {
    name: code,
    ...(where && { elsewhere: printable(`${where}.`) }),
    text: printable(`${sentences.filter(Boolean).join(". ")}.`),
    line: `${isPlain ? key : printable(JSON.stringify(key))}: accepted`,
  };
}

/** Such as "28 of 105 pairs and 3 of 40 faults tested". Undefined unless the run is an exploration. */
export function testedShare(checks: readonly CheckerResult[]): string | undefined {
  const { pairs = [], faults = [] } = explorationIn(checks) ?? {};
  const groups = {
    pair: pairs,
    fault: faults,
    "interrupted start": startsIn(checks)?.faults ?? [],
  };
  const isSample = trialStats(checks).some((one) => one.isSample);
  const shares = Object.entries(groups).flatMap(([noun, all]) => {
    const count = all.filter(({ status }) => status !== "untested").length;
    return all.length > 0 ? `${count} of ${plural(all.length, noun)}` : [];
  });
  return shares[0] && `${isSample ? "only a sample, with " : ""}${shares.join(" and ")} tested`;
}

/** How many pairs and faults were not tested for each of the most common reasons. */
export function untestedTrials(checks: readonly CheckerResult[]): string[] {
  const { pairs = [], faults = [] } = explorationIn(checks) ?? {};
  const all = [...pairs, ...faults];
  const untested = all.filter(({ status }) => status === "untested");
  const groups = groupBy(
    untested,
    ({ cause, reason = "" }) => cause ?? withoutResponse(reason),
  ).sort((a, b) => b.length - a.length);
  const others = groups.slice(3).flat().length;
  return groups
    .slice(0, 3)
    .map(
      (same) =>
        `${same.length} of ${all.length} pairs and faults, because ${truncated(same[0].reason ?? "", 160)}`,
    )
    .concat(others > 0 ? `${others} more, whose reasons are in the report` : []);
}

export type Fault = NonNullable<ExplorationStats["faults"]>[number];

/** Such as "2 broken, 30 passed". */
export function tallyOf(all: readonly Standing[]): string {
  return Object.entries(statusWords)
    .flatMap(([wanted, word]) => {
      const count = all.filter((one) => shownStatus(one) === wanted).length;
      return count > 0 ? `${count} ${word}` : [];
    })
    .join(", ");
}

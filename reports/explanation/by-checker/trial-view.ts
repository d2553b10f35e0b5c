import type { Anomaly, ExplorationStats } from "porcupine-ts";
import { groupBy } from "../../group-by.ts";
import type { CheckerResult, RunResult } from "../../result.ts";
import { asSentence, firstFew, plural, printable, truncated } from "../../wording/describe.ts";

type TrialResult = NonNullable<ExplorationStats["results"]>[number];
export type TrialDetail = Extract<Anomaly["detail"], { readonly kind: "trial" }>;

/** The fields in which a trial differs from the nearest legal state. */
export type TrialDiff = {
  readonly caption: string;
  readonly calls: NonNullable<TrialDetail["calls"]>;
  /** The entry of a schedule that repeats the fault. */
  readonly schedule: string | undefined;
  readonly head: readonly string[];
  readonly rows: readonly (readonly [
    field: string,
    observed: string,
    expected: string,
    read: string,
  ])[];
};

export function isOfTrials({ checker }: { readonly checker: string }): boolean {
  return checker === "trials" || checker === "starts";
}

/** The figures that both checks of an exploration have. */
type TrialStats = Partial<Pick<ExplorationStats, "doubt" | "isShortened" | "leftOut">> & {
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
  readonly code: string;
  readonly text: string;
  /** The entry of a baseline that accepts it. */
  readonly line?: string;
  /** For a finding: the name with which `--only` repeats it. */
  readonly only?: string;
};

const outcomeTitles = {
  finding: "Findings",
  undecided: "Undecided",
  warning: "Warnings",
  accepted: "Accepted",
};

export const howToAccept =
  "To accept a result, add its line to a file, and pass that file to `--baseline`.";

type Explored = Pick<RunResult, "checks" | "subject">;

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

/** The checker lists results and anomalies in the same order. Interrupted starts have no results, and neither have older runs. */
function numbered(views: readonly ResultView[], { checks }: Explored): ResultView[] {
  return checks
    .flatMap(({ anomalies }) => anomalies)
    .flatMap(({ class: code = "finding", detail }) =>
      detail?.kind === "trial" ? { code, detail } : [],
    )
    .map(({ code, detail }, at) => ({
      ...(views[at] ?? { code, text: printable(asSentence(detail.headline)) }),
      number: at + 1,
      only: printable(repeatedBy(detail)),
    }));
}

function viewOf(
  { code, name, text, advice, causes, outcome }: TrialResult,
  subject: string,
): ResultView {
  const [first, ...others] = causes;
  const sentences = [
    asSentence(text),
    first && `Seen in ${first}${others[0] ? ` and ${others.length} more` : ""}`,
    outcome !== "accepted" && advice,
  ];
  const key = `${subject}, ${name}`;
  const isPlain = /^\w((?!: | #).)*[^:]$/.test(key) && printable(key) === key;
  return {
    code,
    text: printable(`${sentences.filter(Boolean).join(". ")}.`),
    line: `${isPlain ? key : printable(JSON.stringify(key))}: accepted`,
  };
}

/** Such as "28 of 105 pairs and 3 of 40 faults tested". Undefined unless the run is an exploration. */
export function testedShare(checks: readonly CheckerResult[]): string | undefined {
  const { pairs = [], faults = [] } = explorationIn(checks) ?? {};
  const shares = Object.entries({ pair: pairs, fault: faults }).flatMap(([noun, all]) => {
    const count = all.filter(({ status }) => status !== "untested").length;
    return all.length > 0 ? `${count} of ${plural(all.length, noun)}` : [];
  });
  return shares[0] && `${shares.join(" and ")} tested`;
}

/** How many pairs and faults were not tested for each of the most common reasons. */
export function untestedTrials(checks: readonly CheckerResult[]): string[] {
  const { pairs = [], faults = [] } = explorationIn(checks) ?? {};
  const all = [...pairs, ...faults];
  const untested = all.filter(({ status }) => status === "untested");
  // The response that follows a colon has the values of one trial.
  const groups = groupBy(untested, ({ reason = "" }) => reason.replace(/:.*/s, "")).sort(
    (a, b) => b.length - a.length,
  );
  const others = groups.slice(3).flat().length;
  return groups
    .slice(0, 3)
    .map(
      (same) =>
        `${same.length} of ${all.length} pairs and faults, because ${truncated(same[0].reason ?? "", 160)}`,
    )
    .concat(others > 0 ? `${others} more, whose reasons are in the report` : []);
}

export function trialDiff({
  failure,
  accept,
  nearest,
  differences,
  more,
  calls = [],
  fault,
  lateCall,
  pairs: [, ...others],
}: TrialDetail): TrialDiff {
  const [first] = differences;
  const sentences = [
    failure && asSentence(failure),
    accept && "The call got an error, and only a part of it took effect.",
    first && !first.field.includes(first.read) && `The difference is in ${first.read}.`,
    nearest && `The nearest legal state is that of ${nearest}.`,
    more > 0 && `It differs in ${plural(more, "more field")}.`,
    lateCall && `The likely cause is ${lateCall}, which came after the other request's write.`,
    others.length > 0 &&
      (lateCall
        ? `That call also does damage in ${firstFew(others)}.`
        : `${accept ? "Such" : "The same"} damage also follows ${firstFew(others)}.`),
  ];
  return {
    caption: printable(sentences.filter(Boolean).join(" ")),
    calls: calls.map((call) => ({ ...call, text: printable(call.text) })),
    schedule: fault && printable(scheduleEntry(fault)),
    head: ["Field", "Observed", "Expected", "Read"],
    rows: differences.map(({ field, observed, expected, read }) => [
      printable(field),
      printable(observed),
      printable(expected),
      printable(read),
    ]),
  };
}

function scheduleEntry(fault: NonNullable<TrialDetail["fault"]>): string {
  const keys = Object.entries(fault).map(
    ([name, value]) =>
      `${name}: ${/^[a-z][\w-]*$/.test(`${value}`) ? value : JSON.stringify(value)}`,
  );
  return `{ fault: fail-call, ${keys.join(", ")} }`;
}

/** The calls as plain text. The one that Whitewater hit has a mark, and its note on the next line. */
export function callLines(calls: TrialDiff["calls"]): string[] {
  const width = Math.max(0, ...calls.map(({ who }) => who.length));
  return calls.flatMap(({ who, text, note }, at) => {
    const label = (who === calls[at - 1]?.who ? "" : who).padEnd(width);
    const line = `${label} ${note ? "✗" : " "} ${truncated(text, 80)}`;
    return note ? [line, `${" ".repeat(width + 5)}${note}`] : line;
  });
}

export type Fault = NonNullable<ExplorationStats["faults"]>[number];

/** Such as "2 broken, 30 held". */
export function tallyOf(faults: readonly Fault[]): string {
  return ["broken", "undecided", "held", "untested"]
    .flatMap((wanted) => {
      const count = faults.filter(({ status }) => status === wanted).length;
      return count > 0 ? `${count} ${wanted}` : [];
    })
    .join(", ");
}

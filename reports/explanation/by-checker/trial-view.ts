import type { Anomaly, ExplorationStats } from "porcupine-ts";
import type { CheckerResult } from "../../result.ts";
import { plural, printable } from "../../wording/describe.ts";

export type TrialDetail = Extract<Anomaly["detail"], { readonly kind: "trial" }>;

/** The fields in which a trial differs from the nearest legal state. */
export type TrialDiff = {
  readonly caption: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly [
    field: string,
    observed: string,
    expected: string,
    read: string,
  ])[];
};

export function isOfTrials({ checker }: { readonly checker: string }): boolean {
  return checker === "trials";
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

export function trialDiff({
  nearest,
  differences,
  more,
  pairs: [, ...others],
}: TrialDetail): TrialDiff {
  const sentences = [
    `The nearest legal state is that of ${nearest}.`,
    more > 0 && `It differs in ${plural(more, "more field")}.`,
    others.length > 0 && `The same damage also follows ${others.join(", ")}.`,
  ];
  return {
    caption: printable(sentences.filter(Boolean).join(" ")),
    head: ["Field", "Observed", "Expected", "Read"],
    rows: differences.map(({ field, observed, expected, read }) => [
      printable(field),
      printable(observed),
      printable(expected),
      printable(read),
    ]),
  };
}

import {
  type DoubtCode,
  defineIsolationAnomaly,
  describeIsolationAnomaly,
  explorationResults,
  type IsolationAnomalyName,
  levelsForbidding,
} from "porcupine-ts/internal";
import { classes } from "../../../../reports/explanation/anomaly-classes.ts";
import { situationMeanings } from "../../../../workloads/src/situations/meanings.ts";
import { claimMeanings } from "./claims.ts";
import { runCheckMeanings } from "./run-checks.ts";

// The codes that messages, reports and JSON results use. `whitewater explain` and the manual's page of codes both show them.

export type Code = {
  /** A word in capitals stands for a name, as in `fault/KIND`. */
  readonly code: string;
  /** The name that reports show instead of the code. */
  readonly title?: string;
  /** Markdown, with links relative to the manual's reference. */
  readonly meaning: string;
};

function codesOf(meanings: Readonly<Record<string, string>>): Code[] {
  return Object.entries(meanings).map(([code, meaning]) => ({ code, meaning }));
}

function isolationAnomaly(code: IsolationAnomalyName): Code {
  const { title, effect } = describeIsolationAnomaly(code);
  const levels = levelsForbidding[code].map((level) => `\`${level}\``).join(" and ");
  return {
    code,
    title: title.replace(/^./, (first) => first.toUpperCase()),
    meaning: `${defineIsolationAnomaly(code)}. Typical effect: ${effect}. Forbidden by ${levels}, and by all stronger levels.`,
  };
}

const outcomes = {
  finding: "A finding, so the run is `invalid`",
  undecided: "Undecided, so the run is `unknown`",
  warning: "A warning, which does not change the verdict",
};

const reasonsForUnknown: Record<DoubtCode, string> = {
  "cut-short": "The exploration could not continue.",
  "unexplained-check": "A check failed, and no race or fault accounts for that.",
  "missed-effects": "A stand-in may have missed effects.",
  "unprovoked-outage": "The application had an outage after a fresh start, during controls alone.",
  "undecided-result": "A result is undecided.",
  "unsettled-difference": "The exploration ended before it could confirm a difference.",
};

/** By kind. */
export const codeGroups: Readonly<Record<string, readonly Code[]>> = {
  anomaly: Object.entries(classes).map(([code, { title, meaning }]) => ({ code, title, meaning })),
  "transaction anomaly": (Object.keys(levelsForbidding) as IsolationAnomalyName[]).map(
    isolationAnomaly,
  ),
  "result of explore": Object.entries(explorationResults).map(([code, row]) => ({
    code,
    meaning: `${row.meaning}. ${outcomes[row.outcome]}. Example: ${row.example} What to do: ${row.advice}.`,
  })),
  "undecided exploration": codesOf(reasonsForUnknown),
  "automatic check": codesOf(runCheckMeanings),
  claim: codesOf(claimMeanings),
  situation: codesOf(situationMeanings),
};

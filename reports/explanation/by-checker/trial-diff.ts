import { asSentence, plural, printable, truncated } from "../../wording/describe.ts";
import type { TrialDetail } from "./trial-view.ts";

// Describes a finding of `whitewater explore`. A trial is one experiment with a race or a fault. A control sends the same
// requests without either, and so shows the correct result. The culprit is the call that the user should change.

/** `remark` has the call's part in the race, and what Whitewater did to it. `code` has the lines that make it. */
type ShownCall = {
  readonly who: string;
  readonly text: string;
  readonly remark: string;
  readonly isCulprit: boolean;
  readonly code: readonly string[];
};

/** The fields in which a trial differs from the closest control, and the calls that led there. */
export type TrialDiff = {
  readonly caption: string;
  /** `page` is the path of its remedies in the package. Only an HTML report has their text. */
  readonly pattern?: { readonly title: string; readonly page: string; readonly remedies?: string };
  /** The statement to change, if the calls show one, and how. */
  readonly fix: { readonly label: string; readonly text: string }[];
  readonly calls: readonly ShownCall[];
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

/** A request with a long body, such as a GraphQL query, must not push the values out of view. */
const readCharsMax = 70;

export const remediesFile = "cluster/docs/applications/findings.md";

export function trialDiff(detail: TrialDetail): TrialDiff {
  const { differences, calls = [], fault, pattern, remedy = pattern?.remedy } = detail;
  const culprit = calls.find(({ isCulprit }) => isCulprit);
  const label = pattern
    ? "Statement to change"
    : fault
      ? "Call whose failure to handle"
      : "Likeliest statement";
  const place = culprit?.location ?? culprit?.frames?.[0];
  const fix = {
    Cause: pattern?.title,
    [label]: culprit && `${culprit.text} (in ${culprit.who}${place ? `, at ${place}` : ""})`,
    Remedy: remedy && asSentence(remedy),
  };
  return {
    caption: printable(captionOf(detail)),
    ...(pattern && {
      pattern: { title: pattern.title, page: `${remediesFile}#${pattern.name}` },
    }),
    fix: Object.entries(fix).flatMap(([label, text]) =>
      text ? { label, text: printable(text) } : [],
    ),
    calls: calls.map(({ who, text, part, note, location, frames = [], isCulprit = false }) => ({
      who: printable(who),
      text: printable(text),
      remark: printable([part, note].filter(Boolean).join("; ")),
      // An interrupted start, like a run of an earlier version, only says which call Whitewater hit.
      isCulprit: culprit ? isCulprit : note !== undefined,
      code: codeOf(location, frames).map(printable),
    })),
    schedule: fault && printable(scheduleEntry(fault)),
    head: ["Field", "Observed", "Expected", "Read"],
    rows: differences.map(({ field, observed, expected, read }) => [
      printable(field),
      printable(observed),
      printable(expected),
      printable(truncated(read, readCharsMax)),
    ]),
  };
}

/** The frames may be those of a later error, such as that of a rollback, so they say where they come from. */
function codeOf(location: string | undefined, frames: readonly string[]): string[] {
  if (location) return [`at ${location}`];
  return frames[0] ? ["Logged when this call failed:", ...frames.map((one) => `  at ${one}`)] : [];
}

function captionOf(detail: TrialDetail): string {
  const { failure, accept, nearest, differences, more, lateCall, calls = [] } = detail;
  const [{ field = "", read = "" } = {}] = differences;
  const hasCause = calls.some(({ isCulprit }) => isCulprit) || detail.pattern;
  const sentences = [
    failure && asSentence(failure),
    accept && "The request got an error, and only a part of it took effect.",
    !field.includes(read.slice(0, readCharsMax)) &&
      `The difference is in ${truncated(read, readCharsMax)}.`,
    nearest &&
      `The expected values are from the closest run without a race or a fault: ${nearest}.`,
    more > 0 && `It differs in ${plural(more, "more field")}.`,
    lateCall &&
      !hasCause &&
      `The likely cause is ${lateCall}, which came after the other request's write.`,
    /‹.+›/.test(JSON.stringify(differences)) &&
      "A name in ‹ › stands for a value that Whitewater generated for this trial.",
  ];
  return sentences.filter(Boolean).join(" ");
}

function scheduleEntry(fault: NonNullable<TrialDetail["fault"]>): string {
  const keys = Object.entries(fault).map(
    ([name, value]) =>
      `${name}: ${/^[a-z][\w-]*$/.test(`${value}`) ? value : JSON.stringify(value)}`,
  );
  return `{ fault: fail-call, ${keys.join(", ")} }`;
}

const columnChars = 52;

/** The calls as plain text, with a column for each actor or edge. The one to change has a mark. */
export function callLines(calls: TrialDiff["calls"]): string[] {
  const columns = [...new Set(calls.map(({ who }) => who))];
  const width = columns.length > 1 ? columnChars : 2 * columnChars;
  const lines = calls.flatMap(({ who, text, remark, isCulprit, code }) => {
    const indent = " ".repeat(columns.indexOf(who) * (columnChars + 3));
    const remarks = remark.match(new RegExp(`\\S.{0,${width - 3}}(?= |$)`, "g")) ?? [];
    const below = [
      ...remarks.map((one, at) => `${at === 0 ? "^" : " "} ${one}`),
      ...code.map((one) => `  ${one}`),
    ];
    return [
      `${indent}${isCulprit ? "✗" : " "} ${truncated(text, width)}`,
      ...below.map((one) => `${indent}  ${one}`),
    ];
  });
  return [
    columns
      .map((who) => `  ${who}`.padEnd(columnChars + 3))
      .join("")
      .trimEnd(),
    ...lines,
  ];
}

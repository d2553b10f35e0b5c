import { groupBy } from "../../../../base/group-by.ts";
import { plural } from "../../../../base/plural.ts";
import type { Anomaly } from "../../../../contracts/anomaly.ts";
import { type StoryEvent, storyOf } from "../../../../contracts/story.ts";
import type { Op } from "../../../../history/history.ts";
import type { Comparison, Deviation } from "./compare-trials.ts";
import { byDamage, damageOf, isItem } from "./damage.ts";
import type { PlannedPair, Trial, TrialCall } from "./lines.ts";
import { type Difference, fieldOf, lacking, pathText } from "./states.ts";

type Found = { readonly of: Comparison; readonly example: Deviation; readonly count: number };

const differencesMax = 8;
const valueCharsMax = 120;

/** One anomaly for each damaged field, with all pairs that damage it. The worst comes first. */
export function trialAnomalies(comparisons: readonly Comparison[], ops: readonly Op[]): Anomaly[] {
  const leadOf = ({ example }: Found) => example.differences[0];
  const found = comparisons
    .flatMap((of) => of.recurring.map((all) => ({ of, example: all[0], count: all.length })))
    .sort(
      (a, b) =>
        byDamage(leadOf(a), leadOf(b)) || b.count / b.of.tests.length - a.count / a.of.tests.length,
    );
  const causes = groupBy(found, (one) => `${damageOf(leadOf(one))} ${fieldOf(leadOf(one))}`);
  return [...causes.values()].map((same) => anomalyOf(same, ops));
}

function anomalyOf(same: readonly Found[], ops: readonly Op[]): Anomaly {
  const { of, example, count } = same[0] as Found;
  const { trial, nearest, differences } = example;
  const [lead] = differences;
  const damage = damageOf(lead);
  const headline = `${describeDifference(lead)} when ${describePair(of.pair)} (${count} of ${plural(of.tests.length, "trial")})`;
  const eventOf = ({ index, request, status, outcome }: TrialCall): StoryEvent => {
    const { time, process, f, value = {} } = ops[index] as Op;
    return {
      time,
      who: `client ${process}`,
      text: `${f}: ${request ?? JSON.stringify(value)} → ${status ?? outcome}`,
    };
  };
  const [operation = 0, ...related] = trial.calls.map(({ index }) => index);
  return {
    kind: damage === "lost-effect" || damage === "unreadable-data" ? "lost-write" : "custom",
    class: damage,
    time: ops[operation]?.time ?? 0,
    operation,
    related,
    reason: headline.includes(lead.read) ? headline : `${headline}, in ${lead.read}`,
    detail: {
      kind: "trial",
      headline,
      trial: trial.id,
      pairs: same.map((one) => one.of.pair.name),
      field: fieldOf(lead),
      nearest: describeOrder(nearest, of.pair),
      differences: differences.slice(0, differencesMax).map(inWords),
      more: Math.max(0, differences.length - differencesMax),
    },
    story: storyOf(`The requests of trial ${trial.id}`, [
      ...trial.setup.map(eventOf),
      ...trial.calls.map((call): StoryEvent => ({ ...eventOf(call), mark: "wrong" })),
    ]),
  };
}

function inWords(
  difference: Difference,
): Record<"read" | "field" | "expected" | "observed", string> {
  const { read, path, expected, observed } = difference;
  if (isItem(difference) && expected.length !== observed.length) {
    const key = path.at(-1)?.slice(1, -1).replace(/^id /, "the id of ");
    const field = `the number of items${key ? ` with ${key}` : ""} in ${path.length === 2 ? read : pathText(path.slice(0, -1))}`;
    return { read, field, expected: `${expected.length}`, observed: `${observed.length}` };
  }
  const textOf = (values: readonly string[]): string => {
    const text = values.join(", ") || "missing";
    return text.length > valueCharsMax ? `${text.slice(0, valueCharsMax)}…` : text;
  };
  const field = path.length === 0 ? `the status of ${read}` : pathText(path);
  return {
    read,
    field,
    expected: textOf(lacking(expected, observed)),
    observed: textOf(lacking(observed, expected)),
  };
}

export function describeDifference(difference: Difference): string {
  const { field, expected, observed } = inWords(difference);
  return `${field} was ${observed} instead of ${expected}`;
}

function describePair({ kind, operations: [one, other] }: PlannedPair): string {
  if (kind === "retry") return `one ${one} call was sent twice`;
  return one === other ? `two ${one} calls ran at once` : `${one} and ${other} ran at once`;
}

function describeOrder({ calls }: Trial, { operations }: PlannedPair): string {
  const names = calls.map(({ slot }) =>
    slot === 1 && operations[0] === operations[1] ? `${operations[1]}#2` : operations[slot],
  );
  return names.length === 1 ? `${names[0]} alone` : names.join(", then ") || "neither call";
}

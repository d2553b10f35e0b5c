import { endOf, fromNode } from "../explanation/anomaly-analysis.ts";
import { headlineOf, inShards } from "../explanation/anomaly-classes.ts";
import type { Focus } from "../explanation/anomaly-view.ts";
import { describeCounts } from "../explanation/class-counts.ts";
import type { Side } from "../explanation/core/comparison.ts";
import { aboutLoggedError, type LoggedError } from "../explanation/nodes/logged-error.ts";
import { isDescribedByRule } from "../explanation/raft/context-records.ts";
import { worstCheck } from "../explanation/ranking.ts";
import { keysClause, totalsAside } from "../explanation/totals.ts";
import { type FaultBand, formatTimes } from "../nodes/fault-bands.ts";
import type { CheckerResult } from "../result.ts";
import { asSentence, formatMoment, printable, truncated } from "../wording/describe.ts";
import type { SuspectView } from "../wording/suspect.ts";
import { evidenceBlocks } from "./anomaly-evidence.ts";
import {
  type Block,
  code,
  codeOrText,
  excerpt,
  gap,
  list,
  type Maybe,
  paragraph,
  prose,
  rows,
  type Section,
  section,
  short,
  strong,
  type Words,
} from "./blocks.ts";
import { diffBlocks } from "./exploration-summary.ts";

// The summary of one anomaly, for the terminal and for `report.md`. A `Focus` is an anomaly with its explanation. Its `operation`
// cannot be ordered, and its `rival` contradicts that operation. `bands` are the run's faults.

/** A terminal shows all operations of an anomaly that has at most this many. */
export const operationsShownMax = 3;
const logLinesShownMax = 8;

type Context = {
  readonly bands: readonly FaultBand[];
  /** The report's headline, which is not repeated. */
  readonly headline: string;
  /** A note about similar anomalies. */
  readonly again?: string;
};

/** One anomaly for a terminal. `checks` are those of its run. */
export function briefAnomaly(focus: Focus, checks: readonly CheckerResult[]): Section | null {
  const { title, key, after, shards, comparison, notes, cause = "" } = focus;
  const headline = headlineOf(title, key, after, shards);
  return section(
    anomalyHeading(headline, [worstCheck(checks), checks], shards),
    operationRows(focus),
    // The sentence repeats the operations, so it is only for anomalies that a comparison cannot show.
    comparison === null || focus.diff
      ? paragraph(focus.sentence)
      : list([
          // The operations show the observed value, unless it comes from a lookup.
          notes && sideWords(comparison.observed),
          sideWords(comparison.expected),
          !notes && asSentence(cause),
          ruleWords(focus),
        ]),
    ...quotedBlocks(focus, true),
  );
}

/** One anomaly as on the page. */
export function wholeAnomaly(focus: Focus, context: Context): Section | null {
  const { title, key, shards, meaning } = focus;
  const heading = key === null ? title : [`${title} on `, code(short(key)), inShards(shards)];
  return section(heading, paragraph(meaning), ...anomalyBlocks(focus, context));
}

/** What follows an anomaly's name and meaning: its rule, its expected value, its fault and the evidence. */
export function anomalyBlocks(focus: Focus, { bands, headline, again }: Context): Maybe<Block>[] {
  const { sentence, rule } = focus;
  const band = bands.find(({ id }) => id === focus.fault);
  return [
    !headline.includes(sentence.slice(0, -1)) && paragraph(asSentence(sentence)),
    paragraph(again),
    list([
      rule && [...(ruleWords(focus) ?? []), ` Evidence: ${rule.because}.`],
      focus.gap && [strong("Missing evidence:"), ` ${focus.gap}`],
      ...(isDescribedByRule(focus) ? [] : comparedWords(focus)),
      band && [strong("Fault:"), ` ${band.label}, ${formatTimes(band)}`],
    ]),
    ...quotedBlocks(focus, false),
    ...evidenceBlocks(focus),
  ];
}

/** `Stale read on k2 (12 cases; anomalies were found on 5 keys)`. `check` is the one of `checks` that found the anomaly. */
export function anomalyHeading(
  headline: string,
  [check, checks]: Parameters<typeof describeCounts>,
  shards?: readonly string[],
): string {
  const { extent, others } = describeCounts(check, checks);
  const totals = [extent, others, keysClause(checks)].filter((total) => total !== "");
  return headline + totalsAside(totals.join("; "), shards);
}

function operationRows({ operations, operation, rival }: Focus): Block | null {
  const named = operations.filter(({ part }) => part !== "context");
  const pair = named.filter(({ index }) => index === operation || index === rival);
  return rows(
    (named.length <= operationsShownMax ? named : pair).map((one) => {
      const name = one.f === "txn" ? `  T${one.index}` : "";
      const label = `${formatMoment(endOf(one), 3)}  client ${one.process}${name}`;
      return { label, text: `${one.asked} → ${one.answered}${fromNode(one)}` };
    }),
  );
}

function ruleWords({ rule }: Focus) {
  const certainty = rule?.certainty === "proven" ? "Violated" : "Likely violated";
  return rule && [strong(`${certainty} rule:`), ` ${rule.text}.`];
}

function comparedWords({ comparison, expected, observed }: Focus): Words[] {
  if (comparison !== null) return [comparison.expected, comparison.observed].map(sideWords);
  if (expected === null && observed === null) return [];
  return [
    [strong("Expected:"), ` ${expected ?? "not stated"}`],
    [strong("Observed:"), ` ${observed ?? "not stated"}`],
  ];
}

function sideWords({ title, pieces, by }: Side): Words {
  const value = pieces.map(({ text }) => text).join(" ");
  return [strong(`${title}:`), " ", codeOrText(value), ` (${by}).`];
}

/** The evidence that the checker itself provides. */
function quotedBlocks(focus: Focus, isBrief: boolean): Maybe<Block>[] {
  const { notes = [], caveat, diff, details, logged } = focus;
  return [
    ...[...notes, caveat].map((text) => text && paragraph(prose(text))),
    ...(diff ? diffBlocks(diff, isBrief ? "brief" : "whole") : []),
    details !== null && excerpt([`Details: ${isBrief ? truncated(details, 500) : details}`]),
    logged && gap,
    logged && excerpt(loggedLines(logged, isBrief), aboutLoggedError(logged)),
  ];
}

export function loggedLines({ lines }: LoggedError, isBrief: boolean): string[] {
  const shown = isBrief ? lines.slice(0, logLinesShownMax) : lines.map((line) => short(line));
  return shown.map((line) => printable(line.replaceAll("\t", "  ")));
}

/** The faults that coincide with the failures of an application's check. The page shows more calls. */
export function suspectSection(suspect: SuspectView | undefined, isBrief = false): Section | null {
  if (suspect === undefined) return null;
  const { title, reason, calls, errors, next } = suspect;
  const [call] = calls;
  return section(
    title,
    paragraph(prose(reason)),
    call && excerpt([call.fault, ...call.logs], `For example, at ${call.text}`),
    errors.lines[0] && excerpt(errors.lines.slice(0, isBrief ? 3 : undefined), errors.title),
    next && excerpt([next.command], `${next.title}:`),
  );
}

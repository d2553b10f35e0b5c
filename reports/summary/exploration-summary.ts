// The sections that only the summary of an exploration has.
import { join } from "node:path";
import type { Focus } from "../explanation/anomaly-view.ts";
import { callLines, type TrialDiff } from "../explanation/by-checker/trial-diff.ts";
import {
  explorationIn,
  howToAccept,
  type ResultView,
  shownStatus,
  startsIn,
  statusWords,
  tallyOf,
  trialResults,
} from "../explanation/by-checker/trial-view.ts";
import { groupBy } from "../group-by.ts";
import { projectRoot } from "../html/project-root.ts";
import type { RunResult } from "../result.ts";
import { findingCommands } from "../wording/finding-commands.ts";
import type { NextTarget } from "../wording/next-steps.ts";
import { storyBlocks } from "./anomaly-evidence.ts";
import {
  type Block,
  code,
  excerpt,
  gap,
  list,
  type Maybe,
  paragraph,
  prose,
  type Section,
  section,
  strong,
  table,
} from "./blocks.ts";

/** The later findings of a report are abridged, so that about thirty fit into it. */
const wholeMax = 5;
const briefResultsMax = 10;

/** How a trial differs from its control. An abridged finding has only its worst differences, and the calls that have a remark. */
export function diffBlocks(diff: TrialDiff, form: "brief" | "abridged" | "whole"): Maybe<Block>[] {
  const { head, pattern, caption, schedule, fix } = diff;
  const isAbridged = form === "abridged";
  const rows = diff.rows.slice(0, isAbridged ? 2 : undefined).map((row) => [...row]);
  const calls = diff.calls.filter(({ remark, isCulprit }) => remark || isCulprit || !isAbridged);
  // A report is also read on other machines.
  const remedies = (page: string) =>
    form === "brief"
      ? excerpt([`Remedies: ${join(projectRoot(), page)}`])
      : paragraph(["See ", code(page), " in Whitewater's package."]);
  return [
    form !== "brief" && table(head, rows),
    paragraph(caption),
    ...(calls[0] ? [gap, excerpt(callLines(calls))] : []),
    fix[0] && gap,
    list(fix.map(({ label, text }) => [strong(`${label}:`), ` ${text}`])),
    pattern && remedies(pattern.page),
    ...(schedule ? [gap, excerpt([`In a schedule: ${schedule}`])] : []),
  ];
}

/**
 * The findings, the undecided results and the warnings. A report gives each finding a section of its own instead. With a `place`,
 * a finding has whole commands.
 */
export function resultSections(
  result: Parameters<typeof trialResults>[0],
  isBrief: boolean,
  place?: NextTarget | null,
): (Section | null)[] {
  const groups = trialResults(result);
  const sections = groups.map(([title, all]) => {
    if (!isBrief && all[0]?.number) return null;
    const shown = isBrief ? all.slice(0, briefResultsMax) : all;
    const more = all.length - shown.length;
    return section(
      title,
      ...shown.map((one) => resultBlock(one, !isBrief || title !== "Accepted", place)),
      more > 0 && paragraph(`The report has ${more} more.`),
    );
  });
  const canAccept = groups.some(([title, [first]]) => title !== "Accepted" && first?.line);
  return [...sections, section(null, canAccept && paragraph(prose(howToAccept)))];
}

function resultBlock(one: ResultView, hasLine: boolean, place?: NextTarget | null): Block {
  const { number, name, pattern, text, line, replay } = one;
  const cause = pattern ? ` (${pattern.toLowerCase()})` : "";
  const [again, save] = number && place ? findingCommands(one, place) : [];
  return excerpt(
    [
      replay && `Replay:   ${again?.command ?? replay}`,
      save && `Save:     ${save.command}`,
      hasLine && line && `Baseline: ${line}`,
    ],
    number ? `${number}. ${name}${cause}: ${text}` : [code(`[${name}]`), prose(` ${text}`)],
  );
}

function findingsIn(result: RunResult): ResultView[] {
  return trialResults(result).flatMap(([, all]) => all.filter(({ number }) => number));
}

export function findingTable(result: RunResult): Section | null {
  const rows = findingsIn(result).map(({ number, name, headline = "", pattern = "" }) => [
    `${number}`,
    name,
    headline,
    pattern,
  ]);
  return section("Findings", table(["no.", "finding", "what happened", "cause"], rows));
}

/** One section for each finding. `focuses` starts with them. */
export function findingSections(result: RunResult, focuses: readonly Focus[]): (Section | null)[] {
  return findingsIn(result).map(({ number, headline, elsewhere = "", replay = "", line }, at) => {
    const focus = focuses[at] as Focus;
    const isWhole = at < wholeMax;
    return section(
      `Finding ${number}: ${focus.title}`,
      paragraph(`${headline}. ${elsewhere}`.trim()),
      ...(focus.diff ? diffBlocks(focus.diff, isWhole ? "whole" : "abridged") : []),
      ...(isWhole ? storyBlocks(focus) : []),
      paragraph(["To repeat it: ", code(replay)]),
      line && paragraph(["In a baseline: ", code(line)]),
    );
  });
}

/** What was tested. The table of pairs is the last section, so that a long one displaces nothing. */
export function testedSections({ checks }: RunResult): (Section | null)[] {
  const { pairs = [], faults = [], ignored } = explorationIn(checks) ?? {};
  const starts = (startsIn(checks)?.faults ?? []).map(({ name, status }) => [
    code(name),
    `: ${statusWords[status]}`,
  ]);
  const tallies = groupBy(faults, ({ operation }) => operation).map((own) => [
    code(own[0].operation),
    `: ${tallyOf(own)}`,
  ]);
  const rows = pairs.map((pair) => {
    const { name, text = "", trials, differing, reason = "" } = pair;
    return [name, text, statusWords[shownStatus(pair)], `${trials}`, `${differing}`, reason];
  });
  const varying = ignored?.varying.join(", ");
  return [
    section("Faults at calls", list(tallies)),
    section("Interrupted starts", list(starts)),
    rows[0] ? { heading: `Pairs of requests: ${tallyOf(pairs)}`, blocks: [] } : null,
    section(null, varying && paragraph(`Not compared, because they vary: ${varying}`)),
    section(null, table(["pair", "race", "status", "trials", "differing", "reason"], rows)),
  ];
}

// The sections that only the Markdown report of an exploration has.
import type { Focus } from "../explanation/anomaly-view.ts";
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
import type { RunResult } from "../result.ts";
import { diffBlocks, storyBlocks } from "./anomaly-blocks.ts";
import {
  type Block,
  code,
  heading,
  list,
  paragraph,
  prose,
  short,
  table,
  text,
} from "./markdown.ts";

/** The later findings are brief, so that about thirty fit into the report. */
const wholeMax = 5;

function findingsIn(result: RunResult): ResultView[] {
  return trialResults(result).flatMap(([, all]) => all.filter(({ number }) => number));
}

export function findingList(result: RunResult): Block[] {
  const rows = findingsIn(result).map(({ number, name, headline = "", pattern = "" }) => [
    text(`${number}`),
    text(name),
    text(short(headline)),
    text(pattern),
  ]);
  const head = ["no.", "finding", "what happened", "cause"].map(text);
  return rows[0] ? [heading(2, text("Findings")), table([head, ...rows])] : [];
}

/** One section for each finding. `focuses` starts with them. */
export function findingDetails(result: RunResult, focuses: readonly Focus[]): Block[][] {
  return findingsIn(result).map(
    ({ number, headline = "", elsewhere = "", replay = "", line }, at) => {
      const focus = focuses[at] as Focus;
      return [
        heading(2, text(`Finding ${number}: ${focus.title}`)),
        paragraph(text(short(`${headline}. ${elsewhere}`.trim(), 1200))),
        ...diffBlocks(focus, at >= wholeMax),
        ...(at < wholeMax ? storyBlocks(focus) : []),
        paragraph(text("To repeat it: "), code(replay)),
        ...(line ? [paragraph(text("In a baseline: "), code(line))] : []),
      ];
    },
  );
}

/** The other results, and then what was tested. Each is a section, so that a long table of pairs displaces nothing. */
export function explorationDetails(result: RunResult): Block[][] {
  const { checks } = result;
  const sections = trialResults(result);
  const others = sections.flatMap(([title, all]) =>
    all[0]?.number
      ? []
      : [
          heading(2, text(title)),
          list(
            all.map((one) => [code(one.name), ...prose(`: ${one.text} `), code(one.line ?? "")]),
          ),
        ],
  );
  const starts = startsIn(checks)?.faults?.map(({ name, status }) => [
    code(name),
    text(`: ${statusWords[status]}`),
  ]);
  const { pairs = [], faults = [], ignored } = explorationIn(checks) ?? {};
  const rows = pairs.map((pair) => {
    const { name, text: scenario = "", trials, differing, reason = "" } = pair;
    const cells = [name, scenario, statusWords[shownStatus(pair)], trials, differing, reason];
    return cells.map((cell) => text(short(`${cell}`)));
  });
  const head = ["pair", "scenario", "status", "trials", "differing", "reason"].map(text);
  const tallies = groupBy(faults, ({ operation }) => operation).map((own) => [
    code(own[0].operation),
    text(`: ${tallyOf(own)}`),
  ]);
  const varying = short(ignored?.varying.join(", ") ?? "");
  return [
    [...others, ...(sections[0] ? [paragraph(...prose(howToAccept))] : [])],
    tallies[0] ? [heading(2, text("Faults at calls")), list(tallies)] : [],
    starts?.[0] ? [heading(2, text("Interrupted starts")), list(starts)] : [],
    rows[0] ? [heading(2, text(`Pairs: ${tallyOf(pairs)}`))] : [],
    varying ? [paragraph(text(`Not compared, because they vary: ${varying}`))] : [],
    rows[0] ? [table([head, ...rows])] : [],
  ];
}

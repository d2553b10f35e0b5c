import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { alertsOf } from "../../../reports/campaign/alerts.ts";
import { compareBuilds } from "../../../reports/campaign/builds/compare-builds.ts";
import { buildsInWords } from "../../../reports/campaign/builds/comparison-in-words.ts";
import {
  type CampaignResult,
  type CampaignRun,
  campaignVerdict,
  vacuousRuns,
} from "../../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../../reports/campaign/campaign-summary.ts";
import { canaryInWords } from "../../../reports/campaign/canary-in-words.ts";
import { cellName, findingsIn, runInWords } from "../../../reports/campaign/cells.ts";
import { tallyClaims } from "../../../reports/campaign/claim-tallies.ts";
import { claimsInWords } from "../../../reports/campaign/claims-in-words.ts";
import { countRuns, countsInWords } from "../../../reports/campaign/count-runs.ts";
import { runTitle } from "../../../reports/campaign/evidence-gaps.ts";
import {
  type CampaignFinding,
  campaignFindings,
} from "../../../reports/campaign/findings/campaign-findings.ts";
import {
  type CampaignPlace,
  findingSteps,
  shrunkPath,
} from "../../../reports/campaign/findings/finding-steps.ts";
import { findingTitle, listFindings } from "../../../reports/campaign/findings/list-findings.ts";
import { mayBe } from "../../../reports/campaign/findings/name-finding.ts";
import { isKnown, isKnownRun } from "../../../reports/campaign/findings/notes.ts";
import { campaignHeadline, campaignOutcome } from "../../../reports/campaign/headline.ts";
import { searchesInWords } from "../../../reports/campaign/search-progress.ts";
import { timeInWords, timeParts } from "../../../reports/campaign/spent-time.ts";
import { statesInWords, tallyStates } from "../../../reports/campaign/states.ts";
import { eventsBySystem, eventsInWords } from "../../../reports/campaign/unreached-events.ts";
import { variantsOfFinding, variantValues } from "../../../reports/campaign/variants.ts";
import { formatCampaignMarkdown } from "../../../reports/exports/campaign-markdown.ts";
import { type Suite, suiteOfCampaign } from "../../../reports/exports/suite.ts";
import { groupBy } from "../../../reports/group-by.ts";
import { campaignPlace } from "../../../reports/store/campaign-folder.ts";
import { formatDuration } from "../../../reports/wording/campaign-format.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { withVariantName } from "../../../reports/wording/variant.ts";
import { exitCodes, worstExitCode } from "./exit-code.ts";
import { writeGitHubAnnotations } from "./github.ts";
import { type Row, verbatimRow, verdictRow } from "./layout.ts";
import { type Output, visiblePath } from "./output.ts";

const findingsShownMax = 20;
const vacuousShownMax = 10;
const blankRow: Row = { label: "", text: "" };

type EndedCampaign = {
  readonly result: CampaignResult;
  readonly earlier: readonly CampaignSummary[];
  /** Set if `--resume` started no run: it rebuilt reports, or it had nothing to do. */
  readonly nothingRan?: "rebuilt" | "finished";
  /** The exit codes of errors that the result does not record. */
  readonly codes: readonly number[];
};

const nothingRanInWords = {
  rebuilt: "Nothing ran. Whitewater only rebuilt the reports of the stored result.",
  finished: "Nothing ran, because this campaign has already finished. This is its stored result.",
};

/** Prints the summary of `campaign` or `merge`, and returns the exit code. */
export function announceCampaign(output: Output, folder: string, ended: EndedCampaign): number {
  const { result, earlier, nothingRan } = ended;
  const stored = campaignVerdict(result);
  // An old pass says nothing about the system today.
  const verdict = nothingRan === "finished" && stored === "valid" ? "vacuous" : stored;
  const code = exitCodeOf(ended);
  const written = (file: string): string | null =>
    existsSync(join(folder, file)) ? relative(".", join(folder, file)) : null;
  const [index, junit] = [written("index.html"), written("junit.xml")];
  const news = alertsOf(result, earlier);
  if (nothingRan) news.unshift({ text: nothingRanInWords[nothingRan], isAlarm: true });
  const { runs, canaries, shrinks, seeds, shard, merged, stopped, durationMs } = result;
  const counts = countsInWords(result) || "no runs";
  const headline = campaignHeadline(result, earlier, troubleOf(ended));
  const sentences = [headline.text, `${counts}.`, ...news.map(({ text }) => text)];
  if (output.isTerse) output.verdict(verdict, sentences.join(" "));
  const rows: Row[] = [
    ...findingRows(ended, campaignPlace(folder)),
    ...vacuousRows(vacuousRuns(result).runs),
    ...buildsInWords(result).map((text) => ({ label: "Builds", text })),
    ...eventsInWords(result).map((text) => ({ label: "Coverage", text })),
    ...statesInWords(result).map((text) => ({ label: "State", text })),
    ...searchesInWords(result).map((text) => ({ label: "Search", text })),
    // Warnings are next to the verdict that they qualify, where a long list of findings cannot push them off the screen.
    ...news.map(({ text, isAlarm }) => ({ label: isAlarm ? "WARNING" : "Note", text })),
    verdictRow(verdict, code),
    { label: "Runs", text: `${counts}, in ${formatDuration(durationMs)}` },
    ...timeInWords(result).map((text) => ({ label: "Time", text })),
    ...[claimsInWords(result, earlier) ?? []].flat().map((text) => ({ label: "Claims", text })),
    ...(canaries ?? []).map((canary) => ({ label: "Canary", text: canaryInWords(canary, "") })),
    ...(seeds === undefined ? [] : [verbatimRow("Seeds", seeds)]),
    ...(index === null ? [] : [verbatimRow("Report", visiblePath(index))]),
    ...(junit === null ? [] : [verbatimRow("JUnit", visiblePath(junit))]),
  ];
  output.paragraph(`\n${headline.text}\n`);
  output.rows(rows);

  const suite = suiteOfCampaign(result);
  const findings = findingsJson(ended, suite, written);
  const summary = { verdict, counts: countRuns(result), findings, builds: compareBuilds(result) };
  const details = { vacuous: vacuousJson(result), seeds, shard, merged, stopped, nothingRan };
  const simulated = eventsBySystem(result);
  const coverage = simulated.length === 0 ? undefined : simulated;
  output.json({
    headline: headline.text,
    ...summary,
    ...details,
    claims: tallyClaims(result),
    states: tallyStates(result),
    time: timeParts(result),
    assertions: assertionsJson(result),
    coverage,
    searches: result.searches,
    index,
    junit,
    canaries,
    shrinks,
    runs,
  });
  if (nothingRan !== "finished") {
    const markdown = formatCampaignMarkdown(result, undefined, earlier, headline);
    writeGitHubAnnotations(suite, markdown, output);
  }
  return code;
}

function exitCodeOf({ result, codes, nothingRan }: EndedCampaign): number {
  const idle = nothingRan === "finished" ? [exitCodes.vacuous] : [];
  return worstExitCode([exitCodes[campaignOutcome(result)], ...idle, ...codes]);
}

/** The headline's clause for the exit codes that do not follow from the result. */
export function troubleOf({ codes, nothingRan }: EndedCampaign): string | undefined {
  if (nothingRan === "finished") return "nothing ran, because this campaign had already finished";
  if (codes.includes(exitCodes.interrupted)) return "the campaign was interrupted";
  return codes.length > 0 ? "the campaign ended with an error" : undefined;
}

function findingRows({ result, earlier }: EndedCampaign, place: CampaignPlace): Row[] {
  const invalid = result.runs.filter(({ verdict }) => verdict === "invalid");
  const lists = listFindings(result, earlier);
  const found = [...lists.new, ...lists.known];
  const values = variantValues(result);
  const rows = found.slice(0, findingsShownMax).flatMap((finding, at) => {
    const { name, note } = finding;
    const text = `${findingTitle(finding)}${note ? `: ${note}` : ""}`;
    const example = exampleOf(finding, invalid);
    const variants = variantsOfFinding(values, name).map((text) => ({ label: "Variants", text }));
    return [
      { label: at < lists.new.length ? "New" : "Known", text },
      ...variants,
      ...(example ? runRows("Example", example) : []),
      ...diagnosisRows(finding, place),
      blankRow,
    ];
  });
  const more = found.length - findingsShownMax;
  if (more > 0) rows.push({ label: "", text: `The report has ${plural(more, "more finding")}.` });
  for (const { name, goneSince } of lists.absent) {
    if (goneSince === result.startedAt) rows.push({ label: "Gone", text: name });
  }
  const known = invalid.filter((run) => isKnownRun(run, result.baseline)).length;
  const text = `covers ${known} of ${plural(invalid.length, "invalid run")}. Known findings do not affect the exit code.`;
  return known === 0 ? rows : [...rows, { label: "Baseline", text }];
}

function exampleOf({ name, last, runsNow }: CampaignFinding, invalid: readonly CampaignRun[]) {
  const { symptoms, sentence } = last.run;
  if (runsNow > 0 && !symptoms.some((one) => (one.further ?? one.sentence) === sentence))
    return invalid.find((run) => mayBe(findingsIn(run)[0] ?? "", name));
  const run = invalid.find(({ runDir }) => runDir === last.run.runDir);
  return run && { ...run, sentence };
}

function diagnosisRows(finding: CampaignFinding, place: CampaignPlace): Row[] {
  const { shrunk, error } = finding.shrink ?? {};
  const path = shrunkPath(finding, place.runDir);
  return [
    ...(error === undefined ? [] : [{ label: "Not shrunk", text: error }]),
    ...(shrunk === undefined ? [] : [{ label: "Shrunk", text: shrunk.summary }]),
    ...(shrunk?.steps ?? []).map((step, at) => ({ label: "", text: `${at + 1}. ${step}` })),
    ...(path === null ? [] : [verbatimRow("", visiblePath(join(path, "workload.yaml")))]),
    ...findingSteps(finding, place).map(({ command }, at) =>
      verbatimRow(at === 0 ? "Next steps" : "", command),
    ),
  ];
}

function vacuousRows(runs: readonly CampaignRun[]): Row[] {
  const rows = runs
    .slice(0, vacuousShownMax)
    .flatMap((run) => [...runRows("Vacuous", run), blankRow]);
  const more = runs.length - vacuousShownMax;
  const text = `The report has ${plural(more, "more vacuous run")}.`;
  return more > 0 ? [...rows, { label: "", text }] : rows;
}

function runRows(label: string, run: CampaignRun): Row[] {
  return [
    {
      label,
      text: `${withVariantName(runInWords(run), run.variant)}: ${run.sentence.split("\n", 1)[0]}`,
    },
    ...(run.digest === undefined ? [] : [verbatimRow("Reproduce", run.digest.repeat)]),
  ];
}

function findingsJson(
  { result, earlier }: EndedCampaign,
  suite: Suite,
  written: (file: string) => string | null,
): object[] {
  const all = campaignFindings(result, earlier);
  const lists = listFindings(result, earlier);
  const listed = [...lists.new, ...lists.known];
  return suite.cases.flatMap((one) => {
    const { group, name, outcome, message, properties, report } = one;
    if (outcome !== "invalid") return [];
    const { finding: own = "", isKnown: isInBaseline = false } = one;
    const finding = [...listed, ...all].find((other) => mayBe(own, other.name));
    const page = report === null ? null : written(report);
    const main = {
      run: `${group}, ${name}`,
      finding: finding?.name ?? own,
      state: finding?.state ?? "known",
      isInBaseline,
      sentence: message,
      repeat: properties["repeat"],
      report: page,
    };
    const others = listed.flatMap(({ name: finding, state, last: { run } }) => {
      const { sentence, runDir } = run;
      if (finding === main.finding || runDir !== properties["runDir"]) return [];
      return { ...main, finding, state, sentence, isInBaseline: isKnown(finding, result.baseline) };
    });
    return [main, ...others];
  });
}

function vacuousJson(result: CampaignResult): object {
  const { runs, cells, maxPercent, isTolerated } = vacuousRuns(result);
  const listed = runs.map((run) => {
    return { run: runTitle(run), sentence: run.sentence, repeat: run.digest?.repeat ?? null };
  });
  return { maxPercent, isTolerated, cells: cells.map(cellName), runs: listed };
}

/** For each system that reported assertions: those that had to be true or reached at least once, and were in no run. */
function assertionsJson({ runs }: CampaignResult): object[] | undefined {
  const reported = runs.flatMap((run) =>
    run.digest?.assertions ? { subject: cellName(run).subject, ...run.digest.assertions } : [],
  );
  if (reported.length === 0) return undefined;
  return groupBy(reported, ({ subject }) => subject).map((own) => {
    const tested = new Set(own.flatMap((run) => run.tested));
    const open = own.flatMap((run) => run.untested).filter(({ id }) => !tested.has(id));
    const untested = groupBy(open, ({ id }) => id)
      .map(([{ kind, message, location }]) => ({ kind, message, location }))
      .sort((a, b) => a.message.localeCompare(b.message, "en"));
    const total = tested.size + untested.length;
    return { subject: own[0].subject, runs: own.length, total, untested };
  });
}

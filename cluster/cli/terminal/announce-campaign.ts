import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { alertsOf } from "../../../reports/campaign/alerts.ts";
import { compareBuilds } from "../../../reports/campaign/builds/compare-builds.ts";
import {
  type CampaignResult,
  campaignVerdict,
  vacuousRuns,
} from "../../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../../reports/campaign/campaign-summary.ts";
import { cellName } from "../../../reports/campaign/cells.ts";
import { tallyClaims } from "../../../reports/campaign/claim-tallies.ts";
import { countRuns, countsInWords } from "../../../reports/campaign/count-runs.ts";
import { runTitle } from "../../../reports/campaign/evidence-gaps.ts";
import { campaignFindings } from "../../../reports/campaign/findings/campaign-findings.ts";
import { listFindings } from "../../../reports/campaign/findings/list-findings.ts";
import { mayBe } from "../../../reports/campaign/findings/name-finding.ts";
import { isKnown } from "../../../reports/campaign/findings/notes.ts";
import { campaignHeadline, campaignOutcome } from "../../../reports/campaign/headline.ts";
import { timeParts } from "../../../reports/campaign/spent-time.ts";
import { tallyStates } from "../../../reports/campaign/states.ts";
import { eventsBySystem } from "../../../reports/campaign/unreached-events.ts";
import { formatCampaignMarkdown } from "../../../reports/exports/markdown-reports.ts";
import { type Suite, suiteOfCampaign } from "../../../reports/exports/suite.ts";
import { groupBy } from "../../../reports/group-by.ts";
import { campaignPlace } from "../../../reports/store/campaign-folder.ts";
import { present } from "../../../reports/summary/blocks.ts";
import { campaignSections } from "../../../reports/summary/campaign-sections.ts";
import { exitCodes, worstExitCode } from "./exit-code.ts";
import { writeGitHubAnnotations } from "./github.ts";
import { verdictRow } from "./layout.ts";
import type { Output } from "./output.ts";
import { pathRow, printSummary } from "./print-summary.ts";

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
  const { runs, canaries, shrinks, seeds, shard, merged, stopped } = result;
  const headline = campaignHeadline(result, earlier, troubleOf(ended));
  const warning = nothingRan && nothingRanInWords[nothingRan];
  if (output.isTerse) {
    const news = present([warning, ...alertsOf(result, earlier).map(({ text }) => text)]);
    output.verdict(
      verdict,
      [headline.text, `${countsInWords(result) || "no runs"}.`, ...news].join(" "),
    );
  } else {
    const files = [pathRow("Report", index), pathRow("JUnit", junit)];
    const terminal = {
      place: campaignPlace(folder),
      warning,
      verdict: verdictRow(verdict, code),
      files,
    };
    output.say("");
    printSummary(output, campaignSections({ result, earlier, headline, terminal }));
  }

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
    const markdown = formatCampaignMarkdown(result, { earlier, headline });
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

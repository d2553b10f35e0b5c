import { alertsOf } from "../campaign/alerts.ts";
import { buildsInWords } from "../campaign/builds/comparison-in-words.ts";
import {
  type CampaignResult,
  type CampaignRun,
  outcomeOf,
  outcomes,
  vacuousRuns,
} from "../campaign/campaign.ts";
import { type CampaignSummary, summaryOf } from "../campaign/campaign-summary.ts";
import { canaryInWords } from "../campaign/canary-in-words.ts";
import { anomalyClassOf, findingsIn, runInWords } from "../campaign/cells.ts";
import { claimColumns, claimRows, claimsInWords } from "../campaign/claims-in-words.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import type { CampaignFinding } from "../campaign/findings/campaign-findings.ts";
import {
  type CampaignPlace,
  findingSteps,
  shrunkPath,
} from "../campaign/findings/finding-steps.ts";
import {
  type FindingLists,
  findingTitle,
  listFindings,
  listTitles,
} from "../campaign/findings/list-findings.ts";
import { mayBe } from "../campaign/findings/name-finding.ts";
import { isKnownRun } from "../campaign/findings/notes.ts";
import { campaignHeadline, type Headline, headlineMarks } from "../campaign/headline.ts";
import { searchesInWords } from "../campaign/search-progress.ts";
import { slowdowns, slowdownsInWords } from "../campaign/slower-campaign.ts";
import { timeInWords } from "../campaign/spent-time.ts";
import { statesInWords } from "../campaign/states.ts";
import { eventsInWords } from "../campaign/unreached-events.ts";
import { variantsOfFinding, variantValues } from "../campaign/variants.ts";
import { classNamed } from "../explanation/anomaly-classes.ts";
import { formatDuration } from "../wording/campaign-format.ts";
import { capitalized, plural, printable } from "../wording/describe.ts";
import { withVariantName } from "../wording/variant.ts";
import { outcomeMarks } from "../wording/verdict-mark.ts";
import {
  command,
  kept,
  list,
  type Maybe,
  paragraph,
  present,
  prose,
  type Row,
  row,
  rows,
  type Section,
  section,
  short,
  strong,
  table,
  verbatimRow,
  type Words,
} from "./blocks.ts";

const briefFindingsMax = 20;
const briefVacuousMax = 10;
const claimsMax = 30;
const runsPerTable = 50;

type Campaign = {
  readonly result: CampaignResult;
  /** In time order. */
  readonly earlier?: readonly CampaignSummary[];
  readonly headline?: Headline;
  /** Asks for the brief summary, and has what only the command knows. */
  readonly terminal?: {
    readonly place: CampaignPlace;
    readonly warning: Maybe<string>;
    readonly verdict: Row;
    readonly files: readonly Maybe<Row>[];
  };
};

/** The summary of a campaign. A report adds its claims, and every run that was not valid. */
export function campaignSections(campaign: Campaign): Section[] {
  const { result, earlier = [], headline = campaignHeadline(result, earlier), terminal } = campaign;
  const counts = `${countsInWords(result) || "no runs"}, in ${formatDuration(result.durationMs)}`;
  const lists = listFindings(result, earlier);
  const gone = lists.absent.filter(({ goneSince }) => goneSince === result.startedAt);
  const missing = lists.absent.filter(({ goneSince }) => goneSince === null);
  const nights = terminal ? earlier : [...earlier, summaryOf(result, "")];
  const labelled = (label: string, texts: readonly string[]) => texts.map((one) => row(label, one));
  const notes = [
    ...labelled("Gone", terminal ? gone.map(({ name }) => name) : []),
    row("Baseline", baselineInWords(result)),
    ...labelled("Builds", buildsInWords(result)),
    ...labelled("Coverage", eventsInWords(result)),
    ...labelled("State", statesInWords(result)),
    ...labelled("Search", searchesInWords(result)),
    ...labelled("Speed", terminal ? [] : slowdownsInWords(slowdowns(nights))),
    // Warnings are next to the verdict that they qualify, where a long list of findings cannot push them off the screen.
    row("WARNING", terminal?.warning),
    ...alertsOf(result, earlier).map(({ text, isAlarm }) =>
      row(isAlarm ? "WARNING" : "Note", text),
    ),
    terminal?.verdict,
    terminal && row("Runs", counts),
    ...labelled("Time", timeInWords(result)),
    terminal && row("Claims", claimsInWords(result, nights)),
    ...labelled(
      "Canary",
      (result.canaries ?? []).map((one) => canaryInWords(one, "")),
    ),
    result.seeds && verbatimRow("Seeds", result.seeds),
    ...(terminal?.files ?? []),
  ];
  const mark = terminal ? "" : `${headlineMarks[headline.level]} `;
  const title = { kind: "title", text: mark + headline.text } as const;
  return present([
    kept(section(null, title, !terminal && paragraph(`${result.name}: ${counts}.`))),
    ...findingSections(campaign, lists),
    ...(terminal ? vacuousSections(result) : []),
    !terminal &&
      section(
        listTitles.absent,
        list([...gone, ...missing].map((one) => prose(findingTitle(one)))),
      ),
    section(terminal ? null : "Notes", rows(notes)),
    ...(terminal ? [] : [claimSection(result, nights), ...runTables(result)]),
  ]);
}

function findingSections({ result, terminal }: Campaign, lists: FindingLists): Maybe<Section>[] {
  const found = [...lists.new, ...lists.known];
  const shown = terminal ? found.slice(0, briefFindingsMax) : found;
  const invalid = result.runs.filter(({ verdict }) => verdict === "invalid");
  const values = variantValues(result);
  const sections = shown.map((finding, at) => {
    const { name, note, last } = finding;
    const kind = at < lists.new.length ? "new" : "known";
    const title = `${findingTitle(finding)}${note ? `: ${note}` : ""}`;
    const example = exampleOf(finding, invalid);
    return section(
      !terminal && finding === lists[kind][0] ? listTitles[kind] : null,
      !terminal && paragraph(strong(title)),
      rows([
        terminal && row(capitalized(kind), title),
        ...variantsOfFinding(values, name).map((text) => row("Variants", text)),
        ...(example ? runRows("Example", example) : [row("Example", last.run.sentence)]),
        ...diagnosisRows(finding, terminal?.place),
      ]),
    );
  });
  return [...sections, moreSection(found.length - shown.length, "more finding")];
}

/**
 * Picks the run that illustrates a finding. If the run's summary is about another finding, this finding's sentence replaces it.
 */
function exampleOf({ name, last, runsNow }: CampaignFinding, invalid: readonly CampaignRun[]) {
  const { symptoms, sentence } = last.run;
  if (runsNow > 0 && !symptoms.some((one) => (one.further ?? one.sentence) === sentence))
    return invalid.find((run) => mayBe(findingsIn(run)[0] ?? "", name));
  const run = invalid.find(({ runDir }) => runDir === last.run.runDir);
  return run && { ...run, sentence };
}

/** The paths and commands need the `place` of the campaign's folder. */
function diagnosisRows(finding: CampaignFinding, place?: CampaignPlace): Maybe<Row>[] {
  const { shrunk, error } = finding.shrink ?? {};
  const path = place && shrunkPath(finding, place.runDir);
  const steps = place ? findingSteps(finding, place) : [];
  return [
    row("Not shrunk", error),
    row("Shrunk", shrunk?.summary),
    ...(shrunk?.steps ?? []).map((step, at) => row("", `${at + 1}. ${step}`)),
    path && verbatimRow("", printable(`${path}/workload.yaml`)),
    ...steps.map(({ command }, at) => verbatimRow(at === 0 ? "Next steps" : "", command)),
  ];
}

function vacuousSections(result: CampaignResult): Maybe<Section>[] {
  const { runs } = vacuousRuns(result);
  return [
    ...runs.slice(0, briefVacuousMax).map((run) => section(null, rows(runRows("Vacuous", run)))),
    moreSection(runs.length - briefVacuousMax, "more vacuous run"),
  ];
}

function moreSection(count: number, noun: string): Maybe<Section> {
  return count > 0 && section(null, paragraph(`The report has ${plural(count, noun)}.`));
}

function runRows(label: string, run: CampaignRun): Maybe<Row>[] {
  const name = withVariantName(runInWords(run), run.variant);
  return [
    row(label, `${name}: ${run.sentence.split("\n", 1)[0]}`),
    run.digest && verbatimRow("Reproduce", run.digest.repeat),
  ];
}

function baselineInWords({ runs, baseline }: CampaignResult): Maybe<string> {
  const invalid = runs.filter(({ verdict }) => verdict === "invalid");
  const known = invalid.filter((run) => isKnownRun(run, baseline)).length;
  return (
    known > 0 &&
    `covers ${known} of ${plural(invalid.length, "invalid run")}. Known findings do not affect the exit code.`
  );
}

/** Lists only the claims with notes, because the others held in every run. */
function claimSection(result: CampaignResult, nights: readonly CampaignSummary[]): Maybe<Section> {
  const tally = claimsInWords(result, nights);
  const noted = claimRows(result, nights).filter((cells) => cells.at(-1) !== "");
  const shown = noted.slice(0, claimsMax).map((cells) => cells.map(prose));
  return (
    tally && section(tally, table(claimColumns, shown), paragraph("index.html lists every claim."))
  );
}

/** The runs that were not valid, in several tables, so that as many as fit are shown. */
function runTables({ runs }: CampaignResult): Maybe<Section>[] {
  return outcomes
    .filter((outcome) => outcome !== "valid")
    .flatMap((outcome) => {
      const found = runs.filter((run) => outcomeOf(run) === outcome);
      const head =
        outcome === "invalid" ? ["run", "anomaly", "summary", "reproduce"] : ["run", "reason"];
      const sections: Maybe<Section>[] = [];
      for (let at = 0; at < found.length; at += runsPerTable) {
        const cells = found.slice(at, at + runsPerTable).map(runCells);
        sections.push(
          section(at === 0 ? `${outcomeMarks[outcome]} ${outcome}` : null, table(head, cells)),
        );
      }
      return sections;
    });
}

function runCells(run: CampaignRun): Words[] {
  const { skipped, environment, sentence, digest } = run;
  if (outcomeOf(run) !== "invalid")
    return [runInWords(run), prose(short(skipped ?? environment ?? sentence))];
  const anomaly = anomalyClassOf(run);
  return [
    runInWords(run),
    anomaly === null ? "–" : classNamed(anomaly).title,
    prose(short(sentence)),
    digest?.repeat ? command(digest.repeat) : "–",
  ];
}

import { isDeepStrictEqual } from "node:util";
import { symptomsOf } from "../campaign/files/digest.ts";
import { claimsOf } from "../claims/claims-of.ts";
import {
  type ClaimLine,
  claimTones,
  type WordedClaims,
  wordClaims,
} from "../claims/word-claims.ts";
import { headlineOf } from "../explanation/anomaly-classes.ts";
import type { Focus } from "../explanation/anomaly-view.ts";
import {
  testedShare,
  trialFindings,
  untestedTrials,
} from "../explanation/by-checker/trial-view.ts";
import { lastWords } from "../explanation/nodes/last-output.ts";
import { isOfExits } from "../explanation/nodes/node-checks.ts";
import { worstCheck } from "../explanation/ranking.ts";
import { describeEmptied } from "../explanation/run-sentence.ts";
import { affectedKeys } from "../explanation/totals.ts";
import { groupBy } from "../group-by.ts";
import type { RunResult } from "../result.ts";
import type { ViewModel } from "../view-model.ts";
import {
  firstFew,
  formatCount,
  formatKey,
  formatMoment,
  plural,
  printable,
  truncated,
} from "../wording/describe.ts";
import { describeBottleneck, describeOverload } from "../wording/exercised.ts";
import { describeLoad } from "../wording/load.ts";
import { type Diagnosis, nextSteps } from "../wording/next-steps.ts";
import { overloadFirst } from "../wording/overload.ts";
import { reproduceCommands } from "../wording/reproduce.ts";
import { uncheckedAside, uncheckedReason } from "../wording/unchecked.ts";
import { systemInWords } from "../wording/variant.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";
import { briefAnomaly, suspectSection, wholeAnomaly } from "./anomaly-summary.ts";
import {
  code,
  commands,
  excerpt,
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
  verbatimRow,
} from "./blocks.ts";
import { findingSections, findingTable, resultSections } from "./exploration-summary.ts";
import { detailSections, limitSection } from "./run-details.ts";

const claimsMax = 30;
const anomaliesMax = 5;
const sentenceCharactersMax = 1200;

/** A brief summary is for a terminal. It needs no history, and has what only the command knows. */
type BriefRun = Pick<ViewModel, "result" | "focuses" | "diagnosis"> & {
  /** Such as `INVALID (exit code 1)`. */
  readonly verdict: string;
  /** The paths of the run's files. */
  readonly files: readonly Maybe<Row>[];
  /** How to accept all undecided results of an exploration. */
  readonly acceptAll: Maybe<string>;
};

/**
 * The summary of a run: brief for a terminal, or whole for a report. A terminal is read from its end, so the verdict and the
 * commands come last there. A report is read from its start.
 */
export function runSummary(run: ViewModel | BriefRun): Section[] {
  const { result, focuses, diagnosis } = run;
  const [brief, view] = "verdict" in run ? [run, null] : [null, run];
  const isBrief = brief !== null;
  const claims = view?.claims ?? briefClaims(result, focuses[0]);
  const leadsWithClaims = isBrief || focuses.length === 0;
  const crashes = symptomsOf(result).flatMap((one) => (isOfExits(one) && one.rule) || []);
  // Without a finding, the claims say what was not tested.
  const untested = isBrief && trialFindings(result.checks)[0] ? untestedTrials(result.checks) : [];
  return present([
    kept(
      isBrief ? section(null, { kind: "title", text: facts(result, true) }) : head(result, claims),
    ),
    view ? limitSection(view) : section(null, list(overloadFirst(result))),
    leadsWithClaims && claimSection(claims, isBrief),
    view && findingTable(result),
    view && kept(reproduceSection(result, diagnosis)),
    ...(view ? allAnomalies(view) : firstAnomaly(result, focuses[0])),
    !leadsWithClaims && claimSection(claims, isBrief),
    ...resultSections(result, isBrief, diagnosis),
    brief?.acceptAll && section(null, excerpt([brief.acceptAll])),
    section("Not tested", list(untested.map(printable))),
    ...lastLogLines(result, isBrief),
    crashes.length > 1 && section("Distinct crashes", excerpt(crashes.map(printable))),
    ...(view ? detailSections(view) : []),
    brief && totals(brief, claims),
    diagnosis && kept(nextSection(diagnosis)),
  ]);
}

function facts(result: RunResult, isBrief: boolean): string {
  const { workload, nodes, driver, seed, startedAt } = result;
  const services = isBrief && result.exercised?.application?.services;
  const size = services ? plural(services.length, "service") : plural(nodes.length, "node");
  const setup = [systemInWords(result), size, `${driver} driver`, `seed ${seed}`];
  return (isBrief ? [workload, ...setup] : [...setup, describeLoad(result), startedAt]).join(" · ");
}

function head(result: RunResult, claims: WordedClaims): Section | null {
  const { verdict, workload, sentence } = result;
  const unchecked = uncheckedReason(result, claims.lines);
  const title = `${verdictMarks[verdict]} ${verdict}${uncheckedAside(result)}: `;
  return section(
    null,
    { kind: "title", text: [title, code(short(workload))] },
    { kind: "quote", text: truncated(sentence, sentenceCharactersMax) },
    unchecked && paragraph(prose(`Unchecked: ${unchecked}.`)),
    paragraph(facts(result, false)),
  );
}

function totals({ result, verdict, files }: BriefRun, claims: WordedClaims): Section | null {
  const held = result.verdict === "invalid" ? "" : `: ${claims.tally}`;
  const share = testedShare(result.checks);
  const limits = [...describeBottleneck(result), ...describeOverload(result)];
  return section(
    null,
    rows([
      row("Verdict", verdict + held + (share ? `; ${share}` : "") + uncheckedAside(result)),
      row("Unchecked", uncheckedReason(result, claims.lines)),
      row("Excluded", claims.excluded),
      ...limits.map(([label, text]) => row(label, text)),
      ...files,
      verbatimRow("Reproduce", printable(result.repeat)),
    ]),
  );
}

/**
 * The anomaly that follows explains its violated claim, so that claim only names it. The summary of a transaction check stays,
 * because it lists the isolation levels that still hold.
 */
function briefClaims(result: RunResult, focus: Focus | undefined): WordedClaims {
  const claims = wordClaims(claimsOf(result));
  if (focus === undefined || worstCheck(result.checks)?.anomalies[0]?.isolation) return claims;
  const text = headlineOf(focus.title, focus.key, undefined, focus.shards);
  const isExplained = ({ status, label }: ClaimLine) =>
    status === "violated" && label === focus.checker;
  const lines = claims.lines.map((line) => (isExplained(line) ? { ...line, text } : line));
  return { ...claims, lines };
}

function claimSection({ lines, tally, excluded }: WordedClaims, isBrief: boolean): Section | null {
  const all = lines.map(({ status, label, text }) => ({
    mark: claimTones[status],
    label,
    text: prose(text),
  }));
  if (isBrief) return section(null, rows(all));
  // The claims that held come first, so a long list loses those.
  return section(`Claims: ${tally}`, rows([...all.slice(-claimsMax), row("Excluded", excluded)]));
}

function firstAnomaly(result: RunResult, focus: Focus | undefined): Maybe<Section>[] {
  if (focus === undefined)
    return [result.verdict === "invalid" && section(null, paragraph(result.sentence))];
  return [
    briefAnomaly(focus, result.checks),
    suspectSection(focus.suspect, true),
    section(null, list(describeEmptied(result))),
  ];
}

function allAnomalies({ result, focuses, bands }: ViewModel): Maybe<Section>[] {
  const groups = alike(focuses.filter(({ diff }) => !diff));
  const left = groups.slice(anomaliesMax).flat().length;
  const keys = affectedKeys(result.checks);
  const shown = groups.slice(0, anomaliesMax).flatMap(([focus, ...others], at) => [
    wholeAnomaly(focus, { bands, headline: result.sentence, again: againText(others) }),
    // The anomalies of a check share its suspect.
    groups.findIndex(([first]) => isDeepStrictEqual(first.suspect, focus.suspect)) === at &&
      suspectSection(focus.suspect),
  ]);
  return [
    ...findingSections(result, focuses),
    ...shown,
    section(
      null,
      keys.length > 1 && paragraph(`Keys with anomalies: ${firstFew(keys.map(formatKey), 100)}.`),
      left > 0 && paragraph(`${plural(left, "more anomaly", "more anomalies")}: see report.html.`),
    ),
  ];
}

/** Groups repeated violations of one Raft invariant at the position of the first. */
function alike(focuses: readonly Focus[]) {
  return groupBy(focuses, (focus) => {
    const isInvariant = focus.operation === null && focus.expected !== null;
    return isInvariant ? JSON.stringify([focus.class, focus.expected]) : focus;
  });
}

function againText(others: readonly Focus[]): string {
  if (others.length === 0) return "";
  const last = others.at(-1)?.at ?? null;
  const until = last === null ? "" : `, the last at ${formatMoment(last, 3)}`;
  // A check keeps only the first few of many anomalies. Its summary has the total.
  return `${formatCount(others.length)} more of this kind in report.html${until}.`;
}

function lastLogLines({ checks }: RunResult, isBrief: boolean): Maybe<Section>[] {
  return lastWords(checks)
    .slice(0, isBrief ? 1 : undefined)
    .map(({ node, lines }) => {
      const shown = isBrief ? lines : lines.map(short);
      return section(`Last log lines of ${node}`, excerpt(shown.length > 0 ? shown : ["nothing"]));
    });
}

function reproduceSection({ repeat }: RunResult, diagnosis?: Diagnosis): Section | null {
  const all = reproduceCommands(repeat, diagnosis);
  return section(
    "Reproduce",
    ...all.flatMap(({ hint, command }) => [paragraph(hint), commands([{ label: "", command }])]),
  );
}

function nextSection(diagnosis: Diagnosis): Section | null {
  const { rate, shrunk } = diagnosis;
  const page = { kind: "link", text: "shrunk/report.html", url: "shrunk/report.html" } as const;
  return section(
    "Next steps",
    paragraph(rate),
    shrunk && paragraph([`${shrunk} See `, page, "."]),
    commands(nextSteps(diagnosis)),
  );
}

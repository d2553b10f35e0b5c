import type { PhrasingContent } from "mdast";
import { claimMarks, type WordedClaims } from "../claims/word-claims.ts";
import type { Focus } from "../explanation/anomaly-view.ts";
import type { Evidence } from "../explanation/missing-evidence.ts";
import { type LastWords, lastWords } from "../explanation/nodes/last-output.ts";
import { affectedKeys } from "../explanation/totals.ts";
import { groupBy } from "../group-by.ts";
import type { FaultResult, RunResult } from "../result.ts";
import type { ViewModel } from "../view-model.ts";
import { checkName } from "../wording/check-name.ts";
import {
  firstFew,
  formatCount,
  formatKey,
  formatMoment,
  plural,
  withClients,
} from "../wording/describe.ts";
import { exercisedLines } from "../wording/exercised.ts";
import { faultEvidence } from "../wording/fault-evidence.ts";
import { describeLoad } from "../wording/load.ts";
import { type Diagnosis, nextSteps } from "../wording/next-steps.ts";
import { describeTargets } from "../wording/node-list.ts";
import { phaseCells, phaseColumns } from "../wording/phase-table.ts";
import { reproduceCommands } from "../wording/reproduce.ts";
import { uncheckedAside, uncheckedReason } from "../wording/unchecked.ts";
import { withVariantName } from "../wording/variant.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";
import { anomalyBlocks } from "./anomaly-blocks.ts";
import { explorationDetails, findingDetails, findingList } from "./exploration-blocks.ts";
import {
  type Block,
  code,
  compose,
  heading,
  list,
  paragraph,
  prose,
  quote,
  shell,
  short,
  strong,
  table,
  text,
  verbatim,
} from "./markdown.ts";

/** Below GitHub's limit of 65,536 characters per comment, with room for a line around the report. */
const bytesMax = 60_000;
const faultsMax = 40;
const claimsMax = 30;
const reasonsMax = 10;
const anomaliesMax = 5;
const gapsMax = 10;

/** The parts of a run's report, in page order. Each part is a list of sections. */
type RunBlocks = {
  readonly verdict: readonly Block[];
  /** What went wrong around the run, and which evidence is missing. The claims follow, unless an anomaly goes first. */
  readonly limits: readonly Block[];
  readonly repeat: readonly Block[];
  readonly anomalies: readonly (readonly Block[])[];
  readonly details: readonly (readonly Block[])[];
  readonly next: readonly Block[];
};

/** `report.md`: a run's report in at most 60 kB of Markdown, for Slack and pull requests. */
export function formatRunMarkdown(result: RunResult, view: ViewModel): string {
  const { verdict: head, limits, repeat, anomalies, details, next } = runBlocks(result, view);
  const sections = [[...head, ...limits, ...repeat], ...anomalies, ...details];
  return compose(
    sections.filter((section) => section.length > 0),
    { bytesMax, leftOut: "This report is truncated. See report.html for the rest.", end: next },
  );
}

export function runBlocks(
  result: RunResult,
  { focuses, evidence, bands, phases, diagnosis, claims, kubernetes, explored }: ViewModel,
): RunBlocks {
  const groups = alike(focuses.filter(({ diff }) => !diff));
  const left = groups.slice(anomaliesMax).flat().length;
  const more = `${plural(left, "more anomaly", "more anomalies")}: see report.html.`;
  const keys = affectedKeys(result.checks);
  const context = { bands, headline: result.sentence };
  return {
    verdict: verdict(result, claims),
    limits: [
      ...troubles(result),
      ...gaps(evidence),
      ...(kubernetes?.overlaps ?? [])
        .slice(0, reasonsMax)
        .map(({ sentence }) => paragraph(strong("Observation:"), text(` ${short(sentence, 600)}`))),
      ...(focuses.length === 0 ? claimList(claims) : findingList(result)),
    ],
    repeat: [
      heading(2, text("Reproduce")),
      ...reproduceCommands(result.repeat, diagnosis).flatMap(({ hint, command }) =>
        hint === null ? [shell(command)] : [paragraph(text(hint)), shell(command)],
      ),
    ],
    anomalies: [
      ...findingDetails(result, focuses),
      ...groups
        .slice(0, anomaliesMax)
        .map(([focus, ...others]) =>
          anomalyBlocks(focus, { ...context, again: againText(others) }),
        ),
      ...(keys.length > 1
        ? [[paragraph(text(`Keys with anomalies: ${firstFew(keys.map(formatKey), 100)}.`))]]
        : []),
      ...(left > 0 ? [[paragraph(text(more))]] : []),
    ],
    details: [
      focuses.length === 0 ? [] : claimList(claims),
      ...lastWords(result.checks).map(logEnd),
      checks(result),
      phaseTable(phases),
      ...(explored ? explorationDetails(result) : [faults(result)]),
      environment(result),
    ],
    next: diagnosis === undefined ? [] : next(diagnosis),
  };
}

function next(diagnosis: Diagnosis): Block[] {
  const { rate, shrunk } = diagnosis;
  const page: PhrasingContent = {
    type: "link",
    url: "shrunk/report.html",
    children: [text("its report")],
  };
  return [
    heading(2, text("Next steps")),
    ...(rate === null ? [] : [paragraph(text(rate))]),
    ...(shrunk === null ? [] : [paragraph(text(`${shrunk} See `), page, text("."))]),
    ...nextSteps(diagnosis).flatMap(({ label, command }) => [
      paragraph(text(`${label}:`)),
      shell(command),
    ]),
  ];
}

function verdict(result: RunResult, claims: WordedClaims): Block[] {
  const unchecked = uncheckedReason(result, claims.lines);
  const planted = result.bug === null ? "" : ` with planted bug ${result.bug}`;
  const facts = [
    `${withVariantName(result.subject, result.variant)}${planted}`,
    `${plural(result.nodes.length, "node")} on ${result.driver}`,
    `seed ${result.seed}`,
    describeLoad(result),
    result.startedAt,
  ];
  return [
    heading(
      1,
      text(`${verdictMarks[result.verdict]} ${result.verdict}${uncheckedAside(result)}: `),
      code(short(result.workload)),
    ),
    quote(text(short(result.sentence, 1200))),
    ...(unchecked === "" ? [] : [paragraph(...prose(`Unchecked: ${unchecked}.`))]),
    paragraph(text(facts.join(" · "))),
  ];
}

function claimList({ lines, tally, excluded }: WordedClaims): Block[] {
  // The claims that held come first, so a long list loses those.
  const items = lines.slice(-claimsMax).map(({ status, label, text: line }) => {
    return [
      text(`${claimMarks[status]} `),
      strong(`${short(label)}:`),
      ...prose(` ${short(line)}`),
    ];
  });
  return [
    heading(2, text(`Claims: ${tally}`)),
    list(items),
    ...(excluded === null ? [] : [paragraph(strong("Excluded:"), ...prose(` ${short(excluded)}`))]),
  ];
}

function troubles({ environment: all }: RunResult): Block[] {
  return all.length === 0 ? [] : [list(all.slice(0, reasonsMax).map((one) => [text(short(one))]))];
}

/** Shown directly below the verdict, so that readers know how incomplete the evidence is. */
function gaps({ history, inside }: Evidence): Block[] {
  const all = [...(history === null ? [] : [history]), ...inside];
  if (all.length === 0) return [];
  const shown = all.slice(0, gapsMax);
  const more = all.length - shown.length;
  const rest = more === 0 ? [] : [`and ${formatCount(more)} more: see report.html`];
  return [
    paragraph(strong("Missing evidence")),
    list([...shown, ...rest].map((gap) => [text(short(gap))])),
  ];
}

type Alike = readonly [Focus, ...Focus[]];

/** Groups repeated violations of one Raft invariant at the position of the first. */
function alike(focuses: readonly Focus[]): Alike[] {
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

function logEnd({ node, lines }: LastWords): Block[] {
  const tail = lines.length === 0 ? "nothing" : lines.map((line) => short(line)).join("\n");
  return [heading(2, text(`Last log lines of ${node}`)), verbatim(tail)];
}

function checks({ checks: all }: RunResult): Block[] {
  if (all.length === 0) return [];
  const rows = all.map((check) => [
    text(checkName(check)),
    text(`${verdictMarks[check.verdict]} ${check.verdict}`),
    text(short(withClients(check.summary))),
  ]);
  return [heading(2, text("Checks")), table([["check", "verdict", "summary"].map(text), ...rows])];
}

function phaseTable(phases: ViewModel["phases"]): Block[] {
  if (phases.length === 0) return [];
  const rows = [
    phaseColumns.map((title) => title.toLowerCase()),
    ...phases.slice(0, faultsMax).map(phaseCells),
  ];
  return [
    heading(2, text("Phases")),
    table(rows.map((row) => row.map((cell) => text(short(cell))))),
  ];
}

function faults(result: RunResult): Block[] {
  const { faults: all } = result;
  const lines = exercisedLines(result).map(([label, line]) =>
    paragraph(strong(`${label}:`), ...prose(` ${short(line)}`)),
  );
  const blocks: Block[] = [heading(2, text("Faults")), ...lines.slice(0, reasonsMax)];
  if (all.length === 0) return [...blocks, paragraph(text("No faults were scheduled."))];
  const head = ["fault", "targets", "from", "to", "took effect", "probe evidence"].map(text);
  blocks.push(table([head, ...all.slice(0, faultsMax).map((fault) => faultRow(fault, result))]));
  if (all.length > faultsMax) {
    blocks.push(paragraph(text(`and ${formatCount(all.length - faultsMax)} more`)));
  }
  return blocks;
}

function faultRow(fault: FaultResult, result: RunResult) {
  const moment = (ns: number | null) => text(ns === null ? "–" : formatMoment(ns));
  const effect = { true: "✓ yes", false: "✕ no", null: "not verified" }[`${fault.effective}`];
  return [
    text(fault.id),
    text(short(describeTargets(fault, result)) || "–"),
    moment(fault.injectedAt),
    moment(fault.healedAt),
    text(fault.skipped === null ? effect : "skipped"),
    text(short(fault.skipped ?? faultEvidence(fault), 600)),
  ];
}

function environment({ run, provenance }: RunResult): Block[] {
  const facts = Object.entries({ run, ...provenance }).slice(0, 60);
  const rows = facts.map(([name, value]) => [text(short(name)), code(short(value))]);
  return [heading(2, text("Environment")), table([["name", "value"].map(text), ...rows])];
}

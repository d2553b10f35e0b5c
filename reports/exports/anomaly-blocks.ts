import type { PhrasingContent } from "mdast";
import type { Dependency } from "porcupine-ts";
import { inShards } from "../explanation/anomaly-classes.ts";
import type { Focus, FocusOperation } from "../explanation/anomaly-view.ts";
import type { Argument } from "../explanation/by-checker/isolation-argument.ts";
import { callLines } from "../explanation/by-checker/trial-diff.ts";
import type { Side } from "../explanation/core/comparison.ts";
import { letterOf } from "../explanation/core/core-orders.ts";
import { aboutLoggedError } from "../explanation/nodes/logged-error.ts";
import { aboutRecords, isDescribedByRule } from "../explanation/raft/context-records.ts";
import { type FaultBand, formatTimes } from "../nodes/fault-bands.ts";
import {
  asSentence,
  formatMoment,
  formatPlace,
  formatResent,
  plural,
  truncated,
  withClients,
} from "../wording/describe.ts";
import { clientName } from "../wording/notation.ts";
import {
  type Block,
  code,
  codeOrText,
  heading,
  list,
  paragraph,
  prose,
  short,
  strong,
  table,
  text,
  verbatim,
} from "./markdown.ts";

const operationsMax = 12;
const ordersMax = 5;
/** The maximum length of one sentence. */
const sentenceMax = 1200;

type Context = {
  readonly bands: readonly FaultBand[];
  /** The report's headline, which is not repeated. */
  readonly headline: string;
  /** A note about similar anomalies, or an empty string. */
  readonly again: string;
};

type Words = readonly PhrasingContent[];

/** One anomaly as on the page: class, rule, expected value, fault, core, and the outcomes of its requests. */
export function anomalyBlocks(focus: Focus, { bands, headline, again }: Context): Block[] {
  const key =
    focus.key === null ? [] : [text(" on "), code(short(focus.key)), text(inShards(focus.shards))];
  const facts = [...rule(focus), ...against(focus), ...fault(focus, bands)];
  return [
    heading(2, text(focus.title), ...key),
    paragraph(text(focus.meaning)),
    ...(focus.caveat ? [paragraph(...prose(focus.caveat))] : []),
    ...(headline.includes(focus.sentence.slice(0, -1))
      ? []
      : [paragraph(text(short(asSentence(focus.sentence), sentenceMax)))]),
    ...(again === "" ? [] : [paragraph(text(again))]),
    ...(facts.length === 0 ? [] : [list(facts)]),
    ...(focus.details === null ? [] : [verbatim(`Details: ${focus.details}`)]),
    ...(focus.notes?.length
      ? [paragraph(...prose(short(focus.notes.join(" "), sentenceMax)))]
      : []),
    ...diffBlocks(focus),
    ...suspectBlocks(focus),
    ...logExcerpt(focus),
    ...storyBlocks(focus),
    ...core(focus),
    ...wireBlocks(focus),
    ...argument(focus),
    ...records(focus),
  ];
}

/** A brief finding has only its worst differences, and the calls that have a remark. */
export function diffBlocks({ diff }: Focus, isBrief = false): Block[] {
  if (diff === undefined) return [];
  const { head, pattern, caption, schedule, fix } = diff;
  const rows = isBrief ? diff.rows.slice(0, 2) : diff.rows;
  const calls = diff.calls.filter(({ remark, isCulprit }) => remark || isCulprit || !isBrief);
  return [
    ...(rows[0] ? [table([head, ...rows].map((row) => row.map(text)))] : []),
    ...(caption ? [paragraph(text(caption))] : []),
    ...(calls[0] ? [verbatim(callLines(calls).join("\n"))] : []),
    ...fix.map((one) => paragraph(strong(`${one.label}:`), text(` ${one.text}`))),
    ...(pattern
      ? [paragraph(text("See "), code(pattern.page), text(" in Whitewater's package."))]
      : []),
    ...(schedule ? [paragraph(text("In a schedule: "), code(schedule))] : []),
  ];
}

function suspectBlocks({ suspect }: Focus): Block[] {
  if (suspect === undefined) return [];
  const [{ title, lines }, { next }] = [suspect.errors, suspect];
  return [
    paragraph(strong(`${suspect.title}.`), ...prose(` ${suspect.reason}`)),
    ...suspect.calls
      .slice(0, 1)
      .map((one) => verbatim([one.text, one.fault, ...one.logs].join("\n"))),
    ...(lines.length === 0 ? [] : [paragraph(text(`${title}:`)), verbatim(lines.join("\n"))]),
    ...(next ? [paragraph(text(`${next.title}:`)), verbatim(next.command)] : []),
  ];
}

function wireBlocks({ wire: { exchanges, notes } }: Focus): Block[] {
  const sent = exchanges.flatMap(({ title, request, curl = request, response }) =>
    curl === undefined
      ? []
      : [paragraph(text(short(title))), verbatim(`${curl}\n\n${truncated(response, sentenceMax)}`)],
  );
  return sent.length === 0 ? [] : [...sent, ...notes.map((note) => paragraph(text(note)))];
}

function logExcerpt({ logged }: Focus): Block[] {
  if (logged === null) return [];
  const lines = logged.lines.map((line) => short(line.replaceAll("\t", "  ")));
  return [paragraph(text(aboutLoggedError(logged))), verbatim(lines.join("\n"))];
}

function rule({ rule: one, gap }: Focus): Words[] {
  const title = one?.certainty === "proven" ? "Violated rule" : "Likely violated rule";
  const because = one === null ? "" : short(one.because, sentenceMax);
  return [
    ...(one === null
      ? []
      : [[strong(`${title}:`), text(` ${short(one.text)}. Evidence: ${because}.`)]]),
    ...(gap === null ? [] : [[strong("Missing evidence:"), text(` ${short(gap)}`)]]),
  ];
}

function against(focus: Focus): Words[] {
  const { comparison, expected, observed } = focus;
  if (isDescribedByRule(focus)) return [];
  if (comparison !== null) return [side(comparison.expected), side(comparison.observed)];
  if (expected === null && observed === null) return [];
  return [
    [strong("Expected:"), text(` ${short(expected ?? "not stated")}`)],
    [strong("Observed:"), text(` ${short(observed ?? "not stated", 4000)}`)],
  ];
}

function side({ title, pieces, by }: Side): Words {
  const value = pieces.map((piece) => piece.text).join(" ");
  return [strong(`${title}:`), text(" "), codeOrText(short(value)), text(` (${short(by)})`)];
}

function fault({ fault: id }: Focus, bands: readonly FaultBand[]): Words[] {
  const band = bands.find((one) => one.id === id);
  if (band === undefined) return [];
  return [[strong("Fault:"), text(` ${short(band.label)}, ${formatTimes(band)}`)]];
}

/** The operations with the page's letters, the outcome of each attempt, and why they have no order. */
function core({ operations, writer, orders }: Focus): Block[] {
  const all = operations.filter(({ part }) => part !== "context");
  if (all.length === 0) return [];
  const shown = all.slice(0, operationsMax);
  const more = all.length - shown.length;
  const head = [
    "operation",
    "client",
    "node",
    "invoked",
    "completed",
    "request",
    "response",
    "note",
  ];
  const requests = shown.flatMap((operation, place) => requestsOf(operation, letterOf(place)));
  const struck = orders?.struck.slice(0, ordersMax) ?? [];
  return [
    table([head.map(text), ...shown.map(row)]),
    ...(more === 0 ? [] : [paragraph(text(`and ${plural(more, "more operation")}`))]),
    ...(requests.length === 0 ? [] : [list(requests)]),
    ...(writer === null
      ? []
      : [paragraph(text(`${short(writer.text)} (operation ${writer.index}).`))]),
    ...(struck.length === 0
      ? []
      : [
          paragraph(
            text("No valid linearization. Each possible order fails at its last operation:"),
          ),
          list(struck.map(({ letters, why }) => [strong(letters.join(", ")), text(`: ${why}`)])),
        ]),
  ];
}

export function storyBlocks({ story }: Focus): Block[] {
  if (story === null) return [];
  const rows = story.rows.map(({ at, cells }) => [
    text(formatPlace(at)),
    ...cells.map((cell) => text(`${cell?.mark === "wrong" ? "◆ " : ""}${short(cell?.text ?? "")}`)),
  ]);
  return [
    paragraph(text(`${short(story.title)}:`)),
    table([[story.axis ?? "time", ...story.columns].map(text), ...rows]),
  ];
}

/** Markdown has no room for nesting, so cases are numbered: 1, 1.1, 1.2, 2. */
function argument({ forced = [], cycle, cases = [] }: Argument, within = ""): Block[] {
  const closed = "Dependency cycle. Each transaction must precede the next, which is impossible:";
  return [
    ...forced.flatMap(({ order, otherwise }) => [
      paragraph(
        text("Forced order. "),
        ...edgeWords(order),
        text(". The opposite order would close this cycle:"),
      ),
      list(otherwise.map(edgeWords)),
    ]),
    ...(cycle.length === 0 ? [] : [paragraph(text(closed)), list(cycle.map(edgeWords))]),
    ...cases.flatMap((one, place) => [
      paragraph(text(`Case ${within}${place + 1}. `), ...edgeWords(one.assumed), text(".")),
      ...argument(one, `${within}${place + 1}.`),
    ]),
  ];
}

function edgeWords({ from, to, kind, reason }: Dependency): Words {
  return [
    strong(`T${from} before T${to} (${kind}):`),
    text(` ${short(withClients(reason), sentenceMax)}`),
  ];
}

function row(operation: FocusOperation, place: number): Words {
  const { index, part, process, node, call, return: returned, asked, answered, label } = operation;
  return [
    text(`${letterOf(place)} ${part === "culprit" ? "◆" : "◇"} ${index}`),
    text(clientName(process)),
    text(node ?? "–"),
    text(formatMoment(call, 3)),
    text(returned === null ? "never" : formatMoment(returned, 3)),
    // Any step of a transaction may be the conflicting one.
    ...[asked, answered].map((words) => code(operation.f === "txn" ? words : short(words))),
    text(short(label)),
  ];
}

/** The target, time and response of each attempt. For a lock, also how long it was held. */
function requestsOf({ process, copies, lines }: FocusOperation, letter: string): Words[] {
  if (lines.length === 0) return [];
  const resent = formatResent(copies);
  const parts = lines.flatMap(({ text: line, isDecisive }, place) => [
    text(place === 0 ? ": " : "; "),
    isDecisive ? strong(short(line)) : text(short(line)),
  ]);
  return [[strong(letter), text(` client ${process}${resent && `, ${resent}`}`), ...parts]];
}

function records(focus: Focus): Block[] {
  const { records: all } = focus;
  if (all.length === 0) return [];
  const rows = all.map(({ at, node, kind, text: details, isAgainst }, place) => [
    text(`${isAgainst || place === all.length - 1 ? "◆ " : ""}${formatMoment(at, 3)}`),
    text(short(node)),
    text(short(kind)),
    text(short(details)),
  ]);
  return [
    paragraph(text(`${aboutRecords(focus)}:`)),
    table([["time", "node", "record", "details"].map(text), ...rows]),
  ];
}

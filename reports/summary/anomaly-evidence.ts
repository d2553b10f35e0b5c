// The evidence of an anomaly that is too wide or too long for a terminal.
import type { Dependency } from "porcupine-ts";
import type { Focus, FocusOperation } from "../explanation/anomaly-view.ts";
import type { Argument } from "../explanation/by-checker/isolation-argument.ts";
import { letterOf } from "../explanation/core/core-orders.ts";
import { aboutRecords } from "../explanation/raft/context-records.ts";
import {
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
  type Inline,
  list,
  listing,
  type Maybe,
  paragraph,
  short,
  strong,
  table,
  type Words,
} from "./blocks.ts";

const operationsMax = 12;
const ordersMax = 5;
const responseCharactersMax = 1200;

export function evidenceBlocks(focus: Focus): Maybe<Block>[] {
  return [
    ...storyBlocks(focus),
    ...core(focus),
    ...wireBlocks(focus),
    ...argument(focus),
    ...records(focus),
  ];
}

export function storyBlocks({ story }: Focus): Maybe<Block>[] {
  if (story === null) return [];
  const rows = story.rows.map(({ at, cells }) => [
    formatPlace(at),
    ...cells.map((cell) => `${cell?.mark === "wrong" ? "◆ " : ""}${cell?.text ?? ""}`),
  ]);
  return [paragraph(`${story.title}:`), table([story.axis ?? "time", ...story.columns], rows)];
}

/** The operations with the page's letters, the outcome of each attempt, and why they have no order. */
function core({ operations, writer, orders }: Focus): Maybe<Block>[] {
  const all = operations.filter(({ part }) => part !== "context");
  const shown = all.slice(0, operationsMax);
  const more = all.length - shown.length;
  const head = ["operation", "client", "node", "invoked", "completed", "request", "response"];
  const struck = orders?.struck.slice(0, ordersMax) ?? [];
  return [
    table([...head, "note"], shown.map(operationCells)),
    more > 0 && paragraph(`and ${plural(more, "more operation")}`),
    list(shown.map(requestsOf)),
    writer && paragraph(`${writer.text} (operation ${writer.index}).`),
    struck[0] &&
      paragraph("No valid linearization. Each possible order fails at its last operation:"),
    list(struck.map(({ letters, why }) => [strong(letters.join(", ")), `: ${why}`])),
  ];
}

function operationCells(operation: FocusOperation, place: number): Words[] {
  const { index, part, process, node, call, return: returned, asked, answered, label } = operation;
  return [
    `${letterOf(place)} ${part === "culprit" ? "◆" : "◇"} ${index}`,
    clientName(process),
    node ?? "–",
    formatMoment(call, 3),
    returned === null ? "never" : formatMoment(returned, 3),
    // Any step of a transaction may be the conflicting one.
    ...[asked, answered].map((words) => code(operation.f === "txn" ? words : short(words))),
    label,
  ];
}

/** The target, time and response of each attempt. For a lock, also how long it was held. */
function requestsOf({ process, copies, lines }: FocusOperation, place: number): Words | null {
  if (lines.length === 0) return null;
  const resent = formatResent(copies);
  const parts = lines.flatMap(({ text, isDecisive }, at) => [
    at === 0 ? ": " : "; ",
    isDecisive ? strong(text) : text,
  ]);
  return [strong(letterOf(place)), ` client ${process}${resent && `, ${resent}`}`, ...parts];
}

function wireBlocks({ wire: { exchanges, notes } }: Focus): Maybe<Block>[] {
  const sent = exchanges.flatMap(({ title, request, curl = request, response }) =>
    curl === undefined
      ? []
      : [paragraph(title), listing(`${curl}\n\n${truncated(response, responseCharactersMax)}`)],
  );
  return sent.length === 0 ? [] : [...sent, ...notes.map(paragraph)];
}

/** Markdown has no room for nesting, so cases are numbered: 1, 1.1, 1.2, 2. */
function argument({ forced = [], cycle, cases = [] }: Argument, within = ""): Maybe<Block>[] {
  const closed = "Dependency cycle. Each transaction must precede the next, which is impossible:";
  return [
    ...forced.flatMap(({ order, otherwise }) => [
      paragraph([
        "Forced order. ",
        ...edgeWords(order),
        ". The opposite order would close this cycle:",
      ]),
      list(otherwise.map(edgeWords)),
    ]),
    cycle[0] && paragraph(closed),
    list(cycle.map(edgeWords)),
    ...cases.flatMap((one, place) => [
      paragraph([`Case ${within}${place + 1}. `, ...edgeWords(one.assumed), "."]),
      ...argument(one, `${within}${place + 1}.`),
    ]),
  ];
}

function edgeWords({ from, to, kind, reason }: Dependency): Inline[] {
  return [strong(`T${from} before T${to} (${kind}):`), ` ${withClients(reason)}`];
}

function records(focus: Focus): Maybe<Block>[] {
  const { records: all } = focus;
  if (all.length === 0) return [];
  const rows = all.map(({ at, node, kind, text, isAgainst }, place) => {
    const mark = isAgainst || place === all.length - 1 ? "◆ " : "";
    return [mark + formatMoment(at, 3), node, kind, text];
  });
  return [paragraph(`${aboutRecords(focus)}:`), table(["time", "node", "record", "details"], rows)];
}

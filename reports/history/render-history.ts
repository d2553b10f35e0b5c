import { checkers } from "porcupine-ts";
import { withClientNames } from "porcupine-ts/internal";
import type { FileFacts } from "porcupine-ts/node";
import { lookupOf } from "../explanation/anomaly-analysis.ts";
import { headlineOf } from "../explanation/anomaly-classes.ts";
import { explainAnomaly } from "../explanation/explain-anomaly.ts";
import { findOrders } from "../explanation/orders/find-orders.ts";
import { withLoss } from "../explanation/values/lost-write.ts";
import { plainSections } from "../html/plain-page.ts";
import { reportPage, verdictHeader } from "../html/report-page.ts";
import { tableOf } from "../operations/table-builder.ts";
import { wholeAnomaly } from "../summary/anomaly-summary.ts";
import { list, section } from "../summary/blocks.ts";
import type { ViewModel } from "../view-model.ts";
import { capitalized, formatCount, plural, printable } from "../wording/describe.ts";
import { escapeHtml } from "../wording/escape-html.ts";
import { withNotation } from "../wording/notation.ts";
import type { HistorySource } from "./history-source.ts";
import {
  type HistoryTable,
  type ReadInto,
  readHistoryTable,
  refuseTooMany,
  TooLarge,
} from "./history-table.ts";
import { filesOf, type HistoryCheck, historyView } from "./history-view.ts";

/** A history that was checked outside a run. */
export type CheckedHistory = HistoryCheck & {
  /** The user's name for the file. */
  readonly name: string;
  /** Null if memory ran out while the file was read. */
  readonly facts: FileFacts | null;
  /** Clauses or sentences about how the file was read. */
  readonly notes: readonly string[];
  /** The initial value of every key, if the check was given one. */
  readonly initial?: unknown;
  readonly read: ReadInto;
};

export type HistoryReport = Pick<HistorySource, "undrawn"> & {
  readonly html: string;
  /** The headline. */
  readonly sentence: string;
};

/** Renders the report of a history as one self-contained HTML file. A history that is too large gets no timeline. */
export async function renderHistory(checked: CheckedHistory): Promise<HistoryReport> {
  const { checker, facts, initial = null } = checked;
  const name = checked.name === "-" ? "standard input" : checked.name;
  const { undrawn, ...drawn } = operationsOf(checked);
  const clientNames = facts?.clientNames ?? {};
  const source: HistorySource = {
    isByPosition: drawn.originNs === null,
    lacksRealTime: (facts?.knownOrder ?? "real-time") !== "real-time",
    clientNames,
    facts: readingFacts(checked),
    // The header says if the axis shows positions.
    notes: [...checked.notes.map(asNote), ...(drawn.originNs === null ? [] : drawn.notes)],
    undrawn,
  };
  const files = { ...filesOf(checked, drawn), hasInitial: initial !== null };
  const named = (_: string, value: unknown): unknown =>
    typeof value === "string" ? withClientNames(value, clientNames) : value;
  const { view, plain } = withNotation(source, () => {
    const view: ViewModel = JSON.parse(JSON.stringify(historyView(files, source), named));
    return { view, plain: plainOf(view, source) };
  });
  const { verdict, sentence } = view.result;
  const [first] = view.focuses;
  const anomaly = first === undefined ? "" : `: ${headlineOf(first.title, first.key)}`;
  const labels = [
    name,
    `${checker} checker`,
    ...(facts?.model == null ? [] : [`${facts.model} model`]),
    ...(facts === null ? [] : [plural(drawn.table.size || facts.operationCount, "operation")]),
  ];
  const warnings = [undrawn ?? [], drawn.originNs === null ? drawn.notes : []].flat();
  const below = warnings.map((one) => `\n<p class="incomplete">${escapeHtml(one)}</p>`).join("");
  const html = await reportPage({
    title: printable(`${verdict}${anomaly} · ${name}`),
    header: verdictHeader(view.result, { facts: labels.map(printable), below }),
    plain,
    view,
    files,
    orders: findOrders(files.result, drawn.byPosition, initial),
  });
  return { html, sentence, undrawn };
}

/** The result in which each anomaly of these `kinds` that the report calls a lost write or a stale read has that kind. */
export function withReportedKinds(
  checked: CheckedHistory,
  kinds: readonly string[],
): CheckedHistory["result"] {
  const { result, checker } = checked;
  const { table, originNs } = operationsOf(checked);
  const notation = { isByPosition: originNs === null, clientNames: {} };
  const lookup = { ...lookupOf(table), hasInitial: checked.initial != null };
  const facts = { lookup, bands: [], traces: {} };
  const anomalies = result.anomalies.map((one): typeof one => {
    if (!kinds.includes(one.kind)) return one;
    const finding = explainAnomaly({ ...result, checker }, one, facts.lookup);
    const found = withNotation(notation, () => withLoss(finding, facts, result));
    return found.class === "lost-write" || found.class === "stale-read"
      ? { ...one, kind: found.class }
      : one;
  });
  return { ...result, anomalies };
}

function operationsOf({
  checker,
  facts,
  read,
}: CheckedHistory): HistoryTable & Pick<HistorySource, "undrawn"> {
  const table = tableOf([]);
  const none = { table, byPosition: table, originNs: null, notes: [] };
  if (facts?.operationCount === 0) return { ...none, undrawn: null };
  try {
    if (facts === null) throw new TooLarge("too many operations for the memory limit");
    refuseTooMany(facts.operationCount);
    // A checker that needs whole lines gets them renumbered.
    const isRenumbered =
      checker !== "transactions" && checkers[checker]?.checkOperations === undefined;
    return { ...readHistoryTable(read, { ...facts, isRenumbered }), undrawn: null };
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
    // Explanations that saw only part of the operations could claim that nobody wrote a value.
    const undrawn = `The report has no timeline, because the history has ${error.message}. To get one, check a shorter history, such as the operations on one key.`;
    return { ...none, undrawn };
  }
}

function readingFacts({ facts, initial = null }: CheckedHistory): HistorySource["facts"] {
  const count = (value: number | null | undefined) => (value ? formatCount(value) : null);
  const all: [string, string | null | undefined][] = [
    ["format", facts?.format === "auto" ? null : facts?.format],
    ["model", facts?.model],
    ["initial value", initial === null ? null : JSON.stringify(initial)],
    ["lines", count(facts?.lines)],
    ["lines without an operation", count(facts?.skipped)],
    ["operations checked", facts && formatCount(facts.operationCount)],
  ];
  return all.flatMap(([label, value]) => (value == null ? [] : [[label, value] as const]));
}

function asNote(note: string): string {
  return `${capitalized(note).replace(/\.$/, "")}.`;
}

/** The page for a browser without scripts. */
function plainOf({ focuses, result }: ViewModel, { facts, notes }: HistorySource): string {
  const context = { bands: [], headline: result.sentence };
  const lines = [...facts.map(([label, value]) => `${label}: ${value}`), ...notes];
  return plainSections(
    [
      ...focuses.map((focus) => wholeAnomaly(focus, context)),
      section("How the file was read", list(lines)),
    ],
    "Enable JavaScript to see the timeline.",
  );
}

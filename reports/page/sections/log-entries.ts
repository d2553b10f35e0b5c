import type { Focus } from "../../explanation/anomaly-view.ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { InsideNode } from "../../nodes/recordings.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { describeCall, describeResult } from "../../wording/describe.ts";

/** One line of the merged log: an action of a node, a client or the nemesis, or the edge of a gap. */
export type LogEntry = {
  /** Nanoseconds since the run began. */
  readonly at: number;
  readonly source: "trace" | "log" | "fault" | "operation" | "gap";
  /** Null if the entry concerns no particular node. */
  readonly node: string | null;
  /** The kind of a trace line, or a word that describes any other entry. */
  readonly kind: string;
  readonly text: string;
  /** The `index` of an operation to link to. */
  readonly operation: number | null;
  readonly band?: FaultBand;
  /** Routine replication, which is plentiful and rarely informative. */
  readonly isRoutine: boolean;
};

type NodeLines = Pick<InsideNode, "node" | "events" | "log">;

const routineKinds: ReadonlySet<string> = new Set([
  "append",
  "apply",
  "commit",
  "persisted",
  "status",
]);

/** All entries, in time order on one clock. Ties are ordered by `source`. */
export function logEntries(nodes: readonly NodeLines[], others: readonly LogEntry[]): LogEntry[] {
  return [...others, ...nodes.flatMap(nodeEntries)].sort((a, b) => a.at - b.at);
}

/** The faults, the operations of the anomalies, and the selected operation. */
export function runEntries(
  bands: readonly FaultBand[],
  focuses: readonly Focus[],
  selected?: PairedOperation,
): LogEntry[] {
  const named = focuses
    .flatMap((focus) => focus.operations)
    .filter(({ part }) => part !== "context");
  const all = selected === undefined ? named : [selected, ...named];
  const operations = new Map(all.map((operation) => [operation.index, operation]));
  return [...bands.flatMap(faultEntries), ...[...operations.values()].flatMap(operationEntries)];
}

function nodeEntries({ node, events, log }: NodeLines): LogEntry[] {
  const none = { node, operation: null };
  const traced = events.map(({ at, kind, text }) => {
    return { ...none, at, kind, text, source: "trace" as const, isRoutine: routineKinds.has(kind) };
  });
  const parts = log.lines.map(({ at, text }) => {
    return { ...none, at, kind: "log", text, source: "log" as const, isRoutine: false };
  });
  return [...traced, ...parts];
}

function faultEntries(band: FaultBand): LogEntry[] {
  const common = { band, node: null, operation: null, isRoutine: false, source: "fault" as const };
  return [
    { ...common, at: band.from, kind: "fault", text: `${band.label} begins (${band.id})` },
    { ...common, at: band.to, kind: "heal", text: `${band.label} ends (${band.id})` },
  ];
}

function operationEntries(operation: PairedOperation): LogEntry[] {
  const { index, process, node, call } = operation;
  const common = { node, operation: index, isRoutine: false, source: "operation" as const };
  const who = `client ${process}`;
  const called = { ...common, at: call, kind: "call", text: `${who}: ${describeCall(operation)}` };
  if (operation.return === null) return [called];
  const text = `${who}: ${describeCall(operation)} → ${describeResult(operation)}`;
  return [called, { ...common, at: operation.return, kind: "return", text }];
}

/** The reader's filter. Empty sets and strings do not restrict anything. */
export type LogFilter = {
  /** Keeps the lines of these nodes and lines without a node. Null keeps all. */
  readonly nodes: readonly string[] | null;
  /** A case-insensitive substring of the text, kind or node. */
  readonly text: string;
  readonly hasRoutine: boolean;
};

export function filterEntries(
  entries: readonly LogEntry[],
  { nodes, text, hasRoutine }: LogFilter,
): LogEntry[] {
  const wanted = text.trim().toLowerCase();
  return entries.filter((entry) => {
    if (entry.isRoutine && !hasRoutine) return false;
    if (nodes !== null && entry.node !== null && !nodes.includes(entry.node)) return false;
    // A search may find nothing only because the lines are missing.
    if (wanted === "" || entry.source === "gap") return true;
    return `${entry.node ?? ""} ${entry.kind} ${entry.text}`.toLowerCase().includes(wanted);
  });
}

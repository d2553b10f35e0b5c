import type { Focus, FocusOperation } from "../../explanation/anomaly-view.ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { Inside, InsideNode } from "../../nodes/recordings.ts";
import { describeCall, describeResult } from "../../wording/describe.ts";

/** One line of the merged log around the anomalies: an action of a node, a client or the nemesis. */
export type LogEntry = {
  /** Nanoseconds since the run began. */
  readonly at: number;
  readonly source: "trace" | "log" | "fault" | "operation";
  /** Null if the entry concerns no particular node. */
  readonly node: string | null;
  /** The kind of a trace line, or a word that describes any other entry. */
  readonly kind: string;
  readonly text: string;
  /** The `index` of an operation to link to. */
  readonly operation: number | null;
  /** Routine replication, which is plentiful and rarely informative. */
  readonly isRoutine: boolean;
};

const routineKinds: ReadonlySet<string> = new Set([
  "append",
  "apply",
  "commit",
  "persisted",
  "status",
]);

/** All entries in the windows, in time order on one clock. Ties are ordered by `source`. */
export function logEntries(
  { nodes, windows }: Inside,
  bands: readonly FaultBand[],
  focuses: readonly Focus[],
): LogEntry[] {
  const isInside = ({ at }: LogEntry) => windows.some(({ from, to }) => from <= at && at <= to);
  const entries = [...runEntries(bands, focuses), ...nodes.flatMap(nodeEntries)];
  return entries.filter(isInside).sort((a, b) => a.at - b.at);
}

/** The faults, and the operations of the anomalies. */
export function runEntries(bands: readonly FaultBand[], focuses: readonly Focus[]): LogEntry[] {
  const operations = new Map(
    focuses
      .flatMap((focus) => focus.operations)
      .filter(({ part }) => part !== "context")
      .map((operation) => [operation.index, operation]),
  );
  return [...bands.flatMap(faultEntries), ...[...operations.values()].flatMap(operationEntries)];
}

function nodeEntries({ node, events, log }: InsideNode): LogEntry[] {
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
  const common = { node: null, operation: null, isRoutine: false, source: "fault" as const };
  return [
    { ...common, at: band.from, kind: "fault", text: `${band.label} begins (${band.id})` },
    { ...common, at: band.to, kind: "heal", text: `${band.label} ends (${band.id})` },
  ];
}

function operationEntries(operation: FocusOperation): LogEntry[] {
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
  readonly nodes: ReadonlySet<string> | null;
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
    if (nodes !== null && entry.node !== null && !nodes.has(entry.node)) return false;
    if (wanted === "") return true;
    return `${entry.node ?? ""} ${entry.kind} ${entry.text}`.toLowerCase().includes(wanted);
  });
}

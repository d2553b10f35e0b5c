import type { Anomaly, AnomalyDetail } from "porcupine-ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { CheckerResult, TraceLine } from "../../result.ts";
import { fieldsOf } from "../../schema/shapes.ts";
import { formatValue, truncated } from "../../wording/describe.ts";
import type { AnomalyClass } from "../anomaly-classes.ts";
import type { Piece } from "../core/comparison.ts";
import type { Traces } from "../nodes/serving-role.ts";
import { detailOf } from "../older-results.ts";

/** A trace record that led up to an invariant violation, or a fault among those records. */
export type ContextRecord = Omit<TraceRecord, "fields"> & {
  /** The text, field by field. The fields that conflict between the violating record and an earlier record are marked. */
  readonly pieces: readonly Piece[];
  /** Whether the last record contradicts this record. */
  readonly isAgainst: boolean;
};

type Shown = {
  readonly class: AnomalyClass;
  readonly rule: object | null;
  readonly story?: object | null;
  readonly records: readonly ContextRecord[];
};

/** Whether the rule and the summary already explain the violation, so that the expected value can be omitted. */
export function isDescribedByRule({ rule, records, story = null }: Omit<Shown, "class">): boolean {
  return (records.length > 0 || story !== null) && rule !== null;
}

/** Describes the records before an anomaly in one sentence without a period. */
export function aboutRecords({ class: kind, records }: Pick<Shown, "class" | "records">): string {
  return `Trace records and faults before the anomaly. ${endOf(kind, records)}`;
}

function endOf(kind: AnomalyClass, records: readonly ContextRecord[]): string {
  if (kind === "gave-up") return "The last line is the crash";
  return records.some(({ isAgainst }) => isAgainst)
    ? "The two marked lines contradict each other"
    : "The last line violates the invariant";
}

/** A record before its part in the contradiction is known. */
export type TraceRecord = {
  readonly at: number;
  readonly node: string;
  readonly kind: string;
  /** A short summary of the record's other fields. */
  readonly text: string;
  /** The same summary, field by field. */
  readonly fields: readonly Field[];
};

type Sources = {
  readonly bands: readonly FaultBand[];
  readonly traces: Traces;
  /** All trace lines around the anomalies. */
  readonly lines?: Traces;
};

/** `text` is the displayed form: `votedFor none`. */
type Field = { readonly name: string; readonly value: string; readonly text: string };

const fieldMax = 60;
const recordsMax = 10;
/** Record kinds for elections, restarts and truncations, which are relevant on any node. */
const turns: ReadonlySet<string> = new Set([
  "role",
  "vote",
  "start",
  "truncate",
  "snapshot",
  "config",
]);

/**
 * Reads `context` from a check's stats: a list of `{ node, timeNs, record: { kind, ... } }` that ends with the violating
 * record. Returns the latest ten relevant records: those of `nodes`, those with the same index on other nodes, and `turns` on
 * any node. Empty if the check has no such list.
 */
export function contextRecords(
  { stats }: Pick<CheckerResult, "stats">,
  nodes: readonly string[],
): TraceRecord[] {
  const context = stats?.["context"];
  if (!Array.isArray(context)) return [];
  const broke = fieldsOf(fieldsOf(context.at(-1))["record"]);
  const bears = context.filter((observed: unknown) => {
    const { node, record } = fieldsOf(observed);
    const { kind, index } = fieldsOf(record);
    const isNamed = typeof node === "string" && nodes.includes(node);
    return isNamed || turns.has(String(kind)) || (index !== undefined && index === broke["index"]);
  });
  const isSplit = context.some((observed: unknown) => {
    const { kind, index, hashes } = fieldsOf(fieldsOf(observed)["record"]);
    const isSame = kind === broke["kind"] && index === broke["index"];
    return isSame && JSON.stringify(hashes) !== JSON.stringify(broke["hashes"]);
  });
  return bears.slice(-recordsMax).flatMap((observed: unknown) => {
    const { index } = fieldsOf(fieldsOf(observed)["record"]);
    // Digests help a reader only if they are what differs.
    return recordOf(observed, isSplit && index === broke["index"]) ?? [];
  });
}

/** Parses a record that a check kept, `{ node, timeNs, record: { kind, ... } }`. Returns null for other values. */
export function recordOf(observed: unknown, withHashes: boolean = false): TraceRecord | null {
  const { node, timeNs, record } = fieldsOf(observed);
  const { kind, hashes, ...others } = fieldsOf(record);
  if (typeof node !== "string" || typeof timeNs !== "number" || typeof kind !== "string") {
    return null;
  }
  return recordWith(
    { at: timeNs, node, kind },
    shownFields(withHashes ? { ...others, hashes } : others),
  );
}

/**
 * Returns the records leading up to an anomaly inside the nodes, merged in time order with the faults on the nodes that it
 * names. The last record revealed the anomaly. Empty for anomalies that clients saw, and for all but the first anomaly of a
 * check.
 */
export function recordsUpTo(
  check: CheckerResult,
  anomaly: Anomaly,
  { bands, traces, lines = {} }: Sources,
): ContextRecord[] {
  if (check.anomalies[0] !== anomaly) return [];
  const { nodes = [], time = 0 } = anomaly;
  const [node = ""] = nodes;
  const detail = detailOf(anomaly);
  const records =
    detail?.kind === "exit"
      ? [
          ...turnsBefore(node, { turning: traces[node] ?? [], all: lines[node] ?? [] }, time),
          recordWith({ at: time, node, kind: "exit" }, exitFields(detail)),
        ]
      : contextRecords(check, nodes);
  const last = records.at(-1);
  if (last === undefined) return [];
  const from = Math.min(...records.map(({ at }) => at));
  const faults = faultRecords(nodes, { from, to: last.at }, bands);
  const earlier = [...records.slice(0, -1), ...faults].sort((a, b) => a.at - b.at);
  return marked(earlier, last);
}

/** Marks the most recent record that the last record contradicts, and the conflicting fields of both. */
function marked(earlier: readonly TraceRecord[], last: TraceRecord): ContextRecord[] {
  const against = earlier.findLast((record) => contradiction(record, last).length > 0);
  const names = against === undefined ? [] : contradiction(against, last);
  return [...earlier, last].map((record) => {
    const { fields, ...rest } = record;
    const isOne = record === last || record === against;
    return {
      ...rest,
      isAgainst: record === against,
      pieces: fields.map(({ name, text }) => ({
        text,
        isDifferent: isOne && names.includes(name),
      })),
    };
  });
}

/** The names of the fields that conflict between an earlier record and the last record. */
function contradiction(earlier: TraceRecord, last: TraceRecord): string[] {
  const was = valuesIn(earlier);
  const is = valuesIn(last);
  const isSameNode = earlier.node === last.node && earlier.kind !== "fault";
  const isOtherVote =
    is.has("votedFor") && was.has("votedFor") && is.get("votedFor") !== was.get("votedFor");
  if (isSameNode && isOtherVote && is.get("term") === was.get("term")) return ["votedFor"];
  const commitIndex = Number(was.get("commitIndex") ?? Number.NaN);
  if (isSameNode && last.kind === "apply" && commitIndex < Number(is.get("index"))) {
    return ["commitIndex", "index"];
  }
  const isRestored = isSameNode && last.kind === "start" && earlier.kind === "snapshot";
  const isSameIndex = was.get("index") === is.get("snapshotIndex");
  if (isRestored && isSameIndex && was.get("hash") !== is.get("hash")) {
    return ["index", "snapshotIndex", "hash"];
  }
  const isOfIt = isSameNode && last.kind === "exit" && earlier.kind === "snapshot";
  // The log was truncated up to a snapshot that is missing.
  if (isOfIt && is.has(gapField) && was.get("index") === is.get(gapField)) {
    return ["index", gapField];
  }
  const isSameTerm = earlier.kind === last.kind && is.get("term") === was.get("term");
  const lead = [was, is].every((fields) => fields.get("role") === "leader");
  return isSameTerm && lead && earlier.node !== last.node ? ["term", "role"] : [];
}

function valuesIn({ fields }: TraceRecord): ReadonlyMap<string, string> {
  return new Map(fields.map(({ name, value }) => [name, value]));
}

function recordWith(
  of: Pick<TraceRecord, "at" | "node" | "kind">,
  fields: readonly Field[],
): TraceRecord {
  return { ...of, text: fields.map(({ text }) => text).join(", "), fields };
}

const gapField = "gap";

/** Splits an exit reason into fields. If there is a gap on disk, the last clause describes it. */
function exitFields({ reason, gap }: Extract<AnomalyDetail, { kind: "exit" }>): Field[] {
  const clauses = reason.split(", ");
  return clauses.map((text, place) =>
    gap !== undefined && place === clauses.length - 1
      ? { name: gapField, value: `${gap.to}`, text }
      : { name: "", value: "", text },
  );
}

const turnsMax = 4;

/** A node's last role change and its last trace record. */
function turnsBefore(
  node: string,
  { turning, all }: Readonly<Record<"turning" | "all", readonly TraceLine[]>>,
  time: number,
): TraceRecord[] {
  const last = all.findLast(({ mono }) => mono <= time);
  const isOther = last !== undefined && !turns.has(last.kind) && last.kind !== "status";
  return [
    ...turning.filter(({ kind, mono }) => turns.has(kind) && mono <= time).slice(-turnsMax),
    ...(isOther ? [last] : []),
  ].map(({ kind, mono, hash, ...rest }) => recordWith({ at: mono, node, kind }, shownFields(rest)));
}

const faultsMax = 6;

/** The starts and ends of faults on the nodes. Among earlier faults, only the latest that took a node down is included. */
function faultRecords(
  nodes: readonly string[],
  { from, to }: { readonly from: number; readonly to: number },
  bands: readonly FaultBand[],
): TraceRecord[] {
  const onNodes = bands.filter(
    ({ touched, effective }) =>
      effective !== false &&
      touched.some((effect) => nodes.includes(effect.node) && isGrave(effect)),
  );
  const down = onNodes.filter(
    (band) => band.from <= to && band.touched.some(({ state }) => state === "down"),
  );
  const near = onNodes.filter((band) => band.from <= to && band.to >= from);
  const shown = [...new Set([...near, ...down.slice(-1)])];
  const records = shown.flatMap((band) => {
    const on = band.touched.filter(({ node }) => nodes.includes(node));
    const fault = (at: number, node: string, what: string): TraceRecord =>
      recordWith({ at, node, kind: "fault" }, [
        { name: "", value: "", text: `${band.label}: ${what}` },
      ]);
    return [
      ...on.map(({ node, state, clause, participle, noun, from = band.from }) =>
        // The label already says how the node was stopped.
        fault(from, node, state === "down" ? state : (participle ?? noun ?? clause)),
      ),
      fault(band.to, [...new Set(on.map(({ node }) => node))].join(", "), "over"),
    ].filter(({ at }) => at <= to);
  });
  return records.sort((a, b) => a.at - b.at).slice(-faultsMax);
}

/** Faults on other nodes affect this node at most through slow or lost messages. */
function isGrave({ state }: FaultBand["touched"][number]): boolean {
  return !["slow", "lossy", "late", "partly-cut"].includes(state);
}

/** The stamp fields of a trace line, which are shown elsewhere. */
const stamps: ReadonlySet<string> = new Set(["mono", "wall", "node", "inc", "seq"]);

/** Values that are almost always the same, or that only the node itself can interpret. */
function isNoise(name: string, value: unknown): boolean {
  if (name === "replies") return true;
  return (name === "tornBytes" && value === 0) || (name === "count" && value === 1);
}

function shownFields(record: Readonly<Record<string, unknown>>): Field[] {
  const fields = Object.entries(record).filter(
    // A null vote is informative, but an unknown leader is not.
    ([name, value]) =>
      !isNoise(name, value) &&
      value !== undefined &&
      (value !== null || name === "votedFor") &&
      !stamps.has(name),
  );
  return fields.map(([name, field]) => {
    const value = field === null ? "none" : truncated(formatValue(field), fieldMax);
    return { name, value, text: `${name} ${value}` };
  });
}

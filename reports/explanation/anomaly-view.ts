import { isDeepStrictEqual } from "node:util";
import type { Anomaly, Dependency, Story } from "porcupine-ts";
import type { PairedOperation } from "../operations/operation.ts";
import { type Copy, versionStated } from "../operations/request-copies.ts";
import type { CheckerResult } from "../result.ts";
import {
  asVersioned,
  capitalized,
  describeCall,
  describeResult,
  describeState,
  formatMoment,
  isRead,
  withClients,
  writtenVersion,
} from "../wording/describe.ts";
import { type AnomalyClass, classes } from "./anomaly-classes.ts";
import { tellAnomaly } from "./anomaly-sentence.ts";
import { headOf, isToldByChecker, variedFirst } from "./by-checker/explain-by-checker.ts";
import { answerComparison, type Comparison, comparisonOf } from "./core/comparison.ts";
import { coreLabel } from "./core/core-labels.ts";
import { type CoreLine, coreLines } from "./core/core-lines.ts";
import { type StruckOrders, struckOrders } from "./core/core-orders.ts";
import { inWords } from "./explain-any.ts";
import { endOf, type Lookup, seenBy } from "./finding.ts";
import { type LockChanges, lockChanges } from "./locks/lock-changes.ts";
import { type Holding, holdingOf } from "./locks/lock-holding.ts";
import { withRequest } from "./locks/lock-words.ts";
import { type ContextRecord, recordsUpTo } from "./nodes/context-records.ts";
import { lastWordsOf } from "./nodes/last-words.ts";
import type { Serving } from "./nodes/serving-role.ts";
import type { Rule } from "./rules.ts";
import type { Explained, RunFacts } from "./run-facts.ts";
import { leadingCheck } from "./run-sentence.ts";
import { copiesOf, decisiveCopy } from "./values/resends.ts";

const anomaliesMax = 20;
const contextMax = 8;

/** One anomaly with the operations around it: what the page shows large. */
export type Focus = {
  readonly checker: string;
  readonly class: AnomalyClass;
  /** Class of anomaly for people: `Stale read`. */
  readonly title: string;
  /** What the class means, one sentence. */
  readonly meaning: string;
  readonly sentence: string;
  /** The rule that was broken, or that the facts point to. */
  readonly rule: Rule | null;
  /** What is unknown of the roles because traces are missing, one sentence. */
  readonly gap: string | null;
  /** What the node was that served one of the two operations. */
  readonly serving: Serving | null;
  /** The fault that the sentence names, by its id. */
  readonly fault: string | null;
  /** `index` of the operation that contradicts `operation` most plainly. */
  readonly rival: number | null;
  readonly key: string | null;
  readonly expected: string | null;
  readonly observed: string | null;
  /** Why the operations that contradict each other have no order, one sentence. */
  readonly reason: string | null;
  /** `index` of the operation that cannot be ordered. */
  readonly operation: number | null;
  /** When it happened, nanoseconds, where the checker knows; of an invariant the first violation. */
  readonly at: number | null;
  readonly operations: readonly FocusOperation[];
  /** Of transactions: why each has to come before the next, and the last before the first. */
  readonly cycle: readonly Dependency[];
  readonly story: Story | null;
  /** What was due and what was answered, of the two operations that the sentence names. */
  readonly comparison: Comparison | null;
  /** Who wrote what a read was told, where that is none of `operations`. */
  readonly writer: { readonly index: number; readonly text: string } | null;
  /** The possible orders of the core, struck out; letters are given in the order of calls. */
  readonly orders: StruckOrders | null;
  /** Operations on the same key at that time that did not fit on the page. */
  readonly omitted: number;
  /** What nodes traced before an invariant broke, and what broke it: for the first one only. */
  readonly records: readonly ContextRecord[];
  /** Of a node that ended by itself: the end of its log, with the stack of a crash. */
  readonly lastLines: readonly string[];
  /** The stretch of time shown, nanoseconds. */
  readonly from: number;
  readonly to: number;
};

export type FocusOperation = PairedOperation & {
  /** `context` operations overlap on the same key and are not part of the contradiction. */
  readonly part: "culprit" | "related" | "context";
  /** Its part in a few words. */
  readonly label: string;
  readonly asked: string;
  readonly answered: string;
  /** Where it was sent more than once. */
  readonly copies: readonly Copy[];
  /** Of a lock that was granted more than once: how long its client held it. */
  readonly held: Holding | null;
  /** What stands below its bar. */
  readonly lines: readonly CoreLine[];
};

/**
 * The anomalies of all checks, those that the run is told by first, at most twenty. That a run did too
 * little is no anomaly of the subject: the page says it elsewhere.
 */
export function focuses(checks: readonly CheckerResult[], facts: RunFacts): Focus[] {
  const leading = leadingCheck(checks);
  const ordered = checks.filter((check) => check !== leading);
  if (leading !== undefined) ordered.unshift(leading);
  const found = ordered
    .flatMap((check) => variedFirst(check.anomalies).map((anomaly) => ({ check, anomaly })))
    .filter(({ anomaly }) => anomaly.kind !== "too-little");
  // Crashes follow the first anomaly, so that no limit on the number of anomalies hides them.
  const crashes = found.filter(({ anomaly }) => anomaly.kind === "gave-up");
  return [...new Set([...found.slice(0, 1), ...crashes, ...found])]
    .slice(0, anomaliesMax)
    .map(({ check, anomaly }) => focusOn(check, anomaly, facts));
}

function focusOn(check: CheckerResult, anomaly: Anomaly, facts: RunFacts): Focus {
  const { lookup } = facts;
  const told = tellAnomaly(check, anomaly, facts);
  const operation = told.mistake === undefined ? anomaly.operation : told.culprit?.index;
  const named = namedBy(anomaly, told, lookup);
  // What waited for a cluster was on some key by chance.
  const key = told.class === "stuck" ? null : (anomaly.key ?? named[0]?.key ?? null);
  const context = contextOf(key, named, lookup);
  const changes = lockChanges(told.class === "broken-lock" ? key : null, lookup, facts.copies);
  // Who holds a lock is decided when it is granted, not when it is asked for.
  const momentOf = (operation: PairedOperation): number =>
    told.class === "broken-lock" ? endOf(operation) : operation.call;
  const shown = [...named, ...context.slice(0, contextMax)].sort(
    (a, b) => momentOf(a) - momentOf(b),
  );
  return {
    checker: check.checker,
    class: told.class,
    ...(anomaly.isolation === undefined ? headOfClass(told.class) : headOf(anomaly.isolation)),
    cycle: anomaly.isolation?.cycle ?? [],
    story: anomaly.story ?? null,
    lastLines: lastWordsOf(check, anomaly),
    sentence: told.sentence,
    rule: told.rule,
    gap: told.gap === undefined ? null : `${capitalized(told.gap)}.`,
    serving: told.serving,
    fault: told.fault?.band.id ?? null,
    rival: told.rival?.index ?? null,
    key,
    expected: anomaly.expected === undefined ? null : inWords(anomaly.expected),
    observed: observedOf(anomaly),
    reason: anomaly.reason === undefined ? null : `No order: ${withClients(anomaly.reason)}.`,
    operation: operation ?? null,
    at: told.at ?? anomaly.time ?? null,
    operations: shown.map((one) => {
      const part =
        one.index === operation ? "culprit" : named.includes(one) ? "related" : "context";
      return focusOperation(one, part, told, { ...facts, changes });
    }),
    comparison:
      (told.culprit === null ? null : answerComparison(anomaly, told.culprit)) ??
      (isToldByChecker(anomaly) ? null : comparisonOf(told)),
    writer: writerOf(told.culprit, named, lookup),
    // The requests of its clients tell more of a lock than that its operations have no order.
    orders:
      told.mistake === undefined
        ? struckOrders(
            anomaly,
            shown.filter((one) => named.includes(one)),
          )
        : null,
    omitted: Math.max(0, context.length - contextMax),
    records: recordsUpTo(check, anomaly, facts),
    ...windowOf(shown),
  };
}

/** Outside of transactions, the only dirty read is the read of a failed write. */
function headOfClass(name: AnomalyClass): Pick<Focus, "title" | "meaning"> {
  return name === "dirty-read"
    ? { ...classes[name], title: "Read of a failed write" }
    : classes[name];
}

function focusOperation(
  operation: PairedOperation,
  part: FocusOperation["part"],
  told: Explained,
  { copies: known, lookup, changes }: RunFacts & { readonly changes: LockChanges },
): FocusOperation {
  const copies = copiesOf(operation, known);
  const worded = copies.map((copy) => withRequest(copy, operation.process, changes));
  const held = told.class === "broken-lock" ? holdingOf(operation, lookup, changes) : null;
  const decisive =
    part === "culprit" ? (told.mistake?.copy ?? decisiveCopy(operation, copies)) : undefined;
  return {
    ...operation,
    part,
    label: coreLabel(operation, part, told, copies),
    asked: describeCall(operation),
    answered: answerOf(operation, copies, told),
    copies,
    held,
    lines: coreLines({
      copies: worded,
      decisive: decisive && worded[copies.indexOf(decisive)],
      held,
    }),
  };
}

/** What came back; of a put the version that it really made, where the answer to a copy states it. */
function answerOf(
  operation: PairedOperation,
  copies: readonly Copy[],
  { class: kind, culprit, isByChecker }: Explained,
): string {
  if (Array.isArray(operation.output) && isByChecker !== true) return seenBy(operation);
  if (writtenVersion(operation) === null) return describeResult(operation);
  const stated = versionStated(copies);
  if (stated !== null) return `done: version ${stated}`;
  // It made another version than the one after that which it names.
  return kind === "stale-write" && operation.index === culprit?.index
    ? "done"
    : describeResult(operation);
}

/**
 * The core, what the checker relates to it, and those that the sentence names; these alone where a mistake of
 * a lock's client explains it.
 */
function namedBy(anomaly: Anomaly, told: Explained, lookup: Lookup): PairedOperation[] {
  const { culprit, rival, source, mistake } = told;
  const core =
    mistake === undefined
      ? (anomaly.core?.map(({ index }) => index) ?? anomaly.related)
      : [culprit?.index ?? -1];
  const indexes = [...core, anomaly.operation ?? -1, rival?.index ?? -1, source?.index ?? -1];
  return [...new Set(indexes)].flatMap((index) => lookup.at(index) ?? []);
}

function observedOf({ observed, time }: Anomaly): string | null {
  if (observed === undefined) return null;
  if (time === undefined) return inWords(observed);
  return `${observed.replace(/\.$/, "")}, at ${formatMoment(time, 3)}.`;
}

/** The put that made the version that a read was told, unless it is named already. */
function writerOf(
  read: PairedOperation | null,
  named: readonly PairedOperation[],
  lookup: Lookup,
): Focus["writer"] {
  if (read === null || read.key === null || !isRead(read)) return null;
  const seen = asVersioned(read.output);
  if (seen === null || seen.version === 0) return null;
  const isIt = ({ f, input, outcome }: PairedOperation): boolean => {
    const put = f === "put" && outcome !== "fail" ? asVersioned(input) : null;
    return put?.version === seen.version - 1 && isDeepStrictEqual(put.value, seen.value);
  };
  const writer = lookup.onKey(read.key).find(isIt);
  if (writer === undefined || named.includes(writer)) return null;
  if (named.some(({ index }) => index === writer.index)) return null;
  const { index, process, node, call } = writer;
  const where = node === null ? "" : ` at ${node}`;
  return {
    index,
    text: `${describeState(seen)} was written by client ${process}${where}, sent at ${formatMoment(call, 3)}, ${describeResult(writer)} at ${formatMoment(endOf(writer), 3)}`,
  };
}

/** Other operations on the key that run while the named ones do, the closest in time first. */
function contextOf(
  key: string | null,
  named: readonly PairedOperation[],
  lookup: Lookup,
): PairedOperation[] {
  if (key === null || named.length === 0) return [];
  const { from, to } = windowOf(named);
  const isNamed = new Set(named.map(({ index }) => index));
  const middle = (from + to) / 2;
  const distance = (operation: PairedOperation) => Math.abs(operation.call - middle);
  return lookup
    .onKey(key)
    .filter((operation) => !isNamed.has(operation.index))
    .filter((operation) => operation.call <= to && (operation.return ?? Infinity) >= from)
    .sort((a, b) => distance(a) - distance(b));
}

/** From the first call to the last known return, with a margin. */
function windowOf(operations: readonly PairedOperation[]): { from: number; to: number } {
  if (operations.length === 0) return { from: 0, to: 0 };
  const from = Math.min(...operations.map(({ call }) => call));
  const to = Math.max(...operations.map((operation) => operation.return ?? operation.call));
  const margin = Math.max(1e6, (to - from) * 0.04);
  return { from: Math.max(0, from - margin), to: to + margin };
}

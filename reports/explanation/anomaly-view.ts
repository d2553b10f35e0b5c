import { isDeepStrictEqual } from "node:util";
import type { Anomaly, Dependency, IsolationAnomaly } from "porcupine-ts";
import type { Story } from "porcupine-ts/internal";
import type { PairedOperation } from "../operations/operation.ts";
import { type RecordedAttempt, versionStated } from "../operations/request-attempts.ts";
import type { CheckerResult } from "../result.ts";
import { checkName } from "../wording/check-name.ts";
import {
  asVersioned,
  atMoment,
  capitalized,
  describeCall,
  describeResult,
  describeState,
  formatMoment,
  isRead,
  printable,
  withClients,
  writtenVersion,
} from "../wording/describe.ts";
import { caveatOf } from "../wording/model-caveat.ts";
import { type SuspectView, suspectView } from "../wording/suspect.ts";
import { endOf, isBefore, type Lookup, seenBy } from "./anomaly-analysis.ts";
import type { AnomalyClass } from "./anomaly-classes.ts";
import { describeAnomaly, keyOf } from "./anomaly-sentence.ts";
import { headOf, isDescribedByChecker } from "./by-checker/explain-by-checker.ts";
import { lookupComparison } from "./by-checker/lookup-view.ts";
import { type TrialDiff, trialDiff } from "./by-checker/trial-diff.ts";
import { answerComparison, type Comparison, comparisonOf } from "./core/comparison.ts";
import { coreLabel } from "./core/core-labels.ts";
import { type CoreLine, coreLines } from "./core/core-lines.ts";
import { type StruckOrders, struckOrders } from "./core/core-orders.ts";
import { type LockChanges, lockChanges } from "./locks/lock-changes.ts";
import { type Holding, holdingOf } from "./locks/lock-holding.ts";
import { withRequest } from "./locks/lock-words.ts";
import { inWords } from "./model-texts.ts";
import { crashBefore, describeCrash } from "./nodes/crashes.ts";
import { shardsOf } from "./nodes/electorate.ts";
import { assertionDetails } from "./nodes/failed-assertion.ts";
import { lastWordsOf } from "./nodes/last-output.ts";
import { type LoggedError, loggedErrorOf } from "./nodes/logged-error.ts";
import type { Serving } from "./nodes/serving-role.ts";
import { suspectedFault } from "./nodes/suspected-fault.ts";
import { type ContextRecord, recordsUpTo } from "./raft/context-records.ts";
import type { Rule } from "./raft/rules.ts";
import { shownAnomalies } from "./ranking.ts";
import type { Explained, RunFacts } from "./run-facts.ts";
import { exchangesOf, type ShownExchanges } from "./shown-exchanges.ts";
import { attemptsOf, decisiveCopy } from "./values/resends.ts";

// The core of an anomaly is a small set of operations that shows it. The culprit is the one that cannot be ordered, and the rival
// contradicts it most directly. A "copy" is one attempt of a retried request.

const contextMax = 8;

/** One anomaly with its surrounding operations, which the page shows in detail. */
export type Focus = {
  readonly checker: string;
  readonly class: AnomalyClass;
  /** The display name of the anomaly class: `Stale read`. */
  readonly title: string;
  /** What the class means, one sentence. */
  readonly meaning: string;
  readonly sentence: string;
  /** The summary without its claim, for output that lists the operations itself. */
  readonly cause?: string;
  /** Continues the headline if a power loss explains the anomaly. */
  readonly after?: string;
  /** The rule that was broken, or that the facts point to. */
  readonly rule: Rule | null;
  /** One sentence on which roles are unknown because traces are missing. */
  readonly gap: string | null;
  /** The role of the node that served one of the two operations. */
  readonly serving: Serving | null;
  /** The id of the fault that the summary names. */
  readonly fault: string | null;
  /** For an application: the faults that coincide with the failures of the whole check. */
  readonly suspect?: SuspectView;
  /** `index` of the operation that contradicts `operation` most directly. */
  readonly rival: number | null;
  readonly key: string | null;
  /** The shard of the key, if known. Two if the key moved. */
  readonly shards: readonly string[];
  readonly expected: string | null;
  readonly observed: string | null;
  /** Why the operations that contradict each other have no order, one sentence. */
  readonly reason: string | null;
  /** `index` of the operation that cannot be ordered. */
  readonly operation: number | null;
  /** The time in nanoseconds, if the checker knows it. For an invariant, the time of the first violation. */
  readonly at: number | null;
  readonly operations: readonly FocusOperation[];
  /** For transactions, why each must precede the next, and the last must precede the first. */
  readonly cycle: readonly Dependency[];
  /** The orders of writes on which `cycle` or `cases` depend. */
  readonly forced?: IsolationAnomaly["forced"];
  /** If no single cycle explains the anomaly: two cases that both fail. */
  readonly cases?: IsolationAnomaly["cases"];
  readonly story: Story | null;
  /** The expected and observed values for the two operations in the summary. */
  readonly comparison: Comparison | null;
  /** The write of the value that a read returned, if it is not among `operations`. */
  readonly writer: { readonly index: number; readonly text: string } | null;
  /** The possible orders of the core, each ruled out. Letters are assigned in call order. */
  readonly orders: StruckOrders | null;
  /** Concurrent operations on the same key that did not fit on the page. */
  readonly omitted: number;
  /** The trace records that led up to an invariant violation, and the violating record. First violation only. */
  readonly records: readonly ContextRecord[];
  /** For a node that exited unexpectedly, the tail of its log, including any stack trace. */
  readonly lastLines: readonly string[];
  /** For the `logs` checker, the matching line and the lines after it. */
  readonly logged: LoggedError | null;
  /** For a failed assertion, the JSON that it reported. */
  readonly details: string | null;
  /** Present for a lookup: the checker's further sentences. */
  readonly notes?: readonly string[];
  /** Why the model may demand more than the system promises. */
  readonly caveat?: string;
  readonly diff?: TrialDiff;
  readonly wire: ShownExchanges;
  /** The time range shown, in nanoseconds. */
  readonly from: number;
  readonly to: number;
};

export type FocusOperation = PairedOperation & {
  /** `context` operations overlap on the same key and are not part of the contradiction. */
  readonly part: "culprit" | "related" | "context";
  /** A short description of the operation's part in the anomaly. */
  readonly label: string;
  readonly asked: string;
  readonly answered: string;
  /** The attempts, if the request was sent more than once. */
  readonly copies: readonly RecordedAttempt[];
  /** For a lock that was granted more than once, how long this client held it. */
  readonly held: Holding | null;
  /** The lines below the operation's bar. */
  readonly lines: readonly CoreLine[];
};

/** Explains the anomalies that a report shows, the worst first. */
export function focuses(checks: readonly CheckerResult[], facts: RunFacts): Focus[] {
  return shownAnomalies(checks).map(({ check, anomaly }) => {
    const [focus, crash] = [focusOn(check, anomaly, facts), crashBefore(anomaly, checks)];
    if (crash === undefined) return focus;
    const advice = `${describeCrash(crash)}, which may have left work undone. Look at that crash first.`;
    return { ...focus, notes: [advice, ...(focus.notes ?? [])] };
  });
}

function focusOn(check: CheckerResult, anomaly: Anomaly, facts: RunFacts): Focus {
  const { lookup } = facts;
  const explained = describeAnomaly(check, anomaly, facts);
  // The checker names any transaction of a cycle, and the sentence names the one that completes it.
  const isReassigned = explained.mistake !== undefined || anomaly.isolation?.cycle[0] !== undefined;
  const operation = (isReassigned ? explained.culprit?.index : undefined) ?? anomaly.operation;
  const named = namedBy(anomaly, explained, lookup);
  const key = keyOf(anomaly, explained);
  const context = contextOf(key, named, lookup);
  const changes = lockChanges(explained.class === "broken-lock" ? key : null, lookup, facts.copies);
  // The holder of a lock is decided when the lock is granted, not when it is requested.
  const momentOf = (operation: PairedOperation): number =>
    explained.class === "broken-lock" ? endOf(operation) : operation.call;
  const shown = [...named, ...context.slice(0, contextMax)].sort(
    (a, b) => momentOf(a) - momentOf(b),
  );
  // The checks of an application run long after the calls that failed.
  const sentAt = check.attribution && (explained.culprit?.call ?? check.attribution.calls[0]?.at);
  const lettered = shown.filter((one) => named.includes(one));
  return {
    checker: checkName(check),
    class: explained.class,
    ...headOf(explained.class, anomaly.isolation, anomaly.nodes),
    ...quotedFrom(check, anomaly),
    wire: exchangesOf(check, anomaly, lettered),
    sentence: explained.sentence,
    ...(explained.cause !== undefined && { cause: explained.cause }),
    ...(explained.after !== undefined && { after: explained.after }),
    rule: explained.rule,
    gap: explained.gap === undefined ? null : `${capitalized(explained.gap)}.`,
    serving: explained.serving,
    fault: explained.fault?.band.id ?? suspectedFault(check.attribution, anomaly),
    ...(check.attribution && { suspect: suspectView(check.attribution, facts.bands) }),
    rival: explained.rival?.index ?? null,
    key,
    shards: shardsOf(explained),
    expected: anomaly.expected === undefined ? null : inWords(anomaly.expected),
    observed: observedOf(anomaly),
    reason:
      anomaly.reason === undefined
        ? null
        : `No valid linearization: ${withClients(anomaly.reason)}.`,
    operation: operation ?? null,
    at: explained.at ?? sentAt ?? anomaly.time ?? null,
    operations: shown.map((one) => {
      const part =
        one.index === operation ? "culprit" : named.includes(one) ? "related" : "context";
      return focusOperation(one, part, explained, { ...facts, changes });
    }),
    comparison:
      lookupComparison(anomaly) ??
      (explained.culprit === null ? null : answerComparison(anomaly, explained.culprit)) ??
      (isDescribedByChecker(anomaly) ? null : comparisonOf(explained)),
    writer: writerOf(explained.culprit, named, lookup),
    // For a lock, the clients' requests explain more than the failed orderings do.
    orders: explained.mistake === undefined ? struckOrders(anomaly, lettered) : null,
    omitted: Math.max(0, context.length - contextMax),
    // An application has no traces, and its suspect already names the fault.
    records:
      check.attribution || anomaly.detail?.kind === "trial"
        ? []
        : recordsUpTo(check, anomaly, facts),
    ...windowOf(shown),
  };
}

/** The evidence that the checker itself provides. */
function quotedFrom(check: CheckerResult, anomaly: Anomaly) {
  const { isolation, story = null, detail } = anomaly;
  const caveat = caveatOf(check);
  return {
    ...(caveat && { caveat }),
    cycle: isolation?.cycle ?? [],
    forced: isolation?.forced ?? [],
    cases: isolation?.cases ?? [],
    story,
    lastLines: lastWordsOf(check, anomaly),
    logged: loggedErrorOf(anomaly),
    details: assertionDetails(anomaly),
    ...(detail?.kind === "trial" && { diff: trialDiff(detail) }),
    ...(detail?.kind === "lookup" && { notes: detail.notes.map((note) => `${printable(note)}.`) }),
  };
}

function focusOperation(
  operation: PairedOperation,
  part: FocusOperation["part"],
  explained: Explained,
  { copies: known, lookup, changes }: RunFacts & { readonly changes: LockChanges },
): FocusOperation {
  const copies = attemptsOf(operation, known);
  const worded = copies.map((copy) => withRequest(copy, operation.process, changes));
  const held = explained.class === "broken-lock" ? holdingOf(operation, lookup, changes) : null;
  const decisive =
    part === "culprit" ? (explained.mistake?.copy ?? decisiveCopy(operation, copies)) : undefined;
  return {
    ...operation,
    part,
    label: coreLabel(operation, part, explained, copies),
    asked: describeCall(operation),
    answered: answerOf(operation, copies, explained),
    copies,
    held,
    lines: coreLines({
      copies: worded,
      decisive: decisive && worded[copies.indexOf(decisive)],
      held,
    }),
  };
}

/** The operation's result. For a put, the version that it really created, if a response to an attempt states it. */
function answerOf(
  operation: PairedOperation,
  copies: readonly RecordedAttempt[],
  { class: kind, culprit, isByChecker }: Explained,
): string {
  if (Array.isArray(operation.output) && isByChecker !== true) return seenBy(operation);
  if (writtenVersion(operation) === null) return describeResult(operation);
  const stated = versionStated(copies);
  if (stated !== null) return `ok: version ${stated}`;
  // A stale write did not create the version that follows its requested version.
  return kind === "stale-write" && operation.index === culprit?.index
    ? "ok"
    : describeResult(operation);
}

/**
 * The core, the operations that the checker relates to it, and the operations in the summary. If a lock client's mistake
 * explains the anomaly, the core is left out.
 */
function namedBy(anomaly: Anomaly, explained: Explained, lookup: Lookup): PairedOperation[] {
  const { culprit, rival, source, firstMiss, mistake } = explained;
  const core =
    mistake === undefined
      ? (anomaly.core?.map(({ index }) => index) ?? anomaly.related)
      : [culprit?.index ?? -1];
  const roles = [rival, source, firstMiss].map((one) => one?.index ?? -1);
  const indexes = [...core, anomaly.operation ?? -1, ...roles];
  return [...new Set(indexes)].flatMap((index) => lookup.at(index) ?? []);
}

function observedOf({ observed, time, kind }: Anomaly): string | null {
  if (observed === undefined) return null;
  if (kind === "logged-error") return observed;
  if (kind === "custom" && time !== undefined) return observed;
  if (time === undefined) return inWords(observed);
  return `${observed.replace(/\.$/, "")}, ${atMoment(time, 3)}.`;
}

/** The put that created the version that a read returned, unless it is already among the named operations. */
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
  if (writer === undefined || named.some(({ index }) => index === writer.index)) return null;
  const { index, process, node, call } = writer;
  const where = node === null ? "" : ` on ${node}`;
  return {
    index,
    text: `${describeState(seen)} was written by client ${process}${where}, sent at ${formatMoment(call, 3)} and completed at ${formatMoment(endOf(writer), 3)} (${describeResult(writer)})`,
  };
}

/** The other operations on the key that were in flight together with a named operation, in call order. */
function contextOf(
  key: string | null,
  named: readonly PairedOperation[],
  lookup: Lookup,
): PairedOperation[] {
  const isNamed = new Set(named.map(({ index }) => index));
  return (key === null ? [] : lookup.onKey(key)).filter(
    (other) =>
      !isNamed.has(other.index) &&
      named.some((one) => !isBefore(one, other) && !isBefore(other, one)),
  );
}

/** From the first call to the last known return, with a margin. */
function windowOf(operations: readonly PairedOperation[]): { from: number; to: number } {
  if (operations.length === 0) return { from: 0, to: 0 };
  const from = Math.min(...operations.map(({ call }) => call));
  const to = Math.max(...operations.map(endOf));
  const margin = Math.max(1e6, (to - from) * 0.04);
  return { from: Math.max(0, from - margin), to: to + margin };
}

import { countWhile } from "../../base/numbers.ts";
import { plural } from "../../base/plural.ts";
import { CatchUp, type FaultSpan, faultsIn, timeLimitOf } from "../../change-feed/check-end.ts";
import { EventRules } from "../../change-feed/check-events.ts";
import {
  checkLastReads,
  checkRegisters,
  findUnsettledKey,
  registerChecks,
} from "../../change-feed/check-reads.ts";
import { checkRevisions } from "../../change-feed/check-revisions.ts";
import { explain } from "../../change-feed/explain.ts";
import { type Feed, isOwed, type Promises } from "../../change-feed/feed.ts";
import { walkPaths } from "../../change-feed/paths.ts";
import { readWatches } from "../../change-feed/read-watches.ts";
import { readWrites } from "../../change-feed/read-writes.ts";
import { feedClasses, type Violation } from "../../change-feed/violations.ts";
import { type Accounting, accountFor } from "../../contracts/accounting.ts";
import type {
  Budget,
  Checker,
  CheckOptions,
  CheckPart,
  CheckResult,
} from "../../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../../contracts/parts.ts";
import { refuseForeignLines, transactionFunction } from "../../contracts/refuse-foreign.ts";
import { mergeVerdicts } from "../../contracts/verdict.ts";
import { type Exchange, exchangesOf } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import { Findings } from "../evidence/findings.ts";

const writes = ["put", "delete", transactionFunction];
/** A compaction changes the value of no key. */
const reads = ["get", "watch", "poll", "compact"];
const withinMsDefault = 30_000;

const parts: readonly CheckPart[] = [
  {
    ...part("resumed", "events after a resume"),
    lacking: "no watch that resumed from a position received an event",
    required: "always",
  },
  {
    ...part("across-faults", "events across a fault"),
    lacking: "no watcher that began before a fault received a change from after it",
    required: "faults",
  },
  {
    ...part("caught-up", "watches that caught up"),
    lacking: "no watch was polled to its end. Set `after: { readEveryKey: true }`",
    required: "always",
  },
  part("deletions", "events of deletions", "no watcher received a deletion"),
];

/**
 * Checks a key-value store whose changes can be watched, in O(n log n) plus the check of its reads. `change-feed/README.md` has
 * the definition.
 *
 * `unknown`: a final watch was still behind. `vacuous`: no watcher received an event.
 */
export const checker: Checker = {
  name: "change-feed",
  summary: "watchers receive the changes of a store without gaps, repeats or reordering",
  options: {
    order: {
      enum: ["total", "per-key"],
      default: "total",
      description: "Whether events are in order across all keys, or only for each key.",
    },
    delivery: {
      enum: ["exactly-once", "at-least-once"],
      default: "exactly-once",
      description: "Whether a watcher may receive an event again.",
    },
    changes: {
      enum: ["all", "latest"],
      default: "all",
      description: "Whether a watcher receives every change, or only the latest of each key.",
    },
    consistency: {
      enum: Object.keys(registerChecks),
      default: "linearizable",
      description:
        "The guarantee for reads and writes: `linearizable`, `causal`, `session` or `eventual`.",
    },
    withinMs: {
      type: "number",
      exclusiveMinimum: 0,
      default: withinMsDefault,
      description:
        "How long a watch may be silent after the load while it is behind. Default: `timeouts.recovery` of the system file, or `30s`.",
    },
  },
  required: [],
  functions: [...writes, ...reads],
  reads,
  soundOnPrefix: true,
  waitsForRecovery: true,
  anomalyClasses: feedClasses,
  advice: "Write to the keys while a client watches them",
  parts: () => parts,
  check: (ops, options, budget) => withParts(check(ops, options, budget), parts),
};

function promisesOf(options: CheckOptions): Promises {
  return {
    isOrderedPerKey: options["order"] === "per-key",
    isExactlyOnce: options["delivery"] !== "at-least-once",
    hasEveryChange: options["changes"] !== "latest",
    isLinearizable: (options["consistency"] ?? "linearizable") === "linearizable",
    withinMs: Number(options["withinMs"] ?? withinMsDefault),
  };
}

function check(ops: readonly Op[], options: CheckOptions, budget: Budget): ShownResult {
  const exchanges = exchangesOf(ops);
  refuseForeignLines(checker, ops);
  const feed = readWrites(exchanges, promisesOf(options));
  const unexplained = readWatches(ops, feed);
  const hadTime = timeLimitOf(ops, feed.promises.withinMs);
  const events = new EventRules(feed);
  const catchUp = new CatchUp(feed, hadTime, events.skipped);
  walkPaths(feed, [events, catchUp]);
  const violations = [
    ...[unexplained, events.finish(), checkRevisions(feed), catchUp.found].flat(),
    ...checkLastReads(feed, hadTime, catchUp.start),
  ];
  const checks = registerChecks[String(options["consistency"] ?? "linearizable")] ?? [];
  const ofReads = checkRegisters(ops, feed, checks, budget);
  const { polled, ...shown } = witnessesOf(feed, faultsIn(ops));
  const stats = { polled, watches: feed.watches.length };
  const common = { accounting: accountingOf(exchanges), stats, anomalies: [] };
  const verdict = mergeVerdicts(["valid", ...ofReads.map((one) => one.verdict)]);
  if (violations.length > 0 || verdict === "invalid")
    return { ...common, ...invalid(violations, ofReads, feed) };
  const doubt = catchUp.doubt ?? (catchUp.start && findUnsettledKey(feed));
  if (doubt !== undefined) {
    const summary = `${doubt}; the history ends too early to blame the system`;
    return { ...common, verdict: "unknown", summary };
  }
  const open = ofReads.find((one) => one.verdict === verdict && verdict !== "valid");
  if (open !== undefined) return { ...common, verdict, summary: open.summary };
  if (polled === 0)
    return { ...common, verdict: "vacuous", summary: "no watcher received an event" };
  const summary = `${plural(polled, "event")} of ${plural(stats.watches, "watch", "watches")} arrived correctly`;
  return { ...common, verdict, summary, shown: { ...shown, "caught-up": catchUp.count } };
}

function invalid(
  violations: readonly Violation[],
  ofReads: readonly CheckResult[],
  feed: Feed,
): Pick<CheckResult, "verdict" | "summary" | "anomalies"> {
  const byClass = Map.groupBy(
    violations.toSorted((a, b) => a.blamed.index - b.blamed.index),
    (one) => one.name,
  );
  const findings = new Findings();
  const counts: string[] = [];
  for (const [name, { title }] of Object.entries(feedClasses)) {
    const own = byClass.get(name as Violation["name"]) ?? [];
    for (const one of own) findings.add(name, () => explain(one, feed));
    if (own.length > 0) counts.push(`${title.toLowerCase()} (${own.length})`);
  }
  const ofFeed = counts.length === 0 ? [] : [counts.join(", "), findings.anomalies[0]?.reason];
  const failed = ofReads.filter(({ verdict }) => verdict === "invalid");
  for (const { anomalies } of failed) findings.include(anomalies);
  const summary = [...ofFeed, ...failed.map((one) => one.summary)].join("; ");
  return { verdict: "invalid", summary, anomalies: findings.anomalies };
}

/** Counts the events that a watcher was owed, so that their absence would have been a finding. */
function witnessesOf({ watches }: Feed, faults: readonly FaultSpan[]) {
  const counts = { polled: 0, resumed: 0, "across-faults": 0, deletions: 0 };
  // By fault: the first heal of that fault or a later one.
  const heals = faults.map(({ to }) => to);
  for (let at = heals.length - 2; at >= 0; at--) heals[at] = Math.min(...heals.slice(at, at + 2));
  for (const watch of watches) {
    const heal = heals[countWhile(faults.length, (at) => Number(faults[at]?.from) < watch.since)];
    for (const { change } of watch.entries) {
      if (change === undefined || !isOwed(change, watch)) continue;
      counts.polled++;
      if (watch.after !== undefined) counts.resumed++;
      if (change.write.call.index > Number(heal)) counts["across-faults"]++;
      if (change.value === null) counts.deletions++;
    }
  }
  return counts;
}

/** Every write may explain an event, or fail to. Other operations matter only through their results. */
function accountingOf(exchanges: readonly Exchange[]): Accounting {
  return accountFor({ count: exchanges.length }, (row) => {
    const { call, end } = exchanges[row] as Exchange;
    if (end?.type === "ok" || writes.includes(call.f)) return null;
    return end?.type === "fail" ? "failed" : "without-a-response";
  });
}

import { formatCount, plural } from "../../base/plural.ts";
import { accountFor, whyNoResult } from "../../contracts/accounting.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { part, type ShownResult } from "../../contracts/parts.ts";
import { columnChecker, transactionFunction } from "../../contracts/refuse-foreign.ts";
import { type Totals, totalOfKeys } from "../../contracts/totals.ts";
import { jepsenDebugFunction } from "../../formats/log-lines.ts";
import type { Operations } from "../../history/operations.ts";
import { checkCycles } from "../../partitioned-log/check-cycles.ts";
import { checkEntries } from "../../partitioned-log/check-entries.ts";
import { checkGroups, whyGroupsIdle } from "../../partitioned-log/check-groups.ts";
import { checkLosses } from "../../partitioned-log/check-losses.ts";
import { checkOrder } from "../../partitioned-log/check-order.ts";
import { checkProcessing } from "../../partitioned-log/check-processing.ts";
import { checkReplicas, replicaReads } from "../../partitioned-log/check-replicas.ts";
import { type LogClass, logClasses } from "../../partitioned-log/classes.ts";
import { explain } from "../../partitioned-log/explain.ts";
import type { Log } from "../../partitioned-log/log.ts";
import { Message } from "../../partitioned-log/messages.ts";
import { plotsOf, TimeAxis } from "../../partitioned-log/plots.ts";
import { readLog } from "../../partitioned-log/read-log.ts";
import { type Violation, Violations } from "../../partitioned-log/violations.ts";
import { Findings } from "../evidence/findings.ts";

const queries = ["committed", "offsets", jepsenDebugFunction];
/** None of these changes the messages of a partition. */
const reads = ["poll", "assign", "subscribe", "commit", "crash", ...queries];

const retained = part(
  "retained",
  "durability of most messages",
  "retention excused most messages, so their durability was not tested",
);
const compacted = part(
  "compacted",
  "compaction",
  "the final reads held every message, so compaction was not tested",
);

/**
 * Checks a log with offsets, partitions and consumer groups, such as Kafka's, in O(n log n). `partitioned-log/README.md` has the
 * definition.
 *
 * `unknown`: a final read or a consumer group did not reach the end. `vacuous`: no message was polled, or the groups were idle.
 */
export const checker: Checker = columnChecker({
  name: "partitioned-log",
  summary: "no message of a log with offsets is lost, duplicated, skipped or reordered",
  options: {
    delivery: {
      enum: ["exactly-once", "at-least-once"],
      default: "exactly-once",
      description: "Whether a message may be stored at more than one offset.",
    },
    isolation: {
      enum: ["read-committed", "read-uncommitted"],
      default: "read-committed",
      description: "Whether polls may receive the messages of open and aborted transactions.",
    },
    groups: {
      enum: ["exclusive", "shared"],
      default: "exclusive",
      description:
        "Whether one member of a consumer group reads a partition at a time, or the members share its messages.",
    },
    retention: {
      type: "boolean",
      default: false,
      description: "Whether messages below a partition's first offset may be deleted.",
    },
    compaction: {
      type: "boolean",
      default: false,
      description:
        "Whether a message `KEY=VALUE` may be deleted once a later message of its partition has the same `KEY`.",
    },
    processing: {
      enum: ["at-least-once", "exactly-once"],
      default: "at-least-once",
      description:
        "With `exactly-once`, each transaction also commits the offsets that it polled, so a consumer group must process each message only once.",
    },
    compareReplicas: {
      type: "boolean",
      default: false,
      description:
        "Whether the final reads must come from several nodes. A run then reads each partition through every node.",
    },
  },
  functions: ["send", transactionFunction, ...reads],
  reads,
  anomalyClasses: logClasses,
  advice: "Send messages, and assign or subscribe each consumer before it polls",
  parts: ({ retention, compaction }) => [
    ...(retention === true ? [retained] : []),
    ...(compaction === true ? [compacted] : []),
  ],
  checkOperations,
});

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const guarantees = {
    isExactlyOnce: options["delivery"] !== "at-least-once",
    isReadCommitted: options["isolation"] !== "read-uncommitted",
    areGroupsShared: options["groups"] === "shared",
    hasRetention: options["retention"] === true,
    hasCompaction: options["compaction"] === true,
    processesOnce: options["processing"] === "exactly-once",
    comparesReplicas: options["compareReplicas"] === true,
  };
  const axis = new TimeAxis(operations);
  const log = readLog(operations, guarantees, axis);
  const found = new Violations(guarantees);
  for (const partition of log.partitions.values()) {
    checkEntries(partition, found);
    checkOrder(partition, log, found);
    if (guarantees.comparesReplicas) checkReplicas(partition, log, found);
    checkLosses(partition, log, found);
    checkGroups(partition, log, found);
    if (guarantees.processesOnce) checkProcessing(partition, log, found);
  }
  checkCycles(log, found);
  const { functions, f, failed } = operations;
  const isQuery = (id = 0): boolean => queries.includes(functions[id] ?? "");
  const whySkipped = (row: number): string | null => {
    if (functions[f[row] ?? 0] === jepsenDebugFunction) return "ignored";
    return isQuery(f[row]) ? whyNoResult(operations, row) : null;
  };
  const accounting = accountFor(
    operations,
    whySkipped,
    failed?.f.filter((id) => !isQuery(id)).length,
  );
  return { ...conclude(log, found), accounting, plots: plotsOf(log, axis) };
}

function conclude(log: Log, found: Violations): ShownResult {
  const { partitions } = log;
  const stats = { partitions: partitions.size, acknowledged: 0, polled: 0, ...found.notes };
  for (const partition of partitions.values()) {
    partition.eachMessage(({ send, poll }) => {
      if (send?.type === "ok") stats.acknowledged++;
      if (poll !== null) stats.polled++;
    });
  }
  if (found.byClass.size > 0) return invalid(log, found, stats);
  const common = { anomalies: [], stats };
  const [doubt] = found.doubts.values();
  if (doubt !== undefined) {
    const summary = `${formatCount(found.doubts.size)} of ${plural(partitions.size, "partition")} undecided: ${doubt}`;
    return { verdict: "unknown", summary, ...common };
  }
  const idle =
    stats.polled === 0 ? "no message was polled" : (whyGroupsIdle(log) ?? whyUntested(log, found));
  if (idle !== null) return { verdict: "vacuous", summary: idle, ...common };
  const notes = Object.entries(found.notes).map(
    ([name, count]) => `; ${noteTexts[name]}: ${formatCount(count)}`,
  );
  const { expired = 0, compacted = 0 } = found.notes;
  const shown = { retained: expired > stats.acknowledged / 2 ? 0 : stats.polled, compacted };
  const summary = `${plural(stats.polled, "message")} in ${plural(partitions.size, "partition")} polled correctly${notes.join("")}`;
  return { verdict: "valid", summary, shown, ...common };
}

function whyUntested(log: Log, { notes }: Violations): string | null {
  const { processesOnce, comparesReplicas } = log.guarantees;
  if (processesOnce && notes["processed"] === undefined)
    return "no committed transaction of a group received a message; `processing: exactly-once` needs `subscribe` and `txn`";
  const alone = [...log.partitions.values()].find(
    (one) => one.receipts.length > 0 && replicaReads(one, log).length < 2,
  );
  if (!comparesReplicas || alone === undefined) return null;
  return `the replicas of partition ${alone.key} were not compared; let each node serve polls from its own replica, and name it in \`node\``;
}

const noteTexts: Readonly<Record<string, string>> = {
  duplicates: "allowed duplicates",
  uncommittedReads: "allowed uncommitted reads",
  readCycles: "allowed read cycles",
  writeCycles: "cycles of transactions with interleaved writes",
  compacted: "removed by compaction",
  processed: "processed once by a group",
  expired: "removed by retention",
  maybeReceived: "may have reached a group through a poll with an unknown outcome",
};

function invalid(log: Log, found: Violations, stats: object): CheckResult {
  const names = (Object.keys(logClasses) as LogClass[]).filter((name) => found.byClass.has(name));
  const casesOf = (name: LogClass): Violation[] => [...(found.byClass.get(name)?.values() ?? [])];
  const countOf = (name: LogClass): number =>
    casesOf(name).reduce((sum, { offsets }) => sum + offsets.length, 0);
  const all = names.flatMap(casesOf);
  const findings = new Findings();
  for (const one of all) findings.add(one.name, () => explain(one), undefined, one.offsets.length);
  const { anomalies } = findings;
  const counts = names.map((name) => plural(countOf(name), logClasses[name].title.toLowerCase()));
  const lost = [...log.partitions.values()]
    .flatMap((partition) => [...partition.lost].map((id) => new Message(partition, id)))
    .filter(({ send }) => send?.type === "ok");
  const keysOf = (list: readonly Pick<Message, "partition">[]) =>
    [...new Set(list.map(({ partition }) => partition))].map(({ key }) => key);
  const isExact = found.doubts.size === 0;
  const totals: Totals = {
    keys: totalOfKeys(keysOf(all), isExact),
    ...(lost.length > 0 && {
      lostWrites: { count: lost.length, keys: keysOf(lost).length, isExact },
    }),
  };
  return {
    verdict: "invalid",
    summary: `${counts.join(", ")}; ${anomalies[0]?.reason}`,
    anomalies,
    stats: {
      ...stats,
      found: Object.fromEntries(names.map((name) => [name, countOf(name)])),
      totals,
    },
  };
}

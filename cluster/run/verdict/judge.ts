import { mergeVerdicts, type Op } from "porcupine-ts";
import { faultKinds, kindsRequested } from "../../../nemesis/plan/fault-kinds.ts";
import { hasSequence } from "../../../nemesis/plan/sequence.ts";
import type { FaultRecord } from "../../../nemesis/verdict/fault-records.ts";
import { expectationsOf } from "../../../nemesis/verdict/survivable.ts";
import { lookupOf } from "../../../reports/explanation/anomaly-analysis.ts";
import { anomalyKeys } from "../../../reports/explanation/anomaly-sentence.ts";
import { classified } from "../../../reports/explanation/classify.ts";
import { sentenceFor } from "../../../reports/explanation/run-sentence.ts";
import { withRolledBack } from "../../../reports/explanation/values/rolled-back-writes.ts";
import { faultBands } from "../../../reports/nodes/fault-bands.ts";
import type { Lives } from "../../../reports/nodes/fault-holds.ts";
import { attemptsIn } from "../../../reports/operations/request-attempts.ts";
import { tableOf } from "../../../reports/operations/table-builder.ts";
import type { CheckerResult, FaultResult, RunResult } from "../../../reports/result.ts";
import type { RunFiles } from "../../../reports/run-files.ts";
import { checkName } from "../../../reports/wording/check-name.ts";
import { formatMoment } from "../../../reports/wording/describe.ts";
import { checkOption } from "../../../workloads/check-option.ts";
import type { Workload } from "../../../workloads/workload.ts";
import { voterNames } from "../planning/node-names.ts";
import type { Load } from "../run-request.ts";
import { testsDurability, unreadAfterPowerLoss, unsyncedLostIn } from "./durability.ts";
import { exercisedIn } from "./exercised.ts";
import { damagedNodes } from "./failed-restarts.ts";
import { incompleteLoad } from "./incomplete-load.ts";
import { withIntegrity } from "./integrity.ts";
import type { Judged } from "./judged.ts";
import type { RunTerms } from "./run-terms.ts";
import { customReasons, uncheckedResults } from "./unchecked.ts";
import { type VacuousReason, vacuousReasons } from "./vacuous-reasons.ts";
import { describeWhichCameFirst } from "./which-came-first.ts";

const interrupted = {
  code: "interrupted",
  text: "the run was interrupted before it had tested enough",
};

const nothingChecked = {
  code: "beyond-limits",
  text:
    "the first fault made a node forget what it had acknowledged, and nothing after that is checked. " +
    "If the system tolerates this on a minority of nodes, add `data-loss` to `survives` in its system file",
};

type JudgeOptions = RunTerms & {
  readonly workload: Workload;
  readonly load: Load;
  readonly checks: readonly CheckerResult[];
  readonly durationMs: number;
  /** Environment problems, such as a failed cleanup. */
  readonly environment: readonly string[];
  readonly notJudged?: readonly string[];
  readonly isInterrupted?: boolean;
  /** The nodes' traces, for an anomaly's summary. Without them, the summary names no roles. */
  readonly traces?: RunFiles["trace"];
  /** When each node was up, also for that summary. */
  readonly lives?: Lives;
  /** The maximum offset between the nodes' timestamps and the history's, in nanoseconds. */
  readonly clockErrorNs?: number;
};

/** Computes the verdict of a recorded run from the checkers' results and from whether the run proved anything. */
export function judge(options: JudgeOptions): Judged {
  const { workload, load } = options;
  const notJudged = [...(options.notJudged ?? []), ...uncheckedResults(workload)];
  const { ops, records } = load;
  // Nothing that happens after a node has lost its durable state proves a violation.
  const { safeUntilNs } = expectationsOf(voterNames(workload), records, options.survivesDataLoss);
  const checks = withIntegrity(options.checks, workload.operations, ops, safeUntilNs).map((check) =>
    describeWhichCameFirst(check, options.checks, ops, options.clockErrorNs),
  );
  const checkedUntilNs = Number.isFinite(safeUntilNs) ? safeUntilNs : null;
  const hasForgotten = records.some(({ effect }) => effect.forgets !== undefined);
  const { exercised, vacuous: noFailover } = exercisedIn(workload, load);
  const reasons = [
    ...whyVacuous(options, safeUntilNs, noFailover),
    ...customReasons(workload, ops),
  ];
  const causes = reasons.length > 0 ? reasons : checks.flatMap(provedNothing);
  const isCutShort = options.isInterrupted === true && causes.length > 0;
  const vacuous = isCutShort ? [interrupted] : causes;
  const executed = faultKinds(workload.nemesis);
  const unpromisedFaults = (options.unpromisedFaults ?? []).filter(
    (kind) => !executed.includes(kind),
  );
  const verdicts = checks.map(({ verdict }) => verdict);
  const known = verdicts.includes("invalid")
    ? { table: tableOf(ops), copies: attemptsIn(ops, anomalyKeys(checks)) }
    : null;
  const faults = records.map(faultResult);
  const bands = known === null ? [] : faultBands(faults, ops.at(-1)?.time ?? 0);
  const pieces = {
    verdict: mergeVerdicts([
      ...verdicts,
      ...(vacuous.length > 0 ? (["vacuous"] as const) : []),
      ...(checks.length === 0 ? (["unknown"] as const) : []),
    ]),
    checks:
      known === null
        ? checks
        : classified(checks, lookupOf(known.table), options.traces, known.copies).map((check) =>
            withRolledBack(check, known.table, bands),
          ),
    faults,
    ...(hasForgotten && { checkedUntilNs }),
    vacuous: vacuous.map(({ text }) => text),
    vacuousCodes: vacuous.map(({ code }) => code),
    ...(unpromisedFaults.length > 0 && { unpromisedFaults }),
    ...(notJudged.length > 0 && { notJudged }),
    operations: countOutcomes(ops),
    ...countArrivals(load),
    environment: [
      ...endedByMachine(load),
      ...outlivedHeal(load, checks),
      ...failedOrders(load),
      ...expiredCertificates(load),
      ...options.environment,
    ],
  };
  const { durationMs, traces = {}, lives = {}, clockErrorNs = 0 } = options;
  const facts = { ops, durationMs, traces, lives, clockErrorNs, nodes: load.nodes, ...known };
  const skipped = [
    ...unpromisedFaults.map((fault) => ({ fault, reason: "not in `survives` of the system file" })),
    ...records.flatMap(({ fault, skipped, missed: reason = skipped }) =>
      reason === null ? [] : { fault, reason },
    ),
  ];
  const why = records.some(testsDurability) ? undefined : options.whyNoPowerLoss;
  const untested = why === undefined ? {} : { durabilityNotTested: why };
  const result = { ...pieces, exercised: { ...exercised, skipped, ...untested } };
  return { ...result, sentence: sentenceFor({ ...result, ...facts }) };
}

/** Only the part of the run before `safeUntilNs` counts as evidence. */
function whyVacuous(
  { workload, load, isRealCluster }: JudgeOptions,
  safeUntilNs: number,
  noFailover: readonly string[],
): VacuousReason[] {
  const { ops, records } = load;
  const isWhole = safeUntilNs === Number.POSITIVE_INFINITY;
  const promised = records.filter(({ injectedAt }) => (injectedAt ?? 0) < safeUntilNs);
  const reasons = vacuousReasons({
    noFailover,
    isSequential: hasSequence(workload.nemesis),
    isSwarm: workload.nemesis.swarm === true && workload.nemesis.phases === undefined,
    ops: isWhole ? ops : ops.filter(({ time }) => time < safeUntilNs),
    records: promised,
    kinds: isWhole ? kindsRequested(workload.nemesis, records) : kindsIn(promised),
    voters: voterNames(workload),
    okAtLeast: checkOption(workload, "stats", "okAtLeast", 100),
    withinMs: checkOption(workload, "recovery", "withinMs", 10_000),
  });
  if (isWhole) {
    const unread = unreadAfterPowerLoss(workload, ops, records);
    return [...incompleteLoad(workload, load), ...reasons, ...unread];
  }
  // A simulated run is one of many, and its summary says where its claim ends.
  const hasTested = promised.some(({ effective }) => effective === true);
  return isRealCluster !== true || hasTested ? reasons : [...reasons, nothingChecked];
}

const adviceByChecker: ReadonlyMap<string, string> = new Map([
  ["logs", ". List the system's log files under `logs` in its system file, or remove the check"],
  // Its summary already says what to change.
  ["assertions", ""],
]);

function provedNothing(check: CheckerResult): VacuousReason[] {
  const { checker, verdict, summary } = check;
  const advice = adviceByChecker.get(checker) ?? ". Set a longer `duration`, or add `clients`";
  const text = `${checkName(check)}: ${summary}${advice}`;
  return verdict === "vacuous" ? [{ code: `check:${checker}`, text }] : [];
}

function kindsIn(faults: readonly { readonly fault: string }[]): string[] {
  return [...new Set(faults.map(({ fault }) => fault))];
}

/** It is unknown whether a node that the host killed would have kept running. */
function endedByMachine({ exits }: Load): string[] {
  const lost = exits.filter(({ isOutOfReach }) => isOutOfReach);
  const ended = exits.filter((exit) => exit.isEnvironment && !lost.includes(exit));
  return [
    ...ended.map(({ node, reason }) => `${node} was killed by the host, not by a fault: ${reason}`),
    // The reason is the same for all nodes, so report it once.
    ...lost.slice(0, 1).map(({ node, reason }) => `${node}: ${reason}`),
  ];
}

/** If a node that crashed, failed to restart or has damaged files does not respond, the fault is not the cause. */
function outlivedHeal({ records, exits }: Load, checks: readonly CheckerResult[]): string[] {
  const notRestarted = checks.find(({ checker }) => checker === "restarts")?.stats?.["nodes"];
  const ended = new Set([...exits.map(({ node }) => node), ...[notRestarted].flat()]);
  const isExplained = ({ targets, healedAt }: FaultRecord): boolean =>
    targets.some((node) => ended.has(node) || damagedNodes(records, healedAt ?? -1).has(node));
  return records
    .filter((record) => record.healed === false && !isExplained(record))
    .map((record) => `${record.id} was still in effect after it was healed: ${record.evidence}`);
}

/** A failed promotion is a setup mistake, which a longer run would not fix. */
function failedOrders({ records }: Load): string[] {
  return records
    .filter(({ fault, failure }) => fault === "order" && typeof failure === "string")
    .map(({ id, failure }) => `${id} could not be injected: ${failure}`);
}

/** After a certificate expires, no request can succeed, whatever the store does. */
function expiredCertificates({ ops }: Load): string[] {
  const first = ops.find(({ error }) => error?.includes("certificate has expired"));
  if (first === undefined) return [];
  return [
    `a certificate had expired by ${formatMoment(first.time)}. Give the nodes new certificates.`,
  ];
}

function faultResult(record: FaultRecord): FaultResult {
  const { id, fault, targets, detail, effect, skipped, evidence, leader } = record;
  const { injectedAt, healedAt, effective } = record;
  const fields = { id, fault, targets, detail, effect, ...(leader !== undefined && { leader }) };
  return {
    ...fields,
    injectedAt,
    healedAt,
    effective,
    evidence,
    skipped,
    ...(record.trigger !== undefined && { trigger: record.trigger }),
    ...unsyncedLostIn(record),
  };
}

/** Counts the operations of a fixed-rate load. Each one that was sent records its scheduled start. */
function countArrivals(load: Load): Pick<RunResult, "arrivals" | "droppedArrivals"> {
  const { ops, droppedArrivals } = load;
  const sent = ops.filter(({ intended }) => intended !== undefined).length;
  const arrivals = sent + droppedArrivals;
  return arrivals === 0 ? { droppedArrivals } : { arrivals, droppedArrivals };
}

/** Counts the clients' completions by type. */
export function countOutcomes(ops: readonly Op[]): { ok: number; fail: number; info: number } {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const op of ops) {
    if (op.process !== "nemesis" && op.type !== "invoke") counts[op.type]++;
  }
  return counts;
}

import type { Op } from "porcupine-ts";
import { fileOperationsIn } from "../../../../nemesis/faults/trace-io.ts";
import { toStoredName } from "../../../../nemesis/stored-names.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { lookupOf } from "../../../../reports/explanation/anomaly-analysis.ts";
import { anomalyKeys } from "../../../../reports/explanation/anomaly-sentence.ts";
import { classified } from "../../../../reports/explanation/classify.ts";
import { sentenceFor } from "../../../../reports/explanation/run-sentence.ts";
import { withRolledBack } from "../../../../reports/explanation/values/rolled-back-writes.ts";
import { faultBands } from "../../../../reports/nodes/fault-bands.ts";
import type { Lives } from "../../../../reports/nodes/fault-holds.ts";
import { locatorFor } from "../../../../reports/operations/locate.ts";
import { attemptsIn } from "../../../../reports/operations/request-attempts.ts";
import { tableOf } from "../../../../reports/operations/table-builder.ts";
import type { FaultResult, RunResult } from "../../../../reports/result.ts";
import type { RunFiles } from "../../../../reports/run-files.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { labelsOf } from "../../planning/node-names.ts";
import type { Load } from "../../run-request.ts";
import { warmUpIn } from "../checks/check-phases.ts";
import type { Evaluation } from "../evaluate-run.ts";
import { flippedBitsIn } from "../evidence/flipped-bits.ts";
import { unsyncedLostIn } from "../evidence/power-losses.ts";
import { attributed } from "./attribute.ts";
import { environmentProblems } from "./environment-problems.ts";
import type { Judged } from "./judged.ts";
import { withResponses } from "./kept-responses.ts";
import { leftOut } from "./left-out.ts";
import { overloadOf } from "./overload.ts";
import { describeWhichCameFirst } from "./which-came-first.ts";

type Circumstances = {
  readonly durationMs: number;
  readonly loadMs?: number;
  /** Environment problems, such as a failed cleanup. */
  readonly environment?: readonly string[];
  /** The nodes' traces, for an anomaly's summary. Without them, the summary names no roles. */
  readonly traces?: RunFiles["trace"];
  /** When each node was up, also for that summary. */
  readonly lives?: Lives;
  /** The maximum offset between the nodes' timestamps and the history's, in nanoseconds. */
  readonly clockErrorNs?: number;
};

/** Describes an evaluated run: its figures, the classes of its anomalies, and its summary. It never changes the verdict. */
export function explainRun(evaluation: Evaluation, options: Circumstances): Judged {
  const { run, verdict, claims, gaps } = evaluation;
  const { load } = run;
  const { ops, records } = load;
  const { roles, zones } = labelsOf(run.topology);
  const checks = evaluation.checks.map((check) =>
    describeWhichCameFirst(check, evaluation.checks, ops, options.clockErrorNs),
  );
  const checkedUntilNs = run.isWhole ? null : run.safeUntilNs;
  const hasForgotten = records.some(({ effect }) => effect.forgets !== undefined);
  const known =
    verdict === "invalid"
      ? { table: tableOf(ops), copies: attemptsIn(ops, anomalyKeys(checks)) }
      : null;
  const faults = records.map((record) => faultResult(record, load.shortened?.[record.id]));
  const bands = known === null ? [] : faultBands(faults, ops.at(-1)?.time ?? 0);
  const [fitted] = run.workload.fitRate ? runLines.named(ops, "rate") : [];
  const warmUp = run.topology.application ? warmUpIn(ops) : fitted;
  const emptied = runLines.named(ops, "emptied").map(({ value }) => value);
  const pieces = {
    ...(emptied.length > 0 && { emptied }),
    ...(warmUp && { warmUpMs: Math.round(warmUp.time / 1e6) }),
    ...(fitted && { fittedRate: fitted.value }),
    verdict,
    checks:
      known === null
        ? checks
        : classified(
            withResponses(
              run.workload.trials ? checks : attributed(checks, run, known.table),
              ops,
              load.responses,
            ),
            lookupOf(known.table, locatorFor(ops, { roles, nodes: load.nodes })),
            options.traces,
            known.copies,
            {
              bands,
              nodes: load.nodes,
            },
          ).map((check) => withRolledBack(check, known.table, bands)),
    faults,
    ...(hasForgotten && { checkedUntilNs }),
    claims,
    vacuous: gaps.map(({ text }) => text),
    vacuousCodes: gaps.map(({ code }) => code),
    ...(!run.workload.trials && leftOut(evaluation)),
    operations: countOutcomes(ops),
    ...countArrivals(load),
    ...overloadOf(evaluation),
    environment: [
      ...environmentProblems(load, checks, run.workload.nemesis.episodes !== undefined),
      ...(options.environment ?? []),
    ],
  };
  const { durationMs, traces = {}, lives = {}, clockErrorNs = 0 } = options;
  const facts = { ops, durationMs, traces, lives, clockErrorNs, nodes: load.nodes, ...known };
  const loadMs = options.loadMs ?? durationMs;
  return { ...pieces, sentence: sentenceFor({ ...pieces, ...facts, loadMs, roles, zones }) };
}

function faultResult(record: FaultRecord, shortened: FaultResult["shortened"]): FaultResult {
  const { id, targets, detail, effect, skipped, evidence, leader } = record;
  const fault = toStoredName(record.fault);
  const { injectedAt, healedAt, effective } = record;
  const fields = { id, fault, targets, detail, effect, ...(leader !== undefined && { leader }) };
  return {
    ...fields,
    injectedAt,
    healedAt,
    effective,
    evidence,
    skipped,
    ...(effective && record.stoppedAt !== undefined && { stoppedAt: record.stoppedAt }),
    ...(record.skipCode !== undefined && { skipCode: record.skipCode }),
    ...(record.leads !== undefined && { leads: record.leads }),
    ...(record.situation !== undefined && { situation: record.situation }),
    ...(record.trigger !== undefined && { trigger: record.trigger }),
    ...(record.display !== undefined && { display: record.display }),
    ...(shortened?.plannedMs !== undefined && { shortened }),
    ...unsyncedLostIn(record),
    ...flippedBitsIn(record),
    ...fileOperationsIn(record),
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

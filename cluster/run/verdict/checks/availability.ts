import { type Anomaly, checkers, type Op } from "porcupine-ts";
import { isServed, Stalls } from "porcupine-ts/internal";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { expectationsOf } from "../../../../nemesis/verdict/survivable.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { firstFew, formatMoment, plural } from "../../../../reports/wording/describe.ts";
import { type EndOfRun, runLines } from "../../../../workloads/src/clients/run-lines.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { formatDuration } from "../../../../workloads/src/yaml/units.ts";
import type { Load, RunRequest } from "../../run-request.ts";
import type { RunTerms } from "../run-terms.ts";

/** Whether the system must serve requests once these faults are healed. */
export function owesService(
  {
    workload,
    topology,
    owesServiceAtEnd = true,
    survivesDataLoss,
  }: RunTerms & Pick<RunRequest, "workload">,
  records: readonly FaultRecord[],
): boolean {
  const lost = new Set(
    records.flatMap(({ effect: { retired = [], damaged = [] } }) => [...retired, ...damaged]),
  );
  return (
    owesServiceAtEnd &&
    expectationsOf(topology, records, survivesDataLoss).liveness &&
    // Every client may be pinned to a node that is gone for good.
    [...lost].filter((node) => topology.entry?.includes(node) ?? true).length < workload.clients
  );
}

/** Checks that the system served requests at the end. Empty for a run that owes no service, or was interrupted. */
export function checkAvailability(workload: Workload, load: Load): CheckerResult[] {
  const line = runLines.named(load.ops, "availability").at(-1);
  if (line === undefined) {
    if (!load.exits.some(({ blame }) => blame === "host")) return [];
    return [result("unknown", "an environment failure ended the run before the final reads")];
  }
  const end = line.value;
  const stats = { withinMs: end.withinMs, finalReads: end.reads };
  const problem = problemOf(end);
  if (problem === null && end.reads?.undrained !== undefined) {
    const summary = `the final reads are incomplete, because ${end.reads.undrained} of them never reached the end of their queue, partition or watch`;
    return [{ ...result("unknown", summary), stats }];
  }
  if (problem === null && end.reads?.unreadBy !== undefined) {
    const summary = `the final reads succeeded, but the clients of ${end.reads.unreadBy.join(", ")} could not repeat them for their own check. Check the group's \`mode\` and \`node\``;
    return [{ ...result("unknown", summary), stats }];
  }
  if (problem === null && end.heldWrites) {
    const summary = `the wait for the replicas to agree left too little of the ${formatDuration(end.withinMs)} of \`timeouts.recovery\` to test writes`;
    return [{ ...result("unknown", summary), stats }];
  }
  if (problem === null) return [{ ...result("valid", successOf(end)), stats }];
  const served = load.ops.findLast((op) => op.process !== "nemesis" && isServed(op));
  // Without a single response, the client or its timeout is the likelier cause.
  if (served === undefined) return [{ ...result("vacuous", "no request was ever served"), stats }];
  const excuse = excuseOf(load, end, line.time);
  if (excuse !== null) return [{ ...result("unknown", `${problem}, but ${excuse}`), stats }];
  const last = end.unwritten
    ? ""
    : `; the last successful response came at ${formatMoment(served.time)}`;
  const summary = `${problem}${last}${unreadKeys(load.ops, end)}${adviceOf(workload, load)}`;
  const anomaly: Anomaly = {
    kind: "stuck",
    since: end.healedAt,
    time: line.time,
    related: end.unwritten ? [end.unwritten.last ?? []].flat() : invocationOf(load.ops, served),
    expected: `service within ${formatDuration(end.withinMs)} after the load ended and all faults were healed`,
    observed: problem,
    detail: { kind: "silence" },
  };
  return [{ ...result("invalid", summary), anomalies: [anomaly], stats }];
}

function problemOf(end: EndOfRun): string | null {
  const { healedAt, withinMs, isServing, reads, unwritten, heldWrites } = end;
  const limit = formatDuration(withinMs);
  const { total = 0, failed = 0 } = reads ?? {};
  const since = `the load had ended and no fault was active from ${formatMoment(healedAt)}`;
  // Reads that were still waiting when the retries ended were never sent, so they did not "fail".
  const unread = `${total - failed} of ${plural(total, "final read")} succeeded`;
  if (isServing !== false)
    return failed === 0 ? null : `${unread} within ${limit}, although ${since}`;
  const what = heldWrites ? "reads" : total > failed || unwritten ? "writes" : "requests";
  const who = unwritten?.shard === undefined ? "the system" : `shard ${unwritten.shard}`;
  return `${who} served no ${what} for ${limit}, although ${since}${failed === 0 ? "" : `; ${unread}`}`;
}

/** Where only some keys fail, their error shows whether the data is unreachable or gone. */
function unreadKeys(ops: readonly Op[], { healedAt, reads }: EndOfRun): string {
  if (reads === null || reads.failed === 0 || reads.failed === reads.total) return "";
  const late = ops.filter(
    ({ time, type, key }) => time >= healedAt && type !== "invoke" && key !== undefined,
  );
  const failed = [...new Map(late.map((op) => [op.key, op])).values()].filter(
    (op) => !isServed(op),
  );
  const [first] = failed;
  if (first === undefined) return "";
  return `; unreadable: ${firstFew(failed.map(({ key = "" }) => key))} (${first.error ?? "no error given"})`;
}

function successOf({ reads }: EndOfRun): string {
  const serving = "the system served requests at the end";
  return reads === null
    ? serving
    : `${serving}, and ${plural(reads.total, "final read")} succeeded`;
}

/** Why the system may not be to blame. */
function excuseOf({ ops, records }: Load, end: EndOfRun, toNs: number): string | null {
  const wait = end.wait ?? end.reads?.wait;
  // If the failed wait was not recorded, any stall since the heal may have been part of it.
  const limitMs = wait ? end.withinMs : Infinity;
  const stalled = new Stalls(ops).excuse(wait ?? { fromNs: end.healedAt, toNs }, limitMs);
  return stalled ?? whatIsUnhealed(records);
}

/** A clause that names a fault which is still in effect, or null. */
export function whatIsUnhealed(records: readonly FaultRecord[]): string | null {
  const unhealed = records.find(
    ({ injectedAt, healedAt, healed, effect }) =>
      injectedAt !== null && (healedAt === null || (healed === false && effect.cut !== undefined)),
  );
  return unhealed === undefined ? null : `${unhealed.id} could not be healed`;
}

function adviceOf({ nemesis }: Workload, { records, nodes }: Load): string {
  const wasStopped = nodes.length > 1 && records.at(-1)?.effect.down?.length === nodes.length;
  if (nemesis.sequential !== true || !wasStopped) return "";
  return "; if the system needs an operator after all nodes were killed, set `restartAll: false` in the system file";
}

function invocationOf(ops: readonly Op[], { process, index }: Op): number[] {
  const invocation = ops.findLast((op) => op.process === process && op.index < index);
  return invocation === undefined ? [] : [invocation.index];
}

function result(verdict: CheckerResult["verdict"], summary: string): CheckerResult {
  return { checker: "availability", verdict, summary, anomalies: [], tookMs: 0 };
}

/** Whether a check is only about how soon the system responds, and not about its data. */
export function isOfService({ checker }: { readonly checker: string }): boolean {
  return checker === "availability" || checkers[checker]?.needsLiveness === true;
}

import { isReadOnly, isServed, type Op } from "porcupine-ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import { addedTo } from "../../../nemesis/probes/disk-probe.ts";
import type { FaultRecord } from "../../../nemesis/verdict/fault-records.ts";
import type { FaultResult } from "../../../reports/result.ts";
import { formatMoment } from "../../../reports/wording/describe.ts";
import type { Workload } from "../../../workloads/workload.ts";
import { finalFunctionOf, modelOf } from "../../../workloads/workload-model.ts";
import type { VacuousReason } from "./vacuous-reasons.ts";

/** Whether the fault was a power loss that is proven to have discarded unsynced writes. */
export function testsDurability({ fault, effective, detail }: FaultRecord): boolean {
  return effective === true && traitsOf(fault).losesUnsynced?.(detail) === true;
}

/** What a power loss of real disks discarded on each node. */
export function unsyncedLostIn(record: FaultRecord): Pick<FaultResult, "unsyncedLostMs"> {
  if (!testsDurability(record)) return {};
  const looks = { before: {}, during: {}, after: {}, ...record.looks };
  const lost = addedTo("powerLosses", looks).flatMap(([node, losses]) =>
    losses.slice(-1).map(({ lostMs }) => [node, lostMs] as const),
  );
  return lost.length === 0 ? {} : { unsyncedLostMs: Object.fromEntries(lost) };
}

/** A lost write shows only if a client reads its key after the nodes have restarted. */
export function unreadAfterPowerLoss(
  workload: Workload,
  ops: readonly Op[],
  records: readonly FaultRecord[],
): VacuousReason[] {
  const last = records.findLast(testsDurability);
  if (last === undefined) return [];
  const restartNs = last.healBeganAt ?? Number.POSITIVE_INFINITY;
  const read = finalFunctionOf(modelOf(workload));
  const hasReads = read !== undefined || ops.some(({ custom }) => custom === "read");
  const written = new Set<Op["key"]>();
  const calls = new Map<Op["process"], Op>();
  for (const op of ops) {
    if (op.type === "invoke") calls.set(op.process, op);
    const call = calls.get(op.process);
    if (call === undefined || !isServed(op)) continue;
    if (call.time < restartNs) {
      if (op.type === "ok" && !isReadOnly(call)) written.add(call.key);
      continue;
    }
    // In a model without reads, such as a lock, every response reveals the state.
    if (!hasReads) return [];
    if (call.custom !== undefined) {
      // The keys of custom operations may mean anything, and a built-in checker skips these operations.
      if (read === undefined && call.custom === "read") return [];
      continue;
    }
    const isRead = call.f === read || isReadOnly(call);
    if (isRead && (written.size === 0 || written.has(call.key))) return [];
  }
  const advice = workload.after.readEveryKey
    ? "If the system needs more time to recover, raise `within` in the `recovery` check"
    : "Set `after: { readEveryKey: true }`";
  const when = formatMoment(last.injectedAt ?? 0, 1);
  const text = `no earlier write was read back after the last power loss (${last.id} at ${when}). ${advice}`;
  return [{ code: "unread-after-power-loss", text }];
}

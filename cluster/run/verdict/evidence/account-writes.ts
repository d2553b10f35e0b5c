import type { Op } from "porcupine-ts";
import { exchangesIn, isReadOnly, isServed } from "porcupine-ts/internal";
import type { WriteAccounting } from "../../../../reports/result.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { uniqueValuesIn } from "../../../../workloads/src/clients/unique-values.ts";
import type { ModelEntry } from "../../../../workloads/src/models/model-entry.ts";

type Model = Pick<ModelEntry, "read" | "drain" | "overwrites">;

/** What an operation does to one key. Custom operations share the key null, because their keys may mean anything. */
type Access = { readonly key: unknown; readonly f: string; readonly isRead: boolean };

/** `end` is the index of the acknowledgement, and `seenAt` that of the call of the last read that returned the write. */
type Write = {
  readonly op: Op;
  readonly accesses: readonly Access[];
  readonly end: number | undefined;
  seenAt?: number;
};

/**
 * Counts what became of the acknowledged writes, in linear time. It follows the unique values that clients write, so it needs
 * no model of the data. These figures say how much a pass covers.
 */
export function accountForWrites(ops: readonly Op[], model: Model = {}): WriteAccounting {
  const { writes, readAt } = follow(ops, model);
  // For each key, the last write that replaced it, and the one that a read returned last. Concurrent writes end in any order.
  const [latest, seenLast] = [new Map<unknown, Write>(), new Map<unknown, Write>()];
  for (const write of writes) {
    for (const { key, f } of write.accesses) {
      if (!model.overwrites?.includes(f)) continue;
      if ((write.end ?? -1) > (latest.get(key)?.end ?? -1)) latest.set(key, write);
      if ((write.seenAt ?? -1) > (seenLast.get(key)?.seenAt ?? -1)) seenLast.set(key, write);
    }
  }
  // In a model without reads, such as a lock, any response may depend on a write.
  const hasReads = (model.read ?? model.drain) !== undefined;
  const counts = { confirmed: 0, overwritten: 0, neverRead: 0, undetermined: 0 };
  const lookedUp = fatesByLookups(ops);
  for (const { op, accesses, end, seenAt } of writes) {
    if (end === undefined) continue;
    const keys = accesses.filter(({ isRead }) => !isRead).map(({ key }) => key);
    const isReplaced = (key: unknown): boolean => {
      const { seenAt: winsAt = -1, end: winnerEnd = Infinity } = seenLast.get(key) ?? {};
      return (latest.get(key)?.end ?? -1) > end || (winsAt > end && winnerEnd > op.index);
    };
    const isUnread = (key: unknown) => (hasReads || key === null) && (readAt.get(key) ?? -1) < end;
    const fate = seenAt === undefined ? lookedUp.get(op.index) : "confirmed";
    if (fate !== undefined) counts[fate]++;
    else if (keys.every(isReplaced)) counts.overwritten++;
    else if (keys.every((key) => isReplaced(key) || isUnread(key))) counts.neverRead++;
    else counts.undetermined++;
  }
  return counts;
}

/** What the latest lookup of `eventually` showed of each call, by the index of its invocation. */
function fatesByLookups(ops: readonly Op[]): Map<number, keyof WriteAccounting> {
  const fates = new Map<number, keyof WriteAccounting>();
  const lines = runLines.named(ops, "lookups");
  for (const { calls, holds, error } of lines.flatMap((op) => op.value.lookups)) {
    if (error !== undefined) continue;
    for (const at of calls)
      fates.set(at, at < (holds.at(-1) ?? -1) ? "overwritten" : "undetermined");
    for (const at of holds) fates.set(at, "confirmed");
  }
  return fates;
}

/** Returns all writes, and for each key the index of the call of its last successful read. */
function follow(ops: readonly Op[], model: Model) {
  const writes: Write[] = [];
  const readAt = new Map<unknown, number>();
  const writerOf = new Map<string, Write>();
  const all = exchangesIn(ops).map((one) => ({ ...one, accesses: accessesOf(one.call, model) }));
  for (const { call, end, accesses } of all) {
    if (accesses.every(({ isRead }) => isRead)) continue;
    const write = { op: call, accesses, end: end?.type === "ok" ? end.index : undefined };
    writes.push(write);
    // Later operations may name the value, as a compare-and-set does.
    for (const value of uniqueValuesIn(call.value))
      writerOf.set(value, writerOf.get(value) ?? write);
  }
  for (const { call, end, accesses } of all) {
    if (end === null || !isServed(end)) continue;
    const reads = accesses.filter(({ isRead }) => isRead);
    for (const { key } of reads) readAt.set(key, call.index);
    if (reads.length === 0 || end.type !== "ok") continue;
    // A response that repeats its request proves nothing.
    const asked = uniqueValuesIn(call.value);
    for (const value of uniqueValuesIn(end.value)) {
      const writer = asked.includes(value) ? undefined : writerOf.get(value);
      if (writer !== undefined && writer.op.index < end.index) writer.seenAt = call.index;
    }
  }
  return { writes, readAt };
}

function accessesOf(op: Op, { read, drain }: Model): Access[] {
  if (op.custom !== undefined) return [{ key: null, f: "", isRead: isReadOnly(op) }];
  if (op.f === "txn" && Array.isArray(op.value)) {
    return op.value.map(([f, key]) => ({ key, f, isRead: f === "r" || f === read }));
  }
  return [{ key: op.key, f: op.f, isRead: op.f === drain || isReadOnly(op) }];
}

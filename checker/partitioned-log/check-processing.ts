import type { Call } from "./calls.ts";
import type { Group, Log, Partition } from "./log.ts";
import type { Offset } from "./offsets.ts";
import { type Violations, what, who } from "./violations.ts";

// The option `processing: exactly-once` of the `partitioned-log` checker. An operation with `sent` is a transaction, and a
// message's `proof` shows that it is committed. A listing is a result of `committed`. A doubt makes the verdict `unknown`.

/** At most one committed transaction of a group receives each offset. `checkGroups` finds the offsets that none received. */
export function checkProcessing(partition: Partition, log: Log, found: Violations): void {
  const isCommitted = (by: Call): boolean =>
    by.sent !== null && (by.type === "ok" || (log.sentBy(by)?.[0]?.proof ?? null) !== null);
  for (const group of partition.groups.values()) {
    const manual = group.commits.filter(({ by }) => by.sent === null);
    /** By entry. */
    const processors = new Map<number, Call[]>();
    for (const batch of partition.batches) {
      const { by } = batch;
      if (batch.group !== group || !isCommitted(by)) continue;
      for (const { id, message, offset } of partition.entriesOf(batch)) {
        const others = processors.getOrInsert(id, []);
        if (others.includes(by)) {
          // Kafka redelivers after a rebalance within a transaction. Only the client knows whether it used both copies.
          const reason = `${who(by)} received ${what(message, offset)} twice and committed, so it may have processed the message twice`;
          found.doubt(partition, `${reason}; abort a transaction when its group rebalances`);
          continue;
        }
        if (others.length === 0) found.note("processed");
        const rival = others.find((one) => !mayBeRewound(manual, offset, [one, by]));
        others.push(by);
        if (rival === undefined) continue;
        found.add("reprocessed-message", partition, offset, () => ({
          calls: [by, rival],
          reason: `${who(rival)} and ${who(by)} both received ${what(message, offset)} for group ${group.name}, and both committed`,
          allowedBy: "processing: at-least-once",
        }));
      }
    }
  }
}

/** By message: the operations with an unknown outcome that received it for the group. */
export function unknownReceivers(partition: Partition, group: Group): Map<number, Call[]> {
  const all = new Map<number, Call[]>();
  for (const batch of partition.batches) {
    if (batch.group !== group || batch.by.type !== "info") continue;
    for (const { message } of partition.entriesOf(batch)) {
      all.getOrInsert(message.id, []).push(batch.by);
    }
  }
  return all;
}

/** Whether the final reads prove that a transaction, whose messages nobody received, had not committed by the end of `listing`. */
export function wasUncommitted(by: Call, listing: Call, log: Log, found: Violations): boolean {
  return (log.sentBy(by) ?? []).some((message) => {
    const partition = log.partition(message.key);
    const { finalRead } = partition;
    if (finalRead?.end && finalRead.assign.call > listing.return)
      return (
        !found.mayBeCompacted(partition, message, message.reported, finalRead.end) &&
        found.wasRetained(partition, message.reported, finalRead.end)
      );
    const reason = `${who(listing)} passed what ${who(by)} had polled, but no poll received its ${what(message)}`;
    found.doubt(partition, `${reason}; read the partition again`);
    return false;
  });
}

/** A `commit` outside a transaction may move the group back on purpose. */
function mayBeRewound(
  commits: Group["commits"],
  offset: Offset,
  [first, second]: [Call, Call],
): boolean {
  const end = Math.max(first.return, second.return);
  return commits.some(
    (one) => (one.offset ?? 0) < offset && one.by.call < end && one.by.return > first.call,
  );
}
